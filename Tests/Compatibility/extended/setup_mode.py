"""The routes of the setup wizard, which creates a node, and the route that drains one."""

import os

from fabric import UNSAFE, Node, until
from story import PASSWORD

from .browser import Browser
from .network import do

PORT, BROKER_PORT = 24280, 24281


def tour(net):
    node = Node(net.root, "fresh", net.program)
    node.extra = UNSAFE | {
        "QULOUD_NODE_DATA_DIR": node.data,
        "QULOUD_PAGE_LISTEN": f"127.0.0.1:{PORT}",
        "QULOUD_PAGE_OWN_CERTIFICATE": "true",
    }
    node.start(wait=False)
    until("the wizard is served", lambda: os.path.exists(node.data) and node.run("page").returncode == 0)
    browser = Browser(node, PORT)
    browser.ask("GET", "access", shown="access in setup mode")
    browser.key = browser.ask("POST", "session", code=do(node, "page", "page in setup mode")["code"])["key"]
    browser.key = browser.ask("POST", "password", newPassword=PASSWORD)["key"]
    browser.ask("POST", "setup", action="create", allowsLAN=True, copies=1, capacity="1 GiB", port=BROKER_PORT)
    browser.await_answer("setup", lambda state: state["phase"] == "done")
    browser.ask("GET", "setup")
    browser.ask("POST", "setup/finish")
    node.started()
    browser.settings()
    browser.ask("POST", "drain", withinSeconds=86400)
    browser.ask("POST", "drain")
    node.stop()
