/*
 * A counter with standbys: run one on each node. A standby learns from membership that the active's node has left, and counts on from the checkpoint.
 *   gcc standby.c ais.c $(pkg-config --cflags --libs saCkpt saClm) -o standby
 * Each active has a numbered section of its own, its term. Only one standby can create the next, and a late write of the old active harms nobody.
 */
#define SA_CLM_B01
#include <poll.h>
#include <saClm.h>
#include <stdio.h>
#include <stdlib.h>

#include "ais.h"

enum { TERMS_MAX = 100000, STEP_MS = 100 };

struct term {
    /* The initial view distinguishes a restarted node from its previous run. */
    SaUint64T node, initial_view, count;
};

static SaCkptCheckpointHandleT checkpoint;
static SaClmHandleT membership;
static SaClmClusterNodeT self;
static SaUint64T view;
static SaAisErrorT error;

#define TRY(call) for (struct patience patience = patience_begin(); ais_again(error = (call), &patience);)

static void stop_unless(bool holds, const char *what)
{
    if (holds)
        return;
    (void)fprintf(stderr, "standby: %s: %s\n", what, error == SA_AIS_OK ? "stopping" : ais_text(error));
    exit(1);
}

/* Any answer but OK and the one allowed ends the program. */
#define DO(call, allowed)                                             \
    do {                                                              \
        TRY(call) continue;                                           \
        stop_unless(error == SA_AIS_OK || error == (allowed), #call); \
    } while (0)

static void on_change(const SaClmClusterNotificationBufferT *buffer, SaUint32T members, SaAisErrorT code)
{
    stop_unless(code == SA_AIS_OK && members > 0, "no membership");
    view = buffer->viewNumber;
    for (SaUint32T i = 0; i < buffer->numberOfItems; i++) {
        const SaClmClusterNodeT *node = &buffer->notification[i].clusterNode;
        stop_unless(node->member || node->nodeId != self.nodeId, "this node has left");
        if (!node->member)
            printf("%.*s has left\n", node->nodeName.length, (const char *)node->nodeName.value);
    }
}

static void follow_membership(int milliseconds)
{
    SaSelectionObjectT fd = 0;
    DO(saClmSelectionObjectGet(membership, &fd), SA_AIS_OK);
    if (poll(&(struct pollfd){.fd = (int)fd, .events = POLLIN}, 1, milliseconds) > 0)
        DO(saClmDispatch(membership, SA_DISPATCH_ALL), SA_AIS_OK);
}

static bool is_over(const struct term *term)
{
    SaClmClusterNodeT node;
    if (view < term->initial_view)
        return false; /* We have yet to hear that it joined. */
    TRY(saClmClusterNodeGet(membership, (SaClmNodeIdT)term->node, SA_TIME_ONE_SECOND, &node)) continue;
    if (error == SA_AIS_ERR_INVALID_PARAM || error == SA_AIS_ERR_NOT_EXIST)
        return true;
    stop_unless(error == SA_AIS_OK, "saClmClusterNodeGet");
    return !node.member || node.initialViewNumber != term->initial_view || node.nodeId == self.nodeId;
}

#define ID_OF(number) (&(SaCkptSectionIdT){sizeof(number), (SaUint8T *)&(number)})

static bool read_term(SaUint32T number, struct term *term)
{
    DO(saCkptCheckpointRead(checkpoint, &(SaCkptIOVectorElementT){*ID_OF(number), term, sizeof *term, 0, 0}, 1, NULL), SA_AIS_ERR_NOT_EXIST);
    return error == SA_AIS_OK;
}

/* Returns the number of our own term. */
static SaUint32T take_over(struct term *term)
{
    for (SaUint32T number = 0;; number++) {
        term->node = self.nodeId;
        term->initial_view = self.initialViewNumber;
        DO(saCkptSectionCreate(checkpoint, &(SaCkptSectionCreationAttributesT){ID_OF(number), SA_TIME_END}, (SaUint8T *)term, sizeof *term), SA_AIS_ERR_EXIST);
        if (error == SA_AIS_OK)
            return number;
        stop_unless(read_term(number, term), "reading a term");
        while (!read_term(number + 1, &(struct term){0}) && !is_over(term)) {
            puts("standby");
            follow_membership(-1);
        }
        stop_unless(read_term(number, term), "reading the last count");
    }
}

int main(void)
{
    const SaCkptCheckpointCreationAttributesT attributes = {
        SA_CKPT_WR_ALL_REPLICAS, TERMS_MAX * sizeof(struct term), SA_TIME_ONE_HOUR, TERMS_MAX, sizeof(struct term), sizeof(SaUint32T)};
    struct session session;
    struct term term = {0};
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    DO(session_begin(&session), SA_AIS_OK);
    DO(session_open(&session, "safCkpt=standby", &attributes, &checkpoint), SA_AIS_OK);
    DO(saClmInitialize(&membership, &(SaClmCallbacksT){NULL, on_change}, &(SaVersionT){'B', 1, 1}), SA_AIS_OK);
    DO(saClmClusterTrack(membership, SA_TRACK_CURRENT | SA_TRACK_CHANGES_ONLY, NULL), SA_AIS_OK);
    DO(saClmClusterNodeGet(membership, SA_CLM_LOCAL_NODE_ID, SA_TIME_ONE_SECOND, &self), SA_AIS_OK);
    follow_membership(-1);

    SaUint32T number = take_over(&term);
    printf("active from %llu\n", (unsigned long long)term.count);
    for (;;) {
        follow_membership(STEP_MS);
        term.count++;
        DO(saCkptSectionOverwrite(checkpoint, ID_OF(number), &term, sizeof term), SA_AIS_OK);
        follow_membership(0); /* The write may have waited for this node to come back. */
        printf("%llu\n", (unsigned long long)term.count);
    }
}
