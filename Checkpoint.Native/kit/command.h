/* Other programs that the kit runs. The words end with NULL. */
#ifndef KIT_COMMAND_H
#define KIT_COMMAND_H

#include <stddef.h>
#include <sys/types.h>

enum { KIT_NO_PROGRAM = 127 };

/* With that descriptor as its input and output. With -1 it gets a session of its own, so that a service that it starts outlives the case. */
pid_t kit_command_start(const char *const *words, int line);
/* Its exit code, or -1. */
int kit_command_wait(pid_t pid);
/* The same, and the beginning of its output. */
int kit_command_output(const char *const *words, char *text, size_t room);

#endif
