/*
 * The host says farewell with UNAVAILABLE and closes between two calls, so that the next call's write fails before the farewell is read.
 * The host is a stand-in in this process. Prints what that call answers (Checkpoint.Tests/Native/RefusalTests.cs).
 */
#include <pthread.h>
#include <saCkpt.h>
#include <stdio.h>

#include "fake_host.h"

enum { CALLS = 3 };

static struct fake_host host;
static struct fake_frame frame;

static void *serve(void *unused)
{
    fake_accept(&host);
    for (int i = 0; i < CALLS; i++)
        fake_answer(&host, fake_expect(&host, &frame, COMMAND_UNLINK));
    return unused;
}

static void say_farewell(void)
{
    uint8_t bytes[16];
    struct wire_writer writer;
    wire_writer_init(&writer, bytes, sizeof bytes);
    wire_put_u8(&writer, MESSAGE_FAREWELL);
    wire_put_u16(&writer, SA_AIS_ERR_UNAVAILABLE);
    wire_put_u32(&writer, 0); /* The reason is empty. */
    fake_send(&host, bytes, wire_written(&writer));
}

int main(void)
{
    SaCkptHandleT library = 0;
    SaNameT name = {.length = 11, .value = "safCkpt=one"};
    pthread_t server;
    fake_start(&host);
    if (pthread_create(&server, NULL, serve, NULL) != 0)
        fake_fail("no thread");
    if (saCkptInitialize(&library, NULL, &(SaVersionT){'B', 2, 2}) != SA_AIS_OK)
        fake_fail("Initialize");

    /* After calls in a row, the library's own thread leaves the reading to the next call. */
    for (int i = 0; i < CALLS; i++)
        if (saCkptCheckpointUnlink(library, &name) != SA_AIS_OK)
            fake_fail("Unlink");
    pthread_join(server, NULL);
    say_farewell();
    fake_stop(&host);
    printf("%d\n", (int)saCkptCheckpointUnlink(library, &name));
    return 0;
}
