/*
 * Synchronize at a host that never answers, in each profile. The test reads no clock: the host checks the time limit that the request
 * carries, and the library's default limit is an hour. Prints the first wrong result (Checkpoint.Tests/Native/ProfileSpecs.cs).
 */
#include <pthread.h>
#include <saCkpt.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/profile.h"
#include "fake_host.h"

#define MS SA_TIME_ONE_MILLISECOND
/* With less, a healthy host could refuse the request as too late. */
#define BUDGET_MIN (20 * MS)

static const SaTimeT timeouts[] = {100 * MS, 5 * MS, 1};
enum { TIMEOUTS = sizeof timeouts / sizeof timeouts[0] };

/* The profiles are linked in, so that the host can name the one of the environment. */
const struct flavour flavour = {.major = 2, .profile = PROFILE_OPENSAF};

static struct fake_host host;
static struct fake_frame frame;

static void expect_synchronize(SaTimeT timeout)
{
    struct wire_reader reader;
    fake_expect(&host, &frame, COMMAND_SYNCHRONIZE);
    wire_reader_init(&reader, frame.bytes + REQUEST_BUDGET_AT, sizeof(int64_t));
    int64_t budget = wire_i64(&reader);
    if (budget >= BUDGET_MIN && budget <= (timeout > BUDGET_MIN ? timeout : BUDGET_MIN))
        return;
    printf("a timeout of %lld ns gave the host %lld ns\n", (long long)timeout, (long long)budget);
    fake_stop(&host);
    fake_fail("a wrong time limit");
}

static void *serve(void *unused)
{
    fake_accept(&host);
    fake_answer_opened(&host, fake_expect(&host, &frame, COMMAND_OPEN), 1, &(struct attributes){SA_CKPT_WR_ACTIVE_REPLICA, 64, 0, 1, 64, 8});
    for (int i = 0; i < TIMEOUTS; i++)
        expect_synchronize(timeouts[i]);
    return unused;
}

int main(void)
{
    SaCkptHandleT library = 0;
    SaCkptCheckpointHandleT checkpoint = 0;
    SaNameT name = {.length = 11, .value = "safCkpt=one"};
    pthread_t server;
    setenv("CHECKPOINT_TIMEOUT_MS", "3600000", 1);
    fake_start(&host);
    host.profile = profile_of_environment();
    if (pthread_create(&server, NULL, serve, NULL) != 0)
        fake_fail("no thread");
    if (saCkptInitialize(&library, NULL, &(SaVersionT){'B', 1, 1}) != SA_AIS_OK)
        fake_fail("Initialize");
    if (saCkptCheckpointOpen(library, &name, NULL, SA_CKPT_CHECKPOINT_WRITE, SA_TIME_MAX, &checkpoint) != SA_AIS_OK)
        fake_fail("Open");
    for (int i = 0; i < TIMEOUTS; i++)
        if (saCkptCheckpointSynchronize(checkpoint, timeouts[i]) != SA_AIS_ERR_TIMEOUT)
            fake_fail("Synchronize did not end in TIMEOUT");
    pthread_join(server, NULL);
    fake_stop(&host);
    return 0;
}
