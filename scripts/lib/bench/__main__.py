"""The benchmark. Started by scripts/bench, which builds and installs; see there for the options."""

import argparse
import dataclasses
import json
import os
import platform
import signal
import subprocess
import sys

import ageing
import api
import btrfs
import buckets
import corpora
import cuts
import databases
import growth
import huge
import jobs
import lifetime
import lines as line_benchmark
import logs
import migration
import nas
import objects
import proofs
import rooms
import rounds
import scale
import search
import sleeping
import stores
import tables
import views
from machine import Failure, Sandbox
from rows import ROWS

# What they forget was never durable.
UNSAFE = ("tmpfs", "ramfs", "overlayfs", "nfs", "cifs")
GROWTH, DATABASES, LOGS, PROOFS, VIEWS = "growth", "databases", "logs", "proofs", "views"
# Measured only when they are named, each by itself.
ALONE = {LOGS: logs, PROOFS: proofs, VIEWS: views, "migration": migration, "search": search, "api": api, "jobs": jobs,
         "rooms": rooms, "buckets": buckets, "stores": stores, "objects": objects,
         "ageing": ageing, "huge": huge, "catalog": nas, "sleeping": sleeping, "btrfs": btrfs}
LINES, SCALE, CUTS, NAS, LIFETIME = "lines", "scale", "cuts", "nas", "lifetime"
TAKE_A_PROGRAM = SCALE, CUTS, NAS, LIFETIME, "buckets", "stores", "ageing", "huge", "catalog", "sleeping", "btrfs"
IDLE_MINUTES_MIN, HOUSEHOLDS = 10, range(4, 51)


def size(text):
    units = {"M": 1 << 20, "G": 1 << 30}
    return int(text[:-1]) * units[text[-1]] if text[-1:] in units else int(text)


def arguments():
    parser = argparse.ArgumentParser(prog="scripts/bench")
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--scale", type=float, default=1.0)
    parser.add_argument("--json")
    parser.add_argument("--sparse", type=size, default=size("8G"))
    parser.add_argument("--database", type=size, default=size("10G"))
    parser.add_argument("--litestream", default="")
    parser.add_argument("--tahoe-files", type=int, default=2_000)
    parser.add_argument("--folder", default=os.environ.get("TMPDIR", "/tmp"))
    parser.add_argument("--list", action="store_true")
    parser.add_argument("--quloud")
    parser.add_argument("--quloud-bench")
    parser.add_argument("--against")
    parser.add_argument("--tahoe", default="")
    parser.add_argument("--restic", default="restic")
    parser.add_argument("--only-restic", action="store_true")
    parser.add_argument("--households", type=int, default=5)
    parser.add_argument("--idle-minutes", type=int, default=IDLE_MINUTES_MIN)
    parser.add_argument("--members", type=scale.sizes, default=[10, 50, 200])
    parser.add_argument("--program")
    parser.add_argument("--nats-server")
    parser.add_argument("names", nargs="*")
    options = parser.parse_args()
    options.folder = os.path.abspath(options.folder)
    options.against = options.against and os.path.abspath(options.against)
    known = {row.name for row in ROWS} | set(corpora.DESCRIPTIONS) | {GROWTH, DATABASES, LINES, SCALE, CUTS, NAS, LIFETIME, *ALONE}
    unknown = [name for name in options.names if name not in known]
    if options.against and not os.access(options.against, os.X_OK):
        parser.error(f"--against: {options.against} is no program")
    for option, path, users in (("--program", options.program, TAKE_A_PROGRAM), ("--nats-server", options.nats_server, [SCALE, CUTS])):
        if path is not None and not set(options.names) & set(users):
            parser.error(f"{option} works only with {' or '.join(users)}")
        if path is not None and not (os.path.isfile(path) and os.access(path, os.X_OK)):
            parser.error(f"{option}: {path} is not an executable file")
    if options.program:
        options.quloud = os.path.abspath(options.program)
    if unknown or options.runs < 1 or not 0 < options.scale <= 1:
        parser.error(f"unknown name {unknown[0]}: see --list" if unknown else "--runs from 1, --scale above 0 up to 1")
    alone = [name for name in options.names if name in (LINES, SCALE, CUTS, NAS, LIFETIME, *ALONE)]
    if alone and len(options.names) > 1:
        parser.error(f"{alone[0]} cannot be combined with other names: run it separately")
    if options.households not in HOUSEHOLDS:
        parser.error(f"--households must be from {HOUSEHOLDS[0]} to {HOUSEHOLDS[-1]}")
    if options.idle_minutes and options.idle_minutes < IDLE_MINUTES_MIN:
        parser.error(f"--idle-minutes must be at least {IDLE_MINUTES_MIN}, or 0 to leave the row out")
    return options


