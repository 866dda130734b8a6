#include "standby/tracked_reads.h"

#include "base/deadline.h"
#include "session/async.h"

/* A probe needs little memory, so it works at once. Without a pause, the callback and its failing read would take a whole core. */
#define SHORTAGE_PAUSE (100 * NS_PER_MS)

static bool is_shortage(SaAisErrorT error)
{
    return error == SA_AIS_ERR_NO_MEMORY || error == SA_AIS_ERR_NO_RESOURCES;
}

uint64_t tracked_read_ticket(const struct checkpoint *checkpoint)
{
    return checkpoint->tracker == NULL ? 0 : tracker_read_ticket(checkpoint->tracker);
}

void tracked_read_done(struct checkpoint *checkpoint, struct section_id id, uint64_t ticket)
{
    if (checkpoint->tracker == NULL)
        return;
    tracker_on_read(checkpoint->tracker, id, ticket);
    async_track(checkpoint);
}

void tracked_read_missing(struct checkpoint *checkpoint, struct section_id id, uint64_t ticket)
{
    if (checkpoint->tracker == NULL)
        return;
    tracker_on_missing(checkpoint->tracker, id, ticket);
    async_track(checkpoint);
}

void tracked_read_failed(struct checkpoint *checkpoint, struct section_id id, SaAisErrorT error)
{
    if (checkpoint->tracker == NULL)
        return;
    if (is_shortage(error))
        checkpoint->probe_not_before = deadline_after(SHORTAGE_PAUSE);
    tracker_on_failed_read(checkpoint->tracker, id);
    async_track(checkpoint);
}

void tracked_iteration_failed(struct checkpoint *checkpoint)
{
    if (checkpoint->tracker == NULL)
        return;
    tracker_on_failed_iteration(checkpoint->tracker);
    async_track(checkpoint);
}

bool tracked_error_passes(SaAisErrorT error)
{
    return error == SA_AIS_ERR_NOT_EXIST || error == SA_AIS_ERR_TRY_AGAIN || error == SA_AIS_ERR_TIMEOUT || error == SA_AIS_ERR_LIBRARY
        || is_shortage(error);
}
