"""Runs ruff on Python files, mypy on Python source (not tests), shellcheck on shell scripts, and clang-tidy on C.

Usage: lint_scripts.py FOLDER

FOLDER holds ruff and mypy. Files listed in lint-exempt.txt are left out. Runs in the package's folder.
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

EXEMPT = Path(__file__).with_name("lint-exempt.txt")
FOLDERS = (".ci", "scripts", "Sources", "Tests")
CACHE = ".build/mypy"
C_DIALECTS = {".c": "c", ".h": "c-header", ".cpp": "c++"}


def language(path: Path) -> str | None:
    with path.open("rb") as file:
        first_line = file.readline(200)
    if path.suffix == ".py" or re.match(rb"#!.*\bpython", first_line):
        return "python"
    if path.suffix == ".sh" or re.match(rb"#!.*\b(ba|da)?sh\b", first_line):
        return "shell"
    return C_DIALECTS.get(path.suffix)


def scripts() -> Iterator[tuple[Path, str]]:
    for folder in FOLDERS:
        for path in sorted(Path(folder).rglob("*")):
            if path.is_file() and (kind := language(path)):
                yield path, kind


def commands(tools: str, python: list[Path], shell: list[Path]) -> Iterator[list[str | Path]]:
    if python:
        yield [f"{tools}/ruff", "check", "--quiet", "--no-cache", *python]
    # One folder at a time, because scripts import their neighbors by name. Exempt neighbors have no annotations, so
    # calling them is allowed.
    source = [path for path in python if path.parts[0] != "Tests"]
    for folder in sorted({path.parent for path in source}):
        yield [
            f"{tools}/mypy",
            "--strict",
            "--allow-untyped-calls",
            "--follow-imports=silent",
            "--scripts-are-modules",
            "--no-error-summary",
            f"--cache-dir={CACHE}",
            *(path for path in source if path.parent == folder),
        ]
    if shell:
        yield ["shellcheck", "--external-sources", "--source-path=.", *shell]


def clang_tidy(path: Path, dialect: str) -> list[str | Path]:
    """The checks are in .clang-tidy."""
    standard = "c++17" if dialect == "c++" else "gnu23"
    return ["clang-tidy-19", "--quiet", path, "--", "-x", dialect, f"-std={standard}", "-Wall", "-Wextra",
            "-fno-caret-diagnostics", f"-I{path.parent / 'include'}"]


def main(tools: str) -> int:
    lines = EXEMPT.read_text(encoding="utf-8").splitlines()
    exempt = {Path(line) for line in lines if line and not line.startswith("#")}
    stale = sorted(path for path in exempt if not path.exists())
    for path in stale:
        print(f"{os.path.relpath(EXEMPT)}: {path} no longer exists; remove its line", file=sys.stderr)
    checked = [(path, kind) for path, kind in scripts() if path not in exempt]
    python = [path for path, kind in checked if kind == "python"]
    shell = [path for path, kind in checked if kind == "shell"]
    in_c = [clang_tidy(path, kind) for path, kind in checked if kind in C_DIALECTS.values()]
    statuses = [subprocess.run(command, check=False).returncode for command in [*commands(tools, python, shell), *in_c]]
    return 1 if stale or any(statuses) else 0


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1]))
