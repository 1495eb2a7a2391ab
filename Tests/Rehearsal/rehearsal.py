#!/usr/bin/env python3
"""What README.md and the guides say, done: friends join, back up, move the broker, lose machines, and go on.

Usage: rehearsal.py PATH-OF-QULOUD

Every machine is a network namespace with folders of its own, and all commands are those of the documents. Needs root,
iproute2, dbus, avahi-daemon and nats-server; ends with status 77 where it cannot be played.
"""

import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "Tests/Interop"))
from fleet import Failed, Fleet, check, make_files, perform, same  # noqa: E402

DOCUMENTS = [page.read_text() for page in (ROOT / "README.md", *ROOT.glob("docs/**/*.md"))]
SWITCH = "ip link add lan type bridge && ip link set lan up && echo up && exec sleep infinity"
# From the switch. A new machine with an old address has the old card, too: the others remember it for half a minute.
CABLE = """
    set -e
    ip link add "$1" type veth peer name lan address "02:00:00:00:00:${2##*.}" netns "$3"
    ip link set "$1" master lan up
    nsenter --target "$3" --net ip address add "$2/24" dev lan
    nsenter --target "$3" --net ip link set lan up
"""
MACHINE = """
    set -e
    hostname "$1"
    mkdir -p "$1/home/ada" "$1/run/dbus" "$1/srv" "$1/tmp"
    chown 1000:1000 "$1/home/ada" "$1/srv"
    chmod 1777 "$1/tmp"
    cp -a /etc "$1/etc"
    rm -rf "$1/etc/quloud" "$1/etc/hosts"
    cp hosts "$1/etc/hosts"
    mount --bind program /mnt
    for folder in etc home run srv tmp; do mount --bind "$1/$folder" "/$folder"; done
    ip link set lo up
    echo up
    exec sleep infinity
"""


