"""Installs quloud-bfv under a real systemd, sets it up, and has a node use the engine through its socket.

Usage: rehearse_bfv.py PACKAGE BFV-PACKAGE

The machine has no network, so pip finds the pinned wheel in a folder.
"""

import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from machine import Failed, Machine, debian, private_network, run, why_not

ROOT = Path(__file__).resolve().parents[3]
REQUIREMENTS = ROOT / "Sources/Extensions/BFV/Assets/requirements.txt"
INSTALL = "apt-get install --yes --no-install-recommends"
ENVIRONMENT = "/var/lib/quloud-bfv"
SOCKET = "/run/quloud-bfv.sock"


def provide_wheels(machine: Machine) -> None:
    pinned = ["--require-hashes", "--only-binary", ":all:", "--no-deps", "-r", REQUIREMENTS]
    # For Debian 12's Python, whichever one runs this.
    run(sys.executable, "-m", "pip", "download", "--python-version=3.11", "--dest", machine.root / "srv/pip", *pinned)
    (machine.root / "etc/pip.conf").write_text("[global]\nno-index = true\nfind-links = /srv/pip\n")


def connections(machine: Machine) -> int:
    return int(machine.does("systemctl show --value --property=NAccepted quloud-bfv.socket"))


def play(ada: Machine, package: Path, bfv: Path) -> None:
    ada.does(f"{INSTALL} /root/{package.name} /root/{bfv.name} nats-server")
    ada.does("systemctl disable --now nats-server && quloud init --listen 0.0.0.0:4222 --quorum 1")
    ada.does("systemctl start quloud")
    if (access := ada.does(f"stat --format='%U:%G %a' {SOCKET}").strip()) != "root:quloud 660":
        raise Failed(f"the socket is {access}")
    print("ok: the socket listens, for the node's group only")

    provide_wheels(ada)
    # Root's umask must not lock the dynamic user out.
    ada.does("umask 077 && quloud bfv setup")
    if wrong := ada.does(rf"find {ENVIRONMENT} ! -type l \( ! -user root -o ! -perm -o=r -o -perm /go=w \)"):
        raise Failed(f"these are not root's alone to change and everybody's to read:\n{wrong}")
    print("ok: setup makes the virtual environment")

    before = connections(ada)
    ada.does("quloud bfv check")
    if connections(ada) == before:
        raise Failed("the check did not use the socket")
    print("ok: the check passes through the socket")

    ada.does("apt-get purge --yes quloud-bfv && systemctl is-active quloud")
    ada.does(f"test ! -e {ENVIRONMENT} && test ! -e {SOCKET}")
    print("ok: purging it removes the environment and the socket, and leaves the node running")


def main(package: Path, bfv: Path) -> int:
    if reason := why_not():
        print(f"not played: {reason}")
        return 77
    template = debian(ROOT / ".build/package", ["nats-server", "python3-venv"], [package])
    shutil.copy(bfv, template / "root")
    network, ada = private_network(), None
    folder = Path(tempfile.mkdtemp(prefix="quloud-package-", dir="/var/tmp"))
    try:
        ada = Machine(folder, "ada", template, network.pid)
        play(ada, package, bfv)
    except (Failed, OSError, subprocess.TimeoutExpired) as reason:
        log = ada.does("journalctl --no-pager --unit 'quloud*' --lines 30", status=None) if ada else ""
        print(f"failed: {reason}", log, sep="\n---\n")
        return 1
    finally:
        if ada:
            ada.ends()
        network.kill()
        network.wait()
        shutil.rmtree(folder, ignore_errors=True)
    return 0


if __name__ == "__main__":
    sys.exit(main(*map(Path, sys.argv[1:])) if len(sys.argv) == 3 else __doc__)
