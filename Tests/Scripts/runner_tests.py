"""The test runner, with stand-ins for test bundles and suites: what did not run is never a success."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

LIBRARY = Path(__file__).resolve().parents[2] / "scripts/lib"
sys.path.insert(0, str(LIBRARY))

from stories import judge
from tally import Tally


def filtered_run(script: str) -> Tally:
    with tempfile.TemporaryDirectory() as folder:
        counts = f"{folder}/counts"
        bundle = ["sh", "-c", script, "bundle", "--skip", "Slow"]
        subprocess.run([sys.executable, "-B", LIBRARY / "run-tests.py", "--tally", counts, *bundle],
                       capture_output=True, check=True)
        return Tally.load(counts)


class Runner(unittest.TestCase):
    def test_a_bundle_that_exits_before_its_tests_fails(self) -> None:
        self.assertEqual(filtered_run("exit 0").failed, 1)

    def test_a_hanging_test_is_stopped_and_named(self) -> None:
        known = {"kind": "test", "payload": {"kind": "function", "id": "Suite/hangs()", "name": "hangs()"}}
        started = {"kind": "event", "payload": {"kind": "testStarted", "testID": "Suite/hangs()"}}
        events = f"{json.dumps(known)}\n{json.dumps(started)}"
        with mock.patch.dict(os.environ, QULOUD_TEST_SILENCE="10", EVENTS=events):
            tally = filtered_run('echo "$EVENTS" >"$6"; exec sleep infinity')
        self.assertEqual(tally.failures, ["Suite/hangs() did not end"])

    def test_a_filter_may_match_nothing_in_one_part(self) -> None:
        self.assertEqual(filtered_run("exit 69"), Tally())

    def test_a_suite_that_counts_no_test_fails(self) -> None:
        self.assertEqual(judge("Suite", 0, "0 passed, 0 failed").failed, 1)
        self.assertEqual(judge("Suite", 0, "0 passed, 0 failed, 1 skipped").failed, 0)


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    failed = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - failed} passed, {failed} failed")
    sys.exit(bool(failed))
