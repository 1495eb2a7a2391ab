"""Installs the package on machines without Swift, and plays what happens to it in some years: two friends, backups, restores, an upgrade,
a loss, removal and purge.

Usage: rehearse.py PACKAGE OLDER-PACKAGE

Where this Debian has no older package, name the same one twice.
"""

import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "Tests/Interop"))
sys.path.insert(0, str(ROOT / "Tests/Package"))
sys.path.insert(0, str(Path(__file__).parent))
import confinement  # noqa: E402
from fleet import check, make_files, same  # noqa: E402
from fleet import Failed as NotSo  # noqa: E402
from machine import Failed, Machine, debian, private_network, run, why_not  # noqa: E402

DATA = "/var/lib/quloud"
INSTALL = "apt-get install --yes --no-install-recommends"
# The broker of the first machine is on loopback, where both are.
ADDRESS = "127.0.0.1:4222"


def words_in(shown):
    words = re.findall(r"\d+\. ([a-z]+)", shown)
    if len(words) != 24:
        raise Failed(f"these are not 24 words:\n{shown}")
    return " ".join(words)


def has_setup_mode(package):
    """Release 0.2, whose package has the version 0.1.0, is the only one without."""
    return not run("dpkg-deb", "--field", package, "Version").startswith("0.1.")


def is_installed(machine, package):
    if has_setup_mode(package):
        machine.uses_any_page_port()
        machine.does(f"{INSTALL} /root/{package.name}")
        return
    machine.does(f"{INSTALL} /root/{package.name}")
    check("inactive" in machine.does("systemctl is-active quloud", status=3) and
          "enabled" in machine.does("systemctl is-enabled quloud") and
          "0 loaded units" in machine.does("systemctl --failed"),
          f"{machine.name}: installed; the service waits for a node, and nothing failed")
    check("quloud 700" in machine.does(f"stat --format='%U %a' {DATA}"), "the data directory belongs to the user quloud alone")


def begins(hub, garden):
    """Two friends, as README has it."""
    # Release 0.2 neither bundles nats-server nor depends on it.
    hub.does(f"{INSTALL} nats-server")
    made = hub.does("quloud init --listen 0.0.0.0:4222 --quorum 1")
    check("systemctl start quloud" in made, "quloud init says how the service is started")
    hub.does("systemctl start quloud")
    hub.does_at_last("quloud friends")
    strangers = hub.does(f"find {DATA} ! -user quloud")
    check(not strangers, "all that root's command made belongs to the node's user")
    status = hub.does("cat /proc/$(systemctl show --property MainPID --value quloud)/status")
    check(re.search(r"CapEff:\s+0000000000000004\n", status) and re.search(r"NoNewPrivs:\s+1", status),
          "the node may read every file, and nothing else that root may")
    hub.does("quloud invite garden --ticket >/root/invitation")
    code = re.search(r"quloud join (\S+) (\S+)", hub.does("cat /root/invitation"))[2]
    # Release 0.2 prints the invitation before its host is ready for the guest.
    garden.does_at_last(f"quloud join {ADDRESS} {code} --quorum 1")
    garden.does("systemctl start quloud")
    garden.does_at_last("quloud status >/dev/null || [ $? = 3 ]")
    return words_in(made)


def backs_up(machine, documents):
    """Files of a user that nobody else can read."""
    make_files(machine.root / documents)
    machine.does(f"useradd --create-home ada; chown -hR ada: /{documents}; chmod 700 /home/ada; chmod 600 /{documents}/large")
    machine.does_at_last(f"quloud backup /{documents}")
    check("0 lost" in machine.does("quloud audit"), f"{machine.name} backed up private files of others, and had them proved")


def restores(machine, documents, original):
    machine.does("rm -rf /srv/restored; quloud restore latest --to /srv/restored")
    owners = machine.does(f"cd /srv/restored && find {documents} ! -user ada")
    check(not owners and same(original, machine.root / "srv/restored" / documents),
          f"{machine.name}: root restored everything, with its owners, beside the running node")


