#define FUSE_USE_VERSION 312
#define _FILE_OFFSET_BITS 64
#define _GNU_SOURCE
#include "CFuse.h"

#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse.h>
#include <fuse3/fuse_lowlevel.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mount.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

struct quloud_mount {
    struct fuse *fuse;
    struct quloud_tree tree;
    pid_t guard;
    /// Closed when this process ends, however it ends.
    int guarded;
    /// Becomes readable when serving is to end.
    int ending;
    /// Held by the one thread that waits for the next request.
    pthread_mutex_t turn;
    /// 0, or the negative errno that ended serving.
    int status;
};

// Whether the folder is a mount whose server has died. The call waits for a server that is still dying.
static bool is_abandoned(const char *folder) {
    struct statfs ignored;
    return statfs(folder, &ignored) != 0 && (errno == ENOTCONN || errno == ECONNABORTED);
}

// A process that unmounts the folder when this one dies without a word. The library's own `auto_unmount` gives up when the kernel has
// not noticed the death yet. Only async-signal-safe calls after the fork: this process has other threads.
static int begin_guard(struct quloud_mount *mount, const char *folder) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return -1;
    mount->guard = fork();
    if (mount->guard != 0) {
        close(ends[0]);
        mount->guarded = ends[1];
        return mount->guard < 0 ? -1 : 0;
    }
    sigset_t all;
    sigfillset(&all);
    sigprocmask(SIG_SETMASK, &all, NULL);
    setsid();
    int nothing = open("/dev/null", O_RDWR);
    dup2(ends[0], 3);
    for (int descriptor = 0; descriptor < 3; descriptor++) dup2(nothing, descriptor);
    syscall(SYS_close_range, 4U, ~0U, 0U);
    char word;
    if (read(3, &word, 1) != 0) _exit(0);
    // If ours is already gone, the folder may be the mount point of something else.
    if (!is_abandoned(folder)) _exit(0);
    if (umount2(folder, MNT_DETACH) != 0) execl("/usr/bin/fusermount3", "fusermount3", "-uzq", folder, (char *)NULL);
    _exit(0);
}

// It has nothing to do any more.
static void end_guard(struct quloud_mount *mount) {
    if (write(mount->guarded, "", 1) < 0) kill(mount->guard, SIGKILL);
    close(mount->guarded);
    while (waitpid(mount->guard, NULL, 0) < 0 && errno == EINTR) {}
}

static const struct quloud_tree *tree(void) { return &((struct quloud_mount *)fuse_get_context()->private_data)->tree; }

static void *begin(struct fuse_conn_info *connection, struct fuse_config *config) {
    (void)connection;
    // Snapshots never change: what the kernel knows of them stays true.
    config->kernel_cache = 1;
    // Tools recognise hard links by their inode numbers.
    config->use_ino = 1;
    config->entry_timeout = config->attr_timeout = 60;
    return fuse_get_context()->private_data;
}

static int look(const char *path, struct stat *found, struct fuse_file_info *info) {
    (void)info;
    memset(found, 0, sizeof *found);
    return tree()->look(tree()->context, path, found);
}

struct list {
    void *buffer;
    fuse_fill_dir_t fill;
};

static int add(void *context, const char *name) {
    struct list *list = context;
    return list->fill(list->buffer, name, NULL, 0, 0);
}

static int list(const char *path, void *buffer, fuse_fill_dir_t fill, off_t offset, struct fuse_file_info *info,
                enum fuse_readdir_flags flags) {
    (void)offset, (void)info, (void)flags;
    struct list found = {buffer, fill};
    add(&found, ".");
    add(&found, "..");
    return tree()->list(tree()->context, path, &found, add);
}

static int target(const char *path, char *buffer, size_t count) {
    return tree()->target(tree()->context, path, buffer, count);
}

static int read_bytes(const char *path, char *buffer, size_t count, off_t offset, struct fuse_file_info *info) {
    (void)info;
    return tree()->read(tree()->context, path, buffer, count, offset);
}

