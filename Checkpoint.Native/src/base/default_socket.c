#include "base/default_socket.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

/* A daemon changes its directory, and the library must find the socket again later. A path that would get too long stays relative. */
static char *absolute_copy(const char *path)
{
    char whole[sizeof((struct sockaddr_un){0}.sun_path)];
    if (path[0] == '/' || getcwd(whole, sizeof whole) == NULL)
        return strdup(path);
    size_t length = strlen(whole);
    size_t room = sizeof whole - length;
    return strdup((size_t)snprintf(whole + length, room, "/%s", path) < room ? whole : path);
}

char *default_socket(void)
{
    const char *named = getenv("CHECKPOINT_SOCKET");
    if (named != NULL && named[0] != '\0')
        return absolute_copy(named);

    const char *home = secure_getenv("HOME");
    if (home != NULL && home[0] != '\0' && access("/etc/checkpoint/node.conf", F_OK) != 0 && access("/run/checkpoint", F_OK) != 0) {
        char *served = NULL;
        struct stat link;
        if (asprintf(&served, "%s/.checkpoint/checkpoint.sock", home) < 0)
            return NULL;
        if (lstat(served, &link) == 0)
            return served;
        free(served);
    }
    return strdup("/run/checkpoint/checkpoint.sock");
}
