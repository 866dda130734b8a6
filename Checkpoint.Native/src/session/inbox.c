#include "session/inbox.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "session/async.h"
#include "session/callbacks.h"
#include "session/calls.h"
#include "session/checkpoint.h"
#include "session/outbox.h"
#include "session/reason.h"

/* Reads at a time before the lock is given to others. */
enum { READS_AT_ONCE = 16 };

/* The answer to a request that nobody waits for any more. What it opened is given back: nobody else can. */
static bool late_answer(struct client *client, struct wire_reader *reader)
{
    struct answer answer;
    struct opened opened;
    uint64_t iteration;
    if (!message_read_answer(reader, &answer))
        return false;
    calls_free(client, answer.id);
    if (answer.status == SA_AIS_OK && answer.result == RESULT_OPENED && result_opened(&answer, &opened))
        checkpoint_give_back(client, COMMAND_CLOSE, opened.handle);
    else if (answer.status == SA_AIS_OK && answer.result == RESULT_ITERATION && result_iteration(&answer, &iteration))
        checkpoint_give_back(client, COMMAND_ITERATION_END, iteration);
    return true;
}

static bool take_answer(struct client *client, struct wire_reader *reader, struct frame_message *message)
{
    struct wire_reader id_reader = *reader;
    uint64_t id = wire_u64(&id_reader);
    struct call *call = calls_find(client, id);
    if (call == NULL && message->is_lost) { /* Data alone are that large: nothing has to be given back. */
        calls_free(client, id);
        return true;
    }
    if (call == NULL)
        return late_answer(client, reader);
    if (call->is_async) {
        async_answered(client, (struct async *)call, message);
        return true;
    }
    calls_answer(client, call, message);
    message->owned = NULL; /* It went along. */
    return true;
}

/* The tracked handle that an event is for, or NULL. The event counts as consumed at once, because the tracker merges what waits. */
static struct checkpoint *receiver_of(struct client *client, uint64_t host_handle)
{
    struct checkpoint *checkpoint = checkpoint_of_host(client, host_handle);
    if (checkpoint == NULL || checkpoint->tracker == NULL)
        return NULL;
    checkpoint_consume(checkpoint);
    return checkpoint;
}

/* Of a message for which there was no memory, only the head is there. */
static bool take_changed(struct client *client, struct wire_reader *reader, uint8_t type, bool is_lost)
{
    struct changed changed;
    if (is_lost) {
        changed.handle = wire_u64(reader);
        changed.position = wire_i64(reader);
    } else if (!message_read_changed(reader, &changed)) {
        return false;
    }
    changed.is_own = type == MESSAGE_OWN_CHANGED;
    struct checkpoint *checkpoint = receiver_of(client, changed.handle);
    if (checkpoint == NULL)
        return true;
    if (is_lost)
        tracker_on_gap(checkpoint->tracker, changed.position);
    else
        tracker_on_update(checkpoint->tracker, &changed);
    async_track(checkpoint);
    return true;
}

static bool take_gap(struct client *client, struct wire_reader *reader)
{
    uint64_t handle;
    int64_t position;
    if (!message_read_gap(reader, &handle, &position))
        return false;
    struct checkpoint *checkpoint = receiver_of(client, handle);
    if (checkpoint == NULL)
        return true;
    if (position == GAP_FOR_EVER) {
        /* The host may get its replica back, as after a quarantine, so the tracker subscribes again. */
        async_cancel_tracking(checkpoint);
        tracker_on_unsubscribed(checkpoint->tracker);
    } else {
        tracker_on_gap(checkpoint->tracker, position);
    }
    async_track(checkpoint);
    return true;
}

/* What the host said: the session is open; it is over or was refused. */
static void link_welcomed(struct client *client, const struct welcome *welcome)
{
    client->link = LINK_UP;
    client->refusal = SA_AIS_OK;
    client->is_settled = false;
    client->is_relayed = welcome->is_relayed;
    client->host_sorts = welcome->profile == PROFILE_OPENSAF;
    client->outstanding_max = welcome->outstanding_max;
    if (!client->was_welcomed) /* Before the program has the handle; after that the rules stay. */
        rules_init(&client->rules, (enum profile)welcome->profile, &client->requested);
    client->was_welcomed = true;
    client->loss_is_told = false;
    checkpoints_attach(client);
    asyncs_proceed(client);
    pthread_cond_broadcast(&client->changed);
}

