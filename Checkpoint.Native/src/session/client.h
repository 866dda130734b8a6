/*
 * One library handle: its session with the host, what was opened through it, its calls on their way and its callbacks.
 *
 *   Initialize --> DOWN --connected--> GREETING --welcome--> UP --connection lost--> DOWN ... (the thread tries again)
 *                                                             `--the node left the cluster (B.2)--> BARRED
 *
 * One lock protects all of it. It is held for short computations only: never over I/O that can wait, never while a callback runs.
 * Order of locks: a client's, then the handle table's.
 */
#ifndef CKPT_CLIENT_H
#define CKPT_CLIENT_H

#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/ais.h"
#include "base/descriptors.h"
#include "base/handle_table.h"
#include "base/profile.h"
#include "tracking/change_tracker.h"
#include "wire/frame.h"
#include "wire/message.h"
#include "wire/shown.h"

struct call;
struct async;
struct callback;
struct checkpoint;

/*
 * Who takes what the host sends. While calls follow one another, the calling thread reads its own answer: that saves a change of threads
 * in each. Whenever nobody calls, or somebody else waits too, it is the client's thread.
 */
enum reader { READER_NONE, READER_THREAD, READER_CALLER };

enum link { LINK_DOWN, LINK_GREETING, LINK_UP, LINK_BARRED };

/* The callbacks of both Initialize functions; one that was not given is NULL. */
struct functions {
    SaCkptCheckpointOpenCallbackT open;
    SaCkptCheckpointSynchronizeCallbackT synchronize;
    void (*track)(SaCkptCheckpointHandleT, SaCkptIOVectorElementT *, SaUint32T);
};

typedef void (*arrival_function)(const SaCkptCheckpointHandleT, SaCkptIOVectorElementT *, SaUint32T);

/* Bytes that wait to be sent: whole frames, of which the first may have begun to go out. They lie behind those that have gone. */
struct outbox {
    uint8_t *bytes;
    size_t start;
    size_t length;
    size_t capacity;
};

/* A request that the host has not answered; id 0: none. Without a call nobody waits for the answer any more, but the host still counts it. */
struct call_slot {
    struct call *call;
    uint64_t id;
};

/* Requests that wait for their answer, by the slot that is part of their id. */
struct call_table {
    struct call_slot *slots;
    /* Threads that wait for a free one. */
    unsigned wanted;
    uint32_t room;
    uint32_t used;
    uint32_t next;
    uint64_t counter;
};

enum { REASON_BYTES = 256, WAKES_MAX = 32 };

/* The last refusal that reason_note noted. Written only by the one thread that reads the socket. */
struct reason {
    char text[REASON_BYTES];
    uint16_t status;
    int64_t noted_at;
    bool is_to_tell;
};

/* Follows the membership for libSaClm. Called with the client's lock held, except destroy. */
struct listener {
    /* False: the answer is not understood. */
    bool (*answered)(struct listener *listener, struct answer *answer);
    /* The request is over without an answer: the connection has ended or cannot be made, or the request's deadline has passed. */
    void (*lost)(struct listener *listener);
    void (*destroy)(struct listener *listener);
};

struct client {
    struct object object;
    pthread_mutex_t lock;
    /* The link, an attachment, or the right to send has changed. */
    pthread_cond_t changed;
    /* A callback was queued, or waiting for one is over. Unlike a condition, a signal handler may post it. */
    sem_t callback_queued;
    /* At least as many as wait for that semaphore. */
    atomic_uint idle_dispatchers;
    /* A signal handler has finalized it in the middle of another call (calls/reentry.h). */
    atomic_bool is_given_up;
    struct client *next_given_up;

    SaVersionT requested;
    struct rules rules;
    struct functions functions;
    arrival_function arrival;
    struct listener *listener;
    bool tracking;
    /* Why the host refused to tell changes, or OK: the first reason since the last ones who asked. */
    SaAisErrorT tracking_error;
    int64_t default_limit;

    /* The thread and its connection. */
    pthread_t thread;
    /* Those that the initializing thread had blocked. */
    sigset_t blocked_signals;
    /* When the thread looks next whether the program still has threads. */
    int64_t next_thread_check;
    struct descriptor socket;
    struct descriptor wake;
    struct descriptor selection;
    enum link link;
    bool thread_waits;
    /* Where the host listens. */
    char *socket_path;
    bool finalized;
    /* What the host said when it refused or ended a session, or VERSION for an old host; OK again at the next session. */
    SaAisErrorT refusal;
    /* Why the last attempt to connect failed (errno), and since when it is this reason; 0 when it did not. */
    int connect_error;
    int64_t connect_error_since;
    /* CHECKPOINT_DEBUG: what a code has no room for is printed; the end of a session once, until there is another. */
    bool explains;
    bool loss_is_told;
    struct reason reason;
    bool was_welcomed;
    /* The last session went through a relay. */
    bool is_relayed;
    /* The host iterates by the length of the ids, and then by their bytes. */
    bool host_sorts;
    /* A host has refused to name the members, because this machine's relay is none of them. */
    bool is_unconfigured;
    /* The thread has to clear up after a lost connection. */
    bool was_lost;
    /* That connection had a session, so a farewell that is read only now still counts for it. */
    bool lost_session;
    /* The last session ended with the farewell of a host that had answered all that it took: what has no answer was not done. */
    bool is_settled;
    /* Counts the connections: what belongs to an earlier one is worth nothing. */
    uint64_t session;
    int32_t outstanding_max;

