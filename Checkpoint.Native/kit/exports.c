/* What the file of the library exports. The program nm comes with the compiler that the kit needs. */
#include "command.h"
#include "kit.h"

void kit_expect_exports(const char *const *names, size_t count, const char *expected_node) {
    static char listed[1 << 16];
    if (kit_command_output((const char *[]){"nm", "--dynamic", "--defined-only", "--format=posix", kit_vendor_file(), NULL}, listed, sizeof listed) != 0)
        kit_error("nm cannot list the symbols of %s", kit_vendor_file());
    unsigned *seen = kit_keep(count * sizeof *seen);
    /* A line is "NAME@@NODE TYPE ADDRESS SIZE". */
    for (char *rest = listed; rest != NULL && *rest != '\0';) {
        char *line = strsep(&rest, "\n");
        char *symbol = strsep(&line, " ");
        const char *name = strsep(&symbol, "@");
        const char *node = symbol == NULL ? "" : symbol + strspn(symbol, "@");
        if (strcmp(name, expected_node) == 0)
            continue;
        size_t place = 0;
        while (place < count && strcmp(names[place], name) != 0)
            place++;
        if (place == count)
            kit_fail("no other exports", "%s", name);
        seen[place]++;
        /* openais leaves this one without version by a slip; programs work with both. */
        if (strcmp(node, expected_node) != 0 && !(strcmp(name, "saCkptSectionOverwrite") == 0 && *node == '\0'))
            kit_fail(*expected_node != '\0' ? expected_node : "exports without a version", "%s under \"%s\"", name, node);
    }
    for (size_t i = 0; i < count; i++)
        KIT_TRUE(seen[i] == 1, "%s exported once, not %u times", names[i], seen[i]);
}
