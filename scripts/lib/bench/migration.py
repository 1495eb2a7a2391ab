"""Migration: what ten nearly identical snapshots of restic and Borg take to store, and Quloud's memory meanwhile."""

import argparse
import os
import random
import subprocess
import time

from machine import Failure, Sandbox, read
from tables import Result
from views import Network, fill

SNAPSHOTS, SMALL_FILES, LARGE_FILES, LARGE_BYTES = 10, 5_000, 8, 16 << 20
RATIO_MAX, MEBIBYTES_MAX = 1.2, 200.0


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    results = []
    for program in "restic", "borg":
        with Sandbox(options.folder) as sandbox:
            network = Network(sandbox, options)
            network.settings |= {
                "RESTIC_PASSWORD": "bench", "RESTIC_CACHE_DIR": sandbox.path("cache"),
                "BORG_PASSPHRASE": "bench", "BORG_BASE_DIR": sandbox.path("cache"),
            }
            network.begin()
            make_repository(network, program)
            results += migrate(network, program)
    return results


def make_repository(network: Network, program: str) -> None:
    source, repository = network.sandbox.path("source"), network.sandbox.path("repository")
    fill(source, max(1, int(SMALL_FILES * network.options.scale)), 8192)
    draw = random.Random("quloud migration")
    for number in range(LARGE_FILES):
        with open(os.path.join(source, f"large-{number}"), "wb") as file:
            file.write(draw.randbytes(int(LARGE_BYTES * network.options.scale)))

    def run(*words: str) -> None:
        subprocess.run([program, *words], env=network.environment, cwd=network.sandbox.path(), check=True, capture_output=True)

    run(*(["-r", repository, "init"] if program == "restic" else ["init", "-e", "repokey", repository]))
    for number in range(SNAPSHOTS):
        with open(os.path.join(source, "folder-00000", f"file-{number:07}.txt"), "ab") as file:
            file.write(b"changed")
        with open(os.path.join(source, "large-0"), "ab") as file:
            file.write(draw.randbytes(10_000))
        run(*(["-r", repository, "backup"] if program == "restic" else ["create", f"{repository}::{number}"]), "source")


def peak_of(process: "subprocess.Popen[bytes]") -> int:
    """Its own peak in KiB. What the kernel reports at its end would include the other program."""
    peak = 0
    while process.poll() is None:
        lines = read(f"/proc/{process.pid}/status").splitlines()
        peak = max([peak, *(int(line.split()[1]) for line in lines if line.startswith("VmHWM"))])
        time.sleep(0.1)
    return peak


def migrate(network: Network, program: str) -> list[Result]:
    owner = next(child for child in network.daemons if child.name == "owner")
    command = [*network.quloud("migrate", "owner"), program, network.sandbox.path("repository"), "--set", "old", "-q"]
    began = time.monotonic()
    with subprocess.Popen(command, env=network.environment) as process:
        mebibytes = peak_of(process) / 1024 + owner.memory("VmHWM") / (1 << 20)
    if process.returncode != 0:
        raise Failure(f"quloud migrate {program} ended with {process.returncode}")
    title = f"{SNAPSHOTS} snapshots of {program}, {time.monotonic() - began:.0f} s"
    stored = network.value(network.owner("status"), "sealedBytes")
    one = sum(os.path.getsize(os.path.join(folder, name))
              for folder, _, names in os.walk(network.sandbox.path("source")) for name in names)
    return [(f"{title}: stored, beside the files of one", stored / one, RATIO_MAX, False),
            (f"{title}: MiB in node and command together", mebibytes, MEBIBYTES_MAX, False)]
