/* Makes seeded random calls of any vendor's libSaCkpt and prints a transcript. differences.sh compares the transcripts of two services. */
#include <getopt.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "calls.h"

static const char usage[] =
    "usage: compare [--first SEED] [--seeds N] [--calls N] [--b02] [--avoid WHAT]... LIBRARY >TRANSCRIPT\n"
    "  --b02    initialize as B.02.02 instead of B.01.01\n"
    "  --avoid  an edge in edges.h; crashes; or opensaf or openais for the crashes and known differences of that service\n"
    "Use a test cluster: without --avoid, some calls crash a service.\n";

enum { CALL_SECONDS_MAX = 30 };

static uint64_t state;

unsigned draw(size_t bound)
{
    state = (state * UINT64_C(6364136223846793005)) + UINT64_C(1442695040888963407);
    return (unsigned)((state >> 33) % bound);
}

void settle(void)
{
    usleep(150000);
}

static int run_seed(unsigned seed, unsigned count, SaVersionT version)
{
    static void (*const calls[])(void) = {
        call_open, call_open, call_open, call_open, call_close, call_retention, call_activate, call_status, call_status, call_synchronize,
        call_create, call_create, call_create, call_delete, call_expire, call_iterate, call_iterate, call_write, call_write, call_write,
        call_overwrite, call_read, call_read, call_read, call_read};
    state = seed * UINT64_C(0x9E3779B97F4A7C15);
    alarm(CALL_SECONDS_MAX);
    line_begin(seed, 0);
    bool is_initialized = calls_begin(version);
    line_end();
    if (!is_initialized) {
        (void)fprintf(stderr, "compare: saCkptInitialize failed in seed %u. Is the service running?\n", seed);
        return 1;
    }
    for (unsigned step = 1; step <= count;) {
        alarm(CALL_SECONDS_MAX);
        line_begin(seed, step);
        if (draw(60) == 0)
            call_unlink();
        else
            calls[draw(COUNT(calls))]();
        step += line_end();
    }
    line_begin(seed, count + 1);
    calls_end();
    line_end();
    return 0;
}

/* A seed has its own process, so that a crash or a hang of the library ends only that seed. Returns the status of waitpid. */
static int run_apart(unsigned seed, unsigned count, SaVersionT version)
{
    int status;
    pid_t child = fork();
    if (child == 0)
        _exit(run_seed(seed, count, version));
    if (child < 0 || waitpid(child, &status, 0) < 0) {
        perror("compare");
        exit(2);
    }
    return status;
}

static _Noreturn void refuse(const char *reason, const char *word)
{
    (void)fprintf(stderr, "compare: %s%s\n%s", reason, word, usage);
    exit(2);
}

static unsigned number(const char *text)
{
    char *end;
    unsigned long value = strtoul(text, &end, 10);
    if (end == text || *end != '\0' || value < 1 || value > 1000000000)
        refuse("not a number from 1 to 1000000000: ", text);
    return (unsigned)value;
}

int main(int argc, char **argv)
{
    static const struct option options[] = {
        {"first", 1, NULL, 'f'}, {"seeds", 1, NULL, 's'}, {"calls", 1, NULL, 'c'}, {"b02", 0, NULL, 'b'}, {"avoid", 1, NULL, 'a'}, {0}};
    unsigned first = 1;
    unsigned seeds = 100;
    unsigned count = 100;
    SaVersionT version = {'B', 1, 1};
    for (int option = getopt_long(argc, argv, "", options, NULL); option != -1; option = getopt_long(argc, argv, "", options, NULL)) {
        if (option == 'f')
            first = number(optarg);
        else if (option == 's')
            seeds = number(optarg);
        else if (option == 'c')
            count = number(optarg);
        else if (option == 'b')
            version = (SaVersionT){'B', 2, 2};
        else if (option != 'a')
            refuse("wrong option", "");
        else if (!avoid(optarg))
            refuse("no such edge: ", optarg);
    }
    if (optind != argc - 1)
        refuse("name one library", "");
    const char *failure = library_load(argv[optind]);
    if (failure != NULL)
        refuse(failure, "");
    int code = 0;
    for (unsigned seed = first; seed < first + seeds; seed++) {
        int status = run_apart(seed, count, version);
        if (WIFSIGNALED(status)) {
            dprintf(STDOUT_FILENO, " signal-%d\n", WTERMSIG(status));
            code = 1;
        } else if (status != 0) {
            return WEXITSTATUS(status);
        }
    }
    return code;
}
