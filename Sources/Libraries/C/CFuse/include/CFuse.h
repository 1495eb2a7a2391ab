#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

/// What a mounted file system shows. Every call may come on any of several threads, and waits for the answer, which is 0 or -errno.
struct quloud_tree {
    void *context;
    int (*look)(void *context, const char *path, struct stat *found);
    /// Calls `add` with `list` for each name; ends when that returns anything but 0.
    int (*list)(void *context, const char *path, void *list, int (*add)(void *list, const char *name));
    /// Where a symbolic link points, ended by 0.
    int (*target)(void *context, const char *path, char *buffer, size_t count);
    /// Returns how many bytes there were.
    int (*read)(void *context, const char *path, char *buffer, size_t count, int64_t offset);
    /// Returns the next position in a hole, or the next one with data.
    int64_t (*seek)(void *context, const char *path, int64_t offset, bool to_hole);
    /// The value of an extended attribute or, without a name, all names, each ended by 0. Returns the size; a `count` of 0
    /// asks for nothing else.
    int (*xattr)(void *context, const char *path, const char *name, char *buffer, size_t count);
};

/// makedev(3), which is a macro.
dev_t quloud_mount_device(uint32_t major_number, uint32_t minor_number);

struct quloud_mount;

/// Mounts the tree on a folder, read-only. NULL, and errno, where that fails.
struct quloud_mount *quloud_mount_open(const char *folder, const struct quloud_tree *tree);
/// Answers until somebody unmounts it.
int quloud_mount_serve(struct quloud_mount *mount);
/// Unmounts it, from any thread; `quloud_mount_serve` returns then.
void quloud_mount_end(struct quloud_mount *mount);
void quloud_mount_free(struct quloud_mount *mount);
