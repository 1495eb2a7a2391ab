"""A Debian machine of its own: a root folder in which a real systemd runs, in namespaces, for as long as a rehearsal takes."""

import os
import shutil
import subprocess
import time
from pathlib import Path

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

# $1: the root folder, $2: a process in whose network it lives. A control group of its own, or systemd would take ours.
BOOT = r"""
set -e
mount --make-rprivate /
groups=$(mktemp -d) && mount -t cgroup2 none "$groups"
mkdir "$groups/quloud-machine-$$" && echo $$ >"$groups/quloud-machine-$$/cgroup.procs"
exec nsenter --target "$2" --net unshare --pid --uts --ipc --cgroup --fork --kill-child bash -ec '
    cd "$1"
    hostname "$(basename "$1")"
    mount --bind . . && cd "$1"
    mount -t proc proc proc && mount -t sysfs sysfs sys && mount -t cgroup2 none sys/fs/cgroup
    mount -t tmpfs -o mode=755 tmpfs run && mount -t tmpfs -o mode=755 tmpfs dev
    for device in null zero full random urandom tty fuse; do touch dev/$device; mount --bind /dev/$device dev/$device; done
    mkdir dev/pts dev/shm && mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts && ln -s pts/ptmx dev/ptmx
    ln -s /proc/self/fd dev/fd
    pivot_root . mnt && umount -l /mnt
    # As an engine hands it over: credentials of services reach them through shared mounts.
    mount --make-rshared /
    exec env -i container=quloud /lib/systemd/systemd --log-target=null
' bash "$1"
"""


# The control group is empty in a moment.
FORGET = r"""
mount --make-rprivate /
groups=$(mktemp -d) && mount -t cgroup2 none "$groups"
for _ in {1..50}; do
    [ -d "$groups/quloud-machine-$1" ] || break
    find "$groups/quloud-machine-$1" -depth -type d -exec rmdir {} + 2>/dev/null && break
    sleep 0.1
done
umount "$groups" && rmdir "$groups"
"""


class Failed(Exception):
    pass


def run(*command, given=None, status=0, seconds=600):
    done = subprocess.run([str(word) for word in command], input=given, capture_output=True, text=True, timeout=seconds)
    if status is not None and done.returncode != status:
        raise Failed(f"{' '.join(map(str, command))} ended with status {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def debian(cache, packages, files):
    """A root folder with the plain Debian that the first file is for, and what the named packages and files depend on, downloaded."""
    version, suite = (13, "trixie") if not files or "+deb13" in Path(files[0]).name else (12, "bookworm")
    root = cache / f"debian-{version}"
    if not root.exists():
        print(f"making a Debian {version} without anything in it …", flush=True)
        new = cache / "new"
        shutil.rmtree(new, ignore_errors=True)
        run("debootstrap", "--variant=minbase", "--include=systemd,systemd-sysv,dbus", suite, new)
        new.rename(root)
    # How this machine reaches its mirror.
    names = [f"Acquire::{name}" for name in ("Retries", "http", "https", "Check-Date", "Check-Valid-Until")]
    (root / "etc/apt/apt.conf.d/99host").write_text(run("apt-config", "dump", "--no-empty", *names))
    shutil.copy("/etc/resolv.conf", root / "etc/resolv.conf")
    for file in files:
        shutil.copy(file, root / "root")
    inside = ["chroot", root, "env", "-i", f"PATH={PATH}", "DEBIAN_FRONTEND=noninteractive"]
    run(*inside, "apt-get", "update")
    # One at a time: given two versions of a package, apt fetches the dependencies of only one.
    for file in files:
        run(*inside, "apt-get", "install", "--yes", "--download-only", *packages, f"/root/{Path(file).name}")
    return root


class Machine:
    def __init__(self, folder, name, template, network):
        self.name, self.root = name, folder / name
        run("cp", "-a", template, self.root)
        # Machines share a network, where the service of Debian's nats-server would take the broker's port.
        (self.root / "etc/systemd/system/nats-server.service").symlink_to("/dev/null")
        # Debian 13 fails it in a container.
        (self.root / "etc/systemd/system/systemd-modules-load.service").symlink_to("/dev/null")
        self.network = network
        self.boot()

    def boot(self):
        log = open(self.root.with_suffix(".log"), "ab")
        self.process = subprocess.Popen(
            ["unshare", "--mount", "bash", "-c", BOOT, "bash", self.root, str(self.network)],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        end = time.monotonic() + 60
        while "running" not in self.does("systemctl is-system-running", status=None):
            if time.monotonic() > end or self.process.poll() is not None:
                raise Failed(f"{self.name} does not boot: {self.root.with_suffix('.log').read_text()}")
            time.sleep(0.2)

    @property
    def init(self):
        """The machine's first process, as this one sees it."""
        task = f"/proc/{self.process.pid}/task/{self.process.pid}/children"
        return Path(task).read_text().split()[0]

    def command(self, line):
        try:
            inside = ["nsenter", "--target", self.init, "--mount", "--pid", "--net", "--uts", "--ipc", "--cgroup", "--root", "--wdns=/root"]
        except (IndexError, FileNotFoundError):
            return ["false"]
        return [*inside, "env", "-i", f"PATH={PATH}", "HOME=/root", "LANG=C.UTF-8", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", line]

    def does(self, line, given=None, status=0):
        """What root's command prints."""
        return run(*self.command(line), given=given, status=status, seconds=120)

    def does_at_last(self, line, seconds=60):
        """Again and again, while others are still on their way."""
        end = time.monotonic() + seconds
        while True:
            try:
                return self.does(line)
            except Failed:
                if time.monotonic() > end:
                    raise
            time.sleep(0.5)

    def uses_any_page_port(self):
        """For a machine whose setup mode would find the usual port taken by another in the shared network."""
        folder = self.root / "etc/systemd/system/quloud.service.d"
        folder.mkdir(exist_ok=True)
        (folder / "port.conf").write_text("[Service]\nEnvironment=QULOUD_PAGE_LISTEN=127.0.0.1:0\n")

    def ends(self):
        """From one moment to the next, with all that runs on it."""
        self.process.kill()
        self.process.wait()
        run("unshare", "--mount", "bash", "-c", FORGET, "bash", self.process.pid)

    def is_destroyed(self):
        self.ends()
        while self.root.exists():
            shutil.rmtree(self.root, ignore_errors=True)


def private_network():
    """A process that keeps a network with nothing but loopback."""
    process = subprocess.Popen(["unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec sleep infinity"],
                               stdout=subprocess.PIPE)
    if process.stdout.readline() != b"up\n":
        raise Failed("no network of its own: apt-get install iproute2")
    return process


def why_not():
    """What keeps machines from being made here, if anything."""
    if os.geteuid() != 0:
        return "only root may make machines"
    if subprocess.run(["unshare", "--mount", "--pid", "--net", "--cgroup", "--fork", "true"]).returncode != 0:
        return "no namespaces may be made here"
    return None
