"""Own stores: one disk relative to restic with one local repository, and a local S3 server relative to that disk.

The server shares the machine's cores. Garage syncs every write, as the store on disk does; SeaweedFS does not.
"""

import argparse
import os
import statistics
from contextlib import ExitStack
from pathlib import Path

import corpora
from contender import Contender
from machine import Failure, Sandbox, Step
from modules import load
from quloud import Quloud
from restic import Restic
from tables import Result

s3 = load("s3_servers")
STEPS = "backup", "restore"
DISK, RESTIC = "disk", "restic"
RATIO_MIN, BUCKET_RATIO_MIN, MEMORY_MAX = 1.2, 0.7, 160
Round = dict[str, dict[str, Step]]


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    if "QULOUD_TEST_S3" not in os.environ:
        raise Failure("Garage and SeaweedFS are not installed; they need micromamba")
    with Sandbox(options.folder) as sandbox, ExitStack() as servers:
        corpus = corpora.make("A", sandbox.path("corpus"), options)
        endpoints = {DISK: "", RESTIC: ""}
        for name, kind in s3.SERVERS.items():
            server = kind(Path(sandbox.path(name)))
            server.start()
            servers.callback(server.stop)
            endpoints[name] = server.endpoint
        rounds = [{name: steps(options, corpus, name, endpoint) for name, endpoint in endpoints.items()}
                  for _ in range(options.runs)]
    results: list[Result] = []
    for step in STEPS:
        results.append((f"{step}, own disk, relative to restic", ratio(rounds, step, DISK, RESTIC), RATIO_MIN, True))
        results += [(f"{step}, {name}, relative to the disk", ratio(rounds, step, name, DISK), BUCKET_RATIO_MIN, True)
                    for name in s3.SERVERS]
        for name in (DISK, *s3.SERVERS):
            peak = max(one[name][step].peaks["owner"] for one in rounds) / 2**20
            results.append((f"{step}, {name}, the daemon's memory in MiB", peak, MEMORY_MAX if name == DISK else None, False))
    return results


def ratio(rounds: list[Round], step: str, name: str, other: str) -> float:
    return float(statistics.median(one[other][step].seconds / one[name][step].seconds for one in rounds))


def steps(options: argparse.Namespace, corpus: corpora.Corpus, name: str, endpoint: str) -> dict[str, Step]:
    """On fresh storage. What is restored is compared with the original."""
    with Sandbox(options.folder) as sandbox:
        contender: Contender = Restic(sandbox, options) if name == RESTIC else Alone(sandbox, options, endpoint)
        contender.begin()
        return {step: contender.run(step, corpus) for step in STEPS}


class Alone(Quloud):
    """A daemon with one own store, and no network."""

    def __init__(self, sandbox: Sandbox, options: argparse.Namespace, endpoint: str) -> None:
        super().__init__(sandbox, options)
        self.endpoint = endpoint
        self.holders = []
        # The audit of new copies would run beside the restore.
        self.settings = {"QULOUD_AUDIT_AUTOMATIC": "false", "QULOUD_PAGE_ENABLED": "false"}

    def begin(self) -> None:
        self.prepare()
        self.create("owner", "init")
        folder, credentials = Path(self.sandbox.path("store")), Path(self.sandbox.path("credentials"))
        folder.mkdir()
        credentials.write_text(s3.CREDENTIALS)
        bucket = [f"s3://{s3.BUCKET}/{folder.parent.name}", "--endpoint", self.endpoint, "--region", s3.REGION,
                  "--credentials", str(credentials)]
        self.call("owner", "stores", "add", "own", *(bucket if self.endpoint else [str(folder)]))
        self.daemons = [self.start("owner")]
        self.daemons[0].wait_for("own_store.attached")

    def stores(self) -> list[str]:
        return [self.sandbox.path("store")]
