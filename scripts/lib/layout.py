"""The layout of the sources: what each target may import, and which of its folders may use which."""

import re
from collections.abc import Iterator
from functools import cache
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise
from pathlib import Path
from typing import Any

Finding = tuple[str, int, str]


def modules(names: str) -> set[str]:
    return {f"Quloud{name}" for name in names.split()}


STANDARD = {"Glibc", "Dispatch", "Synchronization", "FoundationEssentials"}
PURE = modules("Crypto Zstd Erasure") | {"Synchronization"}
STORAGE = modules("Core Runtime Membership Owner Holder Services")
EXTENSIONS = modules("Databases Delegation EventLogs Jobs Objects Rooms Search Sharing")
ADAPTERS = modules("NATS SQLite Files HTTP Discovery Migration TLS Network S3")
ADAPTER = STANDARD | modules("Core Crypto Runtime System")
EXTENSION = PURE | STORAGE | modules("System") | {"FoundationEssentials"}
VIEW = STANDARD | STORAGE | EXTENSIONS | modules("System")
DAEMON = VIEW | ADAPTERS | modules("BFV Crypto Links Stores Worker")
DAEMON |= modules("Configuration Control Notifications Page Presentation Reachability")
SERVICE = modules("Core Crypto System") | {"FoundationEssentials", "Synchronization"}

IMPORTS = {
    "Sources/Libraries/Crypto": {"CSodium", "CCrypto", "CKernels", "Glibc", "Synchronization"},
    "Sources/Libraries/Zstd": {"CZstd", "Glibc", "Synchronization"},
    "Sources/Libraries/Erasure": {"CISAL"},
    "Sources/Libraries/System": STANDARD | {"CSystem"},
    "Sources/Storage/Core": PURE,
    "Sources/Storage/Runtime": SERVICE,
    "Sources/Storage/Membership": SERVICE | modules("Runtime"),
    "Sources/Storage/Owner": PURE | modules("Core Runtime"),
    "Sources/Storage/Holder": PURE | modules("Core Runtime"),
    "Sources/Storage/Links": PURE | modules("Core Runtime"),
    "Sources/Storage/Services": modules("Core Crypto Runtime Membership Owner Holder System")
    | {"FoundationEssentials", "Synchronization"},
    "Sources/Extensions/BFV": ADAPTER | modules("Rooms"),
    "Sources/Extensions/Databases": EXTENSION,
    "Sources/Extensions/Delegation": EXTENSION,
    "Sources/Extensions/EventLogs": EXTENSION,
    "Sources/Extensions/Jobs": EXTENSION | modules("EventLogs Search Sharing"),
    "Sources/Extensions/Objects": EXTENSION,
    "Sources/Extensions/Rooms": EXTENSION | modules("EventLogs Sharing"),
    "Sources/Extensions/Search": EXTENSION | {"Glibc"},
    "Sources/Extensions/Sharing": EXTENSION,
    "Sources/Extensions/Stores": ADAPTER | EXTENSIONS | modules("SQLite Files"),
    "Sources/Extensions/Worker": ADAPTER | modules("Jobs Search Files HTTP"),
    "Sources/Adapters/NATS": ADAPTER | {"CNATS"},
    "Sources/Adapters/TLS": ADAPTER | {"CSSL"},
    "Sources/Adapters/Network": ADAPTER | {"CMiniUPnP"},
    "Sources/Adapters/S3": ADAPTER | {"CCurl", "CExpat"},
    "Sources/Adapters/SQLite": ADAPTER | {"CSQLite"},
    "Sources/Adapters/Files": ADAPTER,
    "Sources/Adapters/Migration": ADAPTER,
    "Sources/Adapters/HTTP": modules("System") | {"CCurl", "Synchronization"},
    "Sources/Adapters/Discovery": STANDARD | modules("Runtime") | {"CAvahi"},
    "Sources/Adapters/Mount": STANDARD | modules("System") | {"CFuse"},
    "Sources/App/Presentation": VIEW | {"CQREncode"},
    "Sources/App/Archive": VIEW | {"CArchive"},
    "Sources/App/Browsing": VIEW | modules("Presentation Mount"),
    "Sources/App/Page": VIEW | modules("Crypto Presentation Archive") | {"CMicroHTTPD", "CPageAssets"},
    "Sources/App/Configuration": VIEW | modules("Crypto Files S3") | {"CTOML"},
    "Sources/App/Control": VIEW,
    "Sources/App/Notifications": VIEW | modules("Configuration Crypto Files HTTP Presentation"),
    "Sources/App/Reachability": VIEW | modules("Configuration Crypto Discovery Network"),
    "Sources/App/Daemon": DAEMON,
    "Sources/App/CLI": VIEW | modules("Presentation Archive Browsing Configuration Control Daemon Mount") | {"CBuild"},
    "Tests/Support/TestKit": ADAPTER | EXTENSIONS | {"CFaultDisk", "CJobHooks", "CSeeded"},
    "Tests/Support/Traits": modules("TestKit") | {"Glibc", "Testing"},
    "Tests/Support/Fixtures": modules("Core Crypto TestKit") | {"Glibc", "Synchronization"},
    "Tests/Support/ForeignBytes": DAEMON | modules("Zstd Daemon"),
    "Tests/Support/Simulation": DAEMON | modules("Daemon TestKit") | {"CSodium", "CSQLite", "CJobHooks"},
    "Tests/Programs/bench": ADAPTER | modules("Owner Holder SQLite Files Erasure Sharing Rooms BFV"),
    "Tests/Programs/fuzz": modules("ForeignBytes") | {"Glibc"},
    "Tests/Programs/simulate": STANDARD | modules("Simulation System TestKit"),
}

