/* departure PID: kills that host once three are members, and prints the milliseconds until the track callback has two. */
#define SA_CLM_B01
#include <saClm.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static pid_t victim;
static double killed;

static double now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

static void on_track(const SaClmClusterNotificationBufferT *buffer, SaUint32T members, SaAisErrorT error)
{
    if (error != SA_AIS_OK || members > buffer->numberOfItems)
        exit(1);
    if (members == 3 && killed == 0) {
        killed = now_ms();
        kill(victim, SIGKILL);
    } else if (members == 2 && killed != 0) {
        printf("%.1f\n", now_ms() - killed);
        exit(0);
    }
}

int main(int argc, char **argv)
{
    SaClmHandleT handle = 0;
    victim = argc == 2 ? (pid_t)strtol(argv[1], NULL, 10) : 0;
    alarm(60);
    if (victim > 1 && saClmInitialize(&handle, &(SaClmCallbacksT){NULL, on_track}, &(SaVersionT){'B', 1, 1}) == SA_AIS_OK
        && saClmClusterTrack(handle, SA_TRACK_CURRENT | SA_TRACK_CHANGES, NULL) == SA_AIS_OK)
        saClmDispatch(handle, SA_DISPATCH_BLOCKING);
    (void)fputs("departure: no PID, or no membership service\n", stderr);
    return 1;
}
