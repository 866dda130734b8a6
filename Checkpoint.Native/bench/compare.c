#include "compare.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "loop.h"
#include "service.h"

#define MILLISECOND UINT64_C(1000000)

enum {
    SMALL = 1024,
    LARGE = 64 * 1024,
    SECTIONS = 16,
    /* A vendor may search its sections one by one, so every vendor gets the same number. */
    SECTIONS_CREATED = 1000,
    NAME_LENGTH_MAX = 64,
    MILLISECONDS_MAX = 3600 * 1000,
};

static const char USAGE[] =
    "usage: bench rates NAME MILLISECONDS [CALL]   prints one client's calls per second, for each kind of call or for one\n"
    "       bench hold NAME                        creates a checkpoint, and keeps it open until standard input ends\n"
    "       bench watch NAME                       writes to that checkpoint until standard input ends, and then prints\n"
    "                                              the longest time without an acknowledged write\n"
    "To time a failover, run hold on one node and watch on another, and then kill the first node.\n"
    "NAME is part of the checkpoints' names, and has at most 64 bytes. MILLISECONDS is 1 to 3600000.\n";

struct subject {
    SaCkptCheckpointHandleT handle;
    size_t bytes;
};

struct call {
    const char *name;
    void (*operation)(void *context, uint64_t number, void *buffer);
    size_t bytes;
    unsigned sections; /* They exist before the measurement. */
    uint64_t operations_max;
};

static const char *run_name;
static char checkpoint_name[2 * NAME_LENGTH_MAX];
static unsigned char data[LARGE];

static void write_one(void *context, uint64_t number, void *buffer) {
    const struct subject *subject = context;
    (void)buffer;
    service_write(subject->handle, number % SECTIONS, data, subject->bytes);
}

static void read_one(void *context, uint64_t number, void *buffer) {
    const struct subject *subject = context;
    service_read(subject->handle, number % SECTIONS, buffer, subject->bytes);
}

static void create_section(void *context, uint64_t number, void *buffer) {
    const struct subject *subject = context;
    (void)buffer;
    service_create_section(subject->handle, number, data, subject->bytes);
}

static void open_and_close(void *context, uint64_t number, void *buffer) {
    (void)context, (void)number, (void)buffer;
    service_close(service_open(checkpoint_name));
}

static void create_unlink_and_close(void *context, uint64_t number, void *buffer) {
    const struct subject *subject = context;
    char name[2 * NAME_LENGTH_MAX];
    (void)buffer;
    (void)snprintf(name, sizeof name, "safCkpt=%s-%" PRIu64, run_name, number);
    SaCkptCheckpointHandleT handle = service_create(name, SA_CKPT_WR_ALL_REPLICAS, SECTIONS, subject->bytes);
    service_unlink(name);
    service_close(handle);
}

static const struct call CALLS[] = {
    {"write-1k", write_one, SMALL, SECTIONS, UINT64_MAX},
    {"write-64k", write_one, LARGE, SECTIONS, UINT64_MAX},
    {"read-1k", read_one, SMALL, SECTIONS, UINT64_MAX},
    {"read-64k", read_one, LARGE, SECTIONS, UINT64_MAX},
    {"create-section", create_section, SMALL, 0, SECTIONS_CREATED},
    {"open-close", open_and_close, SMALL, 0, UINT64_MAX},
    {"create-unlink-close", create_unlink_and_close, SMALL, 0, UINT64_MAX},
};
enum { CALL_COUNT = sizeof CALLS / sizeof CALLS[0] };

static void name_checkpoint(const char *part) {
    (void)snprintf(checkpoint_name, sizeof checkpoint_name, "safCkpt=%s-%s", run_name, part);
}

static struct subject create_subject(const struct call *call) {
    name_checkpoint(call->name);
    unsigned sections_max = call->sections > 0 ? call->sections : SECTIONS_CREATED;
    struct subject subject = {service_create(checkpoint_name, SA_CKPT_WR_ALL_REPLICAS, sections_max, call->bytes), call->bytes};
    for (unsigned section = 0; section < call->sections; section++)
        service_create_section(subject.handle, section, data, call->bytes);
    return subject;
}

