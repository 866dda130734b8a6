/*
 * The writer in C. Each of two threads writes rising numbers into a ring of cells, and checks what it reads against what was
 * acknowledged. Calls wait for the host within their time, and no write is repeated. It ends with its standard input.
 *
 * usage: writer NAME           both rings are in one checkpoint, and a third thread opens and closes it
 *        writer NAME relayed   ten writes per second, each checked, to a synchronous and a collocated checkpoint with a retention of 0.
 *                              Write n goes to eight cells from cell n on, so one applied after its successor leaves a cell too low.
 *
 * It prints "writes" when it has begun, and answers each line of its standard input:
 *   progress   with "writes", when each thread has had one more write acknowledged
 *   gap        with "gap LONGEST WRITES AGO SLOWEST" for the time since the last such line: the longest time without an acknowledged
 *              write of a thread, the number of writes, how long ago that gap was over, and the slowest write. Times are in seconds.
 * At any time it may print "error CALL CODE after SECONDS", "slow CALL SECONDS" for an open or close, and "lost: ...".
 */
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <saCkpt.h>

enum { LANES = 2, CELLS = 512, RELAYED_SPAN = 8, CHECK_EVERY = 256, PAUSE_US = 1000, RELAYED_PAUSE_US = 200000, OPEN_PAUSE_US = 50000 };
#define SLOW_SECONDS 0.5
#define OPEN_TIMEOUT (14 * SA_TIME_ONE_SECOND)

static struct lane {
    pthread_t thread;
    SaCkptCheckpointHandleT checkpoint;
    SaCkptSectionIdT section;
    double last_write;
    bool has_written;
    /* What a cell must hold, and the highest that it may: a write that ended in TIMEOUT may have been applied. */
    uint64_t acknowledged[CELLS];
    uint64_t possible[CELLS];
} lanes[LANES];

static struct gap {
    double longest, ended, slowest;
    unsigned writes;
} gap;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t written = PTHREAD_COND_INITIALIZER;
static _Thread_local double called;
static atomic_bool over;
static bool is_relayed;
static SaCkptHandleT client;
static SaNameT name;

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

/* Reports the error of the call that began at `called`. */
static SaAisErrorT told(const char *call, SaAisErrorT code) {
    if (code != SA_AIS_OK)
        printf("error %s %d after %.3f\n", call, code, now() - called);
    return code;
}

#define CALL(text, call) (called = now(), told(text, call))

static void end_gap(const struct lane *lane) {
    double time = now();
    if (time - lane->last_write <= gap.longest)
        return;
    gap.longest = time - lane->last_write;
    gap.ended = time;
}

static void count_write(struct lane *lane) {
    pthread_mutex_lock(&lock);
    end_gap(lane);
    lane->last_write = now();
    lane->has_written = true;
    gap.writes++;
    if (lane->last_write - called > gap.slowest)
        gap.slowest = lane->last_write - called;
    pthread_cond_signal(&written);
    pthread_mutex_unlock(&lock);
}

static void write_number(struct lane *lane, uint64_t number) {
    unsigned span = is_relayed ? RELAYED_SPAN : 1;
    SaCkptIOVectorElementT cells[RELAYED_SPAN];
    for (unsigned i = 0; i < span; i++)
        cells[i] = (SaCkptIOVectorElementT){lane->section, &number, sizeof number, (number + i) % CELLS * sizeof number, 0};
    SaAisErrorT code = CALL("write", saCkptCheckpointWrite(lane->checkpoint, cells, span, NULL));
    for (unsigned i = 0; i < span; i++) {
        if (code == SA_AIS_OK || code == SA_AIS_ERR_TIMEOUT)
            lane->possible[(number + i) % CELLS] = number;
        if (code == SA_AIS_OK)
            lane->acknowledged[(number + i) % CELLS] = number;
    }
    if (code == SA_AIS_OK)
        count_write(lane);
}

static void check(const struct lane *lane, const char *call) {
    uint64_t found[CELLS] = {0};
    SaCkptIOVectorElementT all = {lane->section, found, sizeof found, 0, 0};
    SaAisErrorT code = CALL(call, saCkptCheckpointRead(lane->checkpoint, &all, 1, NULL));
    for (unsigned i = 0; i < CELLS && code == SA_AIS_OK; i++)
        if (found[i] < lane->acknowledged[i] || found[i] > lane->possible[i])
            printf("lost: cell %u has %" PRIu64 ", and %" PRIu64 " was acknowledged\n", i, found[i], lane->acknowledged[i]);
}

static void *write_all(void *lane) {
    for (uint64_t number = 1; !over; number++) {
        write_number(lane, number);
        if (is_relayed || number % CHECK_EVERY == 0)
            check(lane, "read");
        usleep(is_relayed ? RELAYED_PAUSE_US : PAUSE_US);
    }
    check(lane, "last-read");
    return NULL;
}

