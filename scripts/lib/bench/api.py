"""API: how fast a program with an append token gets events into a log over HTTP."""

import argparse
import contextlib
import http.client
import json
import statistics
import time

from machine import Failure, Sandbox, free_port
from quloud import Quloud
from tables import Result

EVENTS, BATCH, RATE_MIN = 100_000, 100, 2_000
LOG = "bench"


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    batches = max(1, int(EVENTS * options.scale) // BATCH)
    with Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options)
        network.begin()
        token = network.call("owner", "token", "create", "bench", "--log", LOG, "--append").strip()
        rate = statistics.median(network.append(token, batches) for _ in range(options.runs))
        network.crash()
        # Its number shows that every answered event is still there.
        network.append(token, 1)
    return [(f"events a second over HTTP, in batches of {BATCH}", rate, RATE_MIN, True)]


class Network(Quloud):
    def __init__(self, sandbox: Sandbox, options: argparse.Namespace) -> None:
        super().__init__(sandbox, options)
        self.port = free_port()
        self.appended = 0

    def environment_of(self, node: str) -> dict[str, str]:
        page = {"QULOUD_PAGE_ENABLED": "true", "QULOUD_PAGE_LISTEN": f"127.0.0.1:{self.port}"}
        return {**super().environment_of(node), **(page if node == "owner" else {})}

    def append(self, token: str, batches: int) -> float:
        """Events a second from one client, which sends a batch only when the one before is durable."""
        bodies = [body(self.appended + number * BATCH) for number in range(batches)]
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)) as connection:
            began = time.monotonic()
            for one in bodies:
                connection.request("POST", f"/api/v1/logs/{LOG}/events", one, headers)
                response = connection.getresponse()
                answer = response.read().decode()
                self.appended += BATCH
                if response.status != 200 or json.loads(answer)["last"] != self.appended:
                    raise Failure(f"appending up to event {self.appended}: {response.status} {answer[:300]}")
            return batches * BATCH / (time.monotonic() - began)

    def crash(self) -> None:
        """Kills the owner's node and starts it again."""
        owner = self.daemons.pop()
        owner.process.kill()
        owner.process.wait()
        self.daemons.append(self.start("owner"))
        self.daemons[-1].wait_for("node started")


def body(first: int) -> bytes:
    return json.dumps([
        {"agent": f"agent-{number % 7}", "step": number, "tool": "read_file", "path": f"/papers/{number % 9999}.txt"}
        for number in range(first, first + BATCH)]).encode()
