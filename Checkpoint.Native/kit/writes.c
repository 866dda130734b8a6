/* The checkpoint of a case on three nodes: who writes it, what was acknowledged, and whether that is still there. */
#include "replicas.h"

static struct {
    _Atomic unsigned char node, code; /* Code 0 means that no answer came. */
} writes[WRITES_MAX];
static atomic_int begun;
static atomic_bool is_ending;
static struct writer {
    int node;
    FILE *agent;
    struct kit_thread *thread;
    atomic_int acknowledged, last_code;
} writers[KIT_NODES + 1];
static const char *name;
static unsigned kind_in_use;

bool is_transient(int64_t code) {
    return code == SA_AIS_ERR_TRY_AGAIN || code == SA_AIS_ERR_TIMEOUT;
}

bool is_switched(unsigned kind) {
    return (kind & KIT_COLLOC) != 0 && (kind & KIT_SYNC) == 0;
}

SaAisErrorT try_initialize(int node) {
    return (SaAisErrorT)kit_on(node, "initialize %u :%s", kind_in_use, name);
}

/* A service that was evicted in an earlier case may exit only after node_start has found it running. */
void initialize_on(int node) {
    int64_t since = kit_mono();
    SaAisErrorT code = try_initialize(node);
    while ((is_transient(code) || code == SA_AIS_ERR_UNAVAILABLE || code == SA_AIS_ERR_LIBRARY) && KIT_MS(kit_mono() - since) < FAILOVER_MS * (long)kit_patience()) {
        kit_sleep_ms(100);
        kit_node(NODE_START, node);
        code = try_initialize(node);
    }
    if (code != SA_AIS_OK)
        kit_fail("OK", "Initialize on node %d: %s", node, told(code));
}

/* A node that an earlier case has paused or cut off may run, and not have joined the others yet. */
static void await_cluster(void) {
    KIT_PRECONDITION("OPN-01", KIT_EXPECT_CODE((SaAisErrorT)kit_on(1, "open_others %d 1 0 2", OTHERS_MAX - 1), SA_AIS_OK));
    for (int node = 2; node <= KIT_NODES; node++) {
        bool has_joined = KIT_WAIT(kit_on(node, "probe %d", OTHERS_MAX - 1), FAILOVER_MS);
        if (!has_joined)
            kit_fail("three nodes in one cluster", "node %d does not find a checkpoint that node 1 has created", node);
    }
}

void initialize_everywhere(unsigned kind) {
    name = kit_name_text(kit_name());
    kind_in_use = kind;
    KIT_EACH_NODE
        KIT_PRECONDITION("INI-01", initialize_on(node));
    KIT_PRECONDITION("NOD-01", await_cluster());
}

void create_on_2(unsigned kind) {
    initialize_everywhere(kind);
    KIT_PRECONDITION("NOD-01", EXPECT_ON(2, "try_open never", SA_AIS_OK));
    if (is_switched(kind))
        KIT_PRECONDITION("ACT-11", kit_on(2, "activate"));
    KIT_PRECONDITION("NOD-01", kit_on(2, "create_logs"));
}

void open_everywhere(unsigned kind) {
    create_on_2(kind);
    KIT_PRECONDITION("NOD-01", EXPECT_ON(3, "reopen", SA_AIS_OK));
    KIT_PRECONDITION("NOD-01", EXPECT_ON(1, "reopen", SA_AIS_OK));
    if ((kind & KIT_SYNC) == 0)
        KIT_PRECONDITION("SYN-11", EXPECT_ON(2, "try_synchronize 10000", SA_AIS_OK));
}

void open_anew(int node, SaAisErrorT code) {
    kit_hang_up(node);
    initialize_on(node);
    EXPECT_ON(node, "reopen", code);
}

static SaAisErrorT write_once(int node, FILE *agent) {
    int number = atomic_fetch_add(&begun, 1);
    if (number >= WRITES_MAX)
        kit_error("a case may write %d times", WRITES_MAX);
    writes[number].node = (unsigned char)node;
    SaAisErrorT code = (SaAisErrorT)kit_ask(agent, "put %d", number);
    writes[number].code = (unsigned char)code;
    writers[node].last_code = (int)code;
    writers[node].acknowledged += code == SA_AIS_OK;
    /* This keeps the record from filling up before the case's deadline. */
    if (code != SA_AIS_OK || number > WRITES_MAX / 4)
        kit_sleep_ms(10);
    return code;
}

const char *told(int64_t answer) {
    return answer == 0 ? "the call hangs, or the program has died" : answer >= FIRST_VALUE ? "OK" : kit_code_name((SaAisErrorT)answer);
}

