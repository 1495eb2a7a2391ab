"""Event logs: how fast events are taken, found and compared, at an owner with four holders."""

import json
import socket
import subprocess
import time

from machine import Failure, Sandbox
from quloud import Quloud

EVENTS = 10_000_000
# One hour has so many.
PER_HOUR = 10_000
START = 1_700_000_000


def measure(options):
    """What was measured, each with what it has to reach."""
    with Sandbox(options.folder) as sandbox:
        network = LogNetwork(sandbox, options)
        network.begin()
        count = max(10_000, int(EVENTS * options.scale))
        single = network.single(10)
        batched = network.fill(count)
        network.log("append", "bench", "{}", "--send")
        middle = START + count // PER_HOUR // 2 * 3600
        found, here = network.hour(middle)
        verified, took = network.timed("verify", "bench", "--json")
        if json.loads(verified.splitlines()[-1])["damaged"]:
            raise Failure(f"quloud log verify: {verified[-500:]}")
        network.forget()
        again, remote = network.hour(middle)
        if found != again or found != PER_HOUR:
            raise Failure(f"{found} and {again} events in an hour that has {PER_HOUR}")
    return [
        ("events a second, one by one over the socket", single, 200, True),
        ("events a second, from a pipe", batched, 2_000, True),
        (f"seconds for one hour in {count:,} events, from the spool", here, 1, False),
        (f"seconds for one hour in {count:,} events, from holders", remote, 3, False),
        ("events a second, verified", count / took, 100_000, True),
    ]


class LogNetwork(Quloud):
    def log(self, *arguments, **options):
        done = subprocess.run([*self.quloud("log", "owner"), *arguments], env=self.environment, capture_output=True,
                              text=True, check=False, **options)
        if done.returncode != 0:
            raise Failure(f"quloud log {arguments[0]}: {done.stderr.strip()[-500:]}")
        return done.stdout

    def timed(self, *arguments):
        began = time.monotonic()
        output = self.log(*arguments)
        return output, time.monotonic() - began

    def single(self, seconds):
        """Each event is durable before the next one is sent."""
        path = self.sandbox.path("owner", "data", "control.sock")
        began, count = time.monotonic(), 0
        while time.monotonic() - began < seconds:
            count += 1
            request = {"log": "single", "key": count, "events": [json.dumps({"n": count})]}
            with socket.socket(socket.AF_UNIX) as client:
                client.connect(path)
                client.sendall(json.dumps({"name": "logAppend", "request": request}).encode() + b"\n")
                answer = client.makefile().readline()
            if '"done"' not in answer:
                raise Failure(f"logAppend: {answer[:300]}")
        return count / (time.monotonic() - began)

    def fill(self, count):
        """Events a second, from the first line to the answer for the last."""
        began = time.monotonic()
        with subprocess.Popen([*self.quloud("log", "owner"), "append", "bench", "--quiet"], env=self.environment,
                              stdin=subprocess.PIPE, text=True) as writer:
            for first in range(0, count, 10_000):
                writer.stdin.write("".join(
                    f'{{"ts":{START + number * 3600 / PER_HOUR:.2f},"level":"{"info" if number % 50 else "error"}",'
                    f'"service":"web-{number % 7}","request":"{number:08x}","text":"GET /photos/{number % 9999}"}}\n'
                    for number in range(first, first + 10_000)))
            writer.stdin.close()
            if writer.wait() != 0:
                raise Failure("quloud log append failed")
        return count / (time.monotonic() - began)

    def hour(self, start):
        output, seconds = self.timed(
            "query", "bench", "--json", "--from", utc(start), "--to", utc(start + 3600))
        return len(output.splitlines()), seconds

    def forget(self):
        """From now on the owner's machine keeps nothing that holders have."""
        self.daemons.pop().stop()
        self.environment["QULOUD_LOG_KEEP_MAX"] = "0"
        self.daemons.append(self.start("owner"))
        self.daemons[-1].wait_for("node started")
        self.log("append", "single", "{}", "--send")


def utc(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))
