#include "membership/service.h"

#include <stdlib.h>
#include <string.h>

#include "calls/core.h"

enum {
    CHANGE_FLAGS = SA_TRACK_CHANGES | SA_TRACK_CHANGES_ONLY,
    B1_FLAGS = SA_TRACK_CURRENT | CHANGE_FLAGS,
    B4_FLAGS = B1_FLAGS | SA_TRACK_LOCAL | SA_TRACK_START_STEP | SA_TRACK_VALIDATE_STEP
};

/* Takes the client's lock and a reference, which leave() releases. NULL for a bad handle. */
static struct tracker *enter(SaClmHandleT handle)
{
    struct client *client = client_find(handle);
    if (client == NULL)
        return NULL;
    pthread_mutex_lock(&client->lock);
    struct tracker *tracker = (struct tracker *)client->listener;
    if (!client->finalized && tracker != NULL && tracker->view != NULL)
        return tracker;
    pthread_mutex_unlock(&client->lock);
    client_release(client);
    return NULL;
}

static SaAisErrorT leave(struct tracker *tracker, SaAisErrorT error)
{
    pthread_mutex_unlock(&tracker->client->lock);
    client_release(tracker->client);
    return error;
}

static SaAisErrorT begin(SaClmHandleT *out, const struct clm_program *program)
{
    SaVersionT session = {'B', 1, 1};
    SaCkptHandleT handle = 0;
    SaAisErrorT error = ckpt_initialize(&handle, &(struct functions){0}, &session, 0);
    if (error != SA_AIS_OK)
        return error;
    struct client *client = client_find(handle);
    if (client == NULL)
        return SA_AIS_ERR_LIBRARY;
    pthread_mutex_lock(&client->lock);
    error = tracker_start(client, program);
    pthread_mutex_unlock(&client->lock);
    client_release(client);
    if (error == SA_AIS_OK)
        *out = handle;
    else
        ckpt_finalize(handle);
    return error;
}

SaAisErrorT clm_initialize(SaClmHandleT *out, const struct clm_program *program, SaVersionT *version)
{
    if (out == NULL || version == NULL)
        return SA_AIS_ERR_INVALID_PARAM;
    SaUint8T lowest = program->is_b4 ? 2 : clm_is_openais ? 0 : 1;
    SaUint8T highest = program->is_b4 ? 4 : 1;
    bool is_supported = version->releaseCode == 'B' && version->majorVersion >= lowest && version->majorVersion <= highest;
    SaAisErrorT error = is_supported ? begin(out, program) : SA_AIS_ERR_VERSION;
    if (error == SA_AIS_OK || error == SA_AIS_ERR_VERSION)
        *version = (SaVersionT){'B', highest, 1};
    return error;
}

/* The buffers of the two versions differ only in the type of their items. */
static SaAisErrorT fill(void *given, const struct notice *notice, bool is_b4)
{
    SaClmClusterNotificationBufferT_4 buffer;
    memcpy(&buffer, given, sizeof buffer);
    size_t bytes = notice->count * (is_b4 ? sizeof(SaClmClusterNotificationT_4) : sizeof(SaClmClusterNotificationT));
    if (buffer.notification != NULL && buffer.numberOfItems == 0)
        return SA_AIS_ERR_INVALID_PARAM;
    bool fits = buffer.notification == NULL || buffer.numberOfItems >= notice->count;
    if (buffer.notification == NULL && (buffer.notification = malloc(bytes)) == NULL)
        return SA_AIS_ERR_NO_MEMORY;
    if (fits && is_b4)
        memcpy(buffer.notification, notice->items, bytes);
    else if (fits)
        notice_narrow(notice, buffer.notification);
    buffer.viewNumber = notice->view;
    buffer.numberOfItems = notice->count;
    memcpy(given, &buffer, sizeof buffer);
    return fits ? SA_AIS_OK : SA_AIS_ERR_NO_SPACE;
}

static SaAisErrorT tell_current(struct tracker *tracker, unsigned flags, void *buffer)
{
    struct notice *notice = tracker_current(tracker, flags);
    if (buffer == NULL)
        return tracker_tell(tracker, notice);
    SaAisErrorT error = notice == NULL ? SA_AIS_ERR_NO_MEMORY : fill(buffer, notice, tracker->program.is_b4);
    free(notice);
    return error;
}

