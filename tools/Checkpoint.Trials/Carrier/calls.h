/*
 * What call_active.c and call_standby.c share. They use only OpenSAF's interface, and so build against its headers and library too.
 *
 * A section is a call. Its id is the number of the write that created it, in decimal. Each of its words has the number of its last write,
 * unless it was created without data.
 * Both programs take one command per line, answer each with a line that begins with "done", and end with their standard input.
 */
#ifndef CALLS_H
#define CALLS_H

#include <saCkpt.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { SECTION_BYTES = 1024, SECTION_WORDS = SECTION_BYTES / sizeof(int64_t), ID_BYTES = 24, RETRY_PAUSE_MS = 10 };

#define MILLISECOND INT64_C(1000000)
#define SECOND (1000 * MILLISECOND)

struct command {
    char line[64];
    int64_t number;
};

static inline int64_t now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static inline struct timespec timespec_of(int64_t nanoseconds)
{
    return (struct timespec){nanoseconds / SECOND, nanoseconds % SECOND};
}

_Noreturn static inline void fail(const char *what, int error)
{
    printf("failed: %s: error %d\n", what, error);
    exit(1);
}

static inline void check(SaAisErrorT error, const char *what)
{
    if (error != SA_AIS_OK)
        fail(what, (int)error);
}

static inline void *allocate(size_t count, size_t size)
{
    void *memory = calloc(count, size);
    if (memory == NULL)
        fail("calloc", SA_AIS_ERR_NO_MEMORY);
    return memory;
}

/* Returns true, after a pause, if the call is worth another attempt. */
static inline bool again(SaAisErrorT error)
{
    if (error != SA_AIS_ERR_TRY_AGAIN && error != SA_AIS_ERR_TIMEOUT)
        return false;
    struct timespec pause = timespec_of(RETRY_PAUSE_MS * MILLISECOND);
    nanosleep(&pause, NULL);
    return true;
}

#define RETRY(error, call) \
    while (again((error) = (call))) \
    continue

static inline SaCkptHandleT initialize(void)
{
    static const SaCkptCallbacksT callbacks = {0};
    SaCkptHandleT handle;
    SaAisErrorT error;
    RETRY(error, saCkptInitialize(&handle, &callbacks, &(SaVersionT){'B', 2, 2}));
    check(error, "initialize");

    /* A buffer would hide a command from poll. */
    if (setvbuf(stdin, NULL, _IONBF, 0) != 0)
        fail("setvbuf", SA_AIS_ERR_LIBRARY);
    return handle;
}

static inline SaNameT name_of(const char *text)
{
    SaNameT name = {.length = (SaUint16T)strnlen(text, SA_MAX_NAME_LENGTH)};
    memcpy(name.value, text, name.length);
    return name;
}

/* Creates the checkpoint if there are attributes. */
static inline SaCkptCheckpointHandleT open_checkpoint(
    SaCkptHandleT handle, const char *text, const SaCkptCheckpointCreationAttributesT *attributes)
{
    SaNameT name = name_of(text);
    SaCkptCheckpointOpenFlagsT flags = SA_CKPT_CHECKPOINT_READ | SA_CKPT_CHECKPOINT_WRITE;
    if (attributes != NULL)
        flags |= SA_CKPT_CHECKPOINT_CREATE;
    SaCkptCheckpointHandleT checkpoint;
    SaAisErrorT error;
    RETRY(error, saCkptCheckpointOpen(handle, &name, attributes, flags, 60 * SECOND, &checkpoint));
    check(error, "open");
    return checkpoint;
}

/* Reads a word and an optional number. Returns false at the end of the input. */
static inline bool read_command(struct command *command)
{
    if (fgets(command->line, sizeof command->line, stdin) == NULL)
        return false;
    char *end = command->line + strcspn(command->line, " \n");
    command->number = strtoll(end, NULL, 10);
    *end = '\0';
    return true;
}

static inline bool is(const struct command *command, const char *word)
{
    return strcmp(command->line, word) == 0;
}

static inline void answer(void)
{
    if (puts("done") == EOF || fflush(stdout) == EOF)
        exit(1);
}

#endif
