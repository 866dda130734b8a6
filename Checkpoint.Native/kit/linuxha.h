/* Linux-HA's binary interface (A.01.01), and what its cases are written with. Its codes up to 16 are those of SaAisErrorT. */
#ifndef KIT_LINUXHA_H
#define KIT_LINUXHA_H

#include "kit.h"

enum { HA_NAME_MAX = 32, HA_READ = 1, HA_WRITE = 2, HA_COLOCATED = 4, HA_ALL_MODES = 7 };
#define HA_FAILED_OPERATION ((SaAisErrorT)22)
#define SA_TIME_ONE_HOUR (60 * SA_TIME_ONE_MINUTE)

struct ha_name {
    SaUint16T length;
    char value[HA_NAME_MAX];
};

struct ha_attributes {
    unsigned long flags;
    int size;
    SaTimeT retention;
    unsigned long max_sections;
    int max_section_size;
    unsigned long max_id_size;
};

struct ha_id {
    void *bytes;
    unsigned long length;
};

struct ha_creation {
    struct ha_id *id;
    SaTimeT expiration;
};

struct ha_descriptor {
    struct ha_id id;
    SaTimeT expiration;
    int size;
    int state;
    SaTimeT last_update;
};

struct ha_element {
    struct ha_id id;
    void *data;
    int size;
    int offset;
    int read_size;
};

struct ha_status {
    struct ha_attributes attributes;
    unsigned long sections;
    unsigned long memory_used;
};

struct ha_callbacks {
    void (*open)(int invocation, const int *checkpoint, int error);
    void (*synchronize)(int invocation, int error);
};

struct ha_calls {
    SaAisErrorT (*Initialize)(int *library, const struct ha_callbacks *callbacks, const SaVersionT *version);
    SaAisErrorT (*SelectionObjectGet)(const int *library, int *out);
    SaAisErrorT (*Dispatch)(const int *library, SaDispatchFlagsT flags);
    SaAisErrorT (*Finalize)(const int *library);
    SaAisErrorT (*CheckpointOpen)(const int *library, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags, SaTimeT timeout, int *checkpoint);
    SaAisErrorT (*CheckpointOpenAsync)(const int *library, int invocation, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags);
    SaAisErrorT (*CheckpointClose)(const int *checkpoint);
    SaAisErrorT (*CheckpointUnlink)(const int *library, const struct ha_name *name);
    SaAisErrorT (*CheckpointRetentionDurationSet)(const int *checkpoint, SaTimeT duration);
    SaAisErrorT (*ActiveCheckpointSet)(const int *checkpoint);
    SaAisErrorT (*CheckpointStatusGet)(const int *checkpoint, struct ha_status *status);
    SaAisErrorT (*CheckpointSynchronize)(const int *checkpoint, SaTimeT timeout);
    SaAisErrorT (*CheckpointSynchronizeAsync)(const int *library, int invocation, const int *checkpoint);
    SaAisErrorT (*SectionCreate)(const int *checkpoint, struct ha_creation *attributes, const void *data, unsigned long size);
    SaAisErrorT (*SectionDelete)(const int *checkpoint, const struct ha_id *id);
    SaAisErrorT (*SectionExpirationTimeSet)(const int *checkpoint, const struct ha_id *id, SaTimeT time);
    SaAisErrorT (*SectionOverwrite)(const int *checkpoint, const struct ha_id *id, const void *data, int size);
    SaAisErrorT (*CheckpointWrite)(const int *checkpoint, const struct ha_element *vector, unsigned long count, unsigned long *index);
    SaAisErrorT (*CheckpointRead)(const int *checkpoint, struct ha_element *vector, unsigned long count, unsigned long *index);
    SaAisErrorT (*SectionIteratorInitialize)(const int *checkpoint, SaCkptSectionsChosenT chosen, SaTimeT time, int *iterator);
    SaAisErrorT (*SectionIteratorNext)(int *iterator, struct ha_descriptor *descriptor);
    SaAisErrorT (*SectionIteratorFinalize)(int *iterator);
};
extern struct ha_calls HA;
extern const SaVersionT ha_version;

#define HA_CALLS(each) \
    each(Initialize), each(SelectionObjectGet), each(Dispatch), each(Finalize), each(CheckpointOpen), \
    each(CheckpointOpenAsync), each(CheckpointClose), each(CheckpointUnlink), each(CheckpointRetentionDurationSet), each(ActiveCheckpointSet), \
    each(CheckpointStatusGet), each(CheckpointSynchronize), each(CheckpointSynchronizeAsync), each(SectionCreate), each(SectionDelete), \
    each(SectionExpirationTimeSet), each(SectionOverwrite), each(CheckpointWrite), each(CheckpointRead), each(SectionIteratorInitialize), \
    each(SectionIteratorNext), each(SectionIteratorFinalize)

/* NULL, or what the library lacks. */
const char *ha_bind(void);
bool ha_unlink_all(const SaNameT *names, unsigned count);

/* Where the original's code is an accident. */
#define HA_REFUSED(call) KIT_EXPECT_ANY(call, SA_AIS_ERR_INVALID_PARAM, SA_AIS_ERR_BAD_HANDLE, SA_AIS_ERR_LIBRARY, SA_AIS_ERR_NOT_EXIST, HA_FAILED_OPERATION)

/* A new checkpoint for 10 sections of 100 bytes with ids of 10, open in all modes. */
struct ha_f {
    int library, h;
    const struct ha_name *name;
    struct ha_attributes attributes;
};
struct ha_f ha_fixture(void);
int ha_initialize(void);
/* A fresh name of 32 bytes, which ends before a guard page. */
struct ha_name *ha_name(void);
const int *ha_open(const struct ha_f *f, unsigned long flags);
SaAisErrorT ha_try_open(const struct ha_f *f, unsigned long flags);

/* NULL, -1, finalized; for checkpoints also closed. */
const int *ha_bad_library(int kind);
const int *ha_bad_checkpoint(int kind);
#define HA_EACH_BAD_LIBRARY for (int bad = 0; bad < 3; bad++)
#define HA_EACH_BAD_CHECKPOINT for (int bad = 0; bad < 4; bad++)

/* "" is the default section. */
struct ha_id *ha_id(const char *text);
struct ha_element *ha_element(const char *id, int size, int offset);
SaAisErrorT ha_create(const int *h, const char *id, SaTimeT expiration);
/* What ha_create stores and ha_element holds: the first 14 bytes, or as many as the element has. */
#define HA_DATA kit_pattern(1, 128)
void ha_expect(const int *h, const char *id, const void *data, size_t size);
struct ha_status ha_status(const int *h);

struct ha_callback {
    int count, invocation, checkpoint, error;
};
extern struct ha_callback ha_last;
/* Waits for exactly one callback. */
void ha_dispatch(const int *library, int invocation);

#endif
