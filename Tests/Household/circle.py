"""What the stories about rooms and tables share: members on one LAN, their mishaps, and a search for planted words."""

import json
import os
import re
import shlex
import shutil
from concurrent.futures import ThreadPoolExecutor

import peers
import readme
from machine import ENGINE, Machine
from network import BROKER_PORT
from story import Skipped, eventually, expect

AWAY, NO_BROKER = 3, 20
# The one folder that the broker may write to.
TRACE = "/var/lib/quloud/broker/server/store/trace"
TRACING_BROKER = f"""#!/bin/sh
exec {shutil.which("nats-server")} "$@" --trace --log store/trace
"""


def found(internet, is_traced=False):
    """The broker host, which is a holder. A traced broker logs every message that it passes on, without TLS."""
    if not os.environ.get("QULOUD_TEST_BFV"):
        raise Skipped("QULOUD_TEST_BFV does not name the environment of the BFV engine")
    hub = Machine(internet.home(), "hub")
    hub.home.forward(BROKER_PORT, hub.address)
    peers.init(hub, "--quorum 1")
    if is_traced:
        hub.write("/srv/tracing-broker", TRACING_BROKER)
        hub.path("/srv/tracing-broker").chmod(0o755)
        hub.sudo("quloud config set broker.server /srv/tracing-broker")
    return hub


def give_engine(machine):
    machine.sudo(f"quloud config set bfv.folder {ENGINE}")


def together(work, machines):
    with ThreadPoolExecutor() as pool:
        return list(pool.map(work, machines))


def insist(machine, line, status=0):
    """Repeats a command while it finds a peer away, as one is for a moment after its start."""
    def attempt():
        outcome = machine.sudo(line, (status, AWAY, NO_BROKER))
        is_away = outcome.status == NO_BROKER or re.search("(Host|Tallier|Evaluator)Away", outcome.text)
        expect(is_away or outcome.status == status, f"{line} ends with status {status}:\n{outcome.text}")
        return None if is_away else outcome
    return eventually(f"the peers answer {machine.name}'s {line}", attempt)


def report(machine, line):
    return json.loads(insist(machine, f"{line} --json").output.splitlines()[-1])


def crash(*machines):
    """kill -9, and a new start."""
    for machine in machines:
        machine.kill()
    together(Machine.start, machines)


def replace(hub, lost):
    """Destroys a member's machine, and returns a new one that has only its 24 words. The node is not started."""
    lost.destroy()
    new = Machine(lost.home, lost.name)
    new.words = lost.words
    code = shlex.quote(hub.json(f"quloud invite {lost.name} --replace --ticket")[0]["code"])
    new.sudo(f"quloud join {hub.address} {code} --recover --no-holder --words-file -", given=" ".join(new.words))
    return new


def start(machines):
    together(readme.start, machines)


def expect_unknown(words, machines):
    """No file of these machines' nodes has any of the words, nor has their journal or a broker's trace."""
    for machine in machines:
        files = [machine.log]
        for folder in "/var/lib", "/etc/quloud", "/tmp", "/run":
            files += machine.path(folder).rglob("*")
        expect(machine.path("/var/lib/quloud/catalog.sqlite") in files, f"the files of {machine.name} are searched")
        for file in files:
            try:
                content = file.read_bytes() if file.is_file() else b""
            except FileNotFoundError:
                continue
            known = [word for word in words if (word if isinstance(word, bytes) else word.encode()) in content]
            expect(not known, f"{file} on {machine.name} does not have {known}")
