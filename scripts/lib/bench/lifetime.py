"""Lifetime: what years of snapshots cost in reads, space and memory, beside restic on the same history."""

import argparse
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import tables
from machine import Sandbox

# It is a story of the household suite, which needs the modules of Debian's interpreter.
STORY = ["/usr/bin/python3", str(Path(__file__).resolve().parents[3] / "Tests/Household/household.py"), "lifetime-restic"]
PROGRAMS = "quloud", "restic"


def main(options: argparse.Namespace, machine: dict[str, object]) -> int:
    restic = shutil.which(options.restic)
    if restic is None:
        print("FAILED  restic is not installed; name it with --restic PROGRAM")
        return 1
    with Sandbox(options.folder) as sandbox:
        file = Path(sandbox.path("figures.json"))
        variables = {
            "QULOUD": options.quloud, "TMPDIR": sandbox.folder, "QULOUD_LIFETIME_SCALE": str(options.scale),
            "QULOUD_LIFETIME_RESTIC": os.path.abspath(restic), "QULOUD_LIFETIME_FIGURES": str(file),
        }
        story = subprocess.run(STORY, stdin=subprocess.DEVNULL, stdout=sys.stderr, env=os.environ | variables, check=False)
        figures = json.loads(file.read_text(encoding="utf-8")) if file.exists() else []
    print(f"{machine['cores']} cores, {machine['cpu']}; scale {options.scale:g}\n{machine['restic']}")
    for age in dict.fromkeys(figure["age"] for figure in figures):
        rows = [[figure["title"], *(tables.number(figure[program]) for program in PROGRAMS)]
                for figure in figures if figure["age"] == age]
        print(f"\n{tables.layout([age, *PROGRAMS], rows)}")
    if options.json:
        result = {"machine": machine, "scale": options.scale, "figures": figures}
        Path(options.json).write_text(json.dumps(result, indent=1) + "\n", encoding="utf-8")
    if story.returncode != 0:
        print("FAILED  the story did not reach its end; see above")
    return int(story.returncode != 0)
