/* The component's state: a number in a checkpoint. Nothing here knows AMF. Each function retries for at most PATIENCE_SECONDS a call. */
#ifndef SAMPLE_COUNTER_H
#define SAMPLE_COUNTER_H

#include "../ais.h"

/* Each component of the pair writes its own slot, and the higher value counts. So a late write of a killed active cannot undo its successor's. */
enum { COUNTER_SLOTS = 2 };

struct counter {
    unsigned slot;
    struct session session;
    SaCkptCheckpointHandleT checkpoint;
    /* The last value that the service has acknowledged. */
    SaUint64T count;
};

SaAisErrorT counter_open(struct counter *counter, unsigned slot);

/* Reads where the last active has stopped. */
SaAisErrorT counter_resume(struct counter *counter);

SaAisErrorT counter_increment(struct counter *counter);

#endif
