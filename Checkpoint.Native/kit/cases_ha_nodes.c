/* A.01.01 on two nodes. */
#include "linuxha.h"
#include "nodes.h"

static struct ha_f there;

/* MODES KIND MAX-SECTIONS NAME; answers the code, as the next three do. */
KIT_ROLE(ha_open) {
    static struct ha_name name = {.length = HA_NAME_MAX};
    memcpy(name.value, argv[3], HA_NAME_MAX);
    there = (struct ha_f){ha_initialize(), 0, &name, {kit_number(argv[1]), 1000, SA_TIME_ONE_MINUTE, kit_number(argv[2]), 100, 10}};
    kit_answer = KIT_CALL(HA.CheckpointOpen(&there.library, &name, &there.attributes, kit_number(argv[0]), SA_TIME_END, &there.h));
}

KIT_ROLE(ha_create) {
    kit_answer = KIT_CALL(ha_create(&there.h, argv[0], SA_TIME_END));
}

KIT_ROLE(ha_delete) {
    kit_answer = KIT_CALL(HA.SectionDelete(&there.h, ha_id(argv[0])));
}

KIT_ROLE(ha_unlink) {
    kit_answer = KIT_CALL(HA.CheckpointUnlink(&there.library, there.name));
}

KIT_ROLE(ha_activate) {
    KIT_OK(HA.ActiveCheckpointSet(&there.h));
}

/* TEXT, of the default section */
KIT_ROLE(ha_put) {
    KIT_OK(HA.SectionOverwrite(&there.h, ha_id(""), argv[0], (int)strlen(argv[0])));
}

KIT_ROLE(ha_expect) {
    ha_expect(&there.h, "", argv[0], strlen(argv[0]));
}

static void begin_open(const struct ha_f *f, int modes) {
    kit_begin_on(2, "ha_open %d %lu %lu %.32s", modes, f->attributes.flags, f->attributes.max_sections, f->name->value);
}

/* A name that nobody has opened yet. */
static struct ha_f unopened(unsigned long kind) {
    struct ha_f f = ha_fixture();
    f.name = ha_name();
    f.attributes.flags = kind;
    return f;
}

/* Created here, and then opened on node 2. */
static struct ha_f share(struct ha_f f, int modes) {
    KIT_PRECONDITION("AOP-20", f.h = *ha_open(&f, HA_ALL_MODES));
    KIT_PRECONDITION("AOP-20", KIT_OK(HA.SectionOverwrite(&f.h, ha_id(""), "first", 5)));
    begin_open(&f, modes);
    const char *rule = modes == HA_ALL_MODES ? "AOP-20" : "AOP-21";
    KIT_PRECONDITION(rule, KIT_EXPECT_CODE((SaAisErrorT)kit_end_on(2), SA_AIS_OK));
    return f;
}

static void exchange(struct ha_f f) {
    KIT_OK(HA.SectionOverwrite(&f.h, ha_id(""), "here", 4));
    kit_on(2, "ha_expect here");
    kit_on(2, "ha_put there");
    ha_expect(&f.h, "", "there", 5);
}

KIT_CASE_WITHIN(AOP_20, "AOP-20", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "a second node that opens with COLOCATED has the content") {
    share(unopened(KIT_SYNC), HA_ALL_MODES);
    kit_on(2, "ha_expect first");
}

KIT_CASE_WITHIN(AOP_21, "AOP-21", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "a node that opens without COLOCATED reads and writes the same checkpoint") {
    exchange(share(unopened(KIT_SYNC), HA_READ | HA_WRITE));
}

KIT_CASE_WITHIN(AOP_22, "AOP-22", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "two nodes that create at once get one checkpoint") {
    for (int i = 0; i < 10; i++) {
        struct ha_f f = unopened(KIT_SYNC);
        begin_open(&f, HA_ALL_MODES);
        f.library = ha_initialize();
        f.h = *ha_open(&f, HA_ALL_MODES);
        KIT_EXPECT_CODE((SaAisErrorT)kit_end_on(2), SA_AIS_OK);
        exchange(f);
    }
}

