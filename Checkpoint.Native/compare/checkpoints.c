/* The calls on whole checkpoints. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "calls.h"

enum { NAMES = 3, UNPREFIXED_NAME = 2, HANDLES = 3, MODES = 7, UPDATE_FLAGS = 7 };

#define LONG_TIME (60 * SA_TIME_ONE_SECOND)
#define TICK (10 * SA_TIME_ONE_MILLISECOND)

static SaCkptHandleT library;
static bool is_b02;
static SaNameT names[NAMES];
static struct handle handles[HANDLES];
/* Each open handle and each name has at most one checkpoint, and one more is being created. */
static struct checkpoint checkpoints[HANDLES + NAMES + 1];
static struct checkpoint *linked[NAMES];

static struct {
    SaInvocationT awaited;
    bool has_come;
    SaAisErrorT code;
    SaCkptCheckpointHandleT handle;
} callback;

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
static void opened(SaInvocationT invocation, SaCkptCheckpointHandleT handle, SaAisErrorT code)
{
    if (invocation != callback.awaited)
        return;
    callback.has_come = true;
    callback.code = code;
    callback.handle = handle;
}

static void synchronized(SaInvocationT invocation, SaAisErrorT code)
{
    opened(invocation, 0, code);
}

static SaInvocationT next_invocation(void)
{
    callback.has_come = false;
    return ++callback.awaited;
}

/* The outcome of an asynchronous call. The standard lets an error come by the return value or by the callback. */
static SaAisErrorT outcome(SaAisErrorT code)
{
    SaSelectionObjectT descriptor = 0;
    if (code == SA_AIS_OK)
        code = ckpt.SelectionObjectGet(library, &descriptor);
    while (code == SA_AIS_OK && !callback.has_come) {
        int ready = poll(&(struct pollfd){.fd = (int)descriptor, .events = POLLIN}, 1, 20000);
        code = ready == 1 ? ckpt.Dispatch(library, SA_DISPATCH_ALL) : SA_AIS_ERR_TIMEOUT;
    }
    return code == SA_AIS_OK ? callback.code : code;
}

bool calls_begin(SaVersionT version)
{
    is_b02 = version.majorVersion == 2;
    for (int i = 0; i < NAMES; i++) {
        const char *prefix = i == UNPREFIXED_NAME ? "" : "safCkpt=";
        int length = snprintf((char *)&names[i] + sizeof(SaUint16T), 64, "%scompare-%ld-%d-%d", prefix, (long)time(NULL), (int)getpid(), i);
        memcpy(&names[i], &(SaUint16T){(SaUint16T)length}, sizeof(SaUint16T));
    }
    say(" initialize B.%d.%d", version.majorVersion, version.minorVersion);
    return may_call() && result(ckpt.Initialize(&library, &(SaCkptCallbacksT){opened, synchronized}, &version));
}

/* The end of the process finalizes the library. OpenSAF's saCkptFinalize hangs after some calls that it has refused. */
void calls_end(void)
{
    say(" clean-up");
    may_call();
    for (int i = 0; i < NAMES; i++)
        if (linked[i] != NULL)
            result(ckpt.CheckpointUnlink(library, &names[i]));
    for (int i = 0; i < HANDLES; i++)
        if (handles[i].checkpoint != NULL)
            result(ckpt.CheckpointClose(handles[i].value));
}

SaCkptCheckpointOpenFlagsT in_b02(SaCkptCheckpointOpenFlagsT mode)
{
    return is_b02 ? mode : 0;
}

struct handle *draw_handle(const char *call, SaCkptCheckpointOpenFlagsT mode)
{
    static struct checkpoint none = {.attributes = {SA_CKPT_WR_ALL_REPLICAS, 0, 0, 4, SECTION_BYTES, 8}};
    static struct handle bad = {0x7EADBEEF, MODES, &none};
    unsigned slot = draw(HANDLES);
    struct handle *handle = draw(200) == 0 ? &bad : &handles[slot];
    say(" %s h%u", call, slot);
    EDGE(bad_handle, handle == &bad);
    EDGE(no_access, (handle->mode & mode) != mode);
    return handle->checkpoint != NULL ? handle : NULL;
}

static int name_of(const struct checkpoint *checkpoint)
{
    for (int i = 0; i < NAMES; i++)
        if (linked[i] == checkpoint)
            return i;
    return -1;
}

static bool is_asynchronous(SaUint32T flags)
{
    return (flags & (SA_CKPT_WR_ACTIVE_REPLICA | SA_CKPT_WR_ACTIVE_REPLICA_WEAK)) != 0;
}

static bool takes_active_replica(SaUint32T flags)
{
    return is_asynchronous(flags) && (flags & SA_CKPT_CHECKPOINT_COLLOCATED) != 0;
}

static bool is_mixed(SaUint32T flags)
{
    return __builtin_popcount(flags & UPDATE_FLAGS) > 1 || flags > 15;
}

