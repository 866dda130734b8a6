/* A node that leaves the membership, and partitions (MEM-01 to MEM-11). MEM-08 is with the other cases on retention in cases_nodes.c. */
#include <stdlib.h>

#include "replicas.h"

/* With CKPT_KIT_REMOTE the programs' nodes are no members, and so cannot leave. */
static bool knows_unavailable(void) {
    return kit_b2_rules() && getenv("CKPT_KIT_REMOTE") == NULL;
}

static void open_as_b2(void) {
    if (!knows_unavailable())
        kit_not_applicable("no UNAVAILABLE in profile openais, or with CKPT_KIT_REMOTE");
    open_everywhere(KIT_SYNC);
}

/* Returns when node 3 has noticed it. */
static void lock_3(void) {
    kit_node(NODE_LOCK, 3);
    int64_t seen = 0;
    if (!KIT_WAIT((seen = kit_on(3, "get")) == SA_AIS_ERR_UNAVAILABLE, 10000))
        KIT_PRECONDITION("MEM-02", kit_fail("UNAVAILABLE", "a read on a node that has left: %s", told(seen)));
}

NODE_CASE_REMARKED(MEM_01, "MEM-01", KIT_B2 | KIT_OF_OPENSAF, "Initialize of a B.2 client on a node that is no member: UNAVAILABLE",
                   "or TRY_AGAIN, since node_lock may stop the node's service, as ours does") {
    open_as_b2();
    kit_node(NODE_LOCK, 3);
    SaAisErrorT code = SA_AIS_OK;
    (void)KIT_WAIT((code = try_initialize(3)) != SA_AIS_OK, 2000);
    KIT_EXPECT_ANY_RAW(code, SA_AIS_ERR_UNAVAILABLE, SA_AIS_ERR_TRY_AGAIN);
}

NODE_CASE(MEM_02, "MEM-02", KIT_B2 | KIT_OF_OPENSAF, "when the node leaves the cluster every function answers UNAVAILABLE, and Finalize OK") {
    open_as_b2();
    lock_3();
    kit_on(3, "expect_all_unavailable");
    kit_on(3, "finalize");
}

NODE_CASE(MEM_03, "MEM-03", KIT_B2 | KIT_OF_OPENSAF, "when it has come back, handles from before answer UNAVAILABLE, and Finalize OK") {
    open_as_b2();
    lock_3();
    kit_node(NODE_UNLOCK, 3);
    kit_sleep_ms(500);
    KIT_EXPECT_CODE((SaAisErrorT)kit_on(3, "set %d", FIRST_VALUE), SA_AIS_ERR_UNAVAILABLE);
    kit_on(3, "finalize");
}

NODE_CASE(MEM_04, "MEM-04", 0, "when it has come back, a new Initialize is OK and finds the data of those that stayed") {
    open_everywhere(KIT_SYNC);
    kit_node(NODE_LOCK, 3);
    write_on(1, 100);
    kit_node(NODE_UNLOCK, 3);
    initialize_on(3);
    EXPECT_ON(3, "reopen", SA_AIS_OK);
    expect_writes(3);
}

NODE_CASE(MEM_05, "MEM-05", KIT_B2 | KIT_OWN, "BLOCKING and poll wake for B.2 clients with UNAVAILABLE; a B.1 client stays in BLOCKING until Finalize") {
    open_as_b2();
    kit_on(3, "begin_dispatching");
    lock_3();
    kit_on(3, "expect_woken");
}

NODE_CASE(MEM_06, "MEM-06", 0, "a B.1 client is never told UNAVAILABLE") {
    kit_on(3, "limit 200");
    create_on_2(KIT_SYNC);
    kit_on(3, "become_b1");
    kit_node(NODE_LOCK, 3);
    for (int64_t until = kit_mono() + 2 * SA_TIME_ONE_SECOND; kit_mono() < until; kit_sleep_ms(20))
        KIT_TRUE(kit_on(3, "get") != SA_AIS_ERR_UNAVAILABLE && kit_on(3, "put 0") != SA_AIS_ERR_UNAVAILABLE, "no UNAVAILABLE for a read or a write");
}

NODE_CASE(MEM_07, "MEM-07", KIT_B2 | KIT_OWN, "a pending OpenAsync ends in no callback of success with a dead handle") {
    open_as_b2();
    kit_on(3, "leave_open_pending");
    lock_3();
    kit_on(3, "expect_no_success");
}

/* Node 1 and the other write while that one is cut off. Returns how many writes node 1 has acknowledged since the cut took effect. */
static int write_through_cut(int other) {
    start_writer(1);
    start_writer(other);
    kit_node(NODE_CUT, other);
    kit_sleep_ms(1000);
    int here = acknowledged_on(1), there = acknowledged_on(other);
    if (other == 3)
        await_writer(1);
    else
        (void)KIT_WAIT(acknowledged_on(1) > here || acknowledged_on(other) > there, FAILOVER_MS / 3);
    /* The second side may need a little longer to decide that it is alone. */
    kit_sleep_ms(3000);
    return acknowledged_on(1) - here;
}

/* A program that is cut off may still reach the other side's service, so only an acknowledged write that node 1 lacks is proof. */
static void expect_one_side(int other) {
    int here = write_through_cut(other);
    end_writers();
    int missing = here > 0 ? compare_writes(1).lost_of[other] : 0;
    if (missing > 0)
        kit_fail("at most one side acknowledges writes", "split brain: both sides acknowledged writes, %d on node 1, which lacks %d of node %d",
                 here, missing, other);
    kit_hang_up(other);
}

NODE_CASE(MEM_09, "MEM-09", KIT_OWN, "split 2 to 1: the majority goes on, and no acknowledged write diverges") {
    kit_on(3, "limit 500");
    open_everywhere(KIT_SYNC);
    expect_one_side(3);
}

NODE_CASE(MEM_10, "MEM-10", KIT_OWN, "after the heal no acknowledged write is lost, and old B.2 handles of the minority are dead") {
    kit_on(3, "limit 500");
    open_everywhere(KIT_SYNC);
    write_through_cut(3);
    end_writers();
    kit_node(NODE_HEAL, 3);
    kit_node(NODE_START, 3);
    int64_t old = kit_ask(kit_agent(3), "get");
    open_anew(3, SA_AIS_OK);
    int64_t value = FIRST_VALUE, code = 0, seen = 0;
    bool has_merged = KIT_WAIT((code = kit_on(1, "set %d", (int)++value)) == SA_AIS_OK && (seen = kit_on(3, "get")) == value, FAILOVER_MS / 3);
    expect_everywhere();
    if (!has_merged)
        kit_fail("node 3 reads what node 1 writes", "the write: %s; the read: %s", told(code), seen >= FIRST_VALUE ? "an old value" : told(seen));
    if (knows_unavailable() && old >= FIRST_VALUE)
        kit_fail("a dead handle on the node that was cut off", "a read through it answers OK");
}

NODE_CASE(MEM_11, "MEM-11", KIT_OWN, "split 1 to 1: at most one side acknowledges") {
    KIT_EACH_NODE
        kit_on(node, "limit 500");
    open_everywhere(KIT_SYNC);
    kit_node(NODE_STOP, 3);
    expect_one_side(2);
}
