"""A first backup of `solo` that was cancelled after a checkpoint, and left a partial snapshot."""

import itertools
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from extended.network import do
from fabric import listing, noise, same, scratch, until
from stored import restored

FINISHED = {f"{number}.jpg": noise(f"poster {number}", 5000) for number in range(3)}


def configure(net):
    for key, value in ("checkpoint_interval", "1s"), ("memory_max", "8 MiB"):
        net["solo"].one("config", "set", f"owner.{key}", value)


def long_film():
    """Takes seconds to read, and next to no space in a fixture."""
    return itertools.repeat(noise("scene", 1024) * 1024, 3000)


def noisy_film():
    """Outlasts a checkpoint on any machine, because it has to wait for the set's upload limit."""
    return [os.urandom(30 << 20)]


def write_film(net, film):
    with open(net.file("films/z.mkv", b""), "wb") as file:
        file.writelines(film)


@contextmanager
def backing_up(net):
    """Gives the id of the operation, which the caller has to cancel."""
    node = net["solo"]
    with ThreadPoolExecutor() as beside:
        backup = beside.submit(do, node, "backup films", "backup that is cancelled", ok=(130,))

        def running():
            if backup.done():
                backup.result()
            return [one["operation"]["id"] for one in node.all("operations") if one["operation"]["subject"] == "films"]

        yield until("the backup runs", running)[0]
        backup.result()


def listed(net):
    return [one for one in net["solo"].all("snapshots") if one.get("isPartial")]


def store(net, film):
    for name, content in FINISHED.items():
        top = os.path.dirname(net.file(f"films/{name}", content))
    entries = listing(top)
    write_film(net, film)
    configure(net)
    do(net["solo"], f"sets add films {top} --schedule manual -o 'up=2 MB/s'", "sets add")
    with backing_up(net) as operation:
        until("there is a partial snapshot", lambda: listed(net))
        do(net["solo"], f"operations cancel {operation}")
    net["solo"].one("config", "unset", "owner.checkpoint_interval")
    net.expected["partial"] = {"id": listed(net)[0]["id"], "top": top, "entries": entries}


def check(net):
    """Gives the restored folder."""
    stored, target = net.expected["partial"], scratch()
    same("partial snapshots", [(one["id"], one["set"]) for one in listed(net)], [(stored["id"], "partial@films")])
    report = do(net["solo"], f"restore partial@films --to {target}", "restore of a partial snapshot", ok=(3,))
    same("the restore says that it is partial", report["caveats"]["isPartial"], True)
    same("the finished files", listing(target + stored["top"]), stored["entries"])
    return target + stored["top"]


def finish(net):
    top = f"{net.root}/files/films"
    os.makedirs(os.path.dirname(top), exist_ok=True)
    shutil.move(check(net), top)
    write_film(net, itertools.islice(long_film(), 20))
    made = net["solo"].one("backup", "films")["snapshot"]
    same("partial snapshots after a finished backup", listed(net), [])
    restored(net["solo"], {"id": made, "top": top, "entries": listing(top)}, made)
