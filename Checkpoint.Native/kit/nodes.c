#include "nodes.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "command.h"
#include "report.h"

enum { NO_FUNCTION = 77, ANSWER_MS = KIT_NODE_WAIT_MS + 10000 };
#define IN_FILE "bash", "-c", ". \"$0\" || exit; declare -F \"$1\" >/dev/null || exit 77; \"$@\"", getenv(KIT_NODES_VARIABLE)

static const char *const numbers[] = {"", "1", "2", "3"};
static const struct {
    const char *function;
    unsigned repairs;
    const char *arguments[2];
} actions[] = {
    [NODE_RESUME] = {"node_resume", 0, {NULL}},
    [NODE_HEAL] = {"node_heal", 0, {NULL}},
    [NODE_START] = {"node_start", 0, {NULL}},
    [NODE_UNLOCK] = {"node_unlock", 0, {NULL}},
    [NODE_NO_FAULT] = {"node_fault", 0, {"none"}},
    [NODE_PAUSE] = {"node_pause", 1 << NODE_RESUME | 1 << NODE_START, {NULL}},
    [NODE_CUT] = {"node_cut", 1 << NODE_HEAL | 1 << NODE_START, {NULL}},
    [NODE_STOP] = {"node_stop", 1 << NODE_START, {NULL}},
    [NODE_KILL] = {"node_kill", 1 << NODE_START, {NULL}},
    [NODE_CRASH] = {"node_kill", 1 << NODE_START, {NULL}},
    [NODE_LOCK] = {"node_lock", 1 << NODE_UNLOCK, {NULL}},
    [NODE_NO_MEMORY] = {"node_fault", 1 << NODE_NO_FAULT, {"no-memory", "on"}},
    [NODE_CLOCK_AHEAD] = {"node_fault", 1 << NODE_NO_FAULT, {"clock-offset", "5000"}},
};
static FILE *agents[KIT_NODES + 1];

/* Nothing may be disturbed that the file cannot put right. */
static const char file_check[] =
    "grep -q $'\\r' \"$0\" && { echo 'it has CRLF line ends; bash needs LF'; exit 1; }; . \"$0\" 2>&1 || exit; "
    "has() { declare -F node_$1 >/dev/null; }; need() { has $1 || { echo \"it has no function node_$1\"; exit 1; }; }; "
    "need run; need start; ! has pause || need resume; ! has cut || need heal; ! has lock || need unlock";

void kit_nodes_use(const char *path) {
    char said[KIT_REPORT_TEXT] = "";
    char *whole = realpath(path, NULL);
    if (whole == NULL || kit_command_output((const char *[]){"bash", "-c", file_check, whole, NULL}, said, sizeof said) != 0) {
        said[strcspn(said, "\n")] = '\0';
        (void)fprintf(stderr, "conformance: --nodes %s: %s\n", path, whole == NULL ? strerror(errno) : said[0] != '\0' ? said : "bash cannot source it");
        exit(2);
    }
    setenv(KIT_NODES_VARIABLE, whole, 1);
    free(whole);
}

static pid_t begin(struct kit_node_order order) {
    if (order.node == 0)
        return 0;
    const char *function = actions[order.action].function, *const *arguments = actions[order.action].arguments;
    kit_step("%s %d %s", function, order.node, arguments[0] != NULL ? arguments[0] : "");
    atomic_fetch_or(&kit_report->node_repairs[order.node], actions[order.action].repairs);
    /* Any side of a partition may be the one that gives up. */
    if (order.action == NODE_CUT)
        KIT_EACH_NODE
            atomic_fetch_or(&kit_report->node_repairs[node], 1U << NODE_START);
    return kit_command_start((const char *[]){IN_FILE, function, numbers[order.node], arguments[0], arguments[1], NULL}, -1);
}

/* A thread may still wait for an answer, so the socket is shut down and not closed. */
void kit_hang_up(int node) {
    if (agents[node] != NULL)
        shutdown(fileno(agents[node]), SHUT_RDWR);
    agents[node] = NULL;
}

static void end(struct kit_node_order order, pid_t pid) {
    int code = order.node == 0 ? 0 : kit_command_wait(pid);
    if (code == NO_FUNCTION && !kit_cleaning)
        kit_not_applicable("the nodes file has no %s", actions[order.action].function);
    if (code != 0 && code != NO_FUNCTION)
        kit_error("%s %d ended with %d", actions[order.action].function, order.node, code);
    atomic_fetch_and(&kit_report->node_repairs[order.node], ~(1U << order.action));
    if (order.action == NODE_STOP || order.action == NODE_KILL)
        kit_hang_up(order.node);
}