KIT_CASE_WITHIN(AOP_23, "AOP-23", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "other attributes answer EXIST on another node too") {
    struct ha_f f = ha_fixture();
    f.attributes.max_sections++;
    begin_open(&f, HA_ALL_MODES);
    KIT_EXPECT_CODE((SaAisErrorT)kit_end_on(2), SA_AIS_ERR_EXIST);
}

KIT_CASE_WITHIN(ACL_05, "ACL-05", KIT_A01 | KIT_N | KIT_T, KIT_NODES_SECONDS, "an opener on another node keeps the checkpoint past its retention") {
    struct ha_f f = share(unopened(KIT_SYNC), HA_ALL_MODES);
    KIT_OK(HA.CheckpointRetentionDurationSet(&f.h, 1000000));
    KIT_OK(HA.CheckpointClose(&f.h));
    kit_sleep_ms(300);
    kit_on(2, "ha_put kept");
    ha_expect(ha_open(&f, HA_ALL_MODES), "", "kept", 4);
}

KIT_CASE_WITHIN(AUN_07, "AUN-07", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "an unlinked name cannot be opened while another node has it open") {
    struct ha_f f = share(unopened(KIT_SYNC), HA_ALL_MODES);
    KIT_OK(HA.CheckpointClose(&f.h));
    KIT_OK((SaAisErrorT)kit_on(2, "ha_unlink"));
    HA_REFUSED(ha_try_open(&f, HA_ALL_MODES));
}

KIT_CASE_WITHIN(AAC_03, "AAC-03", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "after ActiveCheckpointSet on another node both write and read") {
    struct ha_f f = share(unopened(KIT_ASYNC), HA_ALL_MODES);
    kit_on(2, "ha_activate");
    exchange(f);
}

KIT_CASE_WITHIN(ASC_15, "ASC-15", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "a new section exists on the other node at once") {
    struct ha_f f = share(unopened(KIT_ASYNC), HA_ALL_MODES);
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_EXPECT((SaAisErrorT)kit_on(2, "ha_create a"), SA_AIS_ERR_EXIST);
}

KIT_CASE_WITHIN(ASD_04, "ASD-04", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "a deleted section is gone on the other node at once") {
    struct ha_f f = share(unopened(KIT_ASYNC), HA_ALL_MODES);
    KIT_OK(ha_create(&f.h, "a", SA_TIME_END));
    KIT_OK((SaAisErrorT)kit_on(2, "ha_delete a"));
    KIT_EXPECT(HA.CheckpointRead(&f.h, ha_element("a", 14, 0), 1, NULL), SA_AIS_ERR_NOT_EXIST);
}

KIT_CASE_WITHIN(ARE_09, "ARE-09", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "each node reads at once what the other wrote, for every kind and with or without COLOCATED") {
    for (unsigned long kind = KIT_SYNC; kind <= KIT_ASYNC; kind++) {
        exchange(share(unopened(kind), HA_ALL_MODES));
        exchange(share(unopened(kind), HA_READ | HA_WRITE));
    }
}

KIT_CASE_WITHIN(ASY_05, "ASY-05", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "after Synchronize the other node has all writes") {
    struct ha_f f = share(unopened(KIT_ASYNC), HA_ALL_MODES);
    for (int i = 0; i < 5; i++)
        KIT_OK(HA.CheckpointWrite(&f.h, &(struct ha_element){.data = &(char){(char)('1' + i)}, .size = 1, .offset = i}, 1, NULL));
    KIT_OK(HA.CheckpointSynchronize(&f.h, SA_TIME_END));
    kit_on(2, "ha_expect 12345");
}

KIT_ROLE(ha_try_initialize) {
    kit_answer = KIT_CALL_RAW(HA.Initialize(&(int){0}, NULL, &ha_version));
}

KIT_CASE_WITHIN(AIN_09, "AIN-09", KIT_A01 | KIT_N, KIT_NODES_SECONDS, "without a service Initialize answers LIBRARY") {
    ha_initialize();
    kit_node(NODE_STOP, 3);
    KIT_EXPECT_CODE((SaAisErrorT)kit_on(3, "ha_try_initialize"), SA_AIS_ERR_LIBRARY);
}
