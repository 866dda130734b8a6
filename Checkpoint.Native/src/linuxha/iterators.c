/* An iterator fetches all its descriptors at once, and outlives its checkpoint handle. */
#include <stdlib.h>
#include <string.h>

#include "calls/core.h"
#include "linuxha/handles.h"
#include "linuxha/service.h"

/* The default section stays the first. */
static SaAisErrorT keep(struct ha_section **list, const SaCkptSectionDescriptorT *from)
{
    struct ha_id id = {from->sectionId.idLen > 0 ? malloc(from->sectionId.idLen) : NULL, from->sectionId.idLen};
    struct ha_section *section = id.bytes != NULL || id.length == 0 ? malloc(sizeof *section) : NULL;
    if (section == NULL) {
        free(id.bytes);
        return SA_AIS_ERR_NO_MEMORY;
    }
    if (id.bytes != NULL)
        memcpy(id.bytes, from->sectionId.id, id.length);
    if (*list != NULL && (*list)->descriptor.id.length == 0)
        list = &(*list)->next;
    *section = (struct ha_section){*list, {id, from->expirationTime, (int)from->sectionSize, (int)from->sectionState, from->lastUpdate}};
    *list = section;
    return SA_AIS_OK;
}

static SaAisErrorT fetch(SaCkptCheckpointHandleT checkpoint, SaCkptSectionsChosenT chosen, SaTimeT time, struct ha_section **list)
{
    bool is_by_time = chosen == SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME || chosen == SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME;
    SaCkptSectionIterationHandleT iteration = 0;
    SaCkptSectionDescriptorT descriptor;
    SaAisErrorT error = ckpt_iteration_initialize(checkpoint, chosen, time < 0 ? 0 : time, &iteration);
    if (error != SA_AIS_OK)
        return error;
    while (error == SA_AIS_OK && (error = ckpt_iteration_next(iteration, &descriptor)) == SA_AIS_OK)
        if (!is_by_time || descriptor.expirationTime != SA_TIME_END)
            error = keep(list, &descriptor);
    ckpt_iteration_finalize(iteration);
    return error == SA_AIS_ERR_NO_SECTIONS ? SA_AIS_OK : error;
}

SaAisErrorT ha_iterator_initialize(const int *checkpoint, SaCkptSectionsChosenT chosen, SaTimeT time, int *iterator)
{
    struct ha_entry opened;
    struct ha_entry entry = {0};
    if (!ha_is_initialized())
        return SA_AIS_ERR_INIT;
    bool checks_time = chosen == SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME || chosen == SA_CKPT_SECTIONS_CORRUPTED;
    if (iterator == NULL || (checks_time && ha_is_past(time)) || !ha_find(HA_CHECKPOINT, checkpoint, &opened))
        return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = fetch(opened.core, chosen, time, &entry.sections);
    if (error == SA_AIS_OK && !ha_add(HA_ITERATOR, &entry))
        error = SA_AIS_ERR_NO_MEMORY;
    if (error == SA_AIS_OK)
        *iterator = entry.number;
    else
        ha_free_sections(entry.sections);
    return error;
}

SaAisErrorT ha_iterator_next(int *iterator, struct ha_descriptor *descriptor)
{
    if (!ha_is_initialized())
        return SA_AIS_ERR_INIT;
    if (iterator == NULL || descriptor == NULL)
        return SA_AIS_ERR_INVALID_PARAM;
    struct ha_section *section = ha_take_section(*iterator);
    if (section == NULL)
        return SA_AIS_ERR_NOT_EXIST;
    *descriptor = section->descriptor;
    free(section);
    return SA_AIS_OK;
}

SaAisErrorT ha_iterator_finalize(int *iterator)
{
    struct ha_entry entry;
    if (!ha_is_initialized())
        return SA_AIS_ERR_INIT;
    return ha_remove(HA_ITERATOR, iterator, &entry) ? SA_AIS_OK : SA_AIS_ERR_BAD_HANDLE;
}
