#include "session/outbox.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/deadline.h"

enum {
    SMALL_MAX = 32 * 1024,
    /* Small messages wait for room above it. */
    OUTBOX_MAX = 1024 * 1024,
    /* Pieces as the kernel takes them, so many at most. */
    OUTBOX_PIECES = 64
};

/* Bytes that the socket has taken; 0 when it is full; -1 when the connection is of no use any more. */
static ssize_t outbox_write(struct client *client, struct iovec *pieces, unsigned count)
{
    struct msghdr message = {.msg_iov = pieces, .msg_iovlen = count};
    for (;;) {
        if (!descriptor_is_ours(&client->socket))
            return -1;
        ssize_t sent = sendmsg(descriptor_number(&client->socket), &message, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (sent >= 0)
            return sent;
        if (errno == EAGAIN || errno == EWOULDBLOCK || errno == ENOBUFS)
            return 0;
        if (errno != EINTR)
            return -1;
    }
}

/* Room behind what waits. Bytes are moved only when at least as many have gone since the last time, so each is moved once on average at most. */
static bool reserve(struct outbox *outbox, size_t more)
{
    size_t needed = outbox->length + more;
    if (outbox->start + needed <= outbox->capacity)
        return true;
    if (needed <= outbox->capacity && outbox->start >= outbox->length) {
        memcpy(outbox->bytes, outbox->bytes + outbox->start, outbox->length);
        outbox->start = 0;
        return true;
    }
    size_t capacity = outbox->capacity == 0 ? 4096 : outbox->capacity * 2;
    while (capacity < needed)
        capacity *= 2;
    uint8_t *grown = malloc(capacity);
    if (grown == NULL)
        return false;
    if (outbox->length > 0)
        memcpy(grown, outbox->bytes + outbox->start, outbox->length);
    free(outbox->bytes);
    *outbox = (struct outbox){.bytes = grown, .length = outbox->length, .capacity = capacity};
    return true;
}

/* Drops the first `skip` bytes of the pieces, and keeps the others. False when there is no memory. */
static bool outbox_keep(struct client *client, const struct iovec *pieces, unsigned count, size_t skip)
{
    size_t total = 0;
    for (unsigned i = 0; i < count; i++)
        total += pieces[i].iov_len;
    if (!reserve(&client->outbox, total - skip))
        return false;
    for (unsigned i = 0; i < count; i++) {
        size_t dropped = skip < pieces[i].iov_len ? skip : pieces[i].iov_len;
        size_t length = pieces[i].iov_len - dropped;
        skip -= dropped;
        if (length == 0)
            continue;
        memcpy(client->outbox.bytes + client->outbox.start + client->outbox.length, (char *)pieces[i].iov_base + dropped, length);
        client->outbox.length += length;
    }
    return true;
}

/* As outbox_keep; the client's thread sends them. */
static bool outbox_append(struct client *client, const struct iovec *pieces, unsigned count, size_t skip)
{
    if (!outbox_keep(client, pieces, count, skip))
        return false;
    link_wake(client);
    return true;
}

/* Never waits. */
static enum sent send_small(struct client *client, struct iovec *pieces, unsigned count)
{
    ssize_t sent = 0;
    size_t total = 0;
    for (unsigned i = 0; i < count; i++)
        total += pieces[i].iov_len;
    if (!client->sending && client->outbox.length == 0) {
        sent = outbox_write(client, pieces, count);
        if (sent < 0) {
            link_give_up(client);
            return SENT_NOTHING_LOST;
        }
        if ((size_t)sent == total)
            return SENT;
    }
    if (outbox_append(client, pieces, count, (size_t)sent))
        return SENT;
    if (sent == 0)
        return SENT_NOTHING;
    link_give_up(client);
    return SENT_LOST;
}

void outbox_post_raw(struct client *client, const uint8_t *bytes, size_t length)
{
    struct iovec piece = {.iov_base = (void *)(uintptr_t)bytes, .iov_len = length};
    if (send_small(client, &piece, 1) == SENT_NOTHING)
        link_give_up(client);
}

void outbox_post(struct client *client, const uint8_t *message, size_t length)
{
    uint8_t header[FRAME_HEADER_BYTES];
    struct iovec pieces[2] = {
        {.iov_base = header, .iov_len = sizeof header}, {.iov_base = (void *)(uintptr_t)message, .iov_len = length}};
    frame_put_header(header, FRAME_MESSAGE, (uint32_t)length);
    if (send_small(client, pieces, 2) == SENT_NOTHING)
        link_give_up(client);
}

/* The socket has taken so many bytes of it. */
static void gone(struct client *client, size_t bytes)
{
    struct outbox *outbox = &client->outbox;
    bool was_full = outbox->length >= OUTBOX_MAX;
    outbox->start += bytes;
    outbox->length -= bytes;
    if (outbox->length == 0 && outbox->capacity > OUTBOX_MAX)
        outbox_clear(client);
    else if (outbox->length == 0)
        outbox->start = 0;
    if (client->senders_waiting > 0 && (outbox->length == 0 || (was_full && outbox->length < OUTBOX_MAX)))
        pthread_cond_broadcast(&client->changed);
}

/* As outbox_write, of the first `most` bytes that wait. */
static ssize_t outbox_write_waiting(struct client *client, size_t most)
{
    struct iovec piece = {.iov_base = client->outbox.bytes + client->outbox.start, .iov_len = most};
    ssize_t sent = outbox_write(client, &piece, 1);
    if (sent > 0)
        gone(client, (size_t)sent);
    return sent;
}

void outbox_flush(struct client *client)
{
    if (client->sending || client->outbox.length == 0 || (client->link != LINK_UP && client->link != LINK_GREETING))
        return;
    if (outbox_write_waiting(client, client->outbox.length) < 0)
        link_give_up(client);
}

void outbox_send_gathered(struct client *client)
{
    outbox_flush(client);
    if (client->outbox.length > 0)
        link_wake(client);
}

void outbox_clear(struct client *client)
{
    free(client->outbox.bytes);
    client->outbox = (struct outbox){0};
}

/* --- Large messages, sent piece by piece --- */

/* Pieces of a message as the kernel takes them, and how far it has. */
struct gather {
    const struct request *request;
    unsigned segment;
    size_t offset;
};

/* The next bytes of the message, at most so many, as up to `room` pieces. */
static unsigned gather_next(struct gather *gather, size_t length, struct iovec *pieces, unsigned room)
{
    unsigned count = 0;
    while (length > 0 && count < room && gather->segment < gather->request->segment_count) {
        const struct iovec *segment = &gather->request->segments[gather->segment];
        size_t part = segment->iov_len - gather->offset;
        if (part > length)
            part = length;
        pieces[count++] = (struct iovec){.iov_base = (char *)segment->iov_base + gather->offset, .iov_len = part};
        length -= part;
        gather->offset += part;
        if (gather->offset == segment->iov_len) {
            gather->segment++;
            gather->offset = 0;
        }
    }
    return count;
}

/* A large message on its way, as frames of which `taken` bytes of the current one have gone. */
struct large {
    const struct request *request;
    uint64_t parcel;
    uint32_t index;
    uint32_t count;
    size_t taken;
    /* Where the current frame's part of the message begins. */
    struct gather gather;
};

enum { LARGE_HEAD_BYTES = FRAME_HEADER_BYTES + PARCEL_HEADER_BYTES };

/* The head of the current frame, which is so long; *body is the length of the part of the message behind it. */
static size_t put_head(const struct large *large, uint8_t head[LARGE_HEAD_BYTES], size_t *body)
{
    *body = large->request->length - (size_t)large->index * PARCEL_PIECE_MAX;
    if (large->count == 1) {
        frame_put_header(head, FRAME_MESSAGE, (uint32_t)*body);
        return FRAME_HEADER_BYTES;
    }
    if (*body > PARCEL_PIECE_MAX)
        *body = PARCEL_PIECE_MAX;
    frame_put_header(head, FRAME_PARCEL, (uint32_t)(*body + PARCEL_HEADER_BYTES));
    frame_put_parcel_header(head + FRAME_HEADER_BYTES, large->parcel, large->index, large->count);
    return LARGE_HEAD_BYTES;
}

static void end_frame(struct large *large, const struct gather *behind)
{
    large->gather = *behind;
    large->index++;
    large->taken = 0;
}

/* Passes over so many bytes of the message. */
static void gather_skip(struct gather *gather, size_t length)
{
    struct iovec piece;
    while (length > 0 && gather_next(gather, length, &piece, 1) > 0)
        length -= piece.iov_len;
}

/* Until the socket takes more. False: it is too late. */
static bool wait_for_socket(const struct client *client, int64_t deadline)
{
    struct pollfd full = {.fd = descriptor_number(&client->socket), .events = POLLOUT};
    if (deadline_left(deadline) == 0)
        return false;
    poll(&full, 1, deadline_poll_ms(deadline));
    return true;
}

/* The current frame. Without the lock. 1 done, 0 too late, -1 lost. */
static int write_frame(struct client *client, struct large *large, int64_t deadline)
{
    uint8_t head[LARGE_HEAD_BYTES];
    size_t body;
    size_t head_length = put_head(large, head, &body);
    struct gather from = large->gather;
    for (;;) {
        struct iovec pieces[OUTBOX_PIECES];
        unsigned count = 0;
        size_t body_taken = large->taken > head_length ? large->taken - head_length : 0;
        if (large->taken < head_length)
            pieces[count++] = (struct iovec){.iov_base = head + large->taken, .iov_len = head_length - large->taken};
        struct gather at = from;
        count += gather_next(&at, body - body_taken, pieces + count, OUTBOX_PIECES - count);
        ssize_t sent = outbox_write(client, pieces, count);
        if (sent < 0)
            return -1;
        large->taken += (size_t)sent;
        if (large->taken > head_length)
            gather_skip(&from, large->taken - head_length - body_taken);
        if (large->taken == head_length + body) {
            end_frame(large, &from);
            return 1;
        }
        if (!wait_for_socket(client, deadline))
            return 0;
    }
}

/* Between two pieces: what others have to send by now goes first. With the lock, but not while it waits. 1 done, 0 too late, -1 lost. */
static int let_others_send(struct client *client, int64_t deadline)
{
    size_t left = client->outbox.length;
    while (left > 0) {
        ssize_t sent = outbox_write_waiting(client, left);
        if (sent < 0)
            return -1;
        left -= (size_t)sent;
        if (left == 0)
            break;
        pthread_mutex_unlock(&client->lock);
        bool in_time = wait_for_socket(client, deadline);
        pthread_mutex_lock(&client->lock);
        if (!in_time)
            return 0;
    }
    return 1;
}

/* Appends what is left of the current frame. */
static bool append_frame(struct client *client, struct large *large)
{
    uint8_t head[LARGE_HEAD_BYTES];
    size_t body;
    struct iovec piece = {.iov_base = head, .iov_len = put_head(large, head, &body)};
    size_t skip = large->taken;
    struct gather from = large->gather;
    for (;;) {
        size_t dropped = skip < piece.iov_len ? skip : piece.iov_len;
        if (!outbox_append(client, &piece, 1, dropped))
            return false;
        skip -= dropped;
        if (body == 0 || gather_next(&from, body, &piece, 1) == 0)
            break;
        body -= piece.iov_len;
    }
    end_frame(large, &from);
    return true;
}

/*
 * What is left of a large message at its deadline waits for the thread: the frame that has begun, what others have to send, then the other
 * pieces. The program's memory is not touched afterwards.
 */
static bool leave_rest(struct client *client, struct large *large)
{
    bool kept = true;
    if (large->taken > 0) {
        struct outbox later = client->outbox;
        client->outbox = (struct outbox){0};
        struct iovec piece = {.iov_base = later.bytes + later.start, .iov_len = later.length};
        kept = append_frame(client, large) && (later.length == 0 || outbox_append(client, &piece, 1, 0));
        free(later.bytes);
    }
    while (kept && large->index < large->count)
        kept = append_frame(client, large);
    return kept;
}

/* Written by its caller until the deadline; nobody else sends a large one, and nothing waits in the outbox when it begins. */
static enum sent large_send(struct client *client, const struct request *request, int64_t deadline)
{
    struct large large = {.request = request, .gather = {request, 0, 0}, .parcel = ++client->parcels_sent};
    uint64_t session = client->session;
    int outcome = 1;
    large.count = (uint32_t)((request->length + PARCEL_PIECE_MAX - 1) / PARCEL_PIECE_MAX);
    client->sending = true;
    while (outcome == 1 && large.index < large.count) {
        pthread_mutex_unlock(&client->lock);
        outcome = write_frame(client, &large, deadline);
        pthread_mutex_lock(&client->lock);
        if (outcome == 1 && large.index < large.count && !client->finalized) /* The farewell comes last. */
            outcome = let_others_send(client, deadline);
    }

    client->sending = false;
    pthread_cond_broadcast(&client->changed);
    bool nothing = large.index == 0 && large.taken == 0;
    if (client->session != session || client->link != LINK_UP || outcome < 0) {
        if (client->session == session)
            link_give_up(client);
        return nothing ? SENT_NOTHING_LOST : SENT_LOST;
    }
    if (outcome == 0 && nothing) {
        outbox_send_gathered(client);
        return SENT_NOTHING;
    }
    if (outcome == 0 && !leave_rest(client, &large)) {
        link_give_up(client);
        return SENT_LOST;
    }
    outbox_send_gathered(client);
    return SENT;
}

/* --- Requests of any size --- */

/* Waits until this one may send. False: the time is over, or the connection. */
static bool wait_for_room(struct client *client, bool is_small, int64_t deadline)
{
    uint64_t session = client->session;
    client->senders_waiting++;
    bool in_time = true;
    for (;;) {
        if (client->session != session || client->link != LINK_UP || client->finalized)
            break;
        if (is_small ? client->outbox.length < OUTBOX_MAX : !client->sending && client->outbox.length == 0)
            break;
        if (!in_time)
            break;
        in_time = deadline_wait(&client->changed, &client->lock, deadline);
    }
    client->senders_waiting--;
    return client->session == session && client->link == LINK_UP && !client->finalized && in_time;
}

enum sent outbox_send(struct client *client, const struct request *request, int64_t deadline)
{
    bool is_small = request->length <= SMALL_MAX && request->segment_count < OUTBOX_PIECES;
    if (is_small ? client->outbox.length >= OUTBOX_MAX : client->sending || client->outbox.length > 0) {
        uint64_t session = client->session;
        if (client->resuming > 0)
            link_wake(client); /* What has gathered must not wait for a thread that resumes. */
        if (!wait_for_room(client, is_small, deadline))
            return client->session == session && client->link == LINK_UP ? SENT_NOTHING : SENT_NOTHING_LOST;
    }
    if (!is_small)
        return large_send(client, request, deadline);
    uint8_t header[FRAME_HEADER_BYTES];
    struct iovec pieces[OUTBOX_PIECES];
    frame_put_header(header, FRAME_MESSAGE, (uint32_t)request->length);
    pieces[0] = (struct iovec){.iov_base = header, .iov_len = sizeof header};
    for (unsigned i = 0; i < request->segment_count; i++)
        pieces[i + 1] = request->segments[i];
    if (client->resuming > 0)
        return outbox_keep(client, pieces, request->segment_count + 1, 0) ? SENT : SENT_NOTHING;
    return send_small(client, pieces, request->segment_count + 1);
}
