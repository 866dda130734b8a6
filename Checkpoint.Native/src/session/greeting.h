/*
 * The beginning of a connection with the host.
 */
#ifndef CKPT_GREETING_H
#define CKPT_GREETING_H

#include "session/client.h"

/* The number of a connected socket; negative: errno. Waits for nothing. */
int greeting_connect(const char *path);

/* Puts the preamble and the hello into the outbox. With the lock. */
void greeting_post(struct client *client);

#endif
