/* The runner: one process and one deadline a case, several at once, and after each a process that cleans up and asks whether the service lives. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "kit.h"
#include "nodes.h"
#include "report.h"

#define OUTPUT_SHOWN 6000
#define CLEAN_SECONDS 90
/* Descriptors of ours that a case inherits lie above what a library under test may look at. */
#define FIRST_DESCRIPTOR 200

struct job {
    struct kit_case *c;
    size_t place; /* in the results */
    pid_t pid;
    int64_t started, deadline, ended;
    bool cleaning, late;
    int status;
    int report_fd, output_fd;
    struct kit_report *report;
};

static int high_memfd(const char *name, off_t size) {
    int low = memfd_create(name, MFD_CLOEXEC);
    int fd = low < 0 ? -1 : fcntl(low, F_DUPFD_CLOEXEC, FIRST_DESCRIPTOR);
    if (fd < 0 || ftruncate(fd, size) != 0) {
        perror("conformance: memfd");
        exit(2);
    }
    close(low);
    return fd;
}

/* Starts this program again as "@case", "@clean" or "@restart", in a process group of its own. */
static void start(struct job *job, const struct kit_run *run, const char *what, unsigned seconds) {
    char report[16];
    snprintf(report, sizeof report, "%d", job->report_fd);
    fflush(NULL);
    pid_t runner = getpid();
    job->pid = fork();
    if (job->pid < 0) {
        perror("conformance: fork");
        exit(2);
    }
    if (job->pid == 0) {
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        setpgid(0, 0);
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        if (getppid() != runner)
            _exit(127);
        int null = open("/dev/null", O_RDONLY);
        dup2(null, 0);
        close(null);
        dup2(job->output_fd, 1);
        dup2(job->output_fd, 2);
        fcntl(job->report_fd, F_SETFD, 0);
        execl(kit_program, kit_program, what, job->c->id, report, run->library, kit_profile_name(), run->prefix, (char *)NULL);
        _exit(127);
    }
    setpgid(job->pid, job->pid);
    job->started = job->cleaning ? job->started : kit_mono();
    job->deadline = kit_mono() + (int64_t)seconds * run->slower * 1000000000;
}

static void open_job(struct job *job) {
    job->report_fd = high_memfd("kit-report", sizeof(struct kit_report));
    job->report = kit_report_map(job->report_fd);
    if (job->report == NULL) {
        perror("conformance: mmap");
        exit(2);
    }
}

static void close_job(struct job *job) {
    munmap(job->report, sizeof *job->report);
    close(job->report_fd);
    close(job->output_fd);
}

/* A nodes file may end a whole machine, and the kit with it. This line is then the last one that its user sees. */
static void warn_of_kill(const char *who) {
    if (getenv(KIT_NODES_VARIABLE) != NULL)
        fprintf(stderr, "conformance: %s the service of node 1 too. node_kill 1 and node_stop 1 must leave the kit itself running.\n", who);
}

static void start_case(struct job *job, const struct kit_run *run, struct kit_case *c, size_t place) {
    if ((c->flags & KIT_KILLS_NODE_1) != 0)
        warn_of_kill("the next case kills");
    *job = (struct job){.c = c, .place = place};
    open_job(job);
    job->output_fd = high_memfd("kit-output", 0);
    start(job, run, "@case", c->seconds);
}

