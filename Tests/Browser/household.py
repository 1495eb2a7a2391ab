"""A real little fabric to look at: Ada's node with its broker, and three friends; each a process on this machine."""

import contextlib
import json
import os
import random
import re
import shutil
import socket
import sqlite3
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import Failed, Fleet  # noqa: E402

DAY = 86_400_000
SETS = """
[[backup]]
name = "photos"
paths = ["{0}/home/Pictures"]
schedule = "daily 02:30"
keep = {{ daily = 7, weekly = 4, monthly = 12 }}

[[backup]]
name = "documents"
paths = ["{0}/home/Documents"]
schedule = "every 6h"
keep = {{ last = 10, daily = 14 }}
"""


def free_address(ports):
    """Below the ports that the system gives to others meanwhile."""
    for port in random.sample(ports, 100):
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return f"127.0.0.1:{port}"
    raise Failed("no port is free")


class Household(Fleet):
    FRIENDS = ["mira", "jonas", "lena"]

    def __init__(self, quloud, folder):
        super().__init__(folder)
        self.quloud = str(Path(quloud).resolve())
        self.disks = {}
        self.broker, page = free_address(range(20_000, 25_000)), free_address(range(25_000, 30_000))
        # Whatever the machine has at the usual port is left alone. Ada comes first, and the others find it taken.
        self.environment |= {"QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1", "QULOUD_PAGE_LISTEN": page, "TZ": "UTC",
                             "QULOUD_HOLDER_CAPACITY": "200 GiB", "QULOUD_LIMITS_NICE": "0"}
        self.environment.pop("QULOUD_CONFIG", None)
        self.environment.pop("QULOUD_SANITIZER", None)

    def command(self, node, *words):
        return [self.quloud, *words, "--config", str(self.folder / node / "node.toml")]

    def ada(self, *words, status=0):
        return self.run(self.command("ada", *words), status=status)

    def serve(self, node):
        self.start(node, self.command(node, "node"), until="node started")

    def build(self, friends=FRIENDS, more=()):
        """Everybody is there, and both sets are backed up.

        more: names of further documents"""
        self.write_files(more)
        network = ["--listen", self.broker, "--quorum", str(len(friends))] if friends else ["--quorum", "1"]
        self.ada("init", "--data-dir", str(self.folder / "ada/data"), *network)
        self.serve("ada")
        for name in friends:
            self.befriend(name)
        if not friends:
            self.add_disk("usb")
        with open(self.folder / "ada/node.toml", "a") as file:
            file.write(SETS.format(self.folder))
        self.ada("reload")
        self.until_done()

    def write_files(self, more):
        home = self.folder / "home"
        for path, count in (("Pictures/2026 Lofoten", 9), ("Pictures/Garden", 5), ("Documents/House", 6)):
            (home / path).mkdir(parents=True)
            for number in range(count):
                name = f"{path.split('/')[1].split()[-1].lower()}-{number + 1:03}.jpg"
                (home / path / name).write_bytes(os.urandom(200_000 + number * 30_000))
        for name in ("letter.txt", *more):
            (home / "Documents" / name).write_text("Dear Mira,\n" * 40)

    def befriend(self, name):
        code = self.start("invitation", self.command("ada", "invite", name), until=r"quloud join \S+ (\S+)")[1]
        self.run(self.command(name, "join", self.broker, code, "--data-dir", str(self.folder / name / "data")))
        self.stop("invitation")
        self.serve(name)
        (self.folder / f"{name}-files").mkdir()
        (self.folder / f"{name}-files/notes").write_bytes(os.urandom(700_000 + 90_000 * len(name)))

    def add_disk(self, name, *options):
        """In memory, because a store on the disk of the files would not count."""
        self.disks[name] = Path(tempfile.mkdtemp(prefix=f"quloud-{name}-", dir="/dev/shm"))
        (self.folder / "mnt").mkdir(exist_ok=True)
        (self.folder / "mnt" / name).symlink_to(self.disks[name])
        self.ada("stores", "add", name, str(self.folder / "mnt" / name), *options)

    def carry_away(self, name):
        self.ada("stores", "eject", name)
        (self.folder / "mnt" / name).unlink()

    def stop_all(self):
        super().stop_all()
        for disk in self.disks.values():
            shutil.rmtree(disk, ignore_errors=True)

    def friends_back_up(self, friends=FRIENDS):
        for name in friends:
            self.run(self.command(name, "backup", str(self.folder / f"{name}-files")))

    def until_done(self, seconds=90):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            try:
                if self.ada("snapshots").count("\n") >= 3:
                    return
            except Failed:
                pass                                        # it goes on with its new configuration
            time.sleep(0.2)
        raise Failed("the sets are not backed up")

    def link(self):
        """The address that lets one browser in."""
        return re.search(r"\S+#code=\S+", self.ada("page"))[0]

    def remember_a_month(self):
        """Nobody waits for thirty days: everything is proved and restored for a trial, and then the catalog of Ada's node, stopped for it, is made
        to say that this was in the course of a month. The rest is real."""
        self.friends_back_up()
        self.ada("audit")
        self.ada("drill")
        self.stop("ada")
        catalog = sqlite3.connect(self.folder / "ada/data/catalog.sqlite")
        now, hour = int(time.time() * 1000), 3_600_000
        for place, (key, node) in enumerate(catalog.execute("SELECT key, id FROM nodes ORDER BY key").fetchall()):
            for ago in range(1, 30):
                was_away = place == 1 and 12 <= ago <= 15
                proofs = 0 if was_away else 30 + (ago * 37 + place * 11) % 60
                catalog.execute("INSERT OR REPLACE INTO node_days VALUES (?, ?, ?, 0, ?, ?, ?, ?)", (
                    node, now // DAY - ago, proofs, 0 if was_away else 280, 288 if was_away else 4, proofs, proofs * 90))
            rows = catalog.execute("DELETE FROM replica_rows WHERE node = ? RETURNING *", (key,)).fetchall()
            for number, (row, bit) in enumerate((row, bit) for row in rows for bit in range(64) if row[3] >> bit & 1):
                ago = number * number * 13 % (8 + place * 5)
                catalog.execute("INSERT INTO replica_rows VALUES (?, ?, ?, 1 << ?, 1, ?, ?, ?, ?, ?, ?, ?)",
                                (*row[:2], bit, bit, *row[5:9], now - ago * DAY, *row[10:]))
        catalog.execute("UPDATE last_audit SET finished_at = ?", (now - 2 * hour,))
        catalog.execute("UPDATE drills SET finished_at = ?", (now - 3 * DAY,))
        catalog.execute("UPDATE snapshots SET created_at = created_at - ?", (5 * hour,))
        catalog.commit()
        catalog.close()
        journal = self.folder / "ada/data/events"
        events = [json.loads(line) for line in journal.read_text().splitlines() if line]
        for ago, event in enumerate(reversed(events)):
            event["time"] = now - (ago * ago + 2) * hour
        journal.write_text("".join(json.dumps(event) + "\n" for event in events))
        self.serve("ada")
