"""Checks that each planted bug is caught by the check that its patch names. Started by scripts/planted-bugs."""

import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from variant import Build, NotBuiltError

ROOT = Path(__file__).resolve().parents[2]
BUNDLE, SIMULATOR = "quloudPackageTests.xctest", "quloud-simulate"
# A bug that makes a test wait for ever is not caught for the reason that its patch names.
TIME_LIMIT = 900
# For all checks together, without a bug.
BASELINE_TIME_LIMIT = 3600


@dataclass(frozen=True)
class Bug:
    patch: Path
    script: str
    arguments: list[str]
    expected: str

    @staticmethod
    def read(patch: Path) -> "Bug":
        header = dict(re.findall(r"^(Check|Expect): (.*)$", patch.read_text(), re.MULTILINE))
        script, *arguments = shlex.split(header["Check"])
        return Bug(patch, script, [word for word in arguments if word != "--debug"], header["Expect"])

    @property
    def is_simulated(self) -> bool:
        return self.script == "scripts/simulate"

    @property
    def has_fixed_cases(self) -> bool:
        """Whether the arguments say all that runs, so that there is no seed to search for."""
        return any(mode in self.arguments for mode in ("--destinations", "--sources", "--quiet"))

    @property
    def search(self) -> list[str]:
        """The simulator's arguments that stop it at the first seed with the bug."""
        if "--members" in self.arguments or self.has_fixed_cases:
            return self.arguments
        return [*self.arguments, "--jobs", "1", "--until", self.expected]

    def replay(self, output: str) -> list[str] | None:
        """The simulator's arguments that run again what has failed in this output."""
        if self.has_fixed_cases:
            return self.arguments
        found = re.search(rf"seed (\d+)\W+{self.expected}", output)
        if not found:
            return None
        seed = found[1]
        if "--members" in self.arguments:
            return ["--members", "1", seed]
        mode = ["--green"] if "--green" in self.arguments else []
        return [*mode, "--seed", seed]


def execute(command: list[str], seconds: int = TIME_LIMIT) -> tuple[int, str]:
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        status = subprocess.run(["timeout", str(seconds), *command], stdin=subprocess.DEVNULL, stdout=output,
                                stderr=subprocess.STDOUT, cwd=ROOT, check=False).returncode
        output.seek(0)
        return status, output.read()


def test(folder: Path, names: list[str], seconds: int = TIME_LIMIT) -> tuple[int, str]:
    filters = [word for name in names for word in ("--filter", name)]
    runner = str(ROOT / "scripts/lib/run-tests.py")
    return execute([sys.executable, runner, str(folder / BUNDLE), "--testing-library", "swift-testing", *filters], seconds)


def plant(bug: Bug, build: Build) -> tuple[bool, str]:
    """Whether the bug is caught, and how."""
    with tempfile.TemporaryDirectory(dir=ROOT / ".build") as name:
        folder = Path(name)
        try:
            build.make(bug.patch, [SIMULATOR] if bug.is_simulated else [BUNDLE, "quloud", SIMULATOR], folder)
        except NotBuiltError as error:
            return False, f"does not build: {error}"
        if bug.is_simulated:
            status, output = execute([str(folder / SIMULATOR), *bug.search])
        else:
            status, output = test(folder, bug.arguments)
    line = next((line.strip() for line in output.splitlines() if re.search(bug.expected, line)), "")
    if status == 0 or not line:
        return False, f"exit status {status}, and no “{bug.expected}”"
    if not bug.is_simulated:
        return True, line
    replay = bug.replay(output)
    if not replay or execute([str(build.folder / SIMULATOR), *replay])[0] != 0:
        return False, f"the seed does not pass without the bug: {line}"
    return True, line


def main() -> int:
    patches = sorted((ROOT / "Tests/PlantedBugs").glob("*.patch"))
    bugs = [Bug.read(patch) for patch in patches if any(name in patch.stem for name in sys.argv[2:] or [""])]
    if not bugs:
        print("error: no planted bug has that name; scripts/planted-bugs --list shows them", file=sys.stderr)
        return 2
    build = Build(Path(sys.argv[1]))
    names = sorted({name for bug in bugs if not bug.is_simulated for name in bug.arguments})
    if names:
        status, output = test(build.folder, names, BASELINE_TIME_LIMIT)
        print("Without a planted bug:", output if status else output.splitlines()[-1], flush=True)
        if status != 0:
            return 1
    missed = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for bug, (is_caught, how) in zip(bugs, pool.map(lambda bug: plant(bug, build), bugs), strict=True):
            missed += not is_caught
            print(f"  {'caught' if is_caught else 'MISSED'}: {bug.patch.stem:38} {how[:100] if is_caught else how}", flush=True)
    print(f"{len(bugs) - missed} caught, {missed} missed")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
