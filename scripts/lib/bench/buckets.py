"""Buckets: backup and restore with a holder on a local S3 server, relative to the same holder on disk.

The server shares the machine's cores. Garage syncs every write, as the holder does on disk; SeaweedFS does not.
"""

import argparse
import os
import statistics
from contextlib import ExitStack
from pathlib import Path

import corpora
from machine import Failure, Sandbox
from modules import load
from quloud import Quloud
from tables import Result

s3 = load("s3_servers")
SIZE, ROUNDS_MAX, RATIO_MIN = 256 << 20, 3, 0.6
STEPS = "backup", "restore"
DISK = "disk"


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    if "QULOUD_TEST_S3" not in os.environ:
        raise Failure("Garage and SeaweedFS are not installed; they need micromamba")
    with Sandbox(options.folder) as sandbox, ExitStack() as servers:
        corpus = corpora.one_file(sandbox.path("corpus"), int(SIZE * options.scale))
        endpoints = {DISK: ""}
        for name, kind in s3.SERVERS.items():
            server = kind(Path(sandbox.path(name)))
            server.start()
            servers.callback(server.stop)
            endpoints[name] = server.endpoint
        rounds = [{name: rates(options, corpus, endpoint) for name, endpoint in endpoints.items()}
                  for _ in range(min(options.runs, ROUNDS_MAX))]
    results: list[Result] = []
    for step in STEPS:
        results.append((f"{step}, one holder on disk, MB/s", statistics.median(one[DISK][step] for one in rounds),
                        None, True))
        for name in s3.SERVERS:
            ratio = statistics.median(one[name][step] / one[DISK][step] for one in rounds)
            results.append((f"{step}, one holder on {name}, relative to disk", ratio, RATIO_MIN, True))
    return results


def rates(options: argparse.Namespace, corpus: corpora.Corpus, endpoint: str) -> dict[str, float]:
    """MB/s of each step, in a new network. The restored file is compared with the original."""
    with Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options, endpoint)
        network.begin()
        found = {step: corpus.bytes / 1e6 / network.run(step, corpus).seconds for step in STEPS}
        if Path(sandbox.path("holder", "data", "blobs")).exists() == bool(endpoint):
            raise Failure("the holder did not use the store that was to be measured")
        return found


class Network(Quloud):
    """One holder with the only copy, so that every byte goes through its store."""

    def __init__(self, sandbox: Sandbox, options: argparse.Namespace, endpoint: str) -> None:
        super().__init__(sandbox, options)
        self.holders = ["holder"]
        credentials = Path(sandbox.path("credentials"))
        credentials.touch(0o600)
        credentials.write_text(s3.CREDENTIALS)
        self.settings = {"QULOUD_OWNER_QUORUM": "1"}
        if endpoint:
            self.settings |= {
                "QULOUD_HOLDER_STORE": f"s3://{s3.BUCKET}/{credentials.parent.name}",
                "QULOUD_HOLDER_S3_ENDPOINT": endpoint, "QULOUD_HOLDER_S3_REGION": s3.REGION,
                "QULOUD_HOLDER_S3_CREDENTIALS_FILE": str(credentials)}
