#include <stdlib.h>
#include <string.h>

#include "calls/handle_call.h"
#include "standby/tracked_reads.h"

/* Before the handle in the order of checks: the first element that is wrong whatever the checkpoint is, or -1. */
static int64_t wrong_element(const struct rules *rules, const SaCkptIOVectorElementT *vector, SaUint32T count)
{
    for (SaUint32T i = 0; i < count; i++) {
        if (vector[i].sectionId.idLen > 0 && vector[i].sectionId.id == NULL)
            return i;
        if (vector[i].dataBuffer != NULL && vector[i].dataSize == 0 && rules->refuses_zero_buffer)
            return i;
    }
    return -1;
}

enum { ELEMENT_FIXED_BYTES = 2 + 8 + 8 };

static bool is_too_long(SaUint32T count)
{
    return count > REQUEST_BYTES_MAX / ELEMENT_FIXED_BYTES;
}

static SaAisErrorT check_arguments(const struct rules *rules, const SaCkptIOVectorElementT *vector, SaUint32T count, SaUint32T *index)
{
    if (vector == NULL || (count == 0 && rules->empty_vector_before_handle))
        return SA_AIS_ERR_INVALID_PARAM;
    /* Too long to be looked at: the handle has its say, and then nobody would take the request. */
    int64_t wrong = is_too_long(count) ? -1 : wrong_element(rules, vector, count);
    tell_index(index, wrong);
    return wrong >= 0 ? SA_AIS_ERR_INVALID_PARAM : SA_AIS_OK;
}

/*
 * The wire has no 2^64-1, which stands for READ_WHOLE there; one byte less has the same answer, unless the limit is between the two: the
 * limit of a size, or in profile opensaf that of offset + size.
 */
static void put_range(struct request *request, const SaCkptIOVectorElementT *element, const struct handle_call *call)
{
    bool is_whole = element->dataBuffer == NULL;
    bool has_no_wire_form = !is_whole && element->dataSize == UINT64_MAX;
    bool is_past_max = call->client->rules.refuses_read_past_max && element->dataOffset == 1;
    bool is_refused = has_no_wire_form && (is_past_max || call->checkpoint->attributes.max_section_size == UINT64_MAX - 1);
    uint64_t size = has_no_wire_form ? UINT64_MAX - 1 : element->dataSize;
    wire_put_u64(&request->fixed, is_refused ? UINT64_MAX : element->dataOffset); /* No section has so many bytes. */
    wire_put_i64(&request->fixed, is_whole ? READ_WHOLE : (int64_t)size);
}

static void put_elements(struct handle_call *call, const SaCkptIOVectorElementT *vector, SaUint32T count)
{
    struct request *request = &call->request;
    wire_put_u32(&request->fixed, count);
    for (SaUint32T i = 0; i < count; i++) {
        request_put_section(request, vector[i].sectionId.id, vector[i].sectionId.idLen);
        put_range(request, &vector[i], call);
    }
}

/* The interface has no NO_RESOURCES for reads. */
static SaAisErrorT begin_request(struct handle_call *call, const SaCkptIOVectorElementT *vector, SaUint32T count)
{
    if (is_too_long(count)) {
        handle_call_abandon(call);
        return SA_AIS_ERR_NO_MEMORY;
    }
    struct request_room room = {0};
    for (SaUint32T i = 0; i < count; i++)
        request_room_add(&room, ELEMENT_FIXED_BYTES, vector[i].sectionId.idLen);
    SaAisErrorT error = handle_call_request_with(call, COMMAND_READ, &room);
    return error == SA_AIS_ERR_NO_RESOURCES ? SA_AIS_ERR_NO_MEMORY : error;
}

/* Takes the buffers of the first `count` elements back that were allocated here: those for which a size was read. */
static void take_back(SaCkptIOVectorElementT *vector, const uint8_t *allocated, SaUint32T count)
{
    for (SaUint32T i = 0; i < count; i++)
        if (allocated[i / 8] & (1U << (i % 8))) {
            free(vector[i].dataBuffer);
            vector[i].dataBuffer = NULL;
        }
}

