"""What `solo` remembers of its stores and its work: damage, rehearsals, runs, pauses, a cancellation, and a waiting replacement."""

import os
from pathlib import Path

from extended.browser import Browser
from extended.network import do, do_all
from fabric import same, until, write
from stored import restored
from stores import solo
from story import PASSWORD

from . import remote
from .reports import by_name, compare, findings, status

STORES = "usb", "cloud", "box"


def add_remote(net):
    do(net["solo"], f"stores add box {remote.PLACE} {remote.access(net)} --sample-percent 10", "stores add of a remote")


def store_damage(net):
    """While the disk has only data that the other stores have too."""
    node = net["solo"]
    solo.await_current(node)
    pack = max(Path(net.root, "usb").glob("*/??/*"), key=lambda path: path.stat().st_size)
    with pack.open("r+b") as file:
        file.seek(pack.stat().st_size // 2)
        file.write(bytes(64))
    do(node, "audit --node usb", "audit of a damaged store", ok=(4,))
    until("the damage is repaired", lambda: node.run("repair").returncode == 0)


def rehearse(net, options="--full"):
    await_saved(net["solo"])
    line, words = f"drill --recovery {options} --words-file -", " ".join(net.expected["words"])
    outcomes = by_name(do_all(net["solo"], line, "drill --recovery", stdin=words), "destination", "outcome")
    same("the rehearsals", outcomes, {name: {"outcome": "passed"} for name in STORES})


def running(net, name):
    return [one["operation"] for one in net["solo"].all("operations") if one["operation"]["subject"] == name]


def store_cancelled_backup(net):
    node, top = net["solo"], os.path.dirname(net.file("monthly/note.txt", "never saved\n"))
    node.one("sets", "add", "monthly", top, "--schedule", "every 30d", "-o", f"before=test -e {net.root}/go || sleep 600")
    node.one("operations", "cancel", str(until("its schedule starts it", lambda: running(net, "monthly"))[0]["id"]))
    until("it has ended", lambda: not running(net, "monthly"))


def store_paused_backup(net):
    top = os.path.dirname(net.file("nightly/note.txt", "never saved\n"))
    net["solo"].one("sets", "add", "nightly", top, "-o", f"before=test -e {net.root}/go || sleep 600")
    net["solo"].one("operations", "pause", str(until("its schedule starts it", lambda: running(net, "nightly"))[0]["id"]))


def store_replacement(net, browser):
    """The new disk is not in its place, so the node cannot finish."""
    os.mkdir(f"{net.root}/big")
    net["solo"].one("stores", "add", "big", f"{net.root}/big")
    do(net["solo"], "stores eject big")
    os.rename(f"{net.root}/big", f"{net.root}/big-unplugged")
    browser.ask("POST", "stores/replace", name="usb", by="big", password=PASSWORD)


def sign_in(net):
    browser = Browser(net["solo"], solo.PAGE_PORT)
    browser.key = browser.ask("POST", "session", password=PASSWORD)["key"]
    return browser


def remembered(net):
    owner = status(net["solo"])["owner"]
    stores = {one["name"]: one for one in owner["stores"]}
    runs = sign_in(net).ask("GET", "runs?set=documents")
    return {
        "the rehearsals": {one["destination"]: one.get("passedAt") for one in owner["rehearsals"]},
        "the check of the phrase": owner["phraseCheckedAt"],
        "the end of the pause": owner["hold"]["until"],
        "the time of the damage": stores["usb"]["lostAt"],
        "the gauge of the unplugged disk": [stores["big"]["space"][key] for key in ("seenAt", "ownBytes")],
        "the store that it replaces": stores["big"]["replaces"],
        "the next attempt of the cancelled backup": by_name(owner["sets"], "name", "nextAt")["monthly"],
        "the runs": [[run["startedAt"], run["outcome"]] for run in runs],
    }


def await_saved(node):
    """The node saves changed settings a little later, and a paused one would not give them to its stores."""
    def is_saved():
        stores = [one for one in node.all("stores", ok=(0, 3)) if one["name"] in STORES]
        is_whole = all(one["isCurrent"] and not one["lackingChunks"] for one in stores)
        return is_whole and not findings(node, "settings_unsaved")

    until("the stores have the settings", is_saved)


def prove(net):
    """The node saves its moved settings at its start. It is paused, so a store that opens later needs a repair for them."""
    node = net["solo"]
    # First, so that the repair hides no loss.
    for name in STORES:
        report = node.one("audit", "--node", name, ok=(0, 3))
        same(f"the audit of {name} proves everything ({report})", 0 < report["valid"] == report["challenged"], True)
    node.run("repair")
    solo.prove(net, STORES)


def await_widening(node):
    """During the replacement, what went to the old disk goes to both."""
    def is_widened():
        return all(len(one["to"]) == 2 for one in node.all("snapshots") if one["set"] in ("photos", "films"))

    until("the snapshots of the old disk name the new one", is_widened)
    await_saved(node)


def note(net):
    net["solo"].one("pause", "3d")
    net.expected["stores"], net.expected["remembered"] = solo.described(net["solo"]), remembered(net)


def check(net):
    compare(remembered(net), net.expected["remembered"])
    same("alarms about damage", len(findings(net["solo"], "own_store_damaged")), 1)


def check_paused_backup(net):
    node = net["solo"]
    write(f"{net.root}/go", "")
    net.file("nightly/note.txt", "saved at last\n")
    node.one("resume")
    (operation,) = until("its schedule takes it up", lambda: running(net, "nightly"))
    same("the backup is still paused", operation["isPaused"], True)
    node.one("operations", "resume", str(operation["id"]))
    until("it makes its snapshot", lambda: any(one["set"] == "nightly" for one in node.all("snapshots")))


def finish_replacement(net):
    node = net["solo"]
    node.one("resume")
    os.rename(f"{net.root}/big-unplugged", f"{net.root}/big")
    node.one("stores", "add", "big", f"{net.root}/big")
    until("the old disk is removed", lambda: "usb" not in [one["name"] for one in node.all("stores", ok=(0, 3))])
    os.rename(f"{net.root}/usb", f"{net.root}/usb-unplugged")
    photos = net.expected["snapshots"][2]
    restored(node, photos, photos["id"])
