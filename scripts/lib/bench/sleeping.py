"""Sleeping: the system calls with which idle daemons touch their disks with backups, outside the daily hour.

Timers cannot be sped up, so a span shorter than an hour is scaled up, and misses work that comes once an hour.
"""

import argparse
import contextlib
import json
import os
import signal
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path

from machine import Failure, Sandbox, free_port, read, wait_until
from quloud import Quloud
from tables import Result

NODES = "owner", "holder"
# What is watched, by the folder below `disks` that has it.
DISKS = {"blobs": "a holder's blob folder", "strangers": "its folder for strangers", "usb": "an own disk, in a rotation of two"}
# A node goes on looking for up to two minutes after a use, and its first hourly work begins within three.
SETTLING_SECONDS, ASKING_SECONDS = 330, 30
SHOWN_CALLS = 5


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    if not options.idle_minutes:
        raise Failure("sleeping needs --idle-minutes above 0")
    with Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options)
        network.begin()
        network.work()
        network.stay_idle(SETTLING_SECONDS)
        with network.tracing() as idle:
            network.stay_idle(options.idle_minutes * 60)
        # A trace that sees nothing would give the best figure.
        with network.tracing() as busy:
            network.call("owner", "audit")
        if not busy["blobs"] or not busy["usb"]:
            raise Failure("the trace does not show the reads of an audit")
    for calls in idle.values():
        for call in calls[:SHOWN_CALLS]:
            print(f"  {call}", file=sys.stderr)
    span = "an hour" if options.idle_minutes == 60 else f"an hour, scaled from {options.idle_minutes} minutes"
    print(f"System calls in {span}, with status, web UI and metrics asked every {ASKING_SECONDS} s:")
    return [(title, len(idle[name]) * 60 / options.idle_minutes, 0, False) for name, title in DISKS.items()]


class Network(Quloud):
    """An owner with two disks, and a holder. Their data directories are elsewhere."""

    def __init__(self, sandbox: Sandbox, options: argparse.Namespace) -> None:
        super().__init__(sandbox, options)
        self.disks = Path(sandbox.path("disks")).resolve()
        self.ports = {node: free_port() for node in NODES}
        self.settings = {"QULOUD_NODE_DAILY_HOUR": time.strftime("%H:%M", time.gmtime(time.time() + 12 * 3600))}

    def environment_of(self, node: str) -> dict[str, str]:
        own = {"QULOUD_PAGE_ENABLED": "true", "QULOUD_PAGE_LISTEN": f"127.0.0.1:{self.ports[node]}"} if node in NODES else {}
        if node == "holder":
            own |= {"QULOUD_HOLDER_BLOB_DIR": f"{self.disks}/blobs", "QULOUD_STRANGERS_CAPACITY": "1 GiB",
                    "QULOUD_STRANGERS_BLOB_DIR": f"{self.disks}/strangers"}
        return {**super().environment_of(node), **own}

    def begin(self) -> None:
        for name in DISKS:
            (self.disks / name).mkdir(parents=True)
        self.prepare()
        self.found()
        self.node("holder", "--no-owner")
        self.node("owner", "--no-holder", "--quorum", "1")
        self.add_rotation()
        self.daemons += [self.start(node) for node in NODES]
        for child in self.daemons[-2:]:
            child.wait_for("node started")

    def add_rotation(self) -> None:
        """Two disks share a place, and one of them is away."""
        place, spare = self.disks / "usb", self.disks / "spare"
        spare.mkdir()
        self.call("owner", "stores", "add", "odd", str(place))
        self.call("owner", "stores", "add", "even", str(spare))
        place.rename(self.disks / "away")
        spare.rename(place)
        self.call("owner", "stores", "add", "even", str(place))

    def work(self) -> None:
        """Does what a new node would otherwise do by itself in its first hour."""
        photos = Path(self.sandbox.path("photos"))
        photos.mkdir()
        (photos / "photo").write_bytes(os.urandom(3_000_000))
        self.call("owner", "sets", "add", "photos", str(photos), "--schedule", "manual")
        for command in ["backup", "photos"], ["audit"], ["drill"], ["drill", "--recovery"]:
            self.call("owner", *command)

    def stay_idle(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for node in NODES:
                self.ask(node)
            time.sleep(max(0, min(ASKING_SECONDS, end - time.monotonic())))

    def ask(self, node: str) -> None:
        done = subprocess.run([*self.quloud("status", node), "--json"], env=self.environment_of(node), capture_output=True,
                              check=False)
        if not done.stdout or not json.loads(done.stdout)["isRunning"]:
            raise Failure(f"the {node} has stopped")
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for route in "api/v1/overview", "metrics":
            with direct.open(f"http://127.0.0.1:{self.ports[node]}/{route}", timeout=60) as response:
                response.read()

    @contextlib.contextmanager
    def tracing(self) -> Iterator[dict[str, list[str]]]:
        """Afterwards, the dictionary has the calls that named each folder, by path or by descriptor."""
        trace = self.sandbox.path("trace")
        pids = [f"--attach={child.pid}" for child in self.daemons if child.name in NODES]
        tracer = self.sandbox.daemon("strace", ["strace", "--follow-forks", "--decode-fds=path", "--string-limit=0",
                                                "--trace=%file,%desc", f"--output={trace}", *pids])
        wait_until(lambda: all(f"{pid.partition('=')[2]} attached" in read(tracer.log) for pid in pids), 30,
                   "strace cannot attach to the daemons")
        calls: dict[str, list[str]] = {}
        yield calls
        if not tracer.is_running():
            raise Failure(f"strace has stopped: {read(tracer.log)[-300:]}")
        tracer.process.send_signal(signal.SIGINT)
        tracer.process.wait()
        lines = [line for line in read(trace).splitlines() if "resumed>" not in line]
        calls.update({name: [line for line in lines if f"{self.disks}/{name}" in line] for name in DISKS})
