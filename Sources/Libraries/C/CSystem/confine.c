#define _GNU_SOURCE
#include "confine.h"
#include "filter.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

// A pair of stream sockets cannot be connected elsewhere, so it is allowed. io_uring could make sockets unseen.
static int deny_sockets(void) {
    struct sock_filter rules[] = {
        LOAD(arch),
        UNLESS(ARCHITECTURE, DENY),
        LOAD(nr),
        IF(BPF_JGE, 0x40000000 /* the x32 calls */, DENY),
        IF(BPF_JEQ, SYS_socket, DENY),
        IF(BPF_JEQ, SYS_io_uring_setup, DENY),
        UNLESS(SYS_socketpair, ALLOW),
        LOAD(args[1]),
        BPF_STMT(BPF_ALU | BPF_AND | BPF_K, 0xf),
        IF(BPF_JEQ, SOCK_STREAM, ALLOW),
        DENY,
    };
    struct sock_fprog program = {.len = sizeof rules / sizeof *rules, .filter = rules};
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

static int limit(int resource, long long most) {
    struct rlimit now;
    if (most <= 0) return 0;
    if (getrlimit(resource, &now) != 0) return -1;
    rlim_t wanted = (rlim_t)most < now.rlim_max ? (rlim_t)most : now.rlim_max;
    return setrlimit(resource, &(struct rlimit){wanted, wanted});
}

int quloud_confine(const struct quloud_confinement *confinement, int *report_fd) {
    // Everything moves out of the way first, because a source may have the number of a target.
    enum { most = 8, first = 3 };
    int moved[most], count = confinement->descriptor_count;
    if (count > most) {
        errno = EMFILE;
        return -1;
    }
    int report = fcntl(*report_fd, F_DUPFD_CLOEXEC, first + most);
    if (report < 0) return -1;
    *report_fd = report;
    for (int index = 0; index < count; index++)
        if ((moved[index] = fcntl(confinement->descriptors[index], F_DUPFD_CLOEXEC, first + most)) < 0) return -1;
    if (dup2(confinement->error_fd, 2) < 0) return -1;
    for (int index = 0; index < count; index++)
        if (dup2(moved[index], first + index) < 0) return -1;

    if (limit(RLIMIT_AS, confinement->memory_max) != 0 || limit(RLIMIT_FSIZE, confinement->file_max) != 0) return -1;
    if (prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0) != 0) return -1;
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
    return confinement->denies_sockets ? deny_sockets() : 0;
}
