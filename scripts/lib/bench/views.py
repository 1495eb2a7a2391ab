"""Views: what `dump` costs beside a restore of the same files, and the memory of `diff` and `find` at a million files."""

import argparse
import os
import random
import shutil
import statistics
import subprocess

from machine import Failure, Sandbox, Step
from quloud import Quloud
from tables import Result

SMALL_FILES, MANY_FILES = 10_000, 1_000_000
RATIO_MAX, MEBIBYTES_MAX = 1.5, 160


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    with Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options)
        network.begin()
        return [*dump_beside_restore(network), *memory_of_listings(network)]


class Network(Quloud):
    def __init__(self, sandbox: Sandbox, options: argparse.Namespace) -> None:
        super().__init__(sandbox, options)
        self.holders = ["holder"]
        self.settings = {"QULOUD_OWNER_QUORUM": "1", "QULOUD_AUDIT_AUTOMATIC": "false"}

    def run(self, command: str, *arguments: str) -> Step:
        """Measures a command on a freshly started owner, which has nothing cached. Leaves the output in a file."""
        owner = next(child for child in self.daemons if child.name == "owner")
        owner.stop()
        self.daemons.remove(owner)
        self.daemons.append(self.start("owner"))
        self.daemons[-1].wait_for("node started")
        # The output is too large to keep in a `Step`.
        redirect = ["sh", "-c", 'exec "$@" >"$0"', self.sandbox.path("result")]
        step: Step = self.sandbox.step(
            [*redirect, *self.quloud(command, "owner"), *arguments], self.daemons, None, self.environment)
        return step

    def snapshot(self, folder: str) -> str:
        """Backs up a folder and returns the snapshot's id."""
        return str(self.value(self.owner("backup", folder), "snapshot"))


def fill(folder: str, count: int, size_max: int) -> None:
    draw = random.Random("quloud views")
    for number in range(count):
        directory = os.path.join(folder, f"folder-{number // 200:05}")
        if number % 200 == 0:
            os.makedirs(directory)
        with open(os.path.join(directory, f"file-{number:07}.txt"), "wb") as file:
            file.write(draw.randbytes(draw.randint(0, size_max)))


def count_lines(command: list[str]) -> int:
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        return sum(1 for _ in process.stdout or [])


def dump_beside_restore(network: Network) -> list[Result]:
    source, count = network.sandbox.path("small"), max(1, int(SMALL_FILES * network.options.scale))
    fill(source, count, 8192)
    snapshot = network.snapshot(source)
    rounds = []
    for number in range(network.options.runs):
        restore = network.run("restore", snapshot, "--to", network.sandbox.path(f"restored-{number}"))
        rounds.append((network.run("dump", snapshot, source), restore))
        if count_lines(["tar", "-tf", network.sandbox.path("result"), "--wildcards", "*.txt"]) != count:
            raise Failure("the archive does not have every file")
    processor = statistics.median(dump.cpu / restore.cpu for dump, restore in rounds)
    elapsed = statistics.median(dump.seconds / restore.seconds for dump, restore in rounds)
    return [(f"dump beside restore, {count:,} small files: processor time", processor, RATIO_MAX, False),
            (f"dump beside restore, {count:,} small files: elapsed time", elapsed, RATIO_MAX, False)]


def memory_of_listings(network: Network) -> list[Result]:
    source, count = network.sandbox.path("many"), max(1, int(MANY_FILES * network.options.scale))
    fill(os.path.join(source, "before"), count, 0)
    first = network.snapshot(source)
    # Every file is then both removed and added, and the manifests share nothing.
    os.rename(os.path.join(source, "before"), os.path.join(source, "after"))
    second = network.snapshot(source)
    shutil.rmtree(source)
    results: list[Result] = []
    for command, arguments in [("diff", [first, second]), ("find", ["*.txt"])]:
        for style in [[], ["--json"]]:
            step = network.run(command, *arguments, *style)
            if count_lines(["cat", network.sandbox.path("result")]) < 2 * count:
                raise Failure(f"{command} did not list every file")
            title = f"{' '.join([command, *style])}, {count:,} files, {step.seconds:.1f} s: MiB in the"
            results += [(f"{title} {name}", step.peaks[process] / (1 << 20), float(MEBIBYTES_MAX), False)
                        for name, process in [("node", "owner"), ("command", "command")]]
    return results
