"""The node `solo` has no network. It backs up to its own disk `usb` and its own bucket `cloud`."""

import os
import shutil

from extended import bucket
from extended.browser import Browser
from extended.network import do, do_all
from fabric import UNSAFE, Node, modest, same, until

from . import web

PAGE_PORT = 24260
BUCKET = "s3://backups/solo"


def access(net):
    """The options that open the stand-in S3 server."""
    return f"--endpoint http://127.0.0.1:{bucket.PORT} --region fixture --credentials {net.root}/credentials"


def program(net, token):
    """A client of its API."""
    client = Browser(net["solo"], PAGE_PORT)
    client.key = token
    return client


def create(net):
    node = net.nodes["solo"] = Node(net.root, "solo", net.program)
    node.extra = dict(UNSAFE)
    net.expected["words"] = node.one("init", "--data-dir", node.data)["words"]
    modest(node)
    node.set("node", "name", "solo")
    web.configure(node, PAGE_PORT)
    net.start("solo")
    os.mkdir(f"{net.root}/usb")
    do(node, f"stores add usb {net.root}/usb --off-site --away-max 5w", "stores add of a disk")
    do(node, f"stores add cloud {BUCKET} {access(net)} --sample-percent 10", "stores add of a bucket")


def await_current(node):
    until("the stores are up to date", lambda: all(store["isCurrent"] for store in node.all("stores")))


def described(node):
    return [{key: store[key] for key in ("name", "node", "isOffSite", "isReadOnly")} for store in node.all("stores")]


def sets(node):
    return sorted(one["name"] for one in do_all(node, "sets", "sets"))


def note(net):
    await_current(net["solo"])
    prove(net)
    net.expected["stores"], net.expected["sets"] = described(net["solo"]), sets(net["solo"])


def check(net):
    await_current(net["solo"])
    same("the stores", described(net["solo"]), net.expected["stores"])


def prove(net, names=("usb", "cloud")):
    for name in names:
        report = do(net["solo"], f"audit --node {name}", "audit of a store")
        same(f"the audit of {name} proves everything ({report})", 0 < report["valid"] == report["challenged"], True)
    lacking = {one["name"]: one["lackingChunks"] for one in do_all(net["solo"], "stores")}
    same("chunks that the stores lack", [lacking[name] for name in names], [0] * len(names))


def recover(net, store, place=None, ok=(0,)):
    """A new machine takes the place of `solo`, and has only the phrase and one store."""
    net["solo"].stop()
    shutil.rmtree(net["solo"].folder)
    new = net.nodes["solo"] = Node(net.root, "solo", net.program)
    new.extra = dict(UNSAFE)
    place = place or (f"{net.root}/usb" if store == "disk" else f"{BUCKET} {access(net)}")
    line = f"recover --words-file - --data-dir {new.data} --from {place}"
    report = do(new, line, f"recover --from a {store}", stdin=" ".join(net.expected["words"]), ok=ok)
    modest(new)
    net.start("solo")
    same(
        "the recovered stores",
        sorted((one["name"], one["node"]) for one in new.all("stores", ok=(0, 3))),
        sorted((one["name"], one["node"]) for one in net.expected["stores"]),
    )
    same("the recovered sets", sets(new), net.expected["sets"])
    return report


def take_up_disk(net):
    """After a recovery, so that the node may write there again."""
    do(net["solo"], f"stores add usb {net.root}/usb", "stores add after a recovery")
    # The bucket's key was lost with the machine.
    for source in net["solo"].one("status", ok=None)["owner"].get("awaitedSources", []):
        net["solo"].one("recover", "--without", source["name"])
