"""Installs both packages under a real systemd, and has the worker's service answer a job beside an ordinary node.

Usage: rehearse_worker.py PACKAGE WORKER-PACKAGE

The TPM is swtpm, a script stands in for llama.cpp, and the passphrase is sealed with the host's key.
"""

import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from machine import Failed, Machine, debian, private_network, why_not

ROOT = Path(__file__).resolve().parents[3]
INSTALL = "apt-get install --yes --no-install-recommends"
EQUIP = r"""
set -e
mkdir -p /opt/runtime /var/lib/tpm /etc/credstore.encrypted
printf '#!/bin/sh\necho 31 March\n' >/opt/runtime/llama-completion
chmod -R 755 /opt/runtime
access=mode=0660,gid=$(getent group tss | cut -d: -f3)
swtpm socket --daemon --tpm2 --tpmstate dir=/var/lib/tpm --flags not-need-init,startup-clear \
    --server type=unixio,path=/run/tpm,$access --ctrl type=unixio,path=/run/tpm.ctrl,$access >/dev/null 2>&1
quloud-worker config set worker.runtime /opt/runtime
quloud-worker config set worker.tpm swtpm:path=/run/tpm
"""
SEAL = """
set -e
umask 077
printf 'seven green ladders' >passphrase
quloud-worker key passphrase --new-file passphrase
systemd-creds encrypt --with-key=host --name=quloud.passphrase passphrase \
    /etc/credstore.encrypted/quloud-worker.passphrase
rm passphrase
"""


def join(hub: Machine, machine: Machine, program: str, name: str) -> None:
    code = json.loads(hub.does_at_last(f"quloud invite {name} --ticket --json 2>/dev/null").splitlines()[0])["code"]
    machine.does(f"{program} join 127.0.0.1:4222 {code} --quorum 1 --no-holder")


def play(hub: Machine, ada: Machine, package: Path, worker: Path) -> None:
    hub.does(f"{INSTALL} /root/{package.name} /root/{worker.name} swtpm")
    hub.does("hostname hub && quloud init --listen 0.0.0.0:4222 --quorum 1")
    hub.does("systemctl start quloud")
    join(hub, hub, "quloud-worker", "work")
    hub.does(EQUIP)
    hub.does("systemctl start quloud-worker && quloud-worker worker enrol && systemctl stop quloud-worker")
    print("ok: the worker starts without a passphrase")
    hub.does(SEAL)
    hub.does("systemctl start quloud-worker")
    print("ok: it starts with a sealed one")
    hub.does("systemctl restart quloud")
    sandbox = "nsenter --mount --target $(systemctl show --property MainPID --value quloud)"
    hub.does(f"{sandbox} sh -c 'test -w /etc/quloud/node.toml && test ! -w /etc/quloud/worker.toml'")
    print("ok: its configuration is read-only to the ordinary node")

    ada.uses_any_page_port()
    ada.does(f"{INSTALL} /root/{package.name} tpm2-tools")
    join(hub, ada, "quloud", "ada")
    ada.does("systemctl start quloud && mkdir /srv/papers && cd /srv/papers && echo GGUF >small.gguf")
    ada.does("echo The lease ends on 31 March >/srv/papers/lease.txt")
    ada.does_at_last("quloud backup --vault papers /srv/papers")
    ada.does("quloud vault trust papers hub && quloud worker approve work --unverified-tpm")
    ada.does("quloud job allow papers --model /srv/papers/small.gguf --worker work")
    if "31 March" not in (answer := ada.does("quloud job run papers lease")):
        raise Failed(f"this is not the answer: {answer}")
    print("ok: it answers a job")

    hub.does("apt-get purge --yes quloud-worker && systemctl is-active quloud")
    hub.does("systemctl is-active quloud-worker", status=3)
    print("ok: purging it stops the worker, and leaves the node running")


def main(package: Path, worker: Path) -> int:
    if reason := why_not():
        print(f"not played: {reason}")
        return 77
    needed = ["swtpm", "tpm2-tools", "bubblewrap"]
    template = debian(ROOT / ".build/package", needed, [package])
    shutil.copy(worker, template / "root")
    network, machines = private_network(), []
    folder = Path(tempfile.mkdtemp(prefix="quloud-package-", dir="/var/tmp"))
    try:
        for name in "hub", "ada":
            machines.append(Machine(folder, name, template, network.pid))
        play(machines[0], machines[1], package, worker)
    except (Failed, OSError, subprocess.TimeoutExpired) as reason:
        logs = [machine.does("journalctl --no-pager --unit 'quloud*' --lines 15", status=None) for machine in machines]
        print(f"failed: {reason}", *logs, sep="\n---\n")
        return 1
    finally:
        for machine in machines:
            machine.ends()
        network.kill()
        network.wait()
        shutil.rmtree(folder, ignore_errors=True)
    return 0


if __name__ == "__main__":
    sys.exit(main(*map(Path, sys.argv[1:])) if len(sys.argv) == 3 else __doc__)
