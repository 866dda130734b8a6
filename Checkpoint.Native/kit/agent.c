/* The kit's process on another node. It reads a role and its arguments from each line of its input, and answers with a line of four fields:
 * "@kit", the outcome, the answer or what was expected, and what was seen. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "command.h"
#include "report.h"

enum { WORDS_MAX = 8 };

int64_t kit_answer;
static int answers = -1;

int64_t kit_number(const char *word) {
    return strtoll(word, NULL, 10);
}

bool kit_is_interrupted(void) {
    return kit_poll_fd(STDIN_FILENO, 0);
}

/* Returns in a child. The parent stays to tell how that has ended, since a failed expectation and a crash both end it. */
int kit_agent_begin(const char *slower) {
    int fd = memfd_create("kit-report", 0);
    answers = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
    const struct kit_report *report = ftruncate(fd, sizeof *report) == 0 ? kit_report_map(fd) : NULL;
    if (report == NULL || dup2(STDERR_FILENO, STDOUT_FILENO) < 0 || setenv("CKPT_KIT_SLOWER", slower, 1) != 0) {
        perror("conformance: agent");
        exit(2);
    }
    pid_t child = fork();
    if (child == 0)
        return fd;
    int code = kit_command_wait(child);
    if (report->outcome == KIT_RUNNING)
        dprintf(answers, "@kit\t%d\t\tthe agent has died (%d) %s\n", KIT_ERROR, code, report->current);
    else
        dprintf(answers, "@kit\t%d\t%s\t%s (%s)\n", report->outcome, report->expected, report->seen, report->where);
    _exit(code);
}

void kit_agent_serve(void) {
    char line[KIT_REPORT_TEXT];
    setenv("CHECKPOINT_PROFILE", kit_profile_name(), 1);
    (void)setvbuf(stdin, NULL, _IONBF, 0);
    while (fgets(line, sizeof line, stdin) != NULL) {
        char *words[WORDS_MAX], *rest = line;
        int count = 0;
        line[strcspn(line, "\n")] = '\0';
        /* A word that begins with a colon is the rest of the line: a name may have spaces. */
        while (rest != NULL && count < WORDS_MAX)
            words[count++] = *rest == ':' ? strsep(&rest, "") + 1 : strsep(&rest, " ");
        kit_answer = 0;
        kit_run_role(count, words);
        dprintf(answers, "@kit\t%d\t%lld\t\n", KIT_PASS, (long long)kit_answer);
    }
    kit_end(KIT_PASS, 0);
}
