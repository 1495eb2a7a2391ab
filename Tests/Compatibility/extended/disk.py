"""`late` exports a backup to a disk, which is imported only by the check."""

import os

from fabric import listing, noise
from stored import restored

from .network import do


def store(net):
    top = os.path.dirname(net.file("late/film.bin", noise("film", 20_000)))
    os.mkdir(f"{net.root}/disk")
    do(net["late"], f"export {net.root}/disk {top}", "export")
    net.expected["disk"] = {"id": net["late"].one("snapshots")["id"], "top": top, "entries": listing(top)}


def bring(net):
    do(net["ben"], f"import {net.root}/disk", "import")


def check(net):
    bring(net)
    # Otherwise the restore first waits for the disk, which counts as an offline holder.
    net["late"].one("friends", "lost", "disk")
    restored(net["late"], net.expected["disk"], net.expected["disk"]["id"])
