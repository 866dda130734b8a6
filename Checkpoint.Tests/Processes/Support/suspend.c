/*
 * Preloaded into a process, this lets a test stop its CLOCK_MONOTONIC while CLOCK_BOOTTIME goes on, as a suspend does (SimulatedSuspend.cs).
 * The file CHECKPOINT_TEST_SUSPEND holds two numbers of nanoseconds: when the clock was stopped (0: it runs), and how far it is behind.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define NS_PER_S INT64_C(1000000000)

/* Seconds. No machine has been up for so long, so a later time is a date. */
#define UPTIME_MAX 1000000000

static const volatile int64_t *state;

__attribute__((constructor)) static void map_state(void)
{
    const char *path = getenv("CHECKPOINT_TEST_SUSPEND");
    int file = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    void *mapped = mmap(NULL, 2 * sizeof *state, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED)
        abort();
    close(file);
    state = mapped;
}

static int64_t nanoseconds_of(const struct timespec *time)
{
    return time->tv_sec * NS_PER_S + time->tv_nsec;
}

static struct timespec timespec_of(int64_t time)
{
    return (struct timespec){.tv_sec = time / NS_PER_S, .tv_nsec = time % NS_PER_S};
}

static int64_t simulated(int64_t real)
{
    int64_t stopped_at = state[0];
    return stopped_at != 0 ? stopped_at : real - state[1];
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    int result = (int)syscall(SYS_clock_gettime, clock, now);
    if (result == 0 && state != NULL && (clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE))
        *now = timespec_of(simulated(nanoseconds_of(now)));
    return result;
}

/* The kernel knows the real clock only. A wait lasts as long as its caller meant it to. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *lock, const struct timespec *until)
{
    if (until->tv_sec > UPTIME_MAX)
        return pthread_cond_clockwait(condition, lock, CLOCK_REALTIME, until);
    struct timespec now;
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
    struct timespec real = timespec_of(nanoseconds_of(until) + nanoseconds_of(&now) - simulated(nanoseconds_of(&now)));
    return pthread_cond_clockwait(condition, lock, CLOCK_MONOTONIC, &real);
}
