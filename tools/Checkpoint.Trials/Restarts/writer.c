/*
 * A program of a node whose host is restarted: two threads write all the time and hold what they read against what was acknowledged, a third one
 * opens and closes.
 * Calls wait for the host within their time; nothing here calls again.
 *
 * usage: writer CHECKPOINT-NAME     ends with its standard input
 *
 * Each line on standard input is answered by "gap SECONDS WRITES AGO": the longest time without an acknowledged write of a thread, how many there
 * were, since the last such line, and how many seconds ago the gap was over. Whatever is not OK is a line "error CALL CODE after SECONDS", what is not as acknowledged is a line "lost ...", an
 * open or close that took long is a line "slow CALL SECONDS".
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

enum { LANES = 2, SLOTS = 512, CHECK_EVERY = 256, PAUSE_US = 1000, OPEN_PAUSE_US = 50000 };
#define SLOW_NS INT64_C(500000000)

struct lane {
    pthread_t thread;
    int64_t last;
    int64_t longest;
    int64_t longest_ended;
    unsigned writes;
    /* What a slot must hold, and the highest that it may: a write that ended in TIMEOUT may have been done. */
    uint64_t acknowledged[SLOTS];
    uint64_t possible[SLOTS];
    SaUint8T id;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct lane lanes[LANES];
static atomic_bool over;
static SaCkptHandleT client;
static SaCkptCheckpointHandleT checkpoint;
static SaNameT name;

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

static SaAisErrorT told(const char *call, SaAisErrorT code, int64_t since) {
    if (code != SA_AIS_OK)
        printf("error %s %d after %.3f\n", call, code, (double)(now() - since) / 1e9);
    return code;
}

static void end_gap(struct lane *lane, int64_t time) {
    if (time - lane->last <= lane->longest)
        return;
    lane->longest = time - lane->last;
    lane->longest_ended = time;
}

static void acknowledged(struct lane *lane) {
    pthread_mutex_lock(&lock);
    int64_t time = now();
    end_gap(lane, time);
    lane->last = time;
    lane->writes++;
    pthread_mutex_unlock(&lock);
}

static void write_number(struct lane *lane, uint64_t number) {
    unsigned slot = number % SLOTS;
    SaCkptIOVectorElementT element = {{1, &lane->id}, &number, sizeof number, slot * sizeof number, 0};
    int64_t since = now();
    SaAisErrorT code = told("write", saCkptCheckpointWrite(checkpoint, &element, 1, NULL), since);
    if (code == SA_AIS_OK || code == SA_AIS_ERR_TIMEOUT)
        lane->possible[slot] = number;
    if (code == SA_AIS_OK) {
        lane->acknowledged[slot] = number;
        acknowledged(lane);
    }
}

static void check(struct lane *lane) {
    uint64_t found[SLOTS] = {0};
    SaCkptIOVectorElementT element = {{1, &lane->id}, found, sizeof found, 0, 0};
    int64_t since = now();
    if (told("read", saCkptCheckpointRead(checkpoint, &element, 1, NULL), since) != SA_AIS_OK)
        return;
    for (unsigned i = 0; i < SLOTS; i++)
        if (found[i] < lane->acknowledged[i] || found[i] > lane->possible[i])
            printf("lost: slot %u has %" PRIu64 ", acknowledged is %" PRIu64 "\n", i, found[i], lane->acknowledged[i]);
}

static void told_slow(const char *call, SaAisErrorT code, int64_t since) {
    if (told(call, code, since) == SA_AIS_OK && now() - since > SLOW_NS)
        printf("slow %s %.3f\n", call, (double)(now() - since) / 1e9);
}

static void *open_and_close(void *unused) {
    while (!over) {
        SaCkptCheckpointHandleT again;
        int64_t since = now();
        SaAisErrorT code = saCkptCheckpointOpen(client, &name, NULL, SA_CKPT_CHECKPOINT_READ, 14 * SA_TIME_ONE_SECOND, &again);
        told_slow("open", code, since);
        since = now();
        if (code == SA_AIS_OK)
            told_slow("close", saCkptCheckpointClose(again), since);
        usleep(OPEN_PAUSE_US);
    }
    return unused;
}

static void *run(void *argument) {
    struct lane *lane = argument;
    for (uint64_t number = 1; !over; number++) {
        write_number(lane, number);
        if (number % CHECK_EVERY == 0)
            check(lane);
        usleep(PAUSE_US);
    }
    check(lane);
    return NULL;
}

static void answer_gap(void) {
    int64_t longest = 0;
    int64_t ended = 0;
    unsigned writes = 0;
    pthread_mutex_lock(&lock);
    int64_t time = now();
    for (struct lane *lane = lanes; lane < lanes + LANES; lane++) {
        end_gap(lane, time); /* One that is still open counts. */
        if (lane->longest > longest) {
            longest = lane->longest;
            ended = lane->longest_ended;
        }
        writes += lane->writes;
        lane->longest = lane->writes = 0;
    }
    pthread_mutex_unlock(&lock);
    printf("gap %.3f %u %.3f\n", (double)longest / 1e9, writes, (double)(time - ended) / 1e9);
}

static SaAisErrorT begin(const char *text) {
    static const SaCkptCheckpointCreationAttributesT attributes = {
        SA_CKPT_WR_ALL_REPLICAS, LANES * SLOTS * sizeof(uint64_t), SA_TIME_ONE_HOUR, LANES, SLOTS * sizeof(uint64_t), 1};
    static const uint64_t zeros[SLOTS];
    SaVersionT version = {'B', 2, 2};
    name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "%s", text);
    int64_t since = now();
    SaAisErrorT code = told("initialize", saCkptInitialize(&client, NULL, &version), since);
    if (code == SA_AIS_OK)
        code = told("create", saCkptCheckpointOpen(client, &name, &attributes, 7, 14 * SA_TIME_ONE_SECOND, &checkpoint), since);
    for (unsigned i = 0; i < LANES && code == SA_AIS_OK; i++) {
        lanes[i].id = (SaUint8T)('a' + i);
        lanes[i].last = now();
        SaCkptSectionIdT id = {1, &lanes[i].id};
        SaCkptSectionCreationAttributesT section = {&id, SA_TIME_END};
        code = told("section", saCkptSectionCreate(checkpoint, &section, zeros, sizeof zeros), since);
    }
    return code;
}

int main(int count, char **arguments) {
    char line[16];
    pthread_t opener;
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (count != 2 || begin(arguments[1]) != SA_AIS_OK)
        return 1;
    for (unsigned i = 0; i < LANES; i++)
        if (pthread_create(&lanes[i].thread, NULL, run, &lanes[i]) != 0)
            return 1;
    if (pthread_create(&opener, NULL, open_and_close, NULL) != 0)
        return 1;
    printf("writes\n");
    while (fgets(line, sizeof line, stdin) != NULL)
        answer_gap();
    over = true;
    for (unsigned i = 0; i < LANES; i++)
        pthread_join(lanes[i].thread, NULL);
    pthread_join(opener, NULL);
    return saCkptFinalize(client) == SA_AIS_OK ? 0 : 1;
}
