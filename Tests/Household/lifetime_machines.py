"""The machines of the lifetime story: they share a clock that jumps ahead, and can be upgraded."""

import os
import shutil
import struct
import time

from machine import Machine
from network import ROOT, shell
from story import transcript

DAY = 86_400


def preloading(folder):
    return {"LD_PRELOAD": f"{folder}/later.so", "LATER_FILE": f"{folder}/later"}


def mount_scratch(folder, megabytes):
    """A file system in an image. Some test machines take milliseconds to delete a file, and this story has many."""
    folder.mkdir()
    shell(f"truncate -s {megabytes}M {folder}.img; mkfs.ext4 -q -m 0 -i 8192 {folder}.img; mount -o loop {folder}.img {folder}")
    return folder


class Clock:
    """The wall clock only. Timers go by the real one."""

    def __init__(self, folder):
        self.folder, self.days = folder, 0
        folder.mkdir()
        shell(f"cc -shared -fPIC -O -o {folder}/later.so {ROOT}/Tests/Compatibility/later.c")
        (folder / "later").write_bytes(bytes(8))
        self.jumped_at = self.now

    @property
    def now(self):
        """In milliseconds, as in reports."""
        return int((time.time() + self.days * DAY) * 1000)

    def advance(self, days):
        self.days += days
        self.jumped_at = self.now
        with (self.folder / "later").open("r+b") as file:
            file.write(struct.pack("q", self.days * DAY))
        transcript(f"it is day {self.days}")


class AgeingMachine(Machine):
    """Its service and its commands go by `clock`, and its /home is in `scratch`."""

    def __init__(self, home, name, clock, scratch, program=None):
        self.scratch = scratch
        super().__init__(home, name, program)
        # As under systemd, the service sees the disks that are mounted after its start.
        self.namespaces.shell("mount --make-shared /mnt")
        # Garage holds back the body of a small response until its header is acknowledged, which takes 40 ms.
        self.namespaces.shell("ip route change local 127.0.0.1 dev lo table local proto kernel src 127.0.0.1 quickack 1")
        shutil.copytree(clock.folder, self.path("/srv/clock"), copy_function=os.link)
        self.variables = preloading("/srv/clock")

    def _make_folders(self):
        super()._make_folders()
        shell(f"mkdir {self.scratch}/{self.root.name}; mount --bind {self.scratch}/{self.root.name} {self.root}/home")

    def _command(self, line):
        *enter, script = super()._command(line)
        assignments = " ".join(f"{name}={value}" for name, value in self.variables.items())
        return [*enter, f"export {assignments}; {script}"]

    def install(self, program):
        """Replaces the package, while the service is stopped."""
        shutil.copytree(self.home.internet.package(program), self.path("/srv/package"), copy_function=os.link)
        self.namespaces.shell("umount --lazy /usr; mount -t overlay -o lowerdir=/srv/package:/usr package /usr")
