"""Bytes on the wire: what the kernel counts at the TCP connections that are open now, including TLS."""

import re
import subprocess


def received(daemons):
    """All that these processes have received. A relayed byte counts twice: at the broker, and at its addressee."""
    return count(daemons, "received")


def exchanged(daemon):
    """What one process has sent and received."""
    return count([daemon], "acked|received")


def connections(daemons):
    shown = subprocess.run(
        ["ss", "--tcp", "--info", "--processes", "--numeric", "--no-header", "--oneline", "state", "established"],
        capture_output=True, text=True, check=True).stdout
    pids = {str(daemon.pid) for daemon in daemons}
    return [line for line in shown.splitlines() if pids.intersection(re.findall(r"pid=(\d+),", line))]


def count(daemons, counters):
    own = connections(daemons)
    return sum(int(number) for line in own for number in re.findall(rf"\bbytes_(?:{counters}):(\d+)", line))