static SaAisErrorT deliver(SaCkptIOVectorElementT *element, const struct bytes *bytes, bool *allocated)
{
    *allocated = false;
    if (element->dataBuffer == NULL) {
        if (bytes->length > 0) {
            element->dataBuffer = malloc(bytes->length);
            if (element->dataBuffer == NULL)
                return SA_AIS_ERR_NO_MEMORY;
            *allocated = true;
        }
        if (flavour.read_sets_data_size)
            element->dataSize = bytes->length;
    } else if (bytes->length > element->dataSize) {
        return SA_AIS_ERR_LIBRARY;
    }
    if (bytes->length > 0)
        memcpy(element->dataBuffer, bytes->at, bytes->length);
    element->readSize = bytes->length;
    return SA_AIS_OK;
}

static SaAisErrorT deliver_all(
    struct answer *answer, SaCkptIOVectorElementT *vector, SaUint32T count, uint8_t *allocated, SaUint32T *index)
{
    if (!result_data_begin(answer, count))
        return SA_AIS_ERR_LIBRARY;
    for (SaUint32T i = 0; i < count; i++) {
        struct bytes bytes;
        bool is_new = false;
        SaAisErrorT error = result_data_next(answer, &bytes) ? deliver(&vector[i], &bytes, &is_new) : SA_AIS_ERR_LIBRARY;
        if (is_new)
            allocated[i / 8] |= (uint8_t)(1U << (i % 8));
        if (error != SA_AIS_OK) {
            take_back(vector, allocated, i + 1);
            tell_index(index, i);
            return error;
        }
    }
    return SA_AIS_OK;
}

static SaAisErrorT take_data(struct exchange *exchange, SaCkptIOVectorElementT *vector, SaUint32T count, SaUint32T *index)
{
    enum { FEW = 256 };
    uint8_t few[FEW / 8] = {0};
    uint8_t *allocated = count <= FEW ? few : calloc(1, ((size_t)count + 7) / 8);
    if (allocated == NULL)
        return SA_AIS_ERR_NO_MEMORY;
    SaAisErrorT error = deliver_all(&exchange->answer, vector, count, allocated, index);
    if (allocated != few)
        free(allocated);
    return error;
}

static struct section_id id_of(const SaCkptIOVectorElementT *element)
{
    return (struct section_id){element->sectionId.id, element->sectionId.idLen};
}

static uint64_t take_ticket(const struct handle_call *call)
{
    pthread_mutex_lock(&call->client->lock);
    uint64_t ticket = tracked_read_ticket(call->checkpoint);
    pthread_mutex_unlock(&call->client->lock);
    return ticket;
}

/* A refusal that names an element is about that section, and any other is about the checkpoint. */
static void tell_tracker(struct handle_call *call, const SaCkptIOVectorElementT *vector, SaUint32T count, SaAisErrorT error, uint64_t ticket)
{
    int32_t named = call->exchange.answer.erroneous_index;
    pthread_mutex_lock(&call->client->lock);
    for (SaUint32T i = 0; i < count && call->checkpoint->tracker != NULL; i++) {
        if (error == SA_AIS_OK)
            tracked_read_done(call->checkpoint, id_of(&vector[i]), ticket);
        else if (error == SA_AIS_ERR_NOT_EXIST && named == (int64_t)i)
            tracked_read_missing(call->checkpoint, id_of(&vector[i]), ticket);
        else if ((named < 0 || error == SA_AIS_ERR_NO_MEMORY) && tracked_error_passes(error))
            tracked_read_failed(call->checkpoint, id_of(&vector[i]), error);
    }
    pthread_mutex_unlock(&call->client->lock);
}

/* For a read whose request could not be built. It has given its handle back already. */
static void tell_unsent(SaCkptCheckpointHandleT handle, const SaCkptIOVectorElementT *vector, SaUint32T count)
{
    struct handle_call call;
    if (is_too_long(count) || handle_call_begin(&call, handle) != SA_AIS_OK)
        return;
    exchange_init(&call.exchange);
    tell_tracker(&call, vector, count, SA_AIS_ERR_NO_MEMORY, 0);
    handle_call_abandon(&call);
}

