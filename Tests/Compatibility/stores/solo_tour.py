"""The commands and routes of `solo` that its story does not use. Each must succeed."""

from extended.network import do, do_all
from fabric import scratch
from story import PASSWORD
from surface import metrics

from . import partial, solo, web


def reports(net):
    node = net["solo"]
    for line in "status", "status --if-lost usb", "status --if-lost break-in", "heal", "prune", "doctor":
        do_all(node, line, f"{line} with stores", ok=(0, 3))
    do(node, f"backup {net.root}/files/documents --dry-run --exclude nothing", "backup --dry-run")
    do(node, "notify add mail ada@example.org --smtp smtp://127.0.0.1:24295", "notify add --smtp")
    do_all(node, "notify list", "notify list with --smtp")
    node.one("notify", "remove", "mail")
    node.set("limits", "down", "100 Mbit/s")
    do(node, "reload", "reload of a changed key")
    metrics(node.run("metrics").stdout)


def operations(net, browser):
    node = net["solo"]
    partial.write_film(net, partial.noisy_film())
    with partial.backing_up(net) as operation:
        do(node, f"operations pause {operation}")
        do_all(node, "operations", "operations")
        browser.ask("GET", "operations")
        do(node, f"operations resume {operation}")
        for verb in "pause", "resume", "cancel":
            browser.ask("POST", f"operations/{verb}", id=operation)


def history(net, browser):
    first, second = net.expected["snapshots"][:2]
    browser.ask("GET", f"snapshots/{first['id']}/sizes?path={first['top']}", shown="snapshots/ID/sizes?path=PATH")
    browser.ask("GET", f"compare?from={first['id']}&to={second['id']}", shown="compare?from=ID&to=ID")
    browser.ask("POST", "download", shown="download of a zip", snapshot=first["id"], path=first["top"], format="zip")
    browser.ask("POST", "sets/excludes", paths=[first["top"]], patterns=["*.TXT"], ignoresCase=True)
    browser.ask("GET", "overview")
    net["solo"].one("forget", first["id"])
    browser.ask("GET", "forgotten")
    web.job(browser, "undelete", snapshot=first["id"])


def restores(net, browser):
    first, settings = net.expected["snapshots"][0], browser.ask("GET", "settings")
    selection = {"snapshot": first["id"], "paths": [first["top"]], "target": settings["restoreFolder"]}
    browser.ask("POST", "restores/preview", **selection)
    web.job(browser, "restores/start", password=PASSWORD, **selection)
    web.job(browser, "restores/undo", restore=browser.ask("GET", "restores")[0]["id"], password=PASSWORD)
    browser.ask("GET", "staging")
    browser.ask("POST", "staging/clear", password=PASSWORD)
    do(net["solo"], f"restore {first['id']} --to {scratch()} --undoable --owners names", "restore --undoable")


def stores(net, browser):
    node = net["solo"]
    browser.ask("GET", "disks")
    browser.ask("POST", "stores/add", name="spare", store={"place": scratch()})
    solo.await_current(node)
    do(node, "stores edit spare --off-site --away-max 30d")
    do(node, f"stores edit cloud --credentials {net.root}/credentials", "stores edit of a bucket")
    do(node, "stores eject spare")
    do(node, "stores remove spare")
    do(node, "stores eject nothing", "stores eject of no store", ok=(10,))


def retention(net):
    """After the hold has been released."""
    do(net["solo"], "backup mail", "backup that forgets a snapshot")
    do(net["solo"], "accept scans", "accept of a warning")


def tour(net, browser):
    reports(net)
    history(net, browser)
    restores(net, browser)
    stores(net, browser)
    operations(net, browser)
