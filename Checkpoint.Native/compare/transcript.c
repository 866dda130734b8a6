#include "transcript.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EDGE_ROW(name, kinds) {#name, kinds},
static const struct {
    const char *name;
    unsigned kinds;
} edges[] = {EDGES(EDGE_ROW)};

static bool avoided[EDGE_COUNT];
static bool met[EDGE_COUNT];
static bool is_called;
static char line[4096];
static size_t length;

bool avoid(const char *word)
{
    unsigned kinds = 0;
    if (strcmp(word, "opensaf") == 0)
        kinds = OPENSAF;
    else if (strcmp(word, "openais") == 0)
        kinds = OPENAIS;
    else if (strcmp(word, "crashes") == 0)
        kinds = CRASHES;
    bool is_known = false;
    for (int i = 0; i < EDGE_COUNT; i++)
        if ((edges[i].kinds & kinds) != 0 || strcmp(word, edges[i].name) == 0)
            avoided[i] = is_known = true;
    return is_known;
}

bool is_avoided(enum edge edge)
{
    return avoided[edge];
}

void line_begin(unsigned seed, unsigned step)
{
    memset(met, 0, sizeof met);
    is_called = false;
    length = 0;
    say("%u.%u", seed, step);
}

void say(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line + length, sizeof line - length, format, arguments);
    va_end(arguments);
    length += strlen(line + length);
}

void say_bytes(const void *bytes, size_t count)
{
    const unsigned char *at = bytes;
    for (size_t start = 0, end = 0; start < count; start = end) {
        while (end < count && at[end] == at[start])
            end++;
        say(at[start] > ' ' && at[start] < 127 ? "%s%c*%zu" : "%s%d*%zu", start > 0 ? "," : "", at[start], end - start);
    }
}

void note_edge(enum edge edge, bool holds)
{
    met[edge] |= holds;
}

bool is_met(enum edge edge)
{
    return met[edge];
}

unsigned faults(void)
{
    unsigned count = 0;
    for (int i = 0; i < EDGE_COUNT; i++)
        count += met[i] && (edges[i].kinds & FAULT) != 0;
    return count;
}

static void print(void)
{
    if (fputs(line, stdout) == EOF || fflush(stdout) == EOF) {
        perror("compare: the transcript cannot be written");
        exit(2);
    }
    length = 0;
}

bool may_call(void)
{
    EDGE(two_faults, faults() > 1);
    say(" [");
    for (int i = 0; i < EDGE_COUNT; i++) {
        if (met[i] && avoided[i])
            return false;
        if (met[i])
            say(" %s", edges[i].name);
    }
    say(" ] ->");
    print();
    is_called = true;
    return true;
}

bool result(SaAisErrorT code)
{
    static const char *const names[] = {
        [SA_AIS_OK] = "OK",
        [SA_AIS_ERR_LIBRARY] = "LIBRARY",
        [SA_AIS_ERR_TIMEOUT] = "TIMEOUT",
        [SA_AIS_ERR_TRY_AGAIN] = "TRY_AGAIN",
        [SA_AIS_ERR_INVALID_PARAM] = "INVALID_PARAM",
        [SA_AIS_ERR_BAD_HANDLE] = "BAD_HANDLE",
        [SA_AIS_ERR_ACCESS] = "ACCESS",
        [SA_AIS_ERR_NOT_EXIST] = "NOT_EXIST",
        [SA_AIS_ERR_EXIST] = "EXIST",
        [SA_AIS_ERR_NO_SPACE] = "NO_SPACE",
        [SA_AIS_ERR_NO_RESOURCES] = "NO_RESOURCES",
        [SA_AIS_ERR_BAD_OPERATION] = "BAD_OPERATION",
        [SA_AIS_ERR_BAD_FLAGS] = "BAD_FLAGS",
        [SA_AIS_ERR_NO_SECTIONS] = "NO_SECTIONS",
    };
    if ((size_t)code < sizeof names / sizeof *names && names[code] != NULL)
        say(" %s", names[code]);
    else
        say(" error-%d", (int)code);
    return code == SA_AIS_OK;
}

bool line_end(void)
{
    say("\n");
    if (is_called)
        print();
    return is_called;
}
