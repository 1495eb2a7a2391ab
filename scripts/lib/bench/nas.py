"""NAS: what terabytes cost on hard disks, measured at two sizes and projected to the reference NAS."""

import argparse
import contextlib
import dataclasses
import json
import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import nas_rehearsal
import rounds
import tables
from machine import Sandbox, disk_use
from nas_network import HOLDER, OWNER, Cost, NASNetwork

GB = 1e9
# The reference NAS. Its files have 2 MB on average, and its disks sleep after ten minutes.
OWNED, HELD, FILE_BYTES, UPLINK, SLEEPS_AFTER = 4000 * GB, 8000 * GB, 2_000_000, "20 Mbit/s", 600
SIZES = 0.6 * GB, 6 * GB
MANY_FILES, CHANGES = 1_000_000, 10
# Its oldest snapshot is a year old, so the catalog has the manifest parts that so many nights have replaced.
NIGHTS_KEPT = 365
# These are meant to be fixed costs, and count as such if they grow less than this from one size to the other.
FIXED, GROWTH_MIN = ("memory", "status", "power_cut"), 1.5


@dataclasses.dataclass(frozen=True)
class Row:
    title: str
    unit: float = 1
    # The bytes that the reference NAS has of what this cost grows with; None for a cost per GB or per change.
    reference: float | None = None


ROWS = {
    "files": Row("holder: files per GB"),
    "flushes": Row("holder: flushes per GB"),
    "audit_seeks": Row("holder: audit seeks per GB"),
    "memory": Row("nightly backup: memory, MB", 1e6, OWNED),
    "change": Row("nightly backup: upload per scattered change, MB", 1e6),
    "status": Row("first status after a start, s", 1, OWNED),
    "power_cut": Row("holder serves again after a power cut, s", 1, HELD),
    "index": Row("index, GB", GB, HELD),
    "catalog": Row("catalog, GB", GB, OWNED),
    "catalog_night": Row(f"catalog's growth in a night of {CHANGES} changes, MB", 1e6),
    "index_renewal": Row("one renewal writes at the holder, GB", GB, HELD),
    "catalog_renewal": Row("one renewal writes at the owner, GB", GB, OWNED),
    "rebuild": Row("index rebuild, hours", 3600, HELD),
    "recovery": Row("catalog recovery, hours", 3600, OWNED),
}


def fill(folder: Path, files: int, file_bytes: int) -> list[Path]:
    paths = [folder / f"album{number // 100:05}" / f"{number:07}.jpg" for number in range(files)]
    for number, path in enumerate(paths):
        if number % 100 == 0:
            path.parent.mkdir(parents=True)
        path.write_bytes(os.urandom(file_bytes))
    # A file that has only just been written is read again by the next backup.
    time.sleep(0.3)
    return paths


@contextlib.contextmanager
def network(options: argparse.Namespace, pieces: bool, has_disks: bool = True) -> Iterator[NASNetwork]:
    with Sandbox(options.folder) as sandbox, contextlib.closing(NASNetwork(sandbox, options, pieces, has_disks)) as nodes:
        nodes.begin()
        yield nodes


def switch_off_and_measure(nodes: NASNetwork, node: str, database: str) -> int:
    nodes.switch_off(node)
    return os.path.getsize(f"{nodes.data(node)}/{database}.sqlite")


