"""A modelled hard disk with ext4, which counts what a real one would have to do. It needs root."""

import dataclasses
import os
import subprocess
import sys
from pathlib import Path

from machine import Failure, Sandbox, wait_until

SEEKS_PER_SECOND = 100
BYTES_PER_SECOND = 150e6
SECTOR_BYTES = 512


@dataclasses.dataclass(frozen=True)
class DiskWork:
    seeks: int
    flushes: int
    read: int
    written: int

    def __sub__(self, earlier: "DiskWork") -> "DiskWork":
        return DiskWork(*(now - before for now, before in zip(dataclasses.astuple(self), dataclasses.astuple(earlier))))

    @property
    def seconds(self) -> float:
        return self.seeks / SEEKS_PER_SECOND + (self.read + self.written) / BYTES_PER_SECOND


def run(*command: str) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failure(f"{command[0]}: {done.stderr.strip()}")
    return done.stdout.strip()


class HardDisk:
    """Mounted at `folder` until it is closed."""

    def __init__(self, sandbox: Sandbox, folder: str) -> None:
        self.folder = folder
        self._counter = Path(f"{folder}.seeks")
        image, served = f"{folder}.image", f"{folder}.fuse"
        os.makedirs(folder)
        os.makedirs(served)
        self._counter.write_bytes(bytes(8))
        run("truncate", "--size=64G", image)
        run("mkfs.ext4", "-q", "-J", "size=128", image)
        self._server = sandbox.daemon(
            os.path.basename(served), [self._model(sandbox), image, str(self._counter), served])
        wait_until(lambda: os.path.ismount(served), 30, "the disk model does not start")
        self._device = run("losetup", "--find", "--show", f"{served}/disk")
        self._mount()

    @staticmethod
    def _model(sandbox: Sandbox) -> str:
        program: str = sandbox.path("disk_model")
        if not os.path.exists(program):
            flags = run("pkg-config", "--cflags", "--libs", "fuse3").split()
            run("cc", "-O2", "-o", program, str(Path(__file__).with_name("disk_model.c")), *flags)
        return program

    def _mount(self) -> None:
        # Without these, a new file system keeps the disk busy by itself.
        run("mount", "-o", "noinit_itable,no_prefetch_block_bitmaps", self._device, self.folder)

    def forget_cache(self) -> None:
        """As after a start of the machine. Nothing may have the disk open."""
        run("umount", self.folder)
        run("blockdev", "--flushbufs", self._device)
        self._mount()

    def work(self) -> DiskWork:
        """All that it has done so far."""
        fields = [int(field) for field in Path(f"/sys/block/{os.path.basename(self._device)}/stat").read_text().split()]
        seeks = int.from_bytes(self._counter.read_bytes(), sys.byteorder)
        return DiskWork(seeks, flushes=fields[15], read=fields[2] * SECTOR_BYTES, written=fields[6] * SECTOR_BYTES)

    def close(self) -> None:
        run("umount", "--lazy", self.folder)
        run("losetup", "--detach", self._device)
        self._server.stop()
