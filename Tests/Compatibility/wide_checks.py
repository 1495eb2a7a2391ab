"""Uses what the story "wide" has stored beyond the story "full"."""

import json

from fabric import read, same, scratch
from stored import DONE, days_old
from story import PASSWORD, api, totals


def wide_from_anywhere(root, owner, new):
    """What the words bring back, too."""
    same("sets", [one["name"] for one in owner.all("sets")], new["sets"])
    same("the counted room", totals(owner.one("room", "result", "counted")), new["totals"])
    same(
        "its proof",
        totals(owner.one("room", "verify", f"{root}/room.proof", "--receipt", f"{root}/anna-counted.receipt")),
        new["totals"],
    )
    same("the object", owner.run("dump", "latest", "/quloud-objects/things/plan.txt").stdout, "plant beans")


def wide_in_place(root, owner, anna, expected):
    new, target = expected["wide"], scratch()
    wide_from_anywhere(root, owner, new)
    api(owner, "GET", "settings", json.loads(api(owner, "POST", "session", body={"password": PASSWORD}))["key"])
    same(
        "events by token",
        [e["event"] for e in json.loads(api(owner, "GET", "logs/house/events", new["tokens"]["log"]))["events"]],
        expected["log"]["events"],
    )
    same(
        "the object by token", api(owner, "GET", "vaults/things/objects/plan.txt", new["tokens"]["get"]), "plant beans"
    )
    same("questions asked", [one["question"] for one in owner.all("vault", "history", "notes")], ["boiler"])
    same("passages found", len(owner.one("vault", "ask", "notes", "October")["passages"]), 1)
    anna.one("vault", "open", "notes", "--passphrase-file", f"{root}/heirs", "--to", target, ok=DONE)
    same("the vault by passphrase", "October" in read(f"{target}{expected['root']}/files/notes/boiler.txt"), True)
    same(
        "profiles",
        [{k: one.get(k) for k in new["profiles"][0]} for one in anna.all("profile", "list")],
        new["profiles"],
    )
    owner.one("room", "close", "pending")
    same("the room that was left open", totals(owner.one("room", "result", "pending")), new["totals"])
    same(
        "copies proved with the audit token",
        sum(one["proved"] for one in anna.one("audit", "--card", f"{root}/audit.card")["holders"]) > 0,
        True,
    )
    if days_old(expected) < 300:  # it lasts a year
        same(
            "repair tokens given",
            [one["token"] for one in owner.one("delegate", ok=(0, 3))["given"]],
            [new["repairToken"]],
        )
        same("repair tokens held", len(anna.one("delegate", ok=(0, 3))["held"]), 1)