/* Without a call, where the host shows the section; false when it has to be asked. */
static bool read_shown(const struct handle_call *call, SaCkptIOVectorElementT *element, SaAisErrorT *error)
{
    struct client *client = call->client;
    struct checkpoint *checkpoint = call->checkpoint;
    struct shown_key key = {checkpoint->incarnation, element->sectionId.id, element->sectionId.idLen};
    struct shown_range range = {
        .offset = element->dataOffset,
        .size = element->dataSize,
        .is_whole = element->dataBuffer == NULL,
    };
    struct bytes bytes;
    bool is_new;
    pthread_mutex_lock(&client->lock);
    bool is_found = client->link == LINK_UP && checkpoint->attachment == ATTACHED && !checkpoint->closed
        && shown_read(&client->shown, &key, &range, &bytes);
    if (is_found) {
        *error = deliver(element, &bytes, &is_new);
        if (*error == SA_AIS_OK)
            tracked_read_done(checkpoint, id_of(element), tracked_read_ticket(checkpoint));
        else
            tracked_read_failed(checkpoint, id_of(element), *error);
    }
    pthread_mutex_unlock(&client->lock);
    return is_found;
}

static SaAisErrorT read_all(SaCkptCheckpointHandleT handle, SaCkptIOVectorElementT *vector, SaUint32T count, SaUint32T *index)
{
    struct handle_call call;
    SaAisErrorT error = handle_call_begin(&call, handle);
    if (error != SA_AIS_OK)
        return error;
    error = handle_call_needs(&call, SA_CKPT_CHECKPOINT_READ);
    if (error != SA_AIS_OK || (count == 0 && call.client->rules.reads_empty_vector) || (count == 1 && read_shown(&call, vector, &error))) {
        handle_call_abandon(&call);
        return error;
    }
    error = begin_request(&call, vector, count);
    if (error != SA_AIS_OK) {
        tell_unsent(handle, vector, count);
        return error;
    }
    uint64_t bytes = 0;
    put_elements(&call, vector, count);
    for (SaUint32T i = 0; i < count; i++) {
        uint64_t size = vector[i].dataBuffer == NULL ? call.checkpoint->attributes.max_section_size : vector[i].dataSize;
        bytes = bytes + size < bytes ? UINT64_MAX : bytes + size;
    }
    call.request.repeatable = true;
    uint64_t ticket = take_ticket(&call);
    error = handle_call_perform(&call, ckpt_data_limit(call.client, bytes));
    if (error == SA_AIS_OK)
        error = take_data(&call.exchange, vector, count, index);
    else if (error == (SaAisErrorT)call.exchange.answer.status)
        tell_index(index, call.exchange.answer.erroneous_index);
    tell_tracker(&call, vector, count, error, ticket);
    return handle_call_end(&call, error);
}

/* How many elements to read although a later one is missing. The library allocates no buffer in a call that fails, because few programs would free it. */
static SaUint32T count_before(const struct rules *rules, const SaCkptIOVectorElementT *vector, SaUint32T missing)
{
    SaUint32T count = 0;
    while (rules->reads_until_missing && count < missing && vector[count].dataBuffer != NULL)
        count++;
    return count;
}

SaAisErrorT ckpt_read(SaCkptCheckpointHandleT handle, SaCkptIOVectorElementT *vector, SaUint32T count, SaUint32T *index)
{
    struct rules rules;
    rules_of(handle, &rules);
    if (rules.index_reset)
        tell_index(index, 0);
    SaUint32T bad = UINT32_MAX;
    SaAisErrorT error = check_arguments(&rules, vector, count, &bad);
    if (error == SA_AIS_OK)
        error = read_all(handle, vector, count, &bad);
    /* The read of the earlier elements can fail too, and then its error counts. Each round has fewer elements. */
    while (error == SA_AIS_ERR_NOT_EXIST && bad < count) {
        SaUint32T earlier_bad = UINT32_MAX;
        count = count_before(&rules, vector, bad);
        SaAisErrorT earlier = count > 0 ? read_all(handle, vector, count, &earlier_bad) : SA_AIS_OK;
        if (earlier == SA_AIS_OK)
            break;
        error = earlier;
        bad = earlier_bad;
    }
    if (bad != UINT32_MAX)
        tell_index(index, bad);
    return error;
}
