"""The commands that README and the manual print, by page and heading."""

import re

from network import ROOT
from story import expect


def section(page: str, heading: str) -> str:
    """The text up to the next heading of any level. `page` is relative to the checkout."""
    text = (ROOT / page).read_text()
    # A comment in a code block is no heading.
    found = re.search(rf"^#+ {re.escape(heading)}\n((?:^```.*?^```\n|(?!#)[^\n]*\n)*)", text, re.MULTILINE | re.DOTALL)
    expect(found, f"{page} has a section {heading!r}")
    return found[1] if found else ""


def blocks(text: str) -> list[str]:
    return re.findall(r"^```\w*\n(.*?)^```", text.replace("\\\n", ""), re.MULTILINE | re.DOTALL)


def lines_in_blocks(text: str) -> list[str]:
    """In order, without comments and empty lines."""
    lines = (re.sub(r"(^| )#.*", "", line).strip() for block in blocks(text) for line in block.splitlines())
    return [line for line in lines if line]


def commands(page: str, heading: str) -> list[str]:
    lines = lines_in_blocks(section(page, heading))
    expect(lines, f"{page} has commands under {heading!r}")
    return lines
