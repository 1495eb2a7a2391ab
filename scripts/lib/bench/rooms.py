"""Rooms and tables: the single steps, the check of a large count, and a query over many rows."""

import argparse
import contextlib
import json
import os
import random
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path

from machine import Daemon, Failure, Sandbox
from quloud import Quloud

BALLOTS, ROWS, CATEGORIES = 1_000, 100_000, 16
MIB = 1 << 20
# A title, a value, its limit, and whether that is a lower one.
Figure = tuple[str, float, int | None, bool]


def measure(options: argparse.Namespace) -> list[Figure]:
    engine = os.environ["QULOUD_TEST_BFV"]
    with Sandbox(options.folder) as sandbox:
        return [*count(sandbox, options, engine), *query(sandbox, options, engine)]


def count(sandbox: Sandbox, options: argparse.Namespace, engine: str) -> Iterator[Figure]:
    ballots, proof = max(4, int(BALLOTS * options.scale)), sandbox.path("room.proof")
    done = subprocess.run([options.quloud_bench, "--rooms", engine, proof, str(ballots)],
                          capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failure(f"quloud-bench --rooms: {done.stderr.strip()[-500:]}")
    for title, value in json.loads(done.stdout).items():
        yield title, value, None, False
    core = str(min(os.sched_getaffinity(0)))
    step = sandbox.step(["taskset", "--cpu-list", core, options.quloud, "room", "verify", proof, "--json"])
    counts = [[option["count"] for option in one["options"]] for one in json.loads(step.output)["questions"]]
    # The ballots choose the first four options in turn.
    if counts != [[len(range(option, ballots, 4)) for option in range(4)] + [0]] * 10:
        raise Failure(f"quloud room verify has the wrong totals: {counts}")
    yield f"seconds to verify {ballots:,} ballots of 10 questions, one core", step.seconds, 120, False
    yield "MB of that proof, with profiles of 8 values", os.path.getsize(proof) / 1e6, None, False
    yield "MiB of memory to verify it", step.peaks["command"] / MIB, None, False


def query(sandbox: Sandbox, options: argparse.Namespace, engine: str) -> Iterator[Figure]:
    chance = random.Random(1)
    rows = [(number % CATEGORIES, chance.randrange(1 << 32))
            for number in range(max(CATEGORIES, int(ROWS * options.scale)))]
    file = Path(sandbox.path("rows.csv"))
    file.write_text("kind,cents\n" + "".join(f"k{kind},{cents}\n" for kind, cents in rows), encoding="utf-8")
    network = TableNetwork(sandbox, options)
    network.settings = {"QULOUD_BFV_FOLDER": engine, "QULOUD_TABLES_EVALUATE_FOR": "owner"}
    network.begin()
    put = network.owner("table", "put", "rows", str(file), "--category", "kind", "--amount", "cents",
                        "--at", *network.holders[:2])
    with engine_peaks(engine) as peaks:
        step = network.owner("table", "query", "rows", "--where", "kind=k0,k7,k15")
    amounts = [cents for kind, cents in rows if kind in (0, 7, 15)]
    if (step.facts["count"], step.facts["sum"]) != (len(amounts), str(sum(amounts))):
        raise Failure(f"quloud table query has the wrong result: {step.facts}")
    yield f"seconds to put {len(rows):,} rows of {CATEGORIES} categories", put.seconds, None, False
    yield "MB of that table", put.facts["bytes"] / 1e6, None, False
    yield "seconds to query it, both evaluators on this machine", step.seconds, 30, False
    yield "MiB of the largest node, broker or command in the query", max(step.peaks.values()) / MIB, 500, False
    yield "MiB of the largest engine in the query, sampled", max(peaks) / MIB, 500, False


@contextlib.contextmanager
def engine_peaks(engine: str) -> Iterator[list[int]]:
    """Engines end after each request, so their peak memory is read while they run."""
    peaks: list[int] = []
    over = threading.Event()

    def sample() -> None:
        while not over.wait(0.05):
            for process in Path("/proc").glob("[0-9]*"):
                # A process that has just ended has no memory to report.
                with contextlib.suppress(OSError, AttributeError):
                    if (process / "cmdline").read_bytes().startswith(f"{engine}/bin/python\0".encode()):
                        peaks.append(Daemon(int(process.name), "engine", None).memory("VmHWM"))

    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield peaks
    finally:
        over.set()
        thread.join()


class TableNetwork(Quloud):
    def node(self, name: str, *arguments: str) -> None:
        """An evaluator needs the owner role."""
        super().node(name, *(argument for argument in arguments if argument != "--no-owner"))
