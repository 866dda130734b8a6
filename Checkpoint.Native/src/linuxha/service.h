/* The Checkpoint Service of Linux-HA on the core. These answer the core's codes, which the front translates by ha_code. */
#ifndef HA_SERVICE_H
#define HA_SERVICE_H

#include "linuxha/types.h"

SaAisErrorT ha_initialize(int *library, const struct ha_callbacks *callbacks, const SaVersionT *version);
SaAisErrorT ha_selection_object_get(const int *library, int *out);
SaAisErrorT ha_dispatch(const int *library, SaDispatchFlagsT flags, int cancel_state);
SaAisErrorT ha_finalize(const int *library);
SaAisErrorT ha_open(
    const int *library, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags, SaTimeT timeout, int *checkpoint);
SaAisErrorT ha_open_async(
    const int *library, int invocation, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags);
SaAisErrorT ha_close(const int *checkpoint);
SaAisErrorT ha_unlink(const int *library, const struct ha_name *name);
SaAisErrorT ha_retention_set(const int *checkpoint, SaTimeT duration);
SaAisErrorT ha_active_set(const int *checkpoint);
SaAisErrorT ha_status_get(const int *checkpoint, struct ha_status *status);
SaAisErrorT ha_synchronize(const int *checkpoint, SaTimeT timeout);
SaAisErrorT ha_synchronize_async(const int *library, int invocation, const int *checkpoint);
SaAisErrorT ha_section_create(const int *checkpoint, struct ha_creation *attributes, const void *data, unsigned long size);
SaAisErrorT ha_section_delete(const int *checkpoint, const struct ha_id *id);
SaAisErrorT ha_expiration_set(const int *checkpoint, const struct ha_id *id, SaTimeT time);
SaAisErrorT ha_overwrite(const int *checkpoint, const struct ha_id *id, const void *data, int size);
SaAisErrorT ha_write(const int *checkpoint, const struct ha_element *vector, unsigned long count, unsigned long *index);
SaAisErrorT ha_read(const int *checkpoint, struct ha_element *vector, unsigned long count, unsigned long *index);
SaAisErrorT ha_iterator_initialize(const int *checkpoint, SaCkptSectionsChosenT chosen, SaTimeT time, int *iterator);
SaAisErrorT ha_iterator_next(int *iterator, struct ha_descriptor *descriptor);
SaAisErrorT ha_iterator_finalize(int *iterator);

#endif
