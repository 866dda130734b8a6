/* The functions of B.01.01, which every libSaClm has. */
#include "abi/export.h"
#include "calls/core.h"
#include "membership/service.h"

const struct flavour flavour = {.major = 1, .minor = 1, .profile = PROFILE_STRICT, .extended_names = true, .has_own_rules = true};

EXPORTED SaAisErrorT saClmInitialize(SaClmHandleT *clmHandle, const SaClmCallbacksT *clmCallbacks, SaVersionT *version)
{
    struct clm_program program = {.is_b4 = false};
    if (clmCallbacks != NULL)
        program.b1 = *clmCallbacks;
    WITHOUT_CANCELLATION(clm_initialize(clmHandle, &program, version));
}

EXPORTED SaAisErrorT saClmClusterTrack(SaClmHandleT clmHandle, SaUint8T trackFlags, SaClmClusterNotificationBufferT *notificationBuffer)
{
    WITHOUT_CANCELLATION(clm_track((struct clm_caller){.handle = clmHandle, .is_b4 = false}, trackFlags, notificationBuffer));
}

EXPORTED SaAisErrorT saClmClusterNodeGet(SaClmHandleT clmHandle, SaClmNodeIdT nodeId, SaTimeT timeout, SaClmClusterNodeT *clusterNode)
{
    WITHOUT_CANCELLATION(clm_node_get((struct clm_caller){.handle = clmHandle, .is_b4 = false}, nodeId, clusterNode, timeout));
}

EXPORTED SaAisErrorT saClmSelectionObjectGet(SaClmHandleT clmHandle, SaSelectionObjectT *selectionObject)
{
    WITHOUT_CANCELLATION(ckpt_selection_object_get(clmHandle, selectionObject));
}

EXPORTED SaAisErrorT saClmDispatch(SaClmHandleT clmHandle, SaDispatchFlagsT dispatchFlags)
{
    WITHOUT_CANCELLATION(ckpt_dispatch(clmHandle, dispatchFlags, cancel_state));
}

EXPORTED SaAisErrorT saClmFinalize(SaClmHandleT clmHandle)
{
    RETURN_GUARDED_OR(ckpt_finalize(clmHandle), reentry_finalize(clmHandle));
}

EXPORTED SaAisErrorT saClmClusterTrackStop(SaClmHandleT clmHandle)
{
    WITHOUT_CANCELLATION(clm_track_stop(clmHandle));
}

EXPORTED SaAisErrorT saClmClusterNodeGetAsync(SaClmHandleT clmHandle, SaInvocationT invocation, SaClmNodeIdT nodeId)
{
    WITHOUT_CANCELLATION(clm_node_get_async(clmHandle, invocation, nodeId));
}
