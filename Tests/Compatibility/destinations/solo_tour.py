"""The commands and routes of `solo` that its story does not use."""

import os
from pathlib import Path

from extended import bucket
from extended.network import do, do_all
from fabric import Wrong, noise, scratch, until
from stored import DONE
from stores import web
from story import PASSWORD
from surface import metrics, seen

from . import upkeep
from .reports import status


def choices(net, browser):
    node, top = net["solo"], f"{net.root}/files/letters"
    do(node, f"sets add more {top} --to usb --dry-run", "sets add --dry-run")
    do(node, "sets edit letters --to usb --to cloud --dry-run", "sets edit --dry-run")
    do(node, "sets suspend letters")
    browser.ask("POST", "sets/forecast", name="letters", values={"to": ["usb", "cloud"]})
    browser.change("sets/edit", shown="sets/edit of the name", name="notes", values={"name": ["memos"]})
    browser.change("channels/edit", name="phone", values={"on": ["room_waits", "loss"]})
    upkeep.await_saved(node)
    status(node, "status with chosen destinations")
    do(node, "sets resume letters")
    do(node, "accept shop", "accept of an emptied database")


def readiness(net, browser):
    do(net["solo"], "key sheet")
    browser.ask("GET", "sheet")
    browser.ask("POST", "phrase/verify", phrase=" ".join(net.expected["words"]))
    web.job(browser, "rehearse", destinations=["usb"])
    browser.ask("GET", "runs?set=documents")
    for path in "overview", "disks/plugged":
        browser.ask("GET", path)
    metrics(net["solo"].run("metrics").stdout)


def restores(net, _browser):
    node, before, target = net["solo"], net.expected["snapshots"][1], scratch()
    node.one("sets", "edit", "documents", "--exclude", "scan*")
    after = node.one("backup", "documents")["snapshot"]
    do_all(node, f"diff {before['id']} {after}", "diff of an excluded file")
    do(node, f"restore --all --to {target} --dry-run", "restore --all --dry-run")
    for option in "--overwrite --no-undo", "--delete --assume-excludes":
        do(node, f"restore {before['id']} --to {target} {option}", f"restore {option}", ok=DONE)


def room(net, browser):
    node = net["solo"]
    for name in "old", "older":
        top = os.path.dirname(net.file(f"{name}/film.mkv", noise(name, 200_000)))
        node.one("sets", "add", name, top, "--schedule", "manual", "--to", "usb")
        node.one("backup", name)
        node.one("sets", "remove", name)
    do(node, "stores room usb")
    browser.ask("GET", "stores/room?name=usb")
    browser.ask("GET", "stores/stranded?name=usb")
    do(node, "stores room usb retired old", "stores room with a choice")
    web.job(browser, "stores/room", name="usb", kind="retired", backup="older", password=PASSWORD)
    do(node, "prune --make-room usb --dry-run", "prune --make-room")
    for path in "prune", "accept-losses":
        web.job(browser, path, password=PASSWORD)


def replacement(net, browser):
    node = net["solo"]
    upkeep.store_replacement(net, browser)
    do_all(node, "stores", "stores during a replacement", ok=(0, 3))
    browser.ask("POST", "stores/keep", name="usb")
    browser.ask("POST", "stores/replace", name="usb", by="big", password=PASSWORD)
    do(node, "stores replace usb --cancel", "stores replace --cancel")
    browser.ask("POST", "stores/edit", name="usb", isOffSite=True, awayMax="5w")
    web.job(browser, "stores/eject", name="usb")
    do(node, "drill --recovery usb --light", "drill --recovery that is skipped", ok=(3,))
    browser.ask("POST", "stores/resume", name="usb")
    os.rename(f"{net.root}/big-unplugged", f"{net.root}/big")
    node.one("stores", "add", "big", f"{net.root}/big")
    node.one("stores", "add", "spare", scratch())
    do(node, "stores replace spare big", "stores replace")
    browser.ask("POST", "stores/remove", name="big", password=PASSWORD)


# What the record calls a command, its words, and its exit statuses.
TROUBLE = (
    ("drill --recovery that fails", "drill --recovery cloud --light", (4,)),
    ("audit of a bucket that fails", "audit", (3,)),
    ("stores with a failing check", "stores", (0, 3)),
    ("status with a failing check", "status", (3,)),
)


def answers_in_trouble(node):
    """Nothing if the node has written history meanwhile: the bucket cannot catch up, and is then not rehearsed."""
    upkeep.await_saved(node)
    bucket.s3.faults[:] = [["GET", "list-type", 1000, "400:InvalidRequest"]]
    answers = [(node.all(*line.split(), ok=None), node.status) for _, line, _ in TROUBLE]
    is_current = all(one["isCurrent"] for one in node.all("stores", ok=(0, 3)) if one["name"] == "cloud")
    bucket.s3.faults.clear()
    return answers if is_current else None


def trouble(net, _browser):
    """The bucket refuses its listing."""
    node = net["solo"]
    answers = until("the bucket stays up to date", lambda: answers_in_trouble(node), seconds=300)
    for (what, line, expected), (found, code) in zip(TROUBLE, answers, strict=True):
        if code not in expected:
            raise Wrong(f"solo: quloud {line} ends with {code}: {found}")
        seen(what, code, found)


def fix(net):
    node = net["solo"]
    node.stop()
    node.add("[no such section")
    do(node, f"fix config --data-dir {node.data}", "fix config")
    for path in Path(node.data).glob("catalog.sqlite*"):
        path.unlink()
    do(node, "fix catalog", ok=(0, 3))


def tour(net, browser):
    for step in choices, readiness, restores, room, replacement, trouble:
        step(net, browser)
    fix(net)
