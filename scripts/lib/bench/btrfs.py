"""btrfs: the space that a holder takes there after two of three photos are pruned, relative to what it counts."""

import argparse
import contextlib
import json
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

from machine import Failure, Sandbox, wait_until
from quloud import Quloud
from tables import Result

PHOTOS, PHOTOS_MIN, PHOTO_BYTES, RATIO_MAX = 105, 30, 3_000_000, 1.3
IMAGE_BYTES = 2 << 30
# A holder empties its trash every ten minutes.
SWEEP_SECONDS = 1500


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    with Sandbox(options.folder) as outer, mounted(outer) as disk, Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options, disk)
        network.begin()
        empty = used_bytes(disk)
        network.back_up_and_prune(max(PHOTOS_MIN, int(PHOTOS * options.scale)))
        counted = network.await_sweep()
        used = used_bytes(disk) - empty
    print(f"  the holder counts {counted / 2**20:.0f} MiB, and df shows {used / 2**20:.0f}", file=sys.stderr)
    return [("space used on btrfs, relative to what the holder counts", used / counted, RATIO_MAX, False)]


@contextlib.contextmanager
def mounted(sandbox: Sandbox) -> Iterator[Path]:
    image, disk = Path(sandbox.path("image")), Path(sandbox.path("disk"))
    disk.mkdir()
    with image.open("wb") as file:
        file.truncate(IMAGE_BYTES)
    for command in ["mkfs.btrfs", "--quiet", str(image)], ["mount", "-o", "loop", str(image), str(disk)]:
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failure(f"btrfs needs root, loop devices and a kernel with btrfs: {done.stderr.strip()}")
    try:
        yield disk
    finally:
        subprocess.run(["umount", disk], check=True)


def used_bytes(disk: Path) -> int:
    """Freed extents show only after the transaction has ended."""
    subprocess.run(["btrfs", "--quiet", "filesystem", "sync", disk], check=True)
    return shutil.disk_usage(disk).used


class Network(Quloud):
    """An owner, and one holder that deletes at its next sweep what is pruned."""

    def __init__(self, sandbox: Sandbox, options: argparse.Namespace, disk: Path) -> None:
        super().__init__(sandbox, options)
        self.blobs = disk / "blobs"
        self.before = 0
        self.settings = {"QULOUD_OWNER_DELETION_LOCK": "0s", "QULOUD_HOLDER_TRASH": "0s",
                         "QULOUD_NODE_DAILY_HOUR": time.strftime("%H:%M", time.gmtime())}

    def environment_of(self, node: str) -> dict[str, str]:
        own = {"QULOUD_HOLDER_BLOB_DIR": str(self.blobs)} if node == "holder" else {}
        return {**super().environment_of(node), **own}

    def begin(self) -> None:
        self.blobs.mkdir()
        self.prepare()
        self.found()
        self.node("holder", "--no-owner")
        self.node("owner", "--no-holder", "--quorum", "1")
        self.daemons += [self.start("holder"), self.start("owner")]
        for child in self.daemons[-2:]:
            child.wait_for("node started")

    def back_up_and_prune(self, count: int) -> None:
        folder = Path(self.sandbox.path("photos"))
        folder.mkdir()
        photos = [folder / f"{number:04}.jpg" for number in range(count)]
        for photo in photos:
            photo.write_bytes(os.urandom(PHOTO_BYTES))
        self.call("owner", "backup", str(folder))
        self.before = self.stored_bytes()
        for photo in set(photos) - set(photos[::3]):
            photo.unlink()
        # It warns that most files are gone.
        subprocess.run([*self.quloud("backup", "owner"), folder], env=self.environment, capture_output=True, check=False)
        self.call("owner", "accept", str(folder))
        self.call("owner", "forget", "--keep-last", "1")
        self.call("owner", "prune")

    def await_sweep(self) -> int:
        """Returns the bytes that the holder counts afterwards."""
        holder = next(child for child in self.daemons if child.name == "holder")
        holder.wait_for("released or expired chunk", SWEEP_SECONDS)
        wait_until(lambda: self.stored_bytes() < self.before / 2, 60, "the holder keeps the pruned photos")
        return self.stored_bytes()

    def stored_bytes(self) -> int:
        return int(json.loads(self.call("holder", "status", "--json"))["holder"]["storedBytes"])
