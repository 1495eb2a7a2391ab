#!/usr/bin/python3
"""Part of `scripts/bench lines`: one punched link on distant, lossy and deeply buffered lines.

Usage: measure_long_lines.py PATH-OF-QULOUD EMPTY-FOLDER ROUND-TRIP-MS BYTES

Prints the figures as one JSON object, and every command on standard error.
"""

import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "Interop"))
import household
import peers
import readme
from fleet import Failed
from measure_lines import seconds
from network import Internet
from peers import Films
from story import expect

IPERF_PORT = 5201


def iperf_rate(sender, receiver):
    """Bytes per second."""
    with subprocess.Popen([*receiver.namespaces.enter, "iperf3", "--server", "--one-off"], stdout=subprocess.DEVNULL):
        time.sleep(0.5)
        # The route's choice would replace one that is made before connecting.
        route(sender, "bbr")
        report = json.loads(sender.namespaces.shell(f"iperf3 --client {receiver.home.public} --congestion bbr --json"))
        route(sender, "cubic")
    return report["end"]["sum_received"]["bits_per_second"] / 8


def route(machine, control):
    machine.namespaces.shell(f"ip route replace default via {machine.home.address(1)} congctl {control}")


def speeds(owner, holder, size, name):
    """Times, relative to what iperf3 would take."""
    line, films = iperf_rate(owner, holder), Films.write(owner, size)
    backup = seconds(films.back_up)
    restore = seconds(lambda: owner.sudo(f"quloud restore {films.snapshot} --to /srv/restored"))
    expect(readme.has_files_of(owner, owner, folders=[films.folder]), "the restored files are the same")
    return {f"iperf-{name}": line, f"backup-{name}": backup * line / size, f"restore-{name}": restore * line / size}


def added_delay(owner, holder, size):
    """Milliseconds that a backup adds to nine pings of ten."""
    films = Films.write(owner, size)
    ping = [*owner.namespaces.enter, "ping", "-n", "-i", "0.1", "-w", "300", holder.home.public]
    with subprocess.Popen(ping, stdout=subprocess.PIPE, text=True) as pinging:
        time.sleep(0.5)
        films.back_up()
        pinging.send_signal(signal.SIGINT)
        times = sorted(map(float, re.findall(r"time=([\d.]+)", pinging.stdout.read())))
    return times[len(times) * 9 // 10] - times[0]


def measure(program, folder, round_trip, size):
    os.umask(0o022)
    hub = peers.found(Internet(Path(folder), program))
    homes = [peers.household(hub.home.internet) for _ in range(2)]
    homes[0].delay(round_trip // 2)
    owner, holder = (peers.add_member(hub, name, 1, home) for name, home in zip(("owner", "holder"), homes, strict=True))
    holder.home.forward(IPERF_PORT, holder.address)
    for home in homes:
        home.shape(100, 100)
    before = hub.home.bytes_on_line()
    figures = speeds(owner, holder, size, f"{round_trip}")
    figures[f"host-{round_trip}"] = (hub.home.bytes_on_line() - before) / size
    # Each router loses what comes from the line, where packets are no longer joined.
    loss = "iifname wan numgen random mod 100 lt 1"
    with homes[0].dropping(loss), homes[1].dropping(loss):
        figures |= speeds(owner, holder, size // 2, f"{round_trip}-loss")
    owner.home.shape(10, 100, buffer=2000)
    for name, control in ("ping", "cubic"), ("ping-cubic", "lock cubic"):
        route(owner, control)
        owner.stop()
        readme.start(owner)
        figures[f"{name}-{round_trip}"] = added_delay(owner, holder, size // 10)
    print(json.dumps(figures))


def main(arguments):
    if arguments[:1] == ["--inside"]:
        try:
            return measure(*arguments[1:3], *map(int, arguments[3:]))
        except Failed as reason:
            return str(reason)
    if len(arguments) != 4:
        return __doc__
    if reason := household.reason_to_skip():
        return reason
    return os.execvp("unshare", [*household.ISOLATED, sys.executable, __file__, "--inside", *arguments])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
