/* Any vendor's libSaCkpt, bound at run time. */
#ifndef COMPARE_LIBRARY_H
#define COMPARE_LIBRARY_H

#include <saCkpt.h>
#include <stdbool.h>

#define LIBRARY_CALLS(X) \
    X(Initialize) X(SelectionObjectGet) X(Dispatch) X(Finalize) X(CheckpointOpen) X(CheckpointOpenAsync) X(CheckpointClose) X(CheckpointUnlink) \
    X(CheckpointRetentionDurationSet) X(ActiveReplicaSet) X(CheckpointStatusGet) X(SectionCreate) X(SectionDelete) X(SectionExpirationTimeSet) \
    X(SectionIterationInitialize) X(SectionIterationNext) X(SectionIterationFinalize) X(CheckpointWrite) X(SectionOverwrite) X(CheckpointRead) \
    X(CheckpointSynchronize) X(CheckpointSynchronizeAsync)

struct library {
#define MEMBER(name) __typeof__(&saCkpt##name) name; /* NOLINT(bugprone-macro-parentheses): it is a declaration. */
    LIBRARY_CALLS(MEMBER)
#undef MEMBER
};

extern struct library ckpt;

/* Returns NULL, or the reason why the library cannot be used. */
const char *library_load(const char *path);

/* StatusGet for the descriptors of both ABIs. */
SaAisErrorT library_status(SaCkptCheckpointHandleT handle, SaCkptCheckpointDescriptorT *status);

#endif