def show_names():
    print("Rows:")
    for row in ROWS:
        print(f"  {row.name:14} {row.title}")
    print(f"  {GROWTH:14} cost per item with more and more chunks in catalog and index")
    print(f"  {LINES:14} households on 10/50 Mbit/s: transfer times and the host's traffic; only when it is named")
    print(f"  {SCALE:14} 10, 50 and 200 members: the broker's cost per member and chunk; only when it is named")
    print(f"  {CUTS:14} a cluster of three: pauses after power cuts; only when it is named")
    print(f"  {NAS:14} hard disks: seeks, flushes, memory and starts, projected to terabytes; only when it is named")
    print(f"  {LIFETIME:14} reads, space and memory after 200 snapshots and after years; only when it is named")
    print("  ageing         bytes read, kept and uploaded after many small changes; only when it is named")
    print("  huge           memory with a file of a million segments, a folder of a million files; only when it is named")
    print("  catalog        of nas, only the size of index and catalog with 4 of 8; only when it is named")
    print("  sleeping       system calls with which idle daemons touch disks with backups; only when it is named")
    print("  btrfs          space that a holder takes on btrfs after a prune; only when it is named")
    print("  buckets        a holder on a local S3 server, beside one on disk; only when it is named")
    print("  stores         an own disk beside restic and Borg, and an own bucket beside that; only when it is named")
    print(f"  {LOGS:14} event logs: taken, found, compared; only when it is named")
    print(f"  {PROOFS:14} a holder on one core proves all it keeps, beside reading it; only when it is named")
    print(f"  {VIEWS:14} dump beside restore, memory of diff and find at a million files; only when it is named")
    print("  migration      ten snapshots of restic and of Borg: bytes stored, memory; only when it is named")
    print("  search         50 questions about 1,000 documents: passages found, cost of indexing; only when it is named")
    print("  api            events appended over HTTP with a token; only when it is named")
    print("  objects        time and bytes of the 10,000th PUT beside the 10th; only when it is named")
    print("  jobs           attested jobs: time beyond the model's, size and check of a proof; only when it is named")
    print("  rooms          steps of a room, a count of 1,000 ballots, a query of 100,000 rows; only when it is named")
    print(f"  {DATABASES:14} what a backup places of a database, how long it holds up a writer, how fast it reads")
    print("Corpora (all rows that use one):")
    for name, text in corpora.DESCRIPTIONS.items():
        print(f"  {name:14} {text}")


def chosen(names):
    """The rows to show, and the corpora they need. Rows about all corpora are content with those that are run."""
    if not names:
        return ROWS, list(corpora.DESCRIPTIONS)
    needed = {name for name in names if name in corpora.DESCRIPTIONS}
    for row in ROWS:
        if row.name in names:
            # Memory can be seen with any corpus; A alone when nothing else is asked for.
            needed.update(row.corpora if len(row.corpora) < 3 else [] if needed else ["A"])
    shown = [row for row in ROWS if row.name in names or needed.intersection(row.corpora)]
    return shown, [name for name in corpora.DESCRIPTIONS if name in needed]


def version(*command):
    try:
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()[0]
    except (OSError, subprocess.CalledProcessError, IndexError):
        return None