/* Our library corrects such attributes before it stores them. */
static bool is_corrected(const SaCkptCheckpointCreationAttributesT *attributes, SaTimeT retention)
{
    return is_mixed(attributes->creationFlags) || attributes->retentionDuration < 0 || retention < 0;
}

static void note_kind(const struct handle *handle, bool is_right)
{
    SaUint32T flags = handle->checkpoint->attributes.creationFlags;
    say(" flags=%u", flags);
    EDGE(wrong_kind, !is_right);
    EDGE(corrected_attributes, is_mixed(flags) && (handle->mode & SA_CKPT_CHECKPOINT_CREATE) == 0);
}

static void say_attributes(const SaCkptCheckpointCreationAttributesT *a)
{
    say(" flags=%u size=%llu retention=%lld sections=%u*%llu id=%llu", a->creationFlags, (unsigned long long)a->checkpointSize,
        (long long)a->retentionDuration, a->maxSections, (unsigned long long)a->maxSectionSize, (unsigned long long)a->maxSectionIdSize);
}

static SaTimeT draw_retention(void)
{
    return draw(3) > 0 ? LONG_TIME : PICK(0, 1000, 2 * LONG_TIME, SA_TIME_END, -1);
}

static SaTimeT draw_timeout(void)
{
    SaTimeT timeout = MOSTLY(LONG_TIME, 0, 1000, SA_TIME_ONE_MILLISECOND, -1, SA_TIME_END);
    say(" timeout=%lld", (long long)timeout);
    EDGE(negative_timeout, timeout < 0);
    EDGE(zero_timeout, timeout == 0);
    EDGE(short_timeout, timeout > 0 && timeout < TICK);
    return timeout;
}

static SaCkptCheckpointCreationAttributesT draw_attributes(const struct checkpoint *existing)
{
    SaCkptCheckpointCreationAttributesT a = {0};
    a.creationFlags = (SaUint32T)MOSTLY(PICK(1, 1, 2, 4, 9, 10, 12), 0, 3, 5, 6, 7, 8, 11, 14, 16, 17, 18);
    a.retentionDuration = draw_retention();
    a.maxSections = (SaUint32T)MOSTLY(4, 0, 1, 1, 2);
    a.maxSectionSize = (SaSizeT)MOSTLY(SECTION_BYTES, 0, 16);
    a.maxSectionIdSize = (SaSizeT)MOSTLY(8, 0, 2, 64, 64);
    SaSizeT product = a.maxSections * a.maxSectionSize;
    a.checkpointSize = (SaSizeT)MOSTLY(product, 0, 1, (SaInt64T)product + 1);
    if (existing != NULL && draw(5) > 0) {
        SaTimeT retention = PICK(existing->attributes.retentionDuration, existing->retention, a.retentionDuration);
        a = existing->attributes;
        a.retentionDuration = retention;
    }
    return a;
}

static void note_attributes(const SaCkptCheckpointCreationAttributesT *a, const struct checkpoint *existing)
{
    say_attributes(a);
    EDGE(mixed_creation_flags, is_mixed(a->creationFlags));
    EDGE(no_update_option, (a->creationFlags & UPDATE_FLAGS) == 0);
    EDGE(no_sections, a->maxSections == 0);
    EDGE(size_above_product, a->checkpointSize > a->maxSections * a->maxSectionSize);
    EDGE(negative_retention, a->retentionDuration < 0);
    if (existing == NULL)
        return;
    const SaCkptCheckpointCreationAttributesT *b = &existing->attributes;
    bool is_first = a->retentionDuration == b->retentionDuration;
    bool is_current = a->retentionDuration == existing->retention;
    EDGE(first_retention, is_first && !is_current && !is_b02);
    EDGE(current_retention, is_current && !is_first && !is_b02);
    bool is_other = a->creationFlags != b->creationFlags || a->checkpointSize != b->checkpointSize || a->maxSections != b->maxSections
        || a->maxSectionSize != b->maxSectionSize || a->maxSectionIdSize != b->maxSectionIdSize || !(is_first || is_current || is_b02);
    EDGE(other_attributes, is_other);
    EDGE(corrected_attributes, is_other && is_corrected(b, existing->retention));
}

static struct checkpoint *new_checkpoint(const SaCkptCheckpointCreationAttributesT *attributes)
{
    struct checkpoint *checkpoint = checkpoints;
    while (checkpoint->opens > 0 || name_of(checkpoint) >= 0)
        checkpoint++;
    *checkpoint = (struct checkpoint){
        .attributes = *attributes,
        .retention = attributes->retentionDuration,
        .lacks_active_replica = takes_active_replica(attributes->creationFlags) && (attributes->creationFlags & SA_CKPT_WR_ALL_REPLICAS) == 0,
        .section_count = attributes->maxSections == 1,
        .sections[0].exists = attributes->maxSections == 1,
    };
    return checkpoint;
}

