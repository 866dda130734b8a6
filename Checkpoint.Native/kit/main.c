/* conformance: does this library do what the standard says? Loads any vendor's library and tries it, rule by rule.
 * The program starts itself again for each case ("@case"), for each peer process of a case ("@peer"), to clean up ("@clean") and
 * to restart a service that no longer answers ("@restart"). On other nodes it runs as "@node". */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "kit.h"
#include "linuxha.h"
#include "membership.h"
#include "report.h"

#define FILTERS_MAX 64
#define JOBS_FOR_OURS 4
#define JOBS_MAX 32
#define SLOWER_MAX 100

static const char usage[] =
    "usage: conformance --lib PATH [--profile strict|opensaf|openais] [--prefix NAME] [--filter ID]... [--exclude ID]...\n"
    "                   [--jobs N] [--slower N] [--json] [--nodes FILE] [--junit FILE] [--html FILE]\n"
    "       conformance --list\n"
    "  --lib PATH      the library under test: a libSaCkpt, libckpt or libSaClm with its service running\n"
    "  --profile P     whose practice to expect where the standard is silent; by default openais for a .so.3, else opensaf\n"
    "  --prefix NAME   how the names of checkpoints begin (default safCkpt=)\n"
    "  --filter ID     only this case, or all whose ids begin so; may be given again\n"
    "  --exclude ID    leave out this case, or all whose ids begin so; may be given again\n"
    "  --jobs N        cases that run at once (default 1; 4 for Checkpoint's libraries)\n"
    "  --slower N      deadlines N times as long, for a library under a sanitizer (default 1)\n"
    "  --json          one JSON document instead of lines\n"
    "  --nodes FILE    shell functions that control three nodes, for the cases of class N; these stop and kill the nodes,\n"
    "                  node 1 too, so node_kill 1 and node_stop 1 must leave the kit itself running\n"
    "  --junit FILE    also write the results as JUnit XML\n"
    "  --html FILE     also write a report as one HTML page\n"
    "  --list          the table of all cases, as Markdown\n"
    "Exit code 0: nothing failed; 1: a case that binds the library failed or was blocked; 2: it could not be tried.\n";

static bool profile_from(const char *word) {
    if (strcmp(word, "strict") == 0)
        kit_profile_in_force = KIT_STRICT;
    else if (strcmp(word, "opensaf") == 0)
        kit_profile_in_force = KIT_OPENSAF;
    else if (strcmp(word, "openais") == 0)
        kit_profile_in_force = KIT_OPENAIS;
    else
        return false;
    return true;
}

static void load(const char *path) {
    const char *error = NULL;
    if (kit_vendor_load(path, &error))
        error = kit_interface() == KIT_CLM ? clm_bind() : kit_interface() == KIT_A01 ? ha_bind() : NULL;
    if (error == NULL)
        return;
    fprintf(stderr, "conformance: %s\n", error);
    exit(2);
}

/* --- the processes of a case: @WHAT ID REPORT-FD LIBRARY PROFILE PREFIX */

static void adopt(char **argv) {
    kit_case_id = argv[2];
    kit_report_fd = strcmp(argv[1], "@node") == 0 ? kit_agent_begin(argv[3]) : atoi(argv[3]);
    fcntl(kit_report_fd, F_SETFD, FD_CLOEXEC);
    kit_report = kit_report_map(kit_report_fd);
    if (kit_report == NULL || !profile_from(argv[5]))
        exit(2);
    kit_prefix_in_force = argv[6];
    load(argv[4]);
}

static int case_process(void) {
    for (struct kit_case *c = kit_cases; c != NULL; c = c->next)
        if (strcmp(c->id, kit_case_id) == 0) {
            if ((c->flags & KIT_TESTS_SETUP) == 0)
                atomic_store(&kit_report->setup_thread, gettid());
            c->run();
            kit_agents_end();
            kit_expect_guards();
            kit_end(KIT_PASS, 0);
        }
    return 2;
}

static int peer_process(int argc, char **argv) {
    kit_peer_adopt(atoi(argv[7]));
    kit_run_role(argc - 8, argv + 8);
    return 0;
}

static int inner_process(int argc, char **argv) {
    if (argc < 7)
        return 2;
    adopt(argv);
    if (strcmp(argv[1], "@case") == 0)
        return case_process();
    if (strcmp(argv[1], "@node") == 0)
        kit_agent_serve();
    if (strcmp(argv[1], "@peer") == 0 && argc >= 9)
        return peer_process(argc, argv);
    if (strcmp(argv[1], "@clean") != 0 && strcmp(argv[1], "@restart") != 0)
        return 2;
    kit_cleaning = true;
    int code = strcmp(argv[1], "@clean") == 0 ? kit_clean() : kit_restart();
    fflush(NULL);
    _exit(code); /* Whether memory leaks is judged where the case runs. */
}

