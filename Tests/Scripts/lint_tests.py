"""The lint's own checks, on inputs that break their rules."""

import sys
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts/lib"))

from layout import untargeted
from promises import page_findings

TARGETS = [{"name": "CoreTests", "exclude": ["Vectors"]}, {"name": "Kit", "path": "Tests/Support/Kit", "exclude": []}]


class Targets(unittest.TestCase):
    def test_files_of_a_target_pass(self):
        self.assertEqual(untargeted(["Tests/CoreTests/Deep/A.swift", "Tests/Support/Kit/B.swift"], TARGETS), [])

    def test_files_without_a_target_are_found(self):
        paths = ["Tests/CoreTestsToo/A.swift", "Tests/Support/B.swift", "Tests/CoreTests/Vectors/C.swift"]
        self.assertEqual(untargeted(paths, TARGETS), paths)


class Promises(unittest.TestCase):
    PAGE = "# Title\n\n## Holders\n\nA holder **cannot**\nread [your files](files.md).\n"

    def lines_with_findings(self, index, page=PAGE):
        return [line for _, line, _ in page_findings("index", index, page, {"Tests.reads"})]

    def test_a_quotation_with_a_test_or_a_reason_passes(self):
        self.assertEqual(self.lines_with_findings("cannot read your files\n    Tests.reads\nA holder\n    none: why\n"), [])

    def test_changed_words_and_missing_tests_are_found(self):
        index = "A holder\n    Tests.reads Tests.renamed\ncannot write\n    Tests.reads\nyour files\n"
        self.assertEqual(self.lines_with_findings(index), [2, 3, 5])

    def test_a_new_section_is_found(self):
        self.assertEqual(self.lines_with_findings("A holder\n    Tests.reads\n", self.PAGE + "## Thieves\n\nNothing.\n"), [1])


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    failed = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - failed} passed, {failed} failed")
    sys.exit(bool(failed))