static off_t seek(const char *path, off_t offset, int whence, struct fuse_file_info *info) {
    (void)info;
    if (whence != SEEK_DATA && whence != SEEK_HOLE) return -EINVAL;
    return tree()->seek(tree()->context, path, offset, whence == SEEK_HOLE);
}

static int get_xattr(const char *path, const char *name, char *buffer, size_t count) {
    return tree()->xattr(tree()->context, path, name, buffer, count);
}

static int list_xattrs(const char *path, char *buffer, size_t count) { return get_xattr(path, NULL, buffer, count); }

static const struct fuse_operations operations = {
    .init = begin, .getattr = look, .readdir = list, .readlink = target, .read = read_bytes,
    .lseek = seek, .getxattr = get_xattr, .listxattr = list_xattrs};

dev_t quloud_mount_device(uint32_t major_number, uint32_t minor_number) { return makedev(major_number, minor_number); }

struct quloud_mount *quloud_mount_open(const char *folder, const struct quloud_tree *tree) {
    struct quloud_mount *mount = calloc(1, sizeof *mount);
    if (!mount) return NULL;
    mount->tree = *tree;
    pthread_mutex_init(&mount->turn, NULL);
    mount->ending = eventfd(0, EFD_CLOEXEC);
    if (mount->ending < 0) {
        free(mount);
        return NULL;
    }
    struct fuse_args args = FUSE_ARGS_INIT(0, NULL);
    fuse_opt_add_arg(&args, "quloud");
    fuse_opt_add_arg(&args, "-oro,fsname=quloud,subtype=quloud");
    mount->fuse = fuse_new(&args, &operations, sizeof operations, mount);
    fuse_opt_free_args(&args);
    if (mount->fuse && fuse_mount(mount->fuse, folder) == 0) {
        if (begin_guard(mount, folder) == 0) return mount;
        fuse_unmount(mount->fuse);
    }
    int code = errno;
    if (mount->fuse) fuse_destroy(mount->fuse);
    close(mount->ending);
    free(mount);
    errno = code ? code : EIO;
    return NULL;
}

// False once the folder is unmounted, or serving is to end.
static bool receive(struct quloud_mount *mount, struct fuse_session *session, struct fuse_buf *request) {
    struct pollfd sources[] = {{.fd = mount->ending, .events = POLLIN}, {.fd = fuse_session_fd(session), .events = POLLIN}};
    int size;
    pthread_mutex_lock(&mount->turn);
    do {
        if (poll(sources, 2, -1) < 0) size = -errno;
        else size = sources[0].revents ? 0 : fuse_session_receive_buf(session, request);
    } while (size == -EINTR || size == -EAGAIN);
    if (size < 0) mount->status = size;
    if (size <= 0) quloud_mount_end(mount);
    pthread_mutex_unlock(&mount->turn);
    return size > 0;
}

static void *work(void *context) {
    struct quloud_mount *mount = context;
    struct fuse_session *session = fuse_get_session(mount->fuse);
    struct fuse_buf request = {0};
    while (receive(mount, session, &request)) fuse_session_process_buf(session, &request);
    free(request.mem);
    return NULL;
}

// The library's own loop ends only with the connection, which lasts for as long as any process uses the folder.
int quloud_mount_serve(struct quloud_mount *mount) {
    // The kernel may withdraw a request between poll and read.
    int device = fuse_session_fd(fuse_get_session(mount->fuse));
    fcntl(device, F_SETFL, fcntl(device, F_GETFL) | O_NONBLOCK);
    pthread_t others[7];
    size_t count = 0;
    while (count < sizeof others / sizeof *others && pthread_create(&others[count], NULL, work, mount) == 0) count++;
    work(mount);
    while (count > 0) pthread_join(others[--count], NULL);
    fuse_unmount(mount->fuse);
    return mount->status;
}

void quloud_mount_end(struct quloud_mount *mount) { eventfd_write(mount->ending, 1); }

void quloud_mount_free(struct quloud_mount *mount) {
    fuse_unmount(mount->fuse);
    end_guard(mount);
    fuse_destroy(mount->fuse);
    close(mount->ending);
    pthread_mutex_destroy(&mount->turn);
    free(mount);
}