/* Ends the case if the node has failed for too long. An error that no program would retry gets less time. */
static void expect_in_time(int64_t since, const char *what, const struct writer *writer) {
    int code = writer->last_code;
    long waited = KIT_MS(kit_mono() - since);
    if (code != 0 && waited < (is_transient(code) || code == SA_AIS_OK ? FAILOVER_MS : FAILOVER_MS / 6L) * kit_patience())
        return;
    if (code == SA_AIS_ERR_NOT_EXIST && is_switched(kind_in_use))
        kit_needs("ACT-11");
    kit_fail("a service that goes on", "node %d %s for %ld s; its last answer: %s", (int)(writer - writers), what, waited / 1000, told(code));
}

void await_service(int node) {
    int64_t since = kit_mono();
    while (write_once(node, kit_agent(node)) != SA_AIS_OK)
        expect_in_time(since, "acknowledges no write", &writers[node]);
}

void write_on(int node, int count) {
    kit_step("on node %d: %d writes", node, count);
    for (int i = 0; i < count; i++)
        await_service(node);
    expect_only_transient(node);
}

static void *keep_writing(void *given) {
    const struct writer *writer = given;
    while (!is_ending && write_once(writer->node, writer->agent) != 0)
        continue;
    return NULL;
}

void start_writer(int node) {
    kit_step("on node %d: writes without a break", node);
    writers[node].node = node;
    writers[node].agent = kit_agent(node);
    writers[node].last_code = SA_AIS_OK;
    writers[node].thread = kit_thread_start(keep_writing, &writers[node]);
    KIT_PRECONDITION("NOD-02", await_writer(node));
}

int acknowledged_on(int node) {
    return writers[node].acknowledged;
}

void await_writer(int node) {
    int64_t since = kit_mono();
    for (int goal = acknowledged_on(node) + 20; acknowledged_on(node) < goal; kit_sleep_ms(2))
        expect_in_time(since, "acknowledges no write", &writers[node]);
}

void end_writers(void) {
    is_ending = true;
    KIT_EACH_NODE {
        if (writers[node].thread == NULL)
            continue;
        if (!KIT_WAIT(kit_thread_done(writers[node].thread), FAILOVER_MS / 4))
            kit_hang_up(node);
        kit_thread_join(writers[node].thread, 10000);
    }
}

static void load(int node) {
    int64_t since = kit_mono();
    for (;; kit_sleep_ms(20)) {
        writers[node].last_code = (int)kit_ask(kit_agent(node), "load %d", begun);
        if (writers[node].last_code == SA_AIS_OK)
            return;
        expect_in_time(since, "cannot read the checkpoint", &writers[node]);
    }
}

struct verdict compare_writes(int node) {
    struct verdict verdict = {0};
    int64_t bits = 0;
    load(node);
    for (int number = 0; number < begun; number++, bits >>= 1) {
        bits = number % 32 == 0 ? kit_ask(kit_agent(node), "bits %d", number) : bits;
        if (bits == 0)
            kit_error("the agent on node %d has ended", node);
        int code = writes[number].code;
        bool is_there = (bits & 1) != 0, is_lost = code == SA_AIS_OK && !is_there;
        bool is_refused = code != SA_AIS_OK && code != 0 && code != SA_AIS_ERR_TIMEOUT && code != SA_AIS_ERR_LIBRARY;
        verdict.acknowledged += code == SA_AIS_OK;
        verdict.lost += is_lost;
        verdict.refused += is_refused;
        verdict.refused_but_there += is_refused && is_there;
        verdict.lost_of[writes[number].node] += is_lost;
        verdict.overtaken = is_there && writes[number].node == 2 ? verdict.lost_of[2] : verdict.overtaken;
    }
    kit_step("node %d lacks %d of %d acknowledged writes", node, verdict.lost, verdict.acknowledged);
    return verdict;
}

void expect_writes(int node) {
    struct verdict verdict = compare_writes(node);
    if (verdict.lost > 0) {
        kit_sleep_ms(1000);
        if (compare_writes(node).lost == 0)
            kit_fail("reads that see all acknowledged writes", "stale read: %d acknowledged writes reached node %d only later", verdict.lost, node);
        kit_fail("no acknowledged write is lost", "%d of %d acknowledged writes are lost, as node %d reads", verdict.lost, verdict.acknowledged, node);
    }
    /* The report of a case that passes shows its last expectation. */
    KIT_EXPECT_EQ_I64(verdict.lost, 0);
}

void expect_everywhere(void) {
    KIT_EACH_NODE
        expect_writes(node);
}

void expect_only_transient(int node) {
    for (int number = 0; number < begun; number++) {
        int code = writes[number].code;
        if (writes[number].node == node && code != SA_AIS_OK && !is_transient(code) && code != SA_AIS_ERR_NO_RESOURCES && code != SA_AIS_ERR_NO_MEMORY)
            kit_fail("OK, or an error that a program can retry", "a write on node %d: %s", node, told(code));
    }
}
