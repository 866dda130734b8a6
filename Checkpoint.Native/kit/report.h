/* What a case, its peers and the runner share: a page of memory that survives any of them, so that a crash can still be told. */
#ifndef KIT_REPORT_H
#define KIT_REPORT_H

#include <stdatomic.h>
#include <stdbool.h>
#include <sys/types.h>

#include "kit.h"
#include "nodes.h"

/* KIT_DIFFERS is a failure that does not count against this library. KIT_BLOCKED says nothing about the rule. */
enum kit_outcome { KIT_RUNNING = 0, KIT_PASS, KIT_FAIL, KIT_NOT_APPLICABLE, KIT_ERROR, KIT_DIFFERS, KIT_BLOCKED, KIT_OUTCOMES };

#define KIT_STEPS 48
#define KIT_STEP_TEXT 240
#define KIT_REPORT_TEXT 1200
#define KIT_NAMES_MAX 65536

struct kit_report {
    atomic_int claimed; /* the process that ended the case; the first one counts */
    enum kit_outcome outcome;
    char where[256];
    char expected[KIT_REPORT_TEXT];
    char seen[KIT_REPORT_TEXT];
    char current[KIT_STEP_TEXT]; /* the call that has not returned */
    char needs[16];              /* the case that covers the current step; see KIT_GIVEN */
    atomic_int preconditions;    /* how many have begun and not ended; see KIT_PRECONDITION */
    atomic_int setup_thread;     /* the case's main thread, or 0 after the first step that is no precondition */
    /* The last expectation that was met, for a case that passes. Whoever finds it being written leaves it out. */
    atomic_flag met_is_written;
    char met_expected[KIT_REPORT_TEXT];
    char met_seen[KIT_REPORT_TEXT];
    atomic_uint step_count;
    char steps[KIT_STEPS][KIT_STEP_TEXT]; /* a ring: the last ones */
    atomic_int fault_given;
    atomic_uint node_repairs[KIT_NODES + 1]; /* by node: a bit for each kit_node_action that is still owed */
    atomic_uint name_count;
    SaNameT names[KIT_NAMES_MAX]; /* to be unlinked; the memory is sparse */
};

extern struct kit_report *kit_report;
extern int kit_report_fd;
/* In force for this process. */
extern enum kit_profile kit_profile_in_force;
extern const char *kit_prefix_in_force;
extern const char *kit_case_id;
/* NULL in the case itself, else the role of this peer. */
extern const char *kit_peer_role;

struct kit_report *kit_report_map(int fd);
/* Ends the case with this outcome, if nobody did before; ends this process in any case. */
__attribute__((noreturn)) void kit_end(enum kit_outcome outcome, int exit_code);

/* In a peer: the descriptor of its line protocol. */
void kit_peer_adopt(int line);
/* The first word is its name. */
void kit_run_role(int count, char **words);
extern struct kit_case *kit_cases;
extern struct kit_role *kit_roles;

/* This process cleans up after a case, whose steps are not to be overwritten. */
extern bool kit_cleaning;

/* How this program is started again. */
extern const char *kit_program;

/* Exit codes of the process that cleans up after a case. */
enum { KIT_NO_SERVICE = 3, KIT_NOT_UNLINKED = 4 };
/* Undoes what the case did, and asks whether the service still answers. Returns 0 or one of the codes above. */
int kit_clean(void);
bool kit_can_restart(void);
/* Restarts the service, and then does the same. */
int kit_restart(void);

/* --- the runner */

struct kit_run {
    const char *library;
    const char *prefix;
    const char *const *filters; /* ids or beginnings of ids; NULL at the end; none: all cases */
    const char *const *excluded;
    unsigned jobs;
    unsigned slower; /* all deadlines of the runner are so many times as long */
    bool json;
    const char *junit, *html; /* files to write, or NULL */
};
/* Runs the cases and prints what came of them; the exit code of the program. */
int kit_run_cases(const struct kit_run *run);
bool kit_begins_with_any(const char *id, const char *const *beginnings);
const char *kit_outcome_name(enum kit_outcome outcome);
const char *kit_source_of(const struct kit_case *c);
const char *kit_area_of(const char *id);
/* All cases in the order of the specification's list; NULL at the end. */
struct kit_case **kit_sorted_cases(void);

struct kit_result {
    const struct kit_case *c;
    enum kit_outcome outcome;
    double seconds;
    const char *expected;
    const char *seen;
    const char *where;
};
/* Applies the source of the rule: returns KIT_DIFFERS for a failure that does not count against this library. */
enum kit_outcome kit_judged(const struct kit_case *c, enum kit_outcome outcome);
/* Whether the result makes the run fail. */
bool kit_counts_against(const struct kit_result *result);
/* Why the case cannot run here, or NULL. */
const char *kit_reason_against(const struct kit_run *run, const struct kit_case *c);

/* The report is NULL for a case that was not run. */
void kit_print_result(const struct kit_result *result, const struct kit_report *report, const char *output);
void kit_print_json(const struct kit_run *run, const struct kit_result *results, size_t count);
void kit_print_summary(FILE *file, const struct kit_result *results, size_t count);
/* False, with a message, when one could not be written. */
bool kit_write_reports(const struct kit_run *run, const struct kit_result *results, size_t count);
void kit_print_list(void);

#endif
