"""Runs a command of a packaged unit as systemd would: with its user, capabilities, mounts and system call filter.

Usage: unit.py UNIT-FILE ExecStart|ExecReload

Everything is read from the unit file and its drop-ins. A directive that is neither applied nor listed in IGNORED is an
error, so the tests cannot drift away from the package. The effects are those that systemd.exec(5) describes.
"""

import errno
import os
import pwd
import resource
import shlex
import socket
import stat
import subprocess
import sys
from pathlib import Path

import seccomp

IGNORED = {
    # The life cycle is up to machine.py. A node that ends by itself fails the test instead of being restarted.
    "Type", "Restart", "RestartSec", "RestartPreventExitStatus", "KillMode", "TimeoutStopSec", "RemoveIPC",
    "ExecStartPre", "ExecStopPost",
    # The package's tmpfiles entry makes the folder, and no test machine has an encrypted credential.
    "StateDirectory", "StateDirectoryMode", "LoadCredentialEncrypted",
    # These need a control group, which a test machine lacks. Its TPM is a socket, not a device.
    "DevicePolicy", "DeviceAllow", "MemorySwapMax", "TasksMax",
    # machine.py hands the helper its connection, and collects what it prints.
    "StandardInput", "StandardOutput", "LogLevelMax", "SyslogLevel",
    # Priorities would only starve a story.
    "Nice", "OOMScoreAdjust",
    # These protect files that only root may write anyway.
    "ProtectKernelTunables", "ProtectControlGroups",
    # No story looks at core files or System V objects.
    "LimitCORE", "PrivateIPC",
}
DENIED_BY = {
    "PrivateDevices": ["@raw-io"], "ProtectClock": ["@clock"], "ProtectKernelModules": ["@module"],
    "ProtectKernelLogs": ["syslog"], "ProtectHostname": ["sethostname", "setdomainname"],
    "RestrictNamespaces": ["setns"],
}
# Only these values are implemented.
FIXED = {
    "ProtectSystem": "full", "ProtectHome": "read-only", "SystemCallArchitectures": "native", "PrivateNetwork": "yes",
    "DynamicUser": "yes", "MountAPIVFS": "yes",
    **dict.fromkeys([*DENIED_BY, "NoNewPrivileges", "RestrictSUIDSGID", "RestrictRealtime", "LockPersonality"], "yes"),
}
APPLIED = {
    "User", "Group", "ExecStart", "ExecReload", "Environment", "LimitNOFILE", "UMask", "AmbientCapabilities",
    "CapabilityBoundingSet", "ProtectProc", "RestrictAddressFamilies", "SystemCallFilter", "SystemCallErrorNumber",
    "ReadWritePaths", "ReadOnlyPaths", "LoadCredential", "RootDirectory", "BindReadOnlyPaths", "TemporaryFileSystem",
}
# From the range that systemd has for these.
DYNAMIC_USER = pwd.struct_passwd(("dynamic", "x", 61234, 61234, "", "/", "/usr/sbin/nologin"))
# CLONE_NEWNS, NEWCGROUP, NEWUTS, NEWIPC, NEWUSER, NEWPID and NEWNET.
NAMESPACE_FLAGS = [0x20000] + [1 << bit for bit in range(25, 31)]
# Calls that take a file mode, with its position.
MODE_ARGUMENT = {"chmod": 1, "fchmod": 1, "fchmodat": 2, "mkdir": 1, "mkdirat": 2, "mknod": 1, "mknodat": 2,
                 "creat": 1, "open": 2, "openat": 3}


def read_service(path):
    """The [Service] section: each directive with all its values. An empty value drops those before it."""
    service, section = {}, None
    files = [Path(path), *sorted(Path(f"/etc/systemd/system/{Path(path).name}.d").glob("*.conf"))]
    for line in "\n".join(file.read_text() for file in files).splitlines():
        if line.startswith("["):
            section = line
        elif section == "[Service]" and "=" in line and not line.startswith("#"):
            key, value = line.split("=", 1)
            if key not in IGNORED | APPLIED and FIXED.get(key) != value:
                sys.exit(f"{line} is in the unit, but Tests/Household/unit.py does not apply it")
            service[key] = [*service.get(key, []), value] if value else []
    return service


