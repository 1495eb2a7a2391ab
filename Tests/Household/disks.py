"""Removable disks: images on loop devices, which move between machines."""

import fcntl
import os
import shutil
import signal
import stat
import struct
import subprocess
from contextlib import contextmanager
from pathlib import Path

from network import SYSTEMCTL
from story import Skipped, eventually, expect, transcript

MAKE = {"ext4": "mkfs.ext4 -q", "btrfs": "mkfs.btrfs -q", "exfat": "mkfs.exfat", "ntfs": "mkfs.ntfs -FQ"}
# As the guide mounts them.
MOUNT = {"ext4": "mount -o {mode}", "btrfs": "mount -o {mode}",
         "exfat": "mount.exfat-fuse -o {mode},allow_other,uid=$(id -u quloud),umask=077",
         "ntfs": "ntfs-3g -o {mode},uid=$(id -u quloud),umask=077"}
LOOP_SET_STATUS64, LOOP_GET_STATUS64, SIZE_LIMIT_AT = 0x4C04, 0x4C05, 32
# Its own /dev has only the disks that are attached to it. As under systemd, the service sees later mounts.
HOTPLUG = f"""
    mkdir -p /run/systemd/system /run/udev/data /run/dev /etc/systemd/system
    mount -t tmpfs -o mode=755 dev /run/dev
    cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/ptmx /dev/fuse /dev/fd /dev/std* /run/dev
    mkdir -p /run/dev/pts /run/dev/shm /run/dev/disk/by-uuid /run/dev/disk/by-label
    mount --bind /dev/pts /run/dev/pts
    mount --rbind /run/dev /dev
    mount --bind {SYSTEMCTL} /usr/bin/systemctl
    mount --make-shared /mnt
"""


def with_hotplug(machine):
    """Lets disks be attached to a machine, with `Disk` in the place of udev, and systemctl.py in that of systemd."""
    machine.namespaces.shell(HOTPLUG)
    return machine


def run(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


class Disk:
    def __init__(self, internet, name, kind="ext4", megabytes=600, like=None, label=None):
        """`like` is a disk to clone."""
        if not Path("/dev/loop-control").exists() or not shutil.which(MAKE[kind].split()[0]):
            raise Skipped(f"this machine cannot make a disk with {kind}")
        self.image, self.kind, self.machine = internet.folder / f"{name}.img", kind, None
        self.handle = None
        internet.disks.append(self)
        if like:
            run("cp", "--sparse=always", like.image, self.image)
        else:
            run("truncate", "-s", f"{megabytes}M", self.image)
            run(*MAKE[kind].split(), *(["-L", label] if label else []), self.image)

    def plug(self, machine, point="/mnt/usb", mode="rw"):
        self.machine, self.point = machine, point
        self.device = run("losetup", "--find", "--show", *(["--read-only"] if mode == "ro" else []), self.image)
        try:
            machine.namespaces.shell(f"mkdir -p {point}; {MOUNT[self.kind].format(mode=mode)} {self.device} {point}")
        finally:
            # It lasts until it is unmounted, also if the story is killed.
            run("losetup", "--detach", self.device)
        transcript(f"{self.image.stem} is mounted on {machine.name}:{point}")

    def attach(self, machine):
        """Plugs it into a machine `with_hotplug`, which mounts it only if a unit says so."""
        self.machine, self.device = machine, run("losetup", "--find", "--show", self.image)
        # It lasts until this is closed, also if the story is killed.
        self.handle = os.open(self.device, os.O_RDONLY)
        run("losetup", "--detach", self.device)
        number = os.fstat(self.handle).st_rdev
        facts = subprocess.run(["blkid", "-p", "-o", "udev", self.device], capture_output=True, text=True, check=False).stdout
        found = dict(line.split("=", 1) for line in facts.splitlines())
        self.uuid = found.get("ID_FS_UUID")
        self.point = f"/mnt/quloud-{self.uuid}"
        root = Path(f"/proc/{machine.namespaces.process.pid}/root")
        record = root / f"run/udev/data/b{os.major(number)}:{os.minor(number)}"
        links = [root / f"dev/disk/by-{kind.lower()}" / found[key]
                 for kind in ("UUID", "LABEL") if (key := f"ID_FS_{kind}_ENC") in found]
        links = [link for link in links if not link.is_symlink()]
        self.traces = [record, root / self.device[1:], *links]
        os.mknod(root / self.device[1:], stat.S_IFBLK | 0o600, number)
        for link in links:
            link.symlink_to(f"../../{Path(self.device).name}")
        record.write_text("".join(f"E:{line}\n" for line in facts.splitlines()) + "V:1\n")
        transcript(f"{self.image.stem} is plugged into {machine.name} as {self.device}")
        if self.uuid:
            machine.namespaces.shell(f"systemctl plugged /dev/disk/by-uuid/{self.uuid}")

    def detach(self):
        expect(not self.mounts, f"{self.image.stem} is unmounted before it is unplugged")
        for trace in self.traces:
            trace.unlink()
        os.close(self.handle)
        eventually("the device is gone", lambda: not run("losetup", "--associated", self.image))
        self.machine = self.handle = None
        transcript(f"{self.image.stem} is unplugged")

    @property
    def mounts(self):
        """The options of each of its mount points."""
        rows = (line.split() for line in Path(f"/proc/{self.machine.namespaces.process.pid}/mounts").read_text().splitlines())
        return {folder: set(options.split(",")) for source, folder, _, options, *_ in rows if source == self.device}

    def unplug(self):
        """Never lazily: the node has to close its files by itself."""
        command = [*self.machine.namespaces.enter, "umount", self.point]
        eventually("the disk can be unmounted", lambda: subprocess.run(command, capture_output=True, check=False).returncode == 0)
        eventually("the device is gone", lambda: not run("losetup", "--associated", self.image))
        self.machine = None
        transcript(f"{self.image.stem} is unmounted")

    def release(self):
        """A FUSE driver that outlives everything else in its namespace waits for itself, and blocks every sync."""
        if self.machine and self.kind in ("exfat", "ntfs"):
            if self.machine.node:
                self.machine.kill()
            if self.handle is None:
                return self.unplug()
            for point in self.mounts:
                self.machine.namespaces.shell(f"umount {point}")

    def pull(self):
        """From now on every access fails, and what the file system had not written is lost."""
        with open(self.device, "rb") as device:
            status = bytearray(232)
            fcntl.ioctl(device, LOOP_GET_STATUS64, status)
            struct.pack_into("Q", status, SIZE_LIMIT_AT, 512)
            fcntl.ioctl(device, LOOP_SET_STATUS64, status)
        transcript(f"{self.image.stem} is pulled out")

    @contextmanager
    def hung(self):
        """A FUSE driver is stopped, so that every call blocks. Another file system is frozen, which blocks writes."""
        if self.kind in ("exfat", "ntfs"):
            driver = int(run("pgrep", "--full", f" {self.device} {self.point}"))
            stop, resume = (lambda: os.kill(driver, signal.SIGSTOP)), (lambda: os.kill(driver, signal.SIGCONT))
        else:
            stop, resume = (lambda: run("fsfreeze", "--freeze", self.path)), (lambda: run("fsfreeze", "--unfreeze", self.path))
        stop()
        transcript(f"{self.image.stem} hangs")
        try:
            yield
        finally:
            resume()
            transcript(f"{self.image.stem} responds again")

    @property
    def path(self):
        """Its root, for the test."""
        return Path(f"/proc/{self.machine.namespaces.process.pid}/root{self.point}")

    @property
    def packs(self):
        return sorted(self.path.glob("quloud-store/??/*"))
