"""Ours, set up as README does, with invitations, TLS and links: a broker host, four holders and an owner on loopback,
each a process of its own; three durable copies."""

import glob
import json
import os
import subprocess
import sys
import tempfile
import time

import wire
from contender import Contender, verify
from machine import Daemon, Failure, free_port, read, wait_until
from modules import report

QUORUM = 3
BROKER_UNREACHABLE = 20


class Quloud(Contender):
    name = "ours"
    holders = [f"holder-{number}" for number in range(1, 5)]
    settings = {}
    stories = {
        "A": ["backup", "restore", "audit"], "B": ["backup", "again", "restore"], "C": ["backup", "again", "restore"],
        "D": ["backup", "one", "restore"], "small-sparse": ["backup"], "sparse": ["backup"],
    }

    def __init__(self, sandbox, options):
        super().__init__(sandbox, options)
        if options.against and "A" in self.stories and os.path.exists("/dev/fuse"):
            # No peer is measured with these.
            self.stories = self.stories | {name: [*self.stories[name], "dump", "mount"] for name in "AB"}

    @property
    def program(self):
        return self.options.quloud

    def prepare(self):
        self.environment = {key: value for key, value in os.environ.items() if not key.startswith("QULOUD_")}
        self.environment["QULOUD_HOLDER_RESERVE_FREE"] = "64 MiB"
        # Out of Avahi's reach, no build announces anything on the machine's real network.
        self.environment["DBUS_SYSTEM_BUS_ADDRESS"] = f"unix:path={self.sandbox.path('no-bus')}"
        self.environment.update(self.settings)
        if self.options.unsafe:
            self.environment["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM"] = "true"
        helped = subprocess.run([self.program, "help", "invite"], capture_output=True, check=False)
        self.can_invite = helped.returncode == 0

    def begin(self):
        self.prepare()
        self.found()
        for name in self.holders:
            self.node(name, "--no-owner")
        self.node("owner", "--no-holder", "--quorum", str(QUORUM))
        started = [self.start(name) for name in [*self.holders, "owner"]]
        for child in started:
            child.wait_for("node started")
        self.daemons += started
        self.await_links()

    def found(self):
        self.address = f"127.0.0.1:{free_port()}"
        self.create("hub", "init", "--no-owner", "--no-holder", "--listen", self.address)
        self.daemons = [self.start("hub")]
        self.daemons[0].wait_for("node started")
        self.daemons.append(Daemon(int(read(self.sandbox.path("hub", "data", "broker", "broker.pid"))), "broker", None))

    def node(self, name, *arguments):
        if self.can_invite:
            code = json.loads(self.call("hub", "invite", name, "--ticket", "--json").splitlines()[0])["code"]
            self.create(name, "join", self.address, code, *arguments)
        else:
            # The first release, for --against, has only the shared password.
            self.create(name, "init", "--broker", f"nats://{self.address}", "--user", "quloud", "--password-file",
                        self.sandbox.path("hub", "data", "broker", "broker.password"), *arguments)

    def create(self, name, command, *arguments):
        os.makedirs(self.sandbox.path(name))
        # Older hosts may accept guests only a moment after `invite` has ended.
        self.call(name, command, *arguments, "--data-dir", self.sandbox.path(name, "data"), attempts=3)

    def call(self, node, command, *arguments, attempts=1):
        """The output of a command that is not measured."""
        done = subprocess.run([*self.quloud(command, node), *arguments], env=self.environment_of(node),
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if done.returncode == BROKER_UNREACHABLE and attempts > 1:
            time.sleep(2)
            return self.call(node, command, *arguments, attempts=attempts - 1)
        if done.returncode != 0:
            raise Failure(f"quloud {command}: {done.stderr.strip()}")
        return done.stdout

    def environment_of(self, node):
        # A broker on loopback takes invitations only if it has a public address.
        is_host = node == "hub" and self.can_invite
        return self.environment | ({"QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1"} if is_host else {})

    def paths(self):
        """The paths from the owner to its holders. A build without links names none."""
        friends = json.loads(self.call("owner", "friends", "--json"))["friends"] if self.can_invite else []
        return {friend.get("path") for friend in friends if friend["name"] in self.holders}

    def await_links(self):
        """A build with links must not be measured over the relay unnoticed."""
        if not any(self.paths()):
            print(f"  note: {self.program} has no links, so the broker relays everything", file=sys.stderr)
        else:
            wait_until(lambda: self.paths() == {"direct"}, 60, "the owner has no link to some holders")

    def wire(self):
        return wire.received(self.daemons)

    def quloud(self, command, node):
        return [self.program, command, "--config", self.sandbox.path(node, "node.toml")]

    def start(self, node):
        return self.sandbox.daemon(node, self.quloud("node", node), self.environment_of(node))

    def stores(self):
        return [self.sandbox.path(name, "data") for name in self.holders]

    def idle(self):
        """Resident bytes of each daemon that has nothing to do."""
        time.sleep(3)
        return {child.name: child.memory("VmRSS") for child in self.daemons}

    def owner(self, command, *arguments):
        done = self.sandbox.step(
            [*self.quloud(command, "owner"), *arguments, "--json"], self.daemons, self.wire, self.environment)
        done.facts = report.last_object(self.sandbox.path("output"))
        return done

    def value(self, done, key):
        return report.find(done.facts, key)

    def fact(self, key, command, *arguments):
        """A value in the report of a command of the owner that is not measured."""
        return report.find(json.loads(self.call("owner", command, *arguments, "--json").splitlines()[-1]), key)

    # MARK: Steps

    def backup(self, corpus):
        done = self.owner("backup", corpus.folder)
        if not self.value(done, "isProtected"):
            raise Failure(f"not on {QUORUM} holders: {json.dumps(done.facts)[:400]}")
        return done

    def again(self, corpus):
        done = self.backup(corpus)
        if self.value(done, "unchangedFiles") != self.value(done, "files"):
            raise Failure(f"not all files count as unchanged: {json.dumps(done.facts)[:400]}")
        return done

    def restore(self, corpus, target):
        return self.owner("restore", "latest", "--to", target)

    def one(self, corpus, target):
        return self.owner("restore", "latest", os.path.join(corpus.folder, "one"), "--to", target)

    def dump(self, corpus):
        return self.archive([*self.quloud("dump", "owner"), "latest", corpus.folder], corpus, self.daemons)

    def mount(self, corpus):
        """Reads every file through a new mount."""
        folder = self.sandbox.path("mounted")
        os.mkdir(folder)
        child = self.sandbox.daemon("mount", [*self.quloud("mount", "owner"), folder], self.environment)
        wait_until(lambda: os.path.ismount(folder), 60, "the snapshots are not mounted")
        try:
            return self.archive(["tar", "-c", "-C", f"{folder}/other/latest{corpus.folder}", "."], corpus,
                                [*self.daemons, child])
        finally:
            child.stop()

    def archive(self, command, corpus, daemons):
        """Measures a command that prints a tar archive of the corpus, and checks the archive."""
        file, target = self.sandbox.path("archive"), tempfile.mkdtemp(dir=self.sandbox.folder)
        done = self.sandbox.step(["sh", "-c", 'exec "$@" >"$0"', file, *command], daemons, None, self.environment)
        subprocess.run(["tar", "-xf", file, "-C", target], check=True)
        verify(target, corpus.contents)
        return done

    def audit(self, corpus):
        done = self.owner("audit")
        if not 0 < self.value(done, "challenged") == self.value(done, "valid"):
            raise Failure(f"not all replicas are valid: {json.dumps(done.facts)[:400]}")
        return done


class Pieces(Quloud):
    """Ours with eight holders, any four of which bring everything back."""
    name = "pieces"
    holders = [f"holder-{number}" for number in range(1, 9)]
    settings = {"QULOUD_OWNER_PIECES": "4 of 8"}
    stories = {"A": ["backup", "restore", "repair", "restore_rest"], "D": ["backup"]}

    def repair(self, corpus):
        """The last holder loses a tenth of its pieces, and the source is gone: an audit finds out, and they are made again."""
        blobs = glob.glob(self.sandbox.path(self.holders[-1], "data", "blobs", "??", "*"))[::10]
        owner = next(child for child in self.daemons if child.name == "owner")
        lost, before = sum(map(os.path.getsize, blobs)), wire.exchanged(owner)
        for blob in blobs:
            os.remove(blob)
        os.rename(corpus.folder, corpus.folder + "-away")
        try:
            subprocess.run(self.quloud("audit", "owner"), env=self.environment, capture_output=True, check=False)
            done = self.owner("heal")
        finally:
            os.rename(corpus.folder + "-away", corpus.folder)
        done.facts["traffic"] = (wire.exchanged(owner) - before) / lost
        return done

    def restore_rest(self, corpus, target):
        """The first four holders die without a word."""
        lost = [child for child in self.daemons if child.name in self.holders[:4]]
        for child in lost:
            child.process.kill()
            child.process.wait()
        self.daemons = [child for child in self.daemons if child not in lost]
        return self.restore(corpus, target)


class OtherQuloud(Quloud):
    """Another build of quloud, such as one of an earlier commit."""
    name = "other"

    @property
    def program(self):
        return self.options.against
