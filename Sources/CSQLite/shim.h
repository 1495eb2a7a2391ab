#pragma once
#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sqlite3.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/// SQLITE_TRANSIENT is a cast macro that Swift cannot import.
static inline sqlite3_destructor_type quloud_sqlite_transient(void) { return SQLITE_TRANSIENT; }

/// sqlite3_db_config takes variable arguments, which Swift cannot pass. Switches one of its boolean options.
static inline int quloud_sqlite_switch(sqlite3 *database, int option, int on) {
    return sqlite3_db_config(database, option, on, (int *)0);
}

// Swift makes functions out of a header, and what is in them, but no variables.
static char *quloud_foreign(void) {
    static char path[4096];
    return path;
}

// Flags of O_CREAT are dropped: nothing is left behind in the folders of others.
static int quloud_open_foreign(const char *path, int flags, int mode) {
    size_t size = strlen(quloud_foreign());
    if (size == 0 || strncmp(path, quloud_foreign(), size) != 0) return open(path, flags, mode);
    struct open_how how = {.flags = (flags & ~(O_CREAT | O_EXCL)) | O_NONBLOCK | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS};
    long file = syscall(SYS_openat2, AT_FDCWD, path, &how, sizeof how);
    // Old kernels lack the call, and sandboxes may refuse it.
    return file >= 0 || (errno != ENOSYS && errno != EPERM) ? (int)file : open(path, (int)how.flags | O_NOFOLLOW);
}

/// From now on SQLite opens `path`, and what lies beside it, as files of somebody who means harm: it makes none, follows no link, not even
/// one that takes the place of a folder meanwhile, and does not wait for a pipe into which nobody writes.
static inline void quloud_sqlite_distrusts(const char *path) {
    sqlite3_vfs *files = sqlite3_vfs_find(0);
    if (!files || strlen(path) >= 4096) return;
    strcpy(quloud_foreign(), path);
    files->xSetSystemCall(files, "open", (sqlite3_syscall_ptr)quloud_open_foreign);
}
