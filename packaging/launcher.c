/*
 * /usr/bin/checkpoint of the Debian package. The .NET runtime raises the soft limit of open files before any managed code runs.
 * This notes the caller's limit, so that `checkpoint run` can give it to its program, and then becomes the command line.
 */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { CANNOT_EXECUTE = 126, NUMBER_BYTES = 24 };

int main(int count, char **arguments)
{
    (void)count;
    struct rlimit files;
    char number[NUMBER_BYTES];
    if (getrlimit(RLIMIT_NOFILE, &files) == 0 && snprintf(number, sizeof number, "%llu", (unsigned long long)files.rlim_cur) > 0)
        setenv("CHECKPOINT_CALLER_OPEN_FILES", number, 1);

    /* Relative to this file, so that an unpacked package works in any place. */
    char self[PATH_MAX];
    char program[2 * PATH_MAX];
    if (realpath("/proc/self/exe", self) == NULL) {
        perror("checkpoint: /proc/self/exe");
        return CANNOT_EXECUTE;
    }
    if (snprintf(program, sizeof program, "%.*s/../lib/checkpoint-tools/checkpoint", (int)(strrchr(self, '/') - self), self) > 0)
        execv(program, arguments);
    perror(program);
    return CANNOT_EXECUTE;
}
