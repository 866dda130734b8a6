/* Membership while other nodes leave and join. */
#include <stdlib.h>

#include "membership.h"
#include "nodes.h"

static uint32_t ids[KIT_NODES + 1];

/* Members that stay throughout, and that the kit does not control. */
static uint32_t others(void) {
    const char *count = getenv("CKPT_KIT_OTHER_NODES");
    return count == NULL ? 0 : (uint32_t)kit_number(count);
}

#define MEMBERS (KIT_NODES + others())

static const char *const fields[] = {"nodeId", "nodeAddress", "nodeName", "member", "bootTimestamp", "initialViewNumber"};
enum { FIELDS = sizeof fields / sizeof fields[0] };

static int64_t digest_of(const void *bytes, size_t count) {
    uint32_t digest = 0;
    for (size_t i = 0; i < count; i++)
        digest = digest * 31 + ((const unsigned char *)bytes)[i];
    return digest;
}

static int64_t field_of(const struct clm_node *node, int field) {
    int64_t address = digest_of(node->address.value, node->address.length), name = digest_of(node->name.value, node->name.length);
    return (int64_t[]){node->id, address, name, node->member, node->boot, (int64_t)node->initial_view}[field];
}

static uint64_t own_handle(void) {
    static uint64_t handle;
    return handle != 0 ? handle : (handle = clm_initialize());
}

KIT_ROLE(clm_id) {
    kit_answer = clm_self(own_handle()).id;
}

KIT_ROLE(clm_view) {
    kit_answer = (int64_t)clm_current(own_handle()).view;
}

/* A digest of their ids, in any order. */
KIT_ROLE(clm_members) {
    struct clm_buffer buffer = clm_current(own_handle());
    for (uint32_t i = 0; i < buffer.count; i++)
        kit_answer += buffer.items[i].node.id + (INT64_C(1) << 40);
}

static struct clm_node record_of(uint32_t id) {
    struct clm_node node;
    KIT_OK(CLM.ClusterNodeGet(own_handle(), id, SA_TIME_MAX, &node));
    return node;
}

/* ID FIELD */
KIT_ROLE(clm_field) {
    struct clm_node node = record_of((uint32_t)kit_number(argv[0]));
    kit_answer = field_of(&node, (int)kit_number(argv[1]));
}

static void expect_same_members(int node) {
    KIT_TRUE(KIT_WAIT(kit_on(node, "clm_members") == kit_on(1, "clm_members"), 10000), "node %d lists the same members as node 1", node);
}

static void expect_same_view(int node) {
    int64_t here = 0, there = 0;
    if (!KIT_WAIT((there = kit_on(node, "clm_view")) == (here = kit_on(1, "clm_view")), 2000))
        kit_fail("one view number on all nodes", "node 1 has view %lld, and node %d has view %lld", (long long)here, node, (long long)there);
}

static void await_members(void) {
    if (!KIT_WAIT(clm_current(own_handle()).count == MEMBERS, 10000))
        kit_fail("all nodes in one cluster", "node 1 lists %u members, and not %u", clm_current(own_handle()).count, MEMBERS);
}

/* The other cases need no more than the ids, and that all three are members. */
static void meet_nodes(void) {
    KIT_EACH_NODE
        KIT_PRECONDITION("CTC-18", ids[node] = (uint32_t)kit_on(node, "clm_id"));
    KIT_PRECONDITION("CTC-18", await_members());
}

static uint64_t track(uint8_t flags) {
    meet_nodes();
    uint64_t handle = clm_initialize();
    KIT_OK(CLM.ClusterTrack(handle, flags, NULL));
    return handle;
}

/* The numbers count only the kit's nodes. A single item is an answer to CHANGES_ONLY, which lists no other node. */
struct change {
    int node, kind;
    uint32_t items, members;
};

/* The next change is this one, and the other items have not changed. */
static struct clm_node expect(uint64_t handle, struct change change) {
    struct clm_item item = clm_next_change(handle);
    change.items += change.items == 1 ? 0 : others();
    change.members += others();
    if (change.kind == CLM_JOINED) /* It may come back with another id. */
        ids[change.node] = (uint32_t)kit_on(change.node, "clm_id");
    KIT_EXPECT_EQ_I64(item.node.id, ids[change.node]);
    KIT_EXPECT_EQ_I64(clm_seen.buffer.count, change.items);
    KIT_EXPECT_EQ_I64(clm_seen.members, kit_is_so3() ? change.items : change.members);
    for (const struct clm_item *one = clm_seen.buffer.items; one < clm_seen.buffer.items + change.items; one++) {
        KIT_EXPECT_EQ_I64(one->change, one->node.id == item.node.id ? change.kind : CLM_NO_CHANGE);
        KIT_EXPECT_EQ_I64(one->node.member, one->change != CLM_LEFT);
    }
    return item.node;
}