    /* Sending. */
    bool sending;
    unsigned senders_waiting;
    struct outbox outbox;
    uint64_t parcels_sent;
    /* Threads that have their answer and have not run since. Requests gather in the outbox until the last of them has. */
    unsigned resuming;

    /* Receiving: used by the one who reads. */
    enum reader reader;
    int64_t last_call;
    struct frame_parser parser;
    /* The states of answered calls. Their threads are woken when the lock is free, since each needs it at once. */
    atomic_uint *to_wake[WAKES_MAX];
    unsigned wakes;
    /* Read from with the lock while the link is up. */
    struct shown shown;

    struct call_table calls;
    struct async *asyncs;
    struct async *last_async;
    unsigned async_count;
    /* When the earliest of them needs to be looked at. */
    int64_t asyncs_due;
    /* One could not be sent, or may be sent now that something has changed. */
    bool asyncs_blocked;

    struct checkpoint *checkpoints;
    /* The attached ones, as a tree of tsearch by their handles at the host. */
    void *attached;
    /* Those that have taken events for which the host has no credit yet, with a reference to each. */
    struct checkpoint *first_owing;

    struct callback *first_callback;
    struct callback *last_callback;
    /* Without those for tracking, which have limits of their own. */
    unsigned callback_count;
    uint64_t callback_sequence;
    bool selection_raised;
};

enum attachment { ATTACHED, DETACHED, LOST };

struct iteration;

/* One open checkpoint handle. */
struct checkpoint {
    struct object object;
    struct client *client;
    struct checkpoint *next;
    struct checkpoint *previous;
    struct iteration *iterations;
    uint64_t host_handle;
    uint8_t incarnation[INCARNATION_BYTES];
    struct attributes attributes;
    SaCkptCheckpointOpenFlagsT flags;
    enum attachment attachment;
    bool closed;
    /* Calls of Close that are under way. */
    unsigned closing;
    /* A Close was on its way when its time was over: the host may have done it. */
    bool close_unknown;
    /* NULL unless the program wants to hear of its changes. */
    struct change_tracker *tracker;
    /* A request of the tracker is on its way. */
    bool is_tracker_asking;
    int64_t probe_not_before;
    /* Its entries in the client's queue of callbacks. Each stands for the next callback that the tracker then has. */
    size_t queued_callbacks;
    /* Events that have arrived and that the host was not told of. */
    unsigned consumed;
    struct checkpoint *next_owing;
    uint16_t name_length;
    uint8_t name[];
};

struct iteration {
    struct object object;
    struct checkpoint *checkpoint;
    struct iteration *next;
    uint64_t host_iteration;
    uint64_t session;
    SaCkptSectionsChosenT chosen;
    SaTimeT time;
    /* Its order is known, so it can go on in another session. */
    bool is_sorted;
    /* It has begun again, and passes over the sections up to `last`. */
    bool is_skipping;
    /* The descriptor that was returned last, if `told` is set. */
    struct descriptor_read last;
    /* Until then the rest may be returned as the host told it, unless this process has changed a section. */
    int64_t recent_until;
    unsigned changes_before;
    bool closed;
    /* A section was taken from the host that the program never saw. */
    bool is_incomplete;
    /* What the host told last; the id of the descriptor that was returned last lies in it. */
    uint8_t *told;
    /* The descriptors of it that were not returned, as the host told them. */
    struct wire_reader rest;
    uint32_t unused;
    /* Sections to be told the next time: fewer after some that had changed, or were not shown, when their turn came. */
    uint32_t ahead;
    /* A thread asks for more. */
    bool is_asking;
};

/* With one reference; NULL with the reason in *error. */
struct client *client_create(const SaVersionT *requested, enum profile profile, const struct functions *functions, SaAisErrorT *error);

/* The client of a handle with a reference, or NULL. */
struct client *client_find(SaCkptHandleT handle);
void client_release(struct client *client);

/* What a call is told when no host was to be had in its time: TRY_AGAIN, or a code that says that trying again is of no use. */
SaAisErrorT client_absence(const struct client *client);

/* Says once, if it is to explain anything, that a program that had a host has none. With the lock, but not while it writes. */
void client_tell_loss(struct client *client);

/* UNAVAILABLE, BAD_HANDLE or OK; with the lock held. */
SaAisErrorT client_standing(const struct client *client);

/* What an error is called for this client: UNAVAILABLE is for B.2 alone. */
SaAisErrorT client_error(const struct client *client, unsigned status);

/* The thread looks at what there is to do. With the lock held, as the following. */
void link_wake(struct client *client);

/* The connection is of no use any more; the thread makes a new one. */
void link_give_up(struct client *client);

#endif
