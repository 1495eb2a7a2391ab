"""The network of the NAS benchmark: the owner and its first holder have modelled hard disks."""

import argparse
import contextlib
import json
import os
import signal
import time
from collections.abc import Iterator
from pathlib import Path

from hard_disk import DiskWork, HardDisk
from machine import Daemon, Sandbox
from modules import report
from quloud import Quloud

OWNER, HOLDER = "owner", "holder-1"


class Cost:
    """Of one piece of work, by disk. `seconds` adds what the disks would take to the time that it took here."""

    def __init__(self) -> None:
        self.disks: dict[str, DiskWork] = {}
        self.seconds = 0.0


class NASNetwork(Quloud):
    def __init__(self, sandbox: Sandbox, options: argparse.Namespace, pieces: bool, has_disks: bool = True) -> None:
        super().__init__(sandbox, options)
        self.holders = [f"holder-{number}" for number in range(1, 9 if pieces else 4)]
        # Scheduled audits would count against whatever is being measured.
        self.settings = {"QULOUD_AUDIT_AUTOMATIC": "false"} | ({"QULOUD_OWNER_PIECES": "4 of 8"} if pieces else {})
        self.disks = {name: HardDisk(sandbox, sandbox.path(name)) for name in (OWNER, HOLDER) if has_disks}
        self.daemons: list[Daemon] = []
        self.phrase = sandbox.path("phrase")

    def close(self) -> None:
        for child in reversed(self.daemons):
            child.stop()
        for disk in self.disks.values():
            disk.close()

    def create(self, name: str, command: str, *arguments: str) -> None:
        os.makedirs(self.sandbox.path(name), exist_ok=True)
        output = self.call(name, command, *arguments, "--json", "--data-dir", self.data(name), attempts=3)
        if name == OWNER:
            words = report.find(json.loads(output.splitlines()[-1]), "words")
            Path(self.phrase).touch(0o600)
            Path(self.phrase).write_text(" ".join(words) + "\n", encoding="utf-8")

    def data(self, node: str) -> str:
        return str(self.sandbox.path(node, "data"))

    def daemon(self, node: str) -> Daemon:
        return next(child for child in self.daemons if child.name == node)

    def switch_off(self, node: str, is_power_cut: bool = False) -> None:
        child = self.daemon(node)
        self.daemons.remove(child)
        if is_power_cut:
            child.process.send_signal(signal.SIGKILL)
            child.process.wait()
        child.stop()
        if node in self.disks:
            self.disks[node].forget_cache()

    def switch_on(self, node: str) -> None:
        self.daemons.append(self.start(node))
        self.daemons[-1].wait_for("node started", seconds=3600)

    def restart(self, node: str) -> None:
        self.switch_off(node)
        self.switch_on(node)

    def recover(self) -> None:
        """Replaces the owner, which has to be off, by a new one with the same phrase."""
        code = json.loads(self.call("hub", "invite", OWNER, "--replace", "--ticket", "--json").splitlines()[0])["code"]
        os.rename(self.data(OWNER), self.data(OWNER) + ".lost")
        os.remove(self.sandbox.path(OWNER, "node.toml"))
        self.call(OWNER, "join", self.address, code, "--recover", "--no-holder", "--words-file", self.phrase,
                  "--data-dir", self.data(OWNER))

    @contextlib.contextmanager
    def measuring(self) -> Iterator[Cost]:
        os.sync()
        cost = Cost()
        before = {name: disk.work() for name, disk in self.disks.items()}
        began = time.monotonic()
        yield cost
        cost.seconds = time.monotonic() - began
        os.sync()
        cost.disks = {name: disk.work() - before[name] for name, disk in self.disks.items()}
        cost.seconds += sum(work.seconds for work in cost.disks.values())
