#include "command.h"

#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

pid_t kit_command_start(const char *const *words, int line) {
    pid_t pid = fork();
    if (pid != 0)
        return pid;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (line < 0 ? setsid() > 0 : dup2(line, STDIN_FILENO) >= 0 && dup2(line, STDOUT_FILENO) >= 0)
        execvp(words[0], (char *const *)words);
    _exit(KIT_NO_PROGRAM);
}

int kit_command_wait(pid_t pid) {
    int status = 0;
    return pid > 0 && TEMP_FAILURE_RETRY(waitpid(pid, &status, 0)) == pid && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

int kit_command_output(const char *const *words, char *text, size_t room) {
    int ends[2];
    text[0] = '\0';
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
        return -1;
    pid_t pid = kit_command_start(words, ends[1]);
    close(ends[1]);
    ssize_t length = TEMP_FAILURE_RETRY(recv(ends[0], text, room - 1, MSG_WAITALL));
    text[length > 0 ? length : 0] = '\0';
    close(ends[0]);
    return kit_command_wait(pid);
}
