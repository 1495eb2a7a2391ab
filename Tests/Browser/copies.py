#!/usr/bin/env python3
"""An owner with one disk adds a friend for one set, and reads in the browser where everything is.

Usage: copies.py PATH-OF-QULOUD [FOLDER-FOR-PICTURES]
"""

import json
import os
import re
import sys
from pathlib import Path

from household import Household
from user import User

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import check, perform


class Owner(User):
    def visit(self, view):
        self.ask(f"new Promise(resolve => {{ location.hash = '#/{view}'; setTimeout(resolve, 50) }})")
        self.waits()

    def sees_row(self, name, *cells):
        """Each pattern is for the tone and the text of one cell."""
        self.until(f"""[...document.querySelectorAll('.copies tbody tr')].some(row => row.querySelector('a').innerText === {json.dumps(name)}
          && row.querySelectorAll('.copy').length === {len(cells)} && [...row.querySelectorAll('.copy')].every((cell, index) =>
            new RegExp({json.dumps(cells)}[index], 's').test(`${{cell.classList[1]}} ${{cell.innerText}}`)))""", f"{name} has the cells {cells}")

    def open_run(self, outcome):
        self.press(self.until(f"""[...document.querySelectorAll('.runs button')].findLast(one =>
          one.ariaLabel.startsWith({json.dumps(outcome)}))?.ariaLabel""", f"a run is {outcome}"))

    def look(self, name):
        if len(sys.argv) > 2:
            self.photograph(Path(sys.argv[2]), name)
        self.send("Emulation.setDeviceMetricsOverride", width=390, height=760, deviceScaleFactor=1, mobile=True)
        check(self.ask("document.documentElement.scrollWidth <= 390") and not self.unnamed(), f"{name} fits a phone, and all its controls have names")
        self.send("Emulation.setDeviceMetricsOverride", width=1180, height=760, deviceScaleFactor=1, mobile=False)


def one_disk(owner, household):
    owner.sees_row("photos", "^good Just now|^good .*minutes? ago", "^attention Would be lost")
    owner.press("Audit now")
    owner.sees_row("photos", "^good .*Proved ", "^attention Would be lost")
    owner.look("one-disk")
    text = owner.text("section[aria-label='Where your backups are']")
    for view in "backups", "backups/set?name=photos", "backups/edit?name=photos":
        owner.visit(view)
        text += owner.text("main")
    owner.sees("usb.Nothing new; .* free.*Fits")
    owner.look("one-disk-editor")
    words = re.findall(r"(?i)replica|erasure|quorum|catalog|holder|member|vault", text)
    check(not words, f"an owner with one disk reads no words of the network {words or ''}")
    owner.press("Everywhere")
    owner.press("usb")
    owner.press("Save")
    owner.sees("Choose at least one destination")
    owner.press("usb")
    owner.press("Save")
    owner.sees("A set is a group of folders")
    household.ada("sets", "edit", "documents", "--to", "usb")
    check(all(json.loads(line)["to"] == ["usb"] for line in household.ada("sets", "--json").splitlines()), "the form saves the choice")


def a_friend_for_one_set(owner, household):
    household.ada("config", "set", "broker.listen", household.broker)
    household.befriend("mira")
    for name, path in ("photos", "Pictures/new.jpg"), ("documents", "Documents/tax.pdf"):
        (household.folder / "home" / path).write_bytes(os.urandom(400_000))
        household.ada("backup", name)
    file = household.folder / "ada/node.toml"
    before = file.read_text()
    forecast = json.loads(household.ada("sets", "edit", "photos", "--to", "usb", "--to", "@members", "--dry-run", "--json"))
    check(forecast["destinations"][-1]["name"] == "@members" and file.read_text() == before, "a dry run forecasts, and changes nothing")
    owner.visit("overview")
    owner.sees_row("documents", "^good", "^none Does not go here", "Would be lost")
    owner.visit("backups/edit?name=documents")
    check("Redundancy" not in owner.text("main"), "a set that goes only to a disk has no redundancy to choose")
    owner.ask("document.querySelector('input[value=\"@members\"]').click()")
    owner.sees("Members.About .* for earlier snapshots.*Redundancy")
    owner.look("editor")
    owner.press("Save")
    owner.sees("A set is a group of folders")
    household.ada("backup", "documents")
    owner.visit("overview")
    owner.sees_row("documents", "^good", "^good", "^good Survives.*From Members")
    owner.sees_row("photos", "^good", "^none Does not go here", "^attention Would be lost")
    check(re.search(r"photos +none +usb [^@]*\ndocuments .*usb .*@members ", household.ada("sets")), "`quloud sets` says the same")
    owner.look("friend")


def runs_can_be_opened(owner, household):
    documents = household.folder / "home/Documents"
    household.ada("stores", "eject", "usb")
    (documents / "scan.pdf").write_bytes(os.urandom(300_000))
    household.ada("backup", "documents")
    owner.sees_row("documents", "^note .*Behind; lacks", "^good", "^good Survives")
    documents.rename(documents.with_name("Moved"))
    owner.visit("backups/set?name=documents")
    owner.press("Back up documents now")
    owner.open_run("Failed")
    owner.sees("Backup of .*Failed.*Documents")
    owner.look("failed-run")
    owner.press("Close")
    documents.with_name("Moved").rename(documents)
    household.stop("ada")
    household.serve("ada")
    owner.open(household.link())
    owner.sees("Recent events")
    owner.visit("backups/set?name=documents")
    owner.open_run("Complete")
    owner.sees("Took.*Added.*KiB.*usb did not get all of it.*Members got the snapshot")
    owner.look("run")
    owner.press("Close")
    owner.look("set")


def renamed_and_suspended(owner):
    owner.visit("backups/edit?name=documents")
    owner.type("Name", "papers")
    owner.press("Suspend this set")
    owner.press("Save")
    owner.sees("papers.*Next.suspended")
    owner.visit("backups/set?name=papers")
    owner.open_run("Complete")
    owner.sees("Took.*Members got the snapshot")
    owner.press("Close")
    owner.press("Edit")
    owner.press("Suspend this set")
    owner.press("Save")
    owner.sees("A set is a group of folders")
    owner.sees_no("suspended")
    check(True, "a set is renamed with its runs, suspended and resumed")


def a_new_set_takes_over_nothing_by_accident(owner, household):
    household.ada("sets", "remove", "photos")
    owner.visit("backups")
    owner.press("Add a set")
    owner.press("Add a folder")
    owner.type("Folder", str(household.folder / "home/Pictures"))
    owner.press("Choose")
    owner.sees("home/Pictures")
    owner.type("Name", "photos")
    # A policy for existing snapshots would need the password.
    owner.ask("document.querySelectorAll('input[name^=\"keep.\"]').forEach(one => { one.value = '' })")
    owner.press("Save")
    owner.sees("earlier set named photos has left snapshots")
    owner.press("Everywhere")
    owner.press("Everywhere")
    owner.press("Save")
    owner.sees("A set is a group of folders")
    check("photos" in household.ada("sets"), "a removed set's snapshots go everywhere only by choice")


def play(household):
    household.build(friends=[])
    with Owner() as owner:
        owner.open(household.link())
        one_disk(owner, household)
        a_friend_for_one_set(owner, household)
        runs_can_be_opened(owner, household)
        renamed_and_suspended(owner)
        a_new_set_takes_over_nothing_by_accident(owner, household)


if __name__ == "__main__":
    perform(play, lambda folder: Household(sys.argv[1], folder), seconds=900)
