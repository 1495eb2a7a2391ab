"""The cache of builds and tools, with a tiny Swift package: a second clone reuses it, and a stale one changes nothing."""

import os
import shutil
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path

LIBRARY = Path(__file__).resolve().parents[2] / "scripts/lib"
FILES = {
    "Package.swift": """// swift-tools-version: 6.0
import PackageDescription
let package = Package(name: "tiny", targets: [
    .systemLibrary(name: "CNumber"), .target(name: "CAsset", cSettings: [.unsafeFlags(["-std=gnu23"])]),
    .executableTarget(name: "tiny", dependencies: ["CNumber", "CAsset"])])
""",
    "Sources/CNumber/module.modulemap": 'module CNumber [system] { header "number.h" }\n',
    "Sources/CNumber/number.h": "#define NUMBER 1\n",
    "Sources/asset.txt": "a",
    "Sources/CAsset/include/asset.h": "int asset(void);\n",
    "Sources/CAsset/asset.c": 'int asset(void) { return\n#embed "../asset.txt"\n; }\n',
    "Sources/tiny/main.swift": "import CAsset\nimport CNumber\nprint(NUMBER, word, asset())\n",
    "Sources/tiny/Word.swift": 'let word = "one"\n',
}


class Bench:
    def __init__(self, folder):
        self.folder, self.first, self.second = folder, folder / "first", folder / "second"
        for name, text in FILES.items():
            (self.first / name).parent.mkdir(parents=True, exist_ok=True)
            (self.first / name).write_text(text)
        shutil.copytree(self.first, self.second, copy_function=shutil.copy)

    def build(self, clone, setting="", cache="cache", **variables):
        return subprocess.run(
            [sys.executable, "-B", LIBRARY / "build_cache.py", clone, self.folder / cache, clone / "out",
             "--program", "tiny", "--setting", setting],
            env=os.environ | variables, capture_output=True, text=True, check=False)

    def says(self, clone):
        return subprocess.run([clone / "out/tiny"], capture_output=True, text=True, check=True).stdout.strip()

    def result(self, clone, setting=""):
        done = self.build(clone, setting)
        assert done.returncode == 0, done.stdout + done.stderr
        return self.says(clone)

    def compiled_at(self):
        return next(self.folder.glob("cache/build/*/debug/tiny.build/Word.swift.o")).stat().st_mtime_ns

    def starts_anew(self, **variables):
        """Whether a build of the second clone finds no objects. A stand-in for Swift tells, and compiles nothing."""
        swift = self.folder / "bin/swift"
        swift.parent.mkdir(exist_ok=True)
        swift.write_text('#!/bin/sh\n[ -d "$5" ] || echo anew\nmkdir -p "$5"\nexit 1\n')
        swift.chmod(0o755)
        done = self.build(self.second, cache="stand-in", PATH=f"{swift.parent}:{os.environ['PATH']}", **variables)
        return "anew" in done.stderr

    def tool(self, key, command):
        script = f'. {LIBRARY}/setup.sh; fill() {{ {command}; }}; folder=$(cached tool {key} fill) && cat "$folder"/*'
        environment = os.environ | {"QULOUD_CACHE": str(self.folder / "tools")}
        return subprocess.run(["bash", "-c", script], env=environment, capture_output=True, text=True, check=False)


def edit_unseen(path, old, new):
    """Keeps the size and the times."""
    before = path.stat()
    path.write_text(path.read_text().replace(old, new))
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


def a_second_clone_compiles_nothing(bench):
    assert bench.result(bench.first) == "1 one 97"
    before = bench.compiled_at()
    assert bench.result(bench.second) == "1 one 97"
    assert bench.compiled_at() == before


def an_edit_counts_by_its_content_and_only_for_its_clone(bench):
    edit_unseen(bench.second / "Sources/tiny/Word.swift", "one", "two")
    assert bench.result(bench.second) == "1 two 97"
    assert bench.says(bench.first) == "1 one 97"


