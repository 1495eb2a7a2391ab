"""The open network of `host`, which backs up to its disk `attic` and to its members."""

import os
import shutil

from extended import rotation
from extended.network import LEASE, do, insist
from fabric import UNSAFE, Node, host, join, noise, same, scratch, until, write
from stored import audit, history, keep_running
from stores import solo, strangers
from story import note_history, snapshot

from . import sets
from .reports import awaited, by_name

MEMBERS = "ben", "carl", "dora"
QUOTA = 5 << 20


def create(net, port):
    node = net.nodes["host"] = host(net.root, net.program, port, "--replicas", "2")
    node.set("owner", "lease", LEASE)
    node.set("strangers", "work_bits", 8)
    net.start("host")
    net.nodes.update({name: join(node, name, "--no-owner") for name in (*MEMBERS, "gone")})
    net.start(*MEMBERS)
    node.one("friends", "remove", "gone", "--force")
    shutil.rmtree(net.nodes.pop("gone").folder)
    os.mkdir(f"{net.root}/attic")
    node.one("stores", "add", "attic", f"{net.root}/attic")
    ticket = do(node, f"invite eva --ticket --quota {QUOTA}", "invite --quota")["code"]
    net.expected["host"] = {"words": node.words, "ticket": ticket}


def store_strangers(net):
    """`ghost` has had another id before. `pest` is expelled, and `prodigal` is readmitted but has not come back yet."""
    node = net["host"]
    strangers.open_network(net)
    for name in "pest", "prodigal":
        net.nodes[name], stranger = strangers.newcomer(net, name)
        node.one("strangers", "expel", stranger)
    do(node, f"strangers readmit {stranger}")
    net["ben"].one("config", "set", "holder.capacity", "100MiB")  # strangers get only what that leaves free
    net["ben"].one("strangers", "offer", "1GiB")
    net.nodes["ghost"] = strangers.join(net, "ghost", "--pseudonymous --replicas 1", "join --pseudonymous")
    net["ghost"].set("owner", "lease", LEASE)
    net.start("ghost")
    net.expected["ghost"] = {"words": net["ghost"].joined["words"], "snapshots": strangers.back_up(net, "ghost")}
    strangers.recover(net)
    net.expected["strangers"], net.expected["prodigal"] = strangers.known(net), stranger


def store_backups(net):
    node, made = net["host"], []
    write(f"{net.root}/excludes", sets.PATTERNS)
    for name, options in (
        ("papers", f"--exclude-file {net.root}/excludes"),
        ("albums", "--to @members -o vault=albums -o 'pieces=2 of 3'"),
    ):
        top = os.path.dirname(net.file(f"{name}/first.bin", noise(name, 70_000)))
        do(node, f"sets add {name} {top} --schedule manual {options}", "sets add with members")
        made.append(snapshot(node, top, name))
        if name == "papers":
            # A recovery holds only scheduled sets. The next backup takes the change to the disk.
            node.one("sets", "edit", name, "--schedule", "daily 03:00")
    net.expected["host"]["snapshots"] = note_history(node, made)
    solo.await_current(node)


def check(net):
    insist(net["host"], "audit")
    audit(net["host"])
    history(net["host"], net.expected["host"]["snapshots"])


def rehearse(net):
    outcomes = by_name(net["host"].all("drill", "--recovery"), "destination", "outcome")
    same("the rehearsals", outcomes, {name: {"outcome": "passed"} for name in ("attic", "@holders")})


def check_invitation(net):
    eva, ticket = Node(net.root, "eva", net.program), net.expected["host"]["ticket"]
    eva.one("join", f"127.0.0.1:{net['host'].port}", ticket, "--data-dir", eva.data, "--no-holder")
    until("she has her quota", lambda: str(QUOTA) in net["host"].run("friends", "--json").stdout)


def check_expelled(net):
    net.launch("pest")
    until("pest is told that it was expelled", lambda: "expelled" in net["pest"].run("status").stdout)
    net.stop("pest")


def check_readmitted(net):
    """The door is closed."""
    same("the strangers", strangers.known(net), net.expected["strangers"])
    net.launch("prodigal")
    until("the readmitted stranger is back", lambda: net.expected["prodigal"] in strangers.known(net))
    net.stop("prodigal")


def check_pseudonym(net):
    """Only the mark in the phrase can tell: nothing answers at that address."""
    new, words = Node(scratch(), "ghost", net.program), " ".join(net.expected["ghost"]["words"])
    new.extra = dict(UNSAFE)
    line = f"join 127.0.0.1:9 {net.expected['host']['ticket']} --recover --words-file - --data-dir {new.data}"
    refusal = new.run(*line.split(), stdin=words)
    same("the refusal", (refusal.returncode, "pseudonym" in refusal.stderr), (2, True))


def await_members(net, node):
    members = [net[name] for name in MEMBERS]
    until("the members have answered", lambda: keep_running(members) or not set(awaited(node)) - {"attic"})


def recover_from_members(net):
    os.rename(f"{net.root}/attic", f"{net.root}/attic-unplugged")
    rotation.recover(net, MEMBERS, net.expected["host"]["words"])
    await_members(net, net["host"])
    same("what the recovery still awaits", awaited(net["host"]), ["attic"])
    history(net["host"], net.expected["host"]["snapshots"])


def recover_from_disk(net):
    """The disk says that the lost machine was the broker host, and on which port."""
    report = rotation.recover(net, MEMBERS, net.expected["host"]["words"], f"--from {net.root}/attic")
    same("the network", [report["network"][key] for key in ("role", "isResumed")], ["host", True])
    await_members(net, net["host"])
    history(net["host"], net.expected["host"]["snapshots"])
