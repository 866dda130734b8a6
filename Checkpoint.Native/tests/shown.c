/*
 * Reads from a file that has what a host shows, as the library does when the file comes along with the first bytes of a connection. Prints the bytes, or
 * that the host has to be asked (Checkpoint.Tests/Native/ShownTests.cs).
 * usage: shown FILE INCARNATION (32 hexadecimal digits) [ID OFFSET SIZE]... (SIZE -1: all)
 */
#include "base/ais.h"
#include "wire/shown.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

static void fail(const char *why)
{
    perror(why);
    exit(2);
}

/* The way that a file takes from host to client. */
static void receive(struct shown *shown, const char *path)
{
    int pair[2];
    int file = open(path, O_RDONLY);
    if (file < 0 || socketpair(AF_UNIX, SOCK_STREAM, 0, pair) != 0)
        fail(path);
    char bytes[8] = "preamble";
    struct iovec vector = {.iov_base = bytes, .iov_len = sizeof bytes};
    union {
        struct cmsghdr header;
        uint8_t room[CMSG_SPACE(sizeof(int))];
    } control = {.header = {.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS}};
    memcpy(CMSG_DATA(&control.header), &file, sizeof file);
    struct msghdr message = {.msg_iov = &vector, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
    if (sendmsg(pair[0], &message, 0) != sizeof bytes)
        fail("sendmsg");
    char received[64];
    if (shown_receive(shown, pair[1], received, sizeof received) != sizeof bytes || memcmp(received, bytes, sizeof bytes) != 0)
        fail("the bytes themselves");
}

int main(int count, char **arguments)
{
    struct shown shown = {.is_expected = true};
    uint8_t incarnation[INCARNATION_BYTES];
    if (count < 3)
        return 2;
    receive(&shown, arguments[1]);
    for (int i = 0; i < INCARNATION_BYTES; i++)
        if (sscanf(arguments[2] + 2 * i, "%2hhx", &incarnation[i]) != 1)
            return 2;
    for (char **next = arguments + 3; next + 2 < arguments + count; next += 3) {
        struct shown_key key = {incarnation, (const uint8_t *)next[0], (uint16_t)strlen(next[0])};
        struct shown_range range = {
            .offset = strtoull(next[1], NULL, 10),
            .size = strtoull(next[2], NULL, 10),
            .is_whole = strcmp(next[2], "-1") == 0,
        };
        struct bytes found;
        struct descriptor_read described;
        if (shown_read(&shown, &key, &range, &found))
            printf("'%.*s'\n", (int)found.length, (const char *)found.at);
        else if (shown_describe(&shown, &key, &described) && described.expiration != SA_TIME_END)
            printf("%lld bytes until %lld, written %lld\n", (long long)described.size, (long long)described.expiration, (long long)described.last_update);
        else
            puts("ask");
    }
    shown_close(&shown);
    return 0;
}
