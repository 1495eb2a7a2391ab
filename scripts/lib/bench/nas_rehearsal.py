"""What the light form of a rehearsal costs, projected to the reference NAS.

Its samples are capped, so a straight line through two small sizes would say nothing. Instead this measures what a pack's
table and a chunk cost, and applies that to the caps, for the worst history: one with every sampled chunk in a pack of
its own.
"""

import argparse
import contextlib
import dataclasses
import json
import os
import re
import socket
import threading
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import rounds
from hard_disk import HardDisk
from machine import Failure, Sandbox, disk_use
from modules import load
from nas_network import OWNER, NASNetwork

s3 = load("s3_servers")
SECONDS_MAX, REQUESTS_MAX = 15 * 60, 10_000
# The caps of TrialRecovery and Rehearsal: parts of manifests, chunks that are looked for, ranges of files, and tables.
PARTS, LOOKED_FOR, RANGES, TABLES = 1500, 600, 64, 256
# Assumed: the chunks of the manifests' indexes, the snapshot list and the custody log, and the packs of five years' nights.
HISTORY, NIGHTLY_PACKS = 400, 5 * 365 * 4
PART_BYTES, RANGE_BYTES, KEYS_PER_PAGE = 48 << 10, 1 << 20, 1000
# Assumed: a round trip to a provider or a friend, and the line from each.
ROUND_TRIP, BUCKET_BYTES_PER_SECOND, FRIEND_BYTES_PER_SECOND = 0.05, 50e6 / 8, 20e6 / 8
NIGHTS = 5


class CountingRelay:
    """Passes an S3 server's traffic through, and counts the requests by what they read."""

    def __init__(self, endpoint: str) -> None:
        self._server = ("127.0.0.1", int(endpoint.rpartition(":")[2]))
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._lock = threading.Lock()
        self.endpoint = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        self.counts: Counter[str] = Counter()
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self) -> None:
        self._listener.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client, _ = self._listener.accept()
                server = socket.create_connection(self._server)
                requests = client, server, rb"[A-Z]+ /\S* HTTP/1\.1\r\n", lambda _: "all"
                responses = server, client, rb"(?i)content-range: bytes (\d+)-(\d+)/(\d+)\r\n", self._kind
                for direction in requests, responses:
                    threading.Thread(target=self._pass, args=direction, daemon=True).start()

    @staticmethod
    def _kind(found: re.Match[bytes]) -> str:
        _, last, size = map(int, found.groups())
        # A pack's size is asked by reading its first byte, and its table is at its end.
        return "sizes" if last == 0 else "tables" if last == size - 1 else "chunks"

    def _pass(self, source: socket.socket, target: socket.socket, pattern: bytes, kind: Callable[[re.Match[bytes]], str]) -> None:
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with contextlib.suppress(OSError):
            # Headers begin a segment, and are far shorter than one.
            while data := source.recv(1 << 16):
                with self._lock:
                    self.counts.update(map(kind, re.finditer(pattern, data[:4096])))
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)


@dataclasses.dataclass(frozen=True)
class Measured:
    requests: Counter[str]
    # By destination, with what the modelled disks would take.
    seconds: dict[str, float]
    pack_bytes: float


def rehearse(nodes: NASNetwork, destination: str) -> float:
    with nodes.measuring() as cost:
        report = json.loads(nodes.call(OWNER, "drill", "--recovery", destination, "--light", "--json").splitlines()[-1])
    if report["outcome"] != "passed":
        raise Failure(f"the rehearsal of {destination} did not pass: {report}")
    return cost.seconds


def measure(options: argparse.Namespace, fill: Callable[[Path], object]) -> Measured:
    if "QULOUD_TEST_S3" not in os.environ:
        raise Failure("Garage is not installed; it needs micromamba")
    with Sandbox(options.folder) as sandbox, contextlib.ExitStack() as stack:
        server = s3.SERVERS["garage"](Path(sandbox.path("garage")))
        server.start()
        stack.callback(server.stop)
        relay = stack.enter_context(contextlib.closing(CountingRelay(server.endpoint)))
        nodes = stack.enter_context(contextlib.closing(NASNetwork(sandbox, options, pieces=False)))
        usb = nodes.disks["usb"] = HardDisk(sandbox, sandbox.path("usb"))
        nodes.begin()
        source, credentials = Path(sandbox.path("source")), Path(sandbox.path("credentials"))
        credentials.write_text(s3.CREDENTIALS)
        nodes.call(OWNER, "stores", "add", "usb", usb.folder)
        nodes.call(OWNER, "stores", "add", "cloud", f"s3://{s3.BUCKET}/nas", "--endpoint", relay.endpoint,
                   "--region", s3.REGION, "--credentials", str(credentials))
        fill(source)
        nodes.call(OWNER, "backup", str(source))
        pack_bytes = disk_use(usb.folder) / len(list(Path(usb.folder).glob("quloud-store/??/*")))
        for night in range(NIGHTS):
            (source / f"night{night}").write_bytes(os.urandom(100_000))
            nodes.call(OWNER, "backup", str(source))
        nodes.call(OWNER, "pause", "1h")
        nodes.switch_off(OWNER)
        usb.forget_cache()
        # Without the daemon, the disk's time includes the listing with which the command opens it.
        seconds = {"usb": rehearse(nodes, "usb")}
        nodes.switch_on(OWNER)
        nodes.await_links()
        seconds["@holders"] = rehearse(nodes, "@holders")
        relay.counts.clear()
        seconds["cloud"] = rehearse(nodes, "cloud")
        return Measured(relay.counts.copy(), seconds, pack_bytes)


def projected(measured: Measured, owned: float) -> dict[str, float]:
    counts = measured.requests
    chunks = PARTS + RANGES + HISTORY
    tables = chunks + LOOKED_FOR + TABLES
    per_table = (counts["sizes"] + counts["tables"]) / counts["sizes"]
    pages = (owned / measured.pack_bytes + NIGHTLY_PACKS) / KEYS_PER_PAGE
    # What else a rehearsal asks is taken for fixed.
    growing = counts["sizes"] + counts["tables"] + counts["chunks"]
    requests = counts["all"] - growing + pages + tables * per_table + chunks
    size = (PARTS + HISTORY) * PART_BYTES + RANGES * RANGE_BYTES
    # The measured time is scaled whole, with its fixed part, and no two requests are taken to overlap.
    growth = requests / counts["all"]
    return {
        "requests to a bucket": requests,
        "from a bucket, minutes": (measured.seconds["cloud"] * growth + requests * ROUND_TRIP + size / BUCKET_BYTES_PER_SECOND) / 60,
        "from a disk, minutes": measured.seconds["usb"] * growth / 60,
        "from the holders, minutes": (measured.seconds["@holders"] + chunks * 2 * ROUND_TRIP + size / FRIEND_BYTES_PER_SECOND) / 60,
    }


def rows(options: argparse.Namespace, fill: Callable[[Path], object], owned: float) -> dict[str, float]:
    rounds.say("light rehearsals")
    measured = measure(options, fill)
    result = {f"light rehearsal of {name}, s": seconds for name, seconds in measured.seconds.items()}
    result["light rehearsal of cloud, requests"] = measured.requests["all"]
    for title, value in projected(measured, owned).items():
        target = SECONDS_MAX // 60 if "minutes" in title else REQUESTS_MAX
        result[f"light rehearsal (projected): {title}; target under {target:,}"] = value
    return result
