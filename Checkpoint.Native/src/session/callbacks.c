#include "session/callbacks.h"

#include <stdlib.h>

struct callback *callback_create(enum callback_kind kind, SaInvocationT invocation, struct checkpoint *checkpoint)
{
    struct callback *callback = calloc(1, sizeof *callback);
    if (callback == NULL)
        return NULL;
    callback->kind = kind;
    callback->invocation = invocation;
    callback->checkpoint = checkpoint;
    if (checkpoint != NULL)
        object_retain(&checkpoint->object);
    callback->handle = ~UINT64_C(0); /* What openais passes with an error. */
    return callback;
}

void callback_destroy(struct callback *callback)
{
    if (callback->checkpoint != NULL)
        object_release(&callback->checkpoint->object);
    free(callback->notification);
    free(callback->payload);
    free(callback);
}

static void raise_selection(struct client *client)
{
    if (client->selection_raised)
        return;
    client->selection_raised = true;
    descriptor_raise(&client->selection);
}

void callbacks_wake_dispatchers(struct client *client)
{
    for (unsigned idle = atomic_exchange(&client->idle_dispatchers, 0); idle > 0; idle--)
        sem_post(&client->callback_queued);
}

void callbacks_push(struct client *client, struct callback *callback, SaAisErrorT error)
{
    callback->error = error;
    callback->sequence = ++client->callback_sequence;
    callback->next = NULL;
    if (client->last_callback == NULL)
        client->first_callback = callback;
    else
        client->last_callback->next = callback;
    client->last_callback = callback;
    if (callback->kind == CALLBACK_TRACK)
        callback->checkpoint->queued_callbacks++;
    else
        client->callback_count++;
    raise_selection(client);
    callbacks_wake_dispatchers(client);
}

bool callbacks_push_changes(struct checkpoint *checkpoint)
{
    while (checkpoint->queued_callbacks < tracker_callbacks_due(checkpoint->tracker)) {
        struct callback *callback = callback_create(CALLBACK_TRACK, 0, checkpoint);
        if (callback == NULL)
            return false;
        callback->handle = checkpoint->object.handle;
        callbacks_push(checkpoint->client, callback, SA_AIS_OK);
    }
    return true;
}

static void uncount(struct client *client, const struct callback *callback)
{
    if (callback->kind == CALLBACK_TRACK)
        callback->checkpoint->queued_callbacks--;
    else
        client->callback_count--;
}

struct callback *callbacks_take(struct client *client, uint64_t last_sequence)
{
    struct callback *callback = client->first_callback;
    if (callback != NULL && callback->sequence > last_sequence)
        return NULL;
    if (callback != NULL) {
        client->first_callback = callback->next;
        uncount(client, callback);
        if (callback->next == NULL)
            client->last_callback = NULL;
    }
    if (client->first_callback == NULL && client->selection_raised && client->link != LINK_BARRED) {
        client->selection_raised = false;
        descriptor_lower(&client->selection);
    }
    return callback;
}

void callbacks_remind(struct client *client)
{
    if (client->first_callback != NULL)
        descriptor_raise(&client->selection);
}

static void cancel(struct client *client, const struct checkpoint *checkpoint, const enum callback_kind *kind)
{
    struct callback **link = &client->first_callback;
    client->last_callback = NULL;
    while (*link != NULL) {
        struct callback *callback = *link;
        if ((checkpoint != NULL && callback->checkpoint != checkpoint) || (kind != NULL && callback->kind != *kind)) {
            client->last_callback = callback;
            link = &callback->next;
            continue;
        }
        *link = callback->next;
        uncount(client, callback);
        callback_destroy(callback);
    }
}

void callbacks_cancel(struct client *client, const struct checkpoint *checkpoint)
{
    cancel(client, checkpoint, NULL);
}

void callbacks_cancel_kind(struct client *client, enum callback_kind kind)
{
    cancel(client, NULL, &kind);
}

void callbacks_wake_all(struct client *client)
{
    raise_selection(client);
    callbacks_wake_dispatchers(client);
}
