#include "nodes.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "command.h"
#include "report.h"

enum { NO_FUNCTION = 77 };
#define IN_FILE "bash", "-c", ". \"$0\" || exit; declare -F \"$1\" >/dev/null || exit 77; \"$@\"", getenv(KIT_NODES_VARIABLE)

static const char *const numbers[] = {"", "1", "2", "3"};
static const struct {
    const char *function;
    unsigned repairs;
} actions[] = {
    [NODE_RESUME] = {"node_resume", 0},
    [NODE_HEAL] = {"node_heal", 0},
    [NODE_START] = {"node_start", 0},
    [NODE_UNLOCK] = {"node_unlock", 0},
    [NODE_PAUSE] = {"node_pause", 1 << NODE_RESUME | 1 << NODE_START},
    [NODE_CUT] = {"node_cut", 1 << NODE_HEAL | 1 << NODE_START},
    [NODE_STOP] = {"node_stop", 1 << NODE_START},
    [NODE_KILL] = {"node_kill", 1 << NODE_START},
    [NODE_CRASH] = {"node_kill", 1 << NODE_START},
    [NODE_LOCK] = {"node_lock", 1 << NODE_UNLOCK},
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
    kit_step("%s %d", actions[order.action].function, order.node);
    atomic_fetch_or(&kit_report->node_repairs[order.node], actions[order.action].repairs);
    return kit_command_start((const char *[]){IN_FILE, actions[order.action].function, numbers[order.node], NULL}, -1);
}

static void end(struct kit_node_order order, pid_t pid) {
    int code = order.node == 0 ? 0 : kit_command_wait(pid);
    if (code == NO_FUNCTION && !kit_cleaning)
        kit_not_applicable("the nodes file has no %s", actions[order.action].function);
    if (code != 0 && code != NO_FUNCTION)
        kit_error("%s %d ended with %d", actions[order.action].function, order.node, code);
    atomic_fetch_and(&kit_report->node_repairs[order.node], ~(1U << order.action));
    if ((order.action == NODE_STOP || order.action == NODE_KILL) && agents[order.node] != NULL) {
        (void)fclose(agents[order.node]);
        agents[order.node] = NULL;
    }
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
    for (enum kit_node_action action = NODE_RESUME; action <= NODE_UNLOCK; action++)
        kit_nodes_at_once(if_owed((struct kit_node_order){action, 2}), if_owed((struct kit_node_order){action, 3}));
}

static FILE *agent_of(int node) {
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

void kit_begin_on(int node, const char *format, ...) {
    char line[KIT_REPORT_TEXT];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    kit_step("on node %d: %s", node, line);
    size_t length = strlen(line);
    line[length++] = '\n';
    if (send(fileno(agent_of(node)), line, length, MSG_NOSIGNAL) != (ssize_t)length)
        kit_error("node_run %d has ended: %s", node, strerror(errno));
}

bool kit_ends_on(int node, int ms) {
    return kit_poll_fd((SaSelectionObjectT)fileno(agent_of(node)), ms);
}

int64_t kit_end_on(int node) {
    char line[3 * KIT_REPORT_TEXT];
    /* A login may print lines of its own. */
    do {
        if (fgets(line, sizeof line, agent_of(node)) == NULL)
            kit_error("node_run %d ended without an answer", node);
    } while (strncmp(line, "@kit\t", 5) != 0);
    char *rest = line + 5;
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
