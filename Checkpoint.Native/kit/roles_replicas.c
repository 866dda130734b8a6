/* What the cases of cases_replicas.c do on a node. Section "log" holds numbered records, each at its own place, and "last" the number of the newest. */
#include <stdlib.h>

#include "nodes.h"
#include "sections.h"

enum { RECORDS_MAX = 4096, SECTIONS_MAX = 512 };

static SaCkptHandleT handle;
static SaCkptCheckpointHandleT h;
static SaCkptSectionIterationHandleT iteration;
static const SaNameT *name;
static SaCkptCheckpointCreationAttributesT attributes = {KIT_SYNC, 0, SA_TIME_ONE_MINUTE, SECTIONS_MAX, RECORDS_MAX * sizeof(int64_t), 32};

/* MILLISECONDS: the limit of calls that have no timeout. Other vendors' libraries keep their own. */
KIT_ROLE(limit) {
    setenv("CHECKPOINT_TIMEOUT_MS", argv[0], 1);
}

/* KIND NAME */
KIT_ROLE(initialize) {
    attributes.creationFlags = (SaUint32T)kit_number(argv[0]);
    attributes.checkpointSize = attributes.maxSections * attributes.maxSectionSize;
    name = kit_name_from(argv[1]);
    handle = kit_initialize();
}

static SaTimeT timeout_of(const char *ms) {
    return strcmp(ms, "never") == 0 ? SA_TIME_MAX : kit_number(ms) * 1000000;
}

/* MILLISECONDS; answers the code. */
KIT_ROLE(try_open) {
    kit_answer = KIT_CALL(K.CheckpointOpen(handle, name, &attributes, KIT_ALL_MODES, timeout_of(argv[0]), &h));
}

KIT_ROLE(try_synchronize) {
    kit_answer = KIT_CALL(K.CheckpointSynchronize(h, timeout_of(argv[0])));
}

KIT_ROLE(open_async) {
    KIT_OK(K.CheckpointOpenAsync(handle, 1, name, &attributes, KIT_ALL_MODES));
    KIT_TRUE(kit_poll_fd(kit_fd(handle), KIT_NODE_WAIT_MS), "a callback");
    kit_dispatch_until(handle, 1);
    kit_answer = kit_callback_at(0).error;
}

/* RETENTION-MILLISECONDS */
KIT_ROLE(close) {
    KIT_OK(K.CheckpointRetentionDurationSet(h, timeout_of(argv[0])));
    KIT_OK(K.CheckpointClose(h));
}

KIT_ROLE(expect_absent) {
    kit_expect_absent_within(handle, name, 10000 * kit_patience());
}

KIT_ROLE(activate) {
    KIT_OK(K.ActiveReplicaSet(h));
}

/* ID [EXPIRATION-TIME] */
KIT_ROLE(create) {
    KIT_OK(k_create(h, argv[0], argc > 1 ? kit_number(argv[1]) : SA_TIME_END, &(int64_t){0}, sizeof(int64_t)));
}

/* ID; both answer whether the section exists. */
KIT_ROLE(try_read) {
    SaCkptIOVectorElementT element = kit_element(argv[0], &(char){0}, 1, 0);
    kit_answer = KIT_EXPECT_ANY(K.CheckpointRead(h, &element, 1, NULL), SA_AIS_OK, SA_AIS_ERR_NOT_EXIST) == SA_AIS_OK;
}

KIT_ROLE(try_write) {
    SaCkptIOVectorElementT element = kit_element(argv[0], "x", 1, 0);
    kit_answer = KIT_EXPECT_ANY(K.CheckpointWrite(h, &element, 1, NULL), SA_AIS_OK, SA_AIS_ERR_NOT_EXIST) == SA_AIS_OK;
}

static void append(int64_t number) {
    SaCkptIOVectorElementT both[] = {kit_element("log", &number, sizeof number, (size_t)number % RECORDS_MAX * sizeof number), kit_element("last", &number, sizeof number, 0)};
    KIT_OK(K.CheckpointWrite(h, both, 2, NULL));
}

/* FIRST LAST */
KIT_ROLE(append) {
    for (int64_t number = kit_number(argv[0]); number <= kit_number(argv[1]); number++)
        append(number);
}

/* Until the next role comes; answers the last number. */
KIT_ROLE(keep_appending) {
    while (!kit_is_interrupted())
        append(++kit_answer);
}

/* Answers the last number, if all records before it are there. */
KIT_ROLE(verify) {
    static int64_t records[RECORDS_MAX];
    SaCkptIOVectorElementT both[] = {kit_element("log", records, sizeof records, 0), kit_element("last", &kit_answer, sizeof kit_answer, 0)};
    memset(records, 0, sizeof records);
    KIT_OK(K.CheckpointRead(h, both, 2, NULL));
    for (int64_t number = kit_answer; number > 0 && number > kit_answer - RECORDS_MAX; number--)
        KIT_EXPECT_EQ_I64(records[number % RECORDS_MAX], number);
}

/* SECTIONS; answers the memory used. */
KIT_ROLE(status) {
    struct kit_status status;
    KIT_OK(k_status_get(h, &status));
    KIT_EXPECT_EQ_I64(status.sections, kit_number(argv[0]));
    kit_answer = (int64_t)status.memory_used;
}

KIT_ROLE(begin_iteration) {
    SaCkptSectionDescriptorT descriptor;
    k_fill(h, SECTIONS_MAX - 2);
    KIT_OK(K.CheckpointSynchronize(h, KIT_OPEN_TIMEOUT));
    KIT_OK(K.SectionIterationInitialize(h, SA_CKPT_SECTIONS_ANY, 0, &iteration));
    KIT_OK(K.SectionIterationNext(iteration, &descriptor));
}

KIT_ROLE(end_iteration) {
    SaCkptSectionDescriptorT descriptor;
    SaAisErrorT code = SA_AIS_OK;
    int count = 0;
    for (; code == SA_AIS_OK && count <= SECTIONS_MAX; count++)
        code = KIT_EXPECT_ANY(K.SectionIterationNext(iteration, &descriptor), SA_AIS_OK, SA_AIS_ERR_NO_SECTIONS, SA_AIS_ERR_TRY_AGAIN, SA_AIS_ERR_NOT_EXIST);
    if (code == SA_AIS_OK || code == SA_AIS_ERR_NO_SECTIONS)
        KIT_EXPECT_EQ_I64(count, SECTIONS_MAX);
    KIT_OK(K.SectionIterationFinalize(iteration));
}

static char tracked_id[33];

static void on_track(SaCkptCheckpointHandleT from, SaCkptIOVectorElementT *elements, SaUint32T count) {
    KIT_TRUE(from == h && count > 0, "a callback with the handle and an element");
    (void)snprintf(tracked_id, sizeof tracked_id, "%.*s", elements->sectionId.idLen, (const char *)elements->sectionId.id);
}

KIT_ROLE(track) {
    KIT_OK(K.Initialize_2(&handle, &(SaCkptCallbacksT_2){NULL, NULL, on_track}, &(SaVersionT){'B', 2, 3}));
    h = kit_open(handle, name, KIT_READ);
    KIT_OK(K.Track(handle));
}

/* ID */
KIT_ROLE(expect_tracked) {
    for (tracked_id[0] = '\0'; strcmp(tracked_id, argv[0]) != 0;) {
        KIT_TRUE(kit_poll_fd(kit_fd(handle), 10000 * kit_patience()), "a track callback for section %s", argv[0]);
        KIT_OK(K.Dispatch(handle, SA_DISPATCH_ONE));
    }
}