def nightly(nodes: NASNetwork, source: Path, paths: list[Path]) -> dict[str, float]:
    for path in paths[::len(paths) // CHANGES][:CHANGES]:
        path.chmod(0o600)
    time.sleep(0.3)
    before = switch_off_and_measure(nodes, OWNER, "catalog")
    nodes.switch_on(OWNER)
    done = nodes.owner("backup", str(source))
    growth = switch_off_and_measure(nodes, OWNER, "catalog") - before
    nodes.switch_on(OWNER)
    return {"memory": done.peaks[OWNER], "change": nodes.value(done, "newSealedBytes") / CHANGES, "catalog_night": growth}


def starts(nodes: NASNetwork) -> dict[str, float]:
    nodes.restart(OWNER)
    with nodes.measuring() as status:
        subprocess.run(nodes.quloud("status", OWNER), env=nodes.environment, capture_output=True, check=False)
    nodes.switch_off(HOLDER, is_power_cut=True)
    with nodes.measuring() as start:
        nodes.switch_on(HOLDER)
    return {"status": status.seconds, "power_cut": start.seconds}


def renew(nodes: NASNetwork) -> Cost:
    # With a longer lease, the next backup finds all leases due.
    nodes.call(OWNER, "config", "set", "owner.lease", "365d")
    with nodes.measuring() as cost:
        nodes.owner("backup", nodes.phrase)
    return cost


def renewal(nodes: NASNetwork) -> dict[str, float]:
    cost = renew(nodes)
    return {"index_renewal": cost.disks[HOLDER].written, "catalog_renewal": cost.disks[OWNER].written}


def database_sizes(nodes: NASNetwork) -> dict[str, float]:
    """Leaves both nodes switched off."""
    return {name: switch_off_and_measure(nodes, node, name) for node, name in ((HOLDER, "index"), (OWNER, "catalog"))}


def losses(nodes: NASNetwork) -> dict[str, float]:
    os.remove(f"{nodes.data(HOLDER)}/index.sqlite")
    with nodes.measuring() as rebuild:
        nodes.switch_on(HOLDER)
    with nodes.measuring() as recovery:
        nodes.recover()
    return {"rebuild": rebuild.seconds, "recovery": recovery.seconds}


def at_size(options: argparse.Namespace, size: float, pieces: bool, has_disks: bool = True) -> dict[str, float]:
    """Without disks, only the sizes."""
    rounds.say(f"{size / GB:g} GB, {'4 of 8' if pieces else 'three copies'}")
    with network(options, pieces, has_disks) as nodes:
        source = Path(nodes.sandbox.path("source"))
        paths = fill(source, max(int(size / FILE_BYTES), CHANGES), FILE_BYTES)
        with nodes.measuring() as first:
            nodes.owner("backup", str(source))
        store = f"{nodes.data(HOLDER)}/blobs"
        held = disk_use(store)
        sizes = {"owned": len(paths) * FILE_BYTES, "held": held}
        nodes.restart(HOLDER)
        with nodes.measuring() as audit:
            nodes.owner("audit")
        if not has_disks:
            night = nightly(nodes, source, paths)
            renew(nodes)
            return {**sizes, **night, **database_sizes(nodes)}
        return {
            **sizes, "files": sum(len(names) for _, _, names in os.walk(store)) / held * GB,
            "flushes": first.disks[HOLDER].flushes / held * GB, "audit_seeks": audit.disks[HOLDER].seeks / held * GB,
            **nightly(nodes, source, paths), **starts(nodes), **renewal(nodes), **database_sizes(nodes), **losses(nodes),
        }


def projected(name: str, small: dict[str, float], large: dict[str, float]) -> float:
    reference = ROWS[name].reference
    if reference is None or (name in FIXED and large[name] < GROWTH_MIN * small[name]):
        return large[name]
    size = "held" if reference == HELD else "owned"
    if name == "catalog":
        # A night costs a manifest part per change. At these sizes that is most of the manifest, but it does not grow on.
        first, second = ((run[size], run[name] - run["catalog_night"]) for run in (small, large))
        return extended(first, second, reference) + NIGHTS_KEPT * large["catalog_night"]
    return extended((small[size], small[name]), (large[size], large[name]), reference)


def extended(small: tuple[float, float], large: tuple[float, float], size: float) -> float:
    """The cost at `size` on the line through two pairs of size and cost, which is never taken to fall."""
    slope = max(large[1] - small[1], 0) / (large[0] - small[0])
    return large[1] + slope * (size - large[0])


def databases(pieces: list[dict[str, float]]) -> list[tables.Result]:
    index, catalog = (projected(name, *pieces) / GB for name in ("index", "catalog"))
    return [("index, 4 of 8, projected, GB", index, None, False), ("catalog, 4 of 8, projected, GB", catalog, None, False),
            ("index and catalog, 4 of 8, projected, GB", index + catalog, 12, False, 8)]


def measure(options: argparse.Namespace) -> list[tables.Result]:
    """Only the sizes of index and catalog, which need no modelled disks."""
    return databases([at_size(options, size * options.scale, pieces=True, has_disks=False) for size in SIZES])


def awake_hours(nodes: NASNetwork, minutes: int) -> float:
    """Of the busier disk, in a day with one daily hour and otherwise like these minutes."""
    nodes.environment["QULOUD_NODE_DAILY_HOUR"] = time.strftime("%H:%M", time.gmtime(time.time() + 12 * 3600))
    for name in OWNER, HOLDER:
        nodes.switch_off(name)
    nodes.environment.pop("QULOUD_AUDIT_AUTOMATIC")
    for name in HOLDER, OWNER:
        nodes.switch_on(name)
    # Lets the work that follows a start, and the sleep after it, go by.
    time.sleep(2 * SLEEPS_AFTER)
    last = {name: (disk.work(), -float(SLEEPS_AFTER)) for name, disk in nodes.disks.items()}
    awake = dict.fromkeys(nodes.disks, 0)
    for second in range(minutes * 60):
        time.sleep(1)
        for name, disk in nodes.disks.items():
            if disk.work() != last[name][0]:
                last[name] = disk.work(), second
            awake[name] += second - last[name][1] < SLEEPS_AFTER
    routine = 1 + SLEEPS_AFTER / 3600
    return routine + (24 - routine) * max(awake.values()) / (minutes * 60)


def on_the_line(options: argparse.Namespace) -> dict[str, float]:
    rounds.say(f"a first backup at {UPLINK}")
    with network(options, pieces=False) as nodes:
        source = Path(nodes.sandbox.path("source"))
        fill(source, 200, FILE_BYTES)
        nodes.call(OWNER, "sets", "add", "films", str(source), "-o", f"up={UPLINK}")
        long = nodes.sandbox.daemon("long", [*nodes.quloud("backup", OWNER), "films"], nodes.environment)
        time.sleep(30)
        result = {"wait of another set, s": nodes.owner("backup", nodes.phrase).seconds}
        long.stop()
        # Its schedule would run during the idle minutes.
        nodes.call(OWNER, "sets", "remove", "films")
        if options.idle_minutes:
            result["disks awake on an idle day, hours (projected)"] = awake_hours(nodes, options.idle_minutes)
        return result


def with_many_files(options: argparse.Namespace) -> dict[str, float]:
    files = int(MANY_FILES * options.scale)
    rounds.say(f"{files:,} files")
    with network(options, pieces=False, has_disks=False) as nodes:
        source = Path(nodes.sandbox.path("source"))
        paths = fill(source, files, 5000)
        first = nodes.owner("backup", str(source))
        night = nightly(nodes, source, paths)
        what = f"{files:,} files of 5 kB"
        return {
            f"{what}: first backup, s": first.seconds, f"{what}: first backup's memory, MB": first.peaks[OWNER] / 1e6,
            f"{what}: nightly memory, MB": night["memory"] / 1e6,
            f"{what}: upload per scattered change, MB": night["change"] / 1e6,
            f"{what}: first status after a start, s": starts(nodes)["status"],
        }


def rehearsals(options: argparse.Namespace) -> dict[str, float]:
    files = max(int(SIZES[1] * options.scale / FILE_BYTES), CHANGES)
    return nas_rehearsal.rows(options, lambda source: fill(source, files, FILE_BYTES), OWNED)


def main(options: argparse.Namespace, machine: dict[str, object]) -> int:
    sizes = [size * options.scale for size in SIZES]
    copies = [at_size(options, size, pieces=False) for size in sizes]
    pieces = [at_size(options, size, pieces=True) for size in sizes]
    single = on_the_line(options) | with_many_files(options) | rehearsals(options)
    head = ["", *(f"{size / GB:g} GB" for size in sizes), "projected", "4 of 8, projected"]
    lines = []
    for name, row in ROWS.items():
        values = copies[0][name], copies[1][name], projected(name, *copies), projected(name, *pieces)
        lines.append([row.title, *(tables.number(value / row.unit) for value in values)])
    print(f"{machine['cores']} cores, {machine['cpu']}; projected to {OWNED / 1e12:g} TB owned and {HELD / 1e12:g} TB held\n")
    print(tables.layout(head, lines), end="\n\n")
    print("\n".join(tables.limits(databases(pieces))), end="\n\n")
    print(tables.layout(["", "measured"], [[title, tables.number(value)] for title, value in single.items()]))
    if options.json:
        result = {"machine": machine, "copies": copies, "pieces": pieces, "single": single}
        Path(options.json).write_text(json.dumps(result, indent=1) + "\n", encoding="utf-8")
    return 0
