"""The routes that change sets, channels, snapshots, members, trustees and rooms. Each must succeed."""

from fabric import read, write
from story import PASSWORD, ROOM

from . import web


def await_jobs(browser):
    browser.await_answer("jobs", lambda jobs: all(job["isDone"] for job in jobs))


def settings(net, browser):
    browser.change("sets/edit", name="music", values={"keep.daily": ["14"]}, password=PASSWORD)
    browser.change("sets/remove", name="music")
    browser.change("channels/remove", name="phone")
    # The record has the fields of a recovered channel, because release 0.3.0 brought the removed one back.
    url = f"http://127.0.0.1:{web.CHANNEL_PORT}/topic"
    browser.change("channels/add", name="tablet", values={"ntfy": [url]}, secret=web.SECRET)
    # It also has a file that the recovery misses. Secrets come back now, but this file is too large to save.
    host = net["host"]
    excludes, line = f"{host.folder}/excludes", 'name = "shrinking"\n'
    write(excludes, "# padding\n" * 100_000)
    write(host.config, read(host.config).replace(line, f'{line}exclude_file = "{excludes}"\n'), 0o600)
    browser.ask("POST", "reload")
    browser.settings()


def snapshots(net, browser):
    for action in "heal", "drill":
        browser.ask("POST", action)
        await_jobs(browser)
    snapshot = net.expected["snapshots"][0]
    browser.ask("POST", "shares/create", snapshot=snapshot["id"], paths=[snapshot["top"]])
    browser.ask("POST", "shares/end", share=net["host"].one("shares")["id"])
    browser.ask("POST", "accept", set="shrinking", password=PASSWORD)
    browser.ask("POST", "pin", snapshots=[snapshot["id"]], isPinned=False, password=PASSWORD)
    browser.ask("POST", "forget", snapshots=[snapshot["id"]], password=PASSWORD)


def trustees(net, browser):
    browser.ask("POST", "vaults/trust", vault="notes", trustees=["ben", "cloud"], needed=2, password=PASSWORD)
    card = read(net.card("anna"))
    browser.ask("POST", "vaults/entitle", vault="notes", card=card, delaySeconds=3600, password=PASSWORD)
    browser.ask("POST", "vaults/end-entitlement", vault="notes", person="Anna")


def rooms(net, browser):
    def act(verb, **body):
        browser.ask("POST", f"rooms/poll/{verb}", shown=f"rooms/ID/{verb}", **body)

    definition = ROOM.format(name="poll").replace("min_answers = 2", "min_answers = 1")
    net["anna"].one("room", "create", net.file("room.toml", definition), "--talliers", "host")
    attributes = [{"name": "heating", "values": ["gas"]}]
    browser.ask("POST", "profiles/set", profile="household", attributes=attributes, publicAttributes=[])
    act("tally")
    act("join")
    net["anna"].one("room", "open", "poll")
    act("consider")
    act("match")
    act("draft", answers=[None])
    act("send", answers=[{"choices": [0], "text": ""}])
    net["host"].one("room", "create", net.file("room.toml", definition.replace("poll", "own")), "--talliers", "anna")
    net["anna"].one("room", "tally", "own")
    browser.ask("POST", "rooms/own/join", shown="rooms/ID/join")
    browser.ask("POST", "rooms/own/open", shown="rooms/ID/open")


def members(net, browser):
    net.stop("late")
    browser.ask("POST", "members/rename", name="late", newName="gone")
    browser.ask("POST", "members/lost", name="gone", password=PASSWORD)
    browser.ask("POST", "members/remove", name="gone", force=True, password=PASSWORD)
    await_jobs(browser)


def tour(net, browser):
    snapshots(net, browser)
    trustees(net, browser)
    rooms(net, browser)
    members(net, browser)
    settings(net, browser)
