"""Proofs: how fast a holder on one core proves all that it keeps, beside reading the same files."""

import glob
import os
import shutil
import statistics
import time

import corpora
from machine import Failure, Sandbox
from quloud import Quloud

# Enough chunks for the holder to take stock.
BYTES = 2_000_000_000


def measure(options):
    """What was measured, each with what it has to reach."""
    with Sandbox(options.folder) as sandbox:
        network = ProvingNetwork(sandbox, options)
        network.begin()
        corpus = corpora.one_file(sandbox.path("source"), BYTES)
        network.backup(corpus)
        shutil.rmtree(corpus.folder)
        network.keep_to_one_core()
        rounds = [(network.read(), network.prove()) for _ in range(options.runs)]
    speeds = [f"{BYTES / statistics.median(seconds) / 1e9:.2f}" for seconds in zip(*rounds)]
    ratios = [read / proved for read, proved in rounds]
    title = f"proving ({speeds[1]} GB/s) beside reading ({speeds[0]}), {min(ratios):.2f}–{max(ratios):.2f}"
    return [(title, statistics.median(ratios), 0.7, True)]


class ProvingNetwork(Quloud):
    holders = ["holder"]
    settings = {"QULOUD_OWNER_QUORUM": "1"}

    def keep_to_one_core(self):
        holder = next(child for child in self.daemons if child.name in self.holders)
        for thread in os.listdir(f"/proc/{holder.pid}/task"):
            try:
                os.sched_setaffinity(int(thread), {min(os.sched_getaffinity(0))})
            except ProcessLookupError:
                pass

    def cold_blobs(self):
        """Their paths; none of them is in the page cache any more."""
        blobs = sorted(glob.glob(os.path.join(self.stores()[0], "blobs", "??", "*")))
        for blob in blobs:
            with open(blob, "rb", buffering=0) as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return blobs

    def read(self):
        """Seconds for one file after the other. Like the holder it leaves nothing in the cache."""
        blobs, buffer = self.cold_blobs(), bytearray(2 << 20)
        began = time.monotonic()
        for blob in blobs:
            with open(blob, "rb", buffering=0) as file:
                while file.readinto(buffer):
                    pass
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return time.monotonic() - began

    def prove(self):
        """Seconds of all of `quloud audit`."""
        self.cold_blobs()
        done = self.audit(None)
        if self.value(done, "provenBytes") < BYTES:
            raise Failure("the audit did not prove everything")
        return done.seconds
