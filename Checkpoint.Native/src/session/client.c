#include "session/client.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include "base/deadline.h"
#include "base/default_socket.h"
#include "base/variables.h"

/* A host that starts makes its socket first and lets its group in then: what lasts no longer than that is no answer. */
#define LASTING (NS_PER_S / 2)

static void destroy(struct object *object)
{
    struct client *client = (struct client *)object;
    descriptor_close(&client->selection);
    descriptor_close(&client->wake);
    frame_parser_destroy(&client->parser);
    shown_close(&client->shown);
    if (client->listener != NULL)
        client->listener->destroy(client->listener);
    free(client->outbox.bytes);
    free(client->calls.slots);
    free(client->socket_path);
    pthread_cond_destroy(&client->changed);
    sem_destroy(&client->callback_queued);
    pthread_mutex_destroy(&client->lock);
    free(client);
}

struct client *client_create(const SaVersionT *requested, enum profile profile, const struct functions *functions, SaAisErrorT *error)
{
    struct client *client = calloc(1, sizeof *client);
    if (client == NULL) {
        *error = SA_AIS_ERR_NO_MEMORY;
        return NULL;
    }
    object_init(&client->object, HANDLE_CLIENT, destroy);
    pthread_mutex_init(&client->lock, NULL);
    deadline_condition_init(&client->changed);
    sem_init(&client->callback_queued, 0, 0);
    client->requested = *requested;
    client->functions = *functions;
    rules_init(&client->rules, profile, requested);
    client->default_limit = variables_time_limit();
    client->explains = variables_want_explanations();
    client->refusal = SA_AIS_OK;
    client->outstanding_max = 1;
    client->asyncs_due = DEADLINE_NEVER;
    descriptor_init(&client->socket);
    descriptor_init(&client->wake);
    descriptor_init(&client->selection);
    frame_parser_init(&client->parser);
    client->socket_path = default_socket(); /* Here, in a thread of the program: another one may change the environment later. */
    if (client->socket_path == NULL) {
        *error = SA_AIS_ERR_NO_MEMORY;
        object_release(&client->object);
        return NULL;
    }
    /* First the one that the program may use select on: it gets the lowest number. */
    if (!descriptor_take_low(&client->selection, eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC))
        || !descriptor_take_high(&client->wake, eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC))) {
        *error = SA_AIS_ERR_NO_RESOURCES;
        object_release(&client->object);
        return NULL;
    }
    return client;
}

struct client *client_find(SaCkptHandleT handle)
{
    return (struct client *)handle_find(handle, HANDLE_CLIENT);
}

void client_release(struct client *client)
{
    object_release(&client->object);
}

SaAisErrorT client_standing(const struct client *client)
{
    if (client->finalized)
        return SA_AIS_ERR_BAD_HANDLE;
    return client->link == LINK_BARRED ? SA_AIS_ERR_UNAVAILABLE : SA_AIS_OK;
}

/* What calls answer where connecting fails for this reason (errno), and goes on failing. */
static SaAisErrorT answer_to(int connect_error)
{
    switch (connect_error) {
    case EACCES: /* Not of the host's user nor of its group. */
    case EPERM:
    case ENAMETOOLONG:
        return SA_AIS_ERR_LIBRARY;
    case EMFILE:
    case ENFILE:
        return SA_AIS_ERR_NO_RESOURCES;
    case ENOMEM:
    case ENOBUFS:
        return SA_AIS_ERR_NO_MEMORY;
    default:
        return SA_AIS_ERR_TRY_AGAIN;
    }
}

SaAisErrorT client_absence(const struct client *client)
{
    if (client->refusal == SA_AIS_ERR_VERSION && client->connect_error == 0)
        return SA_AIS_ERR_VERSION;
    if (client->connect_error_since == 0 || deadline_now() - client->connect_error_since < LASTING)
        return SA_AIS_ERR_TRY_AGAIN;
    return answer_to(client->connect_error);
}

void client_tell_loss(struct client *client)
{
    if (!client->explains || !client->was_welcomed || client->loss_is_told || client->connect_error == 0)
        return;
    client->loss_is_told = true;
    int reason = client->connect_error;
    pthread_mutex_unlock(&client->lock);
    char text[128];
    fprintf(stderr, "libSaCkpt: %s: %s: this program has lost its host. Until it has it again calls answer %d when their time is over, and %d if they had been sent\n",
        client->socket_path, strerror_r(reason, text, sizeof text), (int)answer_to(reason), (int)SA_AIS_ERR_TIMEOUT);
    pthread_mutex_lock(&client->lock);
}

SaAisErrorT client_error(const struct client *client, unsigned status)
{
    if (status == SA_AIS_ERR_UNAVAILABLE && !client->rules.is_b2)
        return SA_AIS_ERR_TRY_AGAIN;
    return (SaAisErrorT)status;
}

void link_wake(struct client *client)
{
    if (!client->thread_waits)
        return;
    client->thread_waits = false;
    descriptor_raise(&client->wake);
}

void link_give_up(struct client *client)
{
    if (client->link != LINK_UP && client->link != LINK_GREETING)
        return;
    client->lost_session = client->link == LINK_UP;
    client->link = LINK_DOWN;
    client->was_lost = true;
    client->session++;
    if (descriptor_is_ours(&client->socket))
        shutdown(descriptor_number(&client->socket), SHUT_RDWR);
    pthread_cond_broadcast(&client->changed);
    link_wake(client);
}