static void print_rate(const struct call *call, uint64_t nanoseconds) {
    struct subject subject = create_subject(call);
    struct loop loop = {
        .operation = call->operation,
        .context = &subject,
        .buffer_bytes = call->bytes,
        .outstanding = 1,
        .nanoseconds = nanoseconds,
        .operations_max = call->operations_max,
    };
    struct outcome *outcome = loop_run(&loop);
    uint64_t calls = outcome->latencies.count;
    printf("%-20s %10.1f per second, %" PRIu64 " in all\n", call->name, (double)calls * 1e9 / (double)outcome->elapsed, calls);
    free(outcome);
    service_unlink(checkpoint_name);
    service_close(subject.handle);
}

static void hold(void) {
    struct subject subject = create_subject(&(struct call){.name = "failover", .bytes = SMALL, .sections = SECTIONS});
    printf("ready\n");
    while (getchar() != EOF)
        continue;
    service_close(subject.handle);
}

/* Waits for a millisecond at most, which paces the writes. */
static bool has_input_ended(void) {
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    if (poll(&input, 1, 1) <= 0)
        return false;
    return getchar() == EOF;
}

/* Any error may be part of a failover, so the write is repeated. The last write must succeed, or the outage has no end. */
static void watch(void) {
    name_checkpoint("failover");
    SaCkptCheckpointHandleT handle = service_open(checkpoint_name);
    service_write(handle, 0, data, SMALL);
    uint64_t acknowledged = service_now();
    uint64_t longest = 0;
    uint64_t failures = 0;
    printf("ready\n");
    for (bool is_last = false; !is_last;) {
        is_last = has_input_ended();
        SaAisErrorT code = service_try_write(handle, 0, data, SMALL);
        if (code != SA_AIS_OK) {
            failures++;
            if (!is_last)
                continue;
            service_write(handle, 0, data, SMALL);
        }
        uint64_t now = service_now();
        if (now - acknowledged > longest)
            longest = now - acknowledged;
        acknowledged = now;
    }
    printf("%.3f s without an acknowledged write, %" PRIu64 " failed writes\n", (double)longest / 1e9, failures);
    service_close(handle);
}

_Noreturn static void refuse(const char *what, const char *value) {
    (void)fprintf(stderr, "bench: %s: %s\n%s", what, value, USAGE);
    exit(2);
}

static uint64_t nanoseconds_of(const char *milliseconds) {
    char *end = NULL;
    errno = 0;
    long value = strtol(milliseconds, &end, 10);
    if (errno != 0 || *end != '\0' || value < 1 || value > MILLISECONDS_MAX)
        refuse("invalid MILLISECONDS", milliseconds);
    return (uint64_t)value * MILLISECOND;
}

static const struct call *call_named(const char *name) {
    for (unsigned i = 0; i < CALL_COUNT; i++)
        if (strcmp(CALLS[i].name, name) == 0)
            return &CALLS[i];
    (void)fprintf(stderr, "bench: unknown CALL: %s\nCALL is one of:", name);
    for (unsigned i = 0; i < CALL_COUNT; i++)
        (void)fprintf(stderr, " %s", CALLS[i].name);
    (void)fprintf(stderr, "\n");
    exit(2);
}

int compare_main(int argc, char **argv) {
    const char *command = argc > 1 ? argv[1] : "none";
    bool is_rates = strcmp(command, "rates") == 0 && (argc == 4 || argc == 5);
    bool is_hold = strcmp(command, "hold") == 0 && argc == 3;
    bool is_watch = strcmp(command, "watch") == 0 && argc == 3;
    if (!is_rates && !is_hold && !is_watch)
        refuse("unknown command, or wrong number of arguments", command);
    run_name = argv[2];
    if (strlen(run_name) > NAME_LENGTH_MAX)
        refuse("NAME is too long", run_name);
    uint64_t nanoseconds = is_rates ? nanoseconds_of(argv[3]) : 0;
    const struct call *only = argc == 5 ? call_named(argv[4]) : NULL;

    memset(data, 'x', sizeof data);
    service_begin_as((SaVersionT){'B', 1, 1});
    if (is_hold)
        hold();
    else if (is_watch)
        watch();
    else if (only != NULL)
        print_rate(only, nanoseconds);
    else
        for (unsigned i = 0; i < CALL_COUNT; i++)
            print_rate(&CALLS[i], nanoseconds);
    service_end();
    return 0;
}
