#include "membership/tracker.h"

#include <errno.h>
#include <stdlib.h>

#include "base/deadline.h"
#include "session/async.h"

/* Callbacks that wait for Dispatch. Each has a whole membership. */
enum { QUEUED_MAX = 4096 };

static const struct clm_program *program_of(const struct callback *callback)
{
    return &((const struct tracker *)callback->client->listener)->program;
}

/* The first node that has changed; in an answer to CURRENT, the first of all. */
static const SaNameT *root_cause(const struct notice *notice)
{
    static const SaNameT none;
    for (uint32_t i = 0; i < notice->count; i++)
        if (notice->items[i].clusterChange != SA_CLM_NODE_NO_CHANGE)
            return &notice->items[i].clusterNode.nodeName;
    return notice->count > 0 ? &notice->items[0].clusterNode.nodeName : &none;
}

static void run_track(const struct callback *callback)
{
    static const SaNtfCorrelationIdsT no_ids;
    static struct notice empty;
    const struct clm_program *program = program_of(callback);
    struct notice *notice = callback->payload != NULL ? callback->payload : &empty;
    if (program->is_b4) {
        SaClmClusterNotificationBufferT_4 buffer = {notice->view, notice->count, notice->items};
        program->b4.saClmClusterTrackCallback(&buffer, notice->members, 0, root_cause(notice), &no_ids, SA_CLM_CHANGE_COMPLETED, 0, callback->error);
        return;
    }
    notice_narrow(notice, notice->items);
    SaClmClusterNotificationBufferT buffer = {notice->view, notice->count, (void *)notice->items};
    /* Programs for openais walk the array up to this number. */
    program->b1.saClmClusterTrackCallback(&buffer, clm_is_openais ? notice->count : notice->members, callback->error);
}

static void run_node(const struct callback *callback)
{
    const struct clm_program *program = program_of(callback);
    const SaClmClusterNodeT_4 *node = &((const struct notice *)callback->payload)->items[0].clusterNode;
    SaClmClusterNodeT narrow = node_narrow(node);
    if (program->is_b4)
        program->b4.saClmClusterNodeGetCallback(callback->invocation, node, callback->error);
    else
        program->b1.saClmClusterNodeGetCallback(callback->invocation, &narrow, callback->error);
}

/* Takes ownership of the payload. */
static SaAisErrorT push(struct tracker *tracker, struct callback model)
{
    struct callback *callback = callback_create(model.kind, model.invocation, NULL);
    if (callback == NULL) {
        free(model.payload);
        return SA_AIS_ERR_NO_MEMORY;
    }
    callback->run = model.kind == CALLBACK_NODE ? run_node : run_track;
    callback->payload = model.payload;
    callbacks_push(tracker->client, callback, model.error);
    return SA_AIS_OK;
}

static SaAisErrorT push_if_room(struct tracker *tracker, struct callback model)
{
    if (model.payload == NULL)
        return SA_AIS_ERR_NO_MEMORY;
    if (tracker->client->callback_count < QUEUED_MAX)
        return push(tracker, model);
    free(model.payload);
    return SA_AIS_ERR_NO_RESOURCES;
}

SaAisErrorT tracker_tell(struct tracker *tracker, struct notice *notice)
{
    return push_if_room(tracker, (struct callback){.kind = CALLBACK_MEMBERS, .payload = notice, .error = SA_AIS_OK});
}

SaAisErrorT tracker_tell_node(struct tracker *tracker, SaInvocationT invocation, struct notice *notice, SaAisErrorT error)
{
    return push_if_room(tracker, (struct callback){.kind = CALLBACK_NODE, .invocation = invocation, .payload = notice, .error = error});
}

/* If the queue is full, the program gets one callback with the error, and must then start tracking again. */
static void tell_change(struct tracker *tracker, struct notice *notice)
{
    SaAisErrorT error = tracker_tell(tracker, notice);
    if (error == SA_AIS_OK)
        tracker->has_overflowed = false;
    else if (!tracker->has_overflowed)
        tracker->has_overflowed = push(tracker, (struct callback){.kind = CALLBACK_MEMBERS, .error = error}) == SA_AIS_OK;
}

/* Takes ownership of the view. */
static void move_to(struct tracker *tracker, struct view *view)
{
    bool was_member = tracker->view != NULL && view_find(tracker->view, view->self) != NULL;
    bool is_wanted = (tracker->flags & SA_TRACK_LOCAL) == 0 || was_member != (view_find(view, view->self) != NULL);
    if (tracker->flags != 0 && is_wanted)
        tell_change(tracker, view_changes(tracker->view, view, tracker->flags));
    free(tracker->view);
    tracker->view = view;
}

