"""Builds a Swift package in a folder of the cache, so that every clone reuses the same objects.

Usage: build_cache.py PACKAGE FOLDER OUTPUT [--program NAME]... [--setting TEXT] -- SWIFT-BUILD-ARGUMENTS...

SwiftPM judges files by path and time, and both differ between clones. So FOLDER keeps a copy of the sources, in which a
file is rewritten only if its content differs. A change that SwiftPM would miss, such as another compiler or an edited header,
empties FOLDER. The programs are copied to OUTPUT, where a build from another clone cannot replace them.
"""

import argparse
import fcntl
import filecmp
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from build_progress import Progress

INPUTS = "Package.swift", "Sources", "Tests"
TOOL_VARIABLES = "CC", "CXX", "CPATH", "LIBRARY_PATH", "PKG_CONFIG_PATH", "SDKROOT", "SWIFT_EXEC"
# These enter the key only when they are set, so that a longer list empties nobody's cache.
RARE_TOOL_VARIABLES = "C_INCLUDE_PATH", "CPLUS_INCLUDE_PATH", "PKG_CONFIG_LIBDIR", "PKG_CONFIG_SYSROOT_DIR"
TEST_BUNDLE = ".xctest"


def source_files(package: Path) -> Iterator[Path]:
    """Relative to the package."""
    for name in INPUTS:
        for path in [package / name, *(package / name).rglob("*")]:
            if path.is_file() and "__pycache__" not in path.parts:
                yield path.relative_to(package)


def headers(package: Path) -> dict[Path, bytes]:
    """SwiftPM misses an edited header that has no objects, and a new one that hides another."""
    return {name: (package / name).read_bytes() for name in source_files(package) if name.suffix in (".h", ".modulemap")}


def target_names(package: Path) -> set[str]:
    """SwiftPM keeps the module of a removed target, where an import still finds it."""
    manifest = package / "Package.swift"
    # A full disk may have cut the copy within a character.
    text = manifest.read_text(errors="replace") if manifest.exists() else ""
    return set(re.findall(r'[tT]arget\(\s*name: "([^"]+)"', text))


def reset_if_stale(package: Path, folder: Path, setting: str) -> None:
    rare = [(name, os.environ[name]) for name in RARE_TOOL_VARIABLES if name in os.environ]
    stamp, key = folder / "setting", repr([setting, *map(os.environ.get, TOOL_VARIABLES), *rare])
    copy = folder / "tree"
    if (stamp.exists() and stamp.read_text() == key and headers(copy) == headers(package)
            and target_names(copy) <= target_names(package)):
        return
    stamp.unlink(missing_ok=True)
    if folder.exists():
        shutil.rmtree(folder)
    folder.mkdir(parents=True)
    stamp.write_text(key)


def mirror(package: Path, copy: Path) -> None:
    wanted = set(source_files(package))
    for name in set(source_files(copy)) - wanted:
        (copy / name).unlink()
    for path in sorted(copy.rglob("*"), reverse=True):
        if path.is_dir() and not any(path.iterdir()):
            path.rmdir()
    for name in wanted:
        content = (package / name).read_bytes()
        if not (copy / name).exists() or (copy / name).read_bytes() != content:
            (copy / name).parent.mkdir(parents=True, exist_ok=True)
            (copy / name).write_bytes(content)


def deliver(program: Path, output: Path) -> None:
    """By renaming, because the former program may still run."""
    target = output / program.name
    if target.exists() and filecmp.cmp(program, target, shallow=False):
        return
    output.mkdir(parents=True, exist_ok=True)
    shutil.copy(program, target.with_suffix(".new"))
    target.with_suffix(".new").replace(target)


def report_failure(log: str, copy: Path, package: Path) -> None:
    lines = [line for line in log.replace(str(copy), str(package)).splitlines() if not line.startswith("[")]
    # A compiler that crashes says "While" before the place where it did.
    marks = [number for number, line in enumerate(lines) if re.search(r"error:|warning:|^\d+\.\sWhile", line)]
    shown = sorted({near for mark in marks for near in range(mark, min(mark + 6, len(lines)))})
    print(*([lines[number][:500] for number in shown] or lines[-30:]), sep="\n", file=sys.stderr)


def build(package: Path, folder: Path, programs: list[str], arguments: list[str]) -> bool:
    copy, scratch = folder / "tree", folder / "build"
    mirror(package, copy)
    has_tests = any(name.endswith(TEST_BUNDLE) for name in programs)
    selections = [["--build-tests"]] if has_tests else [["--product", name] for name in programs]
    progress = Progress(folder.name, scratch, None if has_tests else programs)
    with tempfile.TemporaryFile("w+", errors="replace") as log:
        for selection in selections:
            command = ["swift", "build", "--package-path", str(copy), "--scratch-path", str(scratch)]
            with subprocess.Popen([*command, *selection, *arguments], stdout=log, stderr=log) as process:
                progress.follow(process)
            if process.returncode != 0:
                progress.end("failed after")
                log.seek(0)
                report_failure(log.read(), copy, package)
                return False
    progress.end("done in")
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in "package", "folder", "output":
        parser.add_argument(name, type=lambda text: Path(text).resolve())
    parser.add_argument("--program", action="append", required=True, help="a product, or the test bundle")
    parser.add_argument("--setting", default="", help="describes the compiler and the libraries")
    split = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    options, arguments = parser.parse_args(sys.argv[1:split]), sys.argv[split + 1:]
    folder: Path = options.folder
    folder.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"Waiting for another build in {folder} …", flush=True)
            fcntl.flock(lock, fcntl.LOCK_EX)
        reset_if_stale(options.package, folder, options.setting)
        if not build(options.package, folder, options.program, arguments):
            return 1
        for name in options.program:
            deliver(folder / "build" / ("release" if "release" in arguments else "debug") / name, options.output)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
    except OSError as error:
        sys.exit(f"error: {error}\nhint: if the cache is full or not yours, set QULOUD_CACHE to another folder")
