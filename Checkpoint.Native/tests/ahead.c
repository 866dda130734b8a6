/*
 * An iteration whose host tells several sections at a time, and shows some of them: each is to come once. The host is a stand-in in this process, and a
 * Session as to what it tells again; what each scenario found is printed (Checkpoint.Tests/Native/AheadTests.cs knows the lines).
 */
#include <pthread.h>
#include <saCkpt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "fake_host.h"

enum { HANDLE = 7, ITERATION = 3, SECTIONS = 6 };

/* What the host shows (docs/WIRE.md): four slots, so that every section is in one of them. */
enum { SLOTS_AT = 8, UNTIL_AT = 48, FIRST_SLOT_AT = 8192, SLOT_BYTES = 20480, ID_LENGTH_AT = 20, INCARNATION_AT = 24, ID_AT = 64 };

static struct fake_host host;
static struct fake_frame frame;
static SaCkptHandleT library;
static SaCkptCheckpointHandleT checkpoint;
static SaCkptSectionIterationHandleT iteration;

static const struct attributes attributes = {1, 1024, INT64_MAX, SECTIONS, 16, 16};

/* Of the Session: the next section, and how many the client was told last. */
static unsigned next, told;

static pthread_t begin(void *(*call)(void *unused))
{
    pthread_t thread;
    if (pthread_create(&thread, NULL, call, NULL) != 0)
        fake_fail("no thread");
    return thread;
}

static SaAisErrorT outcome_of(pthread_t thread)
{
    void *outcome;
    pthread_join(thread, &outcome);
    return (SaAisErrorT)(uintptr_t)outcome;
}

#define RESULT(error) ((void *)(uintptr_t)(error))

static void *initialize(void *unused)
{
    (void)unused;
    SaVersionT version = {'B', 2, 3};
    return RESULT(saCkptInitialize_2(&library, NULL, &version));
}

static void *open_one(void *unused)
{
    (void)unused;
    SaNameT name = {.length = 11, .value = "safCkpt=one"};
    return RESULT(saCkptCheckpointOpen(library, &name, NULL, SA_CKPT_CHECKPOINT_READ, SA_TIME_ONE_MINUTE, &checkpoint));
}

static void *begin_iteration(void *unused)
{
    (void)unused;
    return RESULT(saCkptSectionIterationInitialize(checkpoint, SA_CKPT_SECTIONS_ANY, 0, &iteration));
}

static void *print_next(void *unused)
{
    (void)unused;
    SaCkptSectionDescriptorT section;
    SaAisErrorT error = saCkptSectionIterationNext(iteration, &section);
    if (error == SA_AIS_OK)
        printf(" %.*s", (int)section.sectionId.idLen, (const char *)section.sectionId.id);
    else
        printf(" (%d)", (int)error);
    return RESULT(error);
}

static void *end_iteration(void *unused)
{
    (void)unused;
    return RESULT(saCkptSectionIterationFinalize(iteration));
}

static void *finalize(void *unused)
{
    (void)unused;
    return RESULT(saCkptFinalize(library));
}

static void expect_ok(const char *what, SaAisErrorT error)
{
    if (error != SA_AIS_OK) {
        printf("%s answered %d\n", what, (int)error);
        exit(1);
    }
}

static void put(off_t at, const void *bytes, size_t length)
{
    if (pwrite(host.shown, bytes, length, at) != (ssize_t)length)
        fake_fail("cannot show");
}

/* Another program has read it. */
static void show(unsigned section)
{
    off_t slot = FIRST_SLOT_AT + (off_t)(section % 4) * SLOT_BYTES;
    char id[8];
    uint32_t length = (uint32_t)snprintf(id, sizeof id, "s%u", section);
    put(slot + INCARNATION_AT, &(uint8_t){1}, 1);
    put(slot + ID_AT, id, length);
    put(slot + ID_LENGTH_AT, &length, sizeof length);
}

static void share_memory(void)
{
    host.shown = memfd_create("ahead-shown", MFD_CLOEXEC);
    if (host.shown < 0 || ftruncate(host.shown, FIRST_SLOT_AT + 4 * SLOT_BYTES) != 0)
        fake_fail("no memory to show sections in");
    put(0, "CKPTSHW1", 8);
    put(SLOTS_AT, &(uint32_t){4}, sizeof(uint32_t));
    put(UNTIL_AT, &(int64_t){INT64_MAX}, sizeof(int64_t));
}

static void start(bool is_behind_relay)
{
    fake_start(&host);
    if (!is_behind_relay)
        share_memory();
    pthread_t call = begin(initialize);
    fake_accept(&host);
    expect_ok("Initialize", outcome_of(call));
    call = begin(open_one);
    fake_answer_opened(&host, fake_expect(&host, &frame, COMMAND_OPEN), HANDLE, &attributes);
    expect_ok("Open", outcome_of(call));
    call = begin(begin_iteration);
    uint8_t bytes[64];
    struct wire_writer writer;
    wire_writer_init(&writer, bytes, sizeof bytes);
    fake_put_answer(&writer, fake_expect(&host, &frame, COMMAND_ITERATION_BEGIN), RESULT_ITERATION);
    wire_put_u64(&writer, ITERATION);
    fake_send(&host, bytes, wire_written(&writer));
    expect_ok("IterationInitialize", outcome_of(call));
    next = told = 0;
}

