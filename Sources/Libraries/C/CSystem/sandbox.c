#define _GNU_SOURCE  // NOLINT: glibc asks for this name.
#include "confine.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/landlock.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// Debian 12's headers end with version 2.
enum { truncating = 1 << 14 };

static const uint64_t up_to_version_2 = (LANDLOCK_ACCESS_FS_REFER << 1) - 1;
static const uint64_t of_files =
    LANDLOCK_ACCESS_FS_EXECUTE | LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE | truncating;
static const uint64_t reading = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR;
static const uint64_t running = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR | LANDLOCK_ACCESS_FS_EXECUTE;
static const uint64_t changing = LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_MAKE_REG |
                                 LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |
                                 LANDLOCK_ACCESS_FS_REMOVE_DIR | LANDLOCK_ACCESS_FS_REFER | truncating;

static long landlock_version(void) {
    return syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
}

int quloud_has_landlock(void) { return landlock_version() >= 2; }

static int allow(int rules, int descriptor, uint64_t rights) {
    struct stat status;
    if (fstat(descriptor, &status) != 0) return -1;
    struct landlock_path_beneath_attr rule = {S_ISDIR(status.st_mode) ? rights : rights & of_files, descriptor};
    return (int)syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
}

static int allow_path(int rules, const char *path, uint64_t rights) {
    int descriptor = open(path, O_PATH | O_CLOEXEC);
    if (descriptor < 0) return -1;
    int result = allow(rules, descriptor, rights);
    close(descriptor);
    return result;
}

static int make_rules(const struct quloud_sandbox *sandbox) {
    const uint64_t known = up_to_version_2 | (landlock_version() >= 3 ? truncating : 0);
    int rules = (int)syscall(SYS_landlock_create_ruleset, &known, sizeof known, 0);
    if (rules < 0) return -1;
    if (allow(rules, 3, running) != 0 || allow_path(rules, ".", reading) != 0) return -1;
    if (allow_path(rules, sandbox->writable, changing & known) != 0) return -1;
    // What is missing here stays forbidden. Debian's rclone does not start without /dev/null.
    allow_path(rules, "/dev/null", LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE);
    for (const char *const *path = sandbox->readable; *path != NULL; path++) allow_path(rules, *path, running);
    return rules;
}

static int become_user(unsigned int user) {
    if (prctl(PR_SET_KEEPCAPS, 1) != 0 || syscall(SYS_setgroups, 0, NULL) != 0) return -1;
    if (syscall(SYS_setresgid, user, user, user) != 0) return -1;
    return (int)syscall(SYS_setresuid, user, user, user);
}

// With PR_SET_NO_NEW_PRIVS, not even root gets the others back at exec.
static int keep_capabilities(int binds_low_ports, int was_root) {
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[2];
    if (syscall(SYS_capget, &header, sets) != 0) return -1;
    const uint32_t kept = binds_low_ports ? sets[0].permitted & CAP_TO_MASK(CAP_NET_BIND_SERVICE) : 0;
    // Other users lose theirs at exec, and a service may not call capset.
    if (!was_root && kept == 0) return 0;
    struct __user_cap_data_struct fewer[2] = {{kept, kept, kept}, {0, 0, 0}};
    if (syscall(SYS_capset, &header, fewer) != 0) return -1;
    return kept == 0 ? 0 : prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_BIND_SERVICE, 0, 0);
}

int quloud_enter_sandbox(const struct quloud_sandbox *sandbox) {
    if (chdir(sandbox->folder) != 0) return -1;
    const int rules = sandbox->uses_landlock ? make_rules(sandbox) : 0, was_root = geteuid() == 0;
    if (rules < 0) return -1;
    if (sandbox->user != 0 && become_user(sandbox->user) != 0) return -1;
    if (keep_capabilities(sandbox->binds_low_ports, was_root) != 0) return -1;
    return sandbox->uses_landlock ? (int)syscall(SYS_landlock_restrict_self, rules, 0) : 0;
}
