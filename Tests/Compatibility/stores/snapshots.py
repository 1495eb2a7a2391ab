"""The snapshots of `solo`: rewritten, held and suspect ones, and one that was read under another name."""

import os
import shutil

from extended.network import do, do_all
from fabric import listing, noise, same, scratch, write
from stored import history
from story import documents, note_history


def note(net, made):
    net.expected.setdefault("snapshots", []).extend(note_history(net["solo"], made))


def back_up(net, top, name, what="backup to stores", **more):
    return {"id": do(net["solo"], f"backup {name}", what, **more)["snapshot"], "top": top, "entries": listing(top)}


def store_rewritten(net):
    top = f"{net.root}/files/documents"
    documents(top)
    write(f"{top}/passwords.txt", "to be removed from every snapshot\n")
    do(net["solo"], f"sets add documents {top} --schedule manual", "sets add")
    made = [back_up(net, top, "documents")]
    write(f"{top}/letter.txt", "Dear attic,\n" * 50)
    made.append(back_up(net, top, "documents"))
    do(net["solo"], f"rewrite --exclude {top}/passwords.txt", "rewrite")
    do(net["solo"], f"rewrite --exclude {top}/passwords.txt --yes", "rewrite --yes")
    os.remove(f"{top}/passwords.txt")
    for one in made:
        del one["entries"]["passwords.txt"]
    note(net, made)


def store_renamed(net):
    frozen, top = os.path.dirname(net.file("frozen/photo.jpg", noise("photo", 30_000))), "/srv/pool/photos"
    made = do(net["solo"], f"backup {frozen} --as {top} --ignore-inode --iexclude *.TMP", "backup --as")
    note(net, [{"id": made["snapshot"], "top": top, "entries": listing(frozen)}])


def store_held(net):
    """The policy keeps one snapshot, so only the hold keeps the first."""
    for number in range(40):
        top = os.path.dirname(net.file(f"mail/{number}.eml", noise(f"mail {number}", 300)))
    do(net["solo"], f"sets add mail {top} --schedule manual --keep-last 1", "sets add")
    made = [back_up(net, top, "mail")]
    for number in range(12):
        os.remove(f"{top}/{number}.eml")
    made.append(back_up(net, top, "mail", what="backup that causes a hold"))
    net.expected["hold"] = {"snapshot": made[0]["id"], "is": holds(net)[made[0]["id"]]}
    note(net, made)


def store_replaced(net):
    """All files get other content at once, as ransomware would give them."""

    def fill(version):
        return [net.file(f"scans/{number}.png", noise(f"{version} {number}", 300)) for number in range(12)]

    top = os.path.dirname(fill("scan")[0])
    net["solo"].one("sets", "add", "scans", top, "--schedule", "manual")
    good = back_up(net, top, "scans")
    fill("garbage")
    suspect = back_up(net, top, "scans", "backup of replaced files", ok=(3,))
    net.expected["replaced"] = {"good": good["id"], "suspect": suspect}
    note(net, [good])


def check_replaced(net):
    stored, target = net.expected["replaced"], scratch()
    findings = do(net["solo"], "status", "status with a warning about the source", ok=(3,))["findings"]
    named = [one["snapshot"] for one in findings if one["name"] == "source_replaced"]
    same("the last good snapshot that status names", named, [stored["good"]])
    suspect = stored["suspect"]
    do(net["solo"], f"restore {suspect['id']} --to {target}", "restore of replaced files", ok=(3,))
    same("the replaced files", listing(target + suspect["top"]), suspect["entries"])


def holds(net):
    return {one["id"]: one["hold"] for one in do_all(net["solo"], "snapshots", "snapshots") if "hold" in one}


def check_hold(net):
    stored = net.expected["hold"]
    found = holds(net).get(stored["snapshot"], {})
    same("the hold", {key: found.get(key) for key in stored["is"]}, stored["is"])
    net["solo"].one("forget", "--policy")
    same("the policy keeps the held snapshot", stored["snapshot"] in holds(net), True)


def release_hold(net):
    held = net.expected["hold"]["snapshot"]
    same("released snapshots", [one["id"] for one in do(net["solo"], "accept mail", "accept")["released"]], [held])
    net["solo"].one("forget", "--policy")
    same("the policy forgets it then", held in [one["id"] for one in net["solo"].all("snapshots")], False)


def check(net):
    history(net["solo"], net.expected["snapshots"])
    rewritten = [one["id"] for one in net["solo"].all("snapshots") if one.get("isRewritten")]
    same("rewritten snapshots", len(rewritten), 2)


def add(net):
    """The stores take a new snapshot, which shares chunks with the old ones."""
    top = f"{net.root}/files/documents"
    os.makedirs(os.path.dirname(top), exist_ok=True)
    shutil.move(history(net["solo"], net.expected["snapshots"][1:2]), top)
    write(f"{top}/new.bin", os.urandom(100_000))
    note(net, [back_up(net, top, "documents")])
