"""Ends a check with the count and the exit status that scripts/test reads."""

import sys

NO_NAMESPACE = "needs a network namespace"


def conclude(passed, failed, skipped):
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    sys.exit(1 if failed else 0 if passed else 77)
