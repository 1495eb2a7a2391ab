// A hard disk as one FUSE file, to put a loop device on. Usage: disk_model IMAGE COUNTER MOUNTPOINT
//
// COUNTER is a file of 8 bytes that receives the number of seeks. An access is a seek if it begins more than 1 MiB from
// where the last one ended. As in a disk's cache, writes wait for a flush and are then done in order of position.
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { TRACK_BYTES = 1 << 20, CACHE_WRITES = 8192, CACHE_BYTES = 64 << 20 };

struct extent {
    off_t start;
    off_t end;
};

static int image;
static int64_t *seeks;
static off_t head;
static struct extent cache[CACHE_WRITES];
static size_t cached_writes;
static size_t cached_bytes;

static void move_over(struct extent extent) {
    if (llabs(extent.start - head) > TRACK_BYTES) {
        *seeks += 1;
    }
    head = extent.end;
}

static int by_start(const void *left, const void *right) {
    const off_t one = ((const struct extent *)left)->start;
    const off_t other = ((const struct extent *)right)->start;
    return (one > other) - (one < other);
}

static void empty_cache(void) {
    qsort(cache, cached_writes, sizeof cache[0], by_start);
    for (size_t index = 0; index < cached_writes; index++) {
        move_over(cache[index]);
    }
    cached_writes = 0;
    cached_bytes = 0;
}

static int get_attributes(const char *path, struct stat *status, struct fuse_file_info *file) {
    (void)file;
    if (fstat(image, status) != 0) {
        return -errno;
    }
    if (strcmp(path, "/") == 0) {
        status->st_mode = S_IFDIR | S_IRWXU;
    }
    return 0;
}

static int open_disk(const char *path, struct fuse_file_info *file) {
    (void)path;
    // The kernel's cache would hide reads.
    file->direct_io = 1;
    return 0;
}

static int read_disk(const char *path, char *bytes, size_t count, off_t start, struct fuse_file_info *file) {
    (void)path;
    (void)file;
    move_over((struct extent){start, start + (off_t)count});
    const ssize_t done = pread(image, bytes, count, start);
    return done < 0 ? -errno : (int)done;
}

static int write_disk(const char *path, const char *bytes, size_t count, off_t start, struct fuse_file_info *file) {
    (void)path;
    (void)file;
    cache[cached_writes++] = (struct extent){start, start + (off_t)count};
    cached_bytes += count;
    if (cached_writes == CACHE_WRITES || cached_bytes >= CACHE_BYTES) {
        empty_cache();
    }
    const ssize_t done = pwrite(image, bytes, count, start);
    return done < 0 ? -errno : (int)done;
}

static int flush_disk(const char *path, int is_data_only, struct fuse_file_info *file) {
    (void)path;
    (void)is_data_only;
    (void)file;
    empty_cache();
    return 0;
}

int main(int count, char **arguments) {
    if (count != 4) {
        (void)fputs("usage: disk_model IMAGE COUNTER MOUNTPOINT\n", stderr);
        return 2;
    }
    image = open(arguments[1], O_RDWR | O_CLOEXEC);
    seeks = mmap(NULL, sizeof *seeks, PROT_READ | PROT_WRITE, MAP_SHARED, open(arguments[2], O_RDWR | O_CLOEXEC), 0);
    if (image < 0 || seeks == MAP_FAILED) {
        perror("disk_model");
        return 1;
    }
    const struct fuse_operations operations = {
        .getattr = get_attributes, .open = open_disk, .read = read_disk, .write = write_disk, .fsync = flush_disk,
    };
    // In the foreground and on one thread: a disk has one head.
    char *options[] = {arguments[0], "-f", "-s", arguments[3]};
    return fuse_main(4, options, &operations, NULL);
}
