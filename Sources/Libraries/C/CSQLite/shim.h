#pragma once
#include <errno.h>
#include <fcntl.h>
#include <sqlite3.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/// SQLITE_TRANSIENT is a cast macro that Swift cannot import.
static inline sqlite3_destructor_type quloud_sqlite_transient(void) { return SQLITE_TRANSIENT; }

/// sqlite3_db_config takes variable arguments, which Swift cannot pass. Switches one of its boolean options.
static inline int quloud_sqlite_switch(sqlite3 *database, int option, int on) {
    return sqlite3_db_config(database, option, on, (int *)0);
}

/// Runs `declaration`, a CREATE TABLE, so that the table stands for the existing b-tree at page `root`. Only this
/// connection sees it, and nothing is written. (https://www.sqlite.org/imposter.html)
static inline int quloud_sqlite_declare_imposter(sqlite3 *database, int root, const char *declaration) {
    sqlite3_test_control(SQLITE_TESTCTRL_IMPOSTER, database, "main", 1, root);
    int code = sqlite3_exec(database, declaration, 0, 0, 0);
    sqlite3_test_control(SQLITE_TESTCTRL_IMPOSTER, database, "main", 0, 0);
    return code;
}

// Swift makes functions out of a header, and what is in them, but no variables.
static char *quloud_foreign(void) {
    static char path[4096];
    return path;
}

// Opens one component at a time: the service's system call filter takes openat2 away.
static int quloud_open_by_components(const char *path, int flags) {
    char names[4096 + 16];
    if (strlen(path) >= sizeof names) return errno = ENAMETOOLONG, -1;
    strcpy(names, path);
    const int folder_flags = __O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
    int file = open(path[0] == '/' ? "/" : ".", folder_flags);
    char *rest = 0;
    for (char *name = strtok_r(names, "/", &rest), *next; name && file >= 0; name = next) {
        next = strtok_r(0, "/", &rest);
        int folder = file;
        file = openat(folder, name, next ? folder_flags : flags | O_NOFOLLOW);
        int code = errno;
        close(folder);
        errno = code;
    }
    return file;
}

// Flags of O_CREAT are dropped: nothing is left behind in the folders of others.
static int quloud_open_foreign(const char *path, int flags, int mode) {
    size_t size = strlen(quloud_foreign());
    if (size == 0 || strncmp(path, quloud_foreign(), size) != 0) return open(path, flags, mode);
    return quloud_open_by_components(path, (flags & ~(O_CREAT | O_EXCL)) | O_NONBLOCK | O_CLOEXEC);
}

// access(2) ignores capabilities. Below a private home, SQLite would conclude that the write-ahead log is missing,
// and give up instead of opening it read-only.
static int quloud_access_with_capabilities(const char *path, int mode) {
    struct stat status;
    return mode == F_OK ? stat(path, &status) : faccessat(AT_FDCWD, path, mode, AT_EACCESS);
}

/// From now on SQLite opens `path`, and what lies beside it, as files of somebody who means harm: it makes none, follows no link, not even
/// one that takes the place of a folder meanwhile, and does not wait for a pipe into which nobody writes.
static inline void quloud_sqlite_distrusts(const char *path) {
    sqlite3_vfs *files = sqlite3_vfs_find(0);
    if (!files || strlen(path) >= 4096) return;
    strcpy(quloud_foreign(), path);
    files->xSetSystemCall(files, "open", (sqlite3_syscall_ptr)quloud_open_foreign);
    files->xSetSystemCall(files, "access", (sqlite3_syscall_ptr)quloud_access_with_capabilities);
}
