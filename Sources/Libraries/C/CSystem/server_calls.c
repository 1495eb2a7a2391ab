// The system calls that Go's runtime, the dynamic loader and nats-server need. Landlock alone would leave a server
// free to change modes, connect to Unix sockets, and signal the other processes of its user.
#define _GNU_SOURCE  // NOLINT: glibc asks for this name.
#include "confine.h"
#include "filter.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define ANY(name) IF(BPF_JEQ, SYS_##name, ALLOW)
// Rules that look at arguments. The last one must return.
#define ONLY(name, ...)                                                                                           \
    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##name, 0,                                                            \
             sizeof((struct sock_filter[]){__VA_ARGS__}) / sizeof(struct sock_filter)),                           \
        __VA_ARGS__
#define EQUAL(value, ...) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1), __VA_ARGS__
// Landlock misses two ways to open a file: truncating without writing, and neither reading nor writing.
#define OPENING(flags)                                                                                            \
    LOAD(args[flags]), BPF_STMT(BPF_ALU | BPF_AND | BPF_K, O_ACCMODE | O_TRUNC), EQUAL(O_RDONLY | O_TRUNC, DENY), \
        EQUAL(O_ACCMODE, DENY), EQUAL(O_ACCMODE | O_TRUNC, DENY), ALLOW

int quloud_has_seccomp(void) { return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, NULL) != 0 && errno == EFAULT; }

int quloud_allow_server_calls(void) {
    const unsigned int self = getpid();
    struct sock_filter rules[] = {
        LOAD(arch), UNLESS(ARCHITECTURE, DENY), LOAD(nr),
        // The most frequent first.
        ANY(futex), ANY(read), ANY(write), ANY(writev), ANY(epoll_pwait), ANY(nanosleep), ANY(sched_yield),
        // Files.
        ANY(close), ANY(readv), ANY(pread64), ANY(pwrite64), ANY(lseek), ANY(fsync), ANY(fdatasync), ANY(ftruncate),
        ANY(fallocate), ANY(fadvise64), ANY(fstat), ANY(newfstatat), ANY(statx), ANY(statfs), ANY(fstatfs),
        ANY(getdents64), ANY(readlinkat), ANY(faccessat), ANY(mkdirat), ANY(unlinkat), ANY(renameat), ANY(renameat2),
        ANY(flock), ANY(getcwd), ANY(umask), ANY(dup), ANY(dup3), ANY(pipe2), ANY(sendfile), ANY(splice),
        ANY(copy_file_range),
        ONLY(openat, OPENING(2)),
        // A descriptor's owner gets signals.
        ONLY(fcntl, LOAD(args[1]), EQUAL(F_SETOWN, DENY), EQUAL(F_SETOWN_EX, DENY), EQUAL(F_SETLEASE, DENY), ALLOW),
        // The network. Netlink lists the machine's addresses.
        ONLY(socket, LOAD(args[0]), EQUAL(AF_INET, ALLOW), EQUAL(AF_INET6, ALLOW), UNLESS(AF_NETLINK, DENY),
             LOAD(args[2]), EQUAL(0 /* NETLINK_ROUTE */, ALLOW), DENY),
        ANY(bind), ANY(listen), ANY(accept4), ANY(connect), ANY(shutdown), ANY(getsockname), ANY(getpeername),
        ANY(getsockopt), ANY(setsockopt), ANY(sendto), ANY(recvfrom), ANY(sendmsg), ANY(recvmsg), ANY(sendmmsg),
        ANY(epoll_create1), ANY(epoll_ctl), ANY(eventfd2), ANY(ppoll), ANY(pselect6),
        // glibc's resolver asks how much has arrived.
        ONLY(ioctl, LOAD(args[1]), EQUAL(0x541B /* FIONREAD */, ALLOW), DENY),
        // Memory and time.
        ANY(mmap), ANY(munmap), ANY(mprotect), ANY(mremap), ANY(madvise), ANY(mincore), ANY(brk), ANY(clock_gettime),
        ANY(clock_getres), ANY(clock_nanosleep), ANY(gettimeofday), ANY(restart_syscall),
        // Itself: threads, but no further processes.
        ONLY(clone, LOAD(args[0]), IF(BPF_JSET, CLONE_THREAD, ALLOW), DENY),
        ONLY(kill, LOAD(args[0]), EQUAL(self, ALLOW), DENY),
        ONLY(tgkill, LOAD(args[0]), EQUAL(self, ALLOW), DENY),
        ONLY(prlimit64, LOAD(args[0]), EQUAL(0, ALLOW), DENY),
        ANY(execve), ANY(execveat), ANY(exit), ANY(exit_group), ANY(rt_sigaction), ANY(rt_sigprocmask),
        ANY(rt_sigreturn), ANY(sigaltstack), ANY(set_tid_address), ANY(set_robust_list), ANY(rseq), ANY(getpid),
        ANY(gettid), ANY(getppid), ANY(getuid), ANY(geteuid), ANY(getgid), ANY(getegid), ANY(getrlimit),
        ANY(setrlimit), ANY(getrusage), ANY(sched_getaffinity), ANY(getrandom), ANY(uname), ANY(sysinfo),
#ifdef __x86_64__
        ANY(arch_prctl), ANY(access), ANY(stat), ANY(lstat), ANY(readlink), ANY(poll), ANY(epoll_wait), ANY(dup2),
        ANY(time), ONLY(open, OPENING(1)),
#endif
        // As on an old kernel, so that programs take their older way.
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
    };
    struct sock_fprog program = {.len = sizeof rules / sizeof *rules, .filter = rules};
    return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}
