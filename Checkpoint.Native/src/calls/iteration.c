#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "calls/handle_call.h"
#include "standby/tracked_reads.h"

/* Sections that the host tells, and shows, at a time. */
enum { SECTIONS_AHEAD = 64 };

/* How often one call begins its iteration again. */
enum { RESUMES_MAX = 3 };

/* Descriptors that come from another machine are returned for so long, which saves a round trip for each section. */
#define DESCRIPTORS_RECENT (20 * NS_PER_MS)

static bool time_is_wrong(const struct rules *rules, SaCkptSectionsChosenT chosen, SaTimeT time)
{
    if (time >= 0)
        return false;
    if (chosen == SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME || chosen == SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME)
        return true;
    return rules->iteration_time_always;
}

static SaAisErrorT adopt(struct handle_call *call, SaCkptSectionsChosenT chosen, SaTimeT time, SaCkptSectionIterationHandleT *out)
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
            iteration->chosen = chosen;
            iteration->time = time;
            iteration->is_sorted = call->client->host_sorts;
            *out = iteration->object.handle;
            object_release(&iteration->object);
        }
    }
    pthread_mutex_unlock(&call->client->lock);
    return error;
}

static void put_filter(struct request *request, SaCkptSectionsChosenT chosen, SaTimeT time)
{
    wire_put_u8(&request->fixed, (uint8_t)chosen);
    wire_put_i64(&request->fixed, time);
    request->repeatable = true;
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
    put_filter(&call.request, chosen, time);
    error = handle_call_perform(&call, call.client->default_limit);
    if (error == SA_AIS_OK)
        error = adopt(&call, chosen, time, out);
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

static void return_descriptor(struct iteration *iteration, const struct descriptor_read *read, SaCkptSectionDescriptorT *out)
{
    iteration->last = *read;
    out->sectionId.idLen = read->id_length;
    out->sectionId.id = (SaUint8T *)(read->id_length > 0 ? read->id : NULL);
    out->expirationTime = read->expiration;
    out->sectionSize = (SaSizeT)read->size;
    out->sectionState = (SaCkptSectionStateT)read->state;
    out->lastUpdate = read->last_update;
}

/* A program behind a relay shares no memory with its host, and the active replica of an asynchronous checkpoint can be anywhere. */
static bool may_be_remote(const struct checkpoint *checkpoint)
{
    return checkpoint->client->shown.at == NULL || (checkpoint->attributes.creation_flags & SA_CKPT_WR_ALL_REPLICAS) == 0;
}

static bool describe_shown(const struct iteration *iteration, const struct descriptor_read *told, struct descriptor_read *present)
{
    struct shown_key key = {iteration->checkpoint->incarnation, told->id, told->id_length};
    return shown_describe(&iteration->checkpoint->client->shown, &key, present);
}

static bool is_recent(const struct iteration *iteration)
{
    return iteration->changes_before == handle_call_changes() && deadline_now() < iteration->recent_until;
}

/*
 * The next section that the host has told already, as it is now: the host shows it, or has told it a moment ago. Otherwise the host tells it,
 * and those behind it, once more. With the lock.
 */
static bool return_next(struct iteration *iteration, SaCkptSectionDescriptorT *out)
{
    struct client *client = iteration->checkpoint->client;
    struct wire_reader rest = iteration->rest;
    struct descriptor_read told;
    struct descriptor_read present;
    if (iteration->unused == 0 || client->link != LINK_UP || iteration->session != client->session || !message_next_section(&rest, &told))
        return false;
    bool is_shown = describe_shown(iteration, &told, &present);
    if (!is_shown && !is_recent(iteration))
        return false;
    iteration->rest = rest;
    iteration->unused--;
    return_descriptor(iteration, is_shown ? &present : &told, out);
    return true;
}

/* How many to ask for: more while what was told is of use. With the lock. */
static uint32_t sections_ahead(struct iteration *iteration)
{
    const struct client *client = iteration->checkpoint->client;
    if (iteration->is_skipping)
        return SECTIONS_AHEAD;
    if (client->link != LINK_UP)
        return 1;
    if (iteration->unused > 0)
        iteration->ahead = iteration->ahead / 4 + 1;
    else if (iteration->ahead < SECTIONS_AHEAD)
        iteration->ahead = iteration->ahead * 4 < SECTIONS_AHEAD ? iteration->ahead * 4 : SECTIONS_AHEAD;
    return iteration->ahead;
}

static bool is_after(const struct descriptor_read *one, const struct descriptor_read *other)
{
    if (one->id_length != other->id_length)
        return one->id_length > other->id_length;
    return one->id_length > 0 && memcmp(one->id, other->id, one->id_length) > 0;
}

/* Passes over the descriptors that were returned before the iteration began again. Returns how many are left. */
static uint32_t skip_returned(const struct iteration *iteration, struct wire_reader *sections, uint32_t count)
{
    for (; iteration->is_skipping && count > 0; count--) {
        struct wire_reader rest = *sections;
        struct descriptor_read section;
        message_next_section(&rest, &section);
        if (is_after(&section, &iteration->last))
            break;
        *sections = rest;
    }
    return count;
}

static void tell_tracker(struct iteration *iteration, struct wire_reader sections, uint32_t count, uint64_t ticket)
{
    for (uint32_t i = 0; i < count && iteration->checkpoint->tracker != NULL; i++) {
        struct descriptor_read section;
        message_next_section(&sections, &section);
        tracked_read_done(iteration->checkpoint, (struct section_id){section.id, section.id_length}, ticket);
    }
}

/* Keeps what the host has told, and returns the first of it, unless all was returned before. With the lock. */
static SaAisErrorT keep_sections(struct iteration *iteration, struct wire_reader sections, uint32_t count, SaCkptSectionDescriptorT *out)
{
    iteration->unused = 0;
    count = skip_returned(iteration, &sections, count);
    if (count == 0)
        return SA_AIS_OK;
    size_t length = wire_remaining(&sections);
    uint8_t *told = malloc(length);
    if (told == NULL)
        return SA_AIS_ERR_NO_MEMORY;
    memcpy(told, sections.at, length);
    free(iteration->told);
    iteration->told = told;
    iteration->is_skipping = false;
    iteration->unused = count - 1;

    struct descriptor_read first;
    struct descriptor_read present;
    wire_reader_init(&iteration->rest, told, length);
    message_next_section(&iteration->rest, &first);
    bool is_remote = may_be_remote(iteration->checkpoint) && !describe_shown(iteration, &first, &present);
    iteration->recent_until = is_remote ? deadline_after(DESCRIPTORS_RECENT) : 0;
    return_descriptor(iteration, &first, out);
    return SA_AIS_OK;
}

static SaAisErrorT take_sections(struct iteration *iteration, struct answer *answer, uint64_t ticket, SaCkptSectionDescriptorT *out)
{
    uint32_t count = result_sections(answer);
    if (count == 0)
        return SA_AIS_ERR_LIBRARY;
    struct client *client = iteration->checkpoint->client;
    pthread_mutex_lock(&client->lock);
    tell_tracker(iteration, answer->body, count, ticket);
    SaAisErrorT error = iteration->closed ? SA_AIS_ERR_BAD_HANDLE : keep_sections(iteration, answer->body, count, out);
    pthread_mutex_unlock(&client->lock);
    return error;
}

/* "Each section once" cannot be kept any more when the host may have told one that did not arrive; what it refused itself it tells again. */
static bool may_have_lost_one(const struct exchange *exchange, SaAisErrorT error)
{
    if (error == SA_AIS_OK)
        return false;
    bool is_ours = error == SA_AIS_ERR_TIMEOUT || error == SA_AIS_ERR_NO_MEMORY;
    return exchange->answer.status == SA_AIS_OK || (is_ours && exchange->answer.status != (uint16_t)error);
}

/* Asks the host. With the lock, but not while it waits. */
static SaAisErrorT ask(struct iteration *iteration, SaCkptSectionDescriptorT *out)
{
    struct client *client = iteration->checkpoint->client;
    struct request request;
    struct exchange exchange;
    if (!request_init_for_handle(&request, COMMAND_ITERATION_NEXT, 0))
        return SA_AIS_ERR_NO_MEMORY;
    wire_put_u32(&request.fixed, sections_ahead(iteration));
    if (iteration->unused > 0)
        wire_put_u32(&request.fixed, iteration->unused);
    wire_reader_init(&iteration->rest, NULL, 0); /* From here on these are the host's to tell, even if it refuses now. */
    iteration->changes_before = handle_call_changes();
    uint64_t ticket = tracked_read_ticket(iteration->checkpoint);
    exchange_init(&exchange);
    pthread_mutex_unlock(&client->lock);
    SaAisErrorT error = perform(iteration, &request, &exchange);
    if (error == SA_AIS_OK)
        error = take_sections(iteration, &exchange.answer, ticket, out);
    pthread_mutex_lock(&client->lock);
    iteration->is_incomplete |= may_have_lost_one(&exchange, error);
    exchange_destroy(&exchange);
    return error;
}

/* The host that had the iteration is lost, and the next one can pass over what was returned. With the lock. */
static bool can_resume(const struct iteration *iteration)
{
    const struct checkpoint *checkpoint = iteration->checkpoint;
    return iteration->is_sorted && iteration->session != checkpoint->client->session && !iteration->closed;
}

/* With the lock, but not while it waits. */
static SaAisErrorT resume(struct iteration *iteration)
{
    struct checkpoint *checkpoint = iteration->checkpoint;
    struct client *client = checkpoint->client;
    struct target target = {.client = client, .checkpoint = checkpoint};
    struct request request;
    struct exchange exchange;
    if (!request_init_for_handle(&request, COMMAND_ITERATION_BEGIN, 0))
        return SA_AIS_ERR_NO_MEMORY;
    put_filter(&request, iteration->chosen, iteration->time);
    request_finish(&request);
    exchange_init(&exchange);
    pthread_mutex_unlock(&client->lock);
    SaAisErrorT error = exchange_perform(&exchange, &target, &request, client->default_limit);
    pthread_mutex_lock(&client->lock);
    if (error == SA_AIS_OK && !result_iteration(&exchange.answer, &iteration->host_iteration))
        error = SA_AIS_ERR_LIBRARY;
    if (error == SA_AIS_OK) {
        iteration->session = exchange.call.session;
        iteration->is_sorted = client->host_sorts;
        iteration->is_incomplete = !client->host_sorts;
        iteration->is_skipping = iteration->told != NULL;
        iteration->unused = 0;
    }
    exchange_destroy(&exchange);
    request_destroy(&request);
    return error;
}

/* With the lock, but not while it waits. */
static SaAisErrorT fetch(struct iteration *iteration, SaCkptSectionDescriptorT *out)
{
    for (unsigned resumes = 0;;) {
        SaAisErrorT error = SA_AIS_OK;
        if (can_resume(iteration)) {
            resumes++;
            error = resume(iteration);
        }
        if (error != SA_AIS_OK)
            return error;
        if (iteration->is_incomplete)
            return SA_AIS_ERR_NOT_EXIST;
        error = ask(iteration, out);
        bool is_interrupted = (error == SA_AIS_ERR_TIMEOUT || error == SA_AIS_ERR_NOT_EXIST) && can_resume(iteration);
        if (is_interrupted && resumes >= RESUMES_MAX)
            return SA_AIS_ERR_TRY_AGAIN;
        if (!is_interrupted && !(error == SA_AIS_OK && iteration->is_skipping))
            return error;
    }
}

/* Who has the iteration's next sections is one thread at a time. With the lock. */
static SaAisErrorT wait_for_turn(struct iteration *iteration)
{
    struct client *client = iteration->checkpoint->client;
    int64_t deadline = deadline_after(client->default_limit);
    while (iteration->is_asking && !iteration->closed)
        if (!deadline_wait(&client->changed, &client->lock, deadline))
            return SA_AIS_ERR_TRY_AGAIN;
    return iteration->closed ? SA_AIS_ERR_BAD_HANDLE : SA_AIS_OK; /* What a closed one was told is gone. */
}

static SaAisErrorT next(struct iteration *iteration, SaCkptSectionDescriptorT *out)
{
    struct client *client = iteration->checkpoint->client;
    pthread_mutex_lock(&client->lock);
    SaAisErrorT error = wait_for_turn(iteration);
    if (error != SA_AIS_OK || return_next(iteration, out)) {
        pthread_mutex_unlock(&client->lock);
        return error;
    }
    iteration->is_asking = true;
    error = fetch(iteration, out);
    iteration->is_asking = false;
    if (tracked_error_passes(error)) /* A program may take the error for the end of the sections. */
        tracked_iteration_failed(iteration->checkpoint);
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
