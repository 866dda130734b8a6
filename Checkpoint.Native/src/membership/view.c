#include "membership/view.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The size of a row with two empty texts, and the longest node name that leaves room for the rest of the full name. */
enum { ROW_MIN_BYTES = 28, NODE_NAME_MAX = 200 };

static struct view *view_create(uint32_t room)
{
    return calloc(1, sizeof(struct view) + room * sizeof(SaClmClusterNodeT_4));
}

static bool read_node(struct wire_reader *reader, SaClmClusterNodeT_4 *node)
{
    uint32_t name_length = 0;
    uint32_t address_length = 0;
    node->nodeId = wire_u32(reader);
    const uint8_t *name = wire_bytes(reader, &name_length);
    const uint8_t *address = wire_bytes(reader, &address_length);
    node->bootTimestamp = wire_i64(reader);
    node->initialViewNumber = wire_u64(reader);
    node->member = SA_TRUE;
    if (reader->bad || name_length > NODE_NAME_MAX || address_length >= SA_CLM_MAX_ADDRESS_LENGTH)
        return false;
    node->nodeName.length =
        (SaUint16T)snprintf((char *)node->nodeName.value, sizeof node->nodeName.value, "safNode=%.*s,safCluster=checkpoint", (int)name_length, name);
    node->nodeAddress.family = memchr(address, ':', address_length) != NULL ? SA_CLM_AF_INET6 : SA_CLM_AF_INET;
    node->nodeAddress.length = (SaUint16T)address_length;
    memcpy(node->nodeAddress.value, address, address_length);
    return true;
}

struct view *view_read(struct wire_reader *reader)
{
    uint64_t number = wire_u64(reader);
    uint32_t self = wire_u32(reader);
    uint32_t count = wire_count(reader, ROW_MIN_BYTES);
    struct view *view = view_create(count);
    if (view == NULL)
        return NULL;
    view->number = number;
    view->self = self;
    while (view->count < count && read_node(reader, &view->nodes[view->count]))
        view->count++;
    if (view->count == count && wire_ends(reader))
        return view;
    free(view);
    return NULL;
}

const SaClmClusterNodeT_4 *view_find(const struct view *view, SaClmNodeIdT id)
{
    for (uint32_t i = 0; i < view->count; i++)
        if (view->nodes[i].nodeId == id)
            return &view->nodes[i];
    return NULL;
}

struct view *view_survivors(const struct view *before, const struct view *after)
{
    struct view *view = view_create(before->count < after->count ? before->count : after->count);
    if (view == NULL)
        return NULL;
    view->number = after->number;
    view->self = after->self;
    for (uint32_t i = 0; i < before->count && view->count < after->count; i++) {
        const SaClmClusterNodeT_4 *node = view_find(after, before->nodes[i].nodeId);
        if (node != NULL && node->initialViewNumber == before->nodes[i].initialViewNumber)
            view->nodes[view->count++] = *node;
    }
    return view;
}

void view_leave(struct view *view)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < view->count; i++)
        if (view->nodes[i].nodeId != view->self)
            memmove(&view->nodes[kept++], &view->nodes[i], sizeof view->nodes[i]);
    view->count = kept;
}

static struct notice *notice_create(const struct view *view, size_t room)
{
    struct notice *notice = calloc(1, sizeof *notice + room * sizeof notice->items[0]);
    if (notice != NULL) {
        notice->view = view->number;
        notice->members = view->count;
    }
    return notice;
}

static void add(struct notice *notice, const SaClmClusterNodeT_4 *node, SaClmClusterChangesT change)
{
    SaClmClusterNotificationT_4 *item = &notice->items[notice->count++];
    item->clusterNode = *node;
    item->clusterNode.member = change == SA_CLM_NODE_LEFT ? SA_FALSE : SA_TRUE;
    item->clusterChange = change;
}

struct notice *view_changes(const struct view *before, const struct view *after, unsigned flags)
{
    struct notice *notice = notice_create(after, (size_t)before->count + after->count);
    if (notice == NULL)
        return NULL;
    bool is_local = (flags & SA_TRACK_LOCAL) != 0;
    for (const SaClmClusterNodeT_4 *node = after->nodes; node < after->nodes + after->count; node++) {
        bool is_new = view_find(before, node->nodeId) == NULL;
        if ((is_new || (flags & SA_TRACK_CHANGES_ONLY) == 0) && (!is_local || node->nodeId == after->self))
            add(notice, node, is_new ? SA_CLM_NODE_JOINED : SA_CLM_NODE_NO_CHANGE);
    }
    for (const SaClmClusterNodeT_4 *node = before->nodes; node < before->nodes + before->count; node++)
        if (view_find(after, node->nodeId) == NULL && (!is_local || node->nodeId == after->self))
            add(notice, node, SA_CLM_NODE_LEFT);
    return notice;
}

struct notice *view_single(const struct view *view, const SaClmClusterNodeT_4 *node)
{
    struct notice *notice = notice_create(view, 1);
    if (notice != NULL)
        add(notice, node, node->member ? SA_CLM_NODE_NO_CHANGE : SA_CLM_NODE_LEFT);
    return notice;
}

SaClmClusterNodeT node_narrow(const SaClmClusterNodeT_4 *node)
{
    return (SaClmClusterNodeT){node->nodeId, node->nodeAddress, node->nodeName, node->member, node->bootTimestamp, node->initialViewNumber};
}

void notice_narrow(const struct notice *notice, void *to)
{
    for (uint32_t i = 0; i < notice->count; i++) {
        SaClmClusterNotificationT item = {node_narrow(&notice->items[i].clusterNode), notice->items[i].clusterChange};
        memcpy((char *)to + i * sizeof item, &item, sizeof item);
    }
}
