"""Checks what the compiler does not: who may import what, constructs that are not used, flags, ports without defaults,
links between documents, the tests of promises; warns of files and functions that grow long.

Prints path:line: message for each finding. Exit status 1 when there is any but warnings. Runs in the package's folder.
"""

import json
import os
import re
import subprocess
import sys

import layout
import promises

BANNED = [
    (r"\btry!", "try! ends the process: throw the error on"),
    (r"\bas!", "as! ends the process: use as? and handle nil"),
    (r"\bfatalError\(", "fatalError ends the process: throw, or state a precondition of the caller"),
    (r"\bunsafelyUnwrapped\b", "unsafelyUnwrapped hides nil: unwrap it"),
    (r"\bTask\.detached\b", "a detached task has no owner: use a task group, or a task that somebody ends"),
    (r"put\(UInt\d+\(clamping: [\w.]*\.count\)", "a clamped count cannot be read back: use put(_:as:)"),
]
PRINTED_COMMAND = re.compile(r"(?:`|\"|sudo )quloud (?!than |on |does |cannot |blobs )[a-z][^`]*")
# Ids, numbers, the program's own words, and what has been quoted already.
SHELL_SAFE = re.compile(r"[\w.$]*\.(short|id|code|prefix|map)|\$0|node|code|port|fewestReplicas|action|command|home|flag|options|argument")
UNSAFE = re.compile(r"@unchecked\s+Sendable|\bnonisolated\(unsafe\)")
LINK = re.compile(r"\[[^\]]*\]\(<?([^)\s>]+)>?(?:\s+\"[^\"]*\")?\)")

# Longer than this, a file or a function probably has two ideas in it.
LONG_FILE, LONG_FUNCTION = 400, 60
TIME_LIMIT_MIN = 10

EXTENSION_PORTS = {"DeedStore.swift", "LogSpool.swift", "TextIndex.swift"}
SOURCES = ("Sources", "Tests/Support", "Tests/Programs")

SAFE_STORES = "-dse-memoryssa-otherbb-cost=1000000"

findings = []
warnings = []


def find(path, line, message):
    findings.append(f"{path}:{line}: {message}")


def files(folder, ending):
    for directory, folders, names in os.walk(folder):
        folders[:] = sorted(name for name in folders if not name.startswith("."))
        for name in sorted(names):
            if name.endswith(ending):
                yield os.path.join(directory, name)


def swift_sources():
    return [path for folder in SOURCES for path in files(folder, ".swift")]


def lines(path):
    with open(path, encoding="utf-8") as file:
        return file.read().splitlines()


def code_only(text):
    """The lines with comments and the insides of string literals blanked, so that words in them do not count."""
    result, in_text, in_block = [], False, False
    for line in text:
        kept, index, in_string = [], 0, False
        while index < len(line):
            rest = line[index:]
            if in_block:
                in_block = not rest.startswith("*/")
                index += 1 if in_block else 2
            elif rest.startswith('"""'):
                in_text, index = not in_text, index + 3
            elif in_text:
                index += 1
            elif in_string:
                index += 2 if rest[0] == "\\" else 1
                in_string = rest[0] != '"'
            elif rest.startswith("//"):
                break
            elif rest.startswith("/*"):
                in_block, index = True, index + 2
            else:
                in_string = rest[0] == '"'
                kept.append(rest[0])
                index += 1
        result.append("".join(kept))
    return result


def check_commands(path: str, text: list[str]) -> None:
    """A command that is printed gets pasted into a shell."""
    for number, line in enumerate(text, 1):
        for command in PRINTED_COMMAND.findall(line):
            outer = re.sub(r"\\\((Wording\.argument|shortID)\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)\)", "", command)
            for value in re.findall(r"\\\(([^()]*)", outer):
                if not SHELL_SAFE.fullmatch(value):
                    find(path, number, f"a printed command takes '{value}' as it is: use Wording.argument")


def check_constructs(path, text, code):
    for number, line in enumerate(code, 1):
        for pattern, message in BANNED:
            if re.search(pattern, line):
                find(path, number, message)
        nearby = text[max(0, number - 5):number + 25]
        if UNSAFE.search(line) and not any("SAFETY:" in other for other in nearby):
            find(path, number, "no compiler checks this: say in a '// SAFETY:' comment beside it why it is safe")


def labels(rest):
    """The names of a function's parameters, from what follows its name: `<T>(_ node: NodeID, at: Int) …` gives `_`, `at`."""
    found, depth, start = [], 0, rest.find("(")
    if start < 0 or re.match(r"\s*:", rest):
        return ()
    for index in range(start, len(rest)):
        if rest[index] in "([":
            depth += 1
        elif rest[index] in ")]":
            depth -= 1
        if depth == 1 and rest[index] in "(,":
            found += re.findall(r"^\s*(\w+)", rest[index + 1:])
        if depth == 0:
            break
    return tuple(found)


