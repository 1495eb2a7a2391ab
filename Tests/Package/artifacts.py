"""The archive or the image to test: the one that was named, or one that is made from the program in $QULOUD."""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = str(ROOT / "scripts/lib/package"), str(ROOT / "Tests/Interop")
from machine import Failed, run, why_not


def made(kind, folder):
    server = Path(os.environ["QULOUD_NATS_SERVERS"].split(":")[-1])
    if not (server.parent / "version").exists():
        print("skipped: the last of QULOUD_NATS_SERVERS is not the one that scripts/test fetches")
        sys.exit(77)
    os.environ.setdefault("SOURCE_DATE_EPOCH", "1800000000")
    command = ROOT / "scripts/lib/package/bundle.py", os.environ["QULOUD"], "0", server.parent, folder, kind
    return Path(run(sys.executable, "-B", *command).strip())


def play(story, kind, folder):
    """Runs `story` with the artifact, and exits."""
    if reason := why_not():
        print(f"skipped: {reason}")
        sys.exit(77)
    try:
        story(Path(sys.argv[1]).resolve() if sys.argv[1:] else made(kind, folder), folder)
    except (Failed, OSError, subprocess.TimeoutExpired) as reason:
        print(f"FAILED: {reason}")
        sys.exit(1)
