/* Library handles, and calls on a checkpoint as a whole. The core opens each for reading and writing, since A.01.01 has other rules of access. */
#include <limits.h>
#include <string.h>

#include "base/deadline.h"
#include "calls/fork.h"
#include "calls/handle_call.h"
#include "linuxha/handles.h"
#include "linuxha/service.h"
#include "session/callbacks.h"

/* The timeout of Open and Synchronize, whatever the program passes. */
#define CALL_LIMIT (10 * NS_PER_S)

enum { ANY_MINOR = 0xFF };

/* Linux-HA takes any sum of flags, and looks only at ACTIVE_REPLICA. */
static SaUint32T kind_of(unsigned long flags)
{
    if ((flags & SA_CKPT_WR_ACTIVE_REPLICA) != 0)
        return SA_CKPT_WR_ACTIVE_REPLICA;
    return flags == SA_CKPT_WR_ACTIVE_REPLICA_WEAK ? SA_CKPT_WR_ACTIVE_REPLICA_WEAK : SA_CKPT_WR_ALL_REPLICAS;
}

static int narrow(uint64_t size)
{
    return size > INT_MAX ? INT_MAX : (int)size;
}

/* Compares only what A.01.01 can express: it has no collocated flag, and no size above INT_MAX. */
static bool are_equal(const SaCkptCheckpointCreationAttributesT *wanted, const SaCkptCheckpointCreationAttributesT *found)
{
    return wanted->creationFlags == (found->creationFlags & ~(SaUint32T)SA_CKPT_CHECKPOINT_COLLOCATED) && wanted->maxSections == found->maxSections
        && narrow(wanted->checkpointSize) == narrow(found->checkpointSize) && narrow(wanted->maxSectionSize) == narrow(found->maxSectionSize)
        && wanted->maxSectionIdSize == found->maxSectionIdSize;
}

