#include "calls/reentry.h"

#include "calls/core.h"
#include "session/callbacks.h"

/* With any other model, a thread's first access may allocate memory, which a signal handler must not do. */
#define PER_THREAD _Thread_local __attribute__((tls_model("initial-exec")))

static PER_THREAD volatile sig_atomic_t is_inside;

/* A list through next_given_up, with a reference to each. */
static PER_THREAD _Atomic(struct client *) given_up;

bool reentry_is_inside(void)
{
    return is_inside;
}

void reentry_enter(void)
{
    is_inside = true;
}

static void finalize_given_up(void)
{
    struct client *next;
    for (struct client *client = atomic_exchange(&given_up, NULL); client != NULL; client = next) {
        next = client->next_given_up;
        ckpt_finalize(client->object.handle);
        client_release(client);
    }
}

void reentry_leave(void)
{
    is_inside = false;
    while (atomic_load(&given_up) != NULL) {
        is_inside = true;
        finalize_given_up();
        is_inside = false;
    }
}

SaAisErrorT reentry_finalize(SaCkptHandleT handle)
{
    struct client *client = (struct client *)handle_find_in_handler(handle, HANDLE_CLIENT);
    if (client == NULL)
        return SA_AIS_ERR_BAD_HANDLE;
    if (atomic_exchange(&client->is_given_up, true)) {
        client_release(client);
        return SA_AIS_ERR_BAD_HANDLE;
    }
    client->next_given_up = atomic_exchange(&given_up, client);
    callbacks_wake_dispatchers(client);
    return SA_AIS_OK;
}
