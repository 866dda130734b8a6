#include "session/checkpoint.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "session/async.h"
#include "session/callbacks.h"
#include "session/outbox.h"

static const struct queue_limits TRACKING_LIMITS = {
    .exact = 1024,
    .exact_bytes = 16 << 20,
    .unknown_deletions = 16384,
    .deletions = 1 << 20,
};

static void destroy_checkpoint(struct object *object)
{
    struct checkpoint *checkpoint = (struct checkpoint *)object;
    client_release(checkpoint->client);
    tracker_destroy(checkpoint->tracker);
    free(checkpoint);
}

static void destroy_iteration(struct object *object)
{
    struct iteration *iteration = (struct iteration *)object;
    object_release(&iteration->checkpoint->object);
    free(iteration->told);
    free(iteration);
}

SaCkptCheckpointOpenFlagsT checkpoint_host_flags(SaCkptCheckpointOpenFlagsT flags)
{
    return flags == 0 ? SA_CKPT_CHECKPOINT_READ : flags & ~(SaUint32T)OPENED_AS_ASYNCHRONOUS;
}

static bool wants_changes(const struct checkpoint *checkpoint)
{
    const struct client *client = checkpoint->client;
    return (client->tracking || client->arrival != NULL) && (checkpoint->flags & SA_CKPT_CHECKPOINT_READ) != 0;
}

static void drop_tracker(struct checkpoint *checkpoint)
{
    tracker_destroy(checkpoint->tracker);
    checkpoint->tracker = NULL;
}

static void begin_tracking(struct checkpoint *checkpoint)
{
    /* The program's call returns without a subscription, so it may miss changes until there is one. */
    if (checkpoint->attachment != ATTACHED)
        tracker_on_unsubscribed(checkpoint->tracker);
    async_track(checkpoint);
}

bool checkpoint_track(struct checkpoint *checkpoint)
{
    if (wants_changes(checkpoint) == (checkpoint->tracker != NULL))
        return true;
    async_cancel_tracking(checkpoint);
    if (checkpoint->tracker != NULL) {
        drop_tracker(checkpoint);
        if (checkpoint->attachment == ATTACHED)
            async_untrack(checkpoint);
        return true;
    }
    checkpoint->tracker = tracker_create(&TRACKING_LIMITS);
    if (checkpoint->tracker == NULL)
        return false;
    begin_tracking(checkpoint);
    return true;
}

void checkpoint_consume(struct checkpoint *checkpoint)
{
    if (checkpoint->consumed++ > 0)
        return;
    object_retain(&checkpoint->object);
    checkpoint->next_owing = checkpoint->client->first_owing;
    checkpoint->client->first_owing = checkpoint;
}

static void give_credit(const struct checkpoint *checkpoint)
{
    uint8_t message[16];
    struct wire_writer writer;
    wire_writer_init(&writer, message, sizeof message);
    message_put_credit(&writer, checkpoint->host_handle, (int32_t)checkpoint->consumed);
    outbox_post(checkpoint->client, message, wire_written(&writer));
}

void checkpoints_give_credit(struct client *client)
{
    while (client->first_owing != NULL) {
        struct checkpoint *checkpoint = client->first_owing;
        client->first_owing = checkpoint->next_owing;
        if (client->link == LINK_UP && checkpoint->attachment == ATTACHED && !checkpoint->closed)
            give_credit(checkpoint);
        checkpoint->consumed = 0;
        object_release(&checkpoint->object);
    }
}

static int compare_host_handles(const void *one, const void *other)
{
    uint64_t first = ((const struct checkpoint *)one)->host_handle;
    uint64_t second = ((const struct checkpoint *)other)->host_handle;
    return (first > second) - (first < second);
}

/* Without memory its events would be lost, so the next connection tries again. */
void checkpoint_attached(struct checkpoint *checkpoint, uint64_t host_handle)
{
    checkpoint->host_handle = host_handle;
    checkpoint->attachment = ATTACHED;
    if (tsearch(checkpoint, &checkpoint->client->attached, compare_host_handles) == NULL)
        link_give_up(checkpoint->client);
}

static void forget_host_handle(struct checkpoint *checkpoint)
{
    if (checkpoint->attachment == ATTACHED)
        tdelete(checkpoint, &checkpoint->client->attached, compare_host_handles);
}

void checkpoint_give_back(struct client *client, enum command command, uint64_t number)
{
    uint8_t message[64];
    struct wire_writer writer;
    wire_writer_init(&writer, message, sizeof message);
    message_put_request(&writer, command);
    wire_put_u64(&writer, number);
    /* An id that no call gets: its answer finds nobody. */
    wire_patch_u64(message + REQUEST_ID_AT, ++client->calls.counter << 16 | 0xFFFF);
    outbox_post(client, message, wire_written(&writer));
}

