/* Checkpoints on three nodes: stalls, switches of the active replica, and the death of its node. The roles are in roles_replicas.c. */
#include <stdlib.h>

#include "replicas.h"

/* The code of the role that was begun on node 2. A library that knows no limit would hold the case up until its deadline. */
static SaAisErrorT end_within(int ms) {
    if (!kit_ends_on(2, ms * kit_patience()))
        kit_fail("a call that ends at its timeout", "no answer for %d ms", ms * kit_patience());
    return (SaAisErrorT)kit_end_on(2);
}

static void expect_timeout(const char *role) {
    int64_t begun = kit_mono();
    kit_begin_on(2, "%s 500", role);
    SaAisErrorT code = end_within(1500);
    if (code == SA_AIS_OK && strcmp(role, "try_synchronize") == 0)
        kit_blocked("SYN-14", "Synchronize does not wait for the paused replica");
    KIT_EXPECT_CODE(code, SA_AIS_ERR_TIMEOUT);
    long took = KIT_MS(kit_mono() - begun);
    KIT_TRUE(took >= 490, "TIMEOUT after about 500 ms, not %ld", took);
}

static void expect_wait_for(int paused, const char *role) {
    kit_begin_on(2, "%s never", role);
    if (kit_ends_on(2, 800))
        kit_fail("no answer during the pause", "%s", kit_code_name((SaAisErrorT)kit_end_on(2)));
    kit_node(NODE_RESUME, paused);
    KIT_EXPECT_CODE((SaAisErrorT)kit_end_on(2), SA_AIS_OK);
}

static void write_behind_pause(void) {
    if (getenv("CKPT_KIT_REMOTE") != NULL)
        kit_not_applicable("CKPT_KIT_REMOTE: a program without a replica of its own has no write that is ahead of a paused replica");
    open_everywhere(SWITCHED);
    kit_node(NODE_PAUSE, 3);
    kit_begin_on(2, "set %d", FIRST_VALUE + 1);
    if (!kit_ends_on(2, 500 * kit_patience()) && !kit_is_ours())
        kit_not_applicable("even an asynchronous write waits for the paused node, so Synchronize has nothing to wait for");
    KIT_EXPECT_CODE((SaAisErrorT)kit_end_on(2), SA_AIS_OK);
}

KIT_CASE_WITHIN(OPN_31, "OPN-31", KIT_N | KIT_T, KIT_NODES_SECONDS, "Open answers TIMEOUT near its timeout while the service stalls, and works later") {
    initialize_everywhere(KIT_SYNC);
    kit_node(NODE_PAUSE, 2);
    expect_timeout("try_open");
    kit_node(NODE_RESUME, 2);
    EXPECT_ON(2, "try_open 10000", SA_AIS_OK);
}

KIT_CASE_REMARKED(OPN_45, "OPN-45", KIT_N | KIT_T, KIT_NODES_SECONDS, "Open with SA_TIME_MAX waits as long as the service stalls, beyond the default limit",
                  "a pause of 0.8 s; only our library lets the kit lower the limit to 0.5 s") {
    kit_on(2, "limit 500");
    initialize_everywhere(KIT_SYNC);
    kit_node(NODE_PAUSE, 2);
    expect_wait_for(2, "try_open");
}

KIT_CASE_WITHIN(OPN_46, "OPN-46", KIT_N | KIT_T | KIT_OWN | KIT_NOT_IN_OPENSAF | KIT_NOT_IN_OPENAIS, KIT_NODES_SECONDS, "an Open that timed out leaves no reference behind") {
    initialize_everywhere(KIT_SYNC);
    kit_node(NODE_PAUSE, 2);
    for (int i = 0; i < 20; i++) {
        kit_begin_on(2, "try_open 1");
        KIT_GIVEN("OPN-31", KIT_EXPECT_CODE(end_within(1500), SA_AIS_ERR_TIMEOUT));
    }
    kit_node(NODE_RESUME, 2);
    EXPECT_ON(2, "try_open never", SA_AIS_OK);
    kit_on(2, "close 0");
    kit_on(1, "expect_absent");
}

