/* Replication, and the loss of a node (ais-ckpt 5.12). The kit cannot know where a service keeps an active replica or a coordinator of its own
 * choice, so the cases kill node 2, which has created the checkpoint. */
#include <stdlib.h>

#include "replicas.h"

#define CREATOR "the creator's node is killed"

enum { RETENTION_MS = 2000 };

static void read_after_write(unsigned kind) {
    open_everywhere(kind);
    int64_t until = kit_mono() + 5 * SA_TIME_ONE_SECOND;
    for (int round = 1; round <= 10000 && kit_mono() < until; round++) {
        KIT_EXPECT_CODE((SaAisErrorT)kit_on(round % KIT_NODES + 1, "set %d", FIRST_VALUE + round), SA_AIS_OK);
        for (int i = 1; i < KIT_NODES; i++) {
            int node = (round + i) % KIT_NODES + 1;
            int64_t value = 0;
            (void)KIT_WAIT(!is_transient(value = kit_on(node, "get")), 10000);
            if (value < FIRST_VALUE)
                kit_fail("OK", "a read on node %d: %s", node, told(value));
            if (value != FIRST_VALUE + round)
                kit_fail("the newest write", "stale read: node %d reads write %d after write %d was acknowledged", node, (int)value - FIRST_VALUE, round);
        }
    }
}

static void kill_under_load(unsigned kind) {
    open_everywhere(kind);
    start_writer(2);
    if ((kind & KIT_SYNC) != 0)
        start_writer(3);
    kit_sleep_ms(200);
    kit_node(NODE_KILL, 2);
    if (is_switched(kind))
        kit_on(1, "activate");
    await_service(1);
    end_writers();
}

static void expect_no_loss(unsigned kind) {
    kill_under_load(kind);
    expect_writes(1);
    expect_writes(3);
    expect_only_transient(1);
    expect_only_transient(3);
}

static void expect_prefix(int node) {
    struct verdict verdict = compare_writes(node);
    if (verdict.overtaken > 0)
        kit_fail("only a writer's newest writes are lost", "%d acknowledged writes are lost, though later ones of that writer are there", verdict.overtaken);
}

static void open_others(int node, int count, int retention_ms) {
    KIT_EXPECT_CODE((SaAisErrorT)kit_on(node, "open_others 0 %d %d 2", count, retention_ms), SA_AIS_OK);
}

/* An open starts the retention anew, so each of PROBES equal checkpoints is opened only once, at times that double. */
static void expect_expiry(int64_t due) {
    for (int i = 0; i < PROBES; i++) {
        int64_t ms = KIT_MS(due - kit_mono()) + (i == 0 ? -RETENTION_MS / 2 : 250 << i);
        kit_sleep_ms(ms > 0 ? (int)ms : 0);
        if (kit_on(1, "probe %d", i))
            continue;
        if (kit_mono() < due)
            kit_fail("a checkpoint that stays for its retention", "it is deleted %ld ms early", KIT_MS(due - kit_mono()));
        return;
    }
    kit_fail("a checkpoint that is deleted", "it can still be opened %ld s later", KIT_MS(kit_mono() - due) / 1000);
}

static int64_t retention_from_now(void) {
    return kit_mono() + RETENTION_MS * SA_TIME_ONE_MILLISECOND;
}

NODE_CASE(NOD_01, "NOD-01", 0, "created on one node, opened on another: sections and data are there") {
    create_on_2(KIT_SYNC);
    write_on(2, 100);
    EXPECT_ON(3, "reopen", SA_AIS_OK);
    expect_writes(3);
}

NODE_CASE_REMARKED(NOD_02, "NOD-02", 0, "sync: what one node has written the others read at once", "10 000 rounds, or as many as take 5 s") {
    read_after_write(KIT_SYNC);
}

NODE_CASE_REMARKED(NOD_03, "NOD-03", 0, "async: what one node has written the others read at once", "as NOD-02") {
    read_after_write(KIT_ASYNC);
}

NODE_CASE(NOD_04, "NOD-04", 0, "sync, not collocated: the creator's node is killed under load, and no acknowledged write is lost") {
    expect_no_loss(KIT_SYNC);
}

NODE_CASE(NOD_05, "NOD-05", 0, "sync collocated: the creator's node is killed under load, and no acknowledged write is lost") {
    expect_no_loss(KIT_SYNC | KIT_COLLOC);
}

