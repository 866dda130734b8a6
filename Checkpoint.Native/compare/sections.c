/* The calls on sections and their data. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "calls.h"

/* A buffer has room for a service that copies to its start plus the offset. */
enum { DEFAULT_ID = 0, EMPTY_ID = IDS - 1, ELEMENTS = 3, BUFFER_BYTES = 512, LISTED_MAX = 16, UNTOUCHED = 777 };

/* Expiration times are constants, so that transcripts can show them: in the years 2100 and 2103. */
#define FUTURE (4102444800 * SA_TIME_ONE_SECOND)
#define LATER (4202444800 * SA_TIME_ONE_SECOND)

static const char *const ids[IDS] = {NULL, "b", "a", "cc", "eightlen", "ninebytes", "an-id-of-fifty-bytes------------------------------", ""};

static SaCkptSectionIdT id_of(unsigned id)
{
    return (SaCkptSectionIdT){id == DEFAULT_ID ? 0 : (SaUint16T)strlen(ids[id]), (SaUint8T *)ids[id]};
}

static unsigned draw_any_id(void)
{
    return (unsigned)MOSTLY(1 + draw(4), DEFAULT_ID, DEFAULT_ID, 5, 6, EMPTY_ID);
}

/* Mostly that of a section which exists. */
static unsigned draw_id(const struct checkpoint *checkpoint)
{
    unsigned id = draw_any_id();
    for (int tries = draw(8) > 0 ? 30 : 0; tries > 0 && !checkpoint->sections[id].exists; tries--)
        id = draw(IDS);
    say(" id%u", id);
    EDGE(no_active_replica, checkpoint->lacks_active_replica);
    EDGE(empty_id, id == EMPTY_ID);
    EDGE(no_section, !checkpoint->sections[id].exists);
    EDGE(id_above_max, id_of(id).idLen > checkpoint->attributes.maxSectionIdSize);
    return id;
}

static SaSizeT draw_size(const struct checkpoint *checkpoint)
{
    SaSizeT size = (SaSizeT)MOSTLY(PICK(1, 4, 8, 16), 0, SECTION_BYTES, SECTION_BYTES + 1);
    say(" size=%llu", (unsigned long long)size);
    EDGE(no_bytes, size == 0);
    EDGE(size_above_max, size > checkpoint->attributes.maxSectionSize);
    return size;
}

static void *draw_data(char *buffer, SaSizeT size)
{
    bool is_null = size == 0 && draw(2) == 0;
    EDGE(null_data, is_null);
    return is_null ? NULL : memset(buffer, 'a' + (int)draw(26), BUFFER_BYTES);
}

static SaTimeT draw_time(void)
{
    SaTimeT time = MOSTLY(PICK(SA_TIME_END, SA_TIME_END, FUTURE, LATER), 0, SA_TIME_ONE_SECOND, -1);
    say(" time=%lld", (long long)time);
    EDGE(negative_expiration, time < 0);
    return time;
}

void call_create(void)
{
    char buffer[BUFFER_BYTES];
    struct handle *handle = draw_handle("create", SA_CKPT_CHECKPOINT_WRITE);
    if (handle == NULL)
        return;
    struct checkpoint *checkpoint = handle->checkpoint;
    unsigned index = draw_any_id();
    SaCkptSectionIdT id = id_of(index);
    say(" id%u", index);
    SaSizeT size = draw_size(checkpoint);
    const void *data = draw_data(buffer, size);
    SaTimeT time = draw_time();
    bool has_only_default = checkpoint->attributes.maxSections == 1;
    EDGE(no_active_replica, checkpoint->lacks_active_replica);
    EDGE(created_expired, time >= 0 && time < FUTURE);
    EDGE(generated_id, index == DEFAULT_ID);
    EDGE(generated_id_above_max, index == DEFAULT_ID && checkpoint->attributes.maxSectionIdSize < 4);
    EDGE(empty_id, index == EMPTY_ID);
    EDGE(long_id, id.idLen >= 50);
    EDGE(id_above_max, id.idLen > checkpoint->attributes.maxSectionIdSize);
    EDGE(section_exists, checkpoint->sections[index].exists || has_only_default);
    EDGE(full, checkpoint->section_count >= checkpoint->attributes.maxSections && !has_only_default);
    if (!may_call() || !result(ckpt.SectionCreate(handle->value, &(SaCkptSectionCreationAttributesT){&id, time}, data, size)))
        return;
    checkpoint->section_count++;
    checkpoint->has_past_expiration |= time < FUTURE;
    if (index != DEFAULT_ID)
        checkpoint->sections[index] = (struct section){true, size};
    else if (!is_avoided(EDGE_generated_length))
        say(" length=%u", id.idLen);
    if (time >= 0 && time < FUTURE)
        settle();
}

static void forget(struct checkpoint *checkpoint, unsigned id)
{
    checkpoint->section_count -= checkpoint->sections[id].exists;
    checkpoint->sections[id] = (struct section){0};
}

