/* Creates, closes and unlinks checkpoints, one after the other, through libSaCkpt: `lifecycle COUNT NAME [same]`. NAME begins their names; with `same` all have
 * one. Prints the median and the 99th percentile of create, close, unlink and the three together in microseconds, then the lives a second. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "saCkpt.h"

#define STEPS 4
#define PATIENCE (30 * SA_TIME_ONE_SECOND)

static double now_us(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e6 + (double)now.tv_nsec / 1e3;
}

static void check(SaAisErrorT code, const char *what) {
    if (code == SA_AIS_OK)
        return;
    fprintf(stderr, "lifecycle: %s: error %d\n", what, (int)code);
    exit(1);
}

static int compare(const void *a, const void *b) {
    double x = *(const double *)a, y = *(const double *)b;
    return (x > y) - (x < y);
}

/* What becomes of one checkpoint. Its retention outlasts the close, so that there is something to unlink. */
static void live(SaCkptHandleT library, const SaNameT *name, double times[STEPS]) {
    static const SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = SA_CKPT_WR_ALL_REPLICAS,
        .checkpointSize = 1024,
        .retentionDuration = 60 * SA_TIME_ONE_SECOND,
        .maxSections = 1,
        .maxSectionSize = 1024,
        .maxSectionIdSize = 8,
    };
    SaCkptCheckpointHandleT checkpoint;
    double begun = now_us();
    check(saCkptCheckpointOpen(library, name, &attributes, SA_CKPT_CHECKPOINT_CREATE | SA_CKPT_CHECKPOINT_WRITE, PATIENCE, &checkpoint), "create");
    double created = now_us();
    check(saCkptCheckpointClose(checkpoint), "close");
    double closed = now_us();
    check(saCkptCheckpointUnlink(library, name), "unlink");
    double unlinked = now_us();
    times[0] = created - begun;
    times[1] = closed - created;
    times[2] = unlinked - closed;
    times[3] = unlinked - begun;
}

int main(int argc, char **argv) {
    int count = argc > 2 ? atoi(argv[1]) : 0;
    bool same = argc > 3 && strcmp(argv[3], "same") == 0;
    double *times[STEPS], step[STEPS];
    if (count < 1) {
        fprintf(stderr, "usage: lifecycle COUNT NAME [same]\n");
        return 2;
    }
    for (int s = 0; s < STEPS; s++)
        if ((times[s] = malloc((size_t)count * sizeof(double))) == NULL)
            return 1;

    SaCkptHandleT library;
    SaVersionT version = {'B', 2, 2};
    check(saCkptInitialize(&library, NULL, &version), "initialize");
    double begun = now_us();
    for (int i = 0; i < count; i++) {
        SaNameT name;
        name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "safCkpt=%s-%d", argv[2], same ? 0 : i);
        live(library, &name, step);
        for (int s = 0; s < STEPS; s++)
            times[s][i] = step[s];
    }
    double took = now_us() - begun;
    check(saCkptFinalize(library), "finalize");

    for (int s = 0; s < STEPS; s++) {
        qsort(times[s], (size_t)count, sizeof(double), compare);
        printf("%.0f %.0f ", times[s][count / 2], times[s][count * 99 / 100]);
        free(times[s]);
    }
    printf("%.1f\n", count / took * 1e6);
    return 0;
}
