"""The sets of `solo`: with chosen and narrowed destinations, renamed, suspended, with exclusions and with an emptied database."""

import os
import shutil
import sqlite3

from extended.network import do, do_all
from fabric import listing, noise, same, scratch, write
from stored import DONE, history, restored
from stores import snapshots
from story import documents, note_history, rows

from .reports import by_name, findings

# The sets whose files each store has. `documents` and `shop` go everywhere.
ONLY_IN = {"usb": "photos", "cloud": "letters", "box": "notes"}
PATTERNS = "*.tmp\n"


def add(net, name, top, options="--schedule manual"):
    do(net["solo"], f"sets add {name} {top} {options}", "sets add --to" if "--to" in options else "sets add")


def store_documents(net):
    """The changed file earns the series credit for rebundling, and the missing folder leaves a failed run."""
    top = f"{net.root}/files/documents"
    write(f"{net.root}/excludes", PATTERNS)
    documents(top)
    write(f"{top}/draft.tmp", "excluded\n")
    add(net, "documents", top, f"--schedule manual --exclude-file {net.root}/excludes")
    made = [snapshots.back_up(net, top, "documents")]
    os.rename(top, f"{top}-away")
    do(net["solo"], "backup documents", "backup of a set without its folder", ok=(1,))
    os.rename(f"{top}-away", top)
    write(f"{top}/letter.txt", "Dear attic,\n" * 50)
    made.append(snapshots.back_up(net, top, "documents"))
    for one in made:
        del one["entries"]["draft.tmp"]
    return made


def store_chosen(net):
    made = []
    for name, store in ("pictures", "usb"), ("letters", "cloud --to box"), ("notes", "box"):
        top = os.path.dirname(net.file(f"{name}/first.bin", noise(name, 20_000)))
        add(net, name, top, f"--schedule manual --to {store}")
        made.append(snapshots.back_up(net, top, name, "backup to a chosen store"))
    do(net["solo"], "sets rename pictures photos")
    do(net["solo"], "sets edit letters --to cloud", "sets edit that narrows")
    do(net["solo"], "sets edit letters -o suspended=true --schedule 'daily 03:00'")
    return made


def store_emptied(net):
    """The policy keeps one snapshot, so only the warning keeps the good one."""
    path = net.file("shop/shop.db", b"")
    shop = sqlite3.connect(path, isolation_level=None)
    shop.execute("CREATE TABLE orders (number INTEGER PRIMARY KEY, what TEXT)")
    shop.executemany("INSERT INTO orders VALUES (?, ?)", [(n, "tulips " * 100) for n in range(100)])
    add(net, "shop", os.path.dirname(path), "--schedule manual --keep-last 1")
    good = snapshots.back_up(net, os.path.dirname(path), "shop") | {"entries": None, "rows": {"shop.db": rows(shop)}}
    shop.executescript("DELETE FROM orders; VACUUM")
    shop.close()
    do(net["solo"], "backup shop", "backup of an emptied database", ok=(3,))
    net.expected["emptied"] = good["id"]
    return [good]


def described(net):
    return by_name(do_all(net["solo"], "sets", "sets"), "name", "to", "isSuspended", "schedule")


def note(net, made):
    chosen = by_name(do_all(net["solo"], "snapshots", "snapshots"), "id", "to")
    for one in note_history(net["solo"], made):
        one["listed"] |= chosen[one["id"]]
    net.expected["snapshots"], net.expected["choices"] = made, described(net)
    net.expected["sets"] = sorted(net.expected["choices"])


def check(net, store=None):
    """With `store`, only the snapshots that went there."""
    same("the sets", described(net), net.expected["choices"])
    elsewhere = {name for other, name in ONLY_IN.items() if store not in (None, other)}
    history(net["solo"], [one for one in net.expected["snapshots"] if one["listed"]["set"] not in elsewhere])
    named = [one["snapshot"] for one in findings(net["solo"], "dump_failed")]
    same("the last good snapshot of the emptied database", named, [net.expected["emptied"]])


def check_exclusions(net):
    """Only the snapshot still knows what its backup has excluded."""
    saved, target = net.expected["snapshots"][1], scratch()
    net["solo"].one("sets", "edit", "documents", "--unset", "exclude_file")
    for name in "draft.tmp", "later.txt":
        write(f"{target}{saved['top']}/{name}", name)
    do(net["solo"], f"restore {saved['id']} --to {target} --delete", "restore --delete", ok=DONE)
    left = {name for name in listing(target + saved["top"]) if not name.startswith(".quloud-aside")}
    same("what a restore with --delete leaves", left - set(saved["entries"]), {"draft.tmp"})


def add_snapshots(net):
    """After `big` has replaced `usb`."""
    node, ids = net["solo"], {one["name"]: one["node"] for one in net.expected["stores"]}
    os.makedirs(f"{net.root}/files", exist_ok=True)
    for old in net.expected["snapshots"][1:5]:
        top = old["top"].replace(net.expected["root"], net.root)
        shutil.move(restored(node, old, old["id"]), top)
        write(f"{top}/new.bin", os.urandom(20_000))
        new = snapshots.back_up(net, top, old["listed"]["set"])
        chosen = net.expected["choices"][old["listed"]["set"]]["to"]
        wanted = chosen and [ids[name] for name in chosen if name != "usb"]
        same("its destinations", by_name(node.all("snapshots"), "id", "to")[new["id"]]["to"], wanted)
        restored(node, new, new["id"])
