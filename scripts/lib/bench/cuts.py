"""Cuts: how long work pauses when one of a cluster's three machines loses power."""

import argparse
import json
import shutil
import statistics
import subprocess
from pathlib import Path

import tables
from machine import Sandbox

# It shares its machines with the household suite, and needs the modules of Debian's interpreter.
ROUNDS = ["/usr/bin/python3", str(Path(__file__).resolve().parents[3] / "Tests/Household/measure_cuts.py")]
PAUSE_MAX = 20


def main(options: argparse.Namespace, machine: dict[str, object]) -> int:
    server = options.nats_server or shutil.which("nats-server") or "/usr/sbin/nats-server"
    with Sandbox(options.folder) as sandbox:
        done = subprocess.run([*ROUNDS, options.quloud, server, sandbox.folder, str(options.runs)],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    cuts = [json.loads(line) for line in done.stdout.splitlines()]
    rows = []
    for work in dict.fromkeys(cut["work"] for cut in cuts):
        pauses = [cut["pause"] for cut in cuts if cut["work"] == work]
        rows.append([work, str(len(pauses)), f"{statistics.median(pauses):.1f}", f"{max(pauses):.1f}",
                     "" if max(pauses) < PAUSE_MAX else f"over {PAUSE_MAX} s"])
    print(f"{machine['cores']} cores, {machine['cpu']}; {server}\n")
    print(tables.layout(["work", "cuts", "median pause, s", "longest pause, s", ""], rows))
    if options.json:
        Path(options.json).write_text(json.dumps({"machine": machine, "cuts": cuts}, indent=1) + "\n", encoding="utf-8")
    if done.returncode != 0:
        print(f"FAILED  {done.stderr.strip()[-3000:]}")
    return int(done.returncode != 0)
