/*
 * An active program and its standby, with a collocated checkpoint whose sections have 1 KiB.
 *
 * usage: standby NAME SECTIONS fill   creates the checkpoint and its sections, and synchronizes it
 *        standby NAME SECTIONS read   takes the checkpoint over, iterates over it, reads and checks each section, and unlinks it
 */
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <saCkpt.h>

enum { SECTION_BYTES = 1024 };
#define TIMEOUT (60 * SA_TIME_ONE_SECOND)

static void require(bool holds, const char *what, long value) {
    if (holds)
        return;
    printf("%s: %ld\n", what, value);
    exit(1);
}

/* The library has already waited when it returns TRY_AGAIN. */
static bool must_repeat(SaAisErrorT status, const char *call) {
    require(status == SA_AIS_OK || status == SA_AIS_ERR_TRY_AGAIN, call, status);
    return status == SA_AIS_ERR_TRY_AGAIN;
}

#define MUST(call) \
    do {           \
    } while (must_repeat((call), #call))

static void fill(SaCkptCheckpointHandleT checkpoint, const SaCkptCheckpointCreationAttributesT *limits) {
    uint32_t data[SECTION_BYTES / sizeof(uint32_t)] = {0};
    SaCkptSectionIdT id = {sizeof data[0], (SaUint8T *)data};
    SaCkptSectionCreationAttributesT attributes = {&id, SA_TIME_END};
    for (; data[0] < limits->maxSections; data[0]++)
        MUST(saCkptSectionCreate(checkpoint, &attributes, (SaUint8T *)data, sizeof data));
    MUST(saCkptCheckpointSynchronize(checkpoint, TIMEOUT));
}

static void read_all(SaCkptCheckpointHandleT checkpoint, const SaCkptCheckpointCreationAttributesT *limits) {
    SaCkptSectionIterationHandleT iteration;
    MUST(saCkptSectionIterationInitialize(checkpoint, SA_CKPT_SECTIONS_ANY, 0, &iteration));
    for (uint32_t number = 0; number < limits->maxSections; number++) {
        SaCkptSectionDescriptorT section;
        char data[SECTION_BYTES];
        MUST(saCkptSectionIterationNext(iteration, &section));
        SaCkptIOVectorElementT element = {section.sectionId, data, sizeof data, 0, 0};
        MUST(saCkptCheckpointRead(checkpoint, &element, 1, NULL));
        require(element.readSize == sizeof data && memcmp(data, section.sectionId.id, sizeof number) == 0, "a wrong section", number);
    }
    MUST(saCkptSectionIterationFinalize(iteration));
}

int main(int count, char **arguments) {
    SaNameT name = {0};
    if (count != 4 || strlen(arguments[1]) >= sizeof name.value)
        return 2;
    name.length = (SaUint16T)strlen(arguments[1]);
    memcpy(name.value, arguments[1], name.length);
    uint32_t sections = (uint32_t)strtoul(arguments[2], NULL, 10);
    SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED,
        .checkpointSize = (SaSizeT)sections * SECTION_BYTES,
        .retentionDuration = SA_TIME_END,
        .maxSections = sections,
        .maxSectionSize = SECTION_BYTES,
        .maxSectionIdSize = sizeof sections,
    };
    SaCkptCheckpointOpenFlagsT flags = SA_CKPT_CHECKPOINT_CREATE | SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE;
    SaVersionT version = {'B', 2, 2};
    SaCkptHandleT client;
    SaCkptCheckpointHandleT checkpoint;
    MUST(saCkptInitialize(&client, NULL, &version));
    MUST(saCkptCheckpointOpen(client, &name, &attributes, flags, TIMEOUT, &checkpoint));
    MUST(saCkptActiveReplicaSet(checkpoint));
    if (strcmp(arguments[3], "fill") == 0) {
        fill(checkpoint, &attributes);
    } else {
        read_all(checkpoint, &attributes);
        MUST(saCkptCheckpointUnlink(client, &name));
    }
    MUST(saCkptFinalize(client));
    return 0;
}
