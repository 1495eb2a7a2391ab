"""Scale: what members cost the broker, in one network that grows.

Each member is a daemon that owns and holds data, and has given a repair token to another.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import http.client
import itertools
import json
import os
import re
import shlex
import shutil
import signal
import statistics
import subprocess
import time
from collections.abc import Callable, Sequence
from typing import Any

import wire
from machine import Daemon, Failure, Sandbox, free_port, read, wait_until
from quloud import Quloud
from rounds import say

SIZES = range(5, 1025)
# Private memory of a member's daemon, with some to spare.
MEMBER_BYTES = 40 << 20
AT_ONCE, TIMED_JOINS, BULK_BYTES = 3, 3, 128 << 20
# Holders poll the shared queues for a minute after a burst of backups.
CALMING_SECONDS = 60
# As `RollCall.every`, so that each owner and each delegate makes one liveness check.
IDLE_SECONDS = 600
# Between two members' backups at the largest size, so that two cores keep up.
BACKUP_GAP = 0.5
# As `RosterExchange.pause`, which would otherwise be measured as part of the next push.
PUSH_PAUSE = 0.025

# The title of each row, and the most that it may grow from the smallest size to the largest.
ROWS = {
    "resident": ("resident memory of the broker, MB", None),
    "memory": ("during a reload: broker memory in use per member, kB", 1.5),
    "idle_memory": ("idle: broker memory in use per member, kB", 1.5),
    "idle_cpu": ("idle: broker processor time per member, ms a minute", 1.5),
    "idle_bytes": ("idle: broker traffic per member, kB a minute", 1.5),
    "round_cpu": ("small backup and audit: broker processor time per member, ms", 1.5),
    "round_bytes": ("small backup and audit: broker traffic per member, kB", 1.5),
    "join_cpu": ("a member joins: broker processor time per member, ms", 1.5),
    "roster_cpu": ("roster change: broker processor time per member, ms", 1.5),
    "roster_bytes": ("roster change: sent by the broker per member, kB", 1.5),
    "chunk_cpu": ("large backup: broker processor time per chunk, ms", None),
    "chunk_bytes": ("large backup: broker traffic per chunk, kB", None),
    "chunk_memory": ("large backup: growth of resident memory per chunk, kB", None),
    "links": ("links per member", None),
    "join": ("time to join, s", None),
    "push": ("time to push a roster, s", None),
    "start": ("time to start a backup, s", 2.0),
}
Figures = dict[str, float]


def sizes(text: str) -> list[int]:
    """Parses --members."""
    parts = text.split(",")
    if not all(part.isdecimal() and int(part) in SIZES for part in parts):
        raise argparse.ArgumentTypeError(f"give sizes from {SIZES[0]} to {SIZES[-1]}, such as 10,50,200")
    return sorted({int(part) for part in parts})


def main(options: argparse.Namespace, facts: dict[str, Any]) -> int:
    """Prints the table of docs/reference/performance.md. Returns 1 if a size could not be measured."""
    columns: dict[int, Figures] = {}
    try:
        if counter("/proc/meminfo", "MemAvailable") * 1024 < (needed := options.members[-1] * MEMBER_BYTES):
            raise Failure(f"the members need {needed >> 20} MiB of free memory: ask for fewer with --members")
        with Sandbox(options.folder) as sandbox:
            network = Network(sandbox, options)
            network.begin()
            print(f"{facts['quloud']}; {network.server()}; {facts['cores']} cores, {facts['cpu']}\n")
            try:
                for size in options.members:
                    columns[size] = network.measure(size)
            finally:
                # Now, because deleting the members' folders can take minutes.
                if columns:
                    print(table(columns), flush=True)
                for member in network.members:
                    member.process.terminate()
    except Failure as failure:
        print(f"FAILED  {failure}")
    if options.json:
        with open(options.json, "w", encoding="utf-8") as file:
            json.dump({"machine": facts, "members": columns}, file, indent=1)
    return int(len(columns) < len(options.members))


def table(columns: dict[int, Figures]) -> str:
    least, most = min(columns), max(columns)
    lines = [["Members", *map(str, columns), f"{most} relative to {least}", "Target"], ["---"] * (len(columns) + 3)]
    for key, (title, limit) in ROWS.items():
        first, last = columns[least][key], columns[most][key]
        target = f"at most {limit:g}" + (", missed" if last > limit * first else "") if limit else ""
        cells = [f"{float(f'{figures[key]:.3g}'):,g}" for figures in columns.values()]
        lines.append([title, *cells, f"{last / first:.2f}" if first > 0 else "", target])
    return "\n".join(f"| {' | '.join(line)} |" for line in lines)


def counter(path: str, name: str) -> int:
    return int(re.findall(rf"^{name}:\s+(\d+)", read(path), re.MULTILINE)[0])


def timed(work: Callable[[str], object], name: str) -> float:
    began = time.monotonic()
    work(name)
    return time.monotonic() - began


def each(work: Callable[[str], object], names: Sequence[str]) -> None:
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        list(pool.map(work, names))


@dataclasses.dataclass
class Usage:
    """The broker's counters."""
    milliseconds: float
    # In both directions, on the connections that are open.
    kilobytes: float
    # Includes short-lived connections, but also files: of use only while no stream is written.
    written: float

    def since(self, before: "Usage", per: float) -> "Usage":
        pairs = zip(dataclasses.astuple(self), dataclasses.astuple(before), strict=True)
        return Usage(*((now - then) / per for now, then in pairs))