/* True when the process is dead; its group is killed while its number cannot yet be anybody else's. */
static bool has_ended(struct job *job) {
    siginfo_t info = {0};
    if (waitid(P_PID, (id_t)job->pid, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid == 0)
        return false;
    kill(-job->pid, SIGKILL);
    waitpid(job->pid, &job->status, 0);
    return true;
}

static void enforce_deadline(struct job *job) {
    if (job->late || kit_mono() < job->deadline)
        return;
    job->late = true;
    kill(-job->pid, SIGKILL);
    kill(job->pid, SIGKILL);
}

/* No profile of ours may hang, or end its service, even in a case whose rule it breaks on purpose. */
static enum kit_outcome outcome_of_harm(const struct kit_case *c) {
    return kit_is_ours() && kit_judged(c, KIT_FAIL) == KIT_DIFFERS ? KIT_ERROR : KIT_FAIL;
}

/* What came of a case whose process is dead. */
static struct kit_result conclude(struct job *job) {
    struct kit_report *report = job->report;
    struct kit_result result = {job->c, report->outcome, (double)(job->ended - job->started) / 1e9, report->expected, report->seen, report->where};
    if (atomic_load(&report->claimed) != 0 && report->outcome != KIT_RUNNING)
        return result;
    if (job->late) {
        result.outcome = outcome_of_harm(job->c);
        snprintf(report->expected, sizeof report->expected, "the case ends within %u s", job->c->seconds);
        snprintf(report->seen, sizeof report->seen, "it still ran%s%s", report->current[0] != '\0' ? ", in " : "", report->current);
    } else if (WIFSIGNALED(job->status)) {
        result.outcome = kit_is_ours() || kit_judged(job->c, KIT_FAIL) == KIT_FAIL ? KIT_ERROR : KIT_DIFFERS;
        snprintf(report->seen, sizeof report->seen, "the process was killed by SIG%s%s%s", sigabbrev_np(WTERMSIG(job->status)),
                 report->current[0] != '\0' ? ", in " : "", report->current);
    } else {
        result.outcome = KIT_ERROR;
        snprintf(report->seen, sizeof report->seen, "the process ended with exit code %d and no outcome", WEXITSTATUS(job->status));
    }
    return result;
}

/* The end of what the case and the library wrote. */
static void read_output(const struct job *job, char *text, size_t room) {
    off_t size = lseek(job->output_fd, 0, SEEK_END);
    off_t from = size > (off_t)room - 1 ? size - ((off_t)room - 1) : 0;
    ssize_t got = pread(job->output_fd, text, room - 1, from);
    text[got > 0 ? got : 0] = '\0';
}

struct plan {
    const struct kit_run *run;
    struct kit_case **cases;
    struct kit_result *results;
    size_t count;
    struct job *jobs;
    unsigned running;
    sigset_t signals;
    int interruption;                /* the signal, or 0 */
    char obstacle[KIT_REPORT_TEXT];  /* why no further case can run, or "" */
};

static void wait_for_change(struct plan *plan) {
    struct timespec limit = {0, 100000000};
    int got = sigtimedwait(&plan->signals, NULL, &limit);
    if (got > 0 && got != SIGCHLD) {
        plan->interruption = got;
        snprintf(plan->obstacle, sizeof plan->obstacle, "not run: the kit was interrupted");
    }
}

static int exit_code_of(const struct job *job) {
    return job->late ? KIT_NO_SERVICE : WIFEXITED(job->status) ? WEXITSTATUS(job->status) : KIT_NOT_UNLINKED;
}

static void start_cleaning(struct plan *plan, struct job *job, const char *what) {
    if (strcmp(what, "@restart") == 0)
        warn_of_kill("restarting all nodes, which kills");
    job->cleaning = true;
    job->late = false;
    start(job, plan->run, what, (job->c->flags & KIT_N) != 0 || strcmp(what, "@restart") == 0 ? KIT_NODES_SECONDS : CLEAN_SECONDS);
}

static int clean_now(struct plan *plan, struct job *job, const char *what) {
    start_cleaning(plan, job, what);
    while (!has_ended(job)) {
        /* A restart can take minutes, and the reports must not wait for it. */
        if (plan->interruption != 0 && strcmp(what, "@restart") == 0)
            job->deadline = 0;
        enforce_deadline(job);
        wait_for_change(plan);
    }
    return exit_code_of(job);
}

static void end_now(struct job *job) {
    kill(-job->pid, SIGKILL);
    waitpid(job->pid, &job->status, 0);
}

static bool has_failed(const struct plan *plan, const char *id) {
    for (const struct kit_result *one = plan->results; one < plan->results + plan->count; one++)
        if (one->c != NULL && strcmp(one->c->id, id) == 0)
            return one->outcome == KIT_FAIL || one->outcome == KIT_ERROR || one->outcome == KIT_DIFFERS;
    return false;
}

static void finish(struct plan *plan, struct job *job) {
    struct kit_result *result = &plan->results[job->place];
    const char *needs = job->report->needs;
    char output[OUTPUT_SHOWN], seen[3 * KIT_REPORT_TEXT];
    if (strcmp(needs, job->c->id) != 0 && has_failed(plan, needs) && has_failed(plan, job->c->id))
        result->outcome = KIT_BLOCKED;
    const char *expected = result->expected[0] != '\0' ? "; expected: " : "";
    if (result->outcome == KIT_FAIL && atomic_load(&job->report->preconditions) > 0) {
        result->outcome = KIT_BLOCKED;
        snprintf(seen, sizeof seen, "a precondition failed: %s%s%s%s%s", result->seen, expected, result->expected, result->where[0] != '\0' ? "; at " : "",
                 result->where);
    } else if (result->outcome == KIT_BLOCKED && needs[0] != '\0') {
        snprintf(seen, sizeof seen, "%s shows why: %s%s%s", needs, result->seen, expected, result->expected);
    } else {
        snprintf(seen, sizeof seen, "%s", result->seen);
    }
    /* The texts outlive the report. */
    *result = (struct kit_result){job->c, kit_judged(job->c, result->outcome), result->seconds, strdup(result->expected), strdup(seen), strdup(result->where)};
    read_output(job, output, sizeof output);
    if (!plan->run->json)
        kit_print_result(result, job->report, output);
    close_job(job);
    *job = (struct job){0};
    plan->running--;
}

/* Every case that was running may be the cause. If there was only one, it fails. */
static void lose_service(struct plan *plan, struct job *noticer) {
    struct job *end = plan->jobs + plan->run->jobs;
    char ids[KIT_STEP_TEXT] = "";
    bool is_alone = plan->running == 1;
    for (struct job *job = plan->jobs; job < end; job++) {
        if (job->c != NULL)
            snprintf(ids + strlen(ids), sizeof ids - strlen(ids), "%s%s", ids[0] != '\0' ? ", " : "", job->c->id);
        if (job->c != NULL && job != noticer)
            end_now(job);
    }
    bool is_back = kit_can_restart() && plan->interruption == 0 && clean_now(plan, noticer, "@restart") != KIT_NO_SERVICE;
    if (!is_back)
        snprintf(plan->obstacle, sizeof plan->obstacle, "not run: the service stopped answering during %s, and %s", ids,
                 kit_can_restart() ? "did not come back" : "the kit needs --nodes or CKPT_KIT_RESTART to restart it");
    for (struct job *job = plan->jobs; job < end; job++) {
        if (job->c == NULL)
            continue;
        if (is_back && job != noticer)
            clean_now(plan, job, "@clean");
        struct kit_result *result = &plan->results[job->place];
        char seen[2 * KIT_REPORT_TEXT];
        bool has_finding = has_failed(plan, job->c->id);
        snprintf(seen, sizeof seen, "the service stopped answering during %s%s%s%s", ids, is_alone ? "" : " (--jobs 1 names the cause)",
                 has_finding ? "; before that: " : "", has_finding ? result->seen : "");
        *result = (struct kit_result){job->c, is_alone ? outcome_of_harm(job->c) : KIT_ERROR, result->seconds, has_finding ? result->expected : "a service that goes on", seen,
                                      job->report->where};
        finish(plan, job);
    }
}

static bool lacks_nodes(struct kit_report *report) {
    unsigned repairs = 0;
    KIT_EACH_NODE
        repairs |= atomic_load(&report->node_repairs[node]);
    return repairs != 0;
}

/* One look at a running case: its deadline, its end, the cleaning after it. */
static void look_at(struct plan *plan, struct job *job) {
    if (job->c == NULL)
        return;
    enforce_deadline(job);
    if (!has_ended(job))
        return;
    struct kit_result *result = &plan->results[job->place];
    if (!job->cleaning) {
        job->ended = kit_mono();
        *result = conclude(job);
        start_cleaning(plan, job, "@clean");
        return;
    }
    if (exit_code_of(job) == KIT_NO_SERVICE) {
        lose_service(plan, job);
        return;
    }
    if (lacks_nodes(job->report))
        clean_now(plan, job, "@restart");
    if (lacks_nodes(job->report)) {
        snprintf(plan->obstacle, sizeof plan->obstacle, "not run: a node did not come back after %s", job->c->id);
        if (!has_failed(plan, job->c->id))
            *result = (struct kit_result){job->c, KIT_ERROR, result->seconds, "", "the nodes file could not bring the nodes back afterwards", ""};
    } else if (exit_code_of(job) != 0) {
        fprintf(stderr, "conformance: %s: its checkpoints could not all be unlinked\n", job->c->id);
    }
    finish(plan, job);
}

static struct job *free_job(struct plan *plan) {
    struct job *job = plan->jobs;
    while (job->c != NULL)
        job++;
    return job;
}

/* The standard comes before the other sources, so that a case which it does not demand cannot end the service before it has been tested. */
enum { GROUPS = 5 };
static int group_of(const struct kit_case *c) {
    if ((c->flags & KIT_BASIC) != 0)
        return 0;
    return 1 + ((c->flags & KIT_SOURCES) != 0 ? 2 : 0) + ((c->flags & (KIT_N | KIT_ALONE | KIT_FAULT | KIT_RESTART)) != 0);
}

static void run_group(struct plan *plan, int group) {
    size_t next = 0;
    unsigned most = group % 2 == 0 ? 1 : plan->run->jobs;
    while (plan->interruption == 0 && (next < plan->count || plan->running > 0)) {
        for (; next < plan->count && plan->running < most; next++) {
            if (plan->results[next].outcome != KIT_RUNNING || group_of(plan->cases[next]) != group || plan->obstacle[0] != '\0')
                continue;
            start_case(free_job(plan), plan->run, plan->cases[next], next);
            plan->running++;
        }
        if (plan->running > 0)
            wait_for_change(plan);
        for (unsigned i = 0; i < plan->run->jobs; i++)
            look_at(plan, &plan->jobs[i]);
    }
}

static void skip_case(struct plan *plan, size_t i, enum kit_outcome outcome, const char *reason) {
    plan->results[i] = (struct kit_result){plan->cases[i], outcome, 0, "", reason, ""};
    if (!plan->run->json)
        kit_print_result(&plan->results[i], NULL, "");
}

/* What else is wrong with a library, the cases will tell. */
static bool has_service(struct plan *plan) {
    static struct kit_case probe = {.id = "probe"};
    struct job job = {.c = &probe};
    open_job(&job);
    job.output_fd = dup(STDERR_FILENO);
    bool is_absent = clean_now(plan, &job, "@clean") == KIT_NO_SERVICE;
    close_job(&job);
    if (is_absent) {
        fprintf(stderr, "conformance: no service answers; start it first\n");
        snprintf(plan->obstacle, sizeof plan->obstacle, "not run: no service answered");
    }
    return !is_absent;
}

/* A run under nohup must outlive its terminal. */
static bool is_ignored(int signal) {
    struct sigaction action;
    return signal == SIGHUP && sigaction(signal, NULL, &action) == 0 && action.sa_handler == SIG_IGN;
}

/* Returns the exit code. */
static int report_all(struct plan *plan) {
    bool has_failure = false;
    for (size_t i = 0; i < plan->count; i++) {
        if (plan->results[i].outcome == KIT_RUNNING)
            plan->results[i] = (struct kit_result){plan->cases[i], KIT_BLOCKED, 0, "", plan->obstacle, ""};
        has_failure |= kit_counts_against(&plan->results[i]);
    }
    FILE *summary = plan->run->json ? stderr : stdout;
    if (plan->run->json)
        kit_print_json(plan->run, plan->results, plan->count);
    if (plan->obstacle[0] != '\0')
        fprintf(summary, "The remaining cases were %s.\n", plan->obstacle);
    kit_print_summary(summary, plan->results, plan->count);
    if (!kit_write_reports(plan->run, plan->results, plan->count))
        return 2;
    return has_failure ? 1 : 0;
}

int kit_run_cases(const struct kit_run *run) {
    static struct plan plan; /* Its results live as long as the process. */
    plan = (struct plan){.run = run, .cases = kit_sorted_cases()};
    for (size_t i = 0; plan.cases[i] != NULL; i++)
        if ((plan.cases[i]->flags & (KIT_A01 | KIT_CLM)) == kit_interface() && (run->filters[0] == NULL || kit_begins_with_any(plan.cases[i]->id, run->filters)))
            plan.cases[plan.count++] = plan.cases[i];
    if (plan.count == 0) {
        fprintf(stderr, "conformance: no case for this library has such an id\n");
        return 2;
    }
    plan.results = calloc(plan.count, sizeof *plan.results);
    plan.jobs = calloc(run->jobs + 1, sizeof *plan.jobs);
    if (plan.results == NULL || plan.jobs == NULL)
        return 2;

    /* SIGPIPE comes when the reader of the output has been interrupted first. */
    const int signals[] = {SIGCHLD, SIGINT, SIGTERM, SIGHUP, SIGPIPE};
    sigemptyset(&plan.signals);
    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++)
        if (!is_ignored(signals[i]))
            sigaddset(&plan.signals, signals[i]);
    sigprocmask(SIG_BLOCK, &plan.signals, NULL);

    warn_of_kill("with --nodes, the kit may kill");
    bool is_served = has_service(&plan);
    for (size_t i = 0; is_served && i < plan.count; i++)
        if (kit_reason_against(run, plan.cases[i]) != NULL)
            skip_case(&plan, i, KIT_NOT_APPLICABLE, kit_reason_against(run, plan.cases[i]));
    for (int group = 0; group < GROUPS; group++)
        run_group(&plan, group);

    /* After an interruption the reports come first, since it may take minutes to bring the nodes back. */
    for (struct job *job = plan.jobs; job < plan.jobs + run->jobs; job++)
        if (job->c != NULL)
            end_now(job);
    int code = report_all(&plan);
    for (struct job *job = plan.jobs; job < plan.jobs + run->jobs; job++)
        if (job->c != NULL && clean_now(&plan, job, "@clean") != 0)
            fprintf(stderr, "conformance: %s may have left checkpoints, or a node that is stopped, paused or cut off\n", job->c->id);
    return plan.interruption != 0 ? 128 + plan.interruption : is_served ? code : 2;
}
