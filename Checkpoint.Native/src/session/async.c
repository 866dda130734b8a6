#include "session/async.h"

#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "session/callbacks.h"
#include "session/checkpoint.h"
#include "session/outbox.h"
#include "session/tracking_requests.h"

/* The host answers at the deadline itself; only its silence is ended here. */
#define ANSWER_GRACE (300 * NS_PER_MS)

#define RETRY_FIRST (10 * NS_PER_MS)
#define RETRY_MOST (250 * NS_PER_MS)

struct async *async_create(
    const struct request *request, enum purpose purpose, const SaInvocationT *invocation, struct checkpoint *checkpoint, int64_t deadline)
{
    struct async *async = calloc(1, sizeof *async + request->length);
    if (async == NULL)
        return NULL;
    if (invocation != NULL) {
        async->callback = callback_create(purpose == PURPOSE_OPEN ? CALLBACK_OPEN : CALLBACK_SYNCHRONIZE, *invocation, checkpoint);
        if (async->callback == NULL) {
            free(async);
            return NULL;
        }
    }
    async->purpose = purpose;
    async->checkpoint = checkpoint;
    if (checkpoint != NULL)
        object_retain(&checkpoint->object);
    async->has_handle = request->has_handle;
    async->deadline = deadline;
    async->length = request->length;
    request_copy(request, async->message);
    return async;
}

static void discard(struct client *client, struct async *async)
{
    if (async->sent)
        calls_remove(client, &async->call);
    if (async->previous != NULL)
        async->previous->next = async->next;
    else
        client->asyncs = async->next;
    if (async->next != NULL)
        async->next->previous = async->previous;
    else
        client->last_async = async->previous;
    client->async_count--;
    if (async->purpose == PURPOSE_TRACK)
        async->checkpoint->is_tracker_asking = false;
    if (async->checkpoint != NULL)
        object_release(&async->checkpoint->object);
    if (async->callback != NULL)
        callback_destroy(async->callback);
    free(async);
}

static bool may_be_sent(const struct client *client, const struct async *async, int64_t now)
{
    if (async->sent || client->link != LINK_UP || async->not_before > now)
        return false;
    return !async->has_handle || async->checkpoint->attachment == ATTACHED;
}

/* False if the host has as many requests as it takes. */
static bool try_send(struct client *client, struct async *async, int64_t now)
{
    if (!may_be_sent(client, async, now))
        return true;
    if (!calls_add(client, &async->call, true)) {
        client->asyncs_blocked = true;
        return false;
    }
    async->sent = true;
    int64_t budget = async->deadline == DEADLINE_NEVER ? DEADLINE_NEVER : async->deadline > now ? async->deadline - now : 1;
    wire_patch_u64(async->message + REQUEST_ID_AT, async->call.id);
    wire_patch_u64(async->message + REQUEST_BUDGET_AT, (uint64_t)budget);
    if (async->has_handle)
        wire_patch_u64(async->message + REQUEST_HANDLE_AT, async->checkpoint->host_handle);
    outbox_post(client, async->message, async->length);
    return true;
}

/* When it has to be looked at next. */
static int64_t due_of(const struct async *async, int64_t now)
{
    int64_t deadline = async->deadline;
    if (async->sent)
        return deadline >= DEADLINE_NEVER - ANSWER_GRACE ? DEADLINE_NEVER : deadline + ANSWER_GRACE;
    return async->not_before > now && async->not_before < deadline ? async->not_before : deadline;
}

static void note_due(struct client *client, const struct async *async, int64_t now)
{
    int64_t due = due_of(async, now);
    if (due < client->asyncs_due) {
        client->asyncs_due = due;
        link_wake(client);
    }
}

void async_start(struct client *client, struct async *async)
{
    /* At the end: those that wait for the connection or for room go in their order. */
    async->previous = client->last_async;
    if (client->last_async != NULL)
        client->last_async->next = async;
    else
        client->asyncs = async;
    client->last_async = async;
    client->async_count++;
    int64_t now = deadline_now();
    try_send(client, async, now);
    note_due(client, async, now);
    if (client->reader == READER_NONE) /* No thread waits for its answer: ours has to read. */
        link_wake(client);
}

/* Takes a request of the library itself; NULL stands for one that could not be built. Without memory the next connection tries again. */
static struct async *create_own(struct checkpoint *checkpoint, struct request *request, enum purpose purpose)
{
    struct async *async = NULL;
    if (request != NULL) {
        async = async_create(request, purpose, NULL, checkpoint, DEADLINE_NEVER);
        request_destroy(request);
    }
    if (async == NULL)
        link_give_up(checkpoint->client);
    return async;
}

void async_attach(struct client *client, struct checkpoint *checkpoint)
{
    struct request request;
    bool is_built = request_init(&request, COMMAND_ATTACH, 1);
    if (is_built) {
        request_put_section(&request, checkpoint->name, checkpoint->name_length);
        wire_put_raw(&request.fixed, checkpoint->incarnation, INCARNATION_BYTES);
        wire_put_u32(&request.fixed, checkpoint_host_flags(checkpoint->flags));
        request_finish(&request);
    }
    struct async *async = create_own(checkpoint, is_built ? &request : NULL, PURPOSE_ATTACH);
    if (async != NULL)
        async_start(client, async);
}