# Each folder names the one before it, and may use that one and all that it may use.
FOLDERS = {
    "Sources/Storage/Core": {"Basics": None, "Formats": "Basics", "Ports": "Formats", "Membership": "Ports"},
    "Sources/Storage/Owner": {
        "Destinations": None, "Context": "Destinations", "Transfer": "Context", "Manifests": "Transfer",
        "History": "Manifests", "Restore": "History", "Audit": "History", "Repair": "Audit", "Backup": "Repair",
    },
}

IMPORT = re.compile(
    r"^\s*(?:@[\w()]+\s+)*(?:(?:package|public|internal|private|fileprivate)\s+)?import\s+"
    r"(?:(?:struct|class|enum|protocol|typealias|func|var|let)\s+)?(\w+)")
# The indentation, the modifiers, the name, and the first generic parameter.
DECLARATION = re.compile(r"^( *)((?:[\w@]+ )*)(?:struct|class|enum|protocol|actor|typealias) (\w+)(?:<(\w+))?")
TYPE_NAME = re.compile(r"(?<![\w.])[A-Z]\w*")


def target_of(path: str) -> str:
    return str(Path(*Path(path).parts[:3]))


def import_findings(sources: dict[str, list[str]]) -> Iterator[Finding]:
    """`sources` has the lines of each file, without comments and string literals."""
    for path, code in sources.items():
        target = target_of(path)
        if target not in IMPORTS:
            yield path, 1, f"{target} has no import rule: add it to scripts/lib/layout.py"
            continue
        for number, line in enumerate(code, 1):
            name = found[1] if (found := IMPORT.match(line)) else None
            if name == "Foundation":
                yield path, number, "import Foundation costs 40 MB: use FoundationEssentials or Glibc"
            elif name and name not in IMPORTS[target]:
                yield path, number, f"{target} must not import {name} (allowed: {', '.join(sorted(IMPORTS[target]))})"


def dependency_findings(targets: list[dict[str, Any]]) -> Iterator[Finding]:
    """An undeclared import compiles if an earlier build left the module behind, and fails with an empty cache."""
    direct = {target["name"]: {entry["byName"][0] for entry in target["dependencies"]} for target in targets}

    @cache
    def reach(name: str) -> frozenset[str]:
        return frozenset(direct[name]).union(*map(reach, direct[name]))

    for target in targets:
        for path in sorted(Path(target.get("path") or f"Tests/{target['name']}").rglob("*.swift")):
            for number, line in enumerate(path.read_text().splitlines(), 1):
                name = found[1] if (found := IMPORT.match(line)) else ""
                if (name in direct or name.startswith("Quloud")) and name not in reach(target["name"]):
                    yield str(path), number, f"{target['name']} does not depend on {name} in Package.swift"


def untargeted(paths: list[str], targets: list[dict[str, Any]]) -> list[str]:
    """The files that lie in no target's folder, or that their target excludes. SwiftPM passes over them in silence."""
    def contains(target: dict[str, Any], path: Path) -> bool:
        folder = Path(target.get("path") or f"Tests/{target['name']}")
        is_excluded = any(path.is_relative_to(folder / name) for name in target["exclude"])
        return path.is_relative_to(folder) and not is_excluded

    return [path for path in paths if not any(contains(target, Path(path)) for target in targets)]


def usable(folder: str | None, order: dict[str, str | None]) -> set[str]:
    return set() if folder is None else {folder} | usable(order[folder], order)


def folder_of(path: str) -> str:
    """A target's own files count as the folder "."."""
    parts = Path(path).parts
    return parts[3] if len(parts) > 4 else "."


def uses(sources: dict[str, list[str]]) -> Iterator[tuple[str, int, str, str]]:
    """Each place where a target's file names a top-level type of another folder, with the type and that folder.

    It goes by names, so it misses a member that another folder adds in an extension.
    """
    declared = {path: [found for line in code if (found := DECLARATION.match(line))] for path, code in sources.items()}
    homes = {found[3]: folder_of(path) for path in sources for found in declared[path]
             if not found[1] and "private" not in found[2]}
    for path, code in sources.items():
        own = {name for found in declared[path] for name in found.groups("")[2:]}
        for number, line in enumerate(code, 1):
            for name in sorted(set(TYPE_NAME.findall(line)) - own):
                if homes.get(name, folder_of(path)) != folder_of(path):
                    yield path, number, name, homes[name]


def order_findings(target: str, sources: dict[str, list[str]]) -> Iterator[Finding]:
    order = FOLDERS[target]
    for path in sources:
        if folder_of(path) not in order and path != f"{target}/Overview.swift":
            yield path, 1, f"files of {target} belong in one of {', '.join(order)}"
    for path, number, name, home in uses(sources):
        folder = folder_of(path)
        if folder in order and home not in usable(folder, order):
            yield path, number, f"{folder} must not use {name}, which is in {home}"


def cycle_findings(sources: dict[str, list[str]]) -> Iterator[Finding]:
    """One use for each step of a cycle."""
    graph: dict[str, dict[str, tuple[str, int, str]]] = {}
    for path, number, name, home in uses(sources):
        graph.setdefault(folder_of(path), {}).setdefault(home, (path, number, name))
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        cycle = error.args[1][::-1]
        for folder, home in pairwise(cycle):
            path, number, name = graph[folder][home]
            yield path, number, f"{name} is in {home}, and the folders form a cycle: {' > '.join(cycle)}"


def folder_findings(sources: dict[str, list[str]]) -> Iterator[Finding]:
    for target in sorted({target_of(path) for path in sources}):
        own = {path: code for path, code in sources.items() if target_of(path) == target}
        yield from order_findings(target, own) if target in FOLDERS else cycle_findings(own)
