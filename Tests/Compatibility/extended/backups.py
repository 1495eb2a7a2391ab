"""The host's snapshots: one from before the phrase was replaced, one of a folder that shrank, and an imported one."""

import os
import shutil
import subprocess

from fabric import listing, noise
from stored import audit, history
from story import note_history, snapshot

from .network import do


def note(net, made):
    net.expected.setdefault("snapshots", []).extend(note_history(net["host"], made))


def configure(net):
    net["host"].add(f'[[backup]]\nname = "shrinking"\npaths = ["{net.root}/files/shrinking"]')


def store_early(net):
    top = os.path.dirname(net.file("early/scan.bin", noise("early", 20_000)))
    note(net, [snapshot(net["host"], top)])


def store_shrunk(net):
    top = os.path.dirname(net.file("shrinking/scan.bin", noise("shrinking", 5000)))
    made = [snapshot(net["host"], top, "shrinking")]
    shutil.rmtree(top)
    os.mkdir(top)
    made.append(snapshot(net["host"], top, "shrinking", ok=(3,)))
    note(net, made)


def store_imported(net):
    top = os.path.dirname(net.file("old/letter.txt", "Dear restic,\n"))
    repository, password = f"{net.root}/files/restic", net.file("password", "only for this fixture\n", 0o600)
    for words in ["init"], ["backup", top, "--tag", "old"]:
        restic = ["restic", "--no-cache", "--repo", repository, "--password-file", password]
        subprocess.run(restic + words, capture_output=True, check=True)
    do(net["host"], f"migrate restic {repository} --set old --password-file {password} --method extract")
    note(net, [{"id": net["host"].one("snapshots", "old")["id"], "top": top, "entries": listing(top)}])


def check(net):
    history(net["host"], net.expected["snapshots"])
    audit(net["host"])
