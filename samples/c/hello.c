/*
 * A call that outlives its program: run it twice.
 *   gcc hello.c $(pkg-config --cflags --libs saCkpt) -o hello && ./hello && ./hello
 */
#define _DEFAULT_SOURCE /* usleep, with -std=c11 too. */
#include <saCkpt.h>
#include <stdint.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

/* TRY_AGAIN passes by itself, as while a host dies. Here it may last 10 s, and any other error ends the program. */
#define DO(call)                                                                           \
    do {                                                                                   \
        SaAisErrorT error;                                                                 \
        time_t end = time(NULL) + 10; /* Not a number of calls: each may take a while. */  \
        while ((error = (call)) == SA_AIS_ERR_TRY_AGAIN && time(NULL) < end)               \
            usleep(20000);                                                                 \
        if (error != SA_AIS_OK) {                                                          \
            fprintf(stderr, "error %d of %s\n", (int)error, #call);                        \
            return 1;                                                                      \
        }                                                                                  \
    } while (0)

int main(void)
{
    SaCkptHandleT service;
    DO(saCkptInitialize(&service, NULL, &(SaVersionT){'B', 2, 2}));

    /* One section without an id, since there is at most one; replicated in the memory of every host when a write returns. */
    SaCkptCheckpointHandleT call;
    DO(saCkptCheckpointOpen(
        service, &(SaNameT){.length = 12, .value = "safCkpt=call"},
        &(SaCkptCheckpointCreationAttributesT){
            .creationFlags = SA_CKPT_WR_ALL_REPLICAS,
            .checkpointSize = sizeof(uint32_t),
            .retentionDuration = SA_TIME_END, /* It is kept until it is unlinked. */
            .maxSections = 1,
            .maxSectionSize = sizeof(uint32_t),
        },
        SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE | SA_CKPT_CHECKPOINT_CREATE, SA_TIME_ONE_SECOND * 10, &call));

    /* What an earlier run has left; nothing, the first time. */
    uint32_t seconds = 0;
    SaCkptIOVectorElementT content = {.dataBuffer = &seconds, .dataSize = sizeof seconds};
    DO(saCkptCheckpointRead(call, &content, 1, NULL));
    seconds += 10;
    DO(saCkptCheckpointWrite(call, &content, 1, NULL));
    printf("Alice has talked for %u s\n", seconds);

    DO(saCkptFinalize(service));
    return 0;
}