KIT_CASE_WITHIN(OPA_10, "OPA-10", KIT_N | KIT_T | KIT_OWN, KIT_NODES_SECONDS, "while the service stalls past the limit the callback tells TIMEOUT or TRY_AGAIN") {
    kit_on(2, "limit 500");
    initialize_everywhere(KIT_SYNC);
    kit_node(NODE_PAUSE, 2);
    kit_begin_on(2, "open_async");
    KIT_EXPECT_ANY_RAW(end_within(15000), SA_AIS_ERR_TIMEOUT, SA_AIS_ERR_TRY_AGAIN);
}

KIT_CASE_WITHIN(ACT_11, "ACT-11", KIT_N, KIT_NODES_SECONDS, "set on one node, the active replica serves another node at once") {
    open_everywhere(SWITCHED);
    write_on(3, 1);
    expect_everywhere();
}

KIT_CASE_WITHIN(ACT_12, "ACT-12", KIT_N, KIT_NODES_SECONDS, "after a switch without Synchronize all data is there on both nodes") {
    open_everywhere(SWITCHED);
    KIT_PRECONDITION("ACT-11", write_on(2, 1));
    kit_on(3, "activate");
    expect_everywhere();
}

KIT_CASE_WITHIN(ACT_13, "ACT-13", KIT_N, KIT_NODES_SECONDS, "a switch after 1000 writes loses and tears nothing and keeps their order") {
    open_everywhere(SWITCHED);
    KIT_PRECONDITION("ACT-11", write_on(2, 1000));
    kit_on(3, "activate");
    KIT_GIVEN("ACT-12", expect_everywhere());
}

KIT_CASE_WITHIN(ACT_14, "ACT-14", KIT_N | KIT_OWN, KIT_NODES_SECONDS, "set on two nodes at once: both OK, exactly one active, no NOT_EXIST afterwards") {
    open_everywhere(SWITCHED);
    for (int i = 0; i < 100; i++) {
        kit_begin_on(2, "activate");
        kit_on(3, "activate");
        kit_end_on(2);
        write_on(2, 1);
        write_on(3, 1);
        expect_everywhere();
    }
}

KIT_CASE_WITHIN(ACT_15, "ACT-15", KIT_N | KIT_T, KIT_NODES_SECONDS, "the active replica stays when the openers of its node have closed") {
    open_everywhere(SWITCHED);
    kit_on(2, "close 200");
    kit_sleep_ms(1000);
    write_on(3, 5);
    expect_writes(1);
}

KIT_CASE_WITHIN(ACT_16, "ACT-16", KIT_N, KIT_NODES_SECONDS, "a writer during a switch is held up or told TRY_AGAIN; nothing is lost, order is kept") {
    open_everywhere(SWITCHED);
    start_writer(3);
    for (int i = 0; i < 6; i++) {
        await_writer(3);
        kit_on(i % 2 + 1, "activate");
    }
    end_writers();
    expect_only_transient(3);
    expect_everywhere();
}

KIT_CASE_WITHIN(STA_08, "STA-08", KIT_N, KIT_NODES_SECONDS, "every node shows the same counts after synchronous writes") {
    open_everywhere(KIT_SYNC);
    KIT_PRECONDITION("NOD-02", write_on(3, 10));
    int64_t used = kit_on(3, "status 3");
    KIT_TRUE(used > 0, "some memory used");
    KIT_EACH_NODE
        KIT_EXPECT_EQ_I64(kit_on(node, "status 3"), used);
}

KIT_CASE_WITHIN(EXP_12, "EXP-12", KIT_N | KIT_T, KIT_NODES_SECONDS, "a section expires at its time though the node of the active replica died before") {
    open_everywhere(KIT_SYNC);
    SaTimeT time = kit_now() + 5 * SA_TIME_ONE_SECOND;
    kit_on(2, "create brief %lld", (long long)time);
    kit_sleep_ms(3000); /* A timer that began anew at the failover would be this late. */
    kit_node(NODE_KILL, 2);
    await_service(1);
    SaTimeT due = kit_now() > time ? kit_now() : time;
    if (!KIT_WAIT(!kit_on(1, "try_read brief"), 10000))
        kit_fail("a section that expires", "it is still there %ld s after its time", KIT_MS(kit_now() - time) / 1000);
    KIT_TRUE(kit_now() >= time && KIT_MS(kit_now() - due) < 2000L * kit_patience(), "expiry at its time, not %ld ms later", KIT_MS(kit_now() - time));
    KIT_EXPECT_EQ_I64(kit_on(3, "try_read brief"), false);
}

