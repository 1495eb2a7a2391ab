"""Shares, entitlements, vetoes, rooms and members in a browser. The friends use commands."""

import json

from administration import check

ROOM = """
name = "heating"
title = "How we <b>heat</b>"
profile = "household"
min_answers = 2
[attributes]
heating = ["gas", "oil", "heat pump"]
[criteria]
heating = ["gas", "oil"]
[questions.switch]
text = "Will you switch?"
options = ["yes", "no", "undecided"]
"""


def play(browser, household):
    def run(node, *words, **options):
        return household.run(household.command(node, *words), **options)
    a_document_is_found_by_its_text(browser)
    a_share_is_made_and_ended(browser, household, run)
    a_key_request_is_vetoed(browser, run)
    a_room_is_answered(browser, household, run)
    browser.press("Verify a proof")
    browser.attach("Proof file", "job.proof", "x" * 200_000)
    browser.press("Verify")
    browser.until("/proof/.test(document.querySelector('dialog .notice.loss')?.innerText)", "a file that is no proof is refused")
    browser.press("Cancel")
    browser.press("Members")
    browser.press("Quota: mira")
    browser.type("Space on this machine", "3 GiB")
    browser.press("Save")
    browser.sees("of 3.00.GiB")


def a_document_is_found_by_its_text(browser):
    browser.press("Restore")
    browser.type("Search all snapshots", "dear jonas")
    browser.press("Search")
    browser.press("Search inside documents")
    browser.press("Index default")
    browser.press("Index")
    browser.sees("Searched the backup of.*letter.txt.*Dear Jonas,")
    browser.press("Versions of letter.txt")
    check(browser.download("Download") == b"Dear Jonas,\n", "a document is found by its text, and downloaded")
    browser.press("Close")


def a_share_is_made_and_ended(browser, household, run):
    browser.press("Restore")
    browser.type("Search all snapshots", "letter.txt")
    browser.press("Search")
    browser.sees("1 match in")
    browser.press("Select all")
    browser.press("Share…")
    browser.type("For whom?", "the notary")
    browser.press("Share")
    browser.sees("The share is ready")
    (household.folder / "code").write_text(browser.text("dialog .copyable code"))
    browser.press("Close")
    run("mira", "open", "code", "--to", "opened")
    check([path.read_text() for path in (household.folder / "opened").rglob("letter.txt")] == ["Dear Jonas,\n"],
          "a friend opens a share that was made in the browser")
    browser.press("Sharing")
    browser.sees("the notary")
    browser.press("End")
    browser.press("End the share")
    browser.sees("Share ended.*Nothing is shared|Nothing is shared.*Share ended")
    browser.press("Close")


def a_key_request_is_vetoed(browser, run):
    browser.press("Trustees of default")
    browser.press("mira")
    browser.press("jonas")
    browser.press("Save")
    browser.confirm()
    browser.press("Close")
    browser.press("Entitle someone to default")
    browser.type("Their contact card", json.loads(run("lena", "contact", "--name", "Lena", "--json"))["card"])
    browser.press("Entitle")
    browser.confirm()
    browser.press("Close")
    run("lena", "vault", "request", "default")
    browser.press("Overview")
    browser.press("Sharing")
    browser.sees("Lena has asked for the key to default")
    browser.press("Veto")
    browser.sees_no("Lena has asked")
    browser.press("End the entitlement of Lena")
    browser.press("End it")
    browser.press("Close")
    check(not json.loads(run("ada", "vault", "list", "--json").splitlines()[0])["readers"],
          "someone is entitled, their request is vetoed, and the entitlement ends")


def a_room_is_answered(browser, household, run):
    def look():
        browser.press("Overview")
        browser.press("Sharing")
    (household.folder / "room.toml").write_text(ROOM)
    (household.folder / "answers.toml").write_text('switch = "no"\n')
    run("mira", "room", "create", "room.toml", "--talliers", "jonas")
    run("jonas", "room", "tally", "heating")
    run("lena", "profile", "set", "household", "heating=oil")
    run("lena", "room", "join", "heating")
    look()
    browser.press("Join: heating")
    browser.choose("heating", "gas")
    browser.press("Join")
    browser.sees("How we <b>heat</b>.*Joined")
    run("mira", "room", "open", "heating")
    run("lena", "room", "answer", "heating", "answers.toml")
    look()
    browser.press("Answer: heating")
    browser.press("Take part")
    browser.press("yes")
    browser.press("Send my answers")
    browser.press("Send")
    browser.sees("Your answers were sent")
    browser.press("Close")
    run("mira", "room", "close", "heating")
    run("mira", "room", "result", "heating")
    look()
    browser.press("Results: heating")
    browser.sees(r"yes\s+1 answer\s+no\s+1 answer\s+undecided\s+0 answers")
    check(True, "a room is joined and answered, and its totals are shown")
    browser.press("Sharing")
