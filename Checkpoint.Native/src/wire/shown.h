/*
 * Sections that the host shows to the programs of its machine: memory that it writes and they read, without a call (docs/WIRE.md, "Shown sections").
 */
#ifndef CKPT_SHOWN_H
#define CKPT_SHOWN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "wire/message.h"

struct shown {
    /* NULL: the host shows nothing. */
    const uint8_t *at;
    size_t bytes;
    /* For what was copied and may have changed meanwhile. */
    uint8_t *copy;
    /* The next bytes of the connection may bring the memory along. */
    bool is_expected;
};

/* A section of an incarnation. */
struct shown_key {
    const uint8_t *incarnation;
    const uint8_t *id;
    uint16_t id_length;
};

/* `size` bytes from `offset` on, or all with is_whole. */
struct shown_range {
    uint64_t offset;
    uint64_t size;
    bool is_whole;
};

/* recv() with MSG_DONTWAIT of the first bytes of a connection. */
ssize_t shown_receive(struct shown *shown, int socket, void *space, size_t size);

void shown_close(struct shown *shown);

/*
 * What the host would answer at this moment; false when it has to be asked. One thread at a time. The bytes are valid until the next call, and the
 * descriptor's id is the key's.
 */
bool shown_read(struct shown *shown, const struct shown_key *key, const struct shown_range *range, struct bytes *found);
bool shown_describe(const struct shown *shown, const struct shown_key *key, struct descriptor_read *found);

#endif