/* Creates a handle from the core's answer to an open. */
static SaAisErrorT adopt(struct ha_entry entry, SaAisErrorT error, int *out)
{
    struct handle_call call;
    if (error == SA_AIS_OK)
        error = handle_call_begin(&call, entry.core);
    if (error != SA_AIS_OK)
        return error == SA_AIS_ERR_NOT_EXIST ? SA_AIS_ERR_TIMEOUT : error;
    SaCkptCheckpointCreationAttributesT wanted = entry.attributes;
    ckpt_write_attributes(&call.checkpoint->attributes, &entry.attributes);
    handle_call_abandon(&call);
    error = !are_equal(&wanted, &entry.attributes) ? SA_AIS_ERR_EXIST : ha_add(HA_CHECKPOINT, &entry) ? SA_AIS_OK : SA_AIS_ERR_NO_MEMORY;
    if (error == SA_AIS_OK)
        *out = entry.number;
    else
        ckpt_close(entry.core);
    return error;
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_opened(SaInvocationT number, SaCkptCheckpointHandleT handle, SaAisErrorT error)
{
    struct ha_entry request;
    int checkpoint = -1;
    int cancel_state = 0;
    if (!ha_remove(HA_REQUEST, &(int){(int)number}, &request))
        return;
    request.core = handle;
    pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel_state);
    error = adopt(request, error, &checkpoint);
    pthread_setcancelstate(cancel_state, NULL);
    request.callbacks.open(request.invocation, &checkpoint, ha_code(error));
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void on_synchronized(SaInvocationT number, SaAisErrorT error)
{
    struct ha_entry request;
    if (ha_remove(HA_REQUEST, &(int){(int)number}, &request))
        request.callbacks.synchronize(request.invocation, ha_code(error));
}

static SaAisErrorT connect_library(struct ha_entry *library)
{
    static const struct functions functions = {.open = on_opened, .synchronize = on_synchronized};
    SaVersionT version = {'B', flavour.major, flavour.minor};
    library->fork_generation = fork_generation();
    SaAisErrorT error = ckpt_initialize(&library->core, &functions, &version, 0);
    return error == SA_AIS_ERR_TRY_AGAIN ? SA_AIS_ERR_LIBRARY : error;
}

/* Programs go on using a library handle after fork. The child then gets a session of its own. */
static SaAisErrorT find_library(const int *library, struct ha_entry *entry)
{
    while (ha_find(HA_LIBRARY, library, entry)) {
        if (entry->fork_generation == fork_generation())
            return SA_AIS_OK;
        SaAisErrorT error = connect_library(entry);
        if (error != SA_AIS_OK)
            return error;
        if (!ha_renew(entry))
            ckpt_finalize(entry->core);
    }
    return SA_AIS_ERR_BAD_HANDLE;
}

/* Older programs write the version in the digits "01". */
static bool is_supported(const SaVersionT *version)
{
    bool is_any = version->minorVersion == ANY_MINOR;
    return version->releaseCode == 'A'
        && ((version->majorVersion == 1 && (is_any || version->minorVersion == 1)) || (version->majorVersion == '0' && (is_any || version->minorVersion == '1')));
}

SaAisErrorT ha_initialize(int *library, const struct ha_callbacks *callbacks, const SaVersionT *version)
{
    struct ha_entry entry = {0};
    if (library == NULL || version == NULL)
        return SA_AIS_ERR_INVALID_PARAM;
    if (callbacks != NULL)
        entry.callbacks = *callbacks;
    SaAisErrorT error = is_supported(version) ? connect_library(&entry) : SA_AIS_ERR_VERSION;
    if (error != SA_AIS_OK)
        return error;
    if (!ha_add(HA_LIBRARY, &entry)) {
        ckpt_finalize(entry.core);
        return SA_AIS_ERR_NO_MEMORY;
    }
    *library = entry.number;
    return SA_AIS_OK;
}

SaAisErrorT ha_selection_object_get(const int *library, int *out)
{
    struct ha_entry entry;
    SaSelectionObjectT descriptor = 0;
    SaAisErrorT error = out == NULL ? SA_AIS_ERR_INVALID_PARAM : find_library(library, &entry);
    if (error == SA_AIS_OK)
        error = ckpt_selection_object_get(entry.core, &descriptor);
    if (error == SA_AIS_OK)
        *out = (int)descriptor;
    return error;
}

SaAisErrorT ha_dispatch(const int *library, SaDispatchFlagsT flags, int cancel_state)
{
    struct ha_entry entry;
    SaAisErrorT error = find_library(library, &entry);
    return error == SA_AIS_OK ? ckpt_dispatch(entry.core, flags, cancel_state) : error;
}

SaAisErrorT ha_finalize(const int *library)
{
    struct ha_entry entry;
    if (!ha_remove(HA_LIBRARY, library, &entry))
        return SA_AIS_ERR_BAD_HANDLE;
    return entry.fork_generation == fork_generation() ? ckpt_finalize(entry.core) : SA_AIS_OK;
}

static bool read_name(const struct ha_name *from, SaNameT *name)
{
    if (from == NULL || from->length > HA_NAME_MAX)
        return false;
    name->length = (SaUint16T)strnlen(from->value, from->length);
    memcpy(name->value, from->value, name->length);
    return true;
}

/* An open in the core's terms. The entry begins as a copy of its library's. */
struct opening {
    struct ha_entry entry;
    SaNameT name;
    const SaCkptCheckpointCreationAttributesT *create;
    SaCkptCheckpointOpenFlagsT flags;
};

static SaAisErrorT prepare(struct opening *open, const int *library, const struct ha_name *name, const struct ha_attributes *from, unsigned long flags)
{
    if (!read_name(name, &open->name) || from == NULL || from->size < 0 || from->max_section_size < 0)
        return SA_AIS_ERR_INVALID_PARAM;
    SaAisErrorT error = find_library(library, &open->entry);
    if (error != SA_AIS_OK)
        return error;
    SaUint32T sections = from->max_sections > UINT32_MAX ? UINT32_MAX : from->max_sections == 0 ? 1 : (SaUint32T)from->max_sections;
    open->entry.library = open->entry.number;
    open->entry.flags = flags;
    open->entry.attributes = (SaCkptCheckpointCreationAttributesT){
        kind_of(from->flags), (SaSizeT)from->size, from->retention, sections, (SaSizeT)from->max_section_size, from->max_id_size};
    open->create = (flags & HA_COLOCATED) != 0 ? &open->entry.attributes : NULL;
    open->flags = SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE | (open->create != NULL ? SA_CKPT_CHECKPOINT_CREATE : 0);
    return SA_AIS_OK;
}

SaAisErrorT ha_open(const int *library, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags, SaTimeT timeout, int *checkpoint)
{
    struct opening open;
    SaAisErrorT error = checkpoint == NULL || ha_is_past(timeout) ? SA_AIS_ERR_INVALID_PARAM : prepare(&open, library, name, attributes, flags);
    if (error != SA_AIS_OK)
        return error;
    error = ckpt_open(open.entry.core, &open.name, open.create, open.flags, CALL_LIMIT, &open.entry.core);
    return adopt(open.entry, error, checkpoint);
}

/* A request that has not begun gets no callback. */
static SaAisErrorT begun(struct ha_entry *request, SaAisErrorT error)
{
    if (error != SA_AIS_OK)
        ha_remove(HA_REQUEST, &request->number, request);
    return error;
}

SaAisErrorT ha_open_async(const int *library, int invocation, const struct ha_name *name, const struct ha_attributes *attributes, unsigned long flags)
{
    struct opening open;
    SaAisErrorT error = prepare(&open, library, name, attributes, flags);
    if (error != SA_AIS_OK)
        return error;
    if (open.entry.callbacks.open == NULL)
        return SA_AIS_ERR_INIT;
    open.entry.invocation = invocation;
    if (!ha_add(HA_REQUEST, &open.entry))
        return SA_AIS_ERR_NO_MEMORY;
    return begun(&open.entry, ckpt_open_async(open.entry.core, (SaInvocationT)open.entry.number, &open.name, open.create, open.flags));
}

SaAisErrorT ha_close(const int *checkpoint)
{
    struct ha_entry entry;
    SaAisErrorT error = ha_find(HA_CHECKPOINT, checkpoint, &entry) ? ckpt_close(entry.core) : SA_AIS_ERR_BAD_HANDLE;
    if (error == SA_AIS_OK || error == SA_AIS_ERR_BAD_HANDLE)
        ha_remove(HA_CHECKPOINT, checkpoint, &entry);
    return error;
}

SaAisErrorT ha_unlink(const int *library, const struct ha_name *name)
{
    struct ha_entry entry;
    SaNameT text;
    SaAisErrorT error = read_name(name, &text) ? find_library(library, &entry) : SA_AIS_ERR_INVALID_PARAM;
    if (error == SA_AIS_OK)
        error = ckpt_unlink(entry.core, &text);
    return error == SA_AIS_ERR_NOT_EXIST ? SA_AIS_OK : error;
}

/* A.01.01 allows every call on every checkpoint. Where the core refuses one for its kind or state, there is nothing to do. */
static SaAisErrorT done_if_needless(SaAisErrorT error)
{
    return error == SA_AIS_ERR_BAD_OPERATION ? SA_AIS_OK : error;
}

SaAisErrorT ha_retention_set(const int *checkpoint, SaTimeT duration)
{
    struct ha_entry entry;
    return ha_find(HA_CHECKPOINT, checkpoint, &entry) ? done_if_needless(ckpt_retention_duration_set(entry.core, duration)) : SA_AIS_ERR_BAD_HANDLE;
}

SaAisErrorT ha_active_set(const int *checkpoint)
{
    struct ha_entry entry;
    return ha_find(HA_CHECKPOINT, checkpoint, &entry) ? done_if_needless(ckpt_active_replica_set(entry.core)) : SA_AIS_ERR_BAD_HANDLE;
}

SaAisErrorT ha_status_get(const int *checkpoint, struct ha_status *status)
{
    struct ha_entry entry;
    struct status found;
    SaAisErrorT error = status != NULL && ha_find(HA_CHECKPOINT, checkpoint, &entry) ? ckpt_status_get(entry.core, &found) : SA_AIS_ERR_INVALID_PARAM;
    if (error != SA_AIS_OK)
        return error;
    const struct attributes *from = &found.attributes;
    status->attributes = (struct ha_attributes){from->creation_flags & ~(uint32_t)SA_CKPT_CHECKPOINT_COLLOCATED, narrow(from->checkpoint_size),
        from->retention, from->max_sections, narrow(from->max_section_size), from->max_section_id_size};
    status->sections = found.sections;
    status->memory_used = found.bytes;
    return SA_AIS_OK;
}

SaAisErrorT ha_synchronize(const int *checkpoint, SaTimeT timeout)
{
    struct ha_entry entry;
    if (ha_is_past(timeout) || !ha_find(HA_CHECKPOINT, checkpoint, &entry))
        return SA_AIS_ERR_INVALID_PARAM;
    return done_if_needless(ckpt_synchronize(entry.core, CALL_LIMIT));
}

/* A synchronous checkpoint has nothing to wait for, so its callback is due at once. */
static SaAisErrorT report_synchronized(const struct ha_entry *request)
{
    struct handle_call call;
    SaAisErrorT error = handle_call_begin(&call, request->core);
    if (error != SA_AIS_OK)
        return error;
    pthread_mutex_lock(&call.client->lock);
    struct callback *callback = NULL;
    if (call.checkpoint->closed)
        error = SA_AIS_ERR_BAD_HANDLE;
    else if (call.client->callback_count >= CALLBACKS_MAX)
        error = SA_AIS_ERR_TRY_AGAIN;
    else if ((callback = callback_create(CALLBACK_SYNCHRONIZE, (SaInvocationT)request->number, call.checkpoint)) == NULL)
        error = SA_AIS_ERR_NO_MEMORY;
    else
        callbacks_push(call.client, callback, SA_AIS_OK);
    pthread_mutex_unlock(&call.client->lock);
    handle_call_abandon(&call);
    return error;
}

SaAisErrorT ha_synchronize_async(const int *library, int invocation, const int *checkpoint)
{
    struct ha_entry request;
    if (library == NULL || !ha_find(HA_CHECKPOINT, checkpoint, &request))
        return SA_AIS_ERR_INVALID_PARAM;
    if (request.callbacks.synchronize == NULL)
        return SA_AIS_ERR_INIT;
    request.checkpoint = request.number;
    request.invocation = invocation;
    if (!ha_add(HA_REQUEST, &request))
        return SA_AIS_ERR_NO_MEMORY;
    SaAisErrorT error = ckpt_synchronize_async(request.core, (SaInvocationT)request.number);
    return begun(&request, error == SA_AIS_ERR_BAD_OPERATION ? report_synchronized(&request) : error);
}
