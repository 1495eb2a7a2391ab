"""What differs when the node runs as the packaged service: its sandbox, and files that belong to others."""

import os
import sqlite3
import threading
from contextlib import closing
from pathlib import Path

import readme
from network import BROKER_PORT
from story import eventually, expect

CAP_DAC_READ_SEARCH = 1 << 2
DISK = "/media/ada/disk"
# Runs as a hook, and so as a child of the node. 437 is openat2 on every architecture.
PROBE = """
import ctypes, errno, os
ctypes.CDLL(None, use_errno=True).syscall(437, -100, b"/", 0, 0)
print(errno.errorcode[ctypes.get_errno()])
os.mkdir("/etc/quloud/probed")
os.rmdir("/etc/quloud/probed")
for attempt in (lambda: os.chown("/tmp/probed", -1, -1), lambda: os.mkdir("/home/probed"),
                lambda: os.mkdir("/etc/probed")):
    try:
        attempt()
    except OSError as error:
        print(errno.errorcode[error.errno])
"""


def story(internet):
    hub = readme.found(internet)
    garden = readme.join(hub, "garden")

    def the_node_runs_in_the_sandbox_of_the_unit():
        lines = Path(f"/proc/{garden.node.pid}/status").read_text().splitlines()
        status = {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}
        expect(status["Name"] == "quloud" and "0" not in status["Uid"].split(), f"the node is not root: {status}")
        expect(int(status["CapEff"], 16) == int(status["CapBnd"], 16) == CAP_DAC_READ_SEARCH, "it can only read")
        garden.write("/srv/probe.py", PROBE)
        garden.configure('[[backup]]\nname = "probe"\npaths = ["/srv/probe.py"]\n'
                         'before = "python3 /srv/probe.py >/tmp/probed"')
        garden.sudo("systemctl reload quloud")
        eventually("the set is backed up", lambda: garden.sudo("quloud backup probe", None).status == 0)
        refused = garden.path("/tmp/probed").read_text().split()
        expect(refused == ["ENOSYS", "EPERM", "EROFS", "EROFS"],
               f"openat2, chown and writing to /home and /etc are refused, but not to /etc/quloud: {refused}")

    def a_node_that_starts_does_not_wait_for_the_private_address_of_the_host():
        # The list of members names that address, and from another household nothing answers there.
        # A busy machine may try it as well after a moment, but never before the address that works.
        router, dials = garden.home.router, f"tcp dport {BROKER_PORT} ct state new"
        rule = "nft insert rule inet router ports ip daddr"
        router.shell("nft add set inet router served '{ type ipv4_addr; flags dynamic; }';"
                     f"{rule} {hub.home.public} {dials} add @served '{{ ip saddr }}';"
                     f"{rule} {hub.address} {dials} ip saddr != @served counter")
        for _ in range(4):
            garden.sudo("systemctl stop quloud")
            router.shell("nft flush set inet router served")
            garden.sudo("systemctl start quloud")
            garden.sudo("quloud snapshots").says("probe")
            expect(garden.address in router.shell("nft list set inet router served"), "the public address was tried")
        expect("counter packets 0 " in router.shell("nft list ruleset"), "the private address was never tried first")

    def a_busy_database_in_a_private_home_is_copied_consistently():
        path, done = garden.path("~/bank/bank.db"), threading.Event()
        path.parent.mkdir(mode=0o700)
        bank = sqlite3.connect(path, check_same_thread=False)
        bank.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; PRAGMA wal_autocheckpoint = 20;"
                           "CREATE TABLE accounts(balance, padding)")
        with bank:
            bank.executemany("INSERT INTO accounts VALUES (100, randomblob(2000))", [()] * 500)

        def transfer():
            while not done.wait(0.005):
                with bank:
                    for amount in 1, -1:
                        bank.execute("UPDATE accounts SET balance = balance + ? WHERE rowid = ?",
                                     (amount, 1 + int.from_bytes(os.urandom(2)) % 500))
        writer = threading.Thread(target=transfer)
        writer.start()
        try:
            garden.sudo("quloud backup ~/bank")
        finally:
            done.set()
            writer.join()
            bank.close()
        garden.sudo("quloud database restore bank.db --to /srv/bank.db")
        with closing(sqlite3.connect(garden.path("/srv/bank.db"))) as copy:
            expect(copy.execute("SELECT count(*), sum(balance) FROM accounts").fetchone() == (500, 50_000),
                   "no transfer is half done")

    def carries_a_disk(owner, holder):
        size = 12_000_000
        owner.write("~/films/list", "one film\n")
        owner.path("~/films/film").write_bytes(os.urandom(size))
        # A desktop mounts disks below a folder that only its user may enter.
        owner.path("/media/ada").mkdir(mode=0o750, exist_ok=True)
        holder.path("/media/ada").mkdir(mode=0o750, exist_ok=True)
        before = owner.home.bytes_on_line()
        owner.sudo(f"quloud export {DISK} ~/films").says("quloud import")
        owner.write("~/films/list", "one film, and room for more\n")
        owner.sudo(f"quloud export {DISK} ~/films")
        owner.path(DISK).rename(holder.path(DISK))
        taken = holder.json(f"quloud import {DISK}")[0]
        holder.path(DISK).rename(holder.path("/media/ada/imported"))
        expect(taken["bytes"] > size and taken["damaged"] == 0, f"the whole film was on the disk: {taken}")
        sent = owner.home.bytes_on_line() - before
        expect(sent < size / 4, f"the film did not cross the line, which carried {sent} bytes")
        expect(readme.restores(owner, "latest", ["/home/ada/films"]), "it comes back from the other household")

    def a_machine_that_joined_exports_without_using_its_line():
        carries_a_disk(garden, hub)

    def the_host_exports_without_using_its_line():
        carries_a_disk(hub, garden)

    yield the_node_runs_in_the_sandbox_of_the_unit
    yield a_node_that_starts_does_not_wait_for_the_private_address_of_the_host
    yield a_busy_database_in_a_private_home_is_copied_consistently
    yield a_machine_that_joined_exports_without_using_its_line
    yield the_host_exports_without_using_its_line
