"""The setup wizard creates a node on a disk and recovers one from a bucket. The first then joins a network."""

import os

from extended import bucket
from fabric import UNSAFE, Node, Wrong, same, scratch, until
from story import PASSWORD

from . import solo, web


def begin(net, name, port, what, **request):
    """Leaves the wizard on its last page."""
    node = Node(net.root, name, net.program)
    node.extra = UNSAFE | {
        "QULOUD_NODE_DATA_DIR": node.data,
        "QULOUD_PAGE_LISTEN": f"127.0.0.1:{port}",
        "QULOUD_PAGE_OWN_CERTIFICATE": "true",
    }
    node.start(wait=False)
    until("the wizard is served", lambda: os.path.exists(node.data) and node.run("page").returncode == 0)
    browser = web.set_password(node, port)
    browser.ask("GET", "disks", shown="disks in setup mode")
    browser.ask("POST", "setup", shown=f"setup {what}", allowsLAN=True, **request)
    state = browser.await_answer("setup", lambda state: state["phase"] in ("done", "failed"))
    if state["phase"] == "failed":
        raise Wrong(f"the setup {what}: {state['problem']}")
    browser.ask("GET", "setup", shown=f"setup {what}")
    return node, browser


def finish(node, browser):
    browser.ask("POST", "setup/finish")
    node.started()
    browser.settings()
    return node, browser


def set_up(net, name, port, what, **request):
    return finish(*begin(net, name, port, what, **request))


def create_and_join(net):
    node, browser = set_up(net, "fresh", 24280, "with a disk", action="create", store={"place": scratch()})
    code = net["host"].all("invite", "fresh", "--ticket")[0]["code"]
    browser.ask("POST", "members/join", invitation=f"127.0.0.1:{net['host'].port} {code}", password=PASSWORD)
    node.stop()


def recover(net):
    store = {
        "place": solo.BUCKET,
        "endpoint": f"http://127.0.0.1:{bucket.PORT}",
        "region": "fixture",
        "accessKey": bucket.s3.KEY_ID,
        "secretKey": bucket.s3.SECRET,
    }
    phrase = " ".join(net.expected["words"])
    node, _ = set_up(net, "heir", 24282, "from a bucket", action="recover", phrase=phrase, store=store)
    same("the wizard finds the snapshots", net.expected["snapshots"][0]["id"] in str(node.all("snapshots")), True)
    node.stop()
