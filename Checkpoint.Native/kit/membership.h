/* The binary interface of the Cluster Membership Service, and what its cases are written with. */
#ifndef KIT_MEMBERSHIP_H
#define KIT_MEMBERSHIP_H

#include "kit.h"

enum { CLM_CURRENT = 1, CLM_CHANGES = 2, CLM_CHANGES_ONLY = 4, CLM_LOCAL = 8, CLM_START_STEP = 16, CLM_VALIDATE_STEP = 32 };
enum { CLM_NO_CHANGE = 1, CLM_JOINED, CLM_LEFT };
enum { CLM_COMPLETED = 4 };
#define CLM_LOCAL_NODE UINT32_MAX
#define CLM_UNKNOWN_NODE 0xFEEDBEEF

struct clm_address {
    int family;
    uint16_t length;
    char value[64];
};

struct clm_node {
    uint32_t id;
    struct clm_address address;
    SaNameT name;
    int member;
    SaTimeT boot;
    uint64_t initial_view;
};

struct clm_item {
    struct clm_node node;
    int change;
};

struct clm_buffer {
    uint64_t view;
    uint32_t count;
    struct clm_item *items;
};

struct clm_callbacks {
    void (*node)(SaInvocationT invocation, const struct clm_node *node, SaAisErrorT error);
    void (*track)(const struct clm_buffer *buffer, uint32_t members, SaAisErrorT error);
};

struct clm_node_4 {
    uint32_t id;
    struct clm_address address;
    SaNameT name, environment;
    int member;
    SaTimeT boot;
    uint64_t initial_view;
};

struct clm_item_4 {
    struct clm_node_4 node;
    int change;
};

struct clm_buffer_4 {
    uint64_t view;
    uint32_t count;
    struct clm_item_4 *items;
};

struct clm_callbacks_4 {
    void (*node)(SaInvocationT invocation, const struct clm_node_4 *node, SaAisErrorT error);
    void (*track)(const struct clm_buffer_4 *buffer, uint32_t members, SaInvocationT invocation, const SaNameT *cause, const void *ids, int step, SaTimeT time, SaAisErrorT error);
};

struct clm_calls {
    SaAisErrorT (*Initialize)(uint64_t *handle, const struct clm_callbacks *callbacks, SaVersionT *version);
    SaAisErrorT (*SelectionObjectGet)(uint64_t handle, SaSelectionObjectT *out);
    SaAisErrorT (*Dispatch)(uint64_t handle, SaDispatchFlagsT flags);
    SaAisErrorT (*Finalize)(uint64_t handle);
    SaAisErrorT (*ClusterTrack)(uint64_t handle, uint8_t flags, struct clm_buffer *buffer);
    SaAisErrorT (*ClusterTrackStop)(uint64_t handle);
    SaAisErrorT (*ClusterNodeGet)(uint64_t handle, uint32_t id, SaTimeT timeout, struct clm_node *node);
    SaAisErrorT (*ClusterNodeGetAsync)(uint64_t handle, SaInvocationT invocation, uint32_t id);
    SaAisErrorT (*Initialize_4)(uint64_t *handle, const struct clm_callbacks_4 *callbacks, SaVersionT *version);
    SaAisErrorT (*ClusterTrack_4)(uint64_t handle, uint8_t flags, struct clm_buffer_4 *buffer);
    SaAisErrorT (*ClusterNodeGet_4)(uint64_t handle, uint32_t id, SaTimeT timeout, struct clm_node_4 *node);
    SaAisErrorT (*ClusterNotificationFree_4)(uint64_t handle, struct clm_item_4 *items);
    SaAisErrorT (*Response_4)(uint64_t handle, SaInvocationT invocation, int response);
};
extern struct clm_calls CLM;

#define CLM_CALLS(each) \
    each(Initialize), each(SelectionObjectGet), each(Dispatch), each(Finalize), each(ClusterTrack), \
    each(ClusterTrackStop), each(ClusterNodeGet), each(ClusterNodeGetAsync)
#define CLM_CALLS_4(each) \
    each(Initialize_4), each(ClusterTrack_4), each(ClusterNodeGet_4), each(ClusterNotificationFree_4), each(Response_4)

/* NULL, or what the library lacks. */
const char *clm_bind(void);
/* As B.1 and as B.4, with the callbacks that fill clm_seen; and as B.1 without callbacks. */
uint64_t clm_initialize(void);
uint64_t clm_initialize_4(void);
uint64_t clm_initialize_deaf(void);
/* 0, -1, finalized. */
uint64_t clm_bad_handle(int kind);
#define CLM_EACH_BAD_HANDLE for (int bad = 0; bad < 3; bad++)

struct clm_buffer clm_current(uint64_t handle);
struct clm_node clm_self(uint64_t handle);
SaSelectionObjectT clm_fd(uint64_t handle);

/* How many callbacks came, and what the last of each kind had. */
struct clm_seen {
    int tracks, nodes;
    SaAisErrorT error;
    SaInvocationT invocation;
    struct clm_node node;
    struct clm_buffer buffer;
    uint32_t members;
    SaNameT cause;
    int step;
};
extern struct clm_seen clm_seen;
/* Dispatches until exactly so many callbacks have come in all. */
void clm_dispatch_until(uint64_t handle, int count);
/* Dispatches until a callback has an item that has changed, and returns the first such. */
struct clm_item clm_next_change(uint64_t handle);
/* Binds K to the libSaCkpt of the same family and folder. Without one the case is not applicable. */
void clm_load_checkpoints(void);

#endif