def a_removed_file_is_missed_and_the_error_names_the_clone(bench):
    (bench.second / "Sources/tiny/Word.swift").unlink()
    done = bench.build(bench.second)
    assert done.returncode == 1 and f"{bench.second}/Sources/tiny/main.swift" in done.stderr, done.stderr


def a_changed_asset_is_embedded(bench):
    assert bench.result(bench.first) == "1 one 97"
    edit_unseen(bench.first / "Sources/asset.txt", "a", "b")
    assert bench.result(bench.first) == "1 one 98"


def a_changed_header_is_compiled(bench):
    edit_unseen(bench.first / "Sources/CNumber/number.h", "1", "2")
    assert bench.result(bench.first) == "2 one 98"


def another_toolchain_compiles_everything(bench):
    before = bench.compiled_at()
    assert bench.result(bench.first, "another compiler") == "2 one 98"
    assert bench.compiled_at() != before


def a_removed_target_cannot_be_imported(bench):
    manifest = bench.first / "Package.swift"
    manifest.write_text(FILES["Package.swift"].replace('"CAsset"])', '"CAsset", "Old"]), .target(name: "Old")'))
    (bench.first / "Sources/Old").mkdir()
    (bench.first / "Sources/Old/Old.swift").touch()
    (bench.first / "Sources/tiny/Leftover.swift").write_text("import Old\n")
    assert bench.result(bench.first, "another compiler") == "2 one 98"
    manifest.write_text(FILES["Package.swift"])
    shutil.rmtree(bench.first / "Sources/Old")
    done = bench.build(bench.first, "another compiler")
    assert done.returncode == 1 and "no such module 'Old'" in done.stderr, done.stderr


def a_new_header_compiles_everything(bench):
    assert bench.starts_anew()
    assert not bench.starts_anew()
    (bench.second / "Sources/CAsset/include/limits.h").touch()
    assert bench.starts_anew()


def another_search_path_compiles_everything(bench):
    for name in "C_INCLUDE_PATH", "CPLUS_INCLUDE_PATH", "PKG_CONFIG_LIBDIR":
        assert bench.starts_anew(**{name: "/one"}), name
        assert not bench.starts_anew(**{name: "/one"}), name
        assert bench.starts_anew(**{name: "/two"}), name


def a_cache_that_cannot_be_written_is_explained(bench):
    (bench.folder / "file").touch()
    done = bench.build(bench.first, cache="file/cache")
    assert done.returncode == 1 and "QULOUD_CACHE" in done.stderr and "Traceback" not in done.stderr, done.stderr


def a_tool_is_installed_once_for_each_key_and_never_used_half_done(bench):
    assert bench.tool("1", 'echo half >"$1/a"; false').returncode != 0
    assert bench.tool("1", 'echo whole >"$1/b"').stdout == "whole\n"
    assert bench.tool("1", "false").stdout == "whole\n"
    assert bench.tool("2", 'echo newer >"$1/b"').stdout == "newer\n"


# Each goes on from the state that the one before left.
TESTS = [
    a_second_clone_compiles_nothing, an_edit_counts_by_its_content_and_only_for_its_clone,
    a_removed_file_is_missed_and_the_error_names_the_clone, a_changed_asset_is_embedded, a_changed_header_is_compiled,
    another_toolchain_compiles_everything, a_removed_target_cannot_be_imported, a_new_header_compiles_everything,
    another_search_path_compiles_everything, a_cache_that_cannot_be_written_is_explained,
    a_tool_is_installed_once_for_each_key_and_never_used_half_done,
]


def main():
    failed = 0
    with tempfile.TemporaryDirectory() as folder:
        bench = Bench(Path(folder).resolve())
        for test in TESTS:
            try:
                test(bench)
            except AssertionError:
                failed += 1
                print(f"FAILED: {test.__name__}\n{traceback.format_exc()}".replace("\n", "\n    "))
    print(f"{len(TESTS) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
