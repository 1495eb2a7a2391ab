"""Huge: the daemon's peak memory with one file of a million segments, and with one folder of a million files.

Below full scale, both are measured at two sizes, and the line through them is extended to a million.
"""

import argparse
import filecmp
import os
import random
import time
from collections.abc import Callable
from pathlib import Path

import corpora
import nas
import rounds
from machine import Failure
from nas_network import OWNER
from tables import MIB, Result

FULL, MEMORY_MAX, MEMORY_AIM = 1_000_000, 200, 150
BLOCK, STRIDE = 4096, 4 * 4096
Fill = Callable[[Path, int], None]


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    large = max(2, corpora.scaled(FULL, options.scale))
    counts = [FULL] if large == FULL else [large // 2, large]
    results: list[Result] = []
    for shape, fill in ("one file of {:,} segments", fill_file), ("one folder of {:,} files", fill_folder):
        measured = []
        for count in counts:
            rounds.say(shape.format(count))
            measured.append(peaks(options, fill, count))
        for step, peak in measured[-1].items():
            if large == FULL:
                results.append((f"MiB, {step}, {shape.format(FULL)}", peak, MEMORY_MAX, False, MEMORY_AIM))
                continue
            results += [(f"MiB, {step}, {shape.format(count)}", one[step], None, False)
                        for count, one in zip(counts, measured, strict=True)]
            projected = nas.extended((counts[0], measured[0][step]), (large, peak), FULL)
            results.append((f"MiB, {step}, {shape.format(FULL)}, PROJECTED", projected, MEMORY_MAX, False, MEMORY_AIM))
    return results


def fill_file(folder: Path, segments: int) -> None:
    """A hole ends a segment, so a million of them take 4 GB in place of 700."""
    draw = random.Random("quloud huge")
    with (folder / "disk.img").open("wb", buffering=0) as file:
        for number in range(segments):
            os.pwrite(file.fileno(), draw.randbytes(BLOCK), number * STRIDE)


def fill_folder(folder: Path, files: int) -> None:
    draw = random.Random("quloud huge")
    for number in range(files):
        (folder / f"{draw.getrandbits(40):010x}.{number}.mail").write_bytes(draw.randbytes(100))


def peaks(options: argparse.Namespace, fill: Fill, count: int) -> dict[str, float]:
    """By step, each with a newly started daemon and three replicas."""
    with nas.network(options, pieces=False, has_disks=False) as nodes:
        source, target = Path(nodes.sandbox.path("source")), nodes.sandbox.path("restored")
        source.mkdir()
        fill(source, count)
        # A file that has only just been written is read again by the next backup.
        time.sleep(0.3)
        backup = ["backup", str(source)]
        found: dict[str, float] = {}
        for step, command in ("backup", backup), ("unchanged backup", backup), ("restore", ["restore", "latest", "--to", target]):
            if found:
                nodes.restart(OWNER)
                nodes.await_links()
            done = nodes.owner(*command)
            rounds.say(f"  {step}: {done.seconds:.1f} s")
            found[step] = done.peaks[OWNER] / MIB
        compare(source, Path(target + str(source)))
        return found


def compare(source: Path, restored: Path) -> None:
    names = sorted(os.listdir(source))
    if names != sorted(os.listdir(restored)):
        raise Failure("restored wrongly: the folder has other files")
    for name in names:
        if not filecmp.cmp(source / name, restored / name, shallow=False):
            raise Failure(f"restored wrongly: {name}")
