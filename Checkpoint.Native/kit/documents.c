/* The reports that a customer files: JUnit XML, and one HTML page that needs no other file. */
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <time.h>

#include "command.h"
#include "report.h"

enum { AREA_LENGTH = 3, FACTS = 8 };

struct results {
    const struct kit_result *from, *to;
};

struct fact {
    const char *name, *value;
};

/* The length of the UTF-8 character there if XML allows it, else 0. */
static int character_length(const unsigned char *at) {
    static const unsigned least[] = {0, ' ', 0xA0, 0x800, 0x10000};
    int length = *at < 0x7F ? 1 : *at < 0xC0 || *at > 0xF4 ? 0 : *at < 0xE0 ? 2 : *at < 0xF0 ? 3 : 4;
    unsigned code = length == 1 ? *at : *at & (0x7FU >> length);
    for (int i = 1; i < length; i++) {
        if ((at[i] & 0xC0) != 0x80)
            return 0;
        code = code << 6 | (at[i] & 0x3FU);
    }
    return code < least[length] || code > 0x10FFFF || (code >= 0xD800 && code < 0xE000) || (code & 0xFFFE) == 0xFFFE ? 0 : length;
}

static void put_text(FILE *file, const char *text) {
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0';) {
        int length = character_length(at);
        if (strchr("<>&\"'\n", *at) != NULL)
            (void)fprintf(file, "&#%d;", *at);
        else if (length == 0)
            (void)fprintf(file, "\\x%02x", *at);
        else
            (void)fwrite(at, 1, (size_t)length, file);
        at += length > 0 ? length : 1;
    }
}

/* Knows %u, %f, and %s, whose text it escapes. Errors are found when the file is closed. */
__attribute__((format(printf, 2, 3))) static void put(FILE *file, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    for (const char *at = format; *at != '\0'; at++) {
        if (*at != '%')
            (void)fputc(*at, file);
        else if (*++at == 's')
            put_text(file, va_arg(arguments, const char *));
        else if (*at == 'u')
            (void)fprintf(file, "%u", va_arg(arguments, unsigned));
        else
            (void)fprintf(file, "%.3f", va_arg(arguments, double));
    }
    va_end(arguments);
}

static unsigned count_of(struct results results, enum kit_outcome outcome) {
    unsigned count = 0;
    for (const struct kit_result *one = results.from; one < results.to; one++)
        count += one->outcome == outcome;
    return count;
}

/* Takes the cases of the first area from the front. */
static struct results take_area(struct results *rest) {
    const struct kit_result *first = rest->from;
    while (rest->from < rest->to && strncmp(rest->from->c->id, first->c->id, AREA_LENGTH) == 0)
        rest->from++;
    return (struct results){first, rest->from};
}

static void put_junit_counts(FILE *file, struct results results) {
    unsigned failures = count_of(results, KIT_FAIL), against = 0, all = (unsigned)(results.to - results.from);
    for (const struct kit_result *one = results.from; one < results.to; one++)
        against += kit_counts_against(one);
    put(file, " tests=\"%u\" failures=\"%u\" errors=\"%u\" skipped=\"%u\"", all, failures, against - failures, all - against - count_of(results, KIT_PASS));
}

static void put_junit_case(FILE *file, const struct kit_result *one) {
    const char *element = one->outcome == KIT_FAIL ? "failure" : "error";
    put(file, "<testcase classname=\"%s\" name=\"%s %s\" time=\"%f\">", kit_area_of(one->c->id), one->c->id, one->c->rule, one->seconds);
    if (kit_counts_against(one))
        put(file, "<%s message=\"expected: %s; seen: %s\">%s</%s>", element, one->expected, one->seen, one->where, element);
    else if (one->outcome == KIT_DIFFERS)
        put(file, "<skipped message=\"differs (source: %s); expected: %s; seen: %s\"/>", kit_source_of(one->c), one->expected, one->seen);
    else if (one->outcome != KIT_PASS)
        put(file, "<skipped message=\"%s\"/>", one->seen);
    put(file, "</testcase>\n");
}

static void put_junit(FILE *file, const struct fact *facts, struct results rest) {
    put(file, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"AIS conformance\"");
    put_junit_counts(file, rest);
    put(file, ">\n");
    while (rest.from < rest.to) {
        struct results area = take_area(&rest);
        put(file, "<testsuite name=\"%s\"", kit_area_of(area.from->c->id));
        put_junit_counts(file, area);
        put(file, ">\n<properties>");
        for (int i = 0; i < FACTS; i++)
            put(file, "<property name=\"%s\" value=\"%s\"/>", facts[i].name, facts[i].value);
        put(file, "</properties>\n");
        for (; area.from < area.to; area.from++)
            put_junit_case(file, area.from);
        put(file, "</testsuite>\n");
    }
    put(file, "</testsuites>\n");
}

static void put_html_counts(FILE *file, const char *name, struct results results) {
    put(file, "<tr><th scope=\"row\">%s</th>", name);
    for (enum kit_outcome outcome = KIT_PASS; outcome < KIT_OUTCOMES; outcome++) {
        bool is_bad = (outcome == KIT_FAIL || outcome == KIT_ERROR) && count_of(results, outcome) > 0;
        put(file, "<td class=\"count%s\">%u</td>", is_bad ? " bad" : "", count_of(results, outcome));
    }
    put(file, "</tr>\n");
}