NODE_CASE_REMARKED(NOD_06, "NOD-06", 0, "async, not collocated: the active node is killed; the service goes on, and only the newest writes are lost", CREATOR) {
    kill_under_load(KIT_ASYNC);
    expect_prefix(1);
}

NODE_CASE(NOD_07, "NOD-07", 0, "async collocated: the active node is killed; NOT_EXIST until ActiveReplicaSet, then only the newest writes are lost") {
    open_everywhere(SWITCHED);
    start_writer(2);
    kit_node(NODE_KILL, 2);
    end_writers();
    int64_t seen = 0;
    (void)KIT_WAIT((seen = kit_on(3, "get")) != FIRST_VALUE, 10000);
    (void)KIT_WAIT(!is_transient(seen = kit_on(3, "get")), FAILOVER_MS);
    if (seen != SA_AIS_ERR_NOT_EXIST)
        kit_fail("NOT_EXIST without an active replica", "a read: %s", told(seen));
    kit_on(3, "activate");
    expect_prefix(3);
}

NODE_CASE(NOD_08, "NOD-08", 0, "collocated: the node of the only opener dies, and the checkpoint is gone") {
    if (getenv("CKPT_KIT_REMOTE") != NULL)
        kit_not_applicable("CKPT_KIT_REMOTE: a program has no replica on its own node");
    initialize_everywhere(KIT_SYNC | KIT_COLLOC);
    KIT_PRECONDITION("OPN-01", open_others(2, PROBES, FAILOVER_MS));
    int64_t due = kit_mono();
    kit_node(NODE_KILL, 2);
    kit_sleep_ms(1000);
    expect_expiry(due);
}

NODE_CASE(NOD_09, "NOD-09", KIT_OWN, "not collocated, opened on one node that dies: opened elsewhere within its retention it has its data") {
    create_on_2(KIT_SYNC);
    KIT_PRECONDITION("NOD-01", write_on(2, 100));
    kit_node(NODE_KILL, 2);
    EXPECT_ON(1, "reopen", SA_AIS_OK);
    expect_writes(1);
}

static void create_bulk(int sections) {
    KIT_EACH_NODE
        kit_on(node, "size 200000");
    create_on_2(KIT_SYNC | KIT_COLLOC);
    KIT_PRECONDITION("SEC-01", kit_on(2, "bulk %d", sections));
}

NODE_CASE(NOD_10, "NOD-10", 0, "a node that opens 100 MB late gets a complete replica, which outlives the first") {
    create_bulk(500);
    EXPECT_ON(3, "reopen", SA_AIS_OK);
    kit_node(NODE_KILL, 2);
    kit_on(3, "bulk 500 compare");
    /* A service may answer nobody while it copies all this to the restarted node, and the runner would take it for dead. */
    kit_on(3, "unlink");
    kit_on(3, "finalize");
}

NODE_CASE_REMARKED(NOD_11, "NOD-11", 0, "writes while a node joins and its replica is filled are not lost there", "20 MB; a write that is applied twice does not show") {
    create_bulk(100);
    kit_node(NODE_STOP, 3);
    start_writer(2);
    kit_node(NODE_START, 3);
    open_anew(3, SA_AIS_OK);
    await_writer(2);
    end_writers();
    expect_writes(3);
}

/* Writes on node 2 while node 3 is paused, and returns whether the answer has come by then. */
static bool set_behind_pause(void) {
    open_everywhere(KIT_SYNC | KIT_COLLOC);
    KIT_PRECONDITION("NOD-02", KIT_EXPECT_EQ_I64(kit_on(3, "get"), FIRST_VALUE));
    kit_node(NODE_PAUSE, 3);
    kit_begin_on(2, "set %d", FIRST_VALUE + 1);
    return kit_ends_on(2, FAILOVER_MS / 3);
}

NODE_CASE(NOD_12, "NOD-12", 0, "a sync write is not acknowledged while a replica that hangs can still be read without it") {
    kit_on(3, "limit 500");
    if (!set_behind_pause())
        kit_node(NODE_RESUME, 3);
    SaAisErrorT code = (SaAisErrorT)kit_end_on(2);
    KIT_EXPECT_ANY_RAW(code, SA_AIS_OK, SA_AIS_ERR_TIMEOUT, SA_AIS_ERR_TRY_AGAIN);
    kit_node(NODE_RESUME, 3);
    if (code == SA_AIS_OK && kit_ask(kit_agent(3), "get") == FIRST_VALUE)
        kit_fail("the new value, or an error", "stale read: node 3 reads the old value after the write was acknowledged");
    kit_hang_up(3);
}

