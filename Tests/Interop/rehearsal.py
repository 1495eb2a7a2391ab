#!/usr/bin/env python3
"""Swift nodes and the Python member in one fabric: each backs up onto the other, audits it, and recovers from it.

Usage: rehearsal.py PATH-OF-QULOUD
"""

import json
import re
import socket
import sys
from pathlib import Path

from fleet import Fleet, check, make_files, perform, same

PYTHON = [sys.executable, "-u", str(Path(__file__).with_name("member.py"))]


class Fabric(Fleet):
    """Nodes in folders below one, which all meet at the broker of the first."""

    def __init__(self, quloud, folder):
        super().__init__(folder)
        self.quloud = str(Path(quloud).resolve())
        self.environment["QULOUD_BROKER_PUBLIC_HOST"] = "127.0.0.1"
        self.environment["QULOUD_OWNER_PIECES"] = "1 of 2"      # what Python reads then is a piece, and not the chunk
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = f"127.0.0.1:{free.getsockname()[1]}"

    def command(self, node, *words):
        return [self.quloud, *words, "--config", str(self.folder / node / "node.toml")]

    # What the story is made of

    def swift(self, node, *words, status=0):
        return self.run(self.command(node, *words), status=status)

    def python(self, *words, given=None):
        return self.run([*PYTHON, *words, "--state", "python"], given)

    def serve(self, node):
        self.start(node, self.command(node, "node"), until="node started")

    def join(self, name, by):
        """Invites somebody, who joins by `by(address, code)`."""
        code = self.start("invitation", self.command("hub", "invite", name), until=r"quloud join \S+ (\S+)")[1]
        told = by(self.address, code)
        self.stop("invitation")
        return told

    def join_swift(self, node, *options, words=None):
        data = str(self.folder / node / "data")
        self.join(node, lambda *told: self.run(self.command(node, "join", *told, "--data-dir", data, *options), words))

    def recover_swift(self, node, words):
        """A new Swift node with the words of somebody; returns where it restored the newest snapshot."""
        self.join_swift(node, "--quorum", "1", "--recover", "--words-file", "-", words=words)
        self.swift(node, "restore", "latest", "--to", f"by-{node}")
        return self.folder / f"by-{node}"


def play(fabric):
    files = fabric.folder / "files"
    make_files(files)

    def is_in(folder):      # each file has its whole path there
        return same(files, folder / str(files).lstrip("/"))

    shown = fabric.swift("hub", "init", "--listen", fabric.address, "--quorum", "2",
                         "--data-dir", str(fabric.folder / "hub/data"))
    words = " ".join(re.findall(r"\d+\. ([a-z]+)", shown))
    fabric.serve("hub")
    check(len(words.split()) == 24, "a Swift owner runs the broker")
    fabric.join_swift("bee")
    fabric.serve("bee")
    told = fabric.join("python", lambda *told: fabric.python("join", *told))
    check("as python" in told, "a Swift holder and Python joined, each with a code")

    fabric.start("python", [*PYTHON, "hold", "--state", "python"], until="holds")
    fabric.swift("hub", "backup", str(files))
    held = sorted((fabric.folder / "python/held").glob("*.sealed"), key=lambda path: path.stat().st_size)
    check(held, f"the Swift owner backed up onto both; Python holds {len(held)} chunks")
    all_valid = f"{2 * len(held)} valid"
    check(all_valid in fabric.swift("hub", "audit", "--all"), "both proved that they have every chunk")

    held[-1].write_bytes(held[-1].read_bytes()[:-1] + b"?")
    told = fabric.swift("hub", "audit", "--all", status=4)
    check("its replica is damaged" in told, "a chunk was damaged at Python, and the audit found it")
    fabric.swift("hub", "heal")
    check(all_valid in fabric.swift("hub", "audit", "--all"), "healing replaced it")

    files.rename(fabric.folder / "aside")
    told = fabric.swift("hub", "audit", "--all")
    check(all_valid in told and "with a copy" not in told, "with its files gone, the owner checked both and fetched nothing")
    (fabric.folder / "aside").rename(files)

    shared = json.loads(fabric.swift("hub", "share", "latest", str(files), "--json"))["words"]

    fabric.stop("bee")
    fabric.swift("hub", "restore", "latest", "--to", "restored")
    check(is_in(fabric.folder / "restored"), "with the Swift holder gone, the Swift owner restored from Python")
    fabric.python("recover", "recovered", given=words)
    check(is_in(fabric.folder / "recovered"), "Python recovered the Swift owner's files from 24 words")
    fabric.python("read", "shared", given=" ".join(shared))
    check(same(files, fabric.folder / "shared" / files.name), "Python read what was shared with 12 words")
    check(is_in(fabric.recover_swift("twin", words)), "so did a new Swift node, from what Python holds")

    for line in fabric.python("store", str(files / "large")).splitlines():
        check(True, f"Python as an owner: {line}")
    words = fabric.python("backup", str(files)).splitlines()[-1]
    check(is_in(fabric.recover_swift("phoenix", words)), "Python backed up, and a new Swift node recovered it")
    new, known = re.search(r"(\d+) new .* (\d+) already stored", fabric.swift("phoenix", "backup", str(files))).groups()
    check(int(new) <= 3 < int(known), f"backing up again, it knew all {known} chunks of files: both cut and seal alike")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    perform(play, lambda folder: Fabric(sys.argv[1], folder), seconds=300)
