#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "calls/handle_call.h"

/* Sections that the host tells, and shows, at a time. */
enum { SECTIONS_AHEAD = 64 };

static bool time_is_wrong(const struct rules *rules, SaCkptSectionsChosenT chosen, SaTimeT time)
{
    if (time >= 0)
        return false;
    if (chosen == SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME || chosen == SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME)
        return true;
    return rules->iteration_time_always;
}

static SaAisErrorT adopt(struct handle_call *call, SaCkptSectionIterationHandleT *out)
{
    uint64_t host_iteration;
    if (!result_iteration(&call->exchange.answer, &host_iteration))
        return SA_AIS_ERR_LIBRARY;
    SaAisErrorT error = SA_AIS_OK;
    pthread_mutex_lock(&call->client->lock);
    if (call->checkpoint->closed) {
        error = SA_AIS_ERR_BAD_HANDLE;
    } else {
        struct iteration *iteration = iteration_adopt(call->checkpoint, host_iteration, call->exchange.call.session);
        if (iteration == NULL) {
            error = SA_AIS_ERR_NO_MEMORY; /* Close ends it at the host. */
        } else {
            *out = iteration->object.handle;
            object_release(&iteration->object);
        }
    }
    pthread_mutex_unlock(&call->client->lock);
    return error;
}

SaAisErrorT ckpt_iteration_initialize(
    SaCkptCheckpointHandleT handle, SaCkptSectionsChosenT chosen, SaTimeT time, SaCkptSectionIterationHandleT *out)
{
    struct handle_call call;
    struct rules rules;
    rules_of(handle, &rules);
    time = rules_time(&rules, time);
    if (out == NULL || chosen < SA_CKPT_SECTIONS_FOREVER || chosen > SA_CKPT_SECTIONS_ANY || time_is_wrong(&rules, chosen, time))
        return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = handle_call_begin(&call, handle);
    if (error == SA_AIS_OK)
        error = handle_call_request(&call, COMMAND_ITERATION_BEGIN, 0);
    if (error != SA_AIS_OK)
        return error;
    wire_put_u8(&call.request.fixed, (uint8_t)chosen);
    wire_put_i64(&call.request.fixed, time);
    call.request.repeatable = true;
    error = handle_call_perform(&call, call.client->default_limit);
    if (error == SA_AIS_OK)
        error = adopt(&call, out);
    return handle_call_end(&call, error);
}

/* One command of an iteration, with its answer in the exchange. */
static SaAisErrorT perform(struct iteration *iteration, struct request *request, struct exchange *exchange)
{
    struct checkpoint *checkpoint = iteration->checkpoint;
    struct target target = {.client = checkpoint->client, .checkpoint = checkpoint, .iteration = iteration};
    request_finish(request);
    SaAisErrorT error = exchange_perform(exchange, &target, request, checkpoint->client->default_limit);
    request_destroy(request);
    return error;
}

static void return_descriptor(const struct descriptor_read *read, SaCkptSectionDescriptorT *out)
{
    out->sectionId.idLen = read->id_length;
    out->sectionId.id = (SaUint8T *)(read->id_length > 0 ? read->id : NULL);
    out->expirationTime = read->expiration;
    out->sectionSize = (SaSizeT)read->size;
    out->sectionState = (SaCkptSectionStateT)read->state;
    out->lastUpdate = read->last_update;
}

/*
 * The next section that the host has told already, as it is now: the host shows it. Otherwise the host tells it, and those behind it, once more.
 * With the lock.
 */
static bool return_next(struct iteration *iteration, SaCkptSectionDescriptorT *out)
{
    struct client *client = iteration->checkpoint->client;
    struct wire_reader rest = iteration->rest;
    struct descriptor_read told;
    struct descriptor_read present;
    if (iteration->unused == 0 || client->link != LINK_UP || iteration->session != client->session || !message_next_section(&rest, &told))
        return false;
    struct shown_key key = {iteration->checkpoint->incarnation, told.id, told.id_length};
    if (!shown_describe(&client->shown, &key, &present))
        return false;
    iteration->rest = rest;
    iteration->unused--;
    return_descriptor(&present, out);
    return true;
}

/* How many to ask for: more while what was told is of use. With the lock. */
static uint32_t sections_ahead(struct iteration *iteration)
{
    const struct client *client = iteration->checkpoint->client;
    if (client->link != LINK_UP || client->shown.at == NULL)
        return 1;
    if (iteration->unused > 0)
        iteration->ahead = iteration->ahead / 4 + 1;
    else if (iteration->ahead < SECTIONS_AHEAD)
        iteration->ahead = iteration->ahead * 4 < SECTIONS_AHEAD ? iteration->ahead * 4 : SECTIONS_AHEAD;
    return iteration->ahead;
}

