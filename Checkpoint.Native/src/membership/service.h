/*
 * The Cluster Membership Service behind both binary interfaces.
 * Checks run in this order: arguments that need no context, the handle, its version, and the rest.
 * Selection object, Dispatch and Finalize are those of the core.
 */
#ifndef CLM_SERVICE_H
#define CLM_SERVICE_H

#include "membership/tracker.h"

/* A handle, and the version of the function that it was passed to. */
struct clm_caller {
    SaClmHandleT handle;
    bool is_b4;
};

SaAisErrorT clm_initialize(SaClmHandleT *out, const struct clm_program *program, SaVersionT *version);

/* The buffer and the node have the caller's version. */
SaAisErrorT clm_track(struct clm_caller caller, SaUint8T flags, void *buffer);
SaAisErrorT clm_node_get(struct clm_caller caller, SaClmNodeIdT id, void *node, SaTimeT timeout);

SaAisErrorT clm_track_stop(SaClmHandleT handle);
SaAisErrorT clm_node_get_async(SaClmHandleT handle, SaInvocationT invocation, SaClmNodeIdT id);

/* OK, BAD_HANDLE or VERSION. */
SaAisErrorT clm_check(struct clm_caller caller);

#endif
