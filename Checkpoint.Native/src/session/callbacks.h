/*
 * Callbacks that wait for a thread in Dispatch. With the client's lock held.
 */
#ifndef CKPT_CALLBACKS_H
#define CKPT_CALLBACKS_H

#include "session/client.h"

enum callback_kind { CALLBACK_OPEN, CALLBACK_SYNCHRONIZE, CALLBACK_TRACK, CALLBACK_MEMBERS, CALLBACK_NODE };

enum {
    /* Queued, or requested and not answered yet. */
    CALLBACKS_MAX = 65536
};

struct callback {
    struct callback *next;
    enum callback_kind kind;
    uint64_t sequence;
    SaInvocationT invocation;
    SaAisErrorT error;
    /* What the callback refers to, with a reference: cancelled when that is closed. NULL for an open. */
    struct checkpoint *checkpoint;
    SaCkptCheckpointHandleT handle;
    /* Tracking: taken from the tracker when its turn has come. */
    struct notification *notification;
    /* Membership: what calls the program, and one block that is freed afterwards. */
    void (*run)(const struct callback *callback);
    void *payload;
    /* While it runs: its Dispatch's reference to the client, and the callback in which that Dispatch was called. */
    struct client *client;
    struct callback *outer;
};

/* NULL when there is no memory. */
struct callback *callback_create(enum callback_kind kind, SaInvocationT invocation, struct checkpoint *checkpoint);
void callback_destroy(struct callback *callback);

/* Wakes the threads that are idle in a blocking dispatch. It needs no lock, and is safe in a signal handler. */
void callbacks_wake_dispatchers(struct client *client);

/* Queues it; the selection object becomes readable. */
void callbacks_push(struct client *client, struct callback *callback, SaAisErrorT error);

/* Queues an entry for each callback that the handle's tracker has due. False when there is no memory. */
bool callbacks_push_changes(struct checkpoint *checkpoint);

/* The next one up to this sequence, which is the caller's then, or NULL. */
struct callback *callbacks_take(struct client *client, uint64_t last_sequence);

/* After a Dispatch that returns: what is still pending is told anew to a program that hears of changes only (epoll with EPOLLET). */
void callbacks_remind(struct client *client);

/* Those that refer to a checkpoint; NULL: all. The selection object stays readable until the next Dispatch. */
void callbacks_cancel(struct client *client, const struct checkpoint *checkpoint);
void callbacks_cancel_kind(struct client *client, enum callback_kind kind);

/* The selection object becomes readable and stays so; wakes every waiting thread. */
void callbacks_wake_all(struct client *client);

#endif
