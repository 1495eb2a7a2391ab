"""Unpacks a fixture, and compares what its nodes give back with what it expects."""

import json
import os
import sqlite3
import sys
import tarfile
import time
from pathlib import Path

from fabric import Node, Wrong, free_port, listing, read, same, scratch, until
from story import rows

# Only root can give files back to their owner, who was root. Everything else is compared here.
DONE = (0,) if os.getuid() == 0 else (0, 3)


class Skipped(str):
    """The title of a step that cannot run on this machine."""


def described(fixture):
    """Its expected.json."""
    with tarfile.open(fixture) as archive:
        return json.load(archive.extractfile("./expected.json"))


def unpack(fixture, program, old):
    root = scratch()
    with tarfile.open(fixture) as archive:
        archive.extractall(root, **({"filter": "fully_trusted"} if hasattr(tarfile, "data_filter") else {}))
    expected = json.loads(read(f"{root}/expected.json"))
    port = free_port(expected["port"])
    if port != expected["port"]:
        # Friends have the old address in a signed list, and would knock there.
        print(f"port {expected['port']} is in use, and no network namespace can be had: not checked")
        sys.exit(77)
    nodes = {name: Node(root, name, old if name in ("ben", "carl") else program) for name in expected["nodes"]}
    for node in nodes.values():
        Path(node.config).write_text(read(node.config).replace(expected["root"], root))
        node.port = port
    return root, nodes, expected


def restored(owner, wanted, name):
    target = scratch()
    has_shrunk = any(tag.startswith("shrunk@") for tag in wanted.get("listed", {}).get("tags", []))
    ok = (3,) if has_shrunk else DONE
    same("what was not restored", owner.one("restore", name, "--to", target, ok=ok)["problems"], 0)
    top = target + wanted["top"]
    if wanted["entries"] is not None:
        same(f"snapshot {wanted['id'][:8]}", listing(top), wanted["entries"])
    for file, content in wanted.get("rows", {}).items():
        same(f"rows of {file} in {wanted['id'][:8]}", rows(sqlite3.connect(f"{top}/{file}")), content)
    return top


def history(owner, snapshots):
    """Snapshots are found by their times: a migration may give them other ids."""
    listed = {s["createdAt"]: s for s in owner.all("snapshots")}
    for wanted in snapshots:
        found = listed.get(wanted["listed"]["createdAt"], {})
        same(f"snapshot {wanted['id'][:8]} as listed", {k: found.get(k) for k in wanted["listed"]}, wanted["listed"])
        top = restored(owner, wanted, found["id"])
    return top


def audit(owner):
    report = owner.one("audit")
    if not 0 < report["valid"] == report["challenged"]:
        raise Wrong(f"audit: {report['valid']} of {report['challenged']} valid")
    # The node gives an old snapshot list the redundancy of the strongest set, which takes a moment. 3: the last backup is old.
    until("no chunk is below its quorum", lambda: owner.one("status", ok=(0, 3))["owner"]["chunksBelowQuorum"] == 0)


def days_old(expected):
    return (time.time() - expected["madeAt"]) / 86400 + float(os.environ.get("COMPAT_DAYS_LATER") or 0)


def migrate(nodes, program):
    for node in nodes if os.environ.get("COMPAT_MIGRATE") else []:
        if node.program == program:
            node.one(*os.environ["COMPAT_MIGRATE"].split())


def keep_running(nodes):
    """As the service does: a node that meets a broker which does not know it yet ends with 20, and is started again."""
    for node in nodes:
        if not node.process or node.process.poll() == 20:
            node.stop()
            node.start(wait=False)