class Network(Quloud):
    def __init__(self, sandbox: Sandbox, options: argparse.Namespace) -> None:
        super().__init__(sandbox, options)
        self.profile_port = free_port()
        self.settings = {"QULOUD_LINKS_LISTEN": "127.0.0.1:0", "QULOUD_BROKER_SERVER": self.traced_server()}
        self.members: list[Daemon] = []
        self.aliases = itertools.pairwise(itertools.chain(["member-1"], (f"alias-{n}-x" for n in itertools.count())))

    def begin(self) -> None:
        self.prepare()
        self.found()
        self.broker = self.daemons[1]
        self.empty_memory, self.empty_reload = self.memory(), self.memory_during_reload()

    def traced_server(self) -> str:
        """A nats-server whose garbage collector writes to the broker's log, and which serves profiles on loopback."""
        server = self.options.nats_server or shutil.which("nats-server") or "/usr/sbin/nats-server"
        if not os.path.realpath(server).startswith(("/usr/bin/", "/usr/sbin/", "/usr/local/bin/", "/usr/local/sbin/")):
            raise Failure(f"the broker's sandbox would hide {server}: copy it to /usr/local/bin")
        path = str(self.sandbox.path("nats-server"))
        with open(path, "w", encoding="utf-8") as file:
            file.write(f'#!/bin/sh\n[ "$1" = -c ] && export GODEBUG=gctrace=1 '
                       f'&& set -- "$@" --profile {self.profile_port}\n'
                       f'exec {shlex.quote(os.path.abspath(server))} "$@"\n')
        os.chmod(path, 0o755)
        return path

    def memory(self) -> int:
        """Heap and stacks, to the byte. Pooled buffers survive one collection, so it takes two."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.profile_port, timeout=120)) as server:
            for _ in range(2):
                server.request("GET", "/debug/pprof/heap?gc=1&debug=1")
                profile = server.getresponse().read().decode()
        return sum(int(re.findall(rf"^# {name} = (\d+)", profile, re.MULTILINE)[0]) for name in ("HeapAlloc", "Stack"))

    def collections(self) -> list[int]:
        """Heap and stacks after each collection. Resident memory says little: garbage may fill the broker's limit."""
        log = read(self.sandbox.path("hub", "data", "broker", "broker.log"))
        return [sum(map(int, found)) << 20 for found in re.findall(r"->(\d+) MB, \d+ MB goal, (\d+) MB stacks", log)]

    def memory_during_reload(self) -> int:
        earlier, deadline = len(self.collections()), time.monotonic() + 150
        while not (found := self.collections()[earlier:]):
            if time.monotonic() > deadline:
                raise Failure("the broker's log shows no garbage collection")
            # Reloads make garbage. Otherwise the next collection may be two minutes away.
            os.kill(self.broker.pid, signal.SIGHUP)
            time.sleep(0.005 + 0.001 * len(self.members))
        return found[0]

    def server(self) -> str:
        return subprocess.check_output([f"/proc/{self.broker.pid}/exe", "--version"], text=True).strip()

    def usage(self) -> Usage:
        # The clock that clock_getcpuclockid(3) returns; /proc counts only in steps of 10 ms.
        seconds = time.clock_gettime(~self.broker.pid << 3 | 2)
        written = counter(f"/proc/{self.broker.pid}/io", "wchar")
        return Usage(seconds * 1000, wire.exchanged(self.broker) / 1000, written / 1000)

    def measure(self, size: int) -> Figures:
        names = [f"member-{number}" for number in range(1, size + 1)]
        figures: Figures = {}
        for step in (self.grow, self.change_roster, self.work, self.weigh, self.rest, self.upload):
            began = time.monotonic()
            figures |= step(names)
            say(f"{size} members, {step.__name__.replace('_', ' ')}: {time.monotonic() - began:.0f} s")
        return figures

    # MARK: Steps

    def grow(self, names: list[str]) -> Figures:
        new = names[len(self.members):]
        # Only the last few are timed. The others all join before they start, which saves many roster changes.
        each(self.node, new[:-TIMED_JOINS])
        each(self.launch, new[:-TIMED_JOINS])
        joins, before = [], self.usage()
        for name in new[-TIMED_JOINS:]:
            joins.append(timed(self.node, name) + timed(self.launch, name))
            self.await_roster(name)
        joined, cost = time.monotonic(), self.usage().since(before, len(names) * len(joins))
        each(self.back_up, new)
        # The first member is renamed, so it is nobody's delegate.
        delegates = dict(zip(names, [names[-1], names[-1], *names[1:-1]], strict=True))
        each(lambda name: self.call(name, "delegate", "add", delegates[name]), new)
        # The broker is reloaded once more, ten seconds after a join.
        time.sleep(max(0, joined + 11 - time.monotonic()))
        return {"join": statistics.median(joins), "join_cpu": cost.milliseconds}

    def change_roster(self, names: list[str]) -> Figures:
        times, costs = [], []
        for old, new in itertools.islice(self.aliases, 3):
            before, began = self.usage(), time.monotonic()
            self.call("hub", "friends", "rename", old, new)
            self.await_roster(new)
            times.append(time.monotonic() - began)
            costs.append(self.usage().since(before, len(names)))
            time.sleep(max(0, began + 0.5 + PUSH_PAUSE * len(names) - time.monotonic()))
        return {"push": statistics.median(times), "roster_cpu": statistics.median(one.milliseconds for one in costs),
                "roster_bytes": statistics.median(one.written for one in costs)}

    def rest(self, names: list[str]) -> Figures:
        time.sleep(CALMING_SECONDS)
        before = self.usage()
        time.sleep(IDLE_SECONDS)
        cost = self.usage().since(before, len(names) * IDLE_SECONDS / 60)
        return {"idle_cpu": cost.milliseconds, "idle_bytes": cost.kilobytes,
                "idle_memory": (self.memory() - self.empty_memory) / 1000 / len(names)}

    def work(self, names: list[str]) -> Figures:
        """The round is equally long at every size, so that each member has the same workload and idle time."""
        before, began, length = self.usage(), time.monotonic(), BACKUP_GAP * self.options.members[-1]

        def take_turn(name: str) -> None:
            time.sleep(max(0, began + length * names.index(name) / len(names) - time.monotonic()))
            self.back_up(name)
            self.call(name, "audit")
        each(take_turn, names)
        time.sleep(max(0, began + length - time.monotonic()))
        cost = self.usage().since(before, len(names))
        return {"round_cpu": cost.milliseconds, "round_bytes": cost.kilobytes, "links": self.links() / len(names)}

    def weigh(self, names: list[str]) -> Figures:
        return {"resident": self.broker.memory("VmRSS") / 1e6,
                "memory": (self.memory_during_reload() - self.empty_reload) / 1000 / len(names)}

    def upload(self, names: list[str]) -> Figures:
        start = statistics.median(timed(self.back_up, name) for name in names[-9:])
        self.broker.forget_peak()
        before, memory = self.usage(), self.broker.memory("VmRSS")
        chunks = self.back_up(names[-1], int(BULK_BYTES * self.options.scale))
        cost = self.usage().since(before, chunks)
        return {"start": start, "chunk_cpu": cost.milliseconds, "chunk_bytes": cost.kilobytes,
                "chunk_memory": max(0, self.broker.memory("VmHWM") - memory) / 1000 / chunks}

    # MARK: Members

    def launch(self, name: str) -> None:
        member = self.start(name)
        self.members.append(member)
        member.wait_for("node started", 300)

    def back_up(self, name: str, size: int = 1000) -> int:
        """Backs up one more file, and returns the number of new chunks."""
        folder = self.sandbox.path(name, "files")
        os.makedirs(folder, exist_ok=True)
        with open(os.path.join(folder, str(time.monotonic_ns())), "wb") as file:
            file.write(os.urandom(size))
        report = json.loads(self.call(name, "backup", folder, "--json").splitlines()[-1])
        if not report["isProtected"]:
            raise Failure(f"the backup of {name} lacks replicas: {report}")
        return int(report["newChunks"])

    def await_roster(self, name: str) -> None:
        for member in self.members:
            self.await_text(self.sandbox.path(member.name, "data", "friends"), name)

    @staticmethod
    def await_text(path: str, text: str) -> None:
        wait_until(lambda: text in read(path), 300, f"{path} does not list {text}", pause=0.01)

    def links(self) -> int:
        """Ends of links: the members' connections that do not lead to the broker."""
        ends = sum(f"{self.address} " not in line for line in wire.connections(self.members))
        if not ends:
            raise Failure("the members have no links")
        return ends