NODE_CASE_REMARKED(NOD_13, "NOD-13", 0, "a sync write that was told TRY_AGAIN, or any error but TIMEOUT, has changed nothing", "the writer's service is killed and restarted") {
    kit_on(2, "limit 500");
    open_everywhere(KIT_SYNC);
    start_writer(2);
    start_writer(3);
    kit_node(NODE_CRASH, 2);
    await_writer(3);
    kit_node(NODE_START, 2);
    end_writers();
    kit_hang_up(2);
    struct verdict verdict = compare_writes(1);
    if (verdict.refused == 0)
        kit_not_applicable("the service has refused no write");
    KIT_TRUE(verdict.refused_but_there == 0, "none of the %d refused writes is there, and not %d", verdict.refused, verdict.refused_but_there);
}

NODE_CASE(NOD_14, "NOD-14", 0, "no memory on one replica: NO_MEMORY or NO_RESOURCES, and nothing is changed anywhere") {
    open_everywhere(KIT_SYNC | KIT_COLLOC);
    kit_node(NODE_NO_MEMORY, 3);
    int number = 0;
    SaAisErrorT code = SA_AIS_OK;
    for (; code == SA_AIS_OK && number < 200; kit_sleep_ms(50))
        code = (SaAisErrorT)kit_on(2, "try_create s%d", ++number);
    KIT_EXPECT_ANY_RAW(code, SA_AIS_ERR_NO_MEMORY, SA_AIS_ERR_NO_RESOURCES);
    kit_node(NODE_NO_FAULT, 3);
    KIT_EACH_NODE {
        KIT_EXPECT_EQ_I64(kit_on(node, "try_read s%d", number), false);
        KIT_TRUE(number == 1 || kit_on(node, "try_read s%d", number - 1), "node %d has the last section that was acknowledged", node);
    }
}

static bool have_one_value(void) {
    int64_t first = kit_on(1, "get"), second = kit_on(2, "get"), third = kit_ask(kit_agent(3), "get");
    /* Node 3 may have been evicted. */
    return first >= FIRST_VALUE && first == second && (third == first || third < FIRST_VALUE);
}

NODE_CASE(NOD_15, "NOD-15", 0, "after a write that ended in TIMEOUT all replicas are equal, old or new") {
    kit_on(2, "limit 500");
    if (!set_behind_pause() || kit_end_on(2) != SA_AIS_ERR_TIMEOUT)
        kit_not_applicable("no write ends in TIMEOUT while a replica hangs");
    kit_node(NODE_RESUME, 3);
    await_service(1);
    KIT_TRUE(KIT_WAIT(have_one_value(), 10000), "all nodes read the same value");
    kit_hang_up(3);
}

NODE_CASE_REMARKED(NOD_16, "NOD-16", KIT_OWN, "the coordinator is killed in storms of Open, Close, Unlink and retention: counts stay right", CREATOR) {
    initialize_everywhere(KIT_SYNC);
    for (int node = 2; node <= KIT_NODES; node++) {
        KIT_PRECONDITION("NOD-01", open_others(node, PROBES, 200));
        kit_on(node, "close_others %d", PROBES);
        kit_begin_on(node, "storm");
    }
    kit_sleep_ms(1000);
    int64_t due = kit_mono();
    kit_node(NODE_KILL, 2);
    kit_sleep_ms(1000);
    kit_on(3, "finalize");
    kit_end_on(3);
    kit_needs("MEM-08");
    for (int i = 0; i < PROBES; i++)
        while (kit_on(1, "probe %d", i)) {
            KIT_TRUE(KIT_MS(kit_mono() - due) < FAILOVER_MS, "a checkpoint that nobody has open is deleted");
            kit_sleep_ms(2000);
        }
}

NODE_CASE(NOD_17, "NOD-17", KIT_T, "the node of one opener dies, another closes later: retention counts from the later") {
    open_everywhere(KIT_SYNC);
    KIT_PRECONDITION("NOD-01", open_others(2, PROBES, RETENTION_MS));
    KIT_PRECONDITION("NOD-01", open_others(1, PROBES, RETENTION_MS));
    kit_node(NODE_KILL, 2);
    await_service(1);
    kit_sleep_ms(RETENTION_MS);
    int64_t due = retention_from_now();
    kit_on(1, "close_others %d", PROBES);
    KIT_GIVEN("MEM-08", expect_expiry(due));
}

