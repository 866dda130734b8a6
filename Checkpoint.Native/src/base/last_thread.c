#include "base/last_thread.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Threads are known by their name, because libSaCkpt and libSaClm each have their own and share no memory. */
#define THREAD_NAME "libSaCkpt"

static atomic_bool is_exiting;

void last_thread_register(void)
{
    pthread_setname_np(pthread_self(), THREAD_NAME);
}

/* This opens no file, so it cannot take a descriptor's number that a running program expects to get. */
static bool has_main_ended(void)
{
    char target;
    return readlink("/proc/self/exe", &target, 1) < 0 && errno == ENOENT;
}

static bool is_ours(long thread)
{
    char path[64];
    char name[32] = "";
    (void)snprintf(path, sizeof path, "/proc/self/task/%ld/comm", thread);
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return false;
    bool is_read = read(file, name, sizeof name - 1) > 0;
    close(file);
    return is_read && strcmp(name, THREAD_NAME "\n") == 0;
}

/* Only the thread with the lowest id gets true, so that exit is called once. */
static bool is_first_of_only_ours(DIR *threads)
{
    /* The folder has a link for each thread, and two more. The main thread stays listed. */
    nlink_t links = 3;
    for (struct dirent *entry = readdir(threads); entry != NULL; entry = readdir(threads)) {
        long thread = strtol(entry->d_name, NULL, 10);
        if (thread == 0 || thread == getpid())
            continue;
        if (thread < gettid() || !is_ours(thread))
            return false;
        links++;
    }

    /* A listing can skip threads while others end. */
    struct stat folder;
    return fstat(dirfd(threads), &folder) == 0 && folder.st_nlink == links;
}

static void *run_exit(void *blocked_signals)
{
    pthread_setname_np(pthread_self(), "exit");
    pthread_sigmask(SIG_SETMASK, blocked_signals, NULL);
    exit(0);
}

/* The program's exit handlers may need a large stack, and may call the library, so they cannot run on the library's thread. */
void last_thread_check(sigset_t *blocked_signals)
{
    DIR *threads = !is_exiting && has_main_ended() ? opendir("/proc/self/task") : NULL;
    if (threads == NULL)
        return;
    bool is_last = is_first_of_only_ours(threads);
    closedir(threads);
    pthread_t thread;
    if (is_last)
        is_exiting = pthread_create(&thread, NULL, run_exit, blocked_signals) == 0;
}
