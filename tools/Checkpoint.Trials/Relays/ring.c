/*
 * A writer that checks its own history. It keeps a synchronous and a collocated checkpoint open, both with a retention of 0.
 * Write n puts n into eight cells of a ring, from cell n on. So a write that is lost, or applied after its successor, leaves a cell too low.
 *
 * usage: ring NAME      prints the microseconds of each acknowledged write, until its standard input ends; exit code 1 for a violation
 *        ring NAME MS   writes 1 KiB for so long without a pause, then prints the count and the median in nanoseconds
 */
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <saCkpt.h>

enum { CELLS = 256, SPAN = 8, PAUSE_MS = 100, SAMPLES_MAX = 1 << 20 };

struct ring {
    SaCkptCheckpointHandleT handle;
    uint32_t last;
    uint32_t acknowledged[CELLS];
};

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

/* False for an outcome that a fault explains. Any other error ends the program. */
static bool is_done(const char *call, SaAisErrorT code) {
    if (code != SA_AIS_OK && code != SA_AIS_ERR_TRY_AGAIN && code != SA_AIS_ERR_TIMEOUT) {
        printf("%s has failed with code %d\n", call, code);
        exit(1);
    }
    return code == SA_AIS_OK;
}

static SaAisErrorT clear(const struct ring *ring) {
    static const uint32_t zeros[CELLS];
    return saCkptSectionOverwrite(ring->handle, &(SaCkptSectionIdT)SA_CKPT_DEFAULT_SECTION_ID, zeros, sizeof zeros);
}

static void open_ring(struct ring *ring, SaCkptHandleT client, const char *text, SaCkptCheckpointCreationFlagsT flags) {
    SaNameT name;
    name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "safCkpt=%.100s-%u", text, flags);
    SaCkptCheckpointCreationAttributesT attributes = {flags, sizeof ring->acknowledged, 0, 1, sizeof ring->acknowledged, 1};
    SaCkptCheckpointOpenFlagsT mode = SA_CKPT_CHECKPOINT_CREATE | SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE;
    while (!is_done("open", saCkptCheckpointOpen(client, &name, &attributes, mode, SA_TIME_ONE_MINUTE, &ring->handle))) {
    }
    while ((flags & SA_CKPT_CHECKPOINT_COLLOCATED) != 0 && !is_done("set active", saCkptActiveReplicaSet(ring->handle))) {
    }
    while (!is_done("overwrite", clear(ring))) {
    }
}

static void write_next(struct ring *ring) {
    uint32_t number = ring->last + 1;
    SaCkptIOVectorElementT cells[SPAN];
    for (uint32_t i = 0; i < SPAN; i++)
        cells[i] = (SaCkptIOVectorElementT){SA_CKPT_DEFAULT_SECTION_ID, &number, sizeof number, (number + i) % CELLS * sizeof number, 0};
    int64_t since = now();
    SaAisErrorT code = saCkptCheckpointWrite(ring->handle, cells, SPAN, NULL);
    if (code != SA_AIS_ERR_TRY_AGAIN)
        ring->last = number;
    if (!is_done("write", code))
        return;
    printf("%ld\n", (long)((now() - since) / 1000));
    for (uint32_t i = 0; i < SPAN; i++)
        ring->acknowledged[(number + i) % CELLS] = number;
}

static bool check(const struct ring *ring) {
    uint32_t found[CELLS] = {0};
    SaCkptIOVectorElementT all = {SA_CKPT_DEFAULT_SECTION_ID, found, sizeof found, 0, 0};
    if (!is_done("read", saCkptCheckpointRead(ring->handle, &all, 1, NULL)))
        return false;
    for (unsigned i = 0; i < CELLS; i++) {
        if (found[i] < ring->acknowledged[i] || found[i] > ring->last) {
            printf("cell %u has %u; %u was acknowledged, and %u is the last write\n", i, found[i], ring->acknowledged[i], ring->last);
            exit(1);
        }
    }
    return true;
}

static int compare(const void *one, const void *other) {
    return (*(const int64_t *)one > *(const int64_t *)other) - (*(const int64_t *)one < *(const int64_t *)other);
}

static void measure(const struct ring *ring, int64_t until) {
    static int64_t samples[SAMPLES_MAX];
    size_t count = 0;
    for (int64_t since = now(); since < until && count < SAMPLES_MAX; since = now())
        if (is_done("overwrite", clear(ring)))
            samples[count++] = now() - since;
    qsort(samples, count, sizeof *samples, compare);
    printf("%zu %ld\n", count, (long)samples[count / 2]);
}

int main(int count, char **arguments) {
    static struct ring rings[2];
    SaCkptHandleT client = 0;
    if (count < 2 || setvbuf(stdout, NULL, _IOLBF, 0) != 0)
        return 2;
    while (!is_done("initialize", saCkptInitialize(&client, NULL, &(SaVersionT){'B', 2, 2}))) {
    }
    open_ring(&rings[0], client, arguments[1], SA_CKPT_WR_ALL_REPLICAS);
    if (count > 2) {
        measure(&rings[0], now() + strtol(arguments[2], NULL, 10) * 1000000);
        return !is_done("finalize", saCkptFinalize(client));
    }
    open_ring(&rings[1], client, arguments[1], SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED);
    for (unsigned turn = 0; poll(&(struct pollfd){.fd = 0, .events = POLLIN}, 1, PAUSE_MS) == 0; turn++) {
        write_next(&rings[turn % 2]);
        check(&rings[turn % 2]);
    }
    return !check(&rings[0]) || !check(&rings[1]);
}
