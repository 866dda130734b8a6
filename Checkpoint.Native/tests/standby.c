/*
 * A hot standby at a host that is slow or silent, or with too little memory. The host is a stand-in in this process.
 * usage: standby CASE. Prints the outcome (Checkpoint.Tests/Native/StandbyTests.cs).
 */
#include <opensaf/cpsv_papi.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "allocations.h"
#include "fake_host.h"

enum { SECTIONS = 40, SECTION_BYTES = 2000, HANDLE = 1, SUBSCRIBED_AT = 100, CHANGED_AT = 200, PATIENCE_MS = 20000, NONE = -1 };

static struct fake_host host;
static struct fake_frame frame;
static uint8_t message[2 * SECTION_BYTES];
static struct wire_writer writer;

/* Each page has one section, so a cursor is a section's number. */
static atomic_int page_pause_ms;
static atomic_llong unanswered_cursor = NONE;
static atomic_int new_listings;
static uint32_t last_cursor;
static atomic_bool refuses_reads;
static atomic_bool ends_at_next_page;
static bool has_changed;
static bool owes_gap;

static SaCkptHandleT library;
static SaCkptCheckpointHandleT checkpoint;
static bool is_told[SECTIONS];

static void begin_message(void)
{
    wire_writer_init(&writer, message, sizeof message);
}

static void send_message(void)
{
    fake_send(&host, message, wire_written(&writer));
}

static void answer_data(uint64_t id, const uint8_t *bytes, size_t length)
{
    begin_message();
    fake_put_answer(&writer, id, RESULT_DATA);
    wire_put_u32(&writer, 1);
    wire_put_u32(&writer, (uint32_t)length);
    wire_put_raw(&writer, bytes, length);
    send_message();
}

static void answer_page(uint64_t id, struct wire_reader *request)
{
    uint8_t bytes[64];
    struct wire_writer page;
    uint32_t cursor = wire_u32(request);
    if (cursor == unanswered_cursor)
        return;
    if (cursor < SECTIONS) {
        new_listings += cursor < last_cursor;
        last_cursor = cursor;
    }
    wire_writer_init(&page, bytes, sizeof bytes);
    wire_put_u32(&page, cursor < SECTIONS - 1 ? cursor + 1 : 0);
    if (cursor < SECTIONS) {
        poll(NULL, 0, page_pause_ms);
        wire_put_short_bytes(&page, &(uint8_t){(uint8_t)cursor}, 1);
        wire_put_i64(&page, has_changed ? CHANGED_AT : 1);
        wire_put_i64(&page, SA_TIME_END);
        wire_put_i64(&page, SECTION_BYTES);
        wire_put_u8(&page, 0);
        wire_put_i64(&page, 0);
    }
    answer_data(id, bytes, wire_written(&page));
}

/* All sections have changed. The first change uses up the credit, so the gap for the others waits until the library gives more. */
static void change_all(void)
{
    has_changed = owes_gap = true;
    begin_message();
    wire_put_u8(&writer, MESSAGE_CHANGED);
    wire_put_u64(&writer, HANDLE);
    wire_put_i64(&writer, SUBSCRIBED_AT + 1);
    wire_put_u32(&writer, 1);
    wire_put_u8(&writer, TOLD_OVERWRITTEN);
    wire_put_short_bytes(&writer, &(uint8_t){0}, 1);
    wire_put_i64(&writer, 0);
    wire_put_i64(&writer, SECTION_BYTES);
    send_message();
}

static void send_gap(void)
{
    owes_gap = false;
    begin_message();
    wire_put_u8(&writer, MESSAGE_GAP);
    wire_put_u64(&writer, HANDLE);
    wire_put_i64(&writer, CHANGED_AT);
    send_message();
}

static void answer(struct wire_reader *request)
{
    static const uint8_t content[SECTION_BYTES];
    uint64_t id = wire_u64(request);
    wire_i64(request);
    uint8_t command = wire_u8(request);
    wire_u64(request);
    if (command == COMMAND_OPEN) {
        fake_answer_opened(&host, id, HANDLE, &(struct attributes){SA_CKPT_WR_ACTIVE_REPLICA, 0, 0, SECTIONS, SECTION_BYTES, 1});
    } else if (command == COMMAND_TRACK_AND_COMPARE) {
        begin_message();
        fake_put_answer(&writer, id, RESULT_TRACKED);
        wire_put_i64(&writer, SUBSCRIBED_AT);
        send_message();
    } else if (command == COMMAND_SCAN_LOCAL) {
        answer_page(id, request);
    } else if (command == COMMAND_ITERATION_NEXT || (command == COMMAND_READ && atomic_exchange(&refuses_reads, false))) {
        fake_refuse(&host, id, SA_AIS_ERR_NO_MEMORY);
    } else if (command == COMMAND_READ) {
        answer_data(id, content, sizeof content);
    } else if (command == COMMAND_ITERATION_BEGIN) {
        begin_message();
        fake_put_answer(&writer, id, RESULT_ITERATION);
        wire_put_u64(&writer, 1);
        send_message();
    } else {
        if (command == COMMAND_SET_ACTIVE && !has_changed)
            change_all();
        fake_answer(&host, id);
    }
}

