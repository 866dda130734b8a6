/*
 * The Checkpoint Service A.01.01 as Linux-HA's heartbeat shipped it. Belongs to libckpt.so.0.
 */
#ifndef SAF_AIS_CHECKPOINT_H
#define SAF_AIS_CHECKPOINT_H

#include "ais_base.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef int SaCkptHandleT;
typedef int SaCkptCheckpointHandleT;
typedef int SaCkptSectionIteratorT;

typedef SaUint32T SaCkptCheckpointCreationFlagsT;
#define SA_CKPT_WR_ALL_REPLICAS 0x1
#define SA_CKPT_WR_ACTIVE_REPLICA 0x2
#define SA_CKPT_WR_ACTIVE_REPLICA_WEAK 0x4

/* Only an open with COLOCATED creates a checkpoint. */
typedef SaUint32T SaCkptCheckpointOpenFlagsT;
#define SA_CKPT_CHECKPOINT_READ 0x1
#define SA_CKPT_CHECKPOINT_WRITE 0x2
#define SA_CKPT_CHECKPOINT_COLOCATED 0x4

/* Every checkpoint has the default section, which counts against maxSections. */
typedef struct {
    SaCkptCheckpointCreationFlagsT creationFlags;
    SaSizeT checkpointSize;
    SaTimeT retentionDuration;
    SaUint32T maxSections;
    SaSizeT maxSectionSize;
    SaUint32T maxSectionIdSize;
} SaCkptCheckpointCreationAttributesT;

/* An id that the library generates, or that an iterator returns, is the caller's to free(). */
typedef struct {
    SaUint8T *id;
    SaUint32T idLen;
} SaCkptSectionIdT;
#define SA_CKPT_DEFAULT_SECTION_ID {NULL, 0}
#define SA_CKPT_GENERATED_SECTION_ID {NULL, 0}

typedef struct {
    SaCkptSectionIdT *sectionId;
    SaTimeT expirationTime;
} SaCkptSectionCreationAttributesT;

typedef enum { SA_CKPT_SECTION_VALID = 1, SA_CKPT_SECTION_CORRUPTED = 2 } SaCkptSectionStateT;

typedef struct {
    SaCkptSectionIdT sectionId;
    SaTimeT expirationTime;
    SaSizeT sectionSize;
    SaCkptSectionStateT sectionState;
    SaTimeT lastUpdate;
} SaCkptSectionDescriptorT;

typedef enum {
    SA_CKPT_SECTIONS_FOREVER = 1,
    SA_CKPT_SECTIONS_LEQ_EXPIRATION_TIME = 2,
    SA_CKPT_SECTIONS_GEQ_EXPIRATION_TIME = 3,
    SA_CKPT_SECTIONS_CORRUPTED = 4,
    SA_CKPT_SECTIONS_ANY = 5
} SaCkptSectionsChosenT;

typedef struct {
    SaCkptSectionIdT sectionId;
    void *dataBuffer;
    SaSizeT dataSize;
    SaOffsetT dataOffset;
    SaSizeT readSize;
} SaCkptIOVectorElementT;

typedef struct {
    SaCkptCheckpointCreationAttributesT checkpointCreationAttributes;
    SaUint32T numberOfSections;
    SaUint32T memoryUsed;
} SaCkptCheckpointStatusT;

typedef void (*SaCkptCheckpointOpenCallbackT)(SaInvocationT invocation, const SaCkptCheckpointHandleT *checkpointHandle, SaErrorT error);
typedef void (*SaCkptCheckpointSynchronizeCallbackT)(SaInvocationT invocation, SaErrorT error);

typedef struct {
    SaCkptCheckpointOpenCallbackT saCkptCheckpointOpenCallback;
    SaCkptCheckpointSynchronizeCallbackT saCkptCheckpointSynchronizeCallback;
} SaCkptCallbacksT;

SaErrorT saCkptInitialize(SaCkptHandleT *ckptHandle, const SaCkptCallbacksT *callbacks, const SaVersionT *version);
SaErrorT saCkptSelectionObjectGet(const SaCkptHandleT *ckptHandle, SaSelectionObjectT *selectionObject);
SaErrorT saCkptDispatch(const SaCkptHandleT *ckptHandle, SaDispatchFlagsT flags);
SaErrorT saCkptFinalize(const SaCkptHandleT *ckptHandle);
SaErrorT saCkptCheckpointOpen(
    const SaCkptHandleT *ckptHandle, const SaNameT *name, const SaCkptCheckpointCreationAttributesT *attributes,
    SaCkptCheckpointOpenFlagsT flags, SaTimeT timeout, SaCkptCheckpointHandleT *checkpointHandle);
SaErrorT saCkptCheckpointOpenAsync(
    const SaCkptHandleT *ckptHandle, SaInvocationT invocation, const SaNameT *name, const SaCkptCheckpointCreationAttributesT *attributes,
    SaCkptCheckpointOpenFlagsT flags);
SaErrorT saCkptCheckpointClose(const SaCkptCheckpointHandleT *checkpointHandle);
SaErrorT saCkptCheckpointUnlink(const SaCkptHandleT *ckptHandle, const SaNameT *name);
SaErrorT saCkptCheckpointRetentionDurationSet(const SaCkptCheckpointHandleT *checkpointHandle, SaTimeT duration);
SaErrorT saCkptActiveCheckpointSet(const SaCkptCheckpointHandleT *checkpointHandle);
SaErrorT saCkptCheckpointStatusGet(const SaCkptCheckpointHandleT *checkpointHandle, SaCkptCheckpointStatusT *status);
SaErrorT saCkptCheckpointSynchronize(const SaCkptCheckpointHandleT *checkpointHandle, SaTimeT timeout);
SaErrorT saCkptCheckpointSynchronizeAsync(
    const SaCkptHandleT *ckptHandle, SaInvocationT invocation, const SaCkptCheckpointHandleT *checkpointHandle);
SaErrorT saCkptSectionCreate(
    const SaCkptCheckpointHandleT *checkpointHandle, SaCkptSectionCreationAttributesT *attributes, const void *data, SaUint32T size);
SaErrorT saCkptSectionDelete(const SaCkptCheckpointHandleT *checkpointHandle, const SaCkptSectionIdT *id);
SaErrorT saCkptSectionExpirationTimeSet(const SaCkptCheckpointHandleT *checkpointHandle, const SaCkptSectionIdT *id, SaTimeT time);
SaErrorT saCkptSectionOverwrite(const SaCkptCheckpointHandleT *checkpointHandle, const SaCkptSectionIdT *id, SaUint8T *data, SaSizeT size);
SaErrorT saCkptCheckpointWrite(
    const SaCkptCheckpointHandleT *checkpointHandle, const SaCkptIOVectorElementT *vector, SaUint32T count, SaUint32T *index);
SaErrorT saCkptCheckpointRead(const SaCkptCheckpointHandleT *checkpointHandle, SaCkptIOVectorElementT *vector, SaUint32T count, SaUint32T *index);
SaErrorT saCkptSectionIteratorInitialize(
    const SaCkptCheckpointHandleT *checkpointHandle, SaCkptSectionsChosenT chosen, SaTimeT time, SaCkptSectionIteratorT *iterator);
SaErrorT saCkptSectionIteratorNext(SaCkptSectionIteratorT *iterator, SaCkptSectionDescriptorT *descriptor);
SaErrorT saCkptSectionIteratorFinalize(SaCkptSectionIteratorT *iterator);

#ifdef __cplusplus
}
#endif

#endif
