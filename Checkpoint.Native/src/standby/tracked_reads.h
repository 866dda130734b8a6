/*
 * Tells a handle's change tracker what the program has read, and what it could not read. Each does nothing for a handle without one.
 */
#ifndef CKPT_TRACKED_READS_H
#define CKPT_TRACKED_READS_H

#include "session/client.h"

/* To be taken before the read, with the lock. */
uint64_t tracked_read_ticket(const struct checkpoint *checkpoint);

/* The read has returned this section. With the lock, as the next three. */
void tracked_read_done(struct checkpoint *checkpoint, struct section_id id, uint64_t ticket);
void tracked_read_missing(struct checkpoint *checkpoint, struct section_id id, uint64_t ticket);
void tracked_read_failed(struct checkpoint *checkpoint, struct section_id id, SaAisErrorT error);
void tracked_iteration_failed(struct checkpoint *checkpoint);

/* Whether a read or an iteration with this error may work later, although the program can take it for a missing section or the end. */
bool tracked_error_passes(SaAisErrorT error);

#endif
