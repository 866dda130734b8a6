/* A layer under the SQLite files of a host, loaded with LD_PRELOAD. Each sync copies the file to NAME.synced, which is all that a power cut would leave of it.
 * While a file called "full" lies beside it, writes fail as on a full disk. With "broken" they fail with EIO, and with "hangs" they wait. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { NAME_BYTES = PATH_MAX + 32 };

static bool ends_with(const char *text, const char *end) {
    size_t length = strlen(text), end_length = strlen(end);
    return length >= end_length && strcmp(text + length - end_length, end) == 0;
}

static bool is_database(const char *path) {
    return ends_with(path, ".db") || ends_with(path, ".db-wal");
}

static bool database_of(int descriptor, char path[PATH_MAX]) {
    char link[32];
    (void)snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t length = readlink(link, path, PATH_MAX - 1);
    path[length < 0 ? 0 : length] = '\0';
    return is_database(path);
}

/* It reads through the caller's descriptor: closing another one would drop the process's locks on the file. */
static int keep(int descriptor) {
    char path[PATH_MAX], draft[NAME_BYTES], synced[NAME_BYTES];
    if (!database_of(descriptor, path))
        return (int)syscall(SYS_fsync, descriptor);
    (void)snprintf(draft, sizeof draft, "%s.draft%d", path, (int)gettid());
    (void)snprintf(synced, sizeof synced, "%s.synced", path);
    int copy = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (copy < 0)
        return -1;
    off_t offset = 0;
    ssize_t sent = 1;
    while (sent > 0)
        sent = sendfile(copy, descriptor, &offset, INT_MAX);
    close(copy);
    return sent < 0 ? -1 : rename(draft, synced);
}

int fsync(int fd) {
    return keep(fd);
}

int fdatasync(int fildes) {
    return keep(fildes);
}

int unlink(const char *name) {
    char synced[NAME_BYTES];
    (void)snprintf(synced, sizeof synced, "%s.synced", name);
    if (is_database(name))
        unlinkat(AT_FDCWD, synced, 0);
    return unlinkat(AT_FDCWD, name, 0);
}

static bool lies_beside(const char *path, const char *name) {
    char sign[NAME_BYTES];
    (void)snprintf(sign, sizeof sign, "%.*s/%s", (int)(strrchr(path, '/') - path), path, name);
    return access(sign, F_OK) == 0;
}

ssize_t pwrite64(int fd, const void *buf, size_t n, off64_t offset) {
    char path[PATH_MAX];
    if (database_of(fd, path)) {
        while (lies_beside(path, "hangs"))
            usleep(100000);
        bool is_full = lies_beside(path, "full");
        if (is_full || lies_beside(path, "broken")) {
            errno = is_full ? ENOSPC : EIO;
            return -1;
        }
    }
    return syscall(SYS_pwrite64, fd, buf, n, offset);
}