#define EXPECT_LEFT(handle, node, items) expect(handle, (struct change){node, CLM_LEFT, items, KIT_NODES - 1})
#define EXPECT_JOINED(handle, node, items) expect(handle, (struct change){node, CLM_JOINED, items, KIT_NODES})
#define STOP(handle, node, items) (kit_node(NODE_STOP, node), EXPECT_LEFT(handle, node, items))
#define START(handle, node, items) (kit_node(NODE_START, node), EXPECT_JOINED(handle, node, items))

/* Two changes in one callback or in two, for a handle that tracks CHANGES. Returns how many of the kit's nodes remain. */
static uint32_t follow_two(uint64_t handle) {
    uint32_t changes = 0, members = 0, first = 0;
    while (changes < 2) {
        clm_next_change(handle);
        members = 0;
        for (const struct clm_item *one = clm_seen.buffer.items; one < clm_seen.buffer.items + clm_seen.buffer.count; one++) {
            members += one->change != CLM_LEFT;
            if (one->change == CLM_NO_CHANGE)
                continue;
            KIT_TRUE(++changes <= 2 && one->node.id != first && one->node.id != ids[1], "one change for each of nodes 2 and 3");
            first = one->node.id;
        }
        KIT_EXPECT_EQ_I64(clm_seen.members, kit_is_so3() ? clm_seen.buffer.count : members);
    }
    KIT_EXPECT_EQ_I64(clm_current(handle).count, members);
    return members - others();
}

KIT_CASE_WITHIN(CTC_04, "CTC-04", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "an array that is too small answers NO_SPACE, with the number of members") {
    meet_nodes();
    struct clm_buffer buffer = {0, MEMBERS - 1, kit_guarded((MEMBERS - 1) * sizeof(struct clm_item))};
    KIT_EXPECT(CLM.ClusterTrack(own_handle(), CLM_CURRENT, &buffer), SA_AIS_ERR_NO_SPACE);
    KIT_TRUE(buffer.count == MEMBERS, "numberOfItems is set to the %u members, and not left at %u", MEMBERS, buffer.count);
}

KIT_CASE_WITHIN(CTC_18, "CTC-18", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "all nodes report the same view and members") {
    KIT_EXPECT_EQ_I64(clm_current(own_handle()).count, MEMBERS);
    meet_nodes();
    KIT_EACH_NODE {
        expect_same_members(node);
        expect_same_view(node);
    }
    KIT_TRUE(ids[1] != ids[2] && ids[2] != ids[3] && ids[1] != ids[3], "three different local nodes");
}

KIT_CASE_WITHIN(CTR_01, "CTR-01", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CHANGES lists a newcomer as JOINED among all members") {
    uint64_t handle = track(CLM_CHANGES);
    STOP(handle, 3, 3);
    START(handle, 3, 3);
}

KIT_CASE_WITHIN(CTR_02, "CTR-02", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CHANGES lists a departed node as LEFT beside all members") {
    uint64_t handle = track(CLM_CHANGES);
    STOP(handle, 2, 3);
}

KIT_CASE_WITHIN(CTR_03, "CTR-03", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a departed node is listed only once") {
    uint64_t handle = track(CLM_CHANGES);
    STOP(handle, 3, 3);
    kit_node(NODE_STOP, 2);
    expect(handle, (struct change){2, CLM_LEFT, 2, 1});
}

KIT_CASE_WITHIN(CTR_04, "CTR-04", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CHANGES_ONLY lists only the node that left or joined") {
    uint64_t handle = track(CLM_CHANGES_ONLY);
    STOP(handle, 3, 1);
    START(handle, 3, 1);
}

KIT_CASE_WITHIN(CTR_05, "CTR-05", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CURRENT with CHANGES_ONLY gives all members first, and then increments") {
    uint64_t handle = track(CLM_CURRENT | CLM_CHANGES_ONLY);
    clm_dispatch_until(handle, 1);
    KIT_EXPECT_EQ_I64(clm_seen.buffer.count, MEMBERS);
    KIT_EACH_NODE
        KIT_EXPECT_EQ_I64(clm_seen.buffer.items[node - 1].change, CLM_NO_CHANGE);
    STOP(handle, 3, 1);
}

