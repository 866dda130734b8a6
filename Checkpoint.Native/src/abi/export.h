/* Macros for defining exported functions. They disable thread cancellation during a call, which would leak its locks. */
#ifndef CKPT_EXPORT_H
#define CKPT_EXPORT_H

#include <pthread.h>

#define EXPORTED __attribute__((visibility("default")))

#define WITHOUT_CANCELLATION(call)                                  \
    do {                                                            \
        int cancel_state;                                           \
        pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel_state); \
        __typeof__(call) outcome = (call);                          \
        pthread_setcancelstate(cancel_state, NULL);                 \
        return outcome;                                             \
    } while (0)

#endif
