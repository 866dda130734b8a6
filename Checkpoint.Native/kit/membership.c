#include "membership.h"

#include <limits.h>
#include <stdlib.h>

#include "nodes.h"

struct clm_calls CLM;
struct clm_seen clm_seen;

#define BIND(name) lacking = kit_vendor_bind("saClm" #name, &CLM.name) ? lacking : "the library has no saClm" #name

const char *clm_bind(void) {
    const char *lacking = NULL;
    CLM_CALLS(BIND);
    if (kit_is_so3())
        return lacking;
    CLM_CALLS_4(BIND);
    return lacking;
}

static struct clm_buffer copy_of(struct clm_buffer buffer) {
    buffer.items = buffer.count > 0 ? kit_guarded_copy(buffer.items, buffer.count * sizeof *buffer.items) : NULL;
    return buffer;
}

static void on_node(SaInvocationT invocation, const struct clm_node *node, SaAisErrorT error) {
    clm_seen.nodes++;
    clm_seen.invocation = invocation;
    clm_seen.error = error;
    if (error == SA_AIS_OK)
        clm_seen.node = *node;
}

/* NOLINTBEGIN(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_track(const struct clm_buffer *buffer, uint32_t members, SaAisErrorT error) {
    KIT_EXPECT_CODE(error, SA_AIS_OK);
    clm_seen.tracks++;
    clm_seen.buffer = copy_of(*buffer);
    clm_seen.members = members;
}

static void on_track_4(const struct clm_buffer_4 *buffer, uint32_t members, SaInvocationT invocation, const SaNameT *cause, const void *ids, int step, SaTimeT time, SaAisErrorT error) {
    (void)ids, (void)time;
    struct clm_item *items = kit_keep(buffer->count * sizeof *items);
    for (uint32_t i = 0; i < buffer->count; i++) {
        const struct clm_node_4 *node = &buffer->items[i].node;
        items[i] = (struct clm_item){{node->id, node->address, node->name, node->member, node->boot, node->initial_view}, buffer->items[i].change};
    }
    on_track(&(struct clm_buffer){buffer->view, buffer->count, items}, members, error);
    clm_seen.step = step;
    clm_seen.invocation = invocation;
    clm_seen.cause = *cause;
}
/* NOLINTEND(bugprone-easily-swappable-parameters) */

uint64_t clm_initialize(void) {
    uint64_t handle = 0;
    KIT_SETUP("CIN-01", KIT_OK(CLM.Initialize(&handle, &(struct clm_callbacks){on_node, on_track}, &(SaVersionT){'B', 1, 1})));
    return handle;
}

uint64_t clm_initialize_4(void) {
    uint64_t handle = 0;
    KIT_SETUP("CIN-05", KIT_OK(CLM.Initialize_4(&handle, &(struct clm_callbacks_4){NULL, on_track_4}, &(SaVersionT){'B', 4, 1})));
    return handle;
}

uint64_t clm_initialize_deaf(void) {
    uint64_t handle = 0;
    KIT_SETUP("CIN-07", KIT_OK(CLM.Initialize(&handle, NULL, &(SaVersionT){'B', 1, 1})));
    return handle;
}

uint64_t clm_bad_handle(int kind) {
    if (kind < 2)
        return kind == 0 ? 0 : UINT64_MAX;
    uint64_t handle = clm_initialize();
    KIT_OK(CLM.Finalize(handle));
    return handle;
}

struct clm_buffer clm_current(uint64_t handle) {
    struct clm_buffer buffer = {.count = 123456789};
    KIT_OK(CLM.ClusterTrack(handle, CLM_CURRENT, &buffer));
    KIT_TRUE(buffer.count > 0 && buffer.count < 65536, "a number of members, not %u", buffer.count);
    struct clm_buffer copy = copy_of(buffer);
    free(buffer.items);
    return copy;
}

struct clm_node clm_self(uint64_t handle) {
    struct clm_node *node = kit_guarded(sizeof *node);
    KIT_OK(CLM.ClusterNodeGet(handle, CLM_LOCAL_NODE, SA_TIME_MAX, node));
    return *node;
}

SaSelectionObjectT clm_fd(uint64_t handle) {
    SaSelectionObjectT fd = UINT64_MAX;
    KIT_OK(CLM.SelectionObjectGet(handle, &fd));
    return fd;
}

void clm_dispatch_until(uint64_t handle, int count) {
    while (clm_seen.tracks + clm_seen.nodes < count && kit_poll_fd(clm_fd(handle), 10000 * kit_patience()))
        KIT_OK(CLM.Dispatch(handle, SA_DISPATCH_ALL));
    KIT_EXPECT_EQ_I64(clm_seen.tracks + clm_seen.nodes, count);
}

struct clm_item clm_next_change(uint64_t handle) {
    for (;;) {
        KIT_TRUE(kit_poll_fd(clm_fd(handle), KIT_NODE_WAIT_MS), "a track callback");
        clm_seen.buffer.count = 0;
        KIT_OK(CLM.Dispatch(handle, SA_DISPATCH_ONE));
        for (uint32_t i = 0; i < clm_seen.buffer.count; i++)
            if (clm_seen.buffer.items[i].change != CLM_NO_CHANGE)
                return clm_seen.buffer.items[i];
    }
}

void clm_load_checkpoints(void) {
    static char path[PATH_MAX];
    const char *file = kit_vendor_file(), *error = NULL;
    (void)snprintf(path, sizeof path, "%.*slibSaCkpt.so.%d", (int)(basename(file) - file), file, kit_is_so3() ? 3 : 1);
    if (!kit_vendor_load(path, &error))
        kit_not_applicable("needs the checkpoint library: %s", error);
}
