"""A restore of `solo` that replaced, deleted and added entries, and can be undone."""

import json
import os
import shlex
import shutil
import struct
from pathlib import Path

from extended.network import do, do_all
from fabric import listing, same, scratch, write

# Before each step of a journal: the sizes of its JSON and of its payload.
HEADER = struct.Struct(">II")


def unprivileged(program):
    """Another user keeps root's capabilities in the namespace, so the program would give the journal to root."""
    if os.getuid() == 0:
        return program
    wrapper = f"{scratch()}/quloud"
    write(wrapper, f'#!/bin/sh\nexec setpriv --ambient-caps=-all --inh-caps=-all {shlex.quote(program)} "$@"\n', 0o755)
    return wrapper


def date(top, seconds):
    """In whole seconds, because the archive does not keep nanoseconds."""
    for path in [*Path(top).rglob("*"), top]:
        os.utime(path, (seconds, seconds), follow_symlinks=False)


def store(net, large=False):
    """With `large`, the restore adds a file whose beginning it would keep after an interruption."""
    top = f"{net.root}/site"
    for name in "index.html", "same.html", "lost/page.html":
        write(f"{top}/{name}", f"the saved {name}\n")
    if large:
        write(f"{top}/lost/film.mkv", b"scene" * (2 << 20))
    date(top, 1_700_000_000)
    saved, made = listing(top), net["solo"].one("backup", top)["snapshot"]
    shutil.rmtree(f"{top}/lost")
    for name in "index.html", "extra.html", "drafts/next.html":
        write(f"{top}/{name}", f"the later version of {name}\n", 0o600)
    date(top, 1_750_000_000)
    os.utime(f"{top}/same.html", (1_700_000_000, 1_700_000_000))
    before, line = site(top), f"restore {made} --to / --overwrite --delete"
    do(net["solo"], f"{line} --dry-run", "restore --delete --dry-run")
    report = do(net["solo"], line, "restore --delete")
    same("the restored site", visible(top), saved)
    net.expected["undo"] = {"id": report["undoable"]["id"], "entries": before}


def visible(top):
    """A user other than root may get the replaced files kept inside the folder."""
    return {name: entry for name, entry in listing(top).items() if not name.startswith(".quloud-aside")}


def site(top):
    """Without the time of the folder that the restore deleted, which release 0.4.0 does not bring back."""
    return {name: entry.split()[0] if name == "drafts" else entry for name, entry in visible(top).items()}


def relocate(net):
    """The journal knows files by path, inode and owner, all of which unpacking changes. Only those are adjusted."""
    old, name = net.expected["root"], net.expected["undo"]["id"]
    aside = f"{net.root}/.quloud-aside" + (f"-{os.getuid()}" if os.getuid() else "")
    os.rename(f"{net.root}/.quloud-aside", aside)
    os.renames(f"{aside}/{name}{old}", f"{aside}/{name}{net.root}")

    record, journal = (Path(net["solo"].data, "restores", f"{name}.{kind}") for kind in ("restore", "journal"))
    record.write_text(json.dumps(json.loads(record.read_text()) | {"asideFolders": [f"{aside}/{name}"]}))
    rest, frames = journal.read_bytes(), []
    while rest:
        size, _ = HEADER.unpack_from(rest)
        step, rest = json.loads(rest[HEADER.size :][:size]), rest[HEADER.size + size :]
        step = json.loads(json.dumps(step).replace(old, net.root))
        (entry,) = step.values()
        if "inode" in entry:
            entry["inode"] = os.lstat(entry["_0"]).st_ino
        if "_1" in entry:
            entry["_1"].update(user=os.getuid(), group=os.getgid())
        text = json.dumps(step).encode()
        frames.append(HEADER.pack(len(text), 0) + text)
    journal.write_bytes(b"".join(frames))


def check(net):
    stored = net.expected["undo"]
    same("restores", [(one["id"], one["isUndone"]) for one in do_all(net["solo"], "restores")], [(stored["id"], False)])
    same("what the undo left", do(net["solo"], f"restores undo {stored['id']}")["problems"], 0)
    same("the site as it was before the restore", site(f"{net.root}/site"), stored["entries"])
    for one in net["solo"].all("restores"):
        do(net["solo"], f"restores discard {one['id']}")
    same("what is aside after the discard", list(Path(net.root).rglob(".quloud-aside*")), [])
