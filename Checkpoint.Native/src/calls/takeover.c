#include "calls/takeover.h"

#include "base/deadline.h"
#include "calls/exchange.h"
#include "session/async.h"
#include "session/callbacks.h"

/* The host answers a local scan only after it has applied all writes that it has, and the last cursor makes that scan short. */
static SaAisErrorT await_host(struct checkpoint *checkpoint)
{
    struct target target = {.client = checkpoint->client, .checkpoint = checkpoint};
    struct request request;
    struct exchange exchange;
    if (!request_init_for_handle(&request, COMMAND_SCAN_LOCAL, 0))
        return SA_AIS_ERR_NO_MEMORY;
    wire_put_u32(&request.fixed, UINT32_MAX);
    request.repeatable = true;
    request_finish(&request);
    exchange_init(&exchange);
    SaAisErrorT error = exchange_perform(&exchange, &target, &request, checkpoint->client->default_limit);
    exchange_destroy(&exchange);
    request_destroy(&request);
    return error;
}

/*
 * The former active's last writes are told before the first answer, unless they use up the handle's credit. Then the host sends a gap
 * when it gets new credit, which is before the second request.
 */
static SaAisErrorT await_last_writes(struct checkpoint *checkpoint)
{
    SaAisErrorT error = await_host(checkpoint);
    return error == SA_AIS_OK ? await_host(checkpoint) : error;
}

/* With the lock, but not while it waits. */
static SaAisErrorT await_tracker(struct checkpoint *checkpoint)
{
    struct client *client = checkpoint->client;
    uint32_t comparisons = tracker_comparisons(checkpoint->tracker);
    uint64_t pages = tracker_pages(checkpoint->tracker);
    int64_t deadline = deadline_after(client->default_limit);
    for (;;) {
        SaAisErrorT error = exchange_standing(&(struct target){.client = client, .checkpoint = checkpoint});
        if (error != SA_AIS_OK || checkpoint->tracker == NULL)
            return error;
        if (tracker_has_caught_up(checkpoint->tracker, comparisons))
            return callbacks_push_changes(checkpoint) ? SA_AIS_OK : SA_AIS_ERR_NO_MEMORY;
        if (tracker_pages(checkpoint->tracker) != pages) {
            pages = tracker_pages(checkpoint->tracker);
            deadline = deadline_after(client->default_limit);
        }
        if (deadline_left(deadline) == 0)
            return SA_AIS_ERR_TIMEOUT;
        deadline_wait(&client->changed, &client->lock, deadline);
    }
}

/* With the lock, but not while it waits. */
static SaAisErrorT catch_up(struct checkpoint *checkpoint)
{
    struct client *client = checkpoint->client;
    pthread_mutex_unlock(&client->lock);
    SaAisErrorT error = await_last_writes(checkpoint);
    pthread_mutex_lock(&client->lock);

    /* TRY_AGAIN would say that nothing was done, but the active replica is set. */
    if (error == SA_AIS_ERR_TIMEOUT || error == SA_AIS_ERR_TRY_AGAIN)
        return SA_AIS_ERR_TIMEOUT;
    if (checkpoint->tracker == NULL)
        return exchange_standing(&(struct target){.client = client, .checkpoint = checkpoint});

    /* A host refuses the scan while its replica catches up. A whole comparison is repeated until it works, and finds those writes too. */
    if (error != SA_AIS_OK)
        tracker_compare_again(checkpoint->tracker);
    async_cancel_tracking(checkpoint); /* A refused request would wait before its next attempt. */
    tracker_on_readable(checkpoint->tracker);
    async_track(checkpoint);
    return await_tracker(checkpoint);
}

SaAisErrorT takeover_complete(struct checkpoint *checkpoint)
{
    pthread_mutex_lock(&checkpoint->client->lock);
    SaAisErrorT error = checkpoint->tracker == NULL ? SA_AIS_OK : catch_up(checkpoint);
    pthread_mutex_unlock(&checkpoint->client->lock);
    return error;
}
