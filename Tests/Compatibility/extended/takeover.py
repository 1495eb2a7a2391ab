"""The first broker host is lost, and `host` takes over. All members but `late` follow."""

import shutil

import fabric
from fabric import same, until

from . import bucket, disk
from .network import LEASE, do

FIRST_PORT = 24220
MEMBERS = {
    "host": ("--quorum", "1", "--no-holder"),
    "anna": ("--quorum", "1", "--no-holder"),
    "ben": ("--quorum", "1"),
    "cloud": ("--no-owner",),
    "late": ("--quorum", "1", "--no-holder"),
}


def names(node):
    return {friend["name"] for friend in node.one("friends", ok=None).get("friends", [])}


def awaited(net):
    return net["host"].one("hub", "status", ok=None).get("awaited")


def store(net, port):
    first = fabric.host(net.root, net.program, FIRST_PORT, "--no-holder", name="first").start()
    for name, options in MEMBERS.items():
        net.nodes[name] = fabric.join(first, name, *options)
        if name != "cloud":
            net[name].set("owner", "lease", LEASE)
    bucket.configure(net)
    net.start(*MEMBERS)
    until("all know each other", lambda: all(names(net[name]) >= MEMBERS.keys() - {name} for name in MEMBERS))
    net.stop("late")
    disk.store(net)
    first.stop()
    shutil.rmtree(first.folder)

    address = f"127.0.0.1:{port}"
    do(net["host"], f"hub takeover {address} --listen {address}")
    net["host"].port = port
    for name in "anna", "ben", "cloud":
        do(net[name], f"hub follow host {address}")
    until("only late is awaited", lambda: awaited(net) == ["late"])


def check(net):
    same("members that have yet to follow", awaited(net), ["late"])
    net["late"].one("hub", "follow", "host", f"127.0.0.1:{net['host'].port}")
    net.start("late")
    until("nobody is awaited", lambda: awaited(net) == [])