static void tell_if_slow(const char *call, SaAisErrorT code) {
    if (code == SA_AIS_OK && now() - called > SLOW_SECONDS)
        printf("slow %s %.3f\n", call, now() - called);
}

static void *open_and_close(void *unused) {
    while (!over && !is_relayed) {
        SaCkptCheckpointHandleT again = 0;
        SaAisErrorT code = CALL("open", saCkptCheckpointOpen(client, &name, NULL, SA_CKPT_CHECKPOINT_READ, OPEN_TIMEOUT, &again));
        tell_if_slow("open", code);
        if (code == SA_AIS_OK)
            tell_if_slow("close", CALL("close", saCkptCheckpointClose(again)));
        usleep(OPEN_PAUSE_US);
    }
    return unused;
}

static void answer(const char *question) {
    pthread_mutex_lock(&lock);
    if (strcmp(question, "progress\n") == 0) {
        lanes[0].has_written = lanes[1].has_written = false;
        while (!lanes[0].has_written || !lanes[1].has_written)
            pthread_cond_wait(&written, &lock);
        printf("writes\n");
    } else {
        for (unsigned i = 0; i < LANES; i++)
            end_gap(&lanes[i]); /* A gap that is still open counts. */
        printf("gap %.3f %u %.3f %.6f\n", gap.longest, gap.writes, now() - gap.ended, gap.slowest);
        gap = (struct gap){0};
    }
    pthread_mutex_unlock(&lock);
}

/* A call of the start. Behind a relay it is repeated while a failover explains its error. Any other error ends the program. */
#define MUST(text, call)                                                                         \
    for (SaAisErrorT code = CALL(text, call); code != SA_AIS_OK; code = CALL(text, call))        \
        if (!is_relayed || (code != SA_AIS_ERR_TRY_AGAIN && code != SA_AIS_ERR_TIMEOUT))         \
            exit(1)

static void begin(unsigned index, const char *text) {
    static const uint64_t zeros[CELLS];
    static SaUint8T ids[LANES] = {'a', 'b'};
    struct lane *lane = &lanes[index];
    bool is_collocated = is_relayed && index == 1;
    SaCkptCheckpointCreationFlagsT flags =
        is_collocated ? SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED : SA_CKPT_WR_ALL_REPLICAS;
    SaUint32T sections = is_relayed ? 1 : LANES;
    SaCkptCheckpointCreationAttributesT attributes = {
        flags, sections * sizeof zeros, is_relayed ? 0 : SA_TIME_ONE_HOUR, sections, sizeof zeros, 1};
    SaCkptCheckpointOpenFlagsT mode = SA_CKPT_CHECKPOINT_CREATE | SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE;
    name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "%.100s%s", text, is_collocated ? "-collocated" : "");
    MUST("create", saCkptCheckpointOpen(client, &name, &attributes, mode, OPEN_TIMEOUT, &lane->checkpoint));
    if (is_collocated) {
        MUST("set-active", saCkptActiveReplicaSet(lane->checkpoint));
    }
    if (is_relayed) {
        lane->section = (SaCkptSectionIdT)SA_CKPT_DEFAULT_SECTION_ID;
        MUST("overwrite", saCkptSectionOverwrite(lane->checkpoint, &lane->section, zeros, sizeof zeros));
    } else {
        lane->section = (SaCkptSectionIdT){1, &ids[index]};
        SaCkptSectionCreationAttributesT section = {&lane->section, SA_TIME_END};
        MUST("section", saCkptSectionCreate(lane->checkpoint, &section, zeros, sizeof zeros));
    }
    lane->last_write = now();
}

int main(int count, char **arguments) {
    char line[16];
    pthread_t opener = 0;
    if (count < 2 || setvbuf(stdout, NULL, _IOLBF, 0) != 0)
        return 2;
    is_relayed = count > 2;
    MUST("initialize", saCkptInitialize(&client, NULL, &(SaVersionT){'B', 2, 2}));
    for (unsigned i = 0; i < LANES; i++)
        begin(i, arguments[1]);
    int error = pthread_create(&opener, NULL, open_and_close, NULL);
    for (unsigned i = 0; i < LANES; i++)
        error |= pthread_create(&lanes[i].thread, NULL, write_all, &lanes[i]);
    if (error != 0)
        return 1;
    printf("writes\n");
    while (fgets(line, sizeof line, stdin) != NULL)
        answer(line);
    over = true;
    for (unsigned i = 0; i < LANES; i++)
        pthread_join(lanes[i].thread, NULL);
    pthread_join(opener, NULL);
    return saCkptFinalize(client) == SA_AIS_OK ? 0 : 1;
}