struct checkpoint *checkpoint_adopt(
    struct client *client, const struct opened *opened, SaCkptCheckpointOpenFlagsT flags, const uint8_t *name, uint16_t name_length,
    uint64_t session)
{
    struct checkpoint *checkpoint = calloc(1, sizeof *checkpoint + name_length);
    if (checkpoint != NULL) {
        object_init(&checkpoint->object, HANDLE_CHECKPOINT, destroy_checkpoint);
        checkpoint->client = client;
        object_retain(&client->object);
        memcpy(checkpoint->incarnation, opened->incarnation, INCARNATION_BYTES);
        checkpoint->attributes = opened->attributes;
        checkpoint->flags = flags;
        checkpoint->attachment = DETACHED;
        checkpoint->name_length = name_length;
        memcpy(checkpoint->name, name, name_length);
        bool is_tracked = wants_changes(checkpoint);
        checkpoint->tracker = is_tracked ? tracker_create(&TRACKING_LIMITS) : NULL;
        if ((is_tracked && checkpoint->tracker == NULL) || !handle_issue(&checkpoint->object)) {
            object_release(&checkpoint->object);
            checkpoint = NULL;
        }
    }
    if (checkpoint == NULL) {
        if (session == client->session)
            checkpoint_give_back(client, COMMAND_CLOSE, opened->handle);
        return NULL;
    }
    object_release(&checkpoint->object);
    checkpoint->next = client->checkpoints;
    if (checkpoint->next != NULL)
        checkpoint->next->previous = checkpoint;
    client->checkpoints = checkpoint;
    if (session == client->session)
        checkpoint_attached(checkpoint, opened->handle);
    else if (client->link == LINK_UP)
        async_attach(client, checkpoint);
    if (checkpoint->tracker != NULL)
        begin_tracking(checkpoint);
    return checkpoint;
}

bool checkpoint_retire(struct checkpoint *checkpoint)
{
    struct client *client = checkpoint->client;
    if (checkpoint->closed)
        return false;
    checkpoint->closed = true;
    forget_host_handle(checkpoint);
    if (checkpoint->previous != NULL)
        checkpoint->previous->next = checkpoint->next;
    else
        client->checkpoints = checkpoint->next;
    if (checkpoint->next != NULL)
        checkpoint->next->previous = checkpoint->previous;
    while (checkpoint->iterations != NULL) {
        struct iteration *iteration = checkpoint->iterations;
        object_retain(&iteration->object);
        iteration_retire(iteration);
        object_release(&iteration->object);
    }
    asyncs_cancel(client, checkpoint);
    callbacks_cancel(client, checkpoint);
    drop_tracker(checkpoint);
    handle_revoke(&checkpoint->object);
    pthread_cond_broadcast(&client->changed);
    return true;
}

/* What may be closed is not attached again: it would take the place of another program that comes back, and close that. The session's end closes it. */
void checkpoints_detach(struct client *client)
{
    checkpoints_give_credit(client); /* The connection is gone, so this only forgets what was owed. */
    for (struct checkpoint *checkpoint = client->checkpoints; checkpoint != NULL; checkpoint = checkpoint->next) {
        forget_host_handle(checkpoint);
        if (checkpoint->attachment == ATTACHED)
            checkpoint->attachment = checkpoint->closing > 0 || checkpoint->close_unknown ? LOST : DETACHED;
        if (checkpoint->tracker != NULL)
            tracker_on_unsubscribed(checkpoint->tracker);
    }
}

void checkpoints_attach(struct client *client)
{
    for (struct checkpoint *checkpoint = client->checkpoints; checkpoint != NULL && client->link == LINK_UP; checkpoint = checkpoint->next)
        if (checkpoint->attachment == DETACHED)
            async_attach(client, checkpoint);
}

struct checkpoint *checkpoint_of_host(struct client *client, uint64_t host_handle)
{
    struct checkpoint wanted = {.host_handle = host_handle};
    struct checkpoint **found = (struct checkpoint **)tfind(&wanted, &client->attached, compare_host_handles);
    return found == NULL ? NULL : *found;
}

struct checkpoint *checkpoint_find(SaCkptCheckpointHandleT handle)
{
    return (struct checkpoint *)handle_find(handle, HANDLE_CHECKPOINT);
}

struct iteration *iteration_find(SaCkptSectionIterationHandleT handle)
{
    return (struct iteration *)handle_find(handle, HANDLE_ITERATION);
}

struct iteration *iteration_adopt(struct checkpoint *checkpoint, uint64_t host_iteration, uint64_t session)
{
    struct iteration *iteration = calloc(1, sizeof *iteration);
    if (iteration == NULL)
        return NULL;
    object_init(&iteration->object, HANDLE_ITERATION, destroy_iteration);
    iteration->checkpoint = checkpoint;
    object_retain(&checkpoint->object);
    iteration->host_iteration = host_iteration;
    iteration->session = session;
    iteration->ahead = 1;
    if (!handle_issue(&iteration->object)) {
        object_release(&iteration->object);
        return NULL;
    }
    iteration->next = checkpoint->iterations;
    checkpoint->iterations = iteration;
    return iteration;
}

bool iteration_retire(struct iteration *iteration)
{
    if (iteration->closed)
        return false;
    iteration->closed = true;
    struct iteration **link = &iteration->checkpoint->iterations;
    while (*link != iteration)
        link = &(*link)->next;
    *link = iteration->next;
    free(iteration->told);
    iteration->told = NULL;
    handle_revoke(&iteration->object);
    return true;
}
