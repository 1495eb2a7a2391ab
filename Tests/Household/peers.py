"""What the stories about links share: households with ordinary lines, their paths to each other, and their traffic."""

import os
import shlex
import time
from contextlib import contextmanager
from dataclasses import dataclass

import readme
from machine import Machine
from network import BROKER_PORT, LINK_PORT
from story import eventually, expect

MB = 1_000_000
UP, DOWN = 10, 50
# Several chunks, so that a single one on the wrong path exceeds what `sparing` allows for requests and receipts.
SIZE = 4 * MB
NODE_ID = r"\b([0-9a-f]{64})\W"


# Setting up

def household(internet, kind=None):
    home = internet.home(kind)
    home.shape(UP, DOWN)
    home.imitate_provider()
    return home


def init(machine, options="--no-holder", listen="0.0.0.0"):
    """Makes the machine a broker host. By default it holds nothing, so chunks on its line are relayed ones."""
    machine.sudo(f"quloud init --listen '{listen}:{BROKER_PORT}' {options}")


def found(internet):
    hub = Machine(household(internet), "hub")
    hub.home.forward(BROKER_PORT, hub.address)
    init(hub)
    readme.start(hub)
    return hub


def join(hub, machine, quorum, address="hub.example"):
    """Does not start the node. The machine remembers its recovery phrase."""
    code = shlex.quote(hub.json(f"quloud invite {machine.name} --ticket")[0]["code"])
    line = f"quloud join {address} {code} --quorum {quorum}"
    # The previous release may accept guests only a moment after `invite` has ended.
    machine.words = eventually(f"{machine.name} has joined", lambda: machine.json(line, (0, 20)))[-1]["words"]


def open_link_port(machine):
    """Forwards the port, and gives the household a DNS name."""
    machine.home.forward(LINK_PORT, machine.address)
    machine.home.internet.publish(f"{machine.name}.example", machine.home.public)
    machine.sudo(f"quloud config set links.public_host {machine.name}.example")


def add_member(hub, name, quorum, home=None, is_reachable=False):
    """A running member, in a new household unless one is given."""
    machine = Machine(home or household(hub.home.internet), name)
    join(hub, machine, quorum)
    if is_reachable:
        open_link_port(machine)
    readme.start(machine)
    return machine


def recover_from(friend, address, new, words):
    """Recovers an owner on the new machine, with the help of one friend at that address."""
    new.write("~/words", " ".join(words))
    recovering = new.begin(f"quloud recover --from {address} --words-file - <words")
    node = recovering.shows(NODE_ID)[1]
    # Long enough for the first attempts, which the friend must turn down.
    time.sleep(3)
    expect(recovering.process.poll() is None, "the recovery waits until the friend admits the machine")
    friend.sudo(f"quloud friends admit {node}")
    recovering.ends()


# Paths

def status(machine):
    return machine.json("quloud status", (0, 3, 4))[0]


def reported_path(machine, peer):
    """The entry that `status` has for the peer; empty if there is none."""
    node, entries = status(peer)["node"], status(machine)["machine"]["links"]["peers"]
    return next((entry for entry in entries if entry["node"] == node), {})


def listed_path(machine, peer):
    """What `friends` says after it has tried to link."""
    friends = machine.json("quloud friends")[0]["friends"]
    return next((friend.get("path") for friend in friends if friend["name"] == peer.name), None)


def await_path(machine, peer, path, **details):
    """Waits until `friends` and `status` both show the path, and the latter has these fields."""
    wanted = {"path": path, **details}
    eventually(f"{machine.name} reports {wanted} for {peer.name}",
               lambda: listed_path(machine, peer) == path and wanted.items() <= reported_path(machine, peer).items())


# Data

@dataclass
class Films:
    """A folder of new, incompressible files."""
    machine: Machine
    folder: str
    snapshot: str = ""

    @classmethod
    def write(cls, machine, size=SIZE):
        films = cls(machine, f"/home/ada/films-{os.urandom(4).hex()}")
        machine.path(films.folder).mkdir()
        for number in range(2):
            machine.path(f"{films.folder}/film-{number}").write_bytes(os.urandom(size // 2))
        return films

    def back_up(self):
        report = self.machine.json(f"quloud backup {self.folder}")[-1]
        expect(report["isProtected"], f"the backup has all its replicas: {report}")
        self.snapshot = report["snapshot"]
        return self

    def restore(self):
        expect(readme.restores(self.machine, self.snapshot, [self.folder]), f"{self.machine.name} restores its films")


def back_up(machine, size=SIZE):
    return Films.write(machine, size).back_up()


def audit(machine):
    """Expects every replica to be valid."""
    report = machine.json("quloud audit")[-1]
    expect(report["valid"] == report["challenged"] > 0 and not report["lost"] and not report["silent"],
           f"every replica of {machine.name} is valid: {report}")


@contextmanager
def sparing(machine, size=SIZE):
    """Expects the household's line to carry almost nothing of that many bytes."""
    before = machine.home.bytes_on_line()
    yield
    carried = machine.home.bytes_on_line() - before
    expect(carried < size / 4, f"the line of {machine.name} is spared, but it carried {carried} bytes")


@contextmanager
def relaying(hub, size=SIZE):
    """Expects the host to pass on at least that many bytes."""
    before = hub.home.bytes_uploaded()
    yield
    sent = hub.home.bytes_uploaded() - before
    expect(sent >= size, f"the host relays {size} bytes, but it sent only {sent}")
