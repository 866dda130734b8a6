/*
 * A signal handler can call the library in the middle of another call, usually through exit() and a destructor. The interrupted call may
 * hold a lock or be the one that reads the socket, so the second call must not wait for anything.
 */
#ifndef CKPT_REENTRY_H
#define CKPT_REENTRY_H

#include "session/client.h"

/* Whether this thread is inside a call. That excludes callbacks and the idle wait of a dispatch, where it holds nothing. */
bool reentry_is_inside(void);

void reentry_enter(void);

/* Also finalizes the handles that a signal handler has given up meanwhile. Without any lock. */
void reentry_leave(void);

/*
 * Finalize for a signal handler. It releases the idle dispatchers, which the program may join next. The rest happens when the interrupted
 * call ends, or with the process.
 */
SaAisErrorT reentry_finalize(SaCkptHandleT handle);

#endif
