/* libckpt.so.0: the binary interface of Linux-HA (A.01.01). */
#include "abi/export.h"
#include "base/profile.h"
#include "linuxha/service.h"

/* Version B.2, so that the host does not compare the retention at an open. */
const struct flavour flavour = {.major = 2, .minor = 2, .profile = PROFILE_STRICT, .has_own_rules = true, .is_linux_ha = true};

/* The core's header declares most of these names with other types, so the symbols are named with asm labels. */
#define FUNCTION(name, call, ...)                            \
    EXPORTED int front_##name(__VA_ARGS__) __asm__(#name); \
    int front_##name(__VA_ARGS__)                            \
    {                                                        \
        RETURN_GUARDED_OR(ha_code(call), ha_code(SA_AIS_ERR_LIBRARY)); \
    }

FUNCTION(saCkptInitialize, ha_initialize(library, callbacks, version),
    int *library, const struct ha_callbacks *callbacks, const SaVersionT *version)
FUNCTION(saCkptSelectionObjectGet, ha_selection_object_get(library, out), const int *library, int *out)
FUNCTION(saCkptDispatch, ha_dispatch(library, flags, cancel_state), const int *library, SaDispatchFlagsT flags)
FUNCTION(saCkptFinalize, ha_finalize(library), const int *library)
FUNCTION(saCkptCheckpointOpen, ha_open(library, name, attributes, flags, timeout, checkpoint),
    const int *library, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags, SaTimeT timeout, int *checkpoint)
FUNCTION(saCkptCheckpointOpenAsync, ha_open_async(library, invocation, name, attributes, flags),
    const int *library, int invocation, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags)
FUNCTION(saCkptCheckpointClose, ha_close(checkpoint), const int *checkpoint)
FUNCTION(saCkptCheckpointUnlink, ha_unlink(library, name), const int *library, const struct ha_name *name)
FUNCTION(saCkptCheckpointRetentionDurationSet, ha_retention_set(checkpoint, duration), const int *checkpoint, SaTimeT duration)
FUNCTION(saCkptActiveCheckpointSet, ha_active_set(checkpoint), const int *checkpoint)
FUNCTION(saCkptCheckpointStatusGet, ha_status_get(checkpoint, status), const int *checkpoint, struct ha_status *status)
FUNCTION(saCkptCheckpointSynchronize, ha_synchronize(checkpoint, timeout), const int *checkpoint, SaTimeT timeout)
FUNCTION(saCkptCheckpointSynchronizeAsync, ha_synchronize_async(library, invocation, checkpoint),
    const int *library, int invocation, const int *checkpoint)
FUNCTION(saCkptSectionCreate, ha_section_create(checkpoint, attributes, data, size),
    const int *checkpoint, struct ha_creation *attributes, const void *data, unsigned long size)
FUNCTION(saCkptSectionDelete, ha_section_delete(checkpoint, id), const int *checkpoint, const struct ha_id *id)
FUNCTION(saCkptSectionExpirationTimeSet, ha_expiration_set(checkpoint, id, time), const int *checkpoint, const struct ha_id *id, SaTimeT time)
FUNCTION(saCkptSectionOverwrite, ha_overwrite(checkpoint, id, data, size),
    const int *checkpoint, const struct ha_id *id, const void *data, int size)
FUNCTION(saCkptCheckpointWrite, ha_write(checkpoint, vector, count, index),
    const int *checkpoint, const struct ha_element *vector, unsigned long count, unsigned long *index)
FUNCTION(saCkptCheckpointRead, ha_read(checkpoint, vector, count, index),
    const int *checkpoint, struct ha_element *vector, unsigned long count, unsigned long *index)
FUNCTION(saCkptSectionIteratorInitialize, ha_iterator_initialize(checkpoint, chosen, time, iterator),
    const int *checkpoint, SaCkptSectionsChosenT chosen, SaTimeT time, int *iterator)
FUNCTION(saCkptSectionIteratorNext, ha_iterator_next(iterator, descriptor), int *iterator, struct ha_descriptor *descriptor)
FUNCTION(saCkptSectionIteratorFinalize, ha_iterator_finalize(iterator), int *iterator)
