/*
 * The ways in which a daemon ends or moves. The host is a stand-in in a child process, so that it adds no thread to this one.
 * usage: daemon CASE. Prints the outcome (Checkpoint.Tests/Native/DaemonTests.cs).
 */
#include <dlfcn.h>
#include <pthread.h>
#include <saCkpt.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "fake_host.h"

/* If the program fails, the host may wait in vain for a connection. */
enum { HOST_SECONDS_MAX = 30 };

static const SaNameT NAME = {.length = 11, .value = "safCkpt=one"};

static struct fake_host host;
static struct fake_frame frame;
static SaCkptHandleT library;
static pthread_t dispatcher;
static atomic_int dispatcher_id;
static volatile sig_atomic_t finalized;
static _Thread_local bool signals_in_send;
static _Thread_local bool signals_in_lookup;

/* The first lock of a call is that of the handle table. */
int pthread_mutex_unlock(pthread_mutex_t *mutex)
{
    if (signals_in_lookup) {
        signals_in_lookup = false;
        (void)raise(SIGTERM);
    }
    int (*unlock)(pthread_mutex_t *);
    void *symbol = dlsym(RTLD_NEXT, "pthread_mutex_unlock");
    memcpy((void *)&unlock, (const void *)&symbol, sizeof unlock);
    return unlock(mutex);
}

/* The library holds its lock while it sends a small request. */
ssize_t sendmsg(int descriptor, const struct msghdr *message, int flags)
{
    if (signals_in_send) {
        signals_in_send = false;
        (void)raise(SIGTERM);
    }
    return syscall(SYS_sendmsg, descriptor, message, flags);
}

/* It sends SIGTERM instead of the answer to an open, and ends with its last connection. */
static void serve(int connections)
{
    for (int i = 0; i < connections; i++) {
        fake_accept(&host);
        while (fake_read(&host, &frame) && frame.bytes[0] == MESSAGE_REQUEST) {
            if (frame.bytes[REQUEST_COMMAND_AT] == COMMAND_OPEN) {
                kill(getppid(), SIGTERM);
                continue;
            }
            fake_answer(&host, fake_request_id(&frame, COMMAND_UNLINK));
        }
    }
    _exit(0);
}

static void remove_socket(void)
{
    fake_stop(&host);
}

static void initialize(void)
{
    if (saCkptInitialize(&library, NULL, &(SaVersionT){'B', 2, 2}) != SA_AIS_OK)
        fake_fail("Initialize");
}

static void unlink_checkpoint(void)
{
    printf("unlink %d\n", (int)saCkptCheckpointUnlink(library, &NAME));
}

static void clean_up(void)
{
    unlink_checkpoint();
    printf("finalize %d\n", (int)saCkptFinalize(library));
}

static void exit_at_signal(int number)
{
    (void)number;
    exit(0); /* NOLINT(bugprone-signal-handler,cert-sig30-c): daemons do this, and it is the subject of the test. */
}

static void finalize_at_signal(int number)
{
    (void)number;
    finalized = saCkptFinalize(library); /* NOLINT(bugprone-signal-handler,cert-sig30-c): as above. */
}

static void *dispatch(void *unused)
{
    dispatcher_id = gettid();
    printf("dispatch %d\n", (int)saCkptDispatch(library, SA_DISPATCH_BLOCKING));
    return unused;
}

static bool dispatcher_sleeps(void)
{
    char path[64];
    char status[256] = "";
    (void)snprintf(path, sizeof path, "/proc/self/task/%d/stat", dispatcher_id);
    FILE *file = fopen(path, "r");
    if (file == NULL)
        return false;
    bool sleeps = fgets(status, sizeof status, file) != NULL && strstr(status, ") S ") != NULL;
    (void)fclose(file);
    return sleeps;
}

/* A thread also sleeps while it waits for a lock, so it has to do that for some time. */
static void start_dispatcher(void)
{
    if (pthread_create(&dispatcher, NULL, dispatch, NULL) != 0)
        fake_fail("no thread");
    for (int looks = 0; looks < 20; looks = dispatcher_sleeps() ? looks + 1 : 0)
        usleep(1000);
}

static void finalize_and_join(void)
{
    SaAisErrorT error = saCkptFinalize(library);
    pthread_join(dispatcher, NULL);
    printf("finalize %d\n", (int)error);
}

/* It outlives the main thread by more than the library needs to notice that. */
static void *work_late(void *unused)
{
    sleep(2);
    unlink_checkpoint();
    return unused;
}

static void at_exit(void (*function)(void))
{
    if (atexit(function) != 0)
        fake_fail("atexit");
}

static void end_by_signal(const char *name)
{
    SaCkptCheckpointHandleT checkpoint = 0;
    (void)signal(SIGTERM, strcmp(name, "signal-returns") == 0 ? finalize_at_signal : exit_at_signal);
    bool joins = strcmp(name, "signal-with-dispatcher") == 0 || strcmp(name, "signal-in-lookup") == 0;
    at_exit(joins ? finalize_and_join : clean_up);
    if (joins || strcmp(name, "signal-in-dispatch") == 0)
        start_dispatcher();
    if (strcmp(name, "signal-in-dispatch") == 0) {
        /* NOLINTNEXTLINE(bugprone-bad-signal-to-kill-thread,cert-pos44-c): the handler is to run on that thread. */
        pthread_kill(dispatcher, SIGTERM);
        pthread_join(dispatcher, NULL);
    }
    signals_in_lookup = strcmp(name, "signal-in-lookup") == 0;
    signals_in_send = strcmp(name, "signal-in-wait") != 0;
    if (signals_in_send)
        unlink_checkpoint();
    else
        saCkptCheckpointOpen(library, &NAME, NULL, SA_CKPT_CHECKPOINT_READ, SA_TIME_MAX, &checkpoint);
    printf("handler %d\n", (int)finalized);
}

/* The library connects again after the program has shut down its sockets, as it does after a restart of the host. */
static void leave_directory(void)
{
    if (chdir(host.directory) != 0 || setenv("CHECKPOINT_SOCKET", "h.sock", 1) != 0)
        fake_fail("chdir");
    initialize();
    if (chdir("/") != 0)
        fake_fail("chdir");
    for (int number = STDERR_FILENO + 1; number < 1024; number++)
        shutdown(number, SHUT_RDWR);
    SaAisErrorT error = saCkptCheckpointUnlink(library, &NAME);
    printf("unlink %d\n", (int)(error == SA_AIS_ERR_TIMEOUT ? saCkptCheckpointUnlink(library, &NAME) : error));
}

int main(int count, char **arguments)
{
    const char *name = count == 2 ? arguments[1] : "";
    fake_start(&host);
    if (fork() == 0) {
        alarm(HOST_SECONDS_MAX);
        serve(strcmp(name, "chdir") == 0 ? 2 : 1);
    }
    close(host.listener);
    host.listener = -1;
    at_exit(remove_socket);
    if (strcmp(name, "chdir") == 0) {
        leave_directory();
        return 0;
    }
    initialize();
    if (strncmp(name, "signal", strlen("signal")) == 0) {
        end_by_signal(name);
        return 0;
    }
    at_exit(clean_up);
    pthread_t worker;
    if (strcmp(name, "worker-outlives-main") == 0 && pthread_create(&worker, NULL, work_late, NULL) != 0)
        fake_fail("no thread");
    if (strcmp(name, "return") == 0)
        return 0;
    pthread_exit(NULL);
}
