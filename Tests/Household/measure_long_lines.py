#!/usr/bin/python3
"""Part of `scripts/bench lines`: one punched link on distant, lossy and deeply buffered lines.

Usage: measure_long_lines.py PATH-OF-QULOUD EMPTY-FOLDER ROUND-TRIP-MS BYTES PART...

The parts are clean, loss and ping. CUBIC is the default, and a part that ends in -cubic also refuses BBR.
Prints the figures as one JSON object, and every command on standard error.
"""

import json
import os
import re
import signal
import subprocess
import sys
import time
from contextlib import ExitStack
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
from routers import LOSS, route
from story import expect

IPERF_PORT = 5201


def iperf_rate(sender, receiver):
    """Bytes per second."""
    # The server asks for BBR too, which a locked route would refuse.
    route(receiver, "cubic")
    with subprocess.Popen([*receiver.namespaces.enter, "iperf3", "--server", "--one-off"], stdout=subprocess.DEVNULL):
        time.sleep(0.5)
        # The route's choice would replace one that is made before connecting.
        route(sender, "bbr")
        report = json.loads(sender.namespaces.shell(f"iperf3 --client {receiver.home.public} --congestion bbr --json"))
        route(sender, "cubic")
    return report["end"]["sum_received"]["bits_per_second"] / 8


def speeds(owner, size, line, name):
    """Times, relative to what iperf3 would take."""
    films = Films.write(owner, size)
    backup = seconds(films.back_up)
    restore = seconds(lambda: owner.sudo(f"quloud restore {films.snapshot} --to /srv/restored"))
    expect(readme.has_files_of(owner, owner, folders=[films.folder]), "the restored files are the same")
    return {f"iperf-{name}": line, f"backup-{name}": backup * line / size, f"restore-{name}": restore * line / size}


def added_delay(owner, holder, size, name):
    """Milliseconds that a backup adds to nine pings of ten, and its rate in Mbit/s."""
    films = Films.write(owner, size)
    ping = [*owner.namespaces.enter, "ping", "-n", "-i", "0.1", "-w", "300", holder.home.public]
    with subprocess.Popen(ping, stdout=subprocess.PIPE, text=True) as pinging:
        time.sleep(0.5)
        took = seconds(films.back_up)
        pinging.send_signal(signal.SIGINT)
        times = sorted(map(float, re.findall(r"time=([\d.]+)", pinging.stdout.read())))
    return {f"delay-{name}": times[len(times) * 9 // 10] - times[0], f"rate-{name}": size * 8 / 1e6 / took}


def link_anew(owner, holder, refuses_bbr):
    for machine in owner, holder:
        route(machine, "lock cubic" if refuses_bbr else "cubic")
    owner.stop()
    readme.start(owner)
    peers.await_path(owner, holder, "direct")


def measure(program, folder, round_trip, size, parts):
    os.umask(0o022)
    hub = peers.found(Internet(Path(folder), program))
    homes = [peers.household(hub.home.internet) for _ in range(2)]
    homes[0].delay(round_trip // 2)
    owner, holder = (peers.add_member(hub, name, 1, home) for name, home in zip(("owner", "holder"), homes, strict=True))
    holder.home.forward(IPERF_PORT, holder.address)
    figures, lines = {}, {}
    for part in parts:
        kind, _, refuses_bbr = part.partition("-")
        name = f"{part}-{round_trip}"
        for home in homes:
            home.shape(100, 100)
        if kind == "ping":
            owner.home.shape(10, 100, buffer=2000)
            link_anew(owner, holder, refuses_bbr)
            figures |= added_delay(owner, holder, size // 10, name)
            continue
        with ExitStack() as faults:
            for home in homes if kind == "loss" else []:
                faults.enter_context(home.dropping(LOSS))
            if kind not in lines:
                lines[kind] = iperf_rate(owner, holder)
            link_anew(owner, holder, refuses_bbr)
            # Without BBR, the rate under loss falls with the round trip.
            share = {"loss": size // 2, "loss-cubic": size * 20 // round_trip}.get(part, size)
            before = hub.home.bytes_on_line()
            figures |= speeds(owner, share, lines[kind], name)
            figures[f"host-{name}"] = (hub.home.bytes_on_line() - before) / share
    print(json.dumps(figures))


def main(arguments):
    if arguments[:1] == ["--inside"]:
        try:
            return measure(*arguments[1:3], *map(int, arguments[3:5]), arguments[5:])
        except Failed as reason:
            return str(reason)
    if len(arguments) < 5 or not {part.removesuffix("-cubic") for part in arguments[4:]} <= {"clean", "loss", "ping"}:
        return __doc__
    if reason := household.reason_to_skip():
        return reason
    return os.execvp("unshare", [*household.ISOLATED, sys.executable, __file__, "--inside", *arguments])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
