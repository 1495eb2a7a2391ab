"""Removable disks: images on loop devices, which move between machines."""

import fcntl
import os
import shutil
import signal
import struct
import subprocess
from contextlib import contextmanager
from pathlib import Path

from story import Skipped, eventually, transcript

MAKE = {"ext4": "mkfs.ext4 -q", "btrfs": "mkfs.btrfs -q", "exfat": "mkfs.exfat", "ntfs": "mkfs.ntfs -FQ"}
# As the guide mounts them.
MOUNT = {"ext4": "mount -o {mode}", "btrfs": "mount -o {mode}",
         "exfat": "mount.exfat-fuse -o {mode},allow_other,uid=$(id -u quloud),umask=077",
         "ntfs": "ntfs-3g -o {mode},uid=$(id -u quloud),umask=077"}
LOOP_SET_STATUS64, LOOP_GET_STATUS64, SIZE_LIMIT_AT = 0x4C04, 0x4C05, 32


def run(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()


class Disk:
    def __init__(self, internet, name, kind="ext4", megabytes=600, like=None):
        """`like` is a disk to clone."""
        if not Path("/dev/loop-control").exists() or not shutil.which(MAKE[kind].split()[0]):
            raise Skipped(f"this machine cannot make a disk with {kind}")
        self.image, self.kind, self.machine = internet.folder / f"{name}.img", kind, None
        internet.disks.append(self)
        if like:
            run("cp", "--sparse=always", like.image, self.image)
        else:
            run("truncate", "-s", f"{megabytes}M", self.image)
            run(*MAKE[kind].split(), self.image)

    def plug(self, machine, point="/mnt/usb", mode="rw"):
        self.machine, self.point = machine, point
        self.device = run("losetup", "--find", "--show", *(["--read-only"] if mode == "ro" else []), self.image)
        try:
            machine.namespaces.shell(f"mkdir -p {point}; {MOUNT[self.kind].format(mode=mode)} {self.device} {point}")
        finally:
            # It lasts until it is unmounted, also if the story is killed.
            run("losetup", "--detach", self.device)
        transcript(f"{self.image.stem} is mounted on {machine.name}:{point}")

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
            self.unplug()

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
