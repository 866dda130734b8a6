/*
 * Counts in a checkpoint until a call fails. One vector writes each number into every cell of several sections.
 * It prints "from N" with the number that it has found, or "torn"; and then each number that was acknowledged.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <saCkpt.h>

enum { SECTIONS = 8, CELLS = 2048, PAUSE_US = 100000 };

static uint64_t cells[SECTIONS][CELLS];
static SaUint8T ids[SECTIONS];
static SaCkptIOVectorElementT vector[SECTIONS];

static void require(SaAisErrorT result) {
    if (result != SA_AIS_OK)
        exit((int)result);
}

static SaCkptCheckpointHandleT open_counter(void) {
    SaVersionT version = {'B', 2, 2};
    SaNameT name = {sizeof "safCkpt=counter" - 1, "safCkpt=counter"};
    SaCkptCheckpointCreationAttributesT attributes = {SA_CKPT_WR_ALL_REPLICAS, sizeof cells, SA_TIME_ONE_HOUR, SECTIONS, sizeof cells[0], 1};
    SaCkptCheckpointOpenFlagsT flags = SA_CKPT_CHECKPOINT_CREATE | SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE;
    SaCkptHandleT service = 0;
    SaCkptCheckpointHandleT checkpoint = 0;
    require(saCkptInitialize(&service, NULL, &version));
    require(saCkptCheckpointOpen(service, &name, &attributes, flags, SA_TIME_ONE_MINUTE, &checkpoint));
    for (int section = 0; section < SECTIONS; section++) {
        ids[section] = (SaUint8T)('a' + section);
        vector[section] = (SaCkptIOVectorElementT){{1, &ids[section]}, cells[section], sizeof cells[0], 0, 0};
        SaCkptSectionCreationAttributesT creation = {&vector[section].sectionId, SA_TIME_END};
        SaAisErrorT created = saCkptSectionCreate(checkpoint, &creation, cells[section], sizeof cells[0]);
        require(created == SA_AIS_ERR_EXIST ? SA_AIS_OK : created);
    }
    return checkpoint;
}

int main(void) {
    setlinebuf(stdout);
    SaCkptCheckpointHandleT checkpoint = open_counter();
    require(saCkptCheckpointRead(checkpoint, vector, SECTIONS, NULL));
    uint64_t number = cells[0][0];
    for (int cell = 0; cell < SECTIONS * CELLS; cell++) {
        if (cells[cell / CELLS][cell % CELLS] != number) {
            puts("torn");
            return EXIT_FAILURE;
        }
    }

    printf("from %" PRIu64 "\n", number);
    for (;;) {
        number++;
        for (int cell = 0; cell < SECTIONS * CELLS; cell++)
            cells[cell / CELLS][cell % CELLS] = number;
        require(saCkptCheckpointWrite(checkpoint, vector, SECTIONS, NULL));
        printf("%" PRIu64 "\n", number);
        usleep(PAUSE_US);
    }
}