void kit_nodes_at_once(struct kit_node_order first, struct kit_node_order second) {
    pid_t one = begin(first), other = begin(second);
    end(first, one);
    end(second, other);
}

static struct kit_node_order if_owed(struct kit_node_order order) {
    return (atomic_load(&kit_report->node_repairs[order.node]) & 1U << order.action) != 0 ? order : (struct kit_node_order){0};
}

void kit_nodes_restore(void) {
    for (enum kit_node_action action = NODE_RESUME; action <= NODE_NO_FAULT; action++) {
        struct kit_node_order own = if_owed((struct kit_node_order){action, 1});
        pid_t pid = begin(own);
        kit_nodes_at_once(if_owed((struct kit_node_order){action, 2}), if_owed((struct kit_node_order){action, 3}));
        end(own, pid);
    }
}

FILE *kit_agent(int node) {
    int ends[2];
    if (agents[node] != NULL)
        return agents[node];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0 || (agents[node] = fdopen(ends[0], "r")) == NULL)
        kit_error("no socket for an agent: %s", strerror(errno));
    (void)setvbuf(agents[node], NULL, _IONBF, 0); /* poll has to see every unread line */
    char *library = realpath(kit_vendor_file(), NULL);
    kit_command_start((const char *[]){IN_FILE, "node_run", numbers[node], kit_program, "@node", kit_case_id, getenv("CKPT_KIT_SLOWER"), library,
                                       kit_profile_name(), kit_prefix(), NULL}, ends[1]);
    free(library);
    close(ends[1]);
    return agents[node];
}

static bool send_line(FILE *agent, char *line) {
    size_t length = strlen(line);
    line[length++] = '\n';
    return send(fileno(agent), line, length, MSG_NOSIGNAL) == (ssize_t)length;
}

/* The fields of the next answer, or NULL if the agent has ended or stays silent. A login may print lines of its own. */
static char *next_answer(FILE *agent, char *line, int room) {
    while (kit_poll_fd((SaSelectionObjectT)fileno(agent), ANSWER_MS * kit_patience()) && fgets(line, room, agent) != NULL)
        if (strncmp(line, "@kit\t", 5) == 0)
            return line + 5;
    return NULL;
}

int64_t kit_ask(FILE *agent, const char *format, ...) {
    char line[3 * KIT_REPORT_TEXT];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    char *rest = send_line(agent, line) ? next_answer(agent, line, sizeof line) : NULL;
    if (rest != NULL && kit_number(strsep(&rest, "\t")) == KIT_PASS)
        return kit_number(rest);
    /* A late answer must not be taken for that of the next role. */
    shutdown(fileno(agent), SHUT_RDWR);
    return 0;
}

void kit_begin_on(int node, const char *format, ...) {
    char line[KIT_REPORT_TEXT];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    kit_step("on node %d: %s", node, line);
    if (send_line(kit_agent(node), line))
        return;
    /* If an earlier role has ended the agent, its answer says why. */
    kit_end_on(node);
    kit_error("node_run %d has ended", node);
}

bool kit_ends_on(int node, int ms) {
    return kit_poll_fd((SaSelectionObjectT)fileno(kit_agent(node)), ms);
}

int64_t kit_end_on(int node) {
    char line[3 * KIT_REPORT_TEXT];
    char *rest = next_answer(kit_agent(node), line, sizeof line);
    if (rest == NULL && !kit_ends_on(node, 0))
        kit_fail("calls that return", "a call on node %d hangs for %d s", node, ANSWER_MS / 1000 * kit_patience());
    if (rest == NULL)
        kit_error("node_run %d ended without an answer", node);
    int64_t outcome = kit_number(strsep(&rest, "\t"));
    const char *expected = strsep(&rest, "\t\n"), *seen = strsep(&rest, "\n");
    if (outcome == KIT_NOT_APPLICABLE)
        kit_not_applicable("%s", seen);
    if (outcome == KIT_FAIL)
        kit_fail(expected, "on node %d: %s", node, seen);
    if (outcome != KIT_PASS)
        kit_error("on node %d: %s", node, seen);
    return kit_number(expected);
}

void kit_agents_end(void) {
    KIT_EACH_NODE {
        if (agents[node] == NULL || kit_ends_on(node, 0))
            continue;
        shutdown(fileno(agents[node]), SHUT_WR);
        kit_end_on(node);
    }
}
