"""Usage: archive.py [ARCHIVE]

Backs up, recovers and restores with the self-contained archive, in a root folder that has only BusyBox.
QULOUD_TEST_QEMU names a static qemu-x86_64, with which the story also runs on a processor without AVX.
"""

import errno
import os
import re
import shutil
import signal
import sqlite3
import subprocess
import tempfile
from contextlib import closing, contextmanager
from pathlib import Path

import artifacts
import confinement
import seccomp
from fleet import make_files, same
from machine import Failed, run
from web_client import eventually, expect

BOOT = r"""
ip link set lo up
mount --bind "$0" "$0" && cd "$0"
mount -t proc proc proc && mount -t tmpfs -o mode=755 tmpfs dev
for device in null urandom; do touch dev/$device; mount --bind /dev/$device dev/$device; done
pivot_root . mnt && export PATH=/bin && umount -l /mnt
exec /bin/sh -c 'echo up; while :; do sleep 1000; done'
"""
SETTINGS = {"PATH": "/bin", "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB",
            "QULOUD_PAGE_LISTEN": "127.0.0.1:0", "QULOUD_BROKER_PUBLIC_HOST": "localhost", "TZ": "Pacific/Auckland"}
# mlock2, on x86-64.
LAST_CALL_OF_LINUX_4_4 = 325


def forget_newer_calls():
    rules = seccomp.SyscallFilter(seccomp.ALLOW)
    rules.set_attr(seccomp.Attr.CTL_NNP, 0)
    for number in range(LAST_CALL_OF_LINUX_4_4 + 1, 512):
        rules.add_rule(seccomp.ERRNO(errno.ENOSYS), number)
    rules.load()


