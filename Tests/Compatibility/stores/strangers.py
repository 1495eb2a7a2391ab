"""The network of `host` is open. `kiosk` offers space, `ghost` is a pseudonymous owner, and `pest` was expelled."""

import os
import shutil

from extended.network import LEASE, do, insist
from fabric import UNSAFE, Node, modest, noise, same, until
from stored import audit, history
from story import note_history, snapshot

STRANGERS = "kiosk", "ghost"


def join(net, name, options, what, **more):
    node = Node(net.root, name, net.program)
    node.extra = dict(UNSAFE)
    node.joined = do(node, f"join {net.expected['link']} --data-dir {node.data} {options}", what, **more)
    if node.status == 0:
        modest(node)
    return node


def door(net):
    return do(net["host"], "strangers", "strangers on the host")["door"]


def known(net):
    return sorted(one["node"] for one in door(net)["strangers"])


def newcomer(net, name):
    """Gives a stranger that has just joined, and its id."""
    before = known(net)
    node = join(net, name, "--no-owner", "join with a link")
    return node, next(one for one in known(net) if one not in before)


def back_up(net, name):
    top = os.path.dirname(net.file(f"{name}/diary.bin", noise(name, 30_000)))
    return note_history(net[name], [snapshot(net[name], top)])


def open_network(net):
    net["host"].one("strangers", "open")
    net.expected["link"] = do(net["host"], "strangers open --max 8 --new-link")["door"]["link"]


def store(net):
    net.nodes["kiosk"], _ = newcomer(net, "kiosk")
    net.nodes["pest"], pest = newcomer(net, "pest")
    net.nodes["ghost"] = join(net, "ghost", "--pseudonymous --quorum 2", "join --pseudonymous")
    net["ghost"].set("owner", "lease", LEASE)
    net.start(*STRANGERS)
    for name in "kiosk", "ben":
        net[name].one("config", "set", "holder.capacity", "100MiB")  # strangers get only what that leaves free
        do(net[name], "strangers offer 1GiB --each 100MiB")
    do(net["host"], f"strangers expel {pest}")
    do(net["host"], "strangers store on")
    net.expected["ghost"] = {"words": net["ghost"].joined["words"], "snapshots": back_up(net, "ghost")}
    # It has two members that hold, so its third replica goes to a stranger.
    net.expected["host"] = {"snapshots": back_up(net, "host")}
    net.expected["strangers"] = known(net)
    check_copies(net)


def check_copies(net):
    ghost = do(net["ghost"], "strangers", "strangers of a pseudonymous owner")
    same("the ghost and its holders", (ghost["isPseudonymous"], ghost["copies"]["holders"]), (True, 2))
    same("strangers with the host's data", net["host"].one("strangers")["copies"]["holders"], 1)


def check(net):
    same("the link", door(net)["link"], net.expected["link"])
    same("the strangers", known(net), net.expected["strangers"])
    for name in "ghost", "host":
        insist(net[name], "audit")
        audit(net[name])
        history(net[name], net.expected[name]["snapshots"])
    check_copies(net)
    for name in "kiosk", "ben":
        offer = do(net[name], "strangers", "strangers of a holder")["offer"]
        same(f"{name}'s offer", (offer["capacityBytes"], offer["eachBytes"]), (1 << 30, 100 << 20))


def check_door(net):
    net.launch("pest")
    until("pest is told that it was expelled", lambda: "expelled" in net["pest"].run("status").stdout)
    net.stop("pest")
    newcomer(net, "late")
    same("strangers after one more has joined", door(net)["count"], len(net.expected["strangers"]) + 1)


def recover(net):
    """A new machine takes the place of `ghost`, behind a closed door."""
    do(net["host"], "strangers close")
    net["ghost"].stop()
    shutil.rmtree(net["ghost"].folder)
    words = " ".join(net.expected["ghost"]["words"])
    net.nodes["ghost"] = join(net, "ghost", "--recover --words-file -", "join LINK --recover", stdin=words)
    net.start("ghost")
    history(net["ghost"], net.expected["ghost"]["snapshots"])
    same("it is still pseudonymous", net["ghost"].one("strangers")["isPseudonymous"], True)
