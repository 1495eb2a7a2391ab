"""The commands and routes of the network, and of recoveries that await its members, that its story does not use."""

import shutil

from extended.network import do, do_all
from fabric import stop_all
from stores import setup_tour
from story import PASSWORD

from . import heir


def quotas(net):
    node = net["host"]
    do(node, "invite fred --ticket", "invite without a quota")
    do(node, "quota ben 1GiB", "quota")
    do(node, "friends", "friends")
    do(node, "repair", "repair")
    do_all(node, "drill --recovery @holders", "drill --recovery of the holders")
    do(node, "status", "status of a host with a disk", ok=(0, 3))
    do(node, "key sheet", "key sheet of a host")


def wizard(net):
    """The broker's port is taken, so the members cannot be asked."""
    request = {"phrase": " ".join(net.expected["host"]["words"]), "store": {"place": f"{net.root}/attic-copy"}}
    request |= {"action": "recover", "waitsForSources": True}
    node, browser = setup_tour.begin(net, "wizard", 24282, "that awaits sources", **request)
    awaited = browser.ask("GET", "setup", shown="setup that awaits sources")["awaited"]
    browser.ask("POST", "setup/sources", without=awaited[0]["id"])
    browser.await_answer("setup", lambda state: state["phase"] == "done" and state.get("givenUp"))
    browser.ask("GET", "setup", shown="setup that has given up a source")
    setup_tour.finish(node, browser)
    browser.ask("POST", "recovery/without", name=awaited[1]["name"], password=PASSWORD)
    node.stop()


def recoveries(net):
    shutil.copytree(f"{net.root}/attic", f"{net.root}/attic-copy")
    wizard(net)
    stop_all()
    heir.store(net)
    heir.check(net)
    do(net["heir"], "recover --without network", "recover --without")


def tour(net):
    quotas(net)
    recoveries(net)
