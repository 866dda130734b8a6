/* Sections and their data. */
#include <stdlib.h>

#include "calls/core.h"
#include "linuxha/handles.h"
#include "linuxha/service.h"

static SaAisErrorT find_for(const int *checkpoint, unsigned long access, struct ha_entry *entry)
{
    if (!ha_find(HA_CHECKPOINT, checkpoint, entry))
        return SA_AIS_ERR_BAD_HANDLE;
    return (entry->flags & access) == access ? SA_AIS_OK : SA_AIS_ERR_ACCESS;
}

/* An id of length 0 is the default section, whatever its pointer. */
static bool read_id(const struct ha_id *from, SaCkptSectionIdT *id)
{
    if (from == NULL || from->length > UINT16_MAX || (from->bytes == NULL && from->length > 0))
        return false;
    *id = (SaCkptSectionIdT){.idLen = (SaUint16T)from->length, .id = from->length > 0 ? from->bytes : NULL};
    return true;
}

SaAisErrorT ha_section_create(const int *checkpoint, struct ha_creation *attributes, const void *data, unsigned long size)
{
    struct ha_entry entry;
    SaCkptSectionIdT id;
    if (attributes == NULL || !read_id(attributes->id, &id) || id.id != attributes->id->bytes || (data == NULL && size > 0) || ha_is_past(attributes->expiration))
        return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = find_for(checkpoint, HA_WRITE, &entry);
    if (error != SA_AIS_OK)
        return error;
    if (size > entry.attributes.maxSectionSize || entry.attributes.maxSections == 1)
        return SA_AIS_ERR_FAILED_OPERATION;
    error = ckpt_section_create(entry.core, &(SaCkptSectionCreationAttributesT){&id, attributes->expiration}, data, size);
    if (error == SA_AIS_OK && attributes->id->length == 0)
        *attributes->id = (struct ha_id){id.id, id.idLen};
    return error;
}

SaAisErrorT ha_section_delete(const int *checkpoint, const struct ha_id *id)
{
    struct ha_entry entry;
    SaCkptSectionIdT section;
    SaAisErrorT error = read_id(id, &section) && section.idLen > 0 ? find_for(checkpoint, HA_WRITE, &entry) : SA_AIS_ERR_INVALID_PARAM;
    return error == SA_AIS_OK ? ckpt_section_delete(entry.core, &section) : error;
}

SaAisErrorT ha_expiration_set(const int *checkpoint, const struct ha_id *id, SaTimeT time)
{
    struct ha_entry entry;
    SaCkptSectionIdT section;
    if (!read_id(id, &section) || ha_is_past(time) || !ha_find(HA_CHECKPOINT, checkpoint, &entry))
        return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = ckpt_section_expiration_time_set(entry.core, &section, time);
    return error == SA_AIS_ERR_NOT_EXIST ? SA_AIS_ERR_LIBRARY : error;
}

static SaAisErrorT of_write(SaAisErrorT error)
{
    return error == SA_AIS_ERR_NOT_EXIST ? SA_AIS_ERR_INVALID_PARAM : error;
}

SaAisErrorT ha_overwrite(const int *checkpoint, const struct ha_id *id, const void *data, int size)
{
    struct ha_entry entry;
    SaCkptSectionIdT section;
    if (!read_id(id, &section) || size < 0 || (data == NULL && size > 0))
        return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = find_for(checkpoint, HA_WRITE, &entry);
    if (error != SA_AIS_OK)
        return error;
    if ((SaSizeT)size > entry.attributes.maxSectionSize)
        return SA_AIS_ERR_FAILED_OPERATION;
    return of_write(ckpt_overwrite(entry.core, &section, data != NULL ? data : "", (SaSizeT)size));
}

/* A Write or a Read in the core's terms. */
struct transfer {
    unsigned long access;
    struct ha_entry entry;
    SaCkptIOVectorElementT *elements;
    /* The first bad element, or NO_INDEX. */
    SaUint32T index;
};

#define NO_INDEX UINT32_MAX

static SaAisErrorT read_element(const struct transfer *transfer, const struct ha_element *from, SaCkptIOVectorElementT *to)
{
    static char nothing;
    SaSizeT most = transfer->entry.attributes.maxSectionSize;
    bool is_write = transfer->access == HA_WRITE;
    if (!read_id(&from->id, &to->sectionId) || from->size < 0 || from->offset < 0 || (from->data == NULL && (from->size > 0 || !is_write)))
        return SA_AIS_ERR_INVALID_PARAM;
    if (is_write && (SaSizeT)from->offset + (SaSizeT)from->size > most)
        return SA_AIS_ERR_FAILED_OPERATION;
    to->dataBuffer = from->data != NULL ? from->data : &nothing;
    to->dataSize = (SaSizeT)from->size < most ? (SaSizeT)from->size : most;
    to->dataOffset = (SaOffsetT)from->offset;
    return SA_AIS_OK;
}

static SaAisErrorT begin(struct transfer *transfer, const int *checkpoint, const struct ha_element *vector, unsigned long count)
{
    transfer->index = NO_INDEX;
    SaAisErrorT error = vector == NULL || count == 0 || count > INT32_MAX ? SA_AIS_ERR_INVALID_PARAM : find_for(checkpoint, transfer->access, &transfer->entry);
    if (error != SA_AIS_OK)
        return error;
    if ((transfer->elements = calloc(count, sizeof *transfer->elements)) == NULL)
        return SA_AIS_ERR_NO_MEMORY;
    for (size_t i = 0; i < count && error == SA_AIS_OK; i++)
        if ((error = read_element(transfer, &vector[i], &transfer->elements[i])) != SA_AIS_OK)
            transfer->index = (SaUint32T)i;
    return error;
}

static SaAisErrorT end(struct transfer *transfer, SaAisErrorT error, unsigned long *index)
{
    if (index != NULL && transfer->index != NO_INDEX)
        *index = transfer->index;
    free(transfer->elements);
    return error;
}

SaAisErrorT ha_write(const int *checkpoint, const struct ha_element *vector, unsigned long count, unsigned long *index)
{
    struct transfer transfer = {.access = HA_WRITE};
    SaAisErrorT error = begin(&transfer, checkpoint, vector, count);
    if (error == SA_AIS_OK)
        error = of_write(ckpt_write(transfer.entry.core, transfer.elements, (SaUint32T)count, &transfer.index));
    return end(&transfer, error, index);
}

SaAisErrorT ha_read(const int *checkpoint, struct ha_element *vector, unsigned long count, unsigned long *index)
{
    struct transfer transfer = {.access = HA_READ};
    SaAisErrorT error = begin(&transfer, checkpoint, vector, count);
    if (error == SA_AIS_OK)
        error = ckpt_read(transfer.entry.core, transfer.elements, (SaUint32T)count, &transfer.index);
    for (size_t i = 0; i < count && error == SA_AIS_OK; i++) {
        vector[i].read_size = (int)transfer.elements[i].readSize;
        if (vector[i].read_size == 0) { /* Programs recognize a new checkpoint by this code. */
            error = SA_AIS_ERR_FAILED_OPERATION;
            transfer.index = (SaUint32T)i;
        }
    }
    return end(&transfer, error, index);
}
