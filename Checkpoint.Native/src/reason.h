/* CHECKPOINT_DEBUG: why a host that is there refuses, in its own words. Noted with the client's lock, and printed without. */
#ifndef CKPT_REASON_H
#define CKPT_REASON_H

#include <stdbool.h>
#include <stdint.h>

#include "wire.h"

enum { REASON_BYTES = 256 };

struct client;

/* The last one that was noted. Written only by the one thread that reads the socket. */
struct reason {
    char text[REASON_BYTES];
    uint16_t status;
    int64_t noted_at;
    bool is_to_tell;
};

/* Of any message, of which the type has been read. With the lock. */
void reason_note(struct client *client, uint8_t type, struct wire_reader reader);

/* By the thread that noted it, without the lock. */
void reason_tell(struct client *client);

#endif