void async_track(struct checkpoint *checkpoint)
{
    struct client *client = checkpoint->client;
    if (!callbacks_push_changes(checkpoint))
        link_give_up(client);
    if (checkpoint->is_tracker_asking || checkpoint->attachment != ATTACHED || client->link != LINK_UP)
        return;
    enum tracker_request kind = tracker_next_request(checkpoint->tracker);
    if (kind == REQUEST_NOTHING)
        return;
    struct request request;
    bool is_built = tracking_request_build(&request, checkpoint, kind);
    struct async *async = create_own(checkpoint, is_built ? &request : NULL, PURPOSE_TRACK);
    if (async == NULL)
        return;
    async->tracker_request = kind;
    async->not_before = kind == REQUEST_PROBE ? checkpoint->probe_not_before : 0;
    async->is_awaited = kind == REQUEST_SUBSCRIBE || (kind == REQUEST_PAGE && tracker_is_starting(checkpoint->tracker));
    checkpoint->is_tracker_asking = true;
    async_start(client, async);
}

void async_cancel_tracking(struct checkpoint *checkpoint)
{
    struct client *client = checkpoint->client;
    for (struct async *async = client->asyncs, *next; async != NULL; async = next) {
        next = async->next;
        if (async->checkpoint == checkpoint && (async->purpose == PURPOSE_TRACK || async->purpose == PURPOSE_UNTRACK))
            discard(client, async);
    }
    pthread_cond_broadcast(&client->changed);
}

void async_untrack(struct checkpoint *checkpoint)
{
    struct request request;
    bool is_built = request_init_for_handle(&request, COMMAND_TRACK, 0);
    if (is_built) {
        wire_put_u8(&request.fixed, 0);
        request_finish(&request);
    }
    struct async *async = create_own(checkpoint, is_built ? &request : NULL, PURPOSE_UNTRACK);
    if (async == NULL)
        return;
    async->is_awaited = true;
    async_start(checkpoint->client, async);
}

/* The program gets no callbacks for the lost sections, because its copy of them may be the last one. */
static void report_loss(struct checkpoint *checkpoint)
{
    struct request request;
    if (checkpoint->tracker == NULL)
        return;
    bool is_built = tracking_report_build(&request, checkpoint, MISSED_CHECKPOINT_LOST);
    struct async *async = create_own(checkpoint, is_built ? &request : NULL, PURPOSE_REPORT);
    if (async != NULL)
        async_start(checkpoint->client, async);
}

/* Over, with an error, or a synchronize with OK. */
static void ended(struct client *client, struct async *async, SaAisErrorT error)
{
    struct checkpoint *checkpoint = async->checkpoint;
    if (async->callback != NULL) {
        callbacks_push(client, async->callback, error);
        async->callback = NULL;
    }
    if (async->purpose == PURPOSE_ATTACH) {
        /* Its data is gone: calls answer NOT_EXIST from now on. */
        checkpoint->attachment = LOST;
        client->asyncs_blocked = true;
        report_loss(checkpoint);
    }
    if (async->callback == NULL) /* Somebody may wait until it is over. */
        pthread_cond_broadcast(&client->changed);
    bool is_of_listener = async->purpose == PURPOSE_MEMBERS;
    discard(client, async);
    if (is_of_listener)
        client->listener->lost(client->listener);
}

/* Why a request that was not answered is over. */
static SaAisErrorT without_answer(const struct async *async)
{
    return async->sent || async->is_unknown ? SA_AIS_ERR_TIMEOUT : SA_AIS_ERR_TRY_AGAIN;
}

static void try_again(struct client *client, struct async *async, int64_t now)
{
    int64_t pause = RETRY_FIRST << (async->attempts < 5 ? async->attempts : 5);
    async->attempts++;
    async->not_before = now + (pause < RETRY_MOST ? pause : RETRY_MOST);
    async->sent = false;
    if (async->not_before >= async->deadline)
        ended(client, async, without_answer(async));
    else
        note_due(client, async, now);
}

void asyncs_proceed(struct client *client)
{
    int64_t now = deadline_now();
    bool is_any_due = client->asyncs_due <= now;
    if (is_any_due)
        client->asyncs_due = DEADLINE_NEVER;
    client->asyncs_blocked = false;
    for (struct async *async = client->asyncs, *next; async != NULL; async = next) {
        next = async->next;
        if (async->has_handle && async->checkpoint->attachment == LOST) {
            ended(client, async, SA_AIS_ERR_NOT_EXIST);
            continue;
        }
        /* Thousands may wait behind it, and the next answer leads here again. */
        if (!try_send(client, async, now) && !is_any_due)
            return;
        int64_t due = due_of(async, now);
        if (due <= now)
            ended(client, async, without_answer(async));
        else if (due < client->asyncs_due)
            client->asyncs_due = due;
    }
}