static void put_html_cases(FILE *file, const char *heading, struct results results, enum kit_outcome outcome) {
    if (count_of(results, outcome) == 0)
        return;
    put(file, "<h3>%s</h3>\n<dl>\n", heading);
    for (const struct kit_result *one = results.from; one < results.to; one++) {
        if (one->outcome != outcome)
            continue;
        put(file, "<dt>%s</dt><dd>%s", one->c->id, one->c->rule);
        if (outcome == KIT_FAIL || outcome == KIT_DIFFERS)
            put(file, "<br><b>Expected:</b> %s", one->expected);
        if (outcome != KIT_PASS)
            put(file, "<br><b>%s:</b> %s", outcome == KIT_NOT_APPLICABLE || outcome == KIT_BLOCKED ? "Reason" : "Seen", one->seen);
        if (one->where[0] != '\0')
            put(file, "<br><b>At:</b> <code>%s</code>", one->where);
        if (outcome == KIT_PASS && one->c->reason != NULL)
            put(file, "<br><b>Remark:</b> %s", one->c->reason);
        put(file, "</dd>\n");
    }
    put(file, "</dl>\n");
}

static void put_html_source(FILE *file, const char *source, struct results all) {
    struct kit_result *chosen = kit_keep((size_t)(all.to - all.from) * sizeof *chosen);
    size_t count = 0;
    for (const struct kit_result *one = all.from; one < all.to; one++)
        if (strcmp(kit_source_of(one->c), source) == 0)
            chosen[count++] = *one;
    if (count == 0)
        return;
    struct results results = {chosen, chosen + count};
    put(file, "<h2>Source: %s</h2>\n<table><tr><th>Area</th><th>Passed</th><th>Failed</th><th>Not applicable</th><th>Errors</th>"
              "<th>Differ</th><th>Blocked</th></tr>\n", source);
    put_html_counts(file, "All", results);
    for (struct results rest = results; rest.from < rest.to;) {
        struct results area = take_area(&rest);
        put_html_counts(file, kit_area_of(area.from->c->id), area);
    }
    put(file, "</table>\n");
    put_html_cases(file, "Failed", results, KIT_FAIL);
    put_html_cases(file, "Errors", results, KIT_ERROR);
    put_html_cases(file, "Differ", results, KIT_DIFFERS);
    put_html_cases(file, "Blocked", results, KIT_BLOCKED);
    put_html_cases(file, "Not applicable", results, KIT_NOT_APPLICABLE);
    put_html_cases(file, "Passed", results, KIT_PASS);
}

static void put_html(FILE *file, const struct fact *facts, struct results all) {
    put(file, "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\n"
              "<title>AIS conformance report</title>\n<style>\n"
              "body { font: 16px/1.4 sans-serif; max-width: 60em; margin: 2em auto; padding: 0 1em }\n"
              "dl { display: grid; grid-template-columns: 6em 1fr; gap: .4em } dt { font-weight: bold } dd { margin: 0; overflow-wrap: anywhere }\n"
              "table { border-collapse: collapse } th, td { border-bottom: 1px solid #ccc; padding: .2em .6em; text-align: left }\n"
              ".count { text-align: right } .bad { color: #b00; font-weight: bold }\n"
              "</style></head><body><main>\n<h1>AIS conformance report</h1>\n<dl>\n");
    for (int i = 0; i < FACTS; i++)
        put(file, "<dt>%s</dt><dd>%s</dd>\n", facts[i].name, facts[i].value);
    put(file, "</dl>\n<p>Only the standard's rules can fail another vendor's library. The other sources are a vendor's practice and Checkpoint's own promises.</p>\n");
    const unsigned sources[] = {0, KIT_A01, KIT_OF_BOTH, KIT_OF_OPENSAF, KIT_OF_OPENAIS, KIT_OWN};
    for (size_t i = 0; i < sizeof sources / sizeof *sources; i++)
        put_html_source(file, kit_source_of(&(struct kit_case){.flags = sources[i]}), all);
    put(file, "</main></body></html>\n");
}

static bool write_to(const char *path, void (*form)(FILE *, const struct fact *, struct results), const struct fact *facts, struct results all) {
    if (path == NULL)
        return true;
    FILE *file = fopen(path, "w");
    if (file != NULL) {
        form(file, facts, all);
        bool is_whole = ferror(file) == 0;
        if (fclose(file) == 0 && is_whole)
            return true;
    }
    (void)fprintf(stderr, "conformance: cannot write %s: %s\n", path, strerror(errno));
    return false;
}

bool kit_write_reports(const struct kit_run *run, const struct kit_result *results, size_t count) {
    char sum[128], date[32], slower[32];
    if (run->junit == NULL && run->html == NULL)
        return true;
    if (kit_command_output((const char *[]){"sh", "-c", "sha256sum <\"$0\"", kit_vendor_file(), NULL}, sum, sizeof sum) != 0) {
        (void)fprintf(stderr, "conformance: no report is written, since sha256sum failed for %s\n", kit_vendor_file());
        return false;
    }
    sum[strcspn(sum, " ")] = '\0';
    (void)strftime(date, sizeof date, "%F %T UTC", gmtime(&(time_t){time(NULL)}));
    (void)snprintf(slower, sizeof slower, "%u x the default", run->slower);
    const char *nodes = getenv(KIT_NODES_VARIABLE);
    const struct fact facts[FACTS] = {
        {"Library", kit_vendor_file()}, {"Soname", kit_vendor_soname()}, {"SHA-256", sum}, {"Profile", kit_profile_name()},
        {"Cases", run->filters[0] == NULL && run->excluded[0] == NULL ? "all" : "a selection (--filter, --exclude)"}, {"Nodes file", nodes != NULL ? nodes : "none"}, {"Deadlines", slower}, {"Date", date},
    };
    struct results all = {results, results + count};
    bool has_junit = write_to(run->junit, put_junit, facts, all);
    return write_to(run->html, put_html, facts, all) && has_junit;
}
