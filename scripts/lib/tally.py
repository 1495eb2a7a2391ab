"""Adds up the parts of a test run and prints the closing line: N passed, N failed[, N skipped].

Usage: tally.py [--note TEXT]... FILE...

Each part writes one FILE when it ends. A missing file counts as a failure, so no part can drop out unnoticed.
The notes follow those of the parts.
"""

import argparse
import json
import sys
from dataclasses import asdict, dataclass, field
from pathlib import Path


@dataclass
class Tally:
    passed: int = 0
    failed: int = 0
    skipped: int = 0
    # Printed just above the closing line, because CI often shows only the end of a log.
    notes: list[str] = field(default_factory=list)
    # One line for each failed test, after the notes: the long note of one part would push out those of the others.
    failures: list[str] = field(default_factory=list)

    def add(self, other: "Tally") -> None:
        self.passed += other.passed
        self.failed += other.failed
        self.skipped += other.skipped
        self.notes += other.notes
        self.failures += other.failures

    def save(self, path: str) -> None:
        Path(path).write_text(json.dumps(asdict(self)), encoding="utf-8")

    @staticmethod
    def load(path: str) -> "Tally":
        try:
            return Tally(**json.loads(Path(path).read_text(encoding="utf-8")))
        except (OSError, ValueError):
            return Tally(failed=1, notes=[f"✘ the {Path(path).name} tests did not run to their end: see above"])

    def report(self) -> int:
        """Prints the notes and the closing line, and returns the exit status."""
        if self.notes:
            print("", *self.notes, sep="\n")
        if self.failures:
            print("", *(f"failed: {failure[:600]}" for failure in self.failures), sep="\n")
        if not self.passed and not self.failed:
            print("error: no test ran")
        print(f"{self.passed} passed, {self.failed} failed" + (f", {self.skipped} skipped" if self.skipped else ""))
        return 0 if self.passed and not self.failed else 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--note", action="append", default=[])
    parser.add_argument("paths", nargs="+")
    options = parser.parse_args()
    total = Tally()
    for path in options.paths:
        total.add(Tally.load(path))
    total.notes += options.note
    return total.report()


if __name__ == "__main__":
    sys.exit(main())