def check_ports():
    """A port has no defaults: an adapter that forgets a requirement would compile, and do something else in silence."""
    requirements, extensions = {}, []
    for path in swift_sources():
        is_port = path.startswith(os.path.join("Sources", "Storage", "Core", "Ports")) or os.path.basename(path) in EXTENSION_PORTS
        scope, code = None, code_only(lines(path))
        for number, line in enumerate(code, 1):
            opening = re.match(r"(?:package |public |private |fileprivate )*(protocol|extension)\s+(\w+)", line)
            if opening:
                scope = opening.groups()
            elif line.startswith("}"):
                scope = None
            member = re.match(r"    (?:package |public |mutating |static )*(?:func|var)\s+(\w+)", line)
            if not scope or not member:
                continue
            signature = (scope[1], member.group(1), labels(" ".join(code[number - 1:number + 12])[member.end():]))
            if scope[0] == "extension":
                extensions.append((path, number, signature))
            elif is_port:
                requirements[signature] = path
    for path, number, signature in extensions:
        if signature in requirements:
            find(path, number, f"{signature[0]} is a port: each adapter implements {signature[1]} itself, there is no default")


def warn_of_length(path, code):
    if len(code) > LONG_FILE:
        warnings.append(f"{path}:1: warning: {len(code)} lines; more than {LONG_FILE} are hard to follow")
    start = indent = None
    for number, line in enumerate(code, 1):
        opening = re.match(r"(\s*)(?:[\w@()]+ )*(?:func\b|init\b.*\{$)", line)
        if opening and start is None:
            start, indent = number, opening.group(1)
        elif start is not None and line.startswith(f"{indent}}}"):
            if number - start >= LONG_FUNCTION:
                warnings.append(f"{path}:{start}: warning: a function of {number - start + 1} lines; {LONG_FUNCTION} fit a screen")
            start = None
        elif start is not None and not line.strip() and start == number - 1:
            start = None


def anchors(path):
    """The fragments that headings of a Markdown file can be linked by."""
    found, fenced = {}, False
    for line in lines(path):
        if line.lstrip().startswith("```"):
            fenced = not fenced
        match = None if fenced else re.match(r"#{1,6}\s+(.*?)\s*#*$", line)
        if not match:
            continue
        text = re.sub(r"[`*]|\[([^\]]*)\]\([^)]*\)", lambda m: m.group(1) or "", match.group(1)).lower()
        slug = re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
        count = found.get(slug, 0)
        found[slug] = count + 1
        yield slug if count == 0 else f"{slug}-{count}"


def check_links(path):
    fenced = False
    for number, line in enumerate(lines(path), 1):
        if line.lstrip().startswith("```"):
            fenced = not fenced
        if fenced:
            continue
        for target in LINK.findall(re.sub(r"`[^`]*`", "", line)):
            if re.match(r"[a-z][a-z0-9+.-]*:", target):
                continue
            name, _, fragment = target.partition("#")
            wanted = os.path.normpath(os.path.join(os.path.dirname(path), name)) if name else path
            if not os.path.exists(wanted):
                find(path, number, f"link to {target}: there is no {wanted}")
            elif fragment and wanted.endswith(".md") and fragment not in set(anchors(wanted)):
                find(path, number, f"link to {target}: {wanted} has no such heading")


def check_targets():
    """Every Swift file has a target, compiled without the pass that loses results of async functions."""
    # With the target that only scripts/fuzz builds.
    manifest = subprocess.run(["swift", "package", "dump-package"], env={**os.environ, "QULOUD_FUZZ": "1"},
                              stdout=subprocess.PIPE, check=True).stdout
    targets = json.loads(manifest)["targets"]
    for finding in layout.dependency_findings(targets):
        find(*finding)
    for path in layout.untargeted([*files("Sources", ".swift"), *files("Tests", ".swift")], targets):
        find(path, 1, "no target contains this file, so it is never compiled or run: add one to Package.swift")
    for target in targets:
        folder = target.get("path") or os.path.join("Tests", target["name"])
        if any(True for _ in files(folder, ".swift")) and SAFE_STORES not in json.dumps(target["settings"]):
            find("Package.swift", 1, f"target {target['name']} lacks {SAFE_STORES}: see docs/contributing/toolchain.md")


def check_testable():
    """The shipped configuration has no -enable-testing, but a debug build would not show that."""
    for target in ("SimulationTests", "CrashPointTests", "CompilerTests"):
        for path in files(os.path.join("Tests", target), ".swift"):
            for number, line in enumerate(lines(path), 1):
                if re.match(r"@testable import (?!QuloudSimulation\b)", line):
                    find(path, number, f"{target} is built as shipped, where @testable fails: use package access")


def check_time_limits():
    """A time limit ends a test that hangs. A short one also fails a test that only waits for a thread of the pool."""
    for path in files("Tests", ".swift"):
        for number, line in enumerate(lines(path), 1):
            for minutes in re.findall(r"\.timeLimit\(\.minutes\((\d+)\)", line):
                if int(minutes) < TIME_LIMIT_MIN:
                    find(path, number, f"this time limit can expire on a busy machine: allow {TIME_LIMIT_MIN} minutes")


def main():
    check_testable()
    check_time_limits()
    check_targets()
    check_ports()
    sources = {path: code_only(lines(path)) for path in swift_sources()}
    for finding in (*layout.import_findings(sources), *layout.folder_findings(sources), *promises.promise_findings()):
        find(*finding)
    for path, code in sources.items():
        check_constructs(path, lines(path), code)
        if path.startswith("Sources/"):
            check_commands(path, lines(path))
        warn_of_length(path, code)
    for path in [name for name in ("README.md", "CONTRIBUTING.md", "CHANGELOG.md") if os.path.exists(name)] + list(files("docs", ".md")):
        check_links(path)
    for finding in warnings + findings:
        print(finding, file=sys.stderr)
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