def words(service, key):
    return shlex.split(" ".join(service.get(key, [])))


def mount(*arguments):
    subprocess.run(["mount", *arguments], check=True)


def change_root(service, unit):
    root = Path(service["RootDirectory"][-1])
    # The second stage of this script runs in there, and a build that is not shipped needs the toolchain's libraries.
    libraries = subprocess.run(["ldd", words(service, "ExecStart")[0]], capture_output=True, text=True, check=True).stdout
    toolchain = {os.path.dirname(word) for word in libraries.split() if "/libswift" in word}
    for word in *words(service, "BindReadOnlyPaths"), "/proc", "/dev", __file__, unit, *toolchain:
        source = Path(word.removeprefix("-"))
        target = root / source.relative_to("/")
        if word.startswith("-") and not source.exists():
            continue
        (target if source.is_dir() else target.parent).mkdir(parents=True, exist_ok=True)
        if not target.exists():
            target.touch()
        mount("--rbind", "-o", "ro", source, target)
    for word in words(service, "TemporaryFileSystem"):
        path, options = word.split(":")
        (root / path[1:]).mkdir(exist_ok=True)
        mount("-t", "tmpfs", "-o", options, "temporary", root / path[1:])
    os.chroot(root)
    os.chdir("/")


def restrict_files(service):
    for key, folders in ("ProtectSystem", ["/usr", "/boot", "/etc"]), ("ProtectHome", ["/home", "/root"]):
        for folder in filter(os.path.isdir, folders if key in service else []):
            mount("--bind", "-o", "ro", folder, folder)
    for key, access in ("ReadWritePaths", "rw"), ("ReadOnlyPaths", "ro"):
        for word in words(service, key):
            path = word.removeprefix("-")
            if path == word or os.path.exists(path):
                mount("--bind", path, path)
                # A bind mount inherits the flags of its source.
                mount("-o", f"remount,bind,{access}", path)
    if "ProtectProc" in service:
        mount("-t", "proc", "-o", f"hidepid={service['ProtectProc'][-1]}", "proc", "/proc")
    if "PrivateDevices" in service:
        devices = {name: os.stat(name).st_rdev for name in
                   ("/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/tty")}
        mount("-t", "tmpfs", "-o", "mode=755", "dev", "/dev")
        for name, number in devices.items():
            os.mknod(name, stat.S_IFCHR, number)
            os.chmod(name, 0o666)
        os.symlink("/proc/self/fd", "/dev/fd")


def load_credentials(service):
    sources = [Path("/etc/credstore", name) for name in words(service, "LoadCredential")]
    for source in filter(Path.is_file, sources):
        folder = Path("/run/credentials")
        folder.mkdir(exist_ok=True)
        subprocess.run(["install", "-m", "400", "-o", service["User"][-1], source, folder], check=True)
        os.environ["CREDENTIALS_DIRECTORY"] = str(folder)


def become_user(service, command):
    def capabilities(key):
        return ",".join(["-all"] + ["+" + name.removeprefix("CAP_").lower() for name in words(service, key)])

    is_dynamic = "DynamicUser" in service
    user = DYNAMIC_USER if is_dynamic else pwd.getpwnam(service["User"][-1])
    groups = [f"--regid={user.pw_gid}", "--clear-groups"] if is_dynamic else [f"--regid={service['Group'][-1]}", "--init-groups"]
    files = min(int(service["LimitNOFILE"][-1]), resource.getrlimit(resource.RLIMIT_NOFILE)[1])
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    os.umask(int(service["UMask"][-1], 8))
    os.chdir("/")
    os.environ.update(HOME=user.pw_dir, USER=user.pw_name, LOGNAME=user.pw_name)
    os.environ.update(word.split("=", 1) for word in words(service, "Environment"))
    ambient = capabilities("AmbientCapabilities")
    launcher = ["unshare", "--net"] if "PrivateNetwork" in service else []
    os.execvp("env", [
        "env", *launcher,
        "setpriv", f"--reuid={user.pw_uid}", *groups,
        f"--inh-caps={ambient}", f"--ambient-caps={ambient}", f"--bounding-set={capabilities('CapabilityBoundingSet')}",
        *["--no-new-privs"] * ("NoNewPrivileges" in service), *command])


