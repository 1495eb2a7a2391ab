"""The network of `host`. Its member anna owns a converted bucket, converted pieces, and a disk that ben handed back."""

import os
import shutil

from extended import bucket
from extended.network import LEASE, do, insist
from fabric import UNSAFE, Node, host, join, listing, modest, noise, same, scratch, until
from stored import DONE, history
from story import note_history, snapshot

from . import web

PAGE_PORT = 24262
MEMBERS = "anna", "ben", "carl"


def create(net, port):
    node = net.nodes["host"] = host(net.root, net.program, port, "--quorum", "3")
    node.set("owner", "lease", LEASE)
    node.set("strangers", "work_bits", 8)
    web.configure(node, PAGE_PORT)
    net.start("host")
    net.nodes["anna"] = join(node, "anna", "--quorum", "1", "--no-holder")
    net["anna"].set("owner", "lease", LEASE)
    net.expected["anna"] = {"words": net["anna"].words, "snapshots": []}


def note(net, made):
    net.expected["anna"]["snapshots"] += note_history(net["anna"], [made])


def store_converted_bucket(net):
    node = net.nodes["cloud"] = join(net["host"], "cloud", "--no-owner")
    bucket.configure(net)
    net["host"].one("grant", "anna", "0")
    net.start("anna", "cloud")
    note(net, snapshot(net["anna"], os.path.dirname(net.file("anna/early/scan.bin", noise("early", 30_000)))))
    node.stop()
    do(net["anna"], f"stores convert attic --node-config {node.config} --no-counts", "stores convert")
    net["host"].one("friends", "remove", "cloud", "--force")
    shutil.rmtree(net.nodes.pop("cloud").folder)


def admit(net):
    net.nodes["ben"] = join(net["host"], "ben")  # a worker or a delegate has to be an owner
    net.nodes["carl"] = join(net["host"], "carl", "--no-owner")


def store_pieces(net):
    """The vault begins with replicas."""
    anna = net["anna"]
    net["host"].one("grant", "anna", "1GiB")
    anna.one("config", "set", "owner.quorum", "3")
    until("anna's holders have her data", lambda: anna.run("heal").returncode == 0)
    top = os.path.dirname(net.file("anna/photos/beach.jpg", noise("beach", 70_000)))
    anna.one("sets", "add", "photos", top, "--schedule", "manual", "-o", "vault=photos")
    note(net, snapshot(anna, top, "photos"))
    anna.one("sets", "edit", "photos", "-o", "pieces=2 of 3")
    same("there is something to convert", do(anna, "convert photos", "convert")["chunks"] > 0, True)
    do(anna, "convert photos --yes", "convert --yes")
    given = insist(anna, "delegate add ben --rebuild-pieces", "delegate add --rebuild-pieces")
    net.expected["repairToken"] = given["token"]


def store_handed_back(net):
    for name in "ben", "carl":
        os.mkdir(f"{net.root}/from-{name}")
        do(net[name], f"holdings export anna {net.root}/from-{name}")


def check(net):
    anna = net["anna"]
    history(anna, net.expected["anna"]["snapshots"])
    same("chunks of the photos that are not pieces", anna.one("convert", "photos")["chunks"], 0)
    for options in "", "--node attic":
        report = insist(anna, f"audit {options}", "audit of holders and a store")
        same(f"anna's audit proves everything ({report})", 0 < report["valid"] == report["challenged"], True)


def check_delegate(net):
    given, held = net["anna"].one("delegate", ok=(0, 3))["given"], net["ben"].one("delegate", ok=(0, 3))["held"]
    same("the token, at owner and delegate", [one["token"] for one in given + held], [net.expected["repairToken"]] * 2)
    same("it lets the delegate rebuild pieces", given[0]["rebuildsPieces"], True)


def recovered(net, places, what):
    """Another machine of anna's, which has no network."""
    new = Node(scratch(), "anna", net.program)
    new.extra = dict(UNSAFE)
    line = f"recover --words-file - --data-dir {new.data} {places}"
    do(new, line, what, stdin=" ".join(net.expected["anna"]["words"]), ok=(0, 3))
    modest(new)
    return new


def check_handed_back(net):
    """Each disk has one of the two pieces that a chunk of the photos needs."""
    disks = f"--from {net.root}/from-ben --from {net.root}/from-carl"
    history(recovered(net, disks, "recover --from handed-back disks"), net.expected["anna"]["snapshots"])


def check_restore_from(net):
    """Her holders and her bucket are away."""
    early, target = net.expected["anna"]["snapshots"][0], scratch()
    do(net["anna"], f"restore {early['id']} --to {target} --from {net.root}/from-ben", "restore --from", ok=DONE)
    same("the files from the disk", listing(target + early["top"]), early["entries"])


def check_converted_bucket(net, access):
    new = recovered(net, f"--from s3://backups/quloud {access}", "recover --from a converted bucket")
    history(new, net.expected["anna"]["snapshots"])
