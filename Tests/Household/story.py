"""Assertions, waiting, and the transcript of a story."""

import os
import sys
import time

from fleet import Failed

# Seconds after which a command or a wait counts as stuck. It only matters when a test fails.
PATIENCE = int(os.environ.get("QULOUD_TEST_PATIENCE", "600" if "QULOUD_SANITIZER" in os.environ else "150"))


class Skipped(Exception):
    """The story cannot run on this machine, for the given reason."""


def variant(test):
    """Marks a test that a plain `scripts/test` leaves to `--all`. No later test may depend on it."""
    test.is_variant = True
    return test


def is_wanted(test):
    return os.environ.get("QULOUD_TEST_FORM") != "short" or not getattr(test, "is_variant", False)


def expect(holds, what):
    if not holds:
        raise Failed(f"not so: {what}")


def eventually(what, test):
    """Returns the first true result of `test`."""
    end = time.monotonic() + PATIENCE
    while not (result := test()):
        expect(time.monotonic() < end, f"within {PATIENCE} s, {what}")
        time.sleep(1)
    return result


def transcript(text):
    """The runner shows its end when a story fails."""
    print(time.strftime("%T"), text.rstrip()[:4000].replace("\n", "\n    "), file=sys.stderr, flush=True)
