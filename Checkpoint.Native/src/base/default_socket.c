#include "base/default_socket.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

char *default_socket(void)
{
    const char *named = getenv("CHECKPOINT_SOCKET");
    if (named != NULL && named[0] != '\0')
        return strdup(named);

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