void call_delete(void)
{
    struct handle *handle = draw_handle("delete", SA_CKPT_CHECKPOINT_WRITE);
    if (handle == NULL)
        return;
    unsigned index = draw_id(handle->checkpoint);
    SaCkptSectionIdT id = id_of(index);
    EDGE(default_section, index == DEFAULT_ID);
    if (may_call() && result(ckpt.SectionDelete(handle->value, &id)))
        forget(handle->checkpoint, index);
}

void call_expire(void)
{
    struct handle *handle = draw_handle("expire", SA_CKPT_CHECKPOINT_WRITE);
    if (handle == NULL)
        return;
    unsigned index = draw_id(handle->checkpoint);
    SaCkptSectionIdT id = id_of(index);
    SaTimeT time = draw_time();
    EDGE(default_section, index == DEFAULT_ID);
    EDGE(past_expiration, time >= 0 && time < FUTURE);
    EDGE(expires_unlinked, is_met(EDGE_past_expiration) && handle->checkpoint->is_unlinked);
    if (!may_call() || !result(ckpt.SectionExpirationTimeSet(handle->value, &id, time)))
        return;
    handle->checkpoint->has_set_expiration = true;
    handle->checkpoint->has_past_expiration |= time < 0;
    if (time >= 0 && time < FUTURE) {
        forget(handle->checkpoint, index);
        settle();
    }
}

static void describe(const SaCkptSectionDescriptorT *section, char *text, size_t size)
{
    const char *id = "generated";
    for (unsigned i = 0; i < EMPTY_ID; i++)
        if (section->sectionId.idLen == id_of(i).idLen && (i == DEFAULT_ID || memcmp(section->sectionId.id, ids[i], section->sectionId.idLen) == 0))
            id = i == DEFAULT_ID ? "default" : ids[i];
    bool is_recent = llabs((section->lastUpdate / SA_TIME_ONE_SECOND) - time(NULL)) < 3600;
    (void)snprintf(text, size, "%.9s:%llu:%d:%lld%s", id, (unsigned long long)section->sectionSize, (int)section->sectionState,
        (long long)section->expirationTime, is_recent || is_avoided(EDGE_last_update) ? "" : ":wrong-last-update");
}

static int compare_texts(const void *left, const void *right)
{
    return strcmp(left, right);
}

void call_iterate(void)
{
    struct handle *handle = draw_handle("iterate", in_b02(SA_CKPT_CHECKPOINT_READ));
    if (handle == NULL)
        return;
    int chosen = (int)MOSTLY(PICK(SA_CKPT_SECTIONS_ANY, SA_CKPT_SECTIONS_ANY, 1, 2, 3), 0, SA_CKPT_SECTIONS_CORRUPTED, 6);
    say(" chosen=%d", chosen);
    SaTimeT time = draw_time();
    SaCkptSectionIterationHandleT iteration;
    EDGE(no_active_replica, handle->checkpoint->lacks_active_replica);
    EDGE(unknown_filter, chosen < 1 || chosen > SA_CKPT_SECTIONS_ANY);
    EDGE(corrupted_filter, chosen == SA_CKPT_SECTIONS_CORRUPTED);
    EDGE(lists_beyond_end, chosen == SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME && time < 0);
    EDGE(lists_default_section, handle->checkpoint->attributes.maxSections == 1);
    EDGE(lists_set_expiration, handle->checkpoint->has_set_expiration);
    EDGE(lists_past_expiration, handle->checkpoint->has_past_expiration);
    if (!may_call() || !result(ckpt.SectionIterationInitialize(handle->value, (SaCkptSectionsChosenT)chosen, time, &iteration)))
        return;
    char listed[LISTED_MAX][80];
    size_t count = 0;
    SaAisErrorT code = SA_AIS_OK;
    while (code == SA_AIS_OK && count < LISTED_MAX) {
        SaCkptSectionDescriptorT section = {0};
        code = ckpt.SectionIterationNext(iteration, &section);
        if (code == SA_AIS_OK)
            describe(&section, listed[count++], sizeof *listed);
    }
    if (is_avoided(EDGE_iteration_order))
        qsort(listed, count, sizeof *listed, compare_texts);
    for (size_t i = 0; i < count; i++)
        say(" %s", listed[i]);
    result(code);
    result(ckpt.SectionIterationFinalize(iteration));
}

void call_overwrite(void)
{
    char buffer[BUFFER_BYTES];
    struct handle *handle = draw_handle("overwrite", SA_CKPT_CHECKPOINT_WRITE);
    if (handle == NULL)
        return;
    unsigned index = draw_id(handle->checkpoint);
    SaCkptSectionIdT id = id_of(index);
    SaSizeT size = draw_size(handle->checkpoint);
    const void *data = draw_data(buffer, size);
    if (may_call() && result(ckpt.SectionOverwrite(handle->value, &id, data, size)))
        handle->checkpoint->sections[index].size = size;
}

static unsigned draw_count(const struct checkpoint *checkpoint)
{
    unsigned count = (unsigned)MOSTLY(PICK(1, 1, 1, 2), 0, ELEMENTS, ELEMENTS);
    EDGE(no_elements, count == 0);
    EDGE(no_active_replica, checkpoint->lacks_active_replica);
    return count;
}

