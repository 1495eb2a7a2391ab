"""`heir` is a half-done recovery of `host` from its disk: it awaits the members, and one file of its restore."""

from pathlib import Path

from extended.network import do
from fabric import UNSAFE, Node, modest, read, same, write
from stored import history

from . import members, sets
from .reports import awaited, compare, status


def remembered(net):
    report = status(net["heir"], "status of a recovery that waits")
    (gap,) = [one for one in report["machine"]["recoveryGaps"] if "remainder" in one]
    return {
        "the time of the recovery": report["owner"]["recoveredAt"],
        "the awaited sources": awaited(net["heir"]),
        "the former network": [one["network"]["role"] for one in report["owner"]["awaitedSources"]],
        "what the restore has left": [gap["name"], gap["remainder"]["paths"], gap["remainder"]["needsOverwrite"]],
    }


def store(net):
    """While `host` is stopped."""
    node = net.nodes["heir"] = Node(net.root, "heir", net.program)
    node.extra = dict(UNSAFE)
    Path(net.root, "excludes").unlink()
    line = f"recover --words-file - --data-dir {node.data} --from {net.root}/attic --listen 127.0.0.1:0"
    do(node, line, "recover that awaits members", stdin=" ".join(net.expected["host"]["words"]), ok=(3,))
    write(f"{net.root}/excludes", sets.PATTERNS)
    modest(node)
    net.file("papers/first.bin", "is in the way")
    do(node, "restore papers --to /", "restore in place that leaves a file", ok=(3,))
    net.expected["heir"] = remembered(net)


def check(net):
    node = net["heir"]
    compare(remembered(net), net.expected["heir"])
    same("its exclude file", [read(path) for path in Path(node.data).glob("excludes-*")], [sets.PATTERNS])
    do(node, "prune", "prune while a recovery waits", ok=(13,))


def host_again(net):
    """As *Start a network* does."""
    node = net["heir"]
    node.set("broker", "listen", f"127.0.0.1:{net['host'].port}")
    node.set("broker", "public_host", "127.0.0.1")
    net.start("heir")
    members.await_members(net, node)
    history(node, net.expected["host"]["snapshots"])