static bool opened(struct client *client, struct async *async, struct answer *answer)
{
    struct opened opened;
    if (!result_opened(answer, &opened))
        return false;
    struct wire_reader name;
    uint16_t length;
    wire_reader_init(&name, async->message, async->length);
    wire_raw(&name, REQUEST_COMMAND_AT + 1);
    const uint8_t *bytes = wire_short_bytes(&name, &length);
    struct checkpoint *checkpoint = checkpoint_adopt(client, &opened, async->flags, bytes, length, client->session);
    if (checkpoint != NULL)
        async->callback->handle = checkpoint->object.handle;
    ended(client, async, checkpoint == NULL ? SA_AIS_ERR_NO_MEMORY : SA_AIS_OK);
    return true;
}

static bool attached(struct client *client, struct async *async, struct answer *answer)
{
    struct opened opened;
    struct checkpoint *checkpoint = async->checkpoint;
    if (!result_opened(answer, &opened))
        return false;
    checkpoint_attached(checkpoint, opened.handle);
    if (checkpoint->tracker != NULL)
        async_track(checkpoint);
    discard(client, async);
    pthread_cond_broadcast(&client->changed);
    client->asyncs_blocked = true; /* Some may have waited for it. */
    return true;
}

/* A refused request is repeated for as long as the handle is tracked. A call that waits for it hears of a lasting refusal, and goes on. */
static void tracking_refused(struct client *client, struct async *async, uint16_t status)
{
    SaAisErrorT error = client_error(client, status);
    bool is_subscription = async->tracker_request == REQUEST_SUBSCRIBE;
    if (async->is_awaited && error != SA_AIS_ERR_TRY_AGAIN) {
        async->is_awaited = false;
        if (is_subscription && client->tracking_error == SA_AIS_OK && error != SA_AIS_ERR_NOT_EXIST)
            client->tracking_error = error;
        pthread_cond_broadcast(&client->changed);
    }
    try_again(client, async, deadline_now());
}

static bool tracked(struct client *client, struct async *async, struct answer *answer)
{
    struct checkpoint *checkpoint = async->checkpoint;
    switch (tracking_answer_take(checkpoint, async->tracker_request, answer)) {
    case TRACKING_MALFORMED:
        return false;
    case TRACKING_REFUSED:
        tracking_refused(client, async, answer->status);
        return true;
    default:
        discard(client, async);
        async_track(checkpoint);
        pthread_cond_broadcast(&client->changed);
        return true;
    }
}

static bool heard_members(struct client *client, struct async *async, struct answer *answer)
{
    if (answer->status == SA_AIS_ERR_NOT_SUPPORTED) {
        client->is_unconfigured = true;
        pthread_cond_broadcast(&client->changed);
    }
    if (answer->status != SA_AIS_OK) {
        try_again(client, async, deadline_now());
        return true;
    }
    discard(client, async);
    return client->listener->answered(client->listener, answer);
}

/* Of an attempt to attach a handle again. */
static bool is_final(uint16_t status)
{
    return status == SA_AIS_OK || status == SA_AIS_ERR_NOT_EXIST;
}

void async_answered(struct client *client, struct async *async, const struct frame_message *message)
{
    struct wire_reader reader;
    struct answer answer;
    bool understood = true;
    wire_reader_init(&reader, message->bytes, message->length);
    wire_u8(&reader);
    calls_free(client, async->call.id);
    async->sent = false;
    if (message->is_lost && async->purpose == PURPOSE_TRACK)
        try_again(client, async, deadline_now());
    else if (!message_read_answer(&reader, &answer))
        understood = false;
    else if (async->purpose == PURPOSE_TRACK)
        understood = tracked(client, async, &answer);
    else if (async->purpose == PURPOSE_MEMBERS)
        understood = heard_members(client, async, &answer);
    else if (answer.status == SA_AIS_ERR_TRY_AGAIN || (async->purpose == PURPOSE_ATTACH && !is_final(answer.status)))
        try_again(client, async, deadline_now());
    else if (answer.status == SA_AIS_OK && async->purpose == PURPOSE_OPEN)
        understood = opened(client, async, &answer);
    else if (answer.status == SA_AIS_OK && async->purpose == PURPOSE_ATTACH)
        understood = attached(client, async, &answer);
    else
        ended(client, async, client_error(client, answer.status));
    if (!understood)
        link_give_up(client);
}

void asyncs_lost(struct client *client)
{
    for (struct async *async = client->asyncs, *next; async != NULL; async = next) {
        next = async->next;
        async->is_unknown |= async->sent && !client->is_settled;
        async->sent = false;
        async->not_before = 0;
        /* Ours belong to the connection. A program's open or synchronize does no more when it is asked twice: the lost session's opens are closed. */
        if (async->purpose != PURPOSE_OPEN && async->purpose != PURPOSE_SYNCHRONIZE)
            discard(client, async);
    }
    if (client->listener != NULL && !client->finalized)
        client->listener->lost(client->listener);
}

void asyncs_cancel(struct client *client, const struct checkpoint *checkpoint)
{
    for (struct async *async = client->asyncs, *next; async != NULL; async = next) {
        next = async->next;
        if (checkpoint == NULL || async->checkpoint == checkpoint)
            discard(client, async);
    }
}
