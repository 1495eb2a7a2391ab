#!/usr/bin/env python3
"""How long each view of a node with a million chunks on three friends and 500 snapshots takes to load, in Chromium.

Usage: large.py PATH-OF-QULOUD [CHUNKS]
"""

import json
import os
import re
import sqlite3
import statistics
import sys
import time
from pathlib import Path

from household import DAY, Household
from user import User

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import check, perform  # noqa: E402

SNAPSHOTS = 500


def rows_like(catalog, table, keep=()):
    """The columns of a table that are not computed, and a row to imitate."""
    columns = [row[1] for row in catalog.execute(f"PRAGMA table_info({table})") if row[1] not in keep]
    return columns, dict(zip(columns, catalog.execute(f"SELECT {', '.join(columns)} FROM {table} LIMIT 1").fetchone()))


def fill(path, chunks):
    """More of what is there, with what triggers would have counted."""
    catalog = sqlite3.connect(path)
    for setting in ("journal_mode = DELETE", "journal_mode = OFF", "synchronous = OFF", "cache_size = -2000000"):
        catalog.execute(f"PRAGMA {setting}").fetchall()
    triggers = catalog.execute("SELECT name, sql FROM sqlite_master WHERE type = 'trigger'").fetchall()
    for name, _ in triggers:
        catalog.execute(f"DROP TRIGGER {name}")
    now = int(time.time() * 1000)
    first = catalog.execute("SELECT max(number) FROM chunks").fetchone()[0] + 1
    nodes = [key for key, in catalog.execute("SELECT key FROM nodes")]
    columns, sample = rows_like(catalog, "chunks")
    # In order, which fills an index many times as fast.
    ids = sorted(os.urandom(32) for _ in range(chunks))
    catalog.executemany(f"INSERT INTO chunks VALUES ({', '.join('?' * len(columns))})", (
        [(sample | {"number": number, "id": ids[number - first], "fingerprint": ids[number - first], "live": len(nodes), "placed": 1,
                    "quorum": len(nodes)})[name] for name in columns] for number in range(first, first + chunks)))
    catalog.execute("INSERT INTO chunk_ids SELECT substr(id, 1, 5), number FROM chunks WHERE number >= ?", (first,))
    columns, sample = rows_like(catalog, "replica_rows")
    catalog.executemany(f"INSERT INTO replica_rows VALUES ({', '.join('?' * len(columns))})", (
        [(sample | {"block": number >> 6, "node": node, "first": number & 63, "count": 1, "state": 0,
                    "mask": 1 << (number & 63) if number & 63 < 63 else -(1 << 63), "state_at": None, "detail": None,
                    "proven_at": now - number * 7919 % (25 * DAY), "next_audit": now + 9 * DAY})[name] for name in columns]
        for number in range(first, first + chunks) for node in nodes))
    size = catalog.execute("SELECT sealed_size FROM chunks LIMIT 1").fetchone()[0]
    catalog.execute("UPDATE totals SET chunks = chunks + ?, sealed_bytes = sealed_bytes + ?", (chunks, chunks * size))
    catalog.execute("UPDATE nodes SET valid = valid + ?, sealed_bytes = sealed_bytes + ?", (chunks, chunks * size))
    columns, sample = rows_like(catalog, "snapshots")
    roots = catalog.execute("SELECT position, path FROM snapshot_roots WHERE snapshot = ?", (sample["key"],)).fetchall()
    for number in range(SNAPSHOTS):
        # No backup runs meanwhile, so the set's rule does not forget them.
        row = sample | {"key": 1000 + number, "backup_set": "photos", "id": os.urandom(32), "number": 1000 + number,
                        "created_at": now - (SNAPSHOTS - number) * DAY // 2}
        catalog.execute(f"INSERT INTO snapshots VALUES ({', '.join('?' * len(columns))})", [row[name] for name in columns])
        catalog.executemany("INSERT INTO snapshot_roots VALUES (?, ?, ?)", [(1000 + number, *root) for root in roots])
    for _, text in triggers:
        catalog.execute(text)
    catalog.commit()
    catalog.execute("PRAGMA journal_mode = WAL").fetchall()
    catalog.close()


def play(household):
    chunks = int(sys.argv[2]) if len(sys.argv) > 2 else 1_000_000
    household.environment |= {"QULOUD_AUDIT_AUTOMATIC": "false", "QULOUD_HEAL_AUTOMATIC": "false"}
    household.build()
    household.stop("ada")
    fill(household.folder / "ada/data/catalog.sqlite", chunks)
    configuration = household.folder / "ada/node.toml"
    configuration.write_text(re.sub(r"(?m)^schedule = .*", "", configuration.read_text()))
    household.serve("ada")
    views = ["overview", "overview/events", "backups", "backups/set?name=photos", "backups/edit?name=photos",
             "restore", "friends", "sharing", "settings"]
    with User() as browser:
        link = household.link()
        browser.open(link)
        browser.sees("Recent events")
        newest = household.ada("snapshots", "--json").splitlines()[-1]
        views.append("restore?snapshot={id}&path={roots[0]}".format(**json.loads(newest)))
        slowest = 0
        for view in views:
            times = []
            for _ in range(5):
                browser.open(f"{link.split('#')[0]}#/{view}")
                browser.waits()
                # By the browser's clock, from the first request for the document.
                times.append(browser.ask("performance.now()") / 1000)
                time.sleep(0.6)
            check(not browser.text(".notice.loss"), f"{view[:28]}: median {statistics.median(times):.2f} s, at most {max(times):.2f} s")
            slowest = max(slowest, statistics.median(times))
        print(f"{chunks} chunks, {SNAPSHOTS + 2} snapshots: the slowest view loads in {slowest:.2f} s")


if __name__ == "__main__":
    perform(play, lambda folder: Household(sys.argv[1], folder), seconds=900)
