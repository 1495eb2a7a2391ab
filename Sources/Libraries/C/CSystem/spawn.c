#define _GNU_SOURCE
#include "CSystem.h"
#include "confine.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

// Only async-signal-safe calls: the parent has other threads.
static _Noreturn void become(const char *path, char *const argv[], char *const envp[], int input_fd, int output_fd,
                             const struct quloud_confinement *confinement, int report_fd, pid_t parent) {
    struct sigaction normal = {.sa_handler = SIG_DFL};
    for (int number = 1; number < NSIG; number++) sigaction(number, &normal, NULL);
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    setpgid(0, 0);
    quloud_leave_rights_of_root();
    const struct quloud_sandbox *sandbox = confinement != NULL ? confinement->sandbox : NULL;
    int input = input_fd >= 0 ? input_fd : open("/dev/null", O_RDONLY);
    if (input < 0 || dup2(input, 0) < 0 || dup2(output_fd, 1) < 0 || dup2(output_fd, 2) < 0) goto failed;
    if (confinement != NULL && quloud_confine(confinement, &report_fd) != 0) goto failed;
    unsigned int first = 3 + (confinement != NULL ? confinement->descriptor_count : 0);
    // Everything else closes at exec; the report descriptor too, which tells the parent that exec worked.
    if (syscall(SYS_close_range, first, ~0U, 4U /* CLOSE_RANGE_CLOEXEC */) != 0) {
        for (int descriptor = first; descriptor < 4096; descriptor++) fcntl(descriptor, F_SETFD, FD_CLOEXEC);
    }
    if (sandbox != NULL && quloud_enter_sandbox(sandbox) != 0) goto failed;
    // The parent may have died before this took effect: then nobody would ever send the signal.
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0) goto failed;
    if (getppid() != parent) _exit(127);
    if (sandbox != NULL && sandbox->uses_seccomp && quloud_allow_server_calls() != 0) goto failed;
    execve(path, argv, envp);
    // Its user may be unable to reach the path. The path comes first because it names the process.
    if (sandbox != NULL) syscall(SYS_execveat, 3, "", argv, envp, AT_EMPTY_PATH);
failed:;
    int code = errno;
    ssize_t ignored = write(report_fd, &code, sizeof code);
    (void)ignored;
    _exit(127);
}

int quloud_spawn(const char *path, char *const argv[], char *const envp[], int input_fd, int output_fd,
                 const struct quloud_confinement *confinement) {
    int report[2];
    if (pipe2(report, O_CLOEXEC) != 0) return -errno;
    // No handler of ours may run in the child before it has reset them.
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pid_t parent = getpid();
    pid_t child = fork();
    if (child == 0) become(path, argv, envp, input_fd, output_fd, confinement, report[1], parent);
    int failure = child < 0 ? errno : 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    close(report[1]);
    if (child > 0) {
        int code = 0;
        ssize_t count;
        do count = read(report[0], &code, sizeof code);
        while (count < 0 && errno == EINTR);
        if (count == sizeof code) {
            failure = code;
            while (waitpid(child, NULL, 0) < 0 && errno == EINTR) {}
        }
    }
    close(report[0]);
    return failure != 0 ? -failure : child;
}

int quloud_memory_file(void) {
    int descriptor = memfd_create("quloud", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    return descriptor < 0 ? -errno : descriptor;
}

int quloud_seal(int descriptor) {
    return fcntl(descriptor, F_ADD_SEALS, F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_WRITE);
}
