"""Shows how far a `swift build` is. SwiftPM's own counter says little, because it adds steps as it discovers them."""

import json
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

SECONDS_PER_LOG_LINE = 30


def needed_modules(plan: dict[str, Any], products: list[str] | None) -> list[dict[str, Any]]:
    """From SwiftPM's build description. Without products, all modules are needed."""
    modules = {module["moduleOutputPath"]: module for module in plan["swiftCommands"].values()}
    names = {name.replace("-", "_") for name in products or []}
    waiting = [path for path, module in modules.items() if not products or module["moduleName"] in names]
    needed = set()
    while waiting:
        path = waiting.pop()
        if path in modules and path not in needed:
            needed.add(path)
            waiting += [entry["name"] for entry in modules[path]["inputs"]]
    return [modules[path] for path in needed]


def compiling(scratch: Path) -> list[str]:
    """The modules on which a compiler works now."""
    names = set()
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError, ValueError):
            words = path.read_bytes().decode(errors="replace").split("\0")
            if words[0].endswith("swiftc") and any(word.startswith(f"{scratch}/") for word in words):
                names.add(words[words.index("-module-name") + 1].removeprefix("Quloud"))
    return sorted(names)


class Progress:
    """A terminal gets one line that changes, and a log gets a line now and then."""

    def __init__(self, name: str, scratch: Path, products: list[str] | None) -> None:
        self.title, self.scratch, self.products = f"Building ({name}):", scratch, products
        self.began = self.shown = time.monotonic()
        self.is_first_build = not scratch.exists()
        # Each object file, with the size of its source.
        self.sizes: dict[Path, int] = {}

    def follow(self, process: subprocess.Popen[bytes]) -> None:
        is_terminal = sys.stdout.isatty()
        while True:
            with suppress(subprocess.TimeoutExpired):
                process.wait(2)
                return
            if is_terminal:
                print(f"\r{self.line()[:79]}\x1b[K", end="", flush=True)
            elif time.monotonic() - self.shown >= SECONDS_PER_LOG_LINE:
                self.shown = time.monotonic()
                print(self.line(), flush=True)

    def end(self, result: str) -> None:
        erase = "\r\x1b[K" if sys.stdout.isatty() else ""
        print(f"{erase}{self.title} {result} {self.elapsed()}", flush=True)

    def elapsed(self) -> str:
        minutes, seconds = divmod(int(time.monotonic() - self.began), 60)
        return f"{minutes} min {seconds} s" if minutes else f"{seconds} s"

    def line(self) -> str:
        parts = [self.elapsed()]
        # In a later build, nobody knows in advance how much has to be compiled again.
        if self.is_first_build and (share := self.share()) is not None:
            parts.append(f"{int(100 * share)} % compiled")
        if names := compiling(self.scratch):
            parts.append(f"now {' and '.join(names)}")
        return f"{self.title} {', '.join(parts)}"

    def share(self) -> float | None:
        """Of the Swift sources, by size, without generated ones. None until SwiftPM has written its plan."""
        if not self.sizes:
            with suppress(OSError, ValueError, StopIteration):
                plan = json.loads(next(self.scratch.glob("*/*/description.json")).read_text())
                self.sizes = {Path(product): Path(source).stat().st_size
                              for module in needed_modules(plan, self.products)
                              for source, product in zip(module["sources"], module["objects"])
                              if not source.startswith(f"{self.scratch}/")}
        total = sum(self.sizes.values())
        return sum(size for path, size in self.sizes.items() if path.exists()) / total if total else None
