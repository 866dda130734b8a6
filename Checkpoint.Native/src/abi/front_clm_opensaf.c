/* libSaClm.so.0: the binary interface of OpenSAF, which adds B.04.01 to front_clm.c. */
#include <stdlib.h>

#include "abi/export.h"
#include "membership/service.h"

const bool clm_is_openais = false;

EXPORTED SaAisErrorT saClmInitialize_4(SaClmHandleT *clmHandle, const SaClmCallbacksT_4 *clmCallbacks, SaVersionT *version)
{
    struct clm_program program = {.is_b4 = true};
    if (clmCallbacks != NULL)
        program.b4 = *clmCallbacks;
    WITHOUT_CANCELLATION(clm_initialize(clmHandle, &program, version));
}

EXPORTED SaAisErrorT saClmClusterTrack_4(SaClmHandleT clmHandle, SaUint8T trackFlags, SaClmClusterNotificationBufferT_4 *notificationBuffer)
{
    WITHOUT_CANCELLATION(clm_track((struct clm_caller){.handle = clmHandle, .is_b4 = true}, trackFlags, notificationBuffer));
}

EXPORTED SaAisErrorT saClmClusterNodeGet_4(SaClmHandleT clmHandle, SaClmNodeIdT nodeId, SaTimeT timeout, SaClmClusterNodeT_4 *clusterNode)
{
    WITHOUT_CANCELLATION(clm_node_get((struct clm_caller){.handle = clmHandle, .is_b4 = true}, nodeId, clusterNode, timeout));
}

static SaAisErrorT check_b4(SaClmHandleT handle)
{
    WITHOUT_CANCELLATION(clm_check((struct clm_caller){.handle = handle, .is_b4 = true}));
}

EXPORTED SaAisErrorT saClmClusterNotificationFree_4(SaClmHandleT clmHandle, SaClmClusterNotificationT_4 *notification)
{
    SaAisErrorT error = notification == NULL ? SA_AIS_ERR_INVALID_PARAM : check_b4(clmHandle);
    if (error == SA_AIS_OK)
        free(notification);
    return error;
}

/* Hosts leave without asking, so every callback has the step COMPLETED, and no invocation waits for a response. */
/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
EXPORTED SaAisErrorT saClmResponse_4(SaClmHandleT clmHandle, SaInvocationT invocation, SaClmResponseT response)
{
    if (invocation == 0 || response < SA_CLM_CALLBACK_RESPONSE_OK || response > SA_CLM_CALLBACK_RESPONSE_ERROR)
        return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = check_b4(clmHandle);
    return error == SA_AIS_OK ? SA_AIS_ERR_INVALID_PARAM : error;
}
