/*
 * The membership of one library handle. It always has a request for the next view at the host, so calls are answered from memory.
 *
 *   member --connection ends--> the own node has left --a host answers again--> member
 *
 * A relay ends the connection whenever it moves to another host. So behind one the tracker continues where it was, and its node has
 * left only if a host says so, if the relay is gone, or if no host answers in time.
 *
 * Call all functions with the client's lock held.
 */
#ifndef CLM_TRACKER_H
#define CLM_TRACKER_H

#include "membership/view.h"
#include "session/callbacks.h"

/* The program's callbacks. Those of the other version are NULL. */
struct clm_program {
    bool is_b4;
    SaClmCallbacksT b1;
    SaClmCallbacksT_4 b4;
};

struct tracker {
    struct listener listener;
    struct client *client;
    struct clm_program program;
    struct view *view;
    /* The view is the host's, so the next one follows it. */
    bool is_following;
    /* Until when a host may take to answer again through the relay; 0 unless the connection has ended. */
    int64_t resume_by;
    /* Its field member is false while there is no host, or the view lacks it. */
    SaClmClusterNodeT_4 self;
    /* The track flags; 0 while tracking is off. */
    unsigned flags;
    /* The program has been told that it misses changes. */
    bool has_overflowed;
};

/* Defined by the front: the library is of the openais family. */
extern const bool clm_is_openais;

/* Makes the client's listener, and waits for the first view. */
SaAisErrorT tracker_start(struct client *client, const struct clm_program *program);

/* The answer to SA_TRACK_CURRENT. NULL: no memory. */
struct notice *tracker_current(const struct tracker *tracker, unsigned flags);

/* Queue a callback. They take the notice, which may be NULL for lack of memory. */
SaAisErrorT tracker_tell(struct tracker *tracker, struct notice *notice);
SaAisErrorT tracker_tell_node(struct tracker *tracker, SaInvocationT invocation, struct notice *notice, SaAisErrorT error);

#endif
