"""A token that may only ask the vault `notes` of `solo`."""

import os

from extended.network import do
from fabric import same

from . import solo, web


def store(net, browser):
    top = os.path.dirname(net.file("notes/boiler.txt", "The boiler is serviced in October.\n"))
    net["solo"].one("backup", top, "--vault", "notes")
    web.job(browser, "vaults/index", vault="notes")
    net.expected["askToken"] = do(net["solo"], "token create asker --vault notes --ask", "token create --ask")["token"]


def check(net):
    found = solo.program(net, net.expected["askToken"]).ask("POST", "vaults/notes/ask", question="boiler", answer=False)
    same("the passage", "October" in str(found["passages"]), True)