/* --- the command line */

static const char *word_after(int argc, char **argv, int *i) {
    if (*i + 1 >= argc) {
        fprintf(stderr, "conformance: %s needs a word\n%s", argv[*i], usage);
        exit(2);
    }
    return argv[++*i];
}

static unsigned number_from(const char *word, unsigned most) {
    char *end = NULL;
    unsigned long value = strtoul(word, &end, 10);
    if (*word == '\0' || *end != '\0' || value < 1 || value > most) {
        fprintf(stderr, "conformance: %s? a number from 1 to %u\n", word, most);
        exit(2);
    }
    return (unsigned)value;
}

static void add_id(const char **ids, const char *id) {
    bool is_known = false;
    for (const struct kit_case *c = kit_cases; c != NULL; c = c->next)
        is_known |= kit_begins_with_any(c->id, (const char *[]){id, NULL});
    size_t count = 0;
    while (ids[count] != NULL)
        count++;
    if (!is_known || count == FILTERS_MAX) {
        fprintf(stderr, "conformance: %s: %s\n", id, is_known ? "too many ids are given" : "no case has such an id");
        exit(2);
    }
    ids[count] = id;
}

/* Checked before the cases take their minutes. */
static const char *writable(const char *path) {
    FILE *file = fopen(path, "a");
    if (file == NULL || fclose(file) != 0) {
        fprintf(stderr, "conformance: cannot write %s: %s\n", path, strerror(errno));
        exit(2);
    }
    return path;
}

static const char *own_path(void) {
    static char path[4096];
    ssize_t length = readlink("/proc/self/exe", path, sizeof path - 1);
    path[length > 0 ? length : 0] = '\0';
    return path;
}

int main(int argc, char **argv) {
    kit_program = own_path();
    if (argc > 1 && argv[1][0] == '@')
        return inner_process(argc, argv);

    unsetenv(KIT_NODES_VARIABLE);
    const char *filters[FILTERS_MAX + 1] = {NULL}, *excluded[FILTERS_MAX + 1] = {NULL};
    struct kit_run run = {.prefix = "safCkpt=", .filters = filters, .excluded = excluded, .slower = 1};
    const char *profile = NULL;
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--lib") == 0)
            run.library = word_after(argc, argv, &i);
        else if (strcmp(argv[i], "--profile") == 0)
            profile = word_after(argc, argv, &i);
        else if (strcmp(argv[i], "--prefix") == 0)
            run.prefix = word_after(argc, argv, &i);
        else if (strcmp(argv[i], "--filter") == 0)
            add_id(filters, word_after(argc, argv, &i));
        else if (strcmp(argv[i], "--exclude") == 0)
            add_id(excluded, word_after(argc, argv, &i));
        else if (strcmp(argv[i], "--jobs") == 0)
            run.jobs = number_from(word_after(argc, argv, &i), JOBS_MAX);
        else if (strcmp(argv[i], "--slower") == 0)
            run.slower = number_from(word_after(argc, argv, &i), SLOWER_MAX);
        else if (strcmp(argv[i], "--nodes") == 0)
            kit_nodes_use(word_after(argc, argv, &i));
        else if (strcmp(argv[i], "--junit") == 0)
            run.junit = writable(word_after(argc, argv, &i));
        else if (strcmp(argv[i], "--html") == 0)
            run.html = writable(word_after(argc, argv, &i));
        else if (strcmp(argv[i], "--json") == 0)
            run.json = true;
        else if (strcmp(argv[i], "--list") == 0) {
            kit_print_list();
            return 0;
        } else {
            bool help = strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0;
            fputs(usage, help ? stdout : stderr);
            return help ? 0 : 2;
        }
    }
    if (run.library == NULL) {
        fputs(usage, stderr);
        return 2;
    }
    load(run.library);
    kit_profile_in_force = kit_is_so3() ? KIT_OPENAIS : KIT_OPENSAF;
    if (profile != NULL && !profile_from(profile)) {
        fprintf(stderr, "conformance: profile %s? strict, opensaf or openais\n", profile);
        return 2;
    }
    /* One case at a time lets the kit name the case that has ended a service. */
    if (run.jobs == 0)
        run.jobs = kit_is_ours() ? JOBS_FOR_OURS : 1;
    /* Our own library takes its profile from here; another vendor's does not know it. */
    setenv("CHECKPOINT_PROFILE", kit_profile_name(), 1);
    char slower[16];
    snprintf(slower, sizeof slower, "%u", run.slower);
    setenv("CKPT_KIT_SLOWER", slower, 1);
    int code = kit_run_cases(&run);
    /* What the runner keeps until here is not for a leak checker to judge. */
    fflush(NULL);
    _exit(code);
}
