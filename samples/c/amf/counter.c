#include "counter.h"

#include <stddef.h>

enum { COUNTER_BYTES = COUNTER_SLOTS * sizeof(SaUint64T) };

SaAisErrorT counter_open(struct counter *counter, unsigned slot)
{
    /* The retention has no end, so the count also survives the death of both components. */
    const SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = SA_CKPT_WR_ALL_REPLICAS,
        .checkpointSize = COUNTER_BYTES,
        .retentionDuration = SA_TIME_END,
        .maxSections = 1,
        .maxSectionSize = COUNTER_BYTES,
        .maxSectionIdSize = 1,
    };
    *counter = (struct counter){.slot = slot};
    SaAisErrorT error = session_begin(&counter->session);
    if (error != SA_AIS_OK)
        return error;
    return session_open(&counter->session, "safCkpt=counter", &attributes, &counter->checkpoint);
}

SaAisErrorT counter_resume(struct counter *counter)
{
    SaUint64T slots[COUNTER_SLOTS] = {0};
    SaCkptIOVectorElementT element = {.sectionId = SA_CKPT_DEFAULT_SECTION_ID, .dataBuffer = slots, .dataSize = sizeof slots};
    struct patience patience = patience_begin();
    SaAisErrorT error;
    do {
        error = saCkptCheckpointRead(counter->checkpoint, &element, 1, NULL);
    } while (ais_again(error, &patience));
    if (error == SA_AIS_OK)
        counter->count = slots[0] > slots[1] ? slots[0] : slots[1];
    return error;
}

SaAisErrorT counter_increment(struct counter *counter)
{
    SaUint64T next = counter->count + 1;
    SaCkptIOVectorElementT element = {
        .sectionId = SA_CKPT_DEFAULT_SECTION_ID, .dataBuffer = &next, .dataSize = sizeof next, .dataOffset = counter->slot * sizeof next};
    struct patience patience = patience_begin();
    SaAisErrorT error;
    /* A write that timed out may have been applied. Writing the same value again does no harm. */
    do {
        error = saCkptCheckpointWrite(counter->checkpoint, &element, 1, NULL);
    } while (ais_again(error, &patience));
    if (error == SA_AIS_OK)
        counter->count = next;
    return error;
}
