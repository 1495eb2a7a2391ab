"""Turns docs/ into the HTML pages that the web UI serves, with cmark-gfm.

Usage: manual_html.py OUTPUT
"""

import html
import os
import re
import shutil
import subprocess
import sys
from collections import Counter
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
DOCS = ROOT / "docs"
# The files outside docs/ that owners are sent to.
OUTSIDE = {ROOT / "README.md": "about.html", ROOT / "CHANGELOG.md": "changelog.html"}
PAGE = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="stylesheet" href="{top}/manual.css">
<nav><a href="{top}/index.html">Quloud manual</a></nav>
<main>
{body}</main>
</html>
"""


def place_of(source: Path) -> Path:
    """Where a file of docs/ goes. The web UI serves only a few kinds, so examples become text files."""
    place = source.relative_to(DOCS)
    if place.suffix == ".md":
        return place.with_name("index.html") if place.name == "README.md" else place.with_suffix(".html")
    return place if place.suffix in (".png", ".json") else place.with_name(f"{place.name}.txt")


def with_anchors(body: str) -> str:
    """Gives each heading the id that GitHub gives it."""
    seen: Counter[str] = Counter()

    def heading(found: re.Match[str]) -> str:
        text = html.unescape(re.sub(r"<[^>]*>", "", found[2])).lower()
        slug = re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
        name = f"{slug}-{seen[slug]}" if seen[slug] else slug
        seen[slug] += 1
        return f'<{found[1]} id="{name}">{found[2]}</{found[1]}>'

    return re.sub(r"<(h[1-6])>(.*?)</\1>", heading, body)


def with_links(body: str, source: Path, places: dict[Path, Path]) -> str:
    """Points links at the shipped files. One to a source file, which is not shipped, keeps only its text."""
    def address(target: str) -> str | None:
        name, mark, fragment = target.partition("#")
        if not name or re.match(r"[a-z]+:", name):
            return target
        place = places.get((source.parent / name).resolve())
        return os.path.relpath(place, places[source].parent) + mark + fragment if place else None

    def link(found: re.Match[str]) -> str:
        target = address(found[1])
        return f'<a href="{target}">{found[2]}</a>' if target else found[2]

    body = re.sub(r'<a href="([^"]*)">(.*?)</a>', link, body, flags=re.DOTALL)
    return re.sub(r'(?<=<img src=")[^"]*', lambda found: address(found[0]) or found[0], body)


def page(source: Path, places: dict[Path, Path]) -> str:
    # --unsafe keeps the <br> in tables. The pages are our own.
    command = "cmark-gfm", "--extension", "table", "--unsafe", source
    body = subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout
    title = re.findall(r"<h1>(.*?)</h1>", body)[0]
    top = os.path.relpath(".", places[source].parent)
    return PAGE.format(title=re.sub(r"<[^>]*>", "", title), top=top, body=with_links(with_anchors(body), source, places))


def write(output: Path) -> None:
    places = {source: place_of(source) for source in DOCS.rglob("*") if source.is_file()}
    places |= {source: Path(name) for source, name in OUTSIDE.items()}
    for source, place in places.items():
        (output / place).parent.mkdir(parents=True, exist_ok=True)
        if source.suffix == ".md":
            (output / place).write_text(page(source, places), encoding="utf-8")
        else:
            shutil.copyfile(source, output / place)
    shutil.copyfile(HERE / "manual.css", output / "manual.css")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    write(Path(sys.argv[1]))
