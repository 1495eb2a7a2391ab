"""Installs and upgrades the package under a real systemd, and sets the node up as a browser does.

Usage: rehearse_setup.py PACKAGE OLDER-PACKAGE...

Each story has a machine and a network of its own, so that the web UI gets its usual port.
"""

import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

from machine import Failed, Machine, debian, private_network, why_not
from web_client import PASSWORD, Browser, eventually, expect, link_in

ROOT = Path(__file__).resolve().parents[3]
INSTALL = "apt-get install --yes --no-install-recommends"
DATA, CONFIGURATION, RESTORED = "/var/lib/quloud", "/etc/quloud/node.toml", "/srv/quloud-restored"
INIT = "quloud init --listen 0.0.0.0:4222 --quorum 1"


def install(machine: Machine, package: Path) -> str:
    return str(machine.does(f"{INSTALL} /root/{package.name} 2>&1"))


def waits_for_setup(machine: Machine, said: str) -> None:
    link = link_in(said)
    if not link or link["scheme"] != "https":
        raise Failed(f"apt printed no setup link:\n{said}")
    expect("Setting up" not in said[link.end():], "the installation ends with the setup link", said)
    machine.does("systemctl is-active quloud && systemctl is-enabled quloud")
    expect(link["code"] not in machine.does("journalctl --no-pager"), "the link is not in the journal")
    modes = machine.does(f"stat --format='%U:%G %a' /var/log/apt/term.log /etc/quloud {RESTORED} {DATA}").splitlines()
    expect(modes == ["root:adm 640", "root:quloud 775", "quloud:quloud 755", "quloud:quloud 700"],
           "apt's log and the service's folders have the documented modes", modes)


def edits(machine: Machine, browser: Browser) -> None:
    machine.does(f"mkdir /srv/papers && echo lease >/srv/papers/lease && echo '# a line of mine' >>{CONFIGURATION}")
    browser.reads_the_manual()
    browser.adds_a_set("papers", "/srv/papers")
    text = machine.does(f"cat {CONFIGURATION} && echo '# another' >>{CONFIGURATION}")
    expect("/srv/papers" in text and "# a line of mine" in text, "the browser and root both edit node.toml", text)
    machine.does("systemctl restart quloud")
    eventually("the session works again", browser.is_signed_in_to_a_node)
    expect(browser.ask("session", {"password": PASSWORD})["key"], "the session and the password survive a restart")


def restores_in_place(machine: Machine, browser: Browser) -> None:
    """From a disk that is mounted after the service has started."""
    machine.does("mkdir /mnt/usb && mount -t tmpfs -o mode=755 usb /mnt/usb && useradd ada && chown -R ada: /srv/papers")
    browser.ask("stores/add", {"name": "usb", "store": {"place": "/mnt/usb"}})
    # Without friends, it exits with 3.
    machine.does_at_last("quloud backup papers || [ $? = 3 ]")
    machine.does("echo edited >/srv/papers/lease")
    request = {"snapshot": "latest", "paths": ["/srv/papers"], "target": "/", "overwrite": True, "password": PASSWORD}
    job = browser.ask("restores/start", request)["job"]
    done = eventually("the restore ends", lambda: [one for one in browser.ask("jobs") if one["job"] == job and one["isDone"]])
    expect(machine.does("runuser -u ada cat /srv/papers/lease") == "lease\n" and not done[0]["hasProblem"],
           "the helper makes a store's folder, and restores a file for its owner", done)
    machine.does("systemctl mask --now quloud-helper.socket")
    expect("helperFolders" not in browser.ask("settings"), "the helper can be turned off")
    machine.does("systemctl unmask quloud-helper.socket")


def explains_a_failed_start(machine: Machine, browser: Browser) -> None:
    def reason() -> bool:
        try:
            browser.ask("overview")
        except Failed as refusal:
            return "the node cannot run" in str(refusal)
        return False

    machine.does(f"echo '[holder' >>{CONFIGURATION} && ! systemctl restart quloud")
    eventually("the web UI says why the node does not start", reason)
    machine.does(f"sed -i '$d' {CONFIGURATION} && systemctl start quloud && ! systemctl is-active quloud-notice")
    expect(eventually("the node answers", lambda: browser.ask("overview")), "the node gets its port back from the notice")


