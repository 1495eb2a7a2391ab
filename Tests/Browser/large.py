#!/usr/bin/env python3
"""How long the page of a node with a million chunks on three friends and 500 snapshots takes to load, in Chromium.

Usage: large.py PATH-OF-QULOUD [CHUNKS]
"""

import os
import sqlite3
import statistics
import sys
import time
from pathlib import Path

from browser import Browser
from household import DAY, Household

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import perform  # noqa: E402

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
    columns, sample = rows_like(catalog, "replicas")
    catalog.executemany(f"INSERT INTO replicas VALUES ({', '.join('?' * len(columns))})", (
        [(sample | {"chunk": number, "node": node, "ordinal": number, "state": 0, "state_at": None, "detail": None,
                    "proven_at": now - number * 7919 % (25 * DAY), "next_audit": now + 9 * DAY})[name] for name in columns]
        for number in range(first, first + chunks) for node in nodes))
    size = catalog.execute("SELECT sealed_size FROM chunks LIMIT 1").fetchone()[0]
    catalog.execute("UPDATE totals SET chunks = chunks + ?, sealed_bytes = sealed_bytes + ?", (chunks, chunks * size))
    catalog.execute("UPDATE nodes SET valid = valid + ?, sealed_bytes = sealed_bytes + ?", (chunks, chunks * size))
    columns, sample = rows_like(catalog, "snapshots")
    roots = catalog.execute("SELECT position, path FROM snapshot_roots WHERE snapshot = ?", (sample["key"],)).fetchall()
    for number in range(SNAPSHOTS):
        # Of no set: its rule would forget them.
        row = sample | {"key": 1000 + number, "backup_set": "", "id": os.urandom(32), "number": 1000 + number,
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
    household.serve("ada")
    with Browser() as browser:
        link, times, files = household.link(), [], []
        for round in range(6):
            began = time.monotonic()
            browser.open(link if round == 0 else link.split("#")[0])
            browser.until("document.querySelector('#friends li')", "the page is there")
            times.append(time.monotonic() - began)
            browser.until("document.querySelector('#browser table')", "the files are there")
            files.append(time.monotonic() - began)
            check = browser.ask("document.querySelectorAll('#snapshot option').length")
            time.sleep(1)
        print(f"{chunks} chunks, {check} snapshots: the first load took {times[0]:.2f} s, others {statistics.median(times[1:]):.2f} s; "
              f"with files {files[0]:.2f} s and {statistics.median(files[1:]):.2f} s")


if __name__ == "__main__":
    perform(play, lambda folder: Household(sys.argv[1], folder), seconds=900)