static void link_dismissed(struct client *client, uint16_t status)
{
    bool had_session = client->link == LINK_UP || (client->was_lost && client->lost_session);
    if (client->link != LINK_GREETING)
        client->is_settled = status == SA_AIS_ERR_TRY_AGAIN;
    /* The host lets only its own user and group in; no function of the interface that opens a session knows ACCESS. */
    client->refusal = status == SA_AIS_ERR_ACCESS ? SA_AIS_ERR_LIBRARY : client_error(client, status);
    link_give_up(client);
    if (had_session && client->refusal == SA_AIS_ERR_UNAVAILABLE) {
        /* The node left the cluster: what this handle has is lost for good (ais-ckpt 2.11). */
        client->link = LINK_BARRED;
        asyncs_cancel(client, NULL);
        callbacks_wake_all(client);
    }
}

static bool take_greeting(struct client *client, uint8_t type, struct wire_reader *reader)
{
    struct welcome welcome;
    if (type != MESSAGE_WELCOME || client->link != LINK_GREETING || !message_read_welcome(reader, &welcome))
        return false;
    if (!welcome.is_of_old_host) {
        link_welcomed(client, &welcome);
        return true;
    }
    if (client->explains)
        reason_note_old_host(client, welcome.name);
    link_dismissed(client, SA_AIS_ERR_VERSION);
    return true;
}

static bool take_message(struct client *client, struct frame_message *message)
{
    struct wire_reader reader;
    wire_reader_init(&reader, message->bytes, message->length);
    uint8_t type = wire_u8(&reader);
    uint64_t number;
    uint16_t status;
    bool is_answer;
    if (message->is_lost && type != MESSAGE_ANSWER && type != MESSAGE_CHANGED && type != MESSAGE_OWN_CHANGED)
        return false; /* None of the others is so large. */
    if (client->explains && !message->is_lost)
        reason_note(client, type, reader);
    if (client->link == LINK_GREETING && type != MESSAGE_FAREWELL)
        return take_greeting(client, type, &reader);
    switch (type) {
    case MESSAGE_ANSWER:
        return take_answer(client, &reader, message);
    case MESSAGE_CHANGED:
    case MESSAGE_OWN_CHANGED:
        return take_changed(client, &reader, type, message->is_lost);
    case MESSAGE_GAP:
        return take_gap(client, &reader);
    case MESSAGE_HEARTBEAT:
        if (!message_read_heartbeat(&reader, &number, &is_answer))
            return false;
        if (!is_answer) {
            uint8_t bytes[16];
            struct wire_writer writer;
            wire_writer_init(&writer, bytes, sizeof bytes);
            message_put_heartbeat_answer(&writer, number);
            outbox_post(client, bytes, wire_written(&writer));
        }
        return true;
    case MESSAGE_FAREWELL:
        if (!message_read_farewell(&reader, &status))
            return false;
        link_dismissed(client, status);
        return true;
    default:
        return false;
    }
}

/* All messages that are complete. */
static bool take_messages(struct client *client)
{
    uint64_t session = client->session;
    for (;;) {
        struct frame_message message;
        switch (frame_take(&client->parser, &message)) {
        case FRAME_NEEDS_MORE:
            if (client->asyncs_blocked)
                asyncs_proceed(client);
            checkpoints_give_credit(client);
            return true;
        case FRAME_TAKEN:
            break;
        default:
            return false;
        }
        bool understood = client->finalized || take_message(client, &message);
        free(message.owned);
        if (!understood || client->session != session)
            return false;
    }
}

bool inbox_receive(struct client *client)
{
    for (unsigned i = 0; i < READS_AT_ONCE; i++) {
        size_t size;
        uint8_t *space = frame_space(&client->parser, &size);
        if (space == NULL || !descriptor_is_ours(&client->socket))
            return false;
        int socket = descriptor_number(&client->socket);
        ssize_t received =
            client->shown.is_expected ? shown_receive(&client->shown, socket, space, size) : recv(socket, space, size, MSG_DONTWAIT);
        if (received < 0 && errno == EINTR)
            continue;
        if (received < 0 && (errno == EAGAIN || errno == EWOULDBLOCK))
            return true;
        if (received <= 0)
            return false;
        frame_filled(&client->parser, (size_t)received);
        pthread_mutex_lock(&client->lock);
        bool useful = take_messages(client);
        pthread_mutex_unlock(&client->lock);
        calls_wake(client);
        reason_tell(client);
        if (!useful)
            return false;
        if ((size_t)received < size)
            return true;
    }
    return true;
}
