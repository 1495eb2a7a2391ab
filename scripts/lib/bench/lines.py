"""Lines: backups, a restore and idle traffic of the packaged service, in households on lines of 10/50 Mbit/s."""

import argparse
import dataclasses
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import tables
from machine import Failure, Sandbox
from rounds import say
from rows import Line, Spread

# It shares its routers and machines with the household suite, and needs the modules of Debian's interpreter.
PYTHON, HOUSEHOLDS = "/usr/bin/python3", Path(__file__).resolve().parents[3] / "Tests/Household"
ROUND_TRIPS = 40, 150
SIZE = 30_000_000
SECONDS_PER_MONTH = 30 * 86_400

# By the name of a row.
Figures = dict[str, float]


@dataclasses.dataclass
class Row:
    name: str
    title: str
    unit: str
    at_most: float
    aim: float
    # Converts a measured figure to the unit.
    factor: float = 1

    def spread(self, rounds: list[Figures]) -> Spread | None:
        found: Spread | None = Spread.of([one[self.name] * self.factor for one in rounds if self.name in one])
        return found


def rows(size: int) -> list[Row]:
    return [
        Row("host", "bytes on the host's line per byte backed up", "", 0.05, 0.01),
        Row("backup", f"backup of {size / 1e6:g} MB, three copies", "s", 34, 28),
        Row("restore", "its restore", "s", 10, 7),
        Row("two-owners", f"two owners at once, {size / 2e6:g} MB each", "s", 25, 16),
        Row("idle", "host traffic per idle member and month", "GB", 0.5, 0.1, SECONDS_PER_MONTH / 1e9),
        *(row for milliseconds in ROUND_TRIPS for row in long_rows(milliseconds)),
    ]


def long_rows(milliseconds: int) -> list[Row]:
    found = [Row(f"host-clean-{milliseconds}", f"bytes on the host's line per byte, one open port, {milliseconds} ms", "", 0.05, 0.01)]
    for control, note in ("", ""), ("-cubic", ", BBR refused"):
        found += [Row(f"{work}-{part}{control}-{milliseconds}",
                      f"{work} at 100 Mbit/s, {milliseconds} ms{loss}{note}: time relative to iperf3", "", at_most, 1)
                  for part, loss, at_most in (("clean", "", 1.25), ("loss", ", 1 % loss", 2)) for work in ("backup", "restore")]
        found.append(Row(f"delay-ping{control}-{milliseconds}",
                         f"delay that a backup adds at 10 Mbit/s, {milliseconds} ms{note}", "ms", 100, 50))
    return found


def run_round(program: str, options: argparse.Namespace, size: int, idle_minutes: int) -> Figures:
    def run_parts(parts: list[str]) -> list[Figures]:
        return [run_script("measure_long_lines.py", program, options, [milliseconds, size * 8, *parts])
                for milliseconds in ROUND_TRIPS]

    figures = run_script("measure_lines.py", program, options, [options.households, size, idle_minutes * 60])
    # The slow parts take little processor time, so they run beside the fast ones.
    with ThreadPoolExecutor() as pool:
        for results in pool.map(run_parts, (["clean", "loss", "clean-cubic"], ["ping", "ping-cubic", "loss-cubic"])):
            for result in results:
                figures |= result
    return figures


def run_script(name: str, program: str, options: argparse.Namespace, arguments: list[int | str]) -> Figures:
    """In a new network, so that no node has links or measured paces yet."""
    with Sandbox(options.folder) as sandbox:
        done = subprocess.run(
            [PYTHON, str(HOUSEHOLDS / name), program, sandbox.folder, *map(str, arguments)],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failure(done.stderr.strip()[-3000:])
    figures: Figures = json.loads(done.stdout)
    return figures


def measure(options: argparse.Namespace, size: int) -> tuple[dict[str, list[Figures]], list[str]]:
    """The rounds of each build, and the failures. Only the last round waits for the idle time."""
    builds = {"ours": options.quloud} | ({"other": options.against} if options.against else {})
    measured: dict[str, list[Figures]] = {name: [] for name in builds}
    failures = []
    for number in range(1, options.runs + 1):
        idle_minutes = options.idle_minutes if number == options.runs else 0
        for name, program in builds.items():
            say(f"lines, round {number}: {name}" + (f", then {idle_minutes} idle minutes" if idle_minutes else ""))
            try:
                measured[name].append(run_round(program, options, size, idle_minutes))
            except Failure as failure:
                failures.append(f"lines, round {number}, {name}: {failure}")
    return measured, failures


def verdict(row: Row, ours: Spread | None, is_full_size: bool) -> str:
    if ours and not is_full_size and row.name != "idle":
        return "limits need --scale 1"
    return str(Line(row, ours, None, None, None, row.at_most, row.aim).verdict)


def main(options: argparse.Namespace, machine: dict[str, object]) -> int:
    size = max(2, int(SIZE * options.scale))
    measured, failures = measure(options, size)
    shown, stored = [], []
    for row in rows(size):
        spreads = {name: row.spread(rounds) for name, rounds in measured.items()}
        judged = verdict(row, spreads["ours"], size == SIZE)
        shown.append([row.title, row.unit, *map(tables.spread, spreads.values()),
                      tables.number(row.at_most), tables.number(row.aim), judged])
        stored.append({"row": row.name, "title": row.title, "unit": row.unit, "at_most": row.at_most, "aim": row.aim,
                       "verdict": judged} | {name: one and dataclasses.asdict(one) for name, one in spreads.items()})
    print(f"{machine['cores']} cores, {machine['cpu']}; a host and {options.households} members on 10/50 Mbit/s; "
          f"{options.runs} runs, {options.idle_minutes} idle minutes: median (least–most)\n")
    print(tables.layout(["work", "unit", *measured, "at most", "aim", ""], shown))
    if options.json:
        settings = {key: getattr(options, key) for key in ("runs", "scale", "households", "idle_minutes")}
        result = {"machine": machine, "options": settings, "rows": stored, "rounds": measured}
        Path(options.json).write_text(json.dumps(result, indent=1) + "\n", encoding="utf-8")
    for failure in failures:
        print(f"FAILED  {failure}")
    return 1 if failures else 0
