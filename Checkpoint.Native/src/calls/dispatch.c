#include <limits.h>
#include <pthread.h>

#include "calls/core.h"
#include "calls/fork.h"
#include "calls/reentry.h"
#include "session/async.h"
#include "session/callbacks.h"
#include "session/checkpoint.h"

struct dispatch {
    struct client *client;
    struct callback *callback;
    int cancel_state;
    bool tracks;
    arrival_function arrival;
    /* The lock was not taken again, because the handle is given up. */
    bool is_unlocked;
};

static void call_back(const struct dispatch *dispatch)
{
    const struct callback *callback = dispatch->callback;
    const struct functions *functions = &dispatch->client->functions;
    switch (callback->kind) {
    case CALLBACK_OPEN:
        functions->open(callback->invocation, callback->handle, callback->error);
        break;
    case CALLBACK_SYNCHRONIZE:
        functions->synchronize(callback->invocation, callback->error);
        break;
    case CALLBACK_MEMBERS:
    case CALLBACK_NODE:
        callback->run(callback);
        break;
    case CALLBACK_TRACK:
        if (dispatch->tracks)
            functions->track(callback->handle, callback->notification->elements, callback->notification->count);
        if (dispatch->arrival != NULL)
            dispatch->arrival(callback->handle, callback->notification->elements, callback->notification->count);
        break;
    }
}

/*
 * The innermost callback that the thread is in. It may never come back from it: cancelled, or by a C++ exception or longjmp, which know nothing of our frames.
 * So what a thread holds there is not noted on its stack. It is given back when the thread ends, or returns from the callback around it.
 */
static pthread_key_t innermost = PTHREAD_KEYS_MAX;

static void give_back_up_to(struct callback *callback, const struct callback *outer)
{
    while (callback != outer) {
        struct callback *left = callback;
        struct client *client = left->client;
        callback = left->outer;
        callback_destroy(left);
        client_release(client);
    }
}

static void thread_ends(void *callback)
{
    give_back_up_to(callback, NULL);
}

/* Without a key nothing is noted, and what is left behind is lost. */
__attribute__((constructor)) static void make_key(void)
{
    (void)pthread_key_create(&innermost, thread_ends);
}

/* Without the lock. False in the child of a fork that the callback made: there nothing of ours may be touched. */
static bool run_callback(struct dispatch *dispatch)
{
    unsigned generation = fork_generation();
    struct callback *callback = dispatch->callback;
    callback->client = dispatch->client;
    callback->outer = pthread_getspecific(innermost);
    bool is_noted = pthread_setspecific(innermost, callback) == 0;
    reentry_leave();
    pthread_setcancelstate(dispatch->cancel_state, NULL);
    call_back(dispatch);
    pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, NULL);
    reentry_enter();
    bool is_child = fork_generation() != generation;
    if (is_noted && !is_child)
        give_back_up_to(pthread_getspecific(innermost), callback);
    if (is_noted)
        pthread_setspecific(innermost, is_child ? NULL : callback->outer);
    return !is_child;
}

static void cancelled_in_wait(void *client)
{
    client_release(client);
}

/* With the lock. The only place besides callbacks where a thread may be cancelled: it holds nothing else here. It may wake too early. */
static void wait_for_callback(struct dispatch *dispatch)
{
    struct client *client = dispatch->client;
    atomic_fetch_add(&client->idle_dispatchers, 1);
    pthread_mutex_unlock(&client->lock);
    reentry_leave();
    pthread_cleanup_push(cancelled_in_wait, client);
    pthread_setcancelstate(dispatch->cancel_state, NULL);
    if (!atomic_load(&client->is_given_up))
        sem_wait(&client->callback_queued);
    pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, NULL);
    pthread_cleanup_pop(0);
    reentry_enter();

    /* The thread that gave the handle up may hold the lock, and wait for this one to end. */
    dispatch->is_unlocked = atomic_load(&client->is_given_up);
    if (!dispatch->is_unlocked)
        pthread_mutex_lock(&client->lock);
}

/* False when the callback is no longer due: it was merged with another one, or tracking has ended. With the lock. */
static bool take_changes(struct callback *callback)
{
    struct checkpoint *checkpoint = callback->checkpoint;
    if (checkpoint->tracker == NULL)
        return false;
    callback->notification = tracker_take(checkpoint->tracker);
    async_track(checkpoint);
    return callback->notification != NULL;
}

/* Takes callbacks until the flags are satisfied. With the lock, but not while one runs. */
static SaAisErrorT run_all(struct dispatch *dispatch, SaDispatchFlagsT flags)
{
    struct client *client = dispatch->client;
    uint64_t last = flags == SA_DISPATCH_BLOCKING ? UINT64_MAX : client->callback_sequence;
    for (;;) {
        SaAisErrorT standing = client_standing(client);
        if (standing != SA_AIS_OK)
            return standing;
        dispatch->callback = callbacks_take(client, last);
        if (dispatch->callback == NULL && flags == SA_DISPATCH_BLOCKING) {
            wait_for_callback(dispatch);
            if (dispatch->is_unlocked)
                return SA_AIS_OK;
            continue;
        }
        if (dispatch->callback == NULL)
            return SA_AIS_OK;
        if (dispatch->callback->kind == CALLBACK_TRACK && !take_changes(dispatch->callback)) {
            callback_destroy(dispatch->callback);
            continue;
        }
        dispatch->tracks = client->tracking;
        dispatch->arrival = client->arrival;
        pthread_mutex_unlock(&client->lock);
        if (!run_callback(dispatch))
            return SA_AIS_ERR_LIBRARY;
        pthread_mutex_lock(&client->lock);
        callback_destroy(dispatch->callback);
        if (flags == SA_DISPATCH_ONE)
            return SA_AIS_OK;
    }
}

static SaAisErrorT dispatch_on(struct client *client, SaDispatchFlagsT flags, int cancel_state)
{
    struct dispatch dispatch = {.client = client, .cancel_state = cancel_state};
    unsigned generation = fork_generation();
    pthread_mutex_lock(&client->lock);
    SaAisErrorT before = client_standing(client);
    SaAisErrorT error = before == SA_AIS_OK ? run_all(&dispatch, flags) : before;
    if (fork_generation() != generation)
        return SA_AIS_ERR_LIBRARY;
    if (!dispatch.is_unlocked) {
        callbacks_remind(client);
        pthread_mutex_unlock(&client->lock);
    }
    client_release(client);
    /* Finalized meanwhile: that is how BLOCKING ends. */
    return before == SA_AIS_OK && error == SA_AIS_ERR_BAD_HANDLE ? SA_AIS_OK : error;
}

SaAisErrorT ckpt_dispatch(SaCkptHandleT handle, SaDispatchFlagsT flags, int cancel_state)
{
    bool flags_are_known = flags >= SA_DISPATCH_ONE && flags <= SA_DISPATCH_BLOCKING;
    struct client *client = client_find(handle);
    struct rules rules;
    rules_default(&rules);
    if (client != NULL && flags_are_known)
        return dispatch_on(client, flags, cancel_state);
    if (client == NULL)
        return flags_are_known || rules.dispatch_handle_first ? SA_AIS_ERR_BAD_HANDLE : SA_AIS_ERR_INVALID_PARAM;
    pthread_mutex_lock(&client->lock);
    SaAisErrorT standing = client_standing(client);
    pthread_mutex_unlock(&client->lock);
    bool handle_first = client->rules.dispatch_handle_first;
    client_release(client);
    return handle_first && standing != SA_AIS_OK ? standing : SA_AIS_ERR_INVALID_PARAM;
}