def call_groups():
    listing = subprocess.run(["systemd-analyze", "syscall-filter"], capture_output=True, text=True, check=True).stdout
    groups, members = {}, []
    for line in listing.splitlines():
        if line.startswith("@"):
            members = groups[line.strip()] = []
        elif line.strip() and not line.strip().startswith("#"):
            members.append(line.strip())
    return groups


def expand(names, groups):
    return {call for name in names for call in (expand(groups[name], groups) if name.startswith("@") else [name])}


def add(rules, action, call, *conditions):
    # systemd's groups also name the calls of other architectures.
    if seccomp.resolve_syscall(seccomp.Arch.NATIVE, call) >= 0:
        rules.add_rule(action, call, *conditions)


def has_bit(position, bit):
    return seccomp.Arg(position, seccomp.MASKED_EQ, bit, bit)


def restrictions(service, groups):
    """What the Protect and Restrict directives refuse, as (error, call, conditions...)."""
    for key in DENIED_BY.keys() & service.keys():
        yield from ((errno.EPERM, call) for call in expand(DENIED_BY[key], groups))
    # A filter cannot look into the structures that openat2 and clone3 take, so systemd makes them look absent.
    if "RestrictSUIDSGID" in service:
        yield errno.ENOSYS, "openat2"
        for call, position in MODE_ARGUMENT.items():
            creating = [has_bit(position - 1, os.O_CREAT)] * call.startswith("open")
            yield from ((errno.EPERM, call, has_bit(position, bit), *creating) for bit in (stat.S_ISUID, stat.S_ISGID))
    if "RestrictNamespaces" in service:
        yield errno.ENOSYS, "clone3"
        yield from ((errno.EPERM, call, has_bit(0, flag)) for call in ("clone", "unshare") for flag in NAMESPACE_FLAGS)
    if "RestrictRealtime" in service:
        for policy in os.SCHED_FIFO, os.SCHED_RR:
            yield errno.EPERM, "sched_setscheduler", seccomp.Arg(1, seccomp.EQ, policy)
    if "LockPersonality" in service:
        yield errno.EPERM, "personality", seccomp.Arg(0, seccomp.NE, 0)
    if families := {getattr(socket, name) for name in words(service, "RestrictAddressFamilies")}:
        yield errno.EAFNOSUPPORT, "socket", seccomp.Arg(0, seccomp.GT, max(families))
        for family in set(range(max(families))) - families:
            yield errno.EAFNOSUPPORT, "socket", seccomp.Arg(0, seccomp.EQ, family)


def filter_calls(service):
    groups = call_groups()
    refusing = seccomp.SyscallFilter(seccomp.ALLOW)
    for error, call, *conditions in restrictions(service, groups):
        add(refusing, seccomp.ERRNO(error), call, *conditions)
    allowed = expand(["@default"], groups)
    for line in service["SystemCallFilter"]:
        calls = expand(line.removeprefix("~").split(), groups)
        allowed = allowed - calls if line.startswith("~") else allowed | calls
    allowing = seccomp.SyscallFilter(seccomp.ERRNO(getattr(errno, service["SystemCallErrorNumber"][-1])))
    for call in allowed:
        add(allowing, seccomp.ALLOW, call)
    refusing.load()
    allowing.load()


def main(unit, directive, stage="root"):
    service = read_service(unit)
    if stage == "root":
        load_credentials(service)
        if "RootDirectory" in service:
            change_root(service, unit)
        restrict_files(service)
        # The filter comes last: it forbids changing the user.
        become_user(service, [sys.executable, "-B", __file__, unit, directive, "user"])
    # A sanitizer needs calls that the unit forbids, such as ptrace and personality.
    if "QULOUD_SANITIZER" not in os.environ:
        filter_calls(service)
    command = words(service, directive)
    os.execv(command[0], command)


if __name__ == "__main__":
    main(*sys.argv[1:])
