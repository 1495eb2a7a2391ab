"""Builds the programs of a debug build with a patch applied, in seconds and without touching the tree.

Only the patched files are compiled again, with the commands that SwiftPM recorded, and linked in place of their objects.
That is sound as long as a patch changes nothing but function bodies, which the exported symbols have to confirm.
"""

import json
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

# They concern the build as a whole, or write beside it.
DROPPED_FLAGS = {"-incremental", "-enable-batch-mode", "-serialize-diagnostics", "-parseable-output", "-emit-objc-header",
                 "-warnings-as-errors"}
DROPPED_OPTIONS = {"-index-store-path", "-emit-objc-header-path", "-filelist", "-supplementary-output-file-map", "-o"}


class NotBuiltError(Exception):
    """The variant cannot be made."""


def run(command: list[str], **options: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, cwd=options.get("cwd"))
    if done.returncode != 0:
        raise NotBuiltError((done.stderr + done.stdout)[-2000:])
    return done.stdout


def without_outputs(arguments: list[str]) -> Iterator[str]:
    words = iter(arguments)
    for word in words:
        if word in DROPPED_OPTIONS:
            next(words)
        elif word not in DROPPED_FLAGS:
            yield word


def exported(object_file: Path) -> set[str]:
    """Without weak symbols, which a body brings in as it needs them."""
    rows = (line.split(maxsplit=2) for line in run(["nm", "--defined-only", "--extern-only", str(object_file)]).splitlines())
    return {name for _, kind, name in rows if kind not in "VW"}


class Build:
    """A finished debug build with tests, in its folder of the cache."""

    def __init__(self, cached: Path) -> None:
        self.root, self.folder = cached / "tree", (cached / "build/debug").resolve()
        self.modules = json.loads((self.folder / "description.json").read_text())["swiftCommands"].values()
        plan = (cached / "build/debug.yaml").read_text()
        commands = (json.loads(line) for line in re.findall(r'^ +args: (\[.*"-emit-executable".*\])$', plan, re.MULTILINE))
        self.links = {Path(command[command.index("-o") + 1]).name: command for command in commands}

    def make(self, patch: Path, programs: list[str], folder: Path) -> None:
        """Puts the patched programs into `folder`."""
        names = re.findall(r"^\+\+\+ b/(\S+)", patch.read_text(), re.MULTILINE)
        for name in names:
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(self.root / name, folder / name)
        run(["patch", "--strip=1", "--silent", "--forward", "--input", str(patch)], cwd=str(folder))
        objects = dict(self.compile(self.root / name, folder / name) for name in names)
        for program in programs:
            self.link(program, objects, folder)

    def compile(self, source: Path, patched: Path) -> tuple[str, str]:
        """Returns the object that the build has, and the one that replaces it."""
        module = next((module for module in self.modules if str(source) in module["sources"]), None)
        if module is None:
            raise NotBuiltError(f"{source} is not a Swift source of the package")
        sources: list[str] = module["sources"]
        driver = [module["executable"], "-###", "-wmo", "-c", "-module-name", module["moduleName"],
                  "-I", module["importPath"], *without_outputs(module["otherArguments"]), *sources]
        frontend = [word for word in without_outputs(shlex.split(run(driver).splitlines()[0])) if word not in sources]
        inputs = [word for name in sources for word in (["-primary-file", str(patched)] if name == str(source) else [name])]
        old, new = Path(module["objects"][sources.index(str(source))]), patched.with_suffix(".o")
        run([*frontend, *inputs, "-o", str(new)])
        if exported(old) != exported(new):
            raise NotBuiltError("it changes declarations; a planted bug may change only the bodies of functions")
        return str(old), str(new)

    def link(self, program: str, objects: dict[str, str], folder: Path) -> None:
        command = [*self.links[program], "-use-ld=lld"]
        command[command.index("-o") + 1] = str(folder / program)
        place = next(index for index, word in enumerate(command) if word.startswith("@"))
        first, *rest = (objects.get(file, file) for file in shlex.split(Path(command[place][1:]).read_text()))
        # The driver writes its list of libraries beside the first object, where links that run at once would share it.
        alias = folder / f"{program}.first.o"
        alias.symlink_to(first)
        (folder / "objects").write_text("\n".join(map(shlex.quote, [str(alias), *rest])))
        command[place] = f"@{folder / 'objects'}"
        run(command)
