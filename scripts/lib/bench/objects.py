"""Objects: what a PUT costs after 10,000 others, beside what the first ones cost."""

import argparse
import contextlib
import http.client
import json
import os
import statistics
import sys
import time
from typing import NamedTuple

from api import Network
from machine import Failure, Sandbox
from tables import Result

OBJECTS, RATIO_MAX = 10_000, 2
# Centred on the 10th PUT.
EARLY = range(3, 18)
# Enough to include the occasional PUT that merges chunks of the snapshot list.
LATE_COUNT = 256


class Cost(NamedTuple):
    seconds: float
    stored_bytes: float


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    last = max(int(OBJECTS * options.scale), EARLY.stop + LATE_COUNT)
    late = range(last + 1 - LATE_COUNT, last + 1)
    with Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options)
        network.begin()
        vault = Vault(network)
        vault.put_all(range(1, EARLY.start))
        before = vault.cost(EARLY)
        lines = vault.status_lines()
        vault.put_all(range(EARLY.stop, late.start))
        after = vault.cost(late)
        if vault.status_lines() != lines:
            raise Failure("status has more lines about objects than at first")
    return [(f"time of PUT {last:,}, as a multiple of the 10th", after.seconds / before.seconds, RATIO_MAX, False),
            ("bytes that it stores, likewise", after.stored_bytes / before.stored_bytes, RATIO_MAX, False)]


class Vault:
    def __init__(self, network: Network) -> None:
        self.network = network
        network.call("owner", "vault", "create", "bench")
        self.token = network.call("owner", "token", "create", "bench", "--vault", "bench", "--append").strip()

    def cost(self, numbers: range) -> Cost:
        """The median time and the mean bytes of these PUTs."""
        stored = self.stored_bytes()
        seconds = statistics.median(self.put_all(numbers))
        cost = Cost(seconds, (self.stored_bytes() - stored) / len(numbers))
        print(f"  PUT {numbers[0]:,} to {numbers[-1]:,}: {seconds * 1000:.0f} ms, {cost.stored_bytes:,.0f} bytes each",
              file=sys.stderr)
        return cost

    def put_all(self, numbers: range) -> list[float]:
        """Stores ten bytes under each number, and returns the seconds that each took."""
        seconds = []
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.network.port, timeout=120)) as connection:
            for number in numbers:
                began = time.monotonic()
                connection.request("PUT", f"/api/v1/vaults/bench/objects/note-{number}", os.urandom(10),
                                   {"Authorization": f"Bearer {self.token}"})
                response = connection.getresponse()
                answer = response.read().decode()
                seconds.append(time.monotonic() - began)
                if response.status != 201 or not json.loads(answer)["isProtected"]:
                    raise Failure(f"object {number}: {response.status} {answer[:300]}")
        return seconds

    def stored_bytes(self) -> int:
        """On all holders together."""
        owner = json.loads(self.network.call("owner", "status", "--json"))["owner"]
        return sum(holder["sealedBytes"] for holder in owner["holders"])

    def status_lines(self) -> int:
        return sum("objects" in line for line in self.network.call("owner", "status").splitlines())