SaAisErrorT clm_track(struct clm_caller caller, SaUint8T flags, void *buffer)
{
    struct tracker *tracker = enter(caller.handle);
    if (tracker == NULL)
        return SA_AIS_ERR_BAD_HANDLE;
    const struct clm_program *program = &tracker->program;
    unsigned changes = flags & CHANGE_FLAGS;
    /* Without a buffer OpenSAF takes either function, and the flags of B.4 from a client of B.1. */
    if (buffer != NULL && caller.is_b4 != program->is_b4)
        return leave(tracker, SA_AIS_ERR_VERSION);
    if ((flags & B1_FLAGS) == 0 || changes == CHANGE_FLAGS || (flags & ~(clm_is_openais ? B1_FLAGS : B4_FLAGS)) != 0)
        return leave(tracker, SA_AIS_ERR_BAD_FLAGS);
    if ((changes != 0 || buffer == NULL) && program->b1.saClmClusterTrackCallback == NULL && program->b4.saClmClusterTrackCallback == NULL)
        return leave(tracker, SA_AIS_ERR_INIT);
    SaAisErrorT error = (flags & SA_TRACK_CURRENT) != 0 ? tell_current(tracker, flags, buffer) : SA_AIS_OK;
    if (error == SA_AIS_OK && changes != 0)
        tracker->flags = flags;
    return leave(tracker, error);
}

SaAisErrorT clm_track_stop(SaClmHandleT handle)
{
    struct tracker *tracker = enter(handle);
    if (tracker == NULL)
        return SA_AIS_ERR_BAD_HANDLE;
    if (tracker->flags == 0)
        return leave(tracker, SA_AIS_ERR_NOT_EXIST);
    tracker->flags = 0;
    tracker->has_overflowed = false;
    callbacks_cancel_kind(tracker->client, CALLBACK_MEMBERS);
    return leave(tracker, SA_AIS_OK);
}

/* A client of B.1 gets no code that is newer than its version. */
static SaAisErrorT find(const struct tracker *tracker, SaClmNodeIdT id, SaClmClusterNodeT_4 *node)
{
    bool is_b4 = tracker->program.is_b4;
    if (!tracker->self.member)
        return is_b4 ? SA_AIS_ERR_UNAVAILABLE : SA_AIS_ERR_TRY_AGAIN;
    const SaClmClusterNodeT_4 *found = id == SA_CLM_LOCAL_NODE_ID ? &tracker->self : view_find(tracker->view, id);
    if (found == NULL)
        return clm_is_openais ? SA_AIS_ERR_INVALID_PARAM : SA_AIS_ERR_NOT_EXIST;
    *node = *found;
    return SA_AIS_OK;
}

SaAisErrorT clm_node_get(struct clm_caller caller, SaClmNodeIdT id, void *node, SaTimeT timeout)
{
    if (node == NULL || id == 0 || timeout < 0)
        return SA_AIS_ERR_INVALID_PARAM;
    struct tracker *tracker = enter(caller.handle);
    if (tracker == NULL)
        return SA_AIS_ERR_BAD_HANDLE;
    SaClmClusterNodeT_4 found;
    SaAisErrorT error = caller.is_b4 == tracker->program.is_b4 ? find(tracker, id, &found) : SA_AIS_ERR_VERSION;
    if (error == SA_AIS_OK && caller.is_b4)
        *(SaClmClusterNodeT_4 *)node = found;
    else if (error == SA_AIS_OK)
        *(SaClmClusterNodeT *)node = node_narrow(&found);
    return leave(tracker, error);
}

/* NOLINTNEXTLINE(bugprone-easily-swappable-parameters): the order is that of the standard. */
SaAisErrorT clm_node_get_async(SaClmHandleT handle, SaInvocationT invocation, SaClmNodeIdT id)
{
    if (id == 0 || (invocation == 0 && !clm_is_openais))
        return SA_AIS_ERR_INVALID_PARAM;
    struct tracker *tracker = enter(handle);
    if (tracker == NULL)
        return SA_AIS_ERR_BAD_HANDLE;
    if (tracker->program.b1.saClmClusterNodeGetCallback == NULL && tracker->program.b4.saClmClusterNodeGetCallback == NULL)
        return leave(tracker, SA_AIS_ERR_INIT);
    SaClmClusterNodeT_4 node = {.nodeId = id};
    SaAisErrorT error = find(tracker, id, &node);
    return leave(tracker, tracker->self.member ? tracker_tell_node(tracker, invocation, view_single(tracker->view, &node), error) : error);
}

SaAisErrorT clm_check(struct clm_caller caller)
{
    struct tracker *tracker = enter(caller.handle);
    return tracker == NULL ? SA_AIS_ERR_BAD_HANDLE : leave(tracker, caller.is_b4 == tracker->program.is_b4 ? SA_AIS_OK : SA_AIS_ERR_VERSION);
}