KIT_CASE_WITHIN(CTR_06, "CTR-06", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CURRENT with CHANGES and an array fills it, and calls back only at a change") {
    meet_nodes();
    struct clm_buffer buffer = {0, MEMBERS + 5, kit_guarded((MEMBERS + 5) * sizeof(struct clm_item))};
    KIT_OK(CLM.ClusterTrack(own_handle(), CLM_CURRENT | CLM_CHANGES, &buffer));
    KIT_EXPECT_EQ_I64(buffer.count, MEMBERS);
    KIT_TRUE(!kit_poll_fd(clm_fd(own_handle()), 200), "no first callback");
    STOP(own_handle(), 3, 3);
}

KIT_CASE_WITHIN(CTR_08, "CTR-08", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CHANGES_ONLY replaces CHANGES") {
    uint64_t handle = track(CLM_CHANGES);
    STOP(handle, 3, 3);
    KIT_OK(CLM.ClusterTrack(handle, CLM_CHANGES_ONLY, NULL));
    START(handle, 3, 1);
}

KIT_CASE_WITHIN(CTR_09, "CTR-09", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CHANGES replaces CHANGES_ONLY") {
    uint64_t handle = track(CLM_CHANGES_ONLY);
    KIT_OK(CLM.ClusterTrack(handle, CLM_CHANGES, NULL));
    STOP(handle, 3, 3);
}

KIT_CASE_WITHIN(CTR_10, "CTR-10", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "CURRENT alone leaves tracking as it is") {
    uint64_t handle = track(CLM_CHANGES);
    clm_current(handle);
    STOP(handle, 3, 3);
}

KIT_CASE_WITHIN(CTR_12, "CTR-12", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "two handles get the same view, each in its own form") {
    uint64_t all = track(CLM_CHANGES), only = track(CLM_CHANGES_ONLY);
    STOP(all, 3, 3);
    uint64_t view = clm_seen.buffer.view;
    EXPECT_LEFT(only, 3, 1);
    KIT_EXPECT_EQ_I64(clm_seen.buffer.view, view);
}

KIT_CASE_WITHIN(CTR_13, "CTR-13", KIT_CLM | KIT_N, 900, "the view number rises with each of ten changes, alike on all nodes") {
    uint64_t handle = track(CLM_CHANGES_ONLY), view = clm_current(handle).view;
    for (int i = 0; i < 10; i++) {
        (void)(i % 2 == 0 ? STOP(handle, 3, 1) : START(handle, 3, 1));
        KIT_TRUE(clm_seen.buffer.view > view, "a view above %llu", (unsigned long long)view);
        view = clm_seen.buffer.view;
        expect_same_view(2 + i % 2);
    }
}

KIT_CASE_WITHIN(CTR_14, "CTR-14", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a node that joins later has a higher initial view") {
    uint64_t handle = track(CLM_CHANGES_ONLY), before = clm_self(handle).initial_view;
    for (int i = 0; i < 3; i++) {
        STOP(handle, 2 + i % 2, 1);
        uint64_t initial = START(handle, 2 + i % 2, 1).initial_view;
        KIT_TRUE(initial > before && initial <= clm_seen.buffer.view, "an initial view above %llu, not %llu", (unsigned long long)before, (unsigned long long)initial);
        before = initial;
    }
}

KIT_CASE_WITHIN(CTR_15, "CTR-15", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a node that comes back has the same name, and no earlier boot time") {
    uint64_t handle = track(CLM_CHANGES_ONLY);
    struct clm_node before = STOP(handle, 3, 1), after = START(handle, 3, 1);
    KIT_EXPECT_BYTES(after.name.value, after.name.length, before.name.value, before.name.length);
    KIT_TRUE(before.boot > 0 && after.boot >= before.boot - SA_TIME_ONE_SECOND && after.boot < kit_now(), "a boot time between the last one and now");
}

KIT_CASE_WITHIN(CTR_16, "CTR-16", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "two nodes that leave at once are each reported once") {
    uint64_t handle = track(CLM_CHANGES);
    kit_nodes_at_once((struct kit_node_order){NODE_STOP, 2}, (struct kit_node_order){NODE_STOP, 3});
    KIT_EXPECT_EQ_I64(follow_two(handle), 1);
}

KIT_CASE_WITHIN(CTR_17, "CTR-17", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a leave and a join at once end in the true membership") {
    uint64_t handle = track(CLM_CHANGES);
    STOP(handle, 3, 3);
    kit_nodes_at_once((struct kit_node_order){NODE_STOP, 2}, (struct kit_node_order){NODE_START, 3});
    KIT_EXPECT_EQ_I64(follow_two(handle), 2);
    expect_same_members(3);
}

