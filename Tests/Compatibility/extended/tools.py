"""The programs that some parts need. Without one, that part is reported as skipped."""

import functools
import os
import re
import shutil
import subprocess

BFV, TPM, RESTIC = "the BFV engine in QULOUD_TEST_BFV", "swtpm, tpm2-tools and a working bwrap", "restic"
# The commands and routes of the interface record that depend on each.
FACTS = {BFV: r"\b(table|bfv|PIN)\b", TPM: r"\b(worker|job|attested-jobs|proofs)\b", RESTIC: r"\bmigrate\b"}


def engine():
    folder = os.environ.get("QULOUD_TEST_BFV")
    return os.path.abspath(folder) if folder else None


@functools.cache
def has(tool):
    if tool == BFV:
        return bool(engine())
    if tool == RESTIC:
        return bool(shutil.which("restic"))
    probe = ["bwrap", "--unshare-all", "--ro-bind", "/", "/", "true"]
    return (
        all(map(shutil.which, ("swtpm", "tpm2_quote", "bwrap")))
        and subprocess.run(probe, capture_output=True, check=False).returncode == 0
    )


def missing():
    return [tool for tool in FACTS if not has(tool)]


def lacked_by(fact):
    """The missing tool without which this fact cannot be checked, if any."""
    return next((tool for tool in missing() if re.search(FACTS[tool], fact.split(": ")[0])), None)
