"""Ours: a broker, four holders and an owner, each a process of its own; three durable copies."""

import glob
import json
import os
import subprocess
import time

import wire
from contender import Contender
from machine import Daemon, Failure, read
from modules import report

QUORUM = 3


class Quloud(Contender):
    name = "ours"
    holders = [f"holder-{number}" for number in range(1, 5)]
    settings = {}
    stories = {
        "A": ["backup", "restore", "audit"], "B": ["backup", "again", "restore"], "C": ["backup", "again", "restore"],
        "D": ["backup", "one"], "small-sparse": ["backup"], "sparse": ["backup"],
    }

    @property
    def program(self):
        return self.options.quloud

    def begin(self):
        self.environment = {key: value for key, value in os.environ.items() if not key.startswith("QULOUD_")}
        self.environment["QULOUD_HOLDER_RESERVE_FREE"] = "64 MiB"
        self.environment.update(self.settings)
        if self.options.unsafe:
            self.environment["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM"] = "true"
        self.node("hub", "--no-owner", "--no-holder", "--broker", "embedded")
        self.daemons = [self.start("hub")]
        self.daemons[0].wait_for("node started")
        broker = self.sandbox.path("hub", "data", "broker")
        port = read(os.path.join(broker, "broker.port")).strip()
        self.daemons.append(Daemon(int(read(os.path.join(broker, "broker.pid"))), "broker", None))
        fabric = ["--broker", f"nats://127.0.0.1:{port}", "--user", "quloud",
                  "--password-file", os.path.join(broker, "broker.password")]
        for name in self.holders:
            self.node(name, "--no-owner", *fabric)
        self.node("owner", "--no-holder", "--quorum", str(QUORUM), *fabric)
        started = [self.start(name) for name in [*self.holders, "owner"]]
        for child in started:
            child.wait_for("node started")
        self.daemons += started
        self.wire = lambda: wire.payload(int(port))

    def node(self, name, *arguments):
        os.makedirs(self.sandbox.path(name))
        made = subprocess.run(
            [*self.quloud("init", name), "--data-dir", self.sandbox.path(name, "data"), *arguments],
            env=self.environment, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, check=False)
        if made.returncode != 0:
            raise Failure(f"quloud init: {made.stderr.strip()}")

    def quloud(self, command, node):
        return [self.program, command, "--config", self.sandbox.path(node, "node.toml")]

    def start(self, node):
        return self.sandbox.daemon(node, self.quloud("node", node), self.environment)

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
        lost, before = sum(map(os.path.getsize, blobs)), self.wire()
        for blob in blobs:
            os.remove(blob)
        os.rename(corpus.folder, corpus.folder + "-away")
        try:
            subprocess.run(self.quloud("audit", "owner"), env=self.environment, capture_output=True, check=False)
            done = self.owner("heal")
        finally:
            os.rename(corpus.folder + "-away", corpus.folder)
        # Each byte goes to the broker, and from it.
        done.facts["traffic"] = (self.wire() - before) / 2 / lost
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