def machine(options):
    with open("/proc/cpuinfo", encoding="utf-8") as file:
        models = [line.partition(":")[2].strip() for line in file if line.startswith("model name")]
    return {
        "cpu": models[0] if models else platform.machine(), "cores": os.cpu_count(), "kernel": platform.release(),
        "memory": os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES"), "file_system": file_system(options.folder),
        "load_before": os.getloadavg(), "restic": version(options.restic, "version"), "borg": version("borg", "--version"),
        "tahoe": version(options.tahoe, "--version"), "quloud": version(options.quloud, "version"),
    }


def file_system(folder):
    return version("stat", "--file-system", "--format=%T", folder)


def main():
    options = arguments()
    if options.list:
        return show_names()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    signal.signal(signal.SIGHUP, lambda *_: sys.exit(129))
    options.unsafe = file_system(options.folder) in UNSAFE
    if options.unsafe:
        rounds.say(f"warning: {options.folder} is not on a disk, so nothing there is durable: use --folder")
    if options.names == [LINES]:
        return line_benchmark.main(options, machine(options))
    if options.names == [SCALE]:
        return scale.main(options, machine(options))
    if options.names == [CUTS]:
        return cuts.main(options, machine(options))
    if options.names == [NAS]:
        return nas.main(options, machine(options))
    if options.names == [LIFETIME]:
        return lifetime.main(options, machine(options))
    if len(options.names) == 1 and options.names[0] in ALONE:
        return print("\n".join(tables.limits(ALONE[options.names[0]].measure(options))))
    others = [name for name in options.names if name not in (GROWTH, DATABASES)]
    shown, needed = chosen(others) if others or not options.names else ([], [])
    facts = machine(options)
    with Sandbox(options.folder) as sandbox:
        done = list(rounds.run_all(needed, options, sandbox.folder))
        grown, trouble = attempt(growth, options, sandbox) if not options.names or GROWTH in options.names else ([], None)
        written, doubt = attempt(databases, options, sandbox) if not options.names or DATABASES in options.names else ([], None)
    lines = [line for row in shown for line in row.lines(done)]
    show(options, facts, done, lines, grown, written)
    if options.json:
        write(options, facts, done, lines, grown, written)
    failed = [f"{one.corpus}, round {one.number}, {one.contender}: {one.failure}" for one in done if one.failure]
    failed += [one for one in (trouble, doubt) if one]
    for failure in failed:
        print(f"FAILED  {failure}")
    return 1 if failed else 0


def attempt(work, options, sandbox):
    rounds.say(work.__doc__.split(":")[0])
    try:
        return work.measure(options, sandbox), None
    except Failure as failure:
        return [], str(failure)


def show(options, facts, done, lines, grown, written):
    if options.against:
        lines = []
    print(f"{facts['cores']} cores, {facts['cpu']}, Linux {facts['kernel']}, {facts['file_system']}; "
          f"{options.runs} runs, scale {options.scale:g}: median (least–most)")
    if facts["restic"] and not options.against:
        print(facts["restic"])
    tabled = [tables.builds(done), tables.costs(done)] if options.against else \
        [tables.targets(lines), tables.costs(done)] if lines else []
    for text in tabled + \
            ([tables.growth(grown, growth.lines(grown))] if grown else []) + \
            ([tables.databases(written)] if written else []):
        print(f"\n{text}")
    print()


def write(options, facts, done, lines, grown, written):
    def line(one):
        return {"row": one.row.name, "title": one.row.title, "unit": one.row.unit, "verdict": one.verdict,
                **{key: value and dataclasses.asdict(value) if dataclasses.is_dataclass(value) else value
                   for key, value in vars(one).items() if key != "row"}}
    result = {
        "machine": facts, "options": {"runs": options.runs, "scale": options.scale, "sparse": options.sparse},
        "rows": [line(one) for one in lines], "rounds": [dataclasses.asdict(one) for one in done],
        "growth": {"measured": grown, "lines": growth.lines(grown)} if grown else None,
        "databases": written or None,
    }
    with open(options.json, "w", encoding="utf-8") as file:
        json.dump(result, file, indent=1)
        file.write("\n")


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
