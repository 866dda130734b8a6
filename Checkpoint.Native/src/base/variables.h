/*
 * The library's environment variables. An empty one counts as not set, and so does one with a value that it cannot use.
 */
#ifndef CKPT_VARIABLES_H
#define CKPT_VARIABLES_H

#include <stdbool.h>
#include <stdint.h>

/* The time limit of a call that brings none, in nanoseconds. */
int64_t variables_time_limit(void);

bool variables_want_explanations(void);

/* Names each value that is ignored on standard error, once in a process. `checkpoint doctor` has the same rules. */
void variables_check(void);

#endif
