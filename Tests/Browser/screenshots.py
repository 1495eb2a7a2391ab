#!/usr/bin/env python3
"""Pictures of every view: empty, healthy and in trouble; light, dark and on a phone.

Usage: screenshots.py PATH-OF-QULOUD FOLDER
"""

import os
import re
import sqlite3
import sys
import time
from contextlib import closing
from pathlib import Path

from household import DAY, Household
from user import User

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import check, perform

VIEWS = {"overview": "overview", "events": "overview/events", "backups": "backups", "history": "backups/set?name=photos",
         "editor": "backups/edit?name=photos", "restore": "restore", "friends": "friends", "sharing": "sharing",
         "settings": "settings"}

# The nodes live in a temporary folder, whose name only distracts.
WITHOUT_SCRATCH_FOLDER = """(walker => { while (walker.nextNode()) walker.currentNode.data =
  walker.currentNode.data.replaceAll(/\\S*quloud-rehearsal-\\w+/g, "").replaceAll(/\\/dev\\/shm\\/quloud-(\\w+)-\\w+/g, "/mnt/$1")
 })(document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT))"""


class Camera(User):
    def take(self, name):
        self.waits()
        self.ask("document.querySelector('.toasts')?.replaceChildren()")
        self.ask(WITHOUT_SCRATCH_FOLDER)
        self.photograph(Path(sys.argv[2]), name)
        check(self.ask("document.documentElement.scrollWidth <= 390") and not self.unnamed(),
              f"{name} fits a phone, and all its controls have names")

    def tour(self, state, skipped=()):
        for name, view in VIEWS.items():
            if name not in skipped:
                self.ask(f"location.hash = '#/{view}'")
                time.sleep(0.3)
                self.take(f"{state}-{name}")

    def dialog(self, name, *buttons):
        for button in buttons:
            self.press(button)
        self.until("document.querySelector('dialog[open]')", "a dialog is open")
        time.sleep(0.5)
        self.take(f"dialog-{name}")
        self.ask("document.querySelectorAll('dialog').forEach(one => one.close())")


def first_run(camera, household):
    environment = household.environment
    household.environment = environment | {"QULOUD_NODE_DATA_DIR": str(household.folder / "new/data"),
                                           "QULOUD_PAGE_OWN_CERTIFICATE": "true", "QULOUD_BROKER_LISTEN": household.broker}
    camera.open(household.start("new", household.command("new", "node"), until=r"https\S+#code=\w+")[0])
    household.environment = environment
    camera.take("setup-password")
    camera.set_password()
    camera.press("Continue")
    for name, way in ("join", "Join a friend"), ("recover", "Recover a lost machine"), ("create", "Start a new network"):
        camera.sees("Set up this machine")
        if name == "join":
            camera.take("setup-choice")
        camera.press(way)
        camera.take(f"setup-{name}")
        camera.press("Start" if name == "create" else "Back")
    words = camera.words()
    camera.take("setup-phrase")
    camera.press("I have written it down")
    camera.take("setup-check")
    camera.check_phrase(words)
    camera.press("Finish")
    camera.sees("Nothing has been backed up")
    camera.tour("empty", skipped=("history", "editor", "events"))
    camera.press("Backups")
    camera.press("Add a set")
    camera.take("empty-editor")
    camera.dialog("folder", "Add a folder")
    camera.press("Members")
    camera.dialog("invite", "Invite")
    camera.press("Invite")
    camera.type("Name", "garden")
    camera.dialog("invitation", "Invite")
    household.stop("new")


def grow(household):
    """Real backups of a growing folder, whose dates are then spread over weeks."""
    file = household.folder / "ada/node.toml"
    file.write_text(re.sub(r"keep = \{ daily = 7,", "keep = { last = 10, daily = 7,", file.read_text()))
    household.ada("reload")
    for week, size in enumerate((300, 100, 1500, 200, 900, 100, 600)):
        (household.folder / f"home/Pictures/Garden/week-{week + 1}.jpg").write_bytes(os.urandom(size * 1000))
        household.ada("backup", "photos")
    household.stop("ada")
    with closing(sqlite3.connect(household.folder / "ada/data/catalog.sqlite")) as catalog, catalog:
        catalog.execute("UPDATE snapshots SET created_at = created_at - ? * ((SELECT max(number) FROM snapshots) - number) "
                        "WHERE backup_set = 'photos'", (4 * DAY,))
    household.serve("ada")


def add_disks(household):
    """Films go only to two disks that take turns, and the second is at the office."""
    films = household.folder / "home/Films"
    films.mkdir()
    (films / "lofoten.mp4").write_bytes(os.urandom(9_000_000))
    household.add_disk("usb")
    household.add_disk("office", "--off-site", "--away-max", "30d")
    # Trustees read from the members, so the default vault could have none with this set in it.
    household.ada("vault", "create", "films")
    household.ada("sets", "add", "films", str(films), "--to", "usb", "--to", "office", "--schedule", "manual", "-o", "vault=films")
    household.ada("backup", "films")


def trouble(household):
    broken = household.folder / "home/Pictures/catalog.db"
    with closing(sqlite3.connect(broken)) as database:
        database.executescript("CREATE TABLE t(a); INSERT INTO t VALUES (randomblob(50000))")
    broken.write_bytes(broken.read_bytes()[:4096] + b"\xff" * 20480)
    household.ada("backup", "photos", status=3)
    household.stop("lena")
    household.ada("status", "--if-lost", "this-machine")
    (household.folder / "home/Documents").rename(household.folder / "home/Moved")


def play(household):
    with Camera("--ignore-certificate-errors") as camera:
        first_run(camera, household)
        household.build()
        add_disks(household)
        grow(household)
        household.remember_a_month()
        household.carry_away("office")
        household.ada("share", "photos@latest", "--for", "Grandma")
        household.ada("vault", "trust", "default", "mira", "jonas", "lena")
        camera.open(household.link())
        camera.press("Set a password")
        camera.set_password()
        camera.press("Save")
        camera.sees("The password is set")
        camera.tour("healthy", skipped=("restore",))
        camera.dialog("notification", "Add a notification")
        camera.press("Backups")
        camera.press("photos")
        camera.press(camera.until("document.querySelector('.runs button:last-child')?.ariaLabel", "the runs are shown"))
        camera.dialog("run")
        camera.press("Overview")
        camera.dialog("if-lost", "mira")
        for name in "Restore", str(household.folder / "home/Pictures"), "Garden", "Select garden-002.jpg", "Select garden-003.jpg":
            camera.press(name)
        camera.take("healthy-restore")
        camera.dialog("restore", "Restore…")
        camera.dialog("versions", "Versions of garden-001.jpg")
        trouble(household)
        camera.press("Backups")
        camera.press("Back up documents now")
        camera.sees("Failed")
        camera.press("Members")
        camera.sees("Offline")
        camera.tour("trouble", skipped=("editor",))


if __name__ == "__main__":
    Path(sys.argv[2]).mkdir(parents=True, exist_ok=True)
    perform(play, lambda folder: Household(sys.argv[1], folder), seconds=900)