static struct section *draw_element(struct checkpoint *checkpoint, SaCkptIOVectorElementT *element)
{
    unsigned id = draw_id(checkpoint);
    SaSizeT size_max = checkpoint->attributes.maxSectionSize;
    struct section *section = &checkpoint->sections[id];
    SaSizeT size = draw_size(checkpoint);
    SaOffsetT offset = (SaOffsetT)MOSTLY(PICK(0, 0, 0, section->size / 2, section->size), (SaInt64T)section->size + 2, SECTION_BYTES - 4, 100);
    *element = (SaCkptIOVectorElementT){id_of(id), NULL, size, offset, UNTOUCHED};
    say(" offset=%llu", (unsigned long long)offset);
    EDGE(end_above_max, size <= size_max && offset + size > size_max);
    return section;
}

void call_write(void)
{
    char buffers[ELEMENTS][BUFFER_BYTES];
    SaCkptIOVectorElementT vector[ELEMENTS] = {0};
    struct section *sections[ELEMENTS];
    struct handle *handle = draw_handle("write", SA_CKPT_CHECKPOINT_WRITE);
    if (handle == NULL)
        return;
    unsigned count = draw_count(handle->checkpoint);
    for (unsigned i = 0; i < count; i++) {
        sections[i] = draw_element(handle->checkpoint, &vector[i]);
        vector[i].dataBuffer = draw_data(buffers[i], vector[i].dataSize);
        EDGE(write_above_max, vector[i].dataOffset + vector[i].dataSize > handle->checkpoint->attributes.maxSectionSize && vector[i].dataOffset > 0);
        EDGE(gap, vector[i].dataSize > 0 && vector[i].dataOffset > sections[i]->size);
        EDGE(empty_write_past_end, vector[i].dataSize == 0 && vector[i].dataOffset > sections[i]->size);
    }
    EDGE(empty_write, count == 0);
    EDGE(partial_write, count > 1 && (faults() > 0 || is_met(EDGE_no_bytes)));
    if (!may_call())
        return;
    SaUint32T index = UNTOUCHED;
    bool is_ok = result(ckpt.CheckpointWrite(handle->value, vector, count, &index));
    if (!is_ok && count > 1)
        say(" index=%u", index);
    for (unsigned i = 0; i < count && is_ok; i++)
        if (vector[i].dataSize > 0 && vector[i].dataOffset + vector[i].dataSize > sections[i]->size)
            sections[i]->size = vector[i].dataOffset + vector[i].dataSize;
}

static void say_read(const SaCkptIOVectorElementT *element, const char *buffer)
{
    say(" read=%llu:", (unsigned long long)element->readSize);
    if (element->dataBuffer == buffer)
        say_bytes(buffer, BUFFER_BYTES);
    else if (element->dataBuffer != NULL && element->readSize < BUFFER_BYTES)
        say_bytes(element->dataBuffer, element->readSize);
}

void call_read(void)
{
    char buffers[ELEMENTS][BUFFER_BYTES];
    SaCkptIOVectorElementT vector[ELEMENTS] = {0};
    struct handle *handle = draw_handle("read", SA_CKPT_CHECKPOINT_READ);
    if (handle == NULL)
        return;
    unsigned count = draw_count(handle->checkpoint);
    memset(buffers, '.', sizeof buffers);
    for (unsigned i = 0; i < count; i++) {
        const struct section *section = draw_element(handle->checkpoint, &vector[i]);
        bool has_buffer = draw(5) > 0;
        vector[i].dataBuffer = has_buffer ? buffers[i] : NULL;
        say(has_buffer ? " buffer" : " NULL");
        EDGE(library_buffer, !has_buffer);
        EDGE(library_buffer_size, !has_buffer && (vector[i].dataOffset + vector[i].dataSize < section->size || is_met(EDGE_size_above_max)));
        EDGE(read_at_offset, has_buffer && vector[i].dataOffset > 0);
        EDGE(library_buffer_at_offset, !has_buffer && vector[i].dataOffset > 0);
        EDGE(read_past_end, section->exists && vector[i].dataOffset > section->size);
        EDGE(read_nothing, section->exists && vector[i].dataOffset == section->size);
    }
    bool is_partial = count > 1 && faults() == 1 && is_met(EDGE_no_section) && !is_met(EDGE_library_buffer);
    EDGE(partial_read, is_partial);
    EDGE(refused_read_vector, count > 1 && ((faults() > 0 && !is_partial) || is_met(EDGE_no_bytes)));
    if (!may_call())
        return;
    SaUint32T index = UNTOUCHED;
    bool is_ok = result(ckpt.CheckpointRead(handle->value, vector, count, &index));
    if (!is_ok && count > 1 && !is_avoided(EDGE_read_index))
        say(" index=%u", index);
    for (unsigned i = 0; i < count && (is_ok || count > 1); i++)
        say_read(&vector[i], buffers[i]);
}