/* Node 1 opens and closes them, so that it keeps a replica with every service. */
static void leave_open_on_2(void) {
    initialize_everywhere(KIT_SYNC);
    KIT_PRECONDITION("NOD-01", open_others(2, PROBES, RETENTION_MS));
    KIT_PRECONDITION("NOD-01", open_others(1, PROBES, RETENTION_MS));
    kit_on(1, "close_others %d", PROBES);
}

NODE_CASE_REMARKED(NOD_18, "NOD-18", KIT_T, "the coordinator dies during retention: it ends in time plus the failover", CREATOR "; the failover may take 32 s") {
    leave_open_on_2();
    int64_t due = retention_from_now();
    kit_on(2, "close_others %d", PROBES);
    kit_node(NODE_KILL, 2);
    expect_expiry(due);
}

NODE_CASE(MEM_08, "MEM-08", KIT_T, "retention counts from when the node of the last opener left") {
    leave_open_on_2();
    kit_sleep_ms(RETENTION_MS);
    int64_t due = retention_from_now();
    kit_node(NODE_CRASH, 2);
    expect_expiry(due);
    kit_hang_up(2);
}

static void expect_one_winner(int64_t first, int64_t second) {
    if (first + second != SA_AIS_OK + SA_AIS_ERR_EXIST || (first != SA_AIS_OK && second != SA_AIS_OK))
        kit_fail("one OK and one EXIST", "%s and %s", told(first), told(second));
}

NODE_CASE(NOD_19, "NOD-19", 0, "created on two nodes at once with differing attributes: one OK, one EXIST") {
    initialize_everywhere(KIT_SYNC);
    for (int i = 0; i < 50; i++) {
        kit_begin_on(2, "open_others %d 1 0 2", i);
        int64_t code = kit_on(3, "open_others %d 1 0 3", i);
        expect_one_winner(kit_end_on(2), code);
    }
}

NODE_CASE(NOD_20, "NOD-20", 0, "unlinked on one node, open on another, created on a third: separate checkpoints") {
    create_on_2(KIT_SYNC);
    kit_on(1, "unlink");
    EXPECT_ON(3, "try_open never", SA_AIS_OK);
    kit_on(3, "create new");
    write_on(2, 10);
    KIT_TRUE(!kit_on(3, "try_read value") && !kit_on(2, "try_read new"), "neither has a section of the other");
    expect_writes(2);
}

NODE_CASE(NOD_21, "NOD-21", 0, "the same section id created on two nodes, 1000 rounds: one OK, one EXIST") {
    open_everywhere(KIT_SYNC);
    for (int i = 0; i < 1000; i++) {
        kit_begin_on(2, "try_create s%d", i);
        int64_t code = kit_on(3, "try_create s%d", i);
        expect_one_winner(kit_end_on(2), code);
        kit_on(1, "delete s%d", i);
    }
}

NODE_CASE_REMARKED(NOD_22, "NOD-22", KIT_OWN, "a rolling restart keeps the data of checkpoints that are not collocated", "of nodes 2 and 3, while node 1 writes") {
    open_everywhere(KIT_SYNC);
    start_writer(1);
    for (int node = 2; node <= KIT_NODES; node++) {
        kit_node(NODE_STOP, node);
        kit_node(NODE_START, node);
        open_anew(node, SA_AIS_OK);
        await_writer(1);
    }
    end_writers();
    expect_everywhere();
}

NODE_CASE(NOD_23, "NOD-23", KIT_KILLS_NODE_1, "when all nodes have stopped the data is gone") {
    create_on_2(KIT_SYNC);
    for (int node = KIT_NODES; node > 0; node--)
        kit_node(NODE_KILL, node);
    kit_nodes_restore();
    open_anew(2, SA_AIS_ERR_NOT_EXIST);
}

NODE_CASE_REMARKED(NOD_24, "NOD-24", KIT_T, "collocated: the last opener of a node without the active replica closes; the others are unaffected",
                   "whether that replica's memory is freed is not looked at") {
    open_everywhere(SWITCHED);
    KIT_PRECONDITION("ACT-11", write_on(3, 10));
    kit_on(3, "close 200");
    kit_sleep_ms(1000);
    write_on(1, 10);
    expect_writes(1);
    expect_writes(2);
}