def set_up_in_a_browser(machine: Machine, package: Path, _older: Path) -> None:
    said = install(machine, package)
    waits_for_setup(machine, said)
    browser = Browser(machine.network, said)
    browser.creates_a_node()
    edits(machine, browser)
    restores_in_place(machine, browser)
    explains_a_failed_start(machine, browser)

    machine.does(f"touch {RESTORED}/mine && apt-get purge --yes quloud")
    machine.does(f"test -e {RESTORED}/mine && test -e {DATA}/owner.key && test ! -e /etc/quloud")
    left = machine.does(f"find {DATA} -name 'page*'")
    expect(not left, "a purge deletes the certificate and the logins, but no keys or restored files", left)
    said = install(machine, package)
    expect("node.toml.purged" in said and not link_in(said), "the next installation says how to continue", said)
    machine.does(f"systemctl is-active quloud && mv {DATA}/node.toml.purged {CONFIGURATION}")
    machine.does_at_last("quloud status --json | grep -q '\"isRunning\":true'")
    print("ok: the node starts when its configuration is back")


def set_up_by_command(machine: Machine, package: Path, _older: Path) -> None:
    waits_for_setup(machine, install(machine, package))
    machine.does(f"{INIT} && systemctl start quloud")
    status = machine.does("quloud status --json", status=None)
    expect('"isRunning":true' in status, "after quloud init, systemctl start replaces setup mode by the node", status)
    expect(not link_in(machine.does(f"{INSTALL} --reinstall /root/{package.name}")), "with a node, apt prints no link")


def upgraded_with_a_node(machine: Machine, package: Path, older: Path) -> None:
    install(machine, older)
    machine.does(f"{INSTALL} nats-server && {INIT} && systemctl start quloud")
    said = install(machine, package)
    expect(not link_in(said), "upgrading a node prints no link", said)
    edits(machine, Browser(machine.network, machine.does_at_last("quloud page --quiet")))


def upgraded_without_a_node(machine: Machine, package: Path, older: Path) -> None:
    install(machine, older)
    said = install(machine, package)
    waits_for_setup(machine, said)
    Browser(machine.network, said)
    machine.does("apt-get purge --yes quloud")
    left = machine.does(f"find /etc/quloud {DATA} {RESTORED} 2>/dev/null", status=None)
    expect(not left, "purged without a node, it leaves nothing", left)


def not_allowed_to_start(machine: Machine, package: Path, _older: Path) -> None:
    machine.does("printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d")
    said = install(machine, package)
    advice = "systemctl start quloud && quloud page"
    expect(advice in said and link_in(machine.does(advice)), "if policy forbids the start, apt says what to run", said)


Story = Callable[[Machine, Path, Path], None]
STORIES = set_up_in_a_browser, set_up_by_command, not_allowed_to_start
UPGRADES = upgraded_with_a_node, upgraded_without_a_node


def play(story: Story, template: Path, package: Path, older: Path) -> bool:
    print(story.__name__.replace("_", " "), *[f"({older.name})"] * (older != package), flush=True)
    network, machine = private_network(), None
    folder = Path(tempfile.mkdtemp(prefix="quloud-package-", dir="/var/tmp"))
    try:
        machine = Machine(folder, "nas", template, network.pid)
        story(machine, package, older)
    except (Failed, OSError, subprocess.TimeoutExpired) as reason:
        log = machine.does("journalctl --no-pager --unit quloud --lines 30", status=None) if machine else ""
        print(f"failed: {reason}", log, sep="\n---\n")
        return False
    finally:
        if machine:
            machine.ends()
        network.kill()
        network.wait()
        shutil.rmtree(folder, ignore_errors=True)
    return True


def main(package: Path, *olders: Path) -> int:
    if reason := why_not():
        print(f"not played: {reason}")
        return 77
    template = debian(ROOT / ".build/package", ["nats-server"], [package, *olders])
    # The same package twice means that this Debian has no older one.
    plays: list[tuple[Story, Path]] = [(story, package) for story in STORIES]
    plays += [(story, older) for older in olders if older != package for story in UPGRADES]
    outcomes = [play(story, template, package, older) for story, older in plays]
    return 0 if all(outcomes) else 1


if __name__ == "__main__":
    sys.exit(main(*map(Path, sys.argv[1:])) if len(sys.argv) >= 3 else __doc__)
