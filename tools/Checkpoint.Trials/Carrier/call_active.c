/*
 * An active blade: it keeps its calls in an asynchronous collocated checkpoint, and sets the active replica exactly once.
 *
 * usage: call_active NAME SECTIONS SEED
 *
 *   record            From now on, print each write: "write NUMBER CALL Begin|Reserve|Change|End STATUS TIMED-OUT BEGUN-NS".
 *   fill              Begin a call in each of the SECTIONS places.
 *   overwrite RATE    Change each call once, at so many writes per second.
 *   rate RATE         Between commands, begin, change and end calls at so many writes per second. 0 stops that.
 *   burst WRITES      Make so many of these writes without a pause.
 *   release CALLS     End so many calls. The next command must be "reserve".
 *   reserve RATE      Create their sections again, without data, at so many writes per second.
 */
#include <inttypes.h>
#include <poll.h>
#include <unistd.h>

#include "calls.h"

/* A call stays in the checkpoint if a kill loses its end. */
enum { SPARE_SECTIONS = 10000 };

enum kind { BEGIN, RESERVE, CHANGE, END };

static SaCkptCheckpointHandleT checkpoint;
static int64_t *calls;
static int64_t sections;
static int64_t writes;
static int64_t released;
static int64_t rate;
static int64_t due;
static bool is_recording;
static unsigned short random_state[3];

/* The place whose call has just ended, and in which the next one begins. */
static int64_t *vacant;

static bool creates(enum kind kind)
{
    return kind == BEGIN || kind == RESERVE;
}

static SaAisErrorT attempt(enum kind kind, SaCkptSectionIdT *id, const int64_t *content)
{
    if (kind == BEGIN)
        return saCkptSectionCreate(checkpoint, &(SaCkptSectionCreationAttributesT){id, SA_TIME_END}, content, SECTION_BYTES);
    if (kind == RESERVE)
        return saCkptSectionCreate(checkpoint, &(SaCkptSectionCreationAttributesT){id, SA_TIME_END}, NULL, 0);
    if (kind == CHANGE)
        return saCkptSectionOverwrite(checkpoint, id, content, SECTION_BYTES);
    return saCkptSectionDelete(checkpoint, id);
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): each caller names the kind by its constant. */
static SaAisErrorT write_section(enum kind kind, int64_t call)
{
    static const char *const names[] = {"Begin", "Reserve", "Change", "End"};
    writes++;
    char text[ID_BYTES];
    SaCkptSectionIdT id = {(SaUint16T)snprintf(text, sizeof text, "%" PRId64, call), (SaUint8T *)text};
    int64_t content[SECTION_WORDS];
    for (int i = 0; i < SECTION_WORDS; i++)
        content[i] = writes;

    int64_t begun = now();
    bool has_timed_out = false;
    SaAisErrorT error;
    while (again(error = attempt(kind, &id, content)))
        has_timed_out |= error == SA_AIS_ERR_TIMEOUT;

    /* The attempt that timed out may have been applied. */
    if (has_timed_out && ((creates(kind) && error == SA_AIS_ERR_EXIST) || (kind == END && error == SA_AIS_ERR_NOT_EXIST)))
        error = SA_AIS_OK;
    if (is_recording)
        printf("write %" PRId64 " %s %s %d %d %" PRId64 "\n", writes, text, names[kind], (int)error, has_timed_out, begun);
    else
        check(error, names[kind]);
    return error;
}

static void write_call(enum kind kind, int64_t *call)
{
    if (creates(kind))
        *call = writes + 1;
    if (write_section(kind, *call) != SA_AIS_OK || kind == END)
        vacant = call;
}

/* Half of the writes change a call, a quarter end one, and a quarter begin one. Every fourth call begins without data. */
static void write_any(void)
{
    int64_t *call = vacant;
    vacant = NULL;
    if (call != NULL)
        write_call(nrand48(random_state) % 4 == 0 ? RESERVE : BEGIN, call);
    else
        write_call(nrand48(random_state) % 3 == 0 ? END : CHANGE, &calls[nrand48(random_state) % sections]);
}

static void begin_each(void)
{
    for (int64_t i = 0; i < sections; i++)
        write_call(BEGIN, &calls[i]);
}

static void sleep_until(int64_t time)
{
    int64_t early = time - now();
    struct timespec pause = timespec_of(early);
    if (early > 0)
        nanosleep(&pause, NULL);
}

static void release(int64_t count)
{
    released = count < sections ? count : sections;
    for (int64_t i = 0; i < released; i++)
        if (&calls[i] != vacant)
            write_section(END, calls[i]);
}

static void reserve(int64_t per_second)
{
    int64_t start = now();
    for (int64_t i = 0; i < released; i++) {
        sleep_until(start + i * SECOND / per_second);
        if (&calls[i] != vacant)
            write_section(RESERVE, calls[i]);
    }
    released = 0;
}

static void change_each(int64_t per_second)
{
    int64_t start = now();
    for (int64_t i = 0; i < sections; i++) {
        sleep_until(start + i * SECOND / per_second);
        if (&calls[i] != vacant)
            write_call(CHANGE, &calls[i]);
    }
}

static void write_until_command(void)
{
    struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
    while (rate > 0) {
        /* The writes that an outage has prevented are not made up for. */
        int64_t time = now();
        if (due < time - SECOND / 10)
            due = time;
        struct timespec pause = timespec_of(due > time ? due - time : 0);
        if (ppoll(&input, 1, &pause, NULL) > 0)
            return;
        write_any();
        due += SECOND / rate;
    }
}

static void obey(const struct command *command)
{
    if (is(command, "record"))
        is_recording = true;
    else if (is(command, "fill"))
        begin_each();
    else if (is(command, "overwrite") && command->number > 0)
        change_each(command->number);
    else if (is(command, "release"))
        release(command->number);
    else if (is(command, "reserve") && command->number > 0)
        reserve(command->number);
    else if (is(command, "rate"))
        rate = command->number;
    else if (is(command, "burst"))
        for (int64_t i = 0; i < command->number; i++)
            write_any();
    else
        fail(command->line, SA_AIS_ERR_INVALID_PARAM);
}

int main(int count, char **arguments)
{
    sections = count == 4 ? strtoll(arguments[2], NULL, 10) : 0;
    if (sections < 1)
        fail("usage: call_active NAME SECTIONS SEED", SA_AIS_ERR_INVALID_PARAM);
    unsigned long seed = strtoul(arguments[3], NULL, 10);
    random_state[1] = (unsigned short)seed;
    random_state[2] = (unsigned short)(seed >> 16);
    calls = allocate((size_t)sections, sizeof *calls);

    SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED,
        .checkpointSize = (SaSizeT)(sections + SPARE_SECTIONS) * SECTION_BYTES,
        .retentionDuration = SA_TIME_ONE_HOUR,
        .maxSections = (SaUint32T)(sections + SPARE_SECTIONS),
        .maxSectionSize = SECTION_BYTES,
        .maxSectionIdSize = ID_BYTES,
    };
    SaCkptHandleT handle = initialize();
    checkpoint = open_checkpoint(handle, arguments[1], &attributes);
    SaAisErrorT error;
    RETRY(error, saCkptActiveReplicaSet(checkpoint));
    check(error, "set the active replica");
    answer();

    struct command command;
    while (read_command(&command)) {
        obey(&command);
        answer();
        write_until_command();
    }

    SaNameT name = name_of(arguments[1]);
    RETRY(error, saCkptCheckpointUnlink(handle, &name));
    check(error, "unlink");
    RETRY(error, saCkptFinalize(handle));
    check(error, "finalize");
    return 0;
}
