#include "base/variables.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/profile.h"

enum { LIMIT_MS = 14000, LIMIT_MS_MAX = 3600 * 1000 };

static bool is_time_limit(const char *text)
{
    char *end;
    long value = strtol(text, &end, 10);
    return *end == '\0' && value >= 1 && value <= LIMIT_MS_MAX;
}

static bool is_switch(const char *text)
{
    return strcmp(text, "0") == 0 || strcmp(text, "1") == 0;
}

int64_t variables_time_limit(void)
{
    const char *text = getenv("CHECKPOINT_TIMEOUT_MS");
    return (text != NULL && is_time_limit(text) ? strtol(text, NULL, 10) : LIMIT_MS) * NS_PER_MS;
}

bool variables_want_explanations(void)
{
    const char *text = getenv("CHECKPOINT_DEBUG");
    return text != NULL && strcmp(text, "1") == 0;
}

static void check(const char *name, bool (*is_usable)(const char *text), const char *usable)
{
    const char *text = getenv(name);
    if (text != NULL && text[0] != '\0' && !is_usable(text))
        (void)fprintf(stderr, "libSaCkpt: %s=%s is ignored: it must be %s\n", name, text, usable);
}

void variables_check(void)
{
    static atomic_bool is_checked;
    if (atomic_exchange(&is_checked, true))
        return;
    check("CHECKPOINT_TIMEOUT_MS", is_time_limit, "a number of milliseconds from 1 to 3600000");
    check("CHECKPOINT_PROFILE", profile_is_name, "strict, opensaf or openais");
    check("CHECKPOINT_DEBUG", is_switch, "0 or 1");
    check("SA_ENABLE_EXTENDED_NAMES", is_switch, "0 or 1");
}