class Stick:
    """A rescue system, with the archive in the home of the user who runs it."""

    def __init__(self, root, archive, user, is_old):
        self.root, self.user, self.is_old = root, user, is_old
        self.home = "/root" if user == "root" else f"/home/{user}"
        for name in "bin", "dev", "etc", "mnt", "proc", "tmp", self.home[1:]:
            (root / name).mkdir(parents=True)
        (root / "tmp").chmod(0o1777)
        shutil.copy("/bin/busybox", root / "bin")
        run("chroot", root, "/bin/busybox", "--install", "-s", "/bin")
        (root / "etc/passwd").write_text("root:x:0:0::/root:/bin/sh\nada:x:1000:1000::/home/ada:/bin/sh\n")
        (root / "etc/group").write_text("root:x:0:\nada:x:1000:\n")
        (root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        run("tar", "-xzf", archive, "-C", self.path(""))
        next(self.path("").iterdir()).rename(self.path("with a space"))
        self.program = f"'{self.home}/with a space/quloud'"
        self.path("").chmod(0o700)
        command = ["unshare", "--mount", "--pid", "--net", "--fork", "--kill-child", "sh", "-ec", BOOT, root]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        if self.process.stdout.readline() != b"up\n":
            raise Failed(f"the root folder does not start: {self.process.communicate()[1].decode()}")
        self.init = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split()[0]

    def path(self, name):
        return self.root / self.home[1:] / name

    def does(self, line, user="root", given=None, status=0):
        number = "0" if user == "root" else "1000"
        command = [shutil.which("nsenter"), "--target", self.init, "--mount", "--pid", "--net", "--root", "--wdns=/",
                   "--setuid", number, "--setgid", number, "/bin/sh", "-c", line]
        done = subprocess.run(command, input=given or "", capture_output=True, text=True, timeout=600, check=False,
                              env=SETTINGS | {"HOME": self.home}, preexec_fn=forget_newer_calls if self.is_old else None)
        if status is not None and done.returncode != status:
            raise Failed(f"{line} ended with status {done.returncode}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def quloud(self, node, words, **options):
        return self.does(f"cd && {self.program} --config {node}.toml {words}", self.user, **options)

    def start(self, node):
        self.quloud(node, f"node </dev/null >{node}.log 2>&1 & echo $! >~/{node}.pid")
        eventually(f"{node} runs", lambda: "node.started" in self.does(f"cat ~/{node}.log"), 300)

    def end(self):
        os.kill(int(self.init), signal.SIGKILL)
        self.process.communicate()


@contextmanager
def stick(archive, folder, user, is_old=False):
    print(f"as {user}, on {'Linux 4.4' if is_old else 'this kernel'}", flush=True)
    root = Path(tempfile.mkdtemp(dir=folder))
    root.chmod(0o755)
    machine = Stick(root, archive, user, is_old)
    try:
        yield machine
    except Failed as reason:
        logs = [log.read_text()[-1500:] for log in [*machine.path("").glob("*.log"), *machine.path("").glob("*/broker/*.log")]]
        raise Failed("\n---\n".join([str(reason), *logs])) from None
    finally:
        machine.end()
        shutil.rmtree(root)


def starts_a_network(machine):
    machine.does(f"chown -hR {machine.user}: {machine.home}")
    shown = machine.quloud("hub", "init --data-dir hub --listen 0.0.0.0:4222 --quorum 1")
    machine.start("hub")
    return " ".join(re.findall(r"\d+\. ([a-z]+)", shown))


def loses_a_node(machine, probed=None):
    """`probed`: what the broker may reach; None leaves that out."""
    make_files(machine.path("files"))
    (machine.path("files") / "grüße").write_text("a name beyond ASCII")
    with closing(sqlite3.connect(machine.path("shop.db"))) as database:
        database.execute("create table orders as select 1")
    words = starts_a_network(machine)
    code = re.search(r"quloud join \S+ (\S+)", machine.quloud("hub", "invite garden --ticket"))[1]
    machine.quloud("garden", f"join localhost:4222 {code} --data-dir garden --quorum 1")
    machine.start("garden")
    eventually("a backup succeeds", lambda: machine.quloud("hub", "backup files shop.db"), 300)
    expect("shop.db" in machine.quloud("hub", "database drill"), "the program starts itself to copy a database")
    expect(machine.quloud("hub", "snapshots") != machine.does(
        f"cd && TZ=UTC {machine.program} --config hub.toml snapshots", machine.user), "it knows time zones")
    if probed is not None:
        server = f"'{machine.home}/with a space/lib/nats-server'"
        confinement.check(machine.does, machine.root, server, f"{machine.home}/hub", probed)
    machine.does("cd && kill -9 $(cat hub.pid) && sleep 1 && rm -r hub hub.toml", machine.user)
    machine.quloud("hub", "recover --words-file - --data-dir hub --listen 0.0.0.0:4222", given=words + "\n")
    machine.quloud("hub", f"restore latest {machine.home}/files --to out")
    expect(same(machine.path("files"), machine.path("out") / machine.home[1:] / "files"), "a new node recovers every file")


def story(archive, folder):
    with stick(archive, folder, "ada") as machine:
        loses_a_node(machine, probed=[])
    if os.environ.get("QULOUD_TEST_FORM") == "short":
        return
    with stick(archive, folder, "root", is_old=True) as machine:
        # Without Landlock, only the other user protects.
        loses_a_node(machine, probed=["public-file"])
    with stick(archive, folder, "ada", is_old=True) as machine:
        starts_a_network(machine)
        said = machine.quloud("hub", "doctor", status=None)
        expect("not confined" in said, "without root and Landlock, doctor warns", said)
        done = subprocess.run(["setarch", "--uname-2.6", machine.path("with a space/quloud"), "version"],
                              capture_output=True, text=True, check=False)
        expect(done.returncode == 1 and "needs Linux 4.4" in done.stderr, "an older kernel is refused by name", done.stderr)
    if qemu := os.environ.get("QULOUD_TEST_QEMU"):
        with stick(archive, folder, "root") as machine:
            print("on a Westmere processor", flush=True)
            shutil.copy(qemu, machine.root / "bin/qemu")
            launcher = machine.path("with a space/quloud")
            launcher.write_text(launcher.read_text().replace("\nexec ", "\nexec qemu -cpu Westmere "))
            loses_a_node(machine)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="quloud-archive-", dir="/var/tmp") as work:
        artifacts.play(story, "archive", Path(work))
