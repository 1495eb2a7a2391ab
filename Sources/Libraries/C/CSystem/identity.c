#define _GNU_SOURCE
#include "CSystem.h"

#include <errno.h>
#include <grp.h>
#include <linux/capability.h>
#include <linux/securebits.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// What root needs to read everything and to restore it as it was.
static const unsigned int kept[] = {CAP_CHOWN, CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH, CAP_FOWNER,
                                    CAP_FSETID, CAP_MKNOD, CAP_SETFCAP, CAP_SYS_ADMIN};

void quloud_leave_rights_of_root(void) {
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[2];
    if (geteuid() == 0 || syscall(SYS_capget, &header, sets) != 0) return;
    for (unsigned int index = 0; index < sizeof kept / sizeof *kept; index++)
        if (kept[index] != CAP_DAC_READ_SEARCH) sets[CAP_TO_INDEX(kept[index])].inheritable &= ~CAP_TO_MASK(kept[index]);
    syscall(SYS_capset, &header, sets);
}

int quloud_begin_anew_as(unsigned int user, unsigned int group, const char *name, const char *path,
                         char *const argv[]) {
    // A program keeps only those capabilities over a change of user and an exec that it may pass on.
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[2];
    if (syscall(SYS_capget, &header, sets) != 0) return errno;
    for (int half = 0; half < 2; half++) sets[half].inheritable = sets[half].permitted;
    if (syscall(SYS_capset, &header, sets) != 0 || prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP) != 0) return errno;
    if (initgroups(name, group) != 0 || setresgid(group, group, group) != 0 || setresuid(user, user, user) != 0) return errno;
    // Containers may have fewer than all.
    for (unsigned int index = 0; index < sizeof kept / sizeof *kept; index++)
        prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, kept[index], 0, 0);
    if (prctl(PR_SET_SECUREBITS, 0) != 0) return errno;
    execv(path, argv);
    return errno;
}

int quloud_has_rights_of_root(void) {
    return geteuid() != 0 && prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_IS_SET, CAP_DAC_OVERRIDE, 0, 0) == 1;
}
