/* What the kit prints: a case's outcome, the JSON document, the list for the documentation. */
#include <stdlib.h>

#include "kit.h"
#include "report.h"

const char *kit_outcome_name(enum kit_outcome outcome) {
    return (const char *[]){"running", "pass", "fail", "not-applicable", "error", "differs", "blocked"}[outcome];
}

static void print_indented(const char *label, const char *text) {
    printf("         %-9s ", label);
    for (const char *at = text; *at != '\0'; at++) {
        putchar(*at);
        if (*at == '\n' && at[1] != '\0')
            printf("                   ");
    }
    if (*text == '\0' || text[strlen(text) - 1] != '\n')
        putchar('\n');
}

static void print_steps(const struct kit_report *report) {
    unsigned count = atomic_load(&report->step_count);
    unsigned first = count > KIT_STEPS ? count - KIT_STEPS : 0;
    if (first > 0)
        printf("         did:      (%u steps before)\n", first);
    for (unsigned i = first; i < count; i++)
        print_indented(i == first ? "did:" : "", report->steps[i % KIT_STEPS]);
    if (report->current[0] != '\0')
        print_indented("did:", report->current);
}

/* In one line each: what a case that passed did last, and in how many steps. */
static void print_passed(const struct kit_result *result, const struct kit_report *report) {
    unsigned count = atomic_load(&report->step_count);
    char did[KIT_STEP_TEXT + 64] = "nothing through the library";
    if (count > 0)
        snprintf(did, sizeof did, "%u step%s, the last: %s", count, count > 1 ? "s" : "", report->steps[(count - 1) % KIT_STEPS]);
    print_indented("did:", did);
    print_indented("expected:", result->expected);
    print_indented("seen:", result->seen);
}

void kit_print_result(const struct kit_result *result, const struct kit_report *report, const char *output) {
    printf("%-7s %-14s %6.2f s  %s\n", result->c->id, kit_outcome_name(result->outcome), result->seconds, result->c->rule);
    if (result->outcome == KIT_NOT_APPLICABLE || result->outcome == KIT_BLOCKED)
        print_indented("because:", result->seen);
    if (result->outcome == KIT_PASS)
        print_passed(result, report);
    if (result->outcome == KIT_FAIL || result->outcome == KIT_ERROR || result->outcome == KIT_DIFFERS) {
        print_indented("source:", kit_source_of(result->c));
        print_steps(report);
        if (report->where[0] != '\0')
            print_indented("at:", report->where);
        if (result->expected[0] != '\0')
            print_indented("expected:", result->expected);
        print_indented("seen:", result->seen);
        if (output[0] != '\0')
            print_indented("output:", output);
    }
    fflush(stdout);
}

static void print_json_text(const char *text) {
    putchar('"');
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        if (*at == '"' || *at == '\\')
            printf("\\%c", *at);
        else if (*at < 0x20 || *at >= 0x7F)
            printf("\\u%04x", *at);
        else
            putchar(*at);
    }
    putchar('"');
}

void kit_print_json(const struct kit_run *run, const struct kit_result *results, size_t count) {
    printf("{\"library\":");
    print_json_text(run->library);
    printf(",\"profile\":");
    print_json_text(kit_profile_name());
    printf(",\"cases\":[");
    for (size_t i = 0; i < count; i++) {
        printf("%s\n{\"id\":", i > 0 ? "," : "");
        print_json_text(results[i].c->id);
        printf(",\"rule\":");
        print_json_text(results[i].c->rule);
        printf(",\"source\":\"%s\",\"outcome\":\"%s\",\"seconds\":%.3f,\"expected\":", kit_source_of(results[i].c), kit_outcome_name(results[i].outcome),
               results[i].seconds);
        print_json_text(results[i].expected);
        printf(",\"seen\":");
        print_json_text(results[i].seen);
        putchar('}');
    }
    printf("\n]}\n");
}

void kit_print_summary(FILE *file, const struct kit_result *results, size_t count) {
    unsigned all[KIT_OUTCOMES] = {0};
    for (size_t i = 0; i < count; i++)
        all[results[i].outcome]++;
    fprintf(file, "%u passed, %u failed, %u not applicable, %u errors", all[KIT_PASS], all[KIT_FAIL], all[KIT_NOT_APPLICABLE], all[KIT_ERROR]);
    if (all[KIT_DIFFERS] + all[KIT_BLOCKED] > 0)
        fprintf(file, ", %u differ, %u blocked", all[KIT_DIFFERS], all[KIT_BLOCKED]);
    fprintf(file, "\n");
}

