/* Macros for defining exported functions. They disable thread cancellation during a call, which would leak its locks. */
#ifndef CKPT_EXPORT_H
#define CKPT_EXPORT_H

#include <pthread.h>

#include "calls/reentry.h"

#define EXPORTED __attribute__((visibility("default")))

/* `reentered` takes the place of the call in a signal handler that has interrupted another one. */
#define RETURN_GUARDED_OR(call, reentered)                             \
    do {                                                               \
        if (reentry_is_inside())                                       \
            return (reentered);                                        \
        int cancel_state;                                              \
        pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel_state); \
        reentry_enter();                                               \
        __typeof__(call) outcome = (call);                             \
        reentry_leave();                                               \
        pthread_setcancelstate(cancel_state, NULL);                    \
        return outcome;                                                \
    } while (0)

/* With TRY_AGAIN, the handler would try for ever. */
#define WITHOUT_CANCELLATION(call) RETURN_GUARDED_OR(call, SA_AIS_ERR_LIBRARY)

#endif
