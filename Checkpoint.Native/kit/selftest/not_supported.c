/* A libSaCkpt that is of no use: every function answers NOT_SUPPORTED. What the kit passes against it proves nothing (self-test.sh).
 * With -DCRASH Initialize dies, and with -DAGREE all is OK. -DA01 makes it a libckpt, and -DCLM a libSaClm. */

#ifdef A01
#define NOT_SUPPORTED 20
#else
#define NOT_SUPPORTED 19
#endif

static int useless(void) {
#ifdef CRASH
    volatile int *nowhere = 0;
    return *nowhere;
#endif
#ifdef AGREE
    return 1;
#endif
    return NOT_SUPPORTED;
}

#define FUNCTION(name)                                                                                                                   \
    int name(void);                                                                                                                      \
    int name(void) {                                                                                                                     \
        return useless();                                                                                                                \
    }

#ifdef A01
FUNCTION(saCkptActiveCheckpointSet)
FUNCTION(saCkptSectionIteratorInitialize)
FUNCTION(saCkptSectionIteratorNext)
FUNCTION(saCkptSectionIteratorFinalize)
#endif

#ifdef CLM
FUNCTION(saClmInitialize)
FUNCTION(saClmSelectionObjectGet)
FUNCTION(saClmDispatch)
FUNCTION(saClmFinalize)
FUNCTION(saClmClusterTrack)
FUNCTION(saClmClusterTrackStop)
FUNCTION(saClmClusterNodeGet)
FUNCTION(saClmClusterNodeGetAsync)
#ifndef B1
FUNCTION(saClmInitialize_4)
FUNCTION(saClmClusterTrack_4)
FUNCTION(saClmClusterNodeGet_4)
FUNCTION(saClmClusterNotificationFree_4)
FUNCTION(saClmResponse_4)
#endif
#else
FUNCTION(saCkptInitialize)
FUNCTION(saCkptSelectionObjectGet)
FUNCTION(saCkptDispatch)
FUNCTION(saCkptFinalize)
FUNCTION(saCkptCheckpointOpen)
FUNCTION(saCkptCheckpointOpenAsync)
FUNCTION(saCkptCheckpointClose)
FUNCTION(saCkptCheckpointUnlink)
FUNCTION(saCkptCheckpointRetentionDurationSet)
FUNCTION(saCkptActiveReplicaSet)
FUNCTION(saCkptCheckpointStatusGet)
FUNCTION(saCkptSectionCreate)
FUNCTION(saCkptSectionDelete)
FUNCTION(saCkptSectionExpirationTimeSet)
FUNCTION(saCkptSectionIterationInitialize)
FUNCTION(saCkptSectionIterationNext)
FUNCTION(saCkptSectionIterationFinalize)
FUNCTION(saCkptCheckpointWrite)
FUNCTION(saCkptSectionOverwrite)
FUNCTION(saCkptCheckpointRead)
FUNCTION(saCkptCheckpointSynchronize)
FUNCTION(saCkptCheckpointSynchronizeAsync)
#ifndef B1
FUNCTION(saCkptSectionIdFree)
FUNCTION(saCkptIOVectorElementDataFree)
FUNCTION(saCkptInitialize_2)
FUNCTION(saCkptTrack)
FUNCTION(saCkptTrackStop)
FUNCTION(saCkptCheckpointTrack)
FUNCTION(saCkptCheckpointTrackStop)
FUNCTION(ncsCkptRegisterCkptArrivalCallback)

void saAisNameLend(const char *text, void *name);
void saAisNameLend(const char *text, void *name) {
    (void)text;
    (void)name;
}

const char *saAisNameBorrow(const void *name);
const char *saAisNameBorrow(const void *name) {
    (void)name;
    return "";
}
#endif
#endif