KIT_LEFT_OUT(CTR_18, "CTR-18", KIT_CLM | KIT_N, "a changed name or address is reported as RECONFIGURED",
             "needs a vendor's own way to reconfigure a member; our hosts change these only by a restart");

static int slow_changes;

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_slow_track(const struct clm_buffer *buffer, uint32_t members, SaAisErrorT error) {
    (void)members;
    if (error != SA_AIS_OK)
        clm_seen.error = error;
    else
        slow_changes += buffer->count == 1;
}

KIT_CASE_WITHIN(CTR_19, "CTR-19", KIT_CLM | KIT_N | KIT_T, 3600, "a tracker that sleeps through 50 changes holds nobody up, and gets all of them or NO_RESOURCES") {
    uint64_t handle = track(CLM_CHANGES_ONLY), slow[2];
    for (int i = 0; i < 2; i++) {
        KIT_OK(CLM.Initialize(&slow[i], &(struct clm_callbacks){NULL, on_slow_track}, &(SaVersionT){'B', 1, 1}));
        KIT_OK(CLM.ClusterTrack(slow[i], CLM_CHANGES_ONLY, NULL));
    }
    for (int i = 0; i < 5000 && CLM.ClusterTrack(slow[1], CLM_CURRENT, NULL) == SA_AIS_OK; i++)
        continue; /* The second one begins with a long queue. */
    for (int i = 0; i < 25; i++) {
        STOP(handle, 3, 1);
        START(handle, 3, 1);
    }
    for (int i = 0; i < 2; i++) {
        slow_changes = 0;
        clm_seen.error = SA_AIS_OK;
        while (slow_changes < 50 && clm_seen.error == SA_AIS_OK && kit_poll_fd(clm_fd(slow[i]), 10000))
            KIT_OK(CLM.Dispatch(slow[i], SA_DISPATCH_ALL));
        KIT_TRUE(slow_changes == 50 || clm_seen.error == SA_AIS_ERR_NO_RESOURCES, "50 changes, not %d", slow_changes);
        KIT_OK(CLM.ClusterTrackStop(slow[i]));
        KIT_OK(CLM.ClusterTrack(slow[i], CLM_CURRENT | CLM_CHANGES_ONLY, NULL));
    }
}

static SaCkptCheckpointHandleT witness;

KIT_ROLE(clm_open_witness) {
    clm_load_checkpoints();
    witness = KIT_DS(.attributes.retentionDuration = 0).h;
    kit_write(witness, "", "in", 2, 0);
}

KIT_ROLE(clm_write_witness) {
    SaCkptIOVectorElementT element = kit_element("", "out", 3, 0);
    kit_answer = K.CheckpointWrite(witness, &element, 1, &(SaUint32T){0});
}

KIT_CASE_REMARKED(CTR_20, "CTR-20", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "the majority reports a node that is cut off as LEFT, once that is isolated",
                  "isolated: its processes are gone, or cannot write a synchronous checkpoint") {
    uint64_t handle = track(CLM_CHANGES);
    kit_on(3, "clm_open_witness");
    kit_node(NODE_CUT, 3);
    EXPECT_LEFT(handle, 3, 3);
    if (kit_ask(kit_agent(3), "clm_write_witness") == SA_AIS_OK)
        kit_fail("a node that is isolated before it is reported as LEFT", "it still acknowledges a write");
    kit_hang_up(3);
    expect_same_members(2);
}

KIT_CASE_WITHIN(CTR_21, "CTR-21", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a node that was cut off joins with a new initial view") {
    uint64_t handle = track(CLM_CHANGES);
    kit_node(NODE_CUT, 3);
    uint64_t before = EXPECT_LEFT(handle, 3, 3).initial_view;
    kit_node(NODE_HEAL, 3);
    kit_hang_up(3);
    uint64_t after = START(handle, 3, 3).initial_view;
    KIT_TRUE(after > before, "an initial view above %llu, not %llu", (unsigned long long)before, (unsigned long long)after);
}

KIT_CASE_WITHIN(CTR_22, "CTR-22", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a killed node is reported as LEFT, with the whole list") {
    uint64_t handle = track(CLM_CHANGES);
    kit_node(NODE_KILL, 3);
    EXPECT_LEFT(handle, 3, 3);
}

KIT_CASE_WITHIN(CTR_23, "CTR-23", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a copy made in the callback needs none of the library's memory") {
    uint64_t handle = track(CLM_CHANGES);
    struct clm_node before = record_of(ids[3]), copy = STOP(handle, 3, 3);
    KIT_OK(CLM.Finalize(handle));
    before.member = 0;
    copy.member = 0;
    for (int field = 0; field < FIELDS; field++)
        KIT_TRUE(field_of(&copy, field) == field_of(&before, field), "the copy has the %s that the node had as a member", fields[field]);
}