KIT_CASE_WITHIN(EXP_13, "EXP-13", KIT_N | KIT_T | KIT_OWN, KIT_NODES_SECONDS, "a write that races with an expiry gets OK or NOT_EXIST, and all nodes agree") {
    open_everywhere(KIT_SYNC);
    for (int i = 0; i < 10; i++) {
        kit_on(2, "create brief %lld", (long long)(kit_now() + SA_TIME_ONE_SECOND / 5));
        KIT_TRUE(KIT_WAIT(!kit_on(3, "try_write brief"), 10000), "the section expires");
        KIT_EACH_NODE
            KIT_EXPECT_EQ_I64(kit_on(node, "try_read brief"), false);
    }
}

KIT_CASE_WITHIN(ITR_21, "ITR-21", KIT_N, KIT_NODES_SECONDS, "when the node of the active replica dies, an iteration goes on or answers NOT_EXIST") {
    open_everywhere(SWITCHED);
    KIT_PRECONDITION("ACT-11", kit_on(1, "begin_iteration"));
    kit_node(NODE_KILL, 2);
    kit_on(1, "end_iteration");
}

KIT_CASE_WITHIN(SYN_11, "SYN-11", KIT_N, KIT_NODES_SECONDS, "what was written before a Synchronize is not lost with the active node") {
    open_everywhere(SWITCHED);
    KIT_PRECONDITION("ACT-11", write_on(2, 1000));
    EXPECT_ON(2, "try_synchronize 10000", SA_AIS_OK);
    kit_node(NODE_KILL, 2);
    kit_on(3, "activate");
    expect_writes(3);
}

KIT_CASE_REMARKED(SYN_12, "SYN-12", KIT_N | KIT_T, KIT_NODES_SECONDS, "Synchronize over a slow link ends at its timeout and succeeds later",
                  "a paused replica stands for the slow link") {
    write_behind_pause();
    expect_timeout("try_synchronize");
    kit_node(NODE_RESUME, 3);
    EXPECT_ON(2, "try_synchronize 10000", SA_AIS_OK);
}

KIT_CASE_WITHIN(SYN_13, "SYN-13", KIT_N, KIT_NODES_SECONDS, "Synchronize returns although others write without end") {
    open_everywhere(SWITCHED);
    start_writer(3);
    for (int i = 0; i < 10; i++) {
        await_writer(3);
        EXPECT_ON(1, "try_synchronize 10000", SA_AIS_OK);
    }
    end_writers();
    expect_only_transient(3);
    expect_everywhere();
}

KIT_CASE_WITHIN(SYN_14, "SYN-14", KIT_N, KIT_NODES_SECONDS, "Synchronize is not OK before a paused replica has acknowledged or left") {
    write_behind_pause();
    expect_wait_for(3, "try_synchronize");
}

KIT_CASE_REMARKED(SYN_15, "SYN-15", KIT_N | KIT_T, KIT_NODES_SECONDS, "Synchronize with SA_TIME_MAX knows no default limit",
                  "as OPN-45, with a paused replica") {
    kit_on(2, "limit 500");
    write_behind_pause();
    KIT_GIVEN("SYN-14", expect_wait_for(3, "try_synchronize"));
}

KIT_CASE_REMARKED(TRK_08, "TRK-08", KIT_N | KIT_B2 | KIT_OF_OPENSAF, KIT_NODES_SECONDS, "a tracker on a node without replica is told too",
                  "the service decides where the replicas are; ours has one on every host") {
    initialize_everywhere(KIT_ASYNC);
    KIT_PRECONDITION("NOD-01", EXPECT_ON(2, "try_open never", SA_AIS_OK));
    kit_on(3, "track");
    kit_on(2, "create new");
    kit_on(3, "expect_tracked new");
    KIT_EXPECT_EQ_I64(kit_on(2, "try_write new"), true);
    kit_on(3, "expect_tracked new");
}

KIT_CASE_WITHIN(TRK_09, "TRK-09", KIT_N | KIT_B2 | KIT_OF_OPENSAF, KIT_NODES_SECONDS, "tracking goes on after the active node failed") {
    open_everywhere(KIT_SYNC);
    KIT_PRECONDITION("TRK-08", kit_on(3, "track"));
    kit_node(NODE_KILL, 2);
    kit_on(1, "create new");
    kit_on(3, "expect_tracked new");
}