def is_upgraded(machine, package, documents):
    """With a change of the service, settings, a passphrase, and a disk of its own for others' chunks."""
    machine.does("""
        set -e
        mkdir -p /etc/systemd/system/quloud.service.d /srv/disk
        printf '[Service]\\nNice=7\\n' >/etc/systemd/system/quloud.service.d/mine.conf
        echo '# a line of mine' >>/etc/quloud/node.toml
        sed -i 's|^#blob_dir = .*|blob_dir = "/srv/disk/blobs"|' /etc/quloud/node.toml
        systemctl stop quloud
        mkdir -p /etc/credstore && (umask 077 && echo 'correct horse battery' >/etc/credstore/quloud.passphrase)
        quloud key passphrase --new-file /etc/credstore/quloud.passphrase
        mv /var/lib/quloud/blobs /srv/disk/blobs
        systemctl daemon-reload
        systemctl start quloud
    """)
    machine.does_at_last("quloud holdings")
    before = machine.does("systemctl show --property MainPID quloud; sha256sum /etc/quloud/node.toml").split()
    machine.does(f"{INSTALL} --reinstall /root/{package.name}")
    machine.does_at_last("quloud holdings")
    after = machine.does("systemctl show --property MainPID quloud; sha256sum /etc/quloud/node.toml").split()
    check(before[0] != after[0] and before[1] == after[1], "an upgrade restarts the node, and leaves its configuration alone")
    check("Nice=7" in machine.does("systemctl show --property Nice quloud"), "it keeps changes of the service")
    machine.does_at_last("quloud audit")
    check(machine.does("quloud snapshots --json").count("\n") == 1, "what was there before is there")


def changes_passphrase(machine):
    stored = "/etc/credstore/quloud.passphrase"
    said = machine.does("umask 077; echo 'another long passphrase' >/root/next; quloud key passphrase --new-file /root/next")
    check(f"{stored} still has the old passphrase" in said, "a new passphrase warns of the service's old one")
    said = machine.does("quloud restore latest --to /srv/restored", status=12)
    check(f"{stored} does not unlock" in said, "a restore says what is wrong with that one")
    machine.does(f"mv /root/next {stored} && systemctl restart quloud")
    machine.does_at_last("quloud audit")


def runs_its_broker(hub):
    """The bundled server, although Debian's may be installed, too."""
    bundled = "/usr/lib/quloud/nats-server"
    running = hub.does(f"cat /proc/$(cat {DATA}/broker/broker.pid)/cmdline /proc/$(cat {DATA}/broker/broker.pid)/cgroup")
    check(bundled in running and "quloud-broker@" in running, f"a service of its own runs {bundled}")
    confinement.check(hub.does, hub.root, bundled)
    hub.does_at_last("quloud audit")


def hook_runs(machine):
    """A command of a backup set, in the sandbox, and the schedule."""
    machine.does("""
        cat >>/etc/quloud/node.toml <<'TOML'
[[backup]]
name = "shop"
paths = ["/var/lib/quloud/dumps"]
before = "mkdir -p /var/lib/quloud/dumps && date >/var/lib/quloud/dumps/now"
TOML
        mkdir -p /srv/dumps && chown quloud /srv/dumps
        sed -i 's|/var/lib/quloud/dumps|/srv/dumps|g' /etc/quloud/node.toml
        systemctl reload quloud
    """)
    machine.does_at_last("quloud backup shop")
    check("now" in machine.does("quloud ls shop@latest /srv/dumps"), "a command of a set dumps into a folder, which is backed up")
    # As Postfix has it: only a program with a group of its own may write where the mails wait.
    machine.does("""
        set -e
        groupadd postdrop
        install -d -m 730 -g postdrop /var/spool/drop
        cp /usr/bin/tee /usr/sbin/drop && chgrp postdrop /usr/sbin/drop && chmod 2755 /usr/sbin/drop
        printf '#!/bin/sh\nexec /usr/sbin/drop /var/spool/drop/mail >/dev/null\n' >/usr/sbin/sendmail
        chmod 755 /usr/sbin/sendmail
        sed -i 's|^before = .*|before = "echo a mail from the node \\| sendmail -i -t"|' /etc/quloud/node.toml
        systemctl reload quloud
    """)
    machine.does_at_last("quloud backup shop")
    check("a mail from the node" in machine.does("cat /var/spool/drop/mail"), "sendmail works in a command, with rights of its own")


