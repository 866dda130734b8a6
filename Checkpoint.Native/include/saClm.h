/*
 * The Cluster Membership Service, B.01.01 and B.04.01. Belongs to libSaClm.so.0.
 */
#ifndef SA_CLM_H
#define SA_CLM_H

#include <saClm_B_01_01.h>

/* The track callback has one type of the Notification Service. Another vendor's header defines it, if there is one. */
#if __has_include(<saNtf.h>)
#include <saNtf.h>
#else
typedef SaUint64T SaNtfIdentifierT;
typedef struct {
    SaNtfIdentifierT rootCorrelationId;
    SaNtfIdentifierT parentCorrelationId;
    SaNtfIdentifierT notificationId;
} SaNtfCorrelationIdsT;
#endif

#ifdef __cplusplus
extern "C" {
#endif

typedef enum { SA_CLM_CHANGE_VALIDATE = 1, SA_CLM_CHANGE_START = 2, SA_CLM_CHANGE_ABORTED = 3, SA_CLM_CHANGE_COMPLETED = 4 } SaClmChangeStepT;
typedef enum { SA_CLM_CALLBACK_RESPONSE_OK = 1, SA_CLM_CALLBACK_RESPONSE_REJECTED = 2, SA_CLM_CALLBACK_RESPONSE_ERROR = 3 } SaClmResponseT;
typedef enum { SA_CLM_ADMIN_UNLOCKED = 1, SA_CLM_ADMIN_LOCKED = 2, SA_CLM_ADMIN_SHUTTING_DOWN = 3 } SaClmAdminStateT;
typedef enum { SA_CLM_ADMIN_UNLOCK = 1, SA_CLM_ADMIN_LOCK = 2, SA_CLM_ADMIN_SHUTDOWN = 3, SA_CLM_ADMIN_RESET = 4, SA_CLM_ADMIN_ACTION = 5 } SaClmAdminOperationIdT;
typedef enum { SA_CLM_CLUSTER_CHANGE_STATUS = 1, SA_CLM_ADMIN_STATE = 2 } SaClmStateT;
typedef enum { SA_CLM_ROOT_CAUSE_ENTITY = 1 } SaClmAdditionalInfoIdT_4;
typedef enum {
    SA_CLM_NTFID_NODE_JOIN = 0x65,
    SA_CLM_NTFID_NODE_LEAVE = 0x66,
    SA_CLM_NTFID_NODE_RECONFIG = 0x67,
    SA_CLM_NTFID_NODE_ADMIN_STATE = 0x68
} SaClmNotificationMinorIdT;

typedef struct {
    SaClmNodeIdT nodeId;
    SaClmNodeAddressT nodeAddress;
    SaNameT nodeName;
    SaNameT executionEnvironment;
    SaBoolT member;
    SaTimeT bootTimestamp;
    SaUint64T initialViewNumber;
} SaClmClusterNodeT_4;

typedef struct {
    SaClmClusterNodeT_4 clusterNode;
    SaClmClusterChangesT clusterChange;
} SaClmClusterNotificationT_4;

typedef struct {
    SaUint64T viewNumber;
    SaUint32T numberOfItems;
    SaClmClusterNotificationT_4 *notification;
} SaClmClusterNotificationBufferT_4;

typedef void (*SaClmClusterTrackCallbackT_4)(
    const SaClmClusterNotificationBufferT_4 *notificationBuffer, SaUint32T numberOfMembers, SaInvocationT invocation, const SaNameT *rootCauseEntity,
    const SaNtfCorrelationIdsT *correlationIds, SaClmChangeStepT step, SaTimeT timeSupervision, SaAisErrorT error);
typedef void (*SaClmClusterNodeGetCallbackT_4)(SaInvocationT invocation, const SaClmClusterNodeT_4 *clusterNode, SaAisErrorT error);

typedef struct {
    SaClmClusterNodeGetCallbackT_4 saClmClusterNodeGetCallback;
    SaClmClusterTrackCallbackT_4 saClmClusterTrackCallback;
} SaClmCallbacksT_4;

SaAisErrorT saClmInitialize_4(SaClmHandleT *clmHandle, const SaClmCallbacksT_4 *clmCallbacks, SaVersionT *version);
SaAisErrorT saClmClusterTrack_4(SaClmHandleT clmHandle, SaUint8T trackFlags, SaClmClusterNotificationBufferT_4 *notificationBuffer);
SaAisErrorT saClmClusterNodeGet_4(SaClmHandleT clmHandle, SaClmNodeIdT nodeId, SaTimeT timeout, SaClmClusterNodeT_4 *clusterNode);
SaAisErrorT saClmClusterNotificationFree_4(SaClmHandleT clmHandle, SaClmClusterNotificationT_4 *notification);
SaAisErrorT saClmResponse_4(SaClmHandleT clmHandle, SaInvocationT invocation, SaClmResponseT response);

#ifdef __cplusplus
}
#endif

#endif