static bool ask(struct tracker *tracker)
{
    struct request request;
    if (!request_init(&request, COMMAND_MEMBERS, 0))
        return false;
    /* To resume, it asks for the view that it has, because that is answered at once. */
    bool resumes = tracker->resume_by != 0;
    wire_put_u64(&request.fixed, !tracker->is_following ? 0 : resumes ? tracker->view->number - 1 : tracker->view->number);
    request_finish(&request);
    struct async *async = async_create(&request, PURPOSE_MEMBERS, NULL, NULL, resumes ? tracker->resume_by : DEADLINE_NEVER);
    request_destroy(&request);
    if (async != NULL)
        async_start(tracker->client, async);
    return async != NULL;
}

/* A node may have restarted between two views. A callback names each node once, so its departure gets a callback of its own. */
static bool tell_restarts(struct tracker *tracker, const struct view *view)
{
    for (uint32_t i = 0; tracker->view != NULL && i < view->count; i++) {
        const SaClmClusterNodeT_4 *before = view_find(tracker->view, view->nodes[i].nodeId);
        if (before == NULL || before->initialViewNumber == view->nodes[i].initialViewNumber)
            continue;
        struct view *between = view_survivors(tracker->view, view);
        if (between == NULL)
            return false;
        move_to(tracker, between);
    }
    return true;
}

static bool answered(struct listener *listener, struct answer *answer)
{
    struct tracker *tracker = (struct tracker *)listener;
    struct view *view = answer->result == RESULT_MEMBERS ? view_read(&answer->body) : NULL;
    bool is_read = view != NULL && tell_restarts(tracker, view);
    if (is_read && (!tracker->is_following || view->number != tracker->view->number)) {
        move_to(tracker, view);
        const SaClmClusterNodeT_4 *self = view_find(view, view->self);
        if (self != NULL)
            tracker->self = *self;
        tracker->self.member = self != NULL ? SA_TRUE : SA_FALSE;
        tracker->is_following = true;
        pthread_cond_broadcast(&tracker->client->changed);
    } else {
        free(view);
    }
    if (!is_read)
        return false;
    tracker->resume_by = 0;
    return ask(tracker);
}

static void leave_cluster(struct tracker *tracker)
{
    tracker->is_following = false;
    tracker->resume_by = 0;
    if (!tracker->self.member)
        return;
    tracker->self.member = SA_FALSE;
    view_leave(tracker->view);
    if (tracker->flags != 0)
        tell_change(tracker, view_single(tracker->view, &tracker->self));
}

static void lost(struct listener *listener)
{
    struct tracker *tracker = (struct tracker *)listener;
    const struct client *client = tracker->client;
    if (tracker->resume_by == 0)
        tracker->resume_by = deadline_after(client->default_limit);
    bool has_relay = client->is_relayed && (client->connect_error == 0 || client->connect_error == EAGAIN);
    if (!tracker->is_following || !has_relay || deadline_left(tracker->resume_by) == 0)
        leave_cluster(tracker);
    if (!ask(tracker) && tracker->flags != 0)
        tell_change(tracker, NULL);
}

static void destroy(struct listener *listener)
{
    free(((struct tracker *)listener)->view);
    free(listener);
}

SaAisErrorT tracker_start(struct client *client, const struct clm_program *program)
{
    struct tracker *tracker = malloc(sizeof *tracker);
    if (tracker == NULL)
        return SA_AIS_ERR_NO_MEMORY;
    *tracker = (struct tracker){.listener = {answered, lost, destroy}, .client = client, .program = *program};
    client->listener = &tracker->listener;
    if (!ask(tracker))
        return SA_AIS_ERR_NO_MEMORY;
    int64_t deadline = deadline_after(client->default_limit);
    while (tracker->view == NULL) {
        if (client->is_unconfigured) /* CIN-10. */
            return program->is_b4 || client->rules.profile == PROFILE_OPENSAF ? SA_AIS_ERR_UNAVAILABLE : SA_AIS_ERR_TRY_AGAIN;
        if (!deadline_wait(&client->changed, &client->lock, deadline))
            return SA_AIS_ERR_TRY_AGAIN;
    }
    return SA_AIS_OK;
}

struct notice *tracker_current(const struct tracker *tracker, unsigned flags)
{
    return tracker->self.member ? view_changes(tracker->view, tracker->view, flags & SA_TRACK_LOCAL) : view_single(tracker->view, &tracker->self);
}
