/* Cases on three nodes. The kit runs on node 1, and reaches the nodes through the vendor's file of shell functions. */
#ifndef KIT_NODES_H
#define KIT_NODES_H

#include "kit.h"

enum { KIT_NODES = 3, KIT_NODES_SECONDS = 240, KIT_NODE_WAIT_MS = 90000 };
#define KIT_NODES_VARIABLE "CKPT_KIT_NODES"
#define KIT_EACH_NODE for (int node = 1; node <= KIT_NODES; node++)

/* Each disturbance is undone after the case, by the first five in this order. CRASH is KILL, but keeps the node's agent. */
enum kit_node_action {
    NODE_RESUME, NODE_HEAL, NODE_START, NODE_UNLOCK, NODE_NO_FAULT,
    NODE_PAUSE, NODE_CUT, NODE_STOP, NODE_KILL, NODE_CRASH, NODE_LOCK, NODE_NO_MEMORY, NODE_CLOCK_AHEAD
};
struct kit_node_order {
    enum kit_node_action action;
    int node;
};
/* The case is not applicable if the file lacks the function. */
#define kit_node(action, node) kit_nodes_at_once((struct kit_node_order){action, node}, (struct kit_node_order){0})
void kit_nodes_at_once(struct kit_node_order first, struct kit_node_order second);

/* kit_on(2, "role argument...") runs a KIT_ROLE on that node, and returns what the role has left in kit_answer. All roles of one case and
 * node run in one process, the agent, so they share their static variables until the node is stopped or killed. */
#define kit_on(node, ...) (kit_begin_on(node, __VA_ARGS__), kit_end_on(node))
__attribute__((format(printf, 2, 3))) void kit_begin_on(int node, const char *format, ...);
int64_t kit_end_on(int node);
/* Whether the role that was begun there ends within that time. */
bool kit_ends_on(int node, int ms);

/* As kit_on, for a node whose programs may die or hang: then the answer is 0. It records no step, and each agent may have a thread of its own. */
__attribute__((format(printf, 2, 3))) int64_t kit_ask(FILE *agent, const char *format, ...);
FILE *kit_agent(int node);
/* Gives the node's agent up. The next role starts a new one. */
void kit_hang_up(int node);

/* Undoes each disturbance so far. The nodes start together, because one alone may wait for a majority. */
void kit_nodes_restore(void);

/* For roles. */
extern int64_t kit_answer;
int64_t kit_number(const char *word);
/* Whether the next role waits for this one to end. */
bool kit_is_interrupted(void);

/* For the runner. */
void kit_nodes_use(const char *path);
/* Lets each agent end by itself, so that a leak checker has its say. */
void kit_agents_end(void);
/* Returns the descriptor of the agent's report. */
int kit_agent_begin(const char *slower);
__attribute__((noreturn)) void kit_agent_serve(void);

#endif
