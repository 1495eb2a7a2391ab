"""Three machines on a LAN that back each other up and share the broker, and the faults that befall them."""

import os
import shutil
import time
from collections import deque
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import peers
import readme
from circle import together
from machine import Machine
from network import SHAPE
from peers import MB
from story import Skipped, eventually, expect, transcript

SIZE = 12 * MB
# Slow enough for a cut after the first megabyte to hit the middle of a transfer.
LAN_KILOBITS = 40_000


def current_server():
    servers = os.environ.get("QULOUD_NATS_SERVERS", "").split(":")
    if len(servers) < 2:
        raise Skipped("QULOUD_NATS_SERVERS names no second version of nats-server")
    return servers[-1]


def bundle(internet, server):
    """Puts the server where the package has its own. Call it before there are machines."""
    place = internet.package(internet.program) / "lib/quloud/nats-server"
    place.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(server, place)


def add_member(hub, name, program=None, options=""):
    machine = Machine(hub.home, name, program)
    peers.join(hub, machine, f"1 {options}", hub.address)
    readme.start(machine)
    return machine


def set_up(internet):
    """With a single broker so far."""
    hub = Machine(internet.home(), "hub")
    hub.words = hub.json("quloud init --listen 0.0.0.0:4222 --quorum 1")[0]["words"]
    readme.start(hub)
    machines = [hub, *(add_member(hub, name) for name in ("garden", "attic"))]
    for machine in machines:
        hub.home.router.shell(SHAPE.format(device=machine.port, kilobits=LAN_KILOBITS, buffer=100))
    return machines


def keep_twice(machine):
    """Backs up the set "films" to two holders."""
    films = peers.Films.write(machine, SIZE)
    machine.configure(f'[[backup]]\nname = "films"\npaths = ["{films.folder}"]\nquorum = 2')
    machine.sudo("systemctl reload quloud")
    eventually(f"{machine.name} has two copies", lambda: machine.sudo("quloud backup films", None).status == 0)
    films.snapshot = "films@latest"
    return films


def form(hub, *co_hosts):
    for machine in co_hosts:
        machine.sudo("quloud hub offer")
    hub.sudo(f"quloud hub add {' '.join(machine.name for machine in co_hosts)}").says("3 replicas")
    await_whole(hub, *co_hosts)


def hub_status(machine):
    return machine.json("quloud hub status", (0, 3))[-1]


def states(machine):
    return {host["name"]: host["state"] for host in hub_status(machine)["hosts"]}


def await_whole(*machines):
    def is_whole(machine):
        status = hub_status(machine)
        return status.get("replicas") == 3 and all(host["state"] == "online" for host in status["hosts"]) \
            and not peers.status(machine)["machine"].get("isBrokerAway")
    together(lambda one: eventually(f"{one.name} finds the cluster whole", lambda: is_whole(one)), machines)


def findings(machine):
    return {finding.get("name"): finding for finding in peers.status(machine)["findings"]}


@contextmanager
def unplugged(machine):
    """The switch drops every frame to and from the machine. Its neighbours remember it, so nothing is refused."""
    hardware = machine.namespaces.shell("ip -brief link show eth0").split()[2]
    others = [other for other in machine.home.internet.machines if other.node and other is not machine]
    machine.home.router.shell(f"ip link set {machine.port} nomaster")
    transcript(f"{machine.name} is unplugged")
    for other in others:
        other.namespaces.shell(f"ip neighbour replace {machine.address} lladdr {hardware} dev eth0 nud permanent")
    try:
        yield
    finally:
        for other in others:
            other.namespaces.shell(f"ip neighbour delete {machine.address} dev eth0")
        machine.home.router.shell(f"ip link set {machine.port} master lan")
        transcript(f"{machine.name} is plugged in")


@contextmanager
def without_power(machine):
    try:
        with unplugged(machine):
            machine.kill()
            yield
    finally:
        readme.start(machine)


def bytes_moved(machine):
    lines = Path(f"/proc/{machine.namespaces.process.pid}/net/dev").read_text().splitlines()
    counters = next(line for line in lines if "eth0:" in line).partition(":")[2].split()
    return int(counters[0]) + int(counters[8])


def interrupt(work, owner, victim, after=MB, meanwhile=lambda: None):
    """Cuts the victim's power once the owner has moved that many bytes, and restores it when `work` has ended.

    Returns the pause: the longest time in which the work neither ended nor moved a quarter of a megabyte within a
    second, which the servers' heartbeats do not add up to.
    """
    with ThreadPoolExecutor() as background:
        moved, running = bytes_moved(owner), background.submit(work)
        while bytes_moved(owner) - moved < after and not running.done():
            time.sleep(0.002)
        with without_power(victim):
            pause, since, recent = 0, time.monotonic(), deque([bytes_moved(owner)], maxlen=10)
            while not running.done():
                time.sleep(0.1)
                pause = max(pause, time.monotonic() - since)
                recent.append(bytes_moved(owner))
                if recent[-1] - recent[0] > MB // 4:
                    since, recent = time.monotonic(), deque([recent[-1]], maxlen=10)
            running.result()
            transcript(f"the pause was {pause:.1f} s")
            meanwhile()
    return pause


def cut_backup(films, victim, meanwhile=lambda: None):
    """The snapshot must restore from the remaining holder, and get its second copy once the victim is back."""
    owner = films.machine
    for film in owner.path(films.folder).iterdir():
        film.write_bytes(os.urandom(SIZE // 2))

    def back_up():
        report = owner.json("quloud backup films", 3)[-1]
        expect(report["fewestReplicas"] == 1 and not report["isProtected"], f"each chunk has a copy: {report}")

    def check():
        films.restore()
        meanwhile()
    pause = interrupt(back_up, owner, victim, meanwhile=check)
    await_whole(owner, victim)
    eventually("every chunk has two copies", lambda: owner.sudo("quloud heal", (0, 3)).status == 0)
    return pause


def cut_restore(films, victim):
    pause = interrupt(films.restore, films.machine, victim)
    await_whole(films.machine, victim)
    return pause


def cut_audit(films, victim):
    def audit():
        report = films.machine.json("quloud audit --all", (0, 3))[-1]
        expect(report["valid"] > 0 and not report["lost"], f"the other holder is audited, and nothing lost: {report}")
    pause = interrupt(audit, films.machine, victim, after=0)
    await_whole(films.machine, victim)
    eventually("every copy is proved again", lambda: films.machine.sudo("quloud audit --all", (0, 3)).status == 0)
    return pause
