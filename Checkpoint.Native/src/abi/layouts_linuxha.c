/* The layouts of <saf/ais.h>, checked when the library is compiled. */
#include <saf/ais.h>

#include "abi/layout.h"

SIZE(SaNameT, 34);
FIELD(SaNameT, length, 0, 2);
FIELD(SaNameT, value, 2, 32);

SIZE(SaVersionT, 3);
FIELD(SaVersionT, major, 1, 1);
FIELD(SaVersionT, minor, 2, 1);

SIZE(SaCkptHandleT, 4);

SIZE(SaCkptCheckpointHandleT, 4);

SIZE(SaCkptSectionIteratorT, 4);

SIZE(SaCkptCheckpointOpenFlagsT, 8);

SIZE(SaCkptCheckpointCreationAttributesT, 48);
FIELD(SaCkptCheckpointCreationAttributesT, creationFlags, 0, 8);
FIELD(SaCkptCheckpointCreationAttributesT, checkpointSize, 8, 4);
FIELD(SaCkptCheckpointCreationAttributesT, retentionDuration, 16, 8);
FIELD(SaCkptCheckpointCreationAttributesT, maxSections, 24, 8);
FIELD(SaCkptCheckpointCreationAttributesT, maxSectionSize, 32, 4);
FIELD(SaCkptCheckpointCreationAttributesT, maxSectionIdSize, 40, 8);

SIZE(SaCkptSectionIdT, 16);
FIELD(SaCkptSectionIdT, id, 0, 8);
FIELD(SaCkptSectionIdT, idLen, 8, 8);

SIZE(SaCkptSectionCreationAttributesT, 16);
FIELD(SaCkptSectionCreationAttributesT, expirationTime, 8, 8);

SIZE(SaCkptSectionDescriptorT, 40);
FIELD(SaCkptSectionDescriptorT, expirationTime, 16, 8);
FIELD(SaCkptSectionDescriptorT, sectionSize, 24, 4);
FIELD(SaCkptSectionDescriptorT, sectionState, 28, 4);
FIELD(SaCkptSectionDescriptorT, lastUpdate, 32, 8);

SIZE(SaCkptIOVectorElementT, 40);
FIELD(SaCkptIOVectorElementT, dataBuffer, 16, 8);
FIELD(SaCkptIOVectorElementT, dataSize, 24, 4);
FIELD(SaCkptIOVectorElementT, dataOffset, 28, 4);
FIELD(SaCkptIOVectorElementT, readSize, 32, 4);

SIZE(SaCkptCheckpointStatusT, 64);
FIELD(SaCkptCheckpointStatusT, numberOfSections, 48, 8);
FIELD(SaCkptCheckpointStatusT, memoryUsed, 56, 8);

SIZE(SaCkptCallbacksT, 16);
FIELD(SaCkptCallbacksT, saCkptCheckpointSynchronizeCallback, 8, 8);
