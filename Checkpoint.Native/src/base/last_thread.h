/*
 * After pthread_exit in main, a process ends with its last thread. The library's threads must not count for that.
 */
#ifndef CKPT_LAST_THREAD_H
#define CKPT_LAST_THREAD_H

#include <signal.h>

/* Marks the calling thread as one of the library's. */
void last_thread_register(void);

/* Calls exit(0) on a new thread with this signal mask, if all of the program's own threads have ended. It needs /proc. */
void last_thread_check(sigset_t *blocked_signals);

#endif