void call_open(void)
{
    unsigned slot = draw(HANDLES);
    unsigned name = (unsigned)MOSTLY(0, 1, 1, 1, UNPREFIXED_NAME);
    bool is_async = draw(8) == 0;
    SaUint32T mode = (SaUint32T)(linked[name] != NULL && draw(3) == 0 ? 3 : MOSTLY(MODES, 0, 1, 2, 3, 4, 5, 6, 8, 11, 15));
    bool creates = (mode & SA_CKPT_CHECKPOINT_CREATE) != 0;
    bool has_attributes = creates != (draw(40) == 0);
    SaCkptCheckpointCreationAttributesT attributes = draw_attributes(linked[name]);
    say(" %s h%u name%u mode=%u", is_async ? "open-async" : "open", slot, name, mode);
    SaTimeT timeout = is_async ? 0 : draw_timeout();
    if (has_attributes)
        note_attributes(&attributes, linked[name]);
    EDGE(no_prefix, name == UNPREFIXED_NAME);
    EDGE(no_mode, (mode & MODES) == 0);
    EDGE(unknown_mode, mode > MODES);
    EDGE(attributes_mismatch_mode, creates != has_attributes);
    EDGE(no_checkpoint, !creates && linked[name] == NULL);
    EDGE(async_fault, is_async && faults() > 0);
    EDGE(async_reopen, is_async && linked[name] != NULL);
    if (handles[slot].checkpoint != NULL || !may_call())
        return;
    const SaCkptCheckpointCreationAttributesT *given = has_attributes ? &attributes : NULL;
    SaAisErrorT code = is_async ? outcome(ckpt.CheckpointOpenAsync(library, next_invocation(), &names[name], given, mode))
                                : ckpt.CheckpointOpen(library, &names[name], given, mode, timeout, &callback.handle);
    if (!result(code))
        return;
    if (linked[name] == NULL)
        linked[name] = new_checkpoint(&attributes);
    linked[name]->opens++;
    handles[slot] = (struct handle){callback.handle, mode, linked[name]};
}

void call_close(void)
{
    struct handle *handle = draw_handle("close", 0);
    if (handle == NULL)
        return;
    struct checkpoint *checkpoint = handle->checkpoint;
    int name = name_of(checkpoint);
    bool expires = checkpoint->opens == 1 && name >= 0 && checkpoint->retention < TICK;
    EDGE(short_retention, expires);
    if (!may_call() || !result(ckpt.CheckpointClose(handle->value)))
        return;
    checkpoint->opens--;
    handle->checkpoint = NULL;
    if (expires) {
        linked[name] = NULL;
        settle();
    }
}

void call_unlink(void)
{
    unsigned name = draw(2);
    say(" unlink name%u", name);
    EDGE(no_checkpoint, linked[name] == NULL);
    if (!may_call() || !result(ckpt.CheckpointUnlink(library, &names[name])) || linked[name] == NULL)
        return;
    linked[name]->is_unlinked = true;
    linked[name] = NULL;
}

void call_retention(void)
{
    struct handle *handle = draw_handle("retention", in_b02(SA_CKPT_CHECKPOINT_WRITE));
    if (handle == NULL)
        return;
    SaTimeT retention = draw(2) == 0 ? 3 * LONG_TIME : draw_retention();
    say(" %lld", (long long)retention);
    EDGE(negative_retention, retention < 0);
    EDGE(unlinked, handle->checkpoint->is_unlinked);
    if (may_call() && result(ckpt.CheckpointRetentionDurationSet(handle->value, retention)))
        handle->checkpoint->retention = retention;
}

void call_activate(void)
{
    struct handle *handle = draw_handle("activate", SA_CKPT_CHECKPOINT_WRITE);
    if (handle == NULL)
        return;
    note_kind(handle, takes_active_replica(handle->checkpoint->attributes.creationFlags));
    if (may_call() && result(ckpt.ActiveReplicaSet(handle->value)))
        handle->checkpoint->lacks_active_replica = false;
}

void call_status(void)
{
    SaCkptCheckpointDescriptorT status;
    struct handle *handle = draw_handle("status", in_b02(SA_CKPT_CHECKPOINT_READ));
    if (handle == NULL)
        return;
    EDGE(no_active_replica, handle->checkpoint->lacks_active_replica);
    EDGE(corrected_attributes, is_corrected(&handle->checkpoint->attributes, handle->checkpoint->retention));
    if (!may_call() || !result(library_status(handle->value, &status)))
        return;
    say_attributes(&status.checkpointCreationAttributes);
    say(" count=%u used=%llu", status.numberOfSections, (unsigned long long)status.memoryUsed);
}

void call_synchronize(void)
{
    bool is_async = draw(4) == 0;
    struct handle *handle = draw_handle(is_async ? "synchronize-async" : "synchronize", SA_CKPT_CHECKPOINT_WRITE);
    if (handle == NULL)
        return;
    note_kind(handle, is_asynchronous(handle->checkpoint->attributes.creationFlags));
    SaTimeT timeout = is_async ? 0 : draw_timeout();
    EDGE(no_active_replica, handle->checkpoint->lacks_active_replica);
    if (may_call())
        result(is_async ? outcome(ckpt.CheckpointSynchronizeAsync(handle->value, next_invocation())) : ckpt.CheckpointSynchronize(handle->value, timeout));
}
