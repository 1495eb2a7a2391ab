"""Runs the tests that drive the program in $QULOUD: end-to-end suites, household stories and the other Python suites.

Each is a process, and $QULOUD_TEST_JOBS of them run at a time. A Python suite exits with 0 when it passes, and with 77
when it cannot run on this machine. It counts as one test, unless its last line is a count of its own.
"""

import argparse
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from tally import Tally

HERE = Path(__file__).resolve().parent
TESTS = HERE.parents[1] / "Tests"
# Debian's own interpreter, which sees the modules that apt installs.
PYTHON = "/usr/bin/python3", "-B"
CANNOT_RUN = 77
COUNT = re.compile(r"(\d+) passed, (\d+) failed(?:, (\d+) skipped)?")
# With the indented lines that give the reason.
FAILURE = re.compile(r"^FAILED.*(?:\n +.*)*", re.MULTILINE)
IS_LONG_FORM = os.environ.get("QULOUD_TEST_FORM") != "short"
# The lifetime story shares the cores with five others.
TIME_LIMIT = (90 if IS_LONG_FORM else 45) * 60
SHORT_RECORDS = "db7b956.tar.gz", "0fd070a-destinations.tar.gz", "0fd070a.txt"
OTHER_SUITES = {
    "MigrationTests": "Migration/migration.py", "PackageTests": "Package/bundling.py", "ImageTests": "Package/image.py",
    "ImageNameTests": "Package/image_names.py", "MailTests": "Text/mail.py", "UserTextStory": "Text/user_text.py",
    "RunnerTests": "Scripts/runner_tests.py",
    "LintTests": "Scripts/lint_tests.py", "ManualPageTests": "Package/manual_pages.py",
}
LONG_SUITES = {
    "BuildCacheTests": "Scripts/build_cache_tests.py", "BFVEngineTests": "BFV/bfv.py", "ArchiveTests": "Package/archive.py",
}
# Started last, these would run on alone while a core is idle.
SLOW = re.compile(r"CompatibilityTests/surfaces/|ImageTests|EndToEndTests\.PageTests")
# No Swift test runs clusters or delegates in real processes. For the rest, the end-to-end suites cover the same code.
SANITIZED = re.compile(r"HouseholdTests/(cluster-|takeover|delegate)")


@dataclass(frozen=True)
class Story:
    name: str
    command: list[str]
    is_swift: bool = False


def listed(*command: str) -> list[str]:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.split()


def python_stories() -> Iterator[Story]:
    """The longest come first, so that the others run while those wait."""
    for suite, script in ("HouseholdTests", "Household/household.py"), ("BucketTests", "Buckets/buckets.py"):
        command = [*PYTHON, str(TESTS / script)]
        for name in listed(*command, "--list", *["--all"] * IS_LONG_FORM):
            yield Story(f"{suite}/{name}", [*command, name])
    for script, folder in ("check-data", "fixtures"), ("check-surface", "surfaces"):
        for record in sorted((TESTS / "Compatibility" / folder).iterdir()):
            if IS_LONG_FORM or record.name in SHORT_RECORDS:
                # QULOUD_OLD is release 0.2, for the households. It cannot run the nodes of a later fixture.
                command = ["env", "-u", "QULOUD_OLD", *PYTHON, str(TESTS / "Compatibility" / script), str(record)]
                yield Story(f"CompatibilityTests/{folder}/{record.name}", command)
    for name, script in (OTHER_SUITES | LONG_SUITES if IS_LONG_FORM else OTHER_SUITES).items():
        yield Story(name, [*PYTHON, str(TESTS / script)])


def swift_stories(bundle: str, selection: list[str]) -> Iterator[Story]:
    """One for each end-to-end suite that has a selected test."""
    command = [bundle, "--testing-library", "swift-testing"]
    suites: dict[str, list[str]] = {}
    for test in listed(*command, "--list-tests"):
        if test.startswith("EndToEndTests.") and is_selected(test, selection):
            suites.setdefault(test.rpartition("/")[0], []).append(test)
    for suite, tests in suites.items():
        filters = [word for test in tests for word in ("--filter", f"^{re.escape(test)}")]
        yield Story(suite, [*command, "--no-parallel", *filters], is_swift=True)


