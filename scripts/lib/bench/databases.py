"""Databases that programs write to: what a backup places when a few rows changed, for how long it holds up a writer, and how fast it reads a
large one."""

import json
import os
import random
import shutil
import signal
import sqlite3
import subprocess
import threading
import time

from borg import Borg
from machine import Failure, Sandbox, disk_use, read, wait_until
from quloud import Quloud
from restic import Restic

MIB = 1 << 20
WRITER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../Tests/Databases/writer.py")
# Seconds that a writer writes, and backups of it meanwhile.
WRITING, BACKUPS = 12, 5


def measure(options, sandbox):
    """Rows of a table: what was measured, its unit, the number, what it is beside, and what it must not exceed."""
    small = int(57 * MIB * options.scale)
    # The database, its copy, that of cp, and what holders keep of it.
    large = min(int(options.database * options.scale), shutil.disk_usage(options.folder).free // 4)
    return [*placed(options, small), *held_up(options, small), *speed(options, large)]


# MARK: Bytes placed

class Litestream:
    """Ships the write-ahead log into a local folder."""
    name = "litestream"

    def __init__(self, sandbox, options):
        self.sandbox, self.program = sandbox, options.litestream

    @classmethod
    def missing(cls, options):
        return None if os.access(options.litestream, os.X_OK) else "litestream is not installed"

    def begin(self):
        os.mkdir(self.sandbox.path("replica"))

    def stores(self):
        return [self.sandbox.path("replica")]

    def backup(self, corpus):
        return self.sandbox.step([self.program, "replicate", "-once", corpus.path, f"file://{self.sandbox.path('replica')}"])


class Rsync(Litestream):
    """sqlite3_rsync: sends the pages that differ to another copy."""
    name = "sqlite3_rsync"

    @classmethod
    def missing(cls, options):
        return None if shutil.which("sqlite3_rsync") else "sqlite3_rsync is not installed"

    def backup(self, corpus):
        done = self.sandbox.step(["sqlite3_rsync", corpus.path, self.sandbox.path("replica", "state.db"), "-v"])
        # "sent 1,234 bytes, received 5,678 bytes, …"
        words = done.output.replace(",", "").split()
        done.sent = sum(int(words[place + 1]) for place, word in enumerate(words[:-1]) if word in ("sent", "received"))
        return done


class Database:
    """A folder with one database of about `size` bytes: rows of a kilobyte and two indices."""

    def __init__(self, folder, size, journal="wal"):
        os.makedirs(folder)
        self.folder, self.path = folder, os.path.join(folder, "state.db")
        self.draw = random.Random("quloud database")
        self.rows = max(100, size // 1150)
        database = sqlite3.connect(self.path, isolation_level=None)
        database.execute(f"PRAGMA journal_mode = {journal}")
        database.execute("PRAGMA synchronous = OFF")
        database.execute("CREATE TABLE things (id INTEGER PRIMARY KEY, name TEXT, owner TEXT, note TEXT, picture BLOB)")
        database.execute("BEGIN")
        picture = self.draw.randbytes(400 + self.rows)
        database.executemany("INSERT INTO things VALUES (?, ?, ?, ?, ?)", (
            (number, f"{number * 7919 % self.rows:012}", f"owner {number % 977}", f"what is said of {number} " * 18,
             picture[number:number + 400]) for number in range(self.rows)))
        database.execute("CREATE INDEX things_by_name ON things (name)")
        database.execute("CREATE INDEX things_by_owner ON things (owner, name)")
        database.execute("COMMIT")
        database.close()

    def change(self, rows, indexed=True):
        """Of these many rows, here and there, the content is another, and with `indexed` name and owner are, too."""
        database = sqlite3.connect(self.path, isolation_level=None)
        database.execute("BEGIN")
        for number in self.draw.sample(range(self.rows), rows):
            database.execute("UPDATE things SET picture = ? WHERE id = ?", (self.draw.randbytes(400), number))
            if indexed:
                database.execute("UPDATE things SET name = ?, owner = ? WHERE id = ?",
                                 (f"{self.draw.randrange(10 ** 12):012}", f"owner {self.draw.randrange(977)}", number))
        database.execute("COMMIT")
        database.close()


def placed(options, size):
    """Bytes that a backup places when 50 rows changed: one copy."""
    lines = {}
    for contender in (Quloud, Restic, Borg, Litestream, Rsync):
        if contender.missing(options):
            continue
        with Sandbox(options.folder) as sandbox:
            database = Database(sandbox.path("application"), size)
            one = contender(sandbox, options)
            one.begin()
            one.backup(database)
            before = disk_use(*one.stores())
            database.change(50)
            done = one.backup(database)
            new = one.value(done, "newSealedBytes") if contender is Quloud else getattr(done, "sent", None)
            lines[one.name] = (disk_use(*one.stores()) - before) / MIB if new is None else new / MIB
    yield {"work": f"{size / MIB:.0f} MiB, 50 rows changed here and there: placed", "unit": "MiB", "ours": lines.pop("ours"),
           "beside": lines, "at_most": 1}


# MARK: Writers

def held_up(options, size):
    """The longest commit of a program with 100 a second, while it is backed up again and again, and while it is not."""
    for journal in ("wal", "delete"):
        with Sandbox(options.folder) as sandbox:
            network = Quloud(sandbox, options)
            network.begin()
            os.mkdir(sandbox.path("application"))
            path = sandbox.path("application", "state.db")
            alone = write(sandbox, path, journal, size, lambda: time.sleep(WRITING))
            backed = write(sandbox, path, journal, size, lambda: [network.owner("backup", os.path.dirname(path)) for _ in range(BACKUPS)])
        for one in (alone, backed):
            if one["failed"]:
                raise Failure(f"{one['failed']} commits failed in journal mode {journal}")
        yield {"work": f"the longest commit of a writer during {BACKUPS} backups, journal {journal}", "unit": "ms",
               "ours": backed["longest"], "beside": {"without a backup": alone["longest"]}, "at_most": None}


def write(sandbox, path, journal, size, meanwhile):
    writer = sandbox.daemon("writer", ["python3", WRITER, path, journal, "100", str(max(100, size // 1350))])
    wait_until(lambda: "ready" in read(writer.log), 120, "the writer does not begin")
    meanwhile()
    writer.process.send_signal(signal.SIGTERM)
    writer.process.wait(30)
    return json.loads(read(writer.log).splitlines()[-1])


# MARK: Speed

class Children:
    """The most memory that any child of a process takes while the `with` block runs."""

    def __init__(self, parent):
        self.parent, self.peak, self.ended = parent, 0, threading.Event()
        self.thread = threading.Thread(target=self.watch, daemon=True)

    def watch(self):
        while not self.ended.wait(0.1):
            found = subprocess.run(["pgrep", "--parent", str(self.parent)], capture_output=True, text=True, check=False).stdout
            for child in found.split():
                try:
                    status = read(f"/proc/{child}/status")
                except OSError:
                    continue
                sizes = [int(line.split()[1]) * 1024 for line in status.splitlines() if line.startswith("VmHWM")]
                self.peak = max([self.peak, *sizes])

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.thread.join()


def speed(options, size):
    """A large database of which one row in a hundred changed: its backup beside `cp`, and what it takes of memory."""
    with Sandbox(options.folder) as sandbox:
        database = Database(sandbox.path("application"), size, journal="delete")
        network = Quloud(sandbox, options)
        network.begin()
        network.backup(database)
        # A page has three rows or four.
        database.change(database.rows // 350, indexed=False)
        copied = sandbox.step(["cp", "--reflink=never", database.path, sandbox.path("copy")])
        os.remove(sandbox.path("copy"))
        with Children(network.daemons[-1].pid) as children:
            done = network.backup(database)
    title = f"{os.path.basename(database.path)} of {size / 1e9:.1f} GB, 1 % of pages changed"
    yield {"work": f"{title}: time beside cp", "unit": "×", "ours": done.seconds / copied.seconds,
           "beside": {"cp, s": copied.seconds, "ours, s": done.seconds}, "at_most": 2}
    yield {"work": f"{title}: memory of the node", "unit": "MiB", "ours": done.peaks["owner"] / MIB,
           "beside": {"of the process that copies": children.peak / MIB}, "at_most": 160}
