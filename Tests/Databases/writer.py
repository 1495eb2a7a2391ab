"""Writes to a database as programs do: some commits a second, each of which moves an amount from one table to another.

writer.py PATH wal|delete [COMMITS_A_SECOND [ROWS]]: prints "ready", writes until it is terminated, then prints as JSON how many commits there were, how long
the longest took, in milliseconds, and how many failed.
writer.py make PATH: only makes the database.
writer.py check PATH: prints "ok N" when the database is sound and no amount got lost, N being its commits.
"""

import json
import random
import signal
import sqlite3
import sys
import time


def make(path, mode, rows):
    database = sqlite3.connect(path, isolation_level=None, timeout=20)
    database.execute(f"PRAGMA journal_mode = {mode}")
    database.execute("CREATE TABLE IF NOT EXISTS purse (id INTEGER PRIMARY KEY, amount INTEGER, note TEXT)")
    database.execute("CREATE TABLE IF NOT EXISTS chest (id INTEGER PRIMARY KEY, amount INTEGER, note BLOB)")
    if not database.execute("SELECT count(*) FROM purse").fetchone()[0]:
        draw = random.Random(1)
        database.execute("BEGIN")
        for number in range(rows):
            database.execute("INSERT INTO purse VALUES (?, 100, ?)", (number, "a note " * 20))
            database.execute("INSERT INTO chest VALUES (?, 0, ?)", (number, draw.randbytes(1000)))
        database.execute("COMMIT")
    return database


def write(database, pace, rows):
    stop = []
    signal.signal(signal.SIGTERM, lambda *_: stop.append(True))
    commits = failed = 0
    longest = 0.0
    draw = random.Random()
    while not stop:
        time.sleep(1 / pace)
        # Most pages stay as they are, for however long it writes.
        one, other = draw.randrange(rows), draw.randrange(rows // 5)
        began = time.monotonic()
        try:
            database.execute("BEGIN IMMEDIATE")
            database.execute("UPDATE purse SET amount = amount - 1 WHERE id = ?", (one,))
            database.execute("UPDATE chest SET amount = amount + 1, note = ? WHERE id = ?", (draw.randbytes(1000), other))
            database.execute("COMMIT")
            commits += 1
        except sqlite3.OperationalError:
            failed += 1
            if database.in_transaction:
                database.execute("ROLLBACK")
        longest = max(longest, time.monotonic() - began)
    return {"commits": commits, "longest": round(1000 * longest, 1), "failed": failed}


def check(path):
    database = sqlite3.connect(path)
    sound = database.execute("PRAGMA integrity_check").fetchone()[0]
    purse, chest = (database.execute(f"SELECT sum(amount) FROM {name}").fetchone()[0] for name in ("purse", "chest"))
    rows = database.execute("SELECT count(*) FROM purse").fetchone()[0]
    return f"ok {chest}" if sound == "ok" and purse + chest == 100 * rows else f"{sound}, {purse} + {chest} in {rows} rows"


if __name__ == "__main__":
    if sys.argv[1] == "check":
        print(check(sys.argv[2]))
    elif sys.argv[1] == "make":
        make(sys.argv[2], "delete", 4000).close()
    else:
        commits, size = (*map(int, sys.argv[3:5]), *(100, 4000)[len(sys.argv[3:5]):])
        made = make(sys.argv[1], sys.argv[2], size)
        print("ready", flush=True)
        print(json.dumps(write(made, commits, size)))
