/* The layouts of <saClm.h>, checked when the library is compiled. */
#include <saClm.h>

#include "abi/layout.h"

SIZE(SaClmHandleT, 8);

SIZE(SaClmNodeAddressT, 72);
FIELD(SaClmNodeAddressT, family, 0, 4);
FIELD(SaClmNodeAddressT, length, 4, 2);
FIELD(SaClmNodeAddressT, value, 6, 64);

SIZE(SaClmClusterNodeT, 360);
FIELD(SaClmClusterNodeT, nodeId, 0, 4);
FIELD(SaClmClusterNodeT, nodeAddress, 4, 72);
FIELD(SaClmClusterNodeT, nodeName, 76, 258);
FIELD(SaClmClusterNodeT, member, 336, 4);
FIELD(SaClmClusterNodeT, bootTimestamp, 344, 8);
FIELD(SaClmClusterNodeT, initialViewNumber, 352, 8);

SIZE(SaClmClusterNotificationT, 368);
FIELD(SaClmClusterNotificationT, clusterChange, 360, 4);

SIZE(SaClmClusterNotificationBufferT, 24);
FIELD(SaClmClusterNotificationBufferT, viewNumber, 0, 8);
FIELD(SaClmClusterNotificationBufferT, numberOfItems, 8, 4);
FIELD(SaClmClusterNotificationBufferT, notification, 16, 8);

SIZE(SaClmCallbacksT, 16);
FIELD(SaClmCallbacksT, saClmClusterTrackCallback, 8, 8);

SIZE(SaClmClusterNodeT_4, 616);
FIELD(SaClmClusterNodeT_4, nodeId, 0, 4);
FIELD(SaClmClusterNodeT_4, nodeAddress, 4, 72);
FIELD(SaClmClusterNodeT_4, nodeName, 76, 258);
FIELD(SaClmClusterNodeT_4, executionEnvironment, 334, 258);
FIELD(SaClmClusterNodeT_4, member, 592, 4);
FIELD(SaClmClusterNodeT_4, bootTimestamp, 600, 8);
FIELD(SaClmClusterNodeT_4, initialViewNumber, 608, 8);

SIZE(SaClmClusterNotificationT_4, 624);
FIELD(SaClmClusterNotificationT_4, clusterChange, 616, 4);

SIZE(SaClmClusterNotificationBufferT_4, 24);
FIELD(SaClmClusterNotificationBufferT_4, viewNumber, 0, 8);
FIELD(SaClmClusterNotificationBufferT_4, numberOfItems, 8, 4);
FIELD(SaClmClusterNotificationBufferT_4, notification, 16, 8);

SIZE(SaClmCallbacksT_4, 16);
FIELD(SaClmCallbacksT_4, saClmClusterTrackCallback, 8, 8);

SIZE(SaNtfCorrelationIdsT, 24);
FIELD(SaNtfCorrelationIdsT, parentCorrelationId, 8, 8);
FIELD(SaNtfCorrelationIdsT, notificationId, 16, 8);