def is_selected(name: str, selection: list[str]) -> bool:
    """`selection` has pairs of --filter or --skip and a pattern, as a test bundle takes them."""
    pairs = list(zip(selection[::2], selection[1::2]))
    wanted = [pattern for option, pattern in pairs if option == "--filter"] or [""]
    unwanted = [pattern for option, pattern in pairs if option == "--skip"]
    return any(re.search(one, name) for one in wanted) and not any(re.search(one, name) for one in unwanted)


def execute(command: list[str]) -> tuple[int, str]:
    """The exit status and the output. A file, not a pipe: a leftover child process would keep a pipe open."""
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
        limited = ["timeout", "--foreground", "--kill-after=60", str(TIME_LIMIT), *command]
        process = subprocess.run(limited, stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False)
        output.seek(0)
        return process.returncode, output.read().rstrip()


def judge(name: str, status: int, output: str) -> Tally:
    lines = output.splitlines() or [""]
    if status == CANNOT_RUN:
        reasons = [line.removeprefix("skipped: ") for line in lines if line.startswith("skipped: ")] or lines[-2:]
        return Tally(skipped=1, notes=[f"- skipped {name}: {' '.join(reasons)}"])
    count = COUNT.fullmatch(lines[-1])
    tally = Tally(int(count[1]), int(count[2]), int(count[3] or 0)) if count else Tally(passed=int(status == 0))
    if status != 0 or tally.failed or not (tally.passed or tally.skipped):
        tally.failed = max(tally.failed, 1)
        tally.failures += [" ".join(failure.split()) for failure in FAILURE.findall(output)] or [name]
        tally.notes.append("\n".join([f"✘ {name} exited with status {status}", *lines[-40:]]))
    elif tally.skipped:
        tally.notes += [f"- {name}: {line}" for line in lines[:-1] if "skipped" in line]
    return tally


def run_swift(story: Story, verbose: bool) -> tuple[Tally, str]:
    with tempfile.TemporaryDirectory() as folder:
        counts = str(Path(folder, story.name.replace("/", ".")))
        runner = [*PYTHON, str(HERE / "run-tests.py"), "--tally", counts, *["--verbose"] * verbose]
        _, output = execute([*runner, *story.command])
        return Tally.load(counts), output


def run(story: Story, verbose: bool) -> Tally:
    began = time.monotonic()
    if story.is_swift:
        tally, output = run_swift(story, verbose)
    elif "QULOUD_SANITIZER" in os.environ and not SANITIZED.match(story.name):
        tally, output = judge(story.name, CANNOT_RUN, "it does not run under a sanitizer"), ""
    else:
        status, output = execute(story.command)
        tally = judge(story.name, status, output)
    if tally.passed or tally.failed or tally.skipped:
        mark = "✘" if tally.failed else "✔" if tally.passed else "-"
        details = f"\n{output}" if verbose or tally.failed else ""
        print(f"{mark} {story.name}  {time.monotonic() - began:.1f} s{details}", flush=True)
    return tally


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog="Also --filter PATTERN and --skip PATTERN.")
    parser.add_argument("--bundle", required=True, help="the test bundle with the end-to-end suites")
    parser.add_argument("--tally", required=True, help="the file that receives the counts")
    parser.add_argument("--verbose", action="store_true")
    options, selection = parser.parse_known_args()
    stories = [story for story in python_stories() if is_selected(story.name, selection)]
    stories += swift_stories(options.bundle, selection)
    stories.sort(key=lambda story: not SLOW.match(story.name))
    total = Tally()
    with ThreadPoolExecutor(int(os.environ["QULOUD_TEST_JOBS"])) as pool:
        for tally in pool.map(lambda story: run(story, options.verbose), stories):
            total.add(tally)
    total.save(options.tally)


if __name__ == "__main__":
    main()
