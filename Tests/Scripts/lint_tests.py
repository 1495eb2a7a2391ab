"""The lint's own checks, on package descriptions that break their rules."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts/lib"))

from layout import untargeted

TARGETS = [{"name": "CoreTests", "exclude": ["Vectors"]}, {"name": "Kit", "path": "Tests/Support/Kit", "exclude": []}]


class Targets(unittest.TestCase):
    def test_files_of_a_target_pass(self):
        self.assertEqual(untargeted(["Tests/CoreTests/Deep/A.swift", "Tests/Support/Kit/B.swift"], TARGETS), [])

    def test_files_without_a_target_are_found(self):
        paths = ["Tests/CoreTestsToo/A.swift", "Tests/Support/B.swift", "Tests/CoreTests/Vectors/C.swift"]
        self.assertEqual(untargeted(paths, TARGETS), paths)


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    failed = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - failed} passed, {failed} failed")
    sys.exit(bool(failed))
