"""The HTML manual that the packages ship. Builds no package."""

import re
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "scripts/lib/package"))
import manual_html


class ManualTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        manual_html.write(cls.folder)
        cls.pages = {path: path.read_text() for path in cls.folder.rglob("*.html")}

    def test_every_link_leads_to_a_shipped_file_and_heading(self):
        count = 0
        for path, text in self.pages.items():
            for name, fragment in re.findall(r'(?:href|src)="(?![a-z]+:)([^"#]*)#?([^"]*)"', text):
                target = (path.parent / name).resolve() if name else path
                self.assertTrue(target.is_file() and target.is_relative_to(self.folder), f"{path}: {name}")
                self.assertTrue(not fragment or f'id="{fragment}"' in self.pages[target], f"{path}: {name}#{fragment}")
                count += 1
        self.assertGreater(count, 300)

    def test_the_owners_pages_lose_no_link(self):
        for source in *ROOT.glob("docs/*.md"), *ROOT.glob("docs/extensions/*.md"):
            text = source.read_text()
            written = len(re.findall(r"\]\((?![a-z]+:)", text)) - text.count("![")
            body = self.pages[self.folder / manual_html.place_of(source)].partition("<main>")[2]
            self.assertEqual(len(re.findall(r'<a href="(?![a-z]+:)', body)), written, source)

    def test_no_page_loads_anything_from_the_internet(self):
        for path, text in self.pages.items():
            self.assertNotRegex(text, r'<script|<(img|link)[^>]*"([a-z]+:)?//', path)

    def test_every_guide_of_the_web_ui_exists(self):
        guides = re.findall(r'^  \S+: \["([^"]+)",$', (ROOT / "Sources/App/Page/Assets/help.js").read_text(), re.MULTILINE)
        self.assertGreater(len(guides), 5)
        for guide in guides:
            self.assertIn(self.folder / f"{guide}.html", list(self.pages))


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    failed = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - failed} passed, {failed} failed")
    sys.exit(bool(failed))
