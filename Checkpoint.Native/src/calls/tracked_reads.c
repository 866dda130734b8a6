#include "calls/tracked_reads.h"

#include "base/deadline.h"
#include "calls/exchange.h"
#include "session/async.h"

/* A comparison of a million sections takes less. Callbacks that it finds later still follow. */
#define TAKEOVER_WAIT_MAX (3 * NS_PER_S)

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

void tracked_read_failed(struct checkpoint *checkpoint, struct section_id id)
{
    if (checkpoint->tracker == NULL)
        return;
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
    return error == SA_AIS_ERR_NOT_EXIST || error == SA_AIS_ERR_TRY_AGAIN || error == SA_AIS_ERR_TIMEOUT || error == SA_AIS_ERR_LIBRARY;
}

static bool is_catching_up(const struct checkpoint *checkpoint)
{
    if (checkpoint->tracker == NULL || checkpoint->client->link != LINK_UP)
        return false;
    return checkpoint->is_tracker_asking;
}

/*
 * Behind a relay no primary changes, so this host may not have applied the former active's last writes yet. It answers a local scan only
 * after them, and the last cursor makes that scan short. If it fails, their callbacks follow later. With the lock, but not while it waits.
 */
static void await_last_writes(struct checkpoint *checkpoint)
{
    struct client *client = checkpoint->client;
    struct target target = {.client = client, .checkpoint = checkpoint};
    struct request request;
    struct exchange exchange;
    if (!request_init_for_handle(&request, COMMAND_SCAN_LOCAL, 0))
        return;
    wire_put_u32(&request.fixed, UINT32_MAX);
    request_finish(&request);
    exchange_init(&exchange);
    pthread_mutex_unlock(&client->lock);
    (void)exchange_perform(&exchange, &target, &request, TAKEOVER_WAIT_MAX);
    pthread_mutex_lock(&client->lock);
    exchange_destroy(&exchange);
    request_destroy(&request);
}

void tracked_takeover(struct checkpoint *checkpoint)
{
    struct client *client = checkpoint->client;
    int64_t deadline = deadline_after(TAKEOVER_WAIT_MAX);
    pthread_mutex_lock(&client->lock);
    if (checkpoint->tracker != NULL && client->is_relayed)
        await_last_writes(checkpoint);
    if (checkpoint->tracker != NULL) {
        async_cancel_tracking(checkpoint); /* A refused request would wait before its next attempt. */
        tracker_on_readable(checkpoint->tracker);
        async_track(checkpoint);
    }
    while (is_catching_up(checkpoint) && deadline_wait(&client->changed, &client->lock, deadline)) {
    }
    pthread_mutex_unlock(&client->lock);
}
