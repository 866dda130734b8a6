#include "session/greeting.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "session/outbox.h"

int greeting_connect(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof address.sun_path)
        return -ENAMETOOLONG;
    strcpy(address.sun_path, path);
    int number = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (number < 0)
        return -errno;
    /* A local connect is done at once; with EAGAIN the host has too many waiting: later. */
    if (connect(number, (struct sockaddr *)&address, sizeof address) == 0)
        return number;
    int error = errno;
    close(number);
    return -error;
}

void greeting_post(struct client *client)
{
    uint8_t preamble[FRAME_PREAMBLE_BYTES];
    uint8_t message[CLIENT_NAME_MAX + 32];
    char name[CLIENT_NAME_MAX + 1];
    const SaVersionT *version = &client->requested;
    const uint8_t requested[3] = {version->releaseCode, version->majorVersion, version->minorVersion};
    struct wire_writer writer;

    snprintf(name, sizeof name, "%.100s[%ld]", program_invocation_short_name, (long)getpid());
    wire_writer_init(&writer, message, sizeof message);
    message_put_hello(&writer, name, requested, (uint8_t)client->rules.profile);
    frame_put_preamble(preamble);
    outbox_post_raw(client, preamble, sizeof preamble);
    outbox_post(client, message, wire_written(&writer));
}
