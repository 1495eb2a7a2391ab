"""Runs the test suites that are Python programs against one quloud binary. They mostly wait, so they run side by side.

A suite takes the binary from $QULOUD. It exits with 0 when it passes, and with 77 when it cannot run on this machine.
It counts as one test, unless its last line is a count of its own.
"""

import argparse
import os
import re
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tally import Tally

TESTS = Path(__file__).resolve().parents[2] / "Tests"
SUITES = {
    "CompatibilityTests/releasedDataOpens": TESTS / "Compatibility/check-data",
    "CompatibilityTests/releasedInterfaceHolds": TESTS / "Compatibility/check-surface",
    "BFVEngineTests": TESTS / "BFV/bfv.py",
    "PackageTests": TESTS / "Package/bundling.py",
    "MigrationTests": TESTS / "Migration/migration.py",
    "BucketTests": TESTS / "Buckets/buckets.py",
    "HouseholdTests": TESTS / "Household/household.py",
}
# Debian's own interpreter, which sees the modules that apt installs.
PYTHON = "/usr/bin/python3"
CANNOT_RUN = 77
TIME_LIMIT = 45 * 60
COUNT = re.compile(r"(\d+) passed, (\d+) failed(?:, (\d+) skipped)?")
# With the indented lines that give the reason.
FAILURE = re.compile(r"^FAILED.*(?:\n +.*)*", re.MULTILINE)


def execute(script: Path, binary: str) -> tuple[int, str]:
    """The exit status and the output. A file, not a pipe: a leftover child process would keep a pipe open."""
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        process = subprocess.run(
            ["timeout", "--foreground", "--kill-after=60", str(TIME_LIMIT), PYTHON, "-B", script],
            env={**os.environ, "QULOUD": binary},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            check=False,
        )
        output.seek(0)
        return process.returncode, output.read().rstrip()


def judge(name: str, status: int, output: str) -> Tally:
    lines = output.splitlines() or [""]
    if status == CANNOT_RUN:
        return Tally(skipped=1, notes=[f"- skipped {name}: {' '.join(lines[-2:])}"])
    count = COUNT.fullmatch(lines[-1])
    tally = Tally(int(count[1]), int(count[2]), int(count[3] or 0)) if count else Tally(passed=int(status == 0))
    if status != 0 or tally.failed:
        tally.failed = max(tally.failed, 1)
        tally.failures += [" ".join(failure.split()) for failure in FAILURE.findall(output)] or [name]
        tally.notes.append("\n".join([f"✘ {name} exited with status {status}", *lines[-40:]]))
    elif tally.skipped:
        tally.notes += [f"- {name}: {line}" for line in lines[:-1] if "skipped" in line]
    return tally


def run(name: str, binary: str, verbose: bool) -> Tally:
    began = time.monotonic()
    status, output = execute(SUITES[name], binary)
    tally = judge(name, status, output)
    mark = "✘" if tally.failed else "✔" if tally.passed else "-"
    details = f"\n{output}" if verbose or tally.failed else ""
    print(f"{mark} {name}  {time.monotonic() - began:.1f} s{details}", flush=True)
    return tally


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--binary", required=True)
    parser.add_argument("--tally", required=True, help="the file that receives the counts")
    parser.add_argument("--filter", action="append", default=[], help="run only the suites that match")
    parser.add_argument("--skip", action="append", default=[], help="leave out the suites that match")
    parser.add_argument("--cannot-run", metavar="REASON", help="report the suites as skipped")
    parser.add_argument("--verbose", action="store_true")
    options = parser.parse_args()

    names = [
        name
        for name in SUITES
        if any(re.search(pattern, name) for pattern in options.filter or [""])
        and not any(re.search(pattern, name) for pattern in options.skip)
    ]
    total = Tally()
    if options.cannot_run:
        for name in names:
            total.add(judge(name, CANNOT_RUN, options.cannot_run))
    else:
        with ThreadPoolExecutor(len(SUITES)) as pool:
            for tally in pool.map(lambda name: run(name, options.binary, options.verbose), names):
                total.add(tally)
    total.save(options.tally)


if __name__ == "__main__":
    main()