static void stop(void)
{
    pthread_t call = begin(finalize);
    while (fake_read(&host, &frame) && frame.bytes[0] != MESSAGE_FAREWELL)
        ;
    if (host.shown >= 0)
        close(host.shown);
    fake_stop(&host);
    expect_ok("Finalize", outcome_of(call));
}

/* The Session takes back what was not used, whatever comes of the request. How many it is asked for. */
static uint32_t take_request(uint64_t *id)
{
    struct wire_reader reader;
    *id = fake_expect(&host, &frame, COMMAND_ITERATION_NEXT);
    wire_reader_init(&reader, frame.bytes, frame.length);
    wire_raw(&reader, 1 + 8 + 8 + 1 + 8);
    uint32_t most = wire_u32(&reader);
    uint32_t unused = wire_remaining(&reader) > 0 ? wire_u32(&reader) : 0;
    next -= unused < told ? unused : told;
    told = 0;
    return most;
}

static void tell(uint64_t id, uint32_t most)
{
    uint8_t bytes[512];
    struct wire_writer writer;
    told = most < SECTIONS - next ? most : SECTIONS - next;
    if (told == 0) {
        fake_refuse(&host, id, SA_AIS_ERR_NO_SECTIONS);
        return;
    }
    wire_writer_init(&writer, bytes, sizeof bytes);
    fake_put_answer(&writer, id, RESULT_SECTIONS);
    wire_put_u32(&writer, told);
    for (unsigned i = 0; i < told; i++) {
        char text[8];
        uint16_t length = (uint16_t)snprintf(text, sizeof text, "s%u", next++);
        wire_put_u16(&writer, length);
        wire_put_raw(&writer, text, length);
        wire_put_i64(&writer, SA_TIME_END);
        wire_put_i64(&writer, 0);
        wire_put_u8(&writer, SA_CKPT_SECTION_VALID);
        wire_put_i64(&writer, 0);
    }
    fake_send(&host, bytes, wire_written(&writer));
}

static void *walk(void *unused)
{
    SaAisErrorT error;
    do
        error = (SaAisErrorT)(uintptr_t)print_next(unused);
    while (error == SA_AIS_OK || error == SA_AIS_ERR_NO_MEMORY);
    return RESULT(error);
}

static void refused(void)
{
    uint64_t id;
    start(false);
    printf("refused once, and shown since:");
    pthread_t call = begin(walk);
    uint32_t most = take_request(&id);
    tell(id, most);
    take_request(&id);
    show(next);
    fake_refuse(&host, id, SA_AIS_ERR_NO_MEMORY);
    do {
        most = take_request(&id);
        tell(id, most);
    } while (told > 0);
    outcome_of(call);
    puts("");
    stop();
}

static void relayed(void)
{
    uint64_t id;
    start(true);
    pthread_t call = begin(walk);
    uint32_t most = take_request(&id);
    printf("behind a relay, %u at first:", most);
    for (tell(id, most); told > 0; tell(id, most))
        most = take_request(&id);
    outcome_of(call);
    puts("");
    stop();
}

static void finalized(void)
{
    uint64_t id;
    start(false);
    printf("finalized while one thread asks and another one waits for it:");
    pthread_t first = begin(print_next);
    uint32_t most = take_request(&id);
    tell(id, most);
    outcome_of(first);
    pthread_t asks = begin(print_next);
    most = take_request(&id);
    pthread_t waits = begin(print_next);
    pthread_t ends = begin(end_iteration);
    fake_answer(&host, fake_expect(&host, &frame, COMMAND_ITERATION_END));
    expect_ok("IterationFinalize", outcome_of(ends));
    show(next);
    tell(id, most);
    outcome_of(asks);
    outcome_of(waits);
    puts("");
    stop();
}

/* What the kernel says of the memory in which the host shows sections, in the process that asks. */
static void print_mapping(const char *where)
{
    char line[512];
    const char *found = "not there";
    FILE *maps = fopen("/proc/self/smaps", "r");
    for (bool is_it = false; maps != NULL && fgets(line, sizeof line, maps) != NULL;) {
        is_it |= strstr(line, "ahead-shown") != NULL;
        if (!is_it || strncmp(line, "VmFlags:", 8) != 0)
            continue;
        found = strstr(line, " lo") != NULL ? "locked" : strstr(line, " dd") == NULL ? "part of a core dump" : "only read";
        is_it = false;
    }
    printf("the memory, in %s: %s\n", where, found);
    fflush(stdout);
}

/* Where the limit of locked memory leaves room for the threads of this program. */
static void lock_memory(void)
{
    enum { ROOM = 64 * 1024 * 1024 };
    mlockall(MCL_FUTURE);
    void *room = mmap(NULL, ROOM, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (room == MAP_FAILED)
        munlockall();
    else
        munmap(room, ROOM);
}

static void mapped(void)
{
    lock_memory();
    start(false);
    print_mapping("a program that locks its own");
    munlockall();
    pid_t child = fork();
    if (child == 0) {
        print_mapping("a forked child");
        _exit(0);
    }
    waitpid(child, NULL, 0);
    stop();
}

int main(void)
{
    refused();
    relayed();
    finalized();
    mapped();
    return 0;
}