/* --- the list */

static const char *const areas[] = {
    "INI Initialize", "DSP Dispatch", "FIN Finalize", "OPN Open", "OPA Asynchronous open", "CLO Close", "UNL Unlink", "RET Retention",
    "ACT Active replica", "STA Status", "SEC Sections", "EXP Expiration", "ITR Iteration", "WRI Write", "OVW Overwrite", "RDD Read",
    "SYN Synchronize", "TRK Tracking", "PRC Processes and threads", "MEM Membership", "NOD Replication", "ABI Binary interface", "FLD Field use",
    "AIN Initialize", "AFI Finalize", "ASO Selection object", "ADI Dispatch", "AOP Open", "ACL Close", "AUN Unlink", "ART Retention", "AST Status",
    "AAC Active checkpoint", "ASC Section creation", "ASD Section deletion", "AEX Expiration", "AIT Iteration", "AWR Write", "AOW Overwrite",
    "ARE Read", "ASY Synchronize", "AAB Binary interface",
    "CIN Initialize", "CFI Finalize", "CDI Dispatch", "CTC Current members", "CTR Changes", "CTS TrackStop", "CNG Node queries", "CV4 Version 4",
    "CAB Binary interface", "Other",
};

static int area_rank(const char *id) {
    int rank = 0;
    while (rank + 1 < (int)(sizeof areas / sizeof *areas) && strncmp(areas[rank], id, 3) != 0)
        rank++;
    return rank;
}

const char *kit_area_of(const char *id) {
    return areas[area_rank(id)];
}

static int compare(const void *left, const void *right) {
    const struct kit_case *a = *(const struct kit_case *const *)left, *b = *(const struct kit_case *const *)right;
    int by_area = area_rank(a->id) - area_rank(b->id);
    return by_area != 0 ? by_area : strcmp(a->id, b->id);
}

struct kit_case **kit_sorted_cases(void) {
    size_t count = 0;
    for (struct kit_case *c = kit_cases; c != NULL; c = c->next)
        count++;
    struct kit_case **sorted = calloc(count + 1, sizeof *sorted);
    if (sorted == NULL)
        exit(2);
    size_t i = 0;
    for (struct kit_case *c = kit_cases; c != NULL; c = c->next)
        sorted[i++] = c;
    qsort(sorted, count, sizeof *sorted, compare);
    for (i = 1; i < count; i++)
        if (strcmp(sorted[i - 1]->id, sorted[i]->id) == 0) {
            fprintf(stderr, "conformance: two cases have the id %s\n", sorted[i]->id);
            exit(2);
        }
    return sorted;
}

static void print_class(unsigned flags) {
    const char *class = (flags & KIT_N) != 0 ? "N" : (flags & KIT_P) != 0 ? "P" : "S";
    printf("%s%s", class, (flags & KIT_T) != 0 ? ",T" : "");
}

void kit_print_list(void) {
    struct kit_case **cases = kit_sorted_cases();
    printf("| id | class | rule | remarks | source |\n|---|---|---|---|---|\n");
    for (struct kit_case **c = cases; *c != NULL; c++) {
        unsigned flags = (*c)->flags;
        printf("| %s | ", (*c)->id);
        print_class(flags);
        printf(" | %s | ", (*c)->rule);
        const char *between = "";
        const struct {
            bool holds;
            const char *text;
        } remarks[] = {
            {(*c)->reason != NULL, (*c)->reason},
            {(flags & KIT_VACUOUS) != 0, "vacuous"},
            {(flags & KIT_NOT_IN_OPENSAF) != 0, "not so in OpenSAF and our profile of it"},
            {(flags & KIT_NOT_IN_OPENAIS) != 0, "not so in openais and our profile of it"},
            {(flags & KIT_B2) != 0, (flags & KIT_CLM) != 0 ? "B.4 libraries only" : "B.2 libraries only"},
            {(flags & KIT_FAULT) != 0, "needs CKPT_KIT_FAULT"},
            {(flags & KIT_RESTART) != 0, "needs CKPT_KIT_RESTART"},
            {(flags & (KIT_ALONE | KIT_FAULT | KIT_RESTART)) != 0, "runs alone"},
        };
        for (size_t i = 0; i < sizeof remarks / sizeof remarks[0]; i++)
            if (remarks[i].holds) {
                printf("%s%s", between, remarks[i].text);
                between = "; ";
            }
        printf(" | %s |\n", kit_source_of(*c));
    }
    free(cases);
}