KIT_LEFT_OUT(CTR_24, "CTR-24", KIT_CLM | KIT_N, "100 nodes that join are all reported",
             "the kit controls three nodes");

KIT_CASE_WITHIN(CTS_05, "CTS-05", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "TrackStop removes a pending track callback") {
    uint64_t handle = track(CLM_CHANGES);
    kit_node(NODE_STOP, 3);
    KIT_TRUE(kit_poll_fd(clm_fd(handle), KIT_NODE_WAIT_MS), "a pending callback");
    KIT_OK(CLM.ClusterTrackStop(handle));
    KIT_OK(CLM.Dispatch(handle, SA_DISPATCH_ALL));
    KIT_TRUE(clm_seen.tracks == 0, "no track callback after TrackStop");
}

KIT_CASE_WITHIN(CNG_02, "CNG-02", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "every node gives the same record of each member") {
    meet_nodes();
    for (int member = 1; member <= KIT_NODES; member++) {
        struct clm_node record = record_of(ids[member]);
        KIT_EXPECT_EQ_I64(record.id, ids[member]);
        KIT_EACH_NODE
            for (int field = 0; field < FIELDS; field++)
                if (kit_on(node, "clm_field %u %d", ids[member], field) != field_of(&record, field))
                    kit_fail("the same record on every node", "nodes 1 and %d differ in the %s of node %d", node, fields[field], member);
    }
}

KIT_CASE_WITHIN(CNG_04, "CNG-04", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a node that has left is unknown, or no member") {
    uint64_t handle = track(CLM_CHANGES);
    struct clm_node node = STOP(handle, 3, 3);
    if (KIT_EXPECT_ANY(CLM.ClusterNodeGet(handle, ids[3], SA_TIME_MAX, &node), SA_AIS_OK, SA_AIS_ERR_NOT_EXIST, SA_AIS_ERR_INVALID_PARAM) == SA_AIS_OK)
        KIT_GIVEN("CNG-03", KIT_TRUE(node.member == 0, "a record whose member is false, not %d", node.member));
}

static uint64_t lock_tracked(void) {
    meet_nodes();
    uint64_t handle = clm_initialize_4();
    KIT_OK(CLM.ClusterTrack_4(handle, CLM_CHANGES_ONLY, NULL));
    kit_node(NODE_LOCK, 3);
    return handle;
}

KIT_CASE_WITHIN(CV4_07, "CV4-07", KIT_CLM | KIT_N | KIT_B2 | KIT_OF_OPENSAF, KIT_NODES_SECONDS, "a lock that nobody tracks in steps is one COMPLETED with LEFT") {
    struct clm_node node = EXPECT_LEFT(lock_tracked(), 3, 1);
    KIT_EXPECT_EQ_I64(clm_seen.step, CLM_COMPLETED);
    KIT_EXPECT_EQ_I64(clm_seen.invocation, 0);
    KIT_EXPECT_BYTES(clm_seen.cause.value, clm_seen.cause.length, node.name.value, node.name.length);
}

KIT_LEFT_OUT(CV4_08, "CV4-08", KIT_CLM | KIT_N | KIT_B2, "a lock waits for the answer to START",
             "needs the administrative operations of the information model; our hosts ask no program before they leave");

KIT_LEFT_OUT(CV4_09, "CV4-09", KIT_CLM | KIT_N | KIT_B2, "REJECTED keeps the node; ERROR and silence do not",
             "needs the START step of an administrative lock, as CV4-08 does");

KIT_LEFT_OUT(CV4_10, "CV4-10", KIT_CLM | KIT_N | KIT_B2, "an administrative shutdown is reported as SHUTDOWN",
             "needs the administrative operations of the information model; a stopped host is reported as LEFT");

KIT_CASE_WITHIN(CV4_11, "CV4-11", KIT_CLM | KIT_N | KIT_B2 | KIT_OF_OPENSAF, KIT_NODES_SECONDS, "an unlocked node joins with a new initial view") {
    uint64_t handle = lock_tracked(), before = EXPECT_LEFT(handle, 3, 1).initial_view;
    kit_node(NODE_UNLOCK, 3);
    KIT_TRUE(EXPECT_JOINED(handle, 3, 1).initial_view > before, "a higher initial view");
}

KIT_LEFT_OUT(CV4_12, "CV4-12", KIT_CLM | KIT_N | KIT_B2, "a second lock or unlock answers NO_OP",
             "the code comes from the information model service, not from libSaClm");
