"""Ageing: what many small changes make a restore read, and what they leave behind after a prune.

One daemon backs up to an own disk. Unlike the lifetime story, these histories are unbroken, and take minutes.
"""

import argparse
import random
import re
import time

import corpora
import rounds
from contender import verify
from machine import Failure, Sandbox
from own_store import OwnDisk
from tables import Result

FILES, FILES_MIN = 10_000, 100
NIGHTS, NIGHTLY_SIZES, NIGHTLY_SHARE = 200, (200, 4_000), 0.01
CHURNS, CHURN_SIZES, CHURN_SHARE = 8, (2_000, 30_000), 0.25


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    results: list[Result] = []
    for work, sizes in (nights, NIGHTLY_SIZES), (churn, CHURN_SIZES):
        with Sandbox(options.folder) as sandbox:
            node = OwnDisk(sandbox, options)
            node.begin()
            results += work(History(node, sizes))
    return results


class History:
    """Incompressible small files, and their snapshots."""

    def __init__(self, node: OwnDisk, sizes: tuple[int, int]) -> None:
        self.node, self.folder = node, node.sandbox.path("documents")
        self.files = max(FILES_MIN, corpora.scaled(FILES, node.options.scale))
        self._sizes, self._draw = sizes, random.Random("quloud ageing")

    def change(self, share: float) -> tuple[int, int]:
        """Rewrites files at random, and backs up. Returns the bytes that were written, and those that were uploaded."""
        written = 0
        for number in self._draw.sample(range(self.files), int(share * self.files)):
            size = self._draw.randint(*self._sizes)
            corpora.write(corpora.numbered(self.folder, number), self._draw, size)
            written += size
        # A file that has only just been written is read again by the next backup.
        time.sleep(0.3)
        return written, self.node.fact("newSealedBytes", "backup", self.folder)

    def restore(self) -> tuple[int, int]:
        """Restores and compares the newest snapshot. Returns its bytes, and those that were read, even from the page cache."""
        node, target = self.node, self.node.sandbox.path("restored")
        # Without the daemon, one process does all the reading. Its shell takes over its counters when it ends.
        node.daemons.pop().stop()
        counting = ["sh", "-ec", '"$@" >/dev/null; cat /proc/$$/io', "sh"]
        command = [*counting, *node.quloud("restore", "owner"), "latest", "--to", target]
        counters = dict(re.findall(r"(\w+): (\d+)", node.sandbox.step(command, environment=node.environment).output))
        corpus = corpora.describe("documents", self.folder)
        verify(target, corpus.contents)
        return corpus.bytes, int(counters["rchar"])


def nights(history: History) -> list[Result]:
    rounds.say(f"{NIGHTS} snapshots of {history.files:,} files")
    history.change(1)
    for _ in range(NIGHTS - 1):
        history.change(NIGHTLY_SHARE)
    live, read = history.restore()
    return [(f"bytes read per byte restored, newest of {NIGHTS} snapshots", read / live, 3, False, 2)]


def churn(history: History) -> list[Result]:
    rounds.say(f"a quarter of {history.files:,} files rewritten {CHURNS} times")
    history.change(1)
    written, uploaded = zip(*(history.change(CHURN_SHARE) for _ in range(CHURNS)), strict=True)
    # Such a turnover is unusual at first, so the node holds the first snapshots.
    history.node.call("owner", "accept", history.folder)
    history.node.call("owner", "forget", "--keep-last", "1", "--prune")
    if len(history.node.call("owner", "snapshots", "--json").splitlines()) != 1:
        raise Failure("more than the last snapshot is left")
    # The disk itself keeps what was pruned for the days of the deletion lock and the trash.
    kept = history.node.fact("sealedBytes", "stores")
    live, _ = history.restore()
    return [("bytes kept per live byte, after the churn and a prune", kept / live, 2, False, 1.5),
            ("upload per changed byte in the churn", sum(uploaded) / sum(written), 1.5, False)]
