"""The commands and routes of the open network that its story does not use. Each must succeed."""

import os

from extended import jobs
from extended.browser import Browser
from extended.network import do, do_all
from fabric import scratch, until
from story import PASSWORD, ROOM

from . import friends, web


def reports(net):
    for name, kind in ("host", "an open network's host"), ("ghost", "a pseudonymous owner"), ("kiosk", "a stranger"):
        do(net[name], "status", f"status of {kind}", ok=(0, 3))
    do(net["host"], "status --if-lost strangers", "status --if-lost strangers", ok=(0, 3))
    for line in "holdings", "scrub":
        do_all(net["ben"], line, f"{line} with strangers")
    do(net["anna"], "delegate", "delegate of pieces")


def waiting_room(net):
    net["anna"].one("room", "create", net.file("room.toml", ROOM.format(name="poll")), "--talliers", "ben")
    net["ben"].all("room", "list")
    until(
        "status names the room",
        lambda: "waitingRooms" in str(do(net["ben"], "status", "status with a waiting room", ok=(0, 3))),
    )


def questions(net):
    """The host runs a job on its own vault, for a program."""
    program = Browser(net["host"], friends.PAGE_PORT)
    program.key = do(net["host"], "token create asker --vault papers --jobs", "token create for a job")["token"]
    job = program.ask("POST", "vaults/papers/jobs", question=jobs.QUESTION)["job"]
    program.ask("GET", f"vaults/papers/jobs/{job}/proof?hide=question", shown="vaults/papers/jobs/JOB/proof")


def administration(net, browser):
    saved = net.expected["anna"]["snapshots"][0]
    code = " ".join(net["anna"].one("share", saved["id"], saved["top"], "--for", "Mia")["words"])
    web.job(browser, "shares/open", code=code, target=scratch(), password=PASSWORD)
    browser.ask("POST", "settings/preview", values={"owner.quorum": ["4"]})
    disk = scratch()
    os.chmod(disk, 0o755)
    web.job(browser, "friends-data/move", disk=disk, password=PASSWORD)


def ending(net, browser):
    browser.ask("GET", "strangers")
    browser.change("settings", values={"owner.quorum": ["2"], "strangers.max": ["9"]})
    browser.ask("POST", "strangers/spare")
    do(net["host"], "strangers store off")
    do(net["kiosk"], "strangers offer 0", "strangers offer 0")
    do(net["kiosk"], "strangers offer 0 --now", "strangers offer 0 --now")
    ghost = net["ghost"].one("status", ok=(0, 3))["node"]
    browser.ask("POST", "strangers/expel", name=ghost, force=True, password=PASSWORD)
    do(net["host"], "strangers off", "strangers off with strangers", ok=(3,))
    do(net["host"], "strangers off --force")