def comes_back(hub, words, package, documents, original):
    """On a new machine, from its words."""
    hub.uses_any_page_port()
    hub.does(f"{INSTALL} /root/{package.name} && useradd --create-home ada")
    hub.does("quloud recover --words-file - --listen 0.0.0.0:4222 --quorum 1", given=words + "\n")
    hub.does("systemctl start quloud")
    hub.does_at_last("quloud audit")
    restores(hub, documents, original)


def is_purged(garden, hub, package):
    garden.does("apt-get remove --yes quloud")
    kept = garden.does("cd /srv/disk && find blobs -type f | sort | xargs sha256sum")
    check(kept, "without the program, garden has the chunks of the other yet")
    said = garden.does("apt-get purge --yes quloud")
    check("stays" in said and not (garden.root / "etc/quloud").exists(), "a purge deletes the configuration, and says what stays")
    check(kept == garden.does("cd /srv/disk && find blobs -type f | sort | xargs sha256sum") and
          (garden.root / "var/lib/quloud/node.key").exists() and (garden.root / "var/lib/quloud/owner.key").exists(),
          "it deletes no key, and nothing of other people")
    garden.uses_any_page_port()
    garden.does(f"{INSTALL} /root/{package.name} && mv {DATA}/node.toml.purged /etc/quloud/node.toml && systemctl start quloud")
    garden.does_at_last("quloud holdings")
    hub.does_at_last("quloud audit")
    check(True, "installed again, it goes on, and proves what it kept")


def play(start, package, older):
    """`start` makes a machine with a name."""
    hub, garden = machines = start("hub"), start("garden")
    for machine in machines:
        is_installed(machine, older)
    words = begins(hub, garden)
    documents = "home/ada/Documents"
    for machine in machines:
        backs_up(machine, documents)
        restores(machine, documents, machine.root / documents)
    for machine in machines:
        is_upgraded(machine, package, documents)
        restores(machine, documents, machine.root / documents)
    changes_passphrase(garden)
    runs_its_broker(hub)
    hook_runs(garden)
    original = (hub.root / documents).rename(hub.root.parent / "originals")
    hub.is_destroyed()
    hub = start("hub")
    comes_back(hub, words, package, documents, original)
    runs_its_broker(hub)
    is_purged(garden, hub, package)


def main(package, older):
    if reason := why_not():
        print(f"not played: {reason}")
        sys.exit(77)
    package, older = Path(package), Path(older)
    template = debian(ROOT / ".build/package", ["nats-server", "fuse3"], [package, older])
    began, folder, network = time.monotonic(), Path(tempfile.mkdtemp(prefix="quloud-package-", dir="/var/tmp")), private_network()
    machines = []

    def start(name):
        machines.append(Machine(folder, name, template, network.pid))
        return machines[-1]
    try:
        play(start, package, older)
        print(f"ok: all of it in {time.monotonic() - began:.0f} s")
    except (Failed, NotSo, OSError, subprocess.TimeoutExpired) as reason:
        logs = [machine.does("journalctl --no-pager --unit quloud --lines 15", status=None) for machine in machines]
        print(f"failed: {reason}", *logs, sep="\n---\n")
        sys.exit(1)
    finally:
        for machine in machines:
            machine.ends()
        network.kill()
        network.wait()
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
