/*
 * The C library's calls for the sweep: `sweep PREFIX BYTES SECTIONS HANDLES SEED`. The checkpoint PREFIX-filled must have the sections.
 * It prints "ready". Each line "MILLISECONDS CALL" then repeats a call for that long, and is answered with the number of units.
 */
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "saCkpt.h"

#define PATIENCE (30 * SA_TIME_ONE_SECOND)
#define BOTH (SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE)

/* TRY_AGAIN means that nothing was done. */
#define CHECK(call)                                                       \
    do {                                                                  \
        SaAisErrorT code_;                                                \
        while ((code_ = (call)) == SA_AIS_ERR_TRY_AGAIN)                  \
            usleep(1000);                                                 \
        if (code_ != SA_AIS_OK) {                                         \
            (void)fprintf(stderr, "sweep: %s: error %d\n", #call, code_); \
            exit(1);                                                      \
        }                                                            \
    } while (0)

enum { ID_BYTES = 32 };

static const char *prefix;
static size_t bytes;
static unsigned sections;
static unsigned handles;
static unsigned seed;
static unsigned char *value;

/* The active makes the calls, and the standby tracks. Each has the idle handles. */
static SaCkptHandleT active;
static SaCkptHandleT standby;
static SaCkptCheckpointHandleT filled;
static SaCkptCheckpointHandleT collocated;
static SaCkptCheckpointHandleT tracked;
static SaCkptCheckpointHandleT *standby_handles;

static bool is_called_back;
static SaCkptCheckpointHandleT opened;

static double now_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_open(SaInvocationT invocation, SaCkptCheckpointHandleT handle, SaAisErrorT error) {
    (void)invocation, (void)error; /* The close of a failed open fails. */
    opened = handle;
    is_called_back = true;
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_synchronize(SaInvocationT invocation, SaAisErrorT error) {
    (void)invocation;
    CHECK(error == SA_AIS_ERR_TRY_AGAIN ? SA_AIS_ERR_TIMEOUT : error);
    is_called_back = true;
}

static void on_change(SaCkptCheckpointHandleT handle, SaCkptIOVectorElementT *elements, SaUint32T count) {
    (void)handle, (void)elements, (void)count;
    is_called_back = true;
}

static SaCkptHandleT initialize(void) {
    static const SaCkptCallbacksT_2 callbacks = {on_open, on_synchronize, on_change};
    SaCkptHandleT library;
    CHECK(saCkptInitialize_2(&library, &callbacks, &(SaVersionT){'B', 2, 3}));
    return library;
}

static void await_callback(SaCkptHandleT library) {
    SaSelectionObjectT selection;
    CHECK(saCkptSelectionObjectGet(library, &selection));
    for (is_called_back = false; !is_called_back;) {
        bool is_ready = poll(&(struct pollfd){.fd = (int)selection, .events = POLLIN}, 1, PATIENCE / SA_TIME_ONE_MILLISECOND) > 0;
        CHECK(is_ready ? saCkptDispatch(library, SA_DISPATCH_ALL) : SA_AIS_ERR_TIMEOUT);
    }
}

static SaNameT filled_name(void) {
    SaNameT name;
    name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "%s-filled", prefix);
    return name;
}

static SaNameT own_name(const char *part, unsigned number) {
    SaNameT name;
    name.length = (SaUint16T)snprintf((char *)name.value, sizeof name.value, "%s-%d-%s%u", prefix, (int)getpid(), part, number);
    return name;
}

static SaCkptCheckpointHandleT create(SaCkptHandleT library, SaNameT name, SaCkptCheckpointCreationFlagsT flags) {
    SaCkptCheckpointCreationAttributesT attributes = {
        .creationFlags = flags,
        .checkpointSize = 2 * bytes,
        .maxSections = 2,
        .maxSectionSize = bytes,
        .maxSectionIdSize = ID_BYTES,
    };
    SaCkptCheckpointHandleT handle;
    CHECK(saCkptCheckpointOpen(library, &name, &attributes, BOTH | SA_CKPT_CHECKPOINT_CREATE, PATIENCE, &handle));
    return handle;
}

static SaCkptCheckpointHandleT open_filled(void) {
    SaNameT name = filled_name();
    SaCkptCheckpointHandleT handle;
    CHECK(saCkptCheckpointOpen(active, &name, NULL, BOTH, PATIENCE, &handle));
    return handle;
}

/* Valid until the next call. */
static SaCkptSectionIdT *any_section(void) {
    static SaUint8T text[ID_BYTES];
    static SaCkptSectionIdT id = {.id = text};
    id.idLen = (SaUint16T)snprintf((char *)text, sizeof text, "section-%u", (unsigned)rand_r(&seed) % sections);
    return &id;
}

static SaCkptSectionIdT new_section = {3, (SaUint8T *)"new"};

static void create_section(SaCkptCheckpointHandleT handle) {
    CHECK(saCkptSectionCreate(handle, &(SaCkptSectionCreationAttributesT){&new_section, SA_TIME_END}, value, bytes));
}

static unsigned initialize_and_finalize(unsigned number) {
    (void)number;
    SaCkptHandleT library = initialize();
    CHECK(saCkptFinalize(library));
    return 1;
}

static unsigned open_and_close(unsigned number) {
    (void)number;
    SaCkptCheckpointHandleT handle = open_filled();
    CHECK(saCkptCheckpointClose(handle));
    return 1;
}

static unsigned open_asynchronously(unsigned number) {
    SaNameT name = filled_name();
    CHECK(saCkptCheckpointOpenAsync(active, number, &name, NULL, BOTH));
    await_callback(active);
    CHECK(saCkptCheckpointClose(opened));
    return 1;
}

static unsigned create_and_unlink(unsigned number) {
    SaNameT name = own_name("new", number);
    SaCkptCheckpointHandleT handle = create(active, name, SA_CKPT_WR_ALL_REPLICAS);
    CHECK(saCkptCheckpointUnlink(active, &name));
    CHECK(saCkptCheckpointClose(handle));
    return 1;
}

static unsigned get_status(unsigned number) {
    (void)number;
    SaCkptCheckpointDescriptorT status;
    CHECK(saCkptCheckpointStatusGet(filled, &status));
    return 1;
}

static unsigned set_retention(unsigned number) {
    CHECK(saCkptCheckpointRetentionDurationSet(filled, (number % 2) * SA_TIME_ONE_MILLISECOND));
    return 1;
}

static unsigned create_and_delete(unsigned number) {
    (void)number;
    create_section(filled);
    CHECK(saCkptSectionDelete(filled, &new_section));
    return 1;
}

static unsigned set_expiration(unsigned number) {
    CHECK(saCkptSectionExpirationTimeSet(filled, any_section(), time(NULL) * SA_TIME_ONE_SECOND + SA_TIME_ONE_DAY + number));
    return 1;
}

static unsigned overwrite(unsigned number) {
    (void)number;
    CHECK(saCkptSectionOverwrite(filled, any_section(), value, bytes));
    return 1;
}

static unsigned write_one(unsigned number) {
    (void)number;
    SaCkptIOVectorElementT element = {.sectionId = *any_section(), .dataBuffer = value, .dataSize = bytes};
    CHECK(saCkptCheckpointWrite(filled, &element, 1, NULL));
    return 1;
}

static unsigned read_one(unsigned number) {
    (void)number;
    SaCkptIOVectorElementT element = {.sectionId = *any_section(), .dataBuffer = value, .dataSize = bytes};
    CHECK(saCkptCheckpointRead(filled, &element, 1, NULL));
    return 1;
}

static unsigned iterate(unsigned number) {
    (void)number;
    SaCkptSectionIterationHandleT iteration;
    SaCkptSectionDescriptorT descriptor;
    CHECK(saCkptSectionIterationInitialize(filled, SA_CKPT_SECTIONS_ANY, 0, &iteration));
    for (unsigned section = 0; section < sections; section++)
        CHECK(saCkptSectionIterationNext(iteration, &descriptor));
    CHECK(saCkptSectionIterationFinalize(iteration));
    return sections;
}

static unsigned set_active(unsigned number) {
    (void)number;
    CHECK(saCkptActiveReplicaSet(collocated));
    return 1;
}

static unsigned write_asynchronously(unsigned number) {
    (void)number;
    CHECK(saCkptSectionOverwrite(collocated, &new_section, value, bytes));
    return 1;
}

static unsigned synchronize(unsigned number) {
    write_asynchronously(number);
    CHECK(saCkptCheckpointSynchronize(collocated, PATIENCE));
    return 1;
}

static unsigned synchronize_asynchronously(unsigned number) {
    write_asynchronously(number);
    CHECK(saCkptCheckpointSynchronizeAsync(collocated, number));
    await_callback(active);
    return 1;
}

static unsigned write_and_hear(unsigned number) {
    (void)number;
    CHECK(saCkptSectionOverwrite(tracked, &new_section, value, bytes));
    await_callback(standby);
    return 1;
}

static unsigned use_all_handles(unsigned number) {
    (void)number;
    SaCkptCheckpointDescriptorT status;
    for (unsigned index = 0; index < handles; index++)
        CHECK(saCkptCheckpointStatusGet(standby_handles[index], &status));
    return handles;
}

static const struct {
    const char *name;
    unsigned (*call)(unsigned number);
} CALLS[] = {
    {"initialize, finalize", initialize_and_finalize},
    {"open, close", open_and_close},
    {"open asynchronously, close", open_asynchronously},
    {"create, unlink, close", create_and_unlink},
    {"status", get_status},
    {"set retention", set_retention},
    {"create, delete a section", create_and_delete},
    {"set expiration", set_expiration},
    {"overwrite", overwrite},
    {"write", write_one},
    {"read", read_one},
    {"iterate, per section", iterate},
    {"set the active replica", set_active},
    {"asynchronous write", write_asynchronously},
    {"write, synchronize", synchronize},
    {"write, synchronize asynchronously", synchronize_asynchronously},
    {"write, callback", write_and_hear},
    {"use all handles", use_all_handles},
};

/* The tracked checkpoint is opened before the idle handles, so that a search from the newest handle finds it last. */
static void open_all(void) {
    active = initialize();
    standby = initialize();
    CHECK(saCkptTrack(standby));
    filled = open_filled();
    collocated = create(active, own_name("collocated", 0), SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_CHECKPOINT_COLLOCATED);
    set_active(0);
    create_section(collocated);
    tracked = create(active, own_name("tracked", 0), SA_CKPT_WR_ALL_REPLICAS);
    create_section(tracked);
    create(standby, own_name("tracked", 0), SA_CKPT_WR_ALL_REPLICAS);
    for (unsigned index = 0; index < handles; index++) {
        create(active, own_name("idle", 0), SA_CKPT_WR_ALL_REPLICAS);
        standby_handles[index] = create(standby, own_name("idle", 1), SA_CKPT_WR_ALL_REPLICAS);
    }
}

/* At least once. */
static unsigned long repeat(const char *name, double milliseconds) {
    size_t index = 0;
    while (index < sizeof CALLS / sizeof CALLS[0] && strcmp(CALLS[index].name, name) != 0)
        index++;
    CHECK(index < sizeof CALLS / sizeof CALLS[0] ? SA_AIS_OK : SA_AIS_ERR_INVALID_PARAM);
    unsigned long units = 0;
    double end = now_ms() + milliseconds;
    for (unsigned number = 0; number == 0 || now_ms() < end; number++)
        units += CALLS[index].call(number);
    return units;
}

int main(int argc, char **argv) {
    if (argc != 6) {
        (void)fprintf(stderr, "usage: sweep PREFIX BYTES SECTIONS HANDLES SEED\n");
        return 2;
    }
    prefix = argv[1];
    bytes = strtoul(argv[2], NULL, 10);
    sections = (unsigned)strtoul(argv[3], NULL, 10);
    handles = (unsigned)strtoul(argv[4], NULL, 10);
    seed = (unsigned)strtoul(argv[5], NULL, 10);
    value = malloc(bytes);
    standby_handles = calloc(handles, sizeof *standby_handles);
    CHECK(value != NULL && standby_handles != NULL ? SA_AIS_OK : SA_AIS_ERR_NO_MEMORY);
    for (size_t index = 0; index < bytes; index++)
        value[index] = (unsigned char)rand_r(&seed);
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    open_all();
    printf("ready\n");

    char line[128];
    while (fgets(line, sizeof line, stdin) != NULL) {
        char *name;
        double milliseconds = strtod(line, &name);
        name[strcspn(name, "\n")] = '\0';
        printf("%lu\n", repeat(name + 1, milliseconds));
    }
    return 0;
}