NODE_CASE(NOD_25, "NOD-25", KIT_OWN, "500 checkpoints, a node is killed: all usable again within a minute") {
    initialize_everywhere(KIT_SYNC);
    KIT_PRECONDITION("NOD-26", open_others(2, 500, 0));
    KIT_PRECONDITION("NOD-26", open_others(1, 500, 0));
    kit_node(NODE_KILL, 2);
    int64_t since = kit_mono();
    kit_on(1, "use_others 500");
    KIT_TRUE(KIT_MS(kit_mono() - since) < FAILOVER_MS * (long)kit_patience(), "all are usable within a minute, and not after %ld ms", KIT_MS(kit_mono() - since));
    kit_on(1, "close_others 500");
}

NODE_CASE(NOD_26, "NOD-26", KIT_OWN, "2000 replicas on a node") {
    initialize_everywhere(KIT_SYNC | KIT_COLLOC);
    open_others(2, 2000, 0);
    kit_on(2, "use_others 2000");
    kit_on(2, "close_others 2000");
}

NODE_CASE_REMARKED(NOD_27, "NOD-27", 0, "the active node dies within a Write: all elements or none", CREATOR) {
    open_everywhere(KIT_SYNC);
    kit_begin_on(2, "keep_writing_wide");
    KIT_PRECONDITION("NOD-02", KIT_TRUE(KIT_WAIT(kit_on(1, "get") > FIRST_VALUE + 20, 10000), "a writer that goes on"));
    kit_node(NODE_KILL, 2);
    await_service(1);
    kit_on(1, "expect_whole");
    kit_on(3, "expect_whole");
}

NODE_CASE(NOD_28, "NOD-28", 0, "generated ids around a switch: no duplicates") {
    int64_t ids[120];
    open_everywhere(SWITCHED);
    for (int i = 0; i < 120; i++) {
        kit_begin_on(3, "generate");
        kit_on(i / 2 % 2 + 1, "activate");
        ids[i] = kit_end_on(3);
        if (ids[i] == 0)
            kit_blocked("SEC-16", "the library generates no id");
        for (int earlier = 0; earlier < i; earlier++)
            KIT_TRUE(ids[earlier] != ids[i], "generated ids %d and %d differ", earlier, i);
    }
}

NODE_CASE(NOD_29, "NOD-29", KIT_T | KIT_OWN, "clocks 5 s apart: all nodes decide alike whether a section has expired") {
    open_everywhere(KIT_SYNC);
    kit_node(NODE_CLOCK_AHEAD, 3);
    kit_on(2, "create brief %lld", (long long)(kit_now() + 2 * SA_TIME_ONE_SECOND));
    KIT_TRUE(KIT_WAIT(!kit_on(3, "try_read brief") || !kit_on(2, "try_read brief"), 20000), "the section expires");
    KIT_EACH_NODE
        KIT_TRUE(!kit_on(node, "try_read brief"), "what has expired on one node has expired on node %d", node);
}

NODE_CASE_REMARKED(NOD_30, "NOD-30", KIT_OWN, "slow replica, fast writer: 1 GiB of writes take less than 512 MiB of memory",
                   "a pause of 3 s stands for the slow replica; the writer stops after 15 s") {
    KIT_EACH_NODE
        kit_on(node, "size 262144");
    open_everywhere(SWITCHED);
    kit_on(2, "flood 1");
    kit_node(NODE_PAUSE, 3);
    kit_begin_on(2, "flood 1024");
    (void)kit_ends_on(2, 3000);
    kit_node(NODE_RESUME, 3);
    int64_t growth = kit_end_on(2);
    KIT_TRUE(growth < 512, "a service that grows by less than 512 MiB, and not by %d", (int)growth);
    kit_hang_up(3);
}

NODE_CASE_REMARKED(NOD_31, "NOD-31", 0, "one writer writes two sections by turns, the active node is killed: who sees a write sees all before it",
                   "for the weak collocated kind; NOD-04 to NOD-07 check the same for four others") {
    kill_under_load(KIT_WEAK | KIT_COLLOC);
    expect_prefix(1);
}

NODE_CASE(NOD_32, "NOD-32", KIT_OWN, "async collocated: the active node is killed, a third node opens and sets active: the most advanced data that is left") {
    create_on_2(SWITCHED);
    KIT_PRECONDITION("NOD-01", EXPECT_ON(1, "reopen", SA_AIS_OK));
    KIT_PRECONDITION("NOD-01", write_on(2, 100));
    KIT_PRECONDITION("SYN-11", EXPECT_ON(2, "try_synchronize 10000", SA_AIS_OK));
    kit_node(NODE_KILL, 2);
    EXPECT_ON(3, "reopen", SA_AIS_OK);
    kit_on(3, "activate");
    KIT_GIVEN("SYN-11", expect_writes(3));
}
