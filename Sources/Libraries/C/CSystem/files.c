#define _GNU_SOURCE
#include "CSystemFiles.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <malloc.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <unistd.h>

_Static_assert(quloud_path_only == O_PATH, "O_PATH");

static const int reading = O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC;

int quloud_open_unnamed(int directory, unsigned int mode) {
    return openat(directory, ".", O_TMPFILE | O_RDWR | O_CLOEXEC, mode);
}

int quloud_open_reading(int directory, const char *name, int flags) {
    int file = openat(directory, name, reading | flags | O_NOATIME);
    // O_NOATIME is for the file's owner and root only.
    if (file < 0 && errno == EPERM) file = openat(directory, name, reading | flags);
    return file;
}

static void close_keeping_errno(int file) {
    const int code = errno;
    close(file);
    errno = code;
}

// Opens each directory relative to the one before it, so that no name can be swapped for a link after it was checked.
static int open_name_by_name(int directory, const char *path, int flags) {
    const int passing = O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
    if (*path == 0) {
        errno = ENOENT;
        return -1;
    }
    int folder = openat(directory, *path == '/' ? "/" : ".", passing);
    while (folder >= 0) {
        char name[PATH_MAX];
        path += strspn(path, "/");
        const size_t length = strcspn(path, "/");
        const int is_last = path[length] == 0;
        int next = -1;
        if (length < sizeof name) {
            memcpy(name, path, length);
            name[length] = 0;
            next = openat(folder, length == 0 ? "." : name, is_last ? flags | O_NOFOLLOW : passing);
        } else {
            errno = ENAMETOOLONG;
        }
        close_keeping_errno(folder);
        if (is_last) return next;
        folder = next;
        path += length;
    }
    return -1;
}

int quloud_open_no_symlinks(int directory, const char *path, int flags) {
    struct open_how how;
    memset(&how, 0, sizeof how);
    how.flags = (uint64_t)flags;
    how.resolve = RESOLVE_NO_SYMLINKS;
    const long file = syscall(SYS_openat2, directory, path, &how, sizeof how);
    // Kernels before 5.6 lack the call, and sandboxes refuse it: systemd does under RestrictSUIDSGID.
    if (file < 0 && (errno == ENOSYS || errno == EPERM)) return open_name_by_name(directory, path, flags);
    return (int)file;
}

int quloud_open_without_links(int directory, const char *path, int flags) {
    // The kernel refuses to combine O_PATH with what is about reading.
    if (flags & O_PATH) return quloud_open_no_symlinks(directory, path, flags | O_NOFOLLOW | O_CLOEXEC);
    int file = quloud_open_no_symlinks(directory, path, reading | flags | O_NOATIME);
    if (file < 0 && errno == EPERM) file = quloud_open_no_symlinks(directory, path, reading | flags);
    return file;
}

int quloud_replace_descriptor(int file, int replacement) { return dup3(replacement, file, O_CLOEXEC); }

int quloud_open_directory_path(int directory, const char *name) {
    return openat(directory, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

int quloud_rename_new(int old_directory, const char *old_name, int new_directory, const char *new_name) {
    return renameat2(old_directory, old_name, new_directory, new_name, RENAME_NOREPLACE);
}

int quloud_make_special(int directory, const char *name, unsigned int mode, unsigned int major, unsigned int minor) {
    return mknodat(directory, name, mode, makedev(major, minor));
}

unsigned int quloud_device_major(unsigned long long device) { return major(device); }

unsigned int quloud_device_minor(unsigned long long device) { return minor(device); }

int quloud_punch_hole(int file, long long offset, long long size) {
    return fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, size);
}

int quloud_start_writing(int file) { return sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE); }

int quloud_bypass_cache(int file, int bypasses) {
    int flags = fcntl(file, F_GETFL);
    return flags < 0 ? flags : fcntl(file, F_SETFL, bypasses ? flags | O_DIRECT : flags & ~O_DIRECT);
}

int quloud_sync_file_system(int file) { return syncfs(file); }

long long quloud_seek_data(int file, long long offset) { return lseek(file, offset, SEEK_DATA); }

long long quloud_seek_hole(int file, long long offset) { return lseek(file, offset, SEEK_HOLE); }

int quloud_file_system_magic(int file, unsigned long long *magic) {
    struct statfs status;
    if (fstatfs(file, &status) != 0) return -1;
    // 32 bits matter; some platforms sign-extend them.
    *magic = (unsigned long long)status.f_type & 0xffffffff;
    return 0;
}

long quloud_list_xattrs(const char *path, char *list, size_t size) { return llistxattr(path, list, size); }

long quloud_get_xattr(const char *path, const char *name, void *value, size_t size) {
    return lgetxattr(path, name, value, size);
}

long quloud_get_file_xattr(int file, const char *name, void *value, size_t size) {
    return fgetxattr(file, name, value, size);
}

int quloud_set_xattr(const char *path, const char *name, const void *value, size_t size) {
    return lsetxattr(path, name, value, size, 0);
}

int quloud_set_file_xattr(int file, const char *name, const void *value, size_t size) {
    return fsetxattr(file, name, value, size, 0);
}

void quloud_keep_freed_memory(void) {
    mallopt(M_ARENA_MAX, 1);
    // Larger than what files are read into. What is larger still is rare, and would leave holes that nothing fills.
    mallopt(M_MMAP_THRESHOLD, 4 << 20);
    mallopt(M_TRIM_THRESHOLD, 64 << 20);
}

void quloud_give_back_freed_memory(void) { malloc_trim(0); }

long quloud_list_file_xattrs(int file, char *list, size_t size) { return flistxattr(file, list, size); }

int quloud_remove_xattr(const char *path, const char *name) { return lremovexattr(path, name); }

int quloud_remove_file_xattr(int file, const char *name) { return fremovexattr(file, name); }

long quloud_random(void *bytes, size_t count) { return getrandom(bytes, count, 0); }

const char *quloud_error_name(int code) { return strerrorname_np(code); }
