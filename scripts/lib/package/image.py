"""Does what the Dockerfile says in a root folder, and runs what comes of it with the rights that a container has. No engine is needed.

Usage: image.py PACKAGE
"""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))
from machine import PATH, Failed, private_network, run, why_not  # noqa: E402
from web_client import Browser, eventually, expect, link_in  # noqa: E402

HERE = Path(__file__).resolve().parent
# Those that Docker and Podman leave to root.
CAPABILITIES = "chown,dac_override,fsetid,fowner,mknod,setgid,setuid,setfcap,setpcap,net_bind_service,sys_chroot,kill"
CONTAINER = r"""
set -e
mount --make-rprivate /
exec nsenter --target "$2" --net unshare --pid --uts --ipc --fork --kill-child bash -ec '
    root=$1 capabilities=$2 && shift 2
    mount --bind "$root" "$root" && cd "$root"
    mount -t proc proc proc && mount -t tmpfs -o mode=755 tmpfs dev
    for device in null zero full random urandom tty; do touch dev/$device; mount --bind /dev/$device dev/$device; done
    mkdir dev/shm && ln -s /proc/self/fd dev/fd
    pivot_root . mnt && umount -l /mnt
    exec env -i PATH="$PATH" HOME=/root setpriv --bounding-set="-all,+${capabilities//,/,+}" "$@"
' bash "$1" "${@:3}"
"""


def steps(text):
    """Instructions with what follows them."""
    text = re.sub(r"\\\n\s*", "", "\n".join(line for line in text.splitlines() if not line.startswith("#")))
    return [line.split(maxsplit=1) for line in text.splitlines() if line.strip()]


def build(root, package):
    """Returns how the container is started, and how its health is asked for."""
    start, health = [], ""
    for step, words in steps((HERE / "Dockerfile").read_text()):
        if step == "FROM":
            run("debootstrap", "--variant=minbase", "bookworm", root)
            shutil.copy("/etc/resolv.conf", root / "etc/resolv.conf")
            # As the image has it: nothing is started while it is built.
            (root / "usr/sbin/policy-rc.d").write_text("#!/bin/sh\nexit 101\n")
            (root / "usr/sbin/policy-rc.d").chmod(0o755)
        elif step == "COPY":
            shutil.copy(package, root / words.split()[-1].strip("/"))
        elif step == "RUN":
            run("unshare", "--mount", "--pid", "--fork", "sh", "-c", 'mount -t proc proc "$0/proc" && exec chroot "$0" "$@"', root,
                "env", "-i", f"PATH={PATH}", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", words)
        elif step in ("ENTRYPOINT", "CMD"):
            start += json.loads(words)
        elif step == "HEALTHCHECK":
            health = words.split("CMD ", 1)[1]
        elif step not in ("VOLUME", "EXPOSE"):
            raise Failed(f"nobody here knows how to do {step}")
        print(f"ok: {step} {words[:100]}", flush=True)
    return start, health


def container(root, network, *words):
    return ["unshare", "--mount", "bash", "-c", CONTAINER, "bash", str(root), str(network), CAPABILITIES, *words]


@contextmanager
def running(root, network, start, health):
    """Gives a function that runs a line in the healthy container."""
    log = root.with_suffix(".log")
    with open(log, "wb") as file:
        node = subprocess.Popen(container(root, network, *start), stdout=file, stderr=file, stdin=subprocess.DEVNULL)

    def first_processes():
        return Path(f"/proc/{node.pid}/task/{node.pid}/children").read_text().split() if node.poll() is None else []

    def does(line):
        children = first_processes()
        if not children:
            raise Failed("the container is not running")
        return run("nsenter", "--target", children[0], "--mount", "--pid", "--net", "--root", "--wdns=/",
                   "env", "-i", f"PATH={PATH}", "sh", "-c", line, seconds=60)
    try:
        eventually("the container is healthy", lambda: does(health) is not None)
        yield does
    except Failed as reason:
        raise Failed(f"{reason}\n---\n{log.read_text()}") from None
    finally:
        # The node changes its user, which cancels the signal that --kill-child arranged.
        for child in first_processes():
            os.kill(int(child), signal.SIGKILL)
        node.wait(60)


def try_out(root, network, start, health):
    log = root.with_suffix(".log")
    with running(root, network, start, health) as does:
        eventually("the container prints a link", lambda: link_in(log.read_text()))
        print("ok: the container is healthy in setup mode, and prints a link")
        browser = Browser(network, log.read_text())
        browser.creates_a_node()
        browser.adds_a_set("files", "/usr/share/doc/quloud")
        does(f"test ! -e /etc/quloud/node.toml.sock && ({health})")
        strangers = does("find /var/lib/quloud /etc/quloud/node.toml ! -user quloud")
        expect(not strangers, "the node is healthy, and its files belong to the user quloud", strangers)
    with running(root, network, start, health):
        eventually("the session works again", browser.is_signed_in_to_a_node)
        expect(not link_in(log.read_text()), "after a restart it keeps the session, and prints no link")


def main(package):
    if reason := why_not():
        print(f"not tried: {reason}")
        sys.exit(77)
    folder, network = Path(tempfile.mkdtemp(prefix="quloud-image-", dir="/var/tmp")), private_network()
    try:
        start, health = build(folder / "root", package)
        try_out(folder / "root", network.pid, start, health)
    except Failed as reason:
        print(f"failed: {reason}")
        sys.exit(1)
    finally:
        network.kill()
        network.wait()
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