/* What the host has told, of which the first is returned. */
static SaAisErrorT take_sections(struct iteration *iteration, struct answer *answer, SaCkptSectionDescriptorT *out)
{
    uint32_t count = result_sections(answer);
    size_t length = wire_remaining(&answer->body);
    if (count == 0)
        return SA_AIS_ERR_LIBRARY;
    uint8_t *told = malloc(length);
    if (told == NULL)
        return SA_AIS_ERR_NO_MEMORY;
    memcpy(told, answer->body.at, length);
    struct client *client = iteration->checkpoint->client;
    pthread_mutex_lock(&client->lock);
    bool closed = iteration->closed;
    uint8_t *old = told;
    if (!closed) {
        struct descriptor_read first;
        old = iteration->told;
        iteration->told = told;
        wire_reader_init(&iteration->rest, told, length);
        message_next_section(&iteration->rest, &first);
        iteration->unused = count - 1;
        return_descriptor(&first, out);
    }
    pthread_mutex_unlock(&client->lock);
    free(old);
    return closed ? SA_AIS_ERR_BAD_HANDLE : SA_AIS_OK;
}

/* "Each section once" cannot be kept any more when the host may have told one that did not arrive; what it refused itself it tells again. */
static bool may_have_lost_one(const struct exchange *exchange, SaAisErrorT error)
{
    if (error == SA_AIS_OK)
        return false;
    bool is_ours = error == SA_AIS_ERR_TIMEOUT || error == SA_AIS_ERR_NO_MEMORY;
    return exchange->answer.status == SA_AIS_OK || (is_ours && exchange->answer.status != (uint16_t)error);
}

/* Asks the host. */
static SaAisErrorT ask(struct iteration *iteration, uint32_t count_most, uint32_t unused, bool *lost_one, SaCkptSectionDescriptorT *out)
{
    struct request request;
    struct exchange exchange;
    if (!request_init_for_handle(&request, COMMAND_ITERATION_NEXT, 0))
        return SA_AIS_ERR_NO_MEMORY;
    wire_put_u32(&request.fixed, count_most);
    if (unused > 0)
        wire_put_u32(&request.fixed, unused);
    exchange_init(&exchange);
    SaAisErrorT error = perform(iteration, &request, &exchange);
    if (error == SA_AIS_OK)
        error = take_sections(iteration, &exchange.answer, out);
    *lost_one = may_have_lost_one(&exchange, error);
    exchange_destroy(&exchange);
    return error;
}

/* Who has the iteration's next sections is one thread at a time. With the lock. */
static SaAisErrorT wait_for_turn(struct iteration *iteration)
{
    struct client *client = iteration->checkpoint->client;
    int64_t deadline = deadline_after(client->default_limit);
    while (iteration->is_asking && !iteration->closed)
        if (!deadline_wait(&client->changed, &client->lock, deadline))
            return SA_AIS_ERR_TRY_AGAIN;
    if (iteration->closed)
        return SA_AIS_ERR_BAD_HANDLE; /* What it was told is gone. */
    return iteration->is_incomplete ? SA_AIS_ERR_NOT_EXIST : SA_AIS_OK;
}

static SaAisErrorT next(struct iteration *iteration, SaCkptSectionDescriptorT *out)
{
    struct client *client = iteration->checkpoint->client;
    bool lost_one = false;
    pthread_mutex_lock(&client->lock);
    SaAisErrorT error = wait_for_turn(iteration);
    if (error != SA_AIS_OK || return_next(iteration, out)) {
        pthread_mutex_unlock(&client->lock);
        return error;
    }
    uint32_t unused = iteration->unused;
    uint32_t count_most = sections_ahead(iteration);
    wire_reader_init(&iteration->rest, NULL, 0); /* From here on these are the host's to tell, even if it refuses now. */
    iteration->is_asking = true;
    pthread_mutex_unlock(&client->lock);
    error = ask(iteration, count_most, unused, &lost_one, out);
    pthread_mutex_lock(&client->lock);
    iteration->is_asking = false;
    iteration->is_incomplete |= lost_one;
    pthread_cond_broadcast(&client->changed);
    pthread_mutex_unlock(&client->lock);
    return error;
}

SaAisErrorT ckpt_iteration_next(SaCkptSectionIterationHandleT handle, SaCkptSectionDescriptorT *out)
{
    if (out == NULL)
        return SA_AIS_ERR_INVALID_PARAM;
    struct iteration *iteration = iteration_find(handle);
    if (iteration == NULL)
        return SA_AIS_ERR_BAD_HANDLE;
    SaAisErrorT error = next(iteration, out);
    object_release(&iteration->object);
    return error;
}

SaAisErrorT ckpt_iteration_finalize(SaCkptSectionIterationHandleT handle)
{
    struct request request;
    struct exchange exchange;
    struct iteration *iteration = iteration_find(handle);
    if (iteration == NULL)
        return SA_AIS_ERR_BAD_HANDLE;
    struct client *client = iteration->checkpoint->client;
    SaAisErrorT error = SA_AIS_ERR_NO_MEMORY;
    exchange_init(&exchange);
    if (request_init_for_handle(&request, COMMAND_ITERATION_END, 0))
        error = perform(iteration, &request, &exchange);
    exchange_destroy(&exchange);
    /* It is over here whatever the host says; what it could not free now goes with the checkpoint handle. */
    if (error != SA_AIS_ERR_BAD_HANDLE && error != SA_AIS_ERR_UNAVAILABLE)
        error = SA_AIS_OK;
    pthread_mutex_lock(&client->lock);
    if (!iteration_retire(iteration))
        error = SA_AIS_ERR_BAD_HANDLE;
    pthread_mutex_unlock(&client->lock);
    object_release(&iteration->object);
    return error;
}
