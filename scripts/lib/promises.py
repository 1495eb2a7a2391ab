"""Checks Tests/Promises, which names the tests of each promise and remedy in the threat model."""

import re
from collections.abc import Iterator
from pathlib import Path

from layout import Finding

NO_TEST = "none: "


def plain(text: str) -> str:
    """Without line breaks, emphasis and the targets of links, so that a quotation survives a reflow."""
    return " ".join(re.sub(r"\]\([^)]*\)|[][*`]", "", text).split())


def sections(page: str) -> dict[str, str]:
    """The plain text under each heading below the title."""
    parts = re.split(r"^##+ (.*)$", page, flags=re.MULTILINE)
    return {heading: plain(text) for heading, text in zip(parts[1::2], parts[2::2], strict=True)}


def page_findings(path: str, index: str, page: str, tests: set[str]) -> Iterator[Finding]:
    """In `index`, each quotation of `page` is followed by indented lines that name its tests."""
    lines, text = [*index.splitlines(), ""], plain(page)
    quotations = []
    for number, line in enumerate(lines, 1):
        if line.startswith(" "):
            for name in [] if line.strip().startswith(NO_TEST) else line.split():
                if name not in tests:
                    yield path, number, f"there is no test {name}: name the one that tries this now"
        elif line and not line.startswith("#"):
            quotations.append(plain(line))
            if quotations[-1] not in text:
                yield path, number, "the page no longer says this: quote the new words, and check that the tests try them"
            if not lines[number].startswith(" "):
                yield path, number, f"name a test below this line, or give a reason after '{NO_TEST}'"
    for heading, section in sections(page).items():
        if not any(quotation in section for quotation in quotations):
            yield path, 1, f"nothing is quoted from the section '{heading}'"


def test_names(folder: Path) -> set[str]:
    """Every function below the folder, as FILE.function."""
    files = [*folder.rglob("*.swift"), *folder.rglob("*.py")]
    return {f"{file.stem}.{name}" for file in files for name in re.findall(r"\b(?:func|def) (\w+)", file.read_text())}


def pages() -> Iterator[tuple[str, str]]:
    """The name and text of each page of the threat model."""
    for page in [Path("docs/security.md"), *sorted(Path("docs/spec/threat-model").glob("*.md"))]:
        yield page.parent.name if page.stem == "README" else page.stem, page.read_text()
    guide = Path("docs/larger-networks.md").read_text()
    # Most of this section is a guide, so its subsections need no entries.
    yield "open-networks", guide.partition("\n## Open networks\n")[2].partition("\n## ")[0].replace("\n### ", "\n")


def promise_findings() -> Iterator[Finding]:
    tests = test_names(Path("Tests"))
    for name, page in pages():
        index = Path("Tests/Promises", f"{name}.txt")
        yield from page_findings(str(index), index.read_text() if index.exists() else "", page, tests)
