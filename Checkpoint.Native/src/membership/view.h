/* The members of a view, and what a program is told of the step from one view to the next. No locks and no I/O. */
#ifndef CLM_VIEW_H
#define CLM_VIEW_H

#include <saClm.h>

#include "wire/wire.h"

/* Each of the two structures is one block, for free(). */
struct view {
    SaUint64T number;
    SaClmNodeIdT self;
    uint32_t count;
    SaClmClusterNodeT_4 nodes[];
};

struct notice {
    SaUint64T view;
    uint32_t members;
    uint32_t count;
    SaClmClusterNotificationT_4 items[];
};

/* NULL: no memory, or the bytes are no view. Behind a relay, a view may lack the local node. */
struct view *view_read(struct wire_reader *reader);

const SaClmClusterNodeT_4 *view_find(const struct view *view, SaClmNodeIdT id);

/* The nodes of `before` that have stayed until `after` without a restart, under the later number. NULL: no memory. */
struct view *view_survivors(const struct view *before, const struct view *after);

/* Removes the local node. */
void view_leave(struct view *view);

/* The items that these track flags ask for. NULL: no memory. */
struct notice *view_changes(const struct view *before, const struct view *after, unsigned flags);

/* One node, as unchanged if it is a member and else as having left. NULL: no memory. */
struct notice *view_single(const struct view *view, const SaClmClusterNodeT_4 *node);

/* Writes the items in the layout of B.01.01. `to` may be the items' own memory. */
void notice_narrow(const struct notice *notice, void *to);
SaClmClusterNodeT node_narrow(const SaClmClusterNodeT_4 *node);

#endif