static void *serve(void *unused)
{
    fake_accept(&host);
    while (fake_read(&host, &frame)) {
        struct wire_reader reader;
        wire_reader_init(&reader, frame.bytes, frame.length);
        uint8_t type = wire_u8(&reader);
        if (type == MESSAGE_FAREWELL || (ends_at_next_page && frame.bytes[REQUEST_COMMAND_AT] == COMMAND_SCAN_LOCAL))
            break;
        if (type == MESSAGE_REQUEST)
            answer(&reader);
        else if (type == MESSAGE_CREDIT && owes_gap)
            send_gap();
    }
    fake_stop(&host);
    return unused;
}

static void on_arrival(const SaCkptCheckpointHandleT handle, SaCkptIOVectorElementT *elements, SaUint32T count)
{
    (void)handle;
    for (SaUint32T i = 0; i < count; i++)
        is_told[elements[i].sectionId.id[0]] = true;
}

static void must(SaAisErrorT error)
{
    if (error != SA_AIS_OK)
        fake_fail("a call has failed");
}

static void dispatch(void)
{
    int told = 0;
    must(saCkptDispatch(library, SA_DISPATCH_ALL));
    for (int i = 0; i < SECTIONS; i++)
        told += is_told[i];
    printf("%d told\n", told);
}

static void take_over(void)
{
    printf("takeover %d\n", (int)saCkptActiveReplicaSet(checkpoint));
}

static void interrupt_takeover(int64_t cursor)
{
    unanswered_cursor = cursor;
    take_over();
    unanswered_cursor = NONE;

    /* The time limit is short, so a busy machine can cause another TIMEOUT. */
    SaAisErrorT error = SA_AIS_ERR_TIMEOUT;
    while (error == SA_AIS_ERR_TIMEOUT)
        error = saCkptActiveReplicaSet(checkpoint);
    printf("repeat %d\n", (int)error);
    dispatch();
}

static void await_callbacks(SaAisErrorT failure)
{
    SaSelectionObjectT selection = 0;
    allocations_refuse_above(SIZE_MAX);
    printf("failure %d\n", (int)failure);
    must(saCkptSelectionObjectGet(library, &selection));
    poll(&(struct pollfd){.fd = (int)selection, .events = POLLIN}, 1, PATIENCE_MS);
    must(saCkptDispatch(library, SA_DISPATCH_ONE));
    printf("section 0 is %s\n", is_told[0] ? "told" : "not told");
}

static SaAisErrorT read_section(void)
{
    return saCkptCheckpointRead(checkpoint, &(SaCkptIOVectorElementT){.sectionId = {1, &(SaUint8T){0}}}, 1, NULL);
}

static SaAisErrorT iterate(void)
{
    SaCkptSectionIterationHandleT iteration = 0;
    must(saCkptSectionIterationInitialize(checkpoint, SA_CKPT_SECTIONS_ANY, 0, &iteration));
    return saCkptSectionIterationNext(iteration, &(SaCkptSectionDescriptorT){0});
}

static void run(const char *name)
{
    if (strcmp(name, "late-gap") == 0 || strcmp(name, "slow") == 0) {
        page_pause_ms = strcmp(name, "slow") == 0 ? 100 : 0;
        take_over();
        dispatch();
    } else if (strcmp(name, "silent-page") == 0) {
        interrupt_takeover(SECTIONS / 2);
        printf("%d new listing\n", new_listings);
    } else if (strcmp(name, "silent-wait") == 0) {
        interrupt_takeover(UINT32_MAX);
    } else if (strcmp(name, "host-ends") == 0) {
        ends_at_next_page = true;
        take_over();
    } else if (strcmp(name, "host-memory") == 0) {
        refuses_reads = true;
        await_callbacks(read_section());
    } else if (strcmp(name, "own-memory") == 0) {
        allocations_refuse_above(SECTION_BYTES - 1);
        await_callbacks(read_section());
    } else if (strcmp(name, "iteration-memory") == 0) {
        await_callbacks(iterate());
    }
}

int main(int count, char **arguments)
{
    SaNameT name = {.length = 11, .value = "safCkpt=one"};
    pthread_t server;
    fake_start(&host);
    if (count != 2 || pthread_create(&server, NULL, serve, NULL) != 0)
        fake_fail("no case, or no thread");
    must(saCkptInitialize(&library, NULL, &(SaVersionT){'B', 2, 2}));
    must(ncsCkptRegisterCkptArrivalCallback(library, on_arrival));
    must(saCkptCheckpointOpen(library, &name, NULL, SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE, SA_TIME_MAX, &checkpoint));
    run(arguments[1]);
    must(saCkptFinalize(library));
    pthread_join(server, NULL);
    return 0;
}
