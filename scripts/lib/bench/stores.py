"""Own stores: one disk relative to restic and Borg with one local repository each, and a local S3 server relative to that disk.

The server shares the machine's cores. Garage syncs every write, as the store on disk does; SeaweedFS does not.
"""

import argparse
import os
import statistics
from contextlib import ExitStack
from pathlib import Path

import corpora
from borg import Borg
from contender import Contender
from machine import Failure, Sandbox, Step
from modules import load
from own_store import OwnBucket, OwnDisk
from restic import Restic
from tables import Result

s3 = load("s3_servers")
STEPS = "backup", "restore"
DISK, RESTIC, BORG = "disk", "restic", "Borg"
LOCAL: dict[str, type[Contender]] = {DISK: OwnDisk, RESTIC: Restic, BORG: Borg}
RATIO_MIN, BUCKET_RATIO_MIN, MEMORY_MAX = 1.2, 0.7, 160
Round = dict[str, dict[str, Step]]


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    if "QULOUD_TEST_S3" not in os.environ:
        raise Failure("Garage and SeaweedFS are not installed; they need micromamba")
    for local in LOCAL.values():
        if reason := local.missing(options):
            raise Failure(reason)
    with Sandbox(options.folder) as sandbox, ExitStack() as servers:
        corpus = corpora.make("A", sandbox.path("corpus"), options)
        endpoints = dict.fromkeys(LOCAL, "")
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
        results.append((f"{step}, own disk, relative to Borg", ratio(rounds, step, DISK, BORG), None, True))
        for peer in RESTIC, BORG:
            effort = statistics.median(one[DISK][step].cpu / one[peer][step].cpu for one in rounds)
            results.append((f"{step}, own disk, processor time relative to {peer}", effort, None, False))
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
        contender = OwnBucket(sandbox, options, endpoint) if endpoint else LOCAL[name](sandbox, options)
        contender.begin()
        return {step: contender.run(step, corpus) for step in STEPS}
