/* One line for each call: "SEED.STEP call arguments [edges] -> result". It has no handle, name or time that differs between runs. */
#ifndef COMPARE_TRANSCRIPT_H
#define COMPARE_TRANSCRIPT_H

#include <saAis.h>
#include <stdbool.h>
#include <stddef.h>

#include "edges.h"

/* Takes an edge's name, "opensaf", "openais" or "crashes". Returns false for any other word. */
bool avoid(const char *word);
bool is_avoided(enum edge edge);

void line_begin(unsigned seed, unsigned step);
void say(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Prints runs of equal bytes, such as a*4,0*2. */
void say_bytes(const void *bytes, size_t count);

/* Notes that the call has this edge, if the condition holds. */
#define EDGE(name, condition) note_edge(EDGE_##name, condition)
void note_edge(enum edge edge, bool holds);
bool is_met(enum edge edge);
unsigned faults(void);

/* Returns false if the call has an edge to avoid. Otherwise it prints the line so far, so that a crash shows its call. */
bool may_call(void);
/* Prints the code, and returns whether it is OK. */
bool result(SaAisErrorT code);
/* Returns false if no call was made. */
bool line_end(void);

#endif
