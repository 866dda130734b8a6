/* Prints each membership that libSaClm reports at a socket: "NUMBER ID:FIRST-VIEW...", or "0" when its own node is out. */
#define SA_CLM_B01
#include <saClm.h>
#include <stdio.h>
#include <stdlib.h>

static SaClmNodeIdT self;

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_track(const SaClmClusterNotificationBufferT *buffer, SaUint32T members, SaAisErrorT error)
{
    (void)members;
    if (error != SA_AIS_OK)
        exit(1);
    const SaClmClusterNotificationT *end = buffer->notification + buffer->numberOfItems;
    int is_member = 0;
    for (const SaClmClusterNotificationT *item = buffer->notification; item < end; item++)
        is_member |= item->clusterNode.nodeId == self && item->clusterNode.member;
    printf("%llu", is_member ? (unsigned long long)buffer->viewNumber : 0);
    for (const SaClmClusterNotificationT *item = buffer->notification; is_member && item < end; item++)
        if (item->clusterNode.member)
            printf(" %u:%llu", item->clusterNode.nodeId, (unsigned long long)item->clusterNode.initialViewNumber);
    printf("\n");
    if (fflush(stdout) != 0)
        perror("tracker: standard output");
}

int main(int argc, char **argv)
{
    SaClmHandleT handle;
    SaClmClusterNodeT own;
    if (argc != 2 || setenv("CHECKPOINT_SOCKET", argv[1], 1) != 0)
        return 2;
    if (saClmInitialize(&handle, &(SaClmCallbacksT){NULL, on_track}, &(SaVersionT){'B', 1, 1}) != SA_AIS_OK)
        return 1;
    if (saClmClusterNodeGet(handle, SA_CLM_LOCAL_NODE_ID, SA_TIME_MAX, &own) != SA_AIS_OK)
        return 1;
    self = own.nodeId;
    if (saClmClusterTrack(handle, SA_TRACK_CURRENT | SA_TRACK_CHANGES, NULL) != SA_AIS_OK)
        return 1;
    return saClmDispatch(handle, SA_DISPATCH_BLOCKING) == SA_AIS_OK ? 0 : 1;
}
