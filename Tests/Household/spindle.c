// Preloaded into a node: while /run/quloud/asleep exists, the first use of a file in the data directory takes 12 seconds,
// and all others wait for it. This disk has no cache.
// NOLINTNEXTLINE(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): glibc asks for this name.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define ASLEEP "/run/quloud/asleep"
#define DISK "/var/lib/quloud"
#define REAL(name) ((__typeof__(&(name)))dlsym(RTLD_NEXT, #name))

static atomic_flag motor = ATOMIC_FLAG_INIT;

static int is_on_disk(int file) {
    char *link = NULL;
    char path[sizeof DISK] = "";
    if (asprintf(&link, "/proc/self/fd/%d", file) < 0) abort();
    ssize_t count = readlink(link, path, sizeof path - 1);
    free(link);
    return count > 0 && strcmp(path, DISK) == 0;
}

static void spin_up(int file) {
    int error = errno;
    if (access(ASLEEP, F_OK) == 0 && is_on_disk(file)) {
        while (atomic_flag_test_and_set(&motor)) usleep(10000);
        if (access(ASLEEP, F_OK) == 0) {
            for (unsigned left = 12; left > 0;) left = sleep(left);
            if (unlink(ASLEEP) != 0) abort();
        }
        atomic_flag_clear(&motor);
    }
    errno = error;
}

ssize_t pread(int file, void *bytes, size_t count, off_t offset) {
    spin_up(file);
    return REAL(pread)(file, bytes, count, offset);
}

int fsync(int file) {
    spin_up(file);
    return REAL(fsync)(file);
}

int fstatvfs(int file, struct statvfs *facts) {
    spin_up(file);
    return REAL(fstatvfs)(file, facts);
}

// SQLite reads from its own cache, but begins each transaction with a lock.
int fcntl64(int file, int command, ...) {
    va_list rest;
    va_start(rest, command);
    void *argument = va_arg(rest, void *);
    va_end(rest);
    if (command == F_SETLK) spin_up(file);
    return REAL(fcntl64)(file, command, argument);
}
