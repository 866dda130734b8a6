/* CHECKPOINT_DEBUG: why a host that is there refuses, in its own words. Noted with the client's lock, and printed without. */
#ifndef CKPT_REASON_H
#define CKPT_REASON_H

#include <stdbool.h>
#include <stdint.h>

#include "session/client.h"
#include "wire/wire.h"

/* Of any message, of which the type has been read. With the lock. */
void reason_note(struct client *client, uint8_t type, struct wire_reader reader);

/* For the welcome of a host before release 0.9, whose name the reader stands at. With the lock. */
void reason_note_old_host(struct client *client, struct wire_reader name);

/* By the thread that noted it, without the lock. */
void reason_tell(struct client *client);

#endif