class Network(Fleet):
    """Machines that see each other and nobody else."""

    def is_built(self, quloud):
        self.environment |= {"HOME": "/home/ada", "PATH": "/mnt:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
        (self.folder / "program").mkdir()
        shutil.copy(quloud, self.folder / "program/quloud")
        (self.folder / "hosts").write_text("127.0.0.1 localhost\n10.77.0.1 hub.example\n")
        self.start("switch", ["unshare", "--net", "sh", "-c", SWITCH], until="up")

    def inside(self, machine, *command):
        return ["nsenter", "--target", str(self.running[machine].pid), *command]


class Machine:
    """One with nothing on it but the program, and a user named ada."""

    def __init__(self, network, name, address):
        self.network, self.name, self.root = network, name, network.folder / name
        self.documents = self.root / "home/ada/Documents"
        network.start(name, ["unshare", "--net", "--mount", "--uts", "sh", "-c", MACHINE, "sh", name], until="up")
        process = str(network.running[name].pid)
        network.run(network.inside("switch", "--net", "sh", "-c", CABLE, "sh", name, address, process))

    def command(self, line, *user):
        return self.network.inside(self.name, "--net", "--mount", "--uts", *user, "sh", "-c", f"exec {line}")

    def typed(self, line, meant):
        """What ada types where a document says `line`, whose examples mean something here."""
        if not any(line in text for text in DOCUMENTS):
            raise Failed(f"no document says \"{line}\" any more")
        for example, real in meant.items():
            line = line.replace(example, real)
        return self.command(line, "--setuid=1000", "--setgid=1000", "--wdns=/home/ada")

    def does(self, line, meant={}):
        return self.network.run(self.typed(line, meant))

    def does_at_last(self, line, seconds=30):
        """Again and again, while others are still on their way."""
        end = time.monotonic() + seconds
        while True:
            try:
                return self.does(line)
            except Failed:
                if time.monotonic() > end:
                    raise
            time.sleep(0.5)

    def begins(self, line, until, meant={}):
        return self.network.start(f"{self.name}: {line}", self.typed(line, meant), until)

    def ends(self, line):
        self.network.stop(f"{self.name}: {line}")

    def finds_others(self):
        for daemon, until in (("dbus-daemon --system --nofork --nopidfile --print-address", "unix:path"),
                              ("avahi-daemon --no-rlimits", "startup complete")):
            self.network.start(f"{self.name}: {daemon}", self.command(daemon), until)

    def runs_node(self):
        self.begins("quloud node", until="node started")

    def invites(self, name, line="quloud invite garden"):
        """The line that the friend is told."""
        return self.begins(line, r"quloud join (\S+) (\S+)", {"garden": name})

    def restores(self, original):
        self.does("quloud restore --all --to /", {"--to /": "--to /srv/restored"})
        return same(original, self.root / "srv/restored/home/ada/Documents")

    def recovers(self, words, line, meant={}):
        """The words are typed on a terminal, once they are asked for."""
        command = self.typed(line, meant)
        command[-1] = f"exec script --quiet --return --command '{command[-1]}' /dev/null"
        self.network.start(f"{self.name}: {line}", command, until="starting at word 1: ")
        recovering = self.network.running[f"{self.name}: {line}"]
        recovering.communicate(f"{words}\n".encode(), timeout=60)
        if recovering.returncode != 0:
            raise Failed(f"{line} ended with status {recovering.returncode}")

    def is_destroyed(self):
        """From one moment to the next, with all that is on it."""
        for name in [name for name in self.network.running if name.split(":")[0] == self.name]:
            process = self.network.running.pop(name)
            process.kill()
            process.wait()
        while self.root.exists():       # its broker may still be ending
            shutil.rmtree(self.root, ignore_errors=True)


def play(network):
    network.is_built(sys.argv[1])
    names = "hub", "garden", "attic", "cellar"
    everybody = [Machine(network, name, f"10.77.0.{number}") for number, name in enumerate(names, 1)]
    hub, *friends = everybody
    words = words_in(hub.does("quloud init --listen 0.0.0.0:4222 --replicas 1"))
    hub.runs_node()
    check(True, "the first machine has 24 words, and runs the broker")
    words_of_garden = friends_join(hub, *friends)
    for machine in everybody:
        backs_up(machine)
    tower = Machine(network, "tower", "10.77.0.9")
    broker_moves(hub, tower, friends)
    tower = broker_is_lost(tower, words, friends)
    friend_is_lost(friends[0], words_of_garden, tower)


def words_in(shown):
    words = re.findall(r"\d+\. ([a-z]+)", shown)
    if len(words) != 24:
        raise Failed(f"these are not 24 words:\n{shown}")
    return " ".join(words)


def friends_join(hub, garden, attic, cellar):
    hub.finds_others()
    garden.finds_others()
    code = hub.invites("garden")[2]
    words = words_in(garden.does("quloud join 7-river-ladder", {"7-river-ladder": code}))
    garden.runs_node()
    check(True, "garden joined with a code alone")
    code = hub.invites("attic")[2]
    attic.does("quloud join hub.example 7-river-ladder --replicas 1", {"7-river-ladder": code})
    attic.runs_node()
    check(True, "attic joined with address and code")
    address, ticket = hub.invites("cellar", "quloud invite garden --ticket").groups()
    cellar.does("quloud join ADDRESS CODE", {"ADDRESS": address, "CODE": ticket})
    cellar.runs_node()
    check(True, "cellar joined with a ticket")
    return words


def backs_up(machine):
    make_files(machine.documents)
    machine.network.run(["chown", "-hR", "1000:1000", machine.documents])
    machine.does("quloud backup ~/Documents")
    proved = re.search(r"(\d+) valid, 0 undecided, 0 lost", machine.does("quloud audit"))
    check(proved and machine.restores(machine.documents),
          f"{machine.name} backed up, had {proved and proved[1]} copies proved, and restored the same")


def broker_moves(hub, tower, friends):
    hub.does("quloud hub move ADDRESS", {"ADDRESS": "10.77.0.9"})
    for friend in friends:      # they ask when they start, and then every five minutes
        friend.ends("quloud node")
        friend.runs_node()
    while "all members have the new address" not in hub.does("quloud friends"):
        time.sleep(0.5)
    hub.ends("quloud node")
    hub.network.run(["cp", "-a", hub.root / "home", tower.root])
    tower.runs_node()
    for friend in friends:
        friend.does_at_last("quloud audit")
    check(tower.restores(tower.documents), "the broker moved to another address, and the friends followed")


def is_replaced(machine, address):
    """By an empty one at the same address; returns that, and the documents that were lost."""
    originals = machine.documents.rename(machine.network.folder / f"documents of {machine.name}")
    machine.is_destroyed()
    return Machine(machine.network, machine.name, address), originals


def broker_is_lost(tower, words, friends):
    tower, originals = is_replaced(tower, "10.77.0.9")
    tower.recovers(words, "quloud recover --listen 0.0.0.0:4222")
    tower.runs_node()
    tower.does_at_last("quloud audit")
    check(tower.restores(originals), "its machine was lost; a new one has everything back from 24 words")
    while not all(friend.name in tower.does("quloud friends") for friend in friends):
        time.sleep(0.5)
    for friend in friends:
        friend.does_at_last("quloud backup ~/Documents")
    check(True, "the friends came back by themselves, and back up there")
    return tower


def friend_is_lost(garden, words, tower):
    garden, originals = is_replaced(garden, "10.77.0.2")
    address, code = tower.invites("garden", "quloud invite garden --replace").groups()
    garden.recovers(words, "quloud join hub.example 3-copper-arctic --recover",
                    {"hub.example": address, "3-copper-arctic": code})
    check(garden.restores(originals), "garden was lost, too, was invited again, and has everything back")


def why_not():
    """What keeps it from being played here, if anything."""
    if os.geteuid() != 0:
        return "only root may make machines"
    for program in "ip", "unshare", "nsenter", "script", "dbus-daemon", "avahi-daemon", "nats-server":
        if not shutil.which(program):
            return f"{program} is not installed"
    if subprocess.run(["unshare", "--net", "--mount", "--uts", "true"]).returncode != 0:
        return "no namespaces may be made here"
    return None


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    if reason := why_not():
        print(f"not played: {reason}")
        sys.exit(77)
    perform(play, Network, seconds=600)
