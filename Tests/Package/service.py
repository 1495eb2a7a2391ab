"""Usage: service.py installer ARCHIVE
       service.py upgrade DEBIAN-12-PACKAGE DEBIAN-13-PACKAGE
       service.py switch ARCHIVE DEBIAN-13-PACKAGE

Under a real systemd: the archive's installer, an upgrade of the system beneath a running node, or a switch from the
archive to the package and back.
"""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import artifacts
import confinement
import rehearse
from machine import PATH, Failed, Machine, debian, private_network, run
from web_client import Browser, eventually, expect, link_in

CACHE = artifacts.ROOT / ".build/package"


def installer(start, archive):
    machine = start("nas", debian(CACHE, [], []))
    run("tar", "-xzf", archive, "-C", machine.root / "root")
    install = "/root/quloud-*-linux-*/install"
    browser = Browser(machine.network, machine.does(install))
    browser.creates_a_node()
    machine.does_at_last("journalctl --unit quloud | grep -q node.started")
    confinement.check(machine.does, machine.root, "/opt/quloud/lib/nats-server")
    expect(not link_in(machine.does(install)), "installing again upgrades the node, and prints no link")
    machine.ends()
    machine.boot()
    eventually("the session works after a reboot", browser.is_signed_in_to_a_node)
    eventually("the broker is confined", lambda: "confined: it can read" in machine.does("quloud doctor", status=None))
    machine.does("quloud config set broker.listen 0.0.0.0:443")
    eventually("the broker listens on a low port", lambda: ":01BB " in machine.does("cat /proc/net/tcp*"))
    machine.does("/opt/quloud/install --uninstall && test -e /var/lib/quloud/owner.key -a -e /etc/quloud/node.toml")
    left = machine.does("find /opt /usr/local /etc/systemd /etc/sysusers.d /etc/tmpfiles.d -name '*quloud*'")
    expect(not left, "uninstalling leaves only the node's data", left)
    # As if root had made the node with the unpacked archive.
    machine.does(f"chown -R root: /var/lib/quloud && {install}")
    machine.does_at_last("quloud status --json | grep -q '\"isRunning\":true'")


def fetch_debian_13(machine, package):
    """From outside, because the machine's own network leads nowhere."""
    (machine.root / "etc/apt/sources.list").write_text("deb http://deb.debian.org/debian trixie main\n")
    shutil.copy(package, machine.root / "root")
    apt = "chroot", machine.root, "env", "-i", f"PATH={PATH}", "apt-get"
    run(*apt, "update")
    for words in ["full-upgrade"], ["install", "--no-install-recommends", f"/root/{package.name}"]:
        run(*apt, "--yes", "--download-only", *words)


def upgrade(start, old, new):
    template = debian(CACHE, ["nats-server"], [old])
    hub, garden = machines = start("hub", template), start("garden", template)
    for machine in machines:
        machine.uses_any_page_port()
        machine.does(f"{rehearse.INSTALL} /root/{old.name}")
    rehearse.begins(hub, garden)
    documents = "home/ada/Documents"
    rehearse.backs_up(hub, documents)
    fetch_debian_13(hub, new)
    run(*hub.command("apt-get full-upgrade --yes -o Dpkg::Options::=--force-confold"), seconds=1800)
    hub.ends()
    hub.boot()
    hub.does("grep -q ^13 /etc/debian_version")
    hub.does_at_last(f"quloud backup /{documents} && quloud audit")
    said = hub.does("quloud doctor", status=None)
    expect("package for Debian 13" in said, "on Debian 13 the node goes on, and doctor asks for the new package", said)
    hub.does(f"{rehearse.INSTALL} /root/{new.name} && apt-get autoremove --yes")
    hub.does_at_last("quloud audit")
    expect("package for Debian" not in hub.does("quloud doctor", status=None), "the new package ends that note")
    rehearse.restores(hub, documents, hub.root / documents)


def switch(start, archive, package):
    machine = start("nas", debian(CACHE, [], [package]))
    run("tar", "-xzf", archive, "-C", machine.root / "root")
    install, add = "/root/quloud-*-linux-*/install", f"{rehearse.INSTALL} /root/{package.name}"
    Browser(machine.network, machine.does(install)).creates_a_node()
    expect("takes precedence" in machine.does(add), "the package says that the archive is in its way")
    for line, program in (("/opt/quloud/install --uninstall", "/usr/bin/quloud"),
                          (f"apt-get remove --yes quloud && {install} && apt-get purge --yes quloud", "/opt/quloud")):
        machine.does(line)
        machine.ends()
        machine.boot()
        machine.does_at_last("""quloud status --json | grep -q '"isRunning":true'""")
        expect(program in machine.does("systemctl show --property ExecStart quloud"), f"after a reboot, {program} runs the node")


def main(name, *files):
    folder, network, machines = Path(tempfile.mkdtemp(prefix="quloud-package-", dir="/var/tmp")), private_network(), []

    def start(name, template):
        machines.append(Machine(folder, name, template, network.pid))
        return machines[-1]
    try:
        {"installer": installer, "upgrade": upgrade, "switch": switch}[name](start, *(Path(file).resolve() for file in files))
    except (Failed, OSError, subprocess.TimeoutExpired) as reason:
        logs = [machine.does("journalctl --no-pager --unit 'quloud*' --lines 30", status=None) for machine in machines]
        sys.exit("\n---\n".join([f"FAILED: {reason}", *logs]))
    finally:
        for machine in machines:
            machine.ends()
        network.kill()
        network.wait()
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main(*sys.argv[1:]) if len(sys.argv) > 2 else sys.exit(__doc__)
