/* Membership while the program's own node is out of the cluster. */
#include "membership.h"
#include "nodes.h"

static uint64_t handle;
static uint32_t self;
static bool is_b4;

/* MAJOR-VERSION */
KIT_ROLE(local_track) {
    is_b4 = kit_number(argv[0]) == 4;
    self = clm_self(clm_initialize_deaf()).id;
    handle = is_b4 ? clm_initialize_4() : clm_initialize();
    KIT_OK(is_b4 ? CLM.ClusterTrack_4(handle, CLM_CHANGES_ONLY, NULL) : CLM.ClusterTrack(handle, CLM_CHANGES_ONLY, NULL));
}

static SaAisErrorT get_self(void) {
    return is_b4 ? CLM.ClusterNodeGet_4(handle, CLM_LOCAL_NODE, KIT_OPEN_TIMEOUT, &(struct clm_node_4){0})
                 : CLM.ClusterNodeGet(handle, CLM_LOCAL_NODE, KIT_OPEN_TIMEOUT, &(struct clm_node){0});
}

static void expect_own(int change) {
    struct clm_item item = clm_next_change(handle);
    KIT_EXPECT_EQ_I64(clm_seen.buffer.count, 1);
    KIT_EXPECT_EQ_I64(item.node.id, self);
    KIT_EXPECT_EQ_I64(item.change, change);
    KIT_EXPECT_EQ_I64(item.node.member, change == CLM_JOINED);
}

KIT_ROLE(local_expect_out) {
    expect_own(CLM_LEFT);
    KIT_OK(is_b4 ? CLM.ClusterTrack_4(handle, CLM_CURRENT, NULL) : CLM.ClusterTrack(handle, CLM_CURRENT, NULL));
    expect_own(CLM_LEFT);
    KIT_EXPECT_RAW(get_self(), is_b4 ? SA_AIS_ERR_UNAVAILABLE : SA_AIS_ERR_TRY_AGAIN);
}

KIT_ROLE(local_expect_back) {
    expect_own(CLM_JOINED);
    KIT_OK(get_self());
}

KIT_ROLE(local_stop) {
    KIT_OK(CLM.ClusterTrackStop(handle));
}

KIT_ROLE(local_expect_restart) {
    KIT_TRUE(kit_poll_fd(clm_fd(handle), KIT_NODE_WAIT_MS), "a readable selection object");
    if (KIT_EXPECT_ANY(CLM.Dispatch(handle, SA_DISPATCH_ALL), SA_AIS_OK, SA_AIS_ERR_BAD_HANDLE) == SA_AIS_OK)
        KIT_TRUE(KIT_WAIT(get_self() == SA_AIS_OK, 20000), "a handle that works again");
}

KIT_ROLE(local_expect_no_service) {
    KIT_EXPECT_RAW(CLM.Initialize(&handle, NULL, &(SaVersionT){'B', 1, 1}), SA_AIS_ERR_TRY_AGAIN);
}

static void lock_under(int major) {
    kit_on(3, "local_track %d", major);
    kit_node(NODE_LOCK, 3);
    kit_on(3, "local_expect_out");
}

KIT_CASE_WITHIN(CIN_09, "CIN-09", KIT_CLM | KIT_N | KIT_OWN, KIT_NODES_SECONDS, "without a service Initialize answers TRY_AGAIN") {
    clm_initialize();
    kit_node(NODE_STOP, 3);
    kit_on(3, "local_expect_no_service");
}

KIT_LEFT_OUT(CIN_10, "CIN-10", KIT_CLM | KIT_N, "Initialize on an unconfigured node answers UNAVAILABLE",
             "needs a node that the information model lacks; ours is a relay that is no member, and the kit controls only members");

KIT_CASE_WITHIN(CDI_10, "CDI-10", KIT_CLM | KIT_N | KIT_OWN, KIT_NODES_SECONDS, "a restart of the service wakes a tracker, whose handle then works or is BAD_HANDLE") {
    kit_on(3, "local_track %d", kit_is_so3() ? 1 : 4);
    kit_node(NODE_CRASH, 3);
    kit_node(NODE_START, 3);
    if (kit_ends_on(3, 0))
        kit_not_applicable("node_kill ends the programs of the node too");
    kit_on(3, "local_expect_restart");
}

KIT_CASE_WITHIN(CV4_13, "CV4-13", KIT_CLM | KIT_N | KIT_B2, KIT_NODES_SECONDS, "on a locked node only that node is reported, as LEFT, and NodeGet answers UNAVAILABLE") {
    lock_under(4);
    kit_on(3, "local_stop");
}

KIT_CASE_WITHIN(CV4_14, "CV4-14", KIT_CLM | KIT_N | KIT_B2 | KIT_OF_OPENSAF, KIT_NODES_SECONDS, "after the unlock the old handle gets JOINED and works") {
    lock_under(4);
    kit_node(NODE_UNLOCK, 3);
    kit_on(3, "local_expect_back");
}

KIT_CASE_WITHIN(CV4_15, "CV4-15", KIT_CLM | KIT_N, KIT_NODES_SECONDS, "a B.1 client on a locked node sees no code or value of a later version") {
    lock_under(1);
    kit_on(3, "local_stop");
}
