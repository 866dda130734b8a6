/*
 * The end of a takeover: the handle has set the active replica, and its tracker has to catch up.
 */
#ifndef CKPT_TAKEOVER_H
#define CKPT_TAKEOVER_H

#include "session/client.h"

/*
 * With OK, every earlier change has its callback due, so one more dispatch completes the program's copy. With TIMEOUT, nothing has
 * advanced for the time limit of a call, and the tracker goes on by itself. Without the lock.
 */
SaAisErrorT takeover_complete(struct checkpoint *checkpoint);

#endif
