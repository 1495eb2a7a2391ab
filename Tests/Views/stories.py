"""Usage: stories.py STORY FOLDER QULOUD CONFIGURATION

Plays one story of Tests/EndToEndTests/ViewTests.swift in FOLDER, against an owner that is running.
"""

import contextlib
import errno
import json
import os
import re
import stat
import subprocess
import sys
import time

import trees

STORY, FOLDER, PROGRAM, CONFIGURATION = sys.argv[1:]
SOURCE = f"{FOLDER}/source"
UTF8 = {**os.environ, "LC_ALL": "C.UTF-8"}
GNU_TAR = ["tar", "-xp", "--acls", "--xattrs", "--xattrs-include=*", "--warning=no-timestamp"]
KINDS = {"file": stat.S_IFREG, "hardLink": stat.S_IFREG, "directory": stat.S_IFDIR, "symlink": stat.S_IFLNK,
         "fifo": stat.S_IFIFO, "socket": stat.S_IFSOCK, "characterDevice": stat.S_IFCHR, "blockDevice": stat.S_IFBLK}


def quloud(*arguments, code=0):
    done = subprocess.run([PROGRAM, "--config", CONFIGURATION, *arguments], capture_output=True, check=False)
    assert done.returncode == code, (arguments, done.returncode, done.stderr)
    return done


def objects(*arguments):
    return [json.loads(line) for line in quloud(*arguments, "--json").stdout.splitlines()]


def backup():
    quloud("backup", SOURCE)
    return objects("snapshots")[-1]["id"]


def new_folder(name):
    os.mkdir(f"{FOLDER}/{name}")
    return f"{FOLDER}/{name}"


def restored(path=SOURCE, name="restored"):
    """The description of `path` as a restore of the latest snapshot creates it."""
    quloud("restore", "latest", path, "--to", new_folder(name))
    return trees.describe(f"{FOLDER}/{name}{path}")


def agree(view, expected, found):
    lines = trees.differences(expected, found)
    assert not lines, f"{view} differs from a restore:\n" + "\n".join(lines)


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.1)


@contextlib.contextmanager
def mounted(*command):
    """Runs a command that mounts something on its last argument."""
    place = new_folder("mounted")
    with subprocess.Popen([*command, place]) as process:
        try:
            wait_until(lambda: os.path.ismount(place) or process.poll() is not None)
            assert process.poll() is None, "it did not mount"
            yield place
        finally:
            process.terminate()


def archives():
    trees.make(SOURCE)
    backup()
    for number, (path, member) in enumerate([(SOURCE, "/source"), ("/", SOURCE), (f"{SOURCE}/inner", "/inner")]):
        expected = restored(SOURCE if path == "/" else path, f"restored-{number}")
        dump = quloud("dump", "latest", path)
        assert (expected.pop("socket", None) is not None) == (b"skipped 1 socket" in dump.stderr), dump.stderr
        for tool in [GNU_TAR, ["bsdtar", "-xp", "--xattrs"]]:
            target = new_folder(f"{tool[0]}-{number}")
            done = subprocess.run(
                [*tool, "-f", "-", "-C", target], input=dump.stdout, capture_output=True, env=UTF8, check=False)
            # The standard has a keyword for names that are not UTF-8, which GNU tar does not know.
            assert done.returncode == 0 and len(done.stderr.splitlines()) <= (trees.NOT_UTF8 in expected), done.stderr
            agree(f"dump {path} | {tool[0]}", expected, trees.describe(target + member))
    listed = subprocess.run(["tar", "-tv"], input=dump.stdout, capture_output=True, env=UTF8, check=True).stdout.decode()
    assert re.search(r"^hrw-r----- .* 2017-07-14 .* inner/twö link to inner/one$", listed, re.MULTILINE), listed
    for name in ["empty", "large", "holes", "only a hole", "inner/holes", trees.NOT_UTF8]:
        with open(f"{SOURCE}/{name}", "rb") as file:
            assert quloud("dump", "latest", f"{SOURCE}/{name}").stdout == file.read(), name


def unquoted(text):
    """A path as commands print it."""
    if not text.startswith("$'"):
        return text
    return os.fsdecode(re.sub(rb"\\(\d{3})", lambda digits: bytes([int(digits[1], 8)]), text[2:-1].encode()))


def by_name(entries):
    return {unquoted(entry["path"])[len(SOURCE) + 1:]: entry for entry in entries}


def check_entries(view, entries, expected):
    """Compares the JSON of a listing with the description of a restore."""
    found = {}
    for name, entry in by_name(entries).items():
        target = unquoted(entry.get("target", ""))
        found[name] = {
            "type": KINDS[entry["kind"]], "mode": entry["mode"], "user": entry["user"], "group": entry["group"],
            "modified": entry["modified"], "size": entry["size"], "target": target,
            "device": os.makedev(*map(int, entry.get("device", "0:0").split(":"))),
            "first_name": target[len(SOURCE) + 1:] if entry["kind"] == "hardLink" else name}
    shown = {"type", "mode", "user", "group", "size", "target", "device", "first_name"}
    agree(view, {name: {"modified": facts["modified"] // 10**6, **{key: facts[key] for key in facts.keys() & shown}}
                 for name, facts in expected.items()}, found)


def listings():
    trees.make(SOURCE)
    first = backup()
    before = restored()
    inside = {name: facts for name, facts in before.items() if name}
    check_entries("ls", objects("ls", "latest", SOURCE, "-R"), inside)
    check_entries("find", objects("find", f"{SOURCE}/**"), inside)
    large = {name: facts for name, facts in before.items() if facts.get("size", 0) >= 4 * trees.MIB}
    check_entries("find --size", objects("find", "*", "--size", "4 MiB"), large)
    table = quloud("find", "file", "one").stdout.decode()
    assert table == (
        "modified              size  snapshots  first         last          path\n"
        f"2017-07-14 02:40  4.88 KiB          1  {first[:12]}  {first[:12]}  {SOURCE}/file\n"
        f"2017-07-14 02:40  4.88 KiB          1  {first[:12]}  {first[:12]}  {SOURCE}/inner/one\n"), table

    trees.write(f"{SOURCE}/file", b"other content under three names")
    trees.write(f"{SOURCE}/new", b"")
    os.chmod(f"{SOURCE}/fifo", 0o600)
    os.chmod(f"{SOURCE}/holes", 0o600)
    os.remove(f"{SOURCE}/large")
    os.remove(f"{SOURCE}/link")
    os.symlink("elsewhere", f"{SOURCE}/link")
    second = backup()
    after = restored(name="restored-again")
    expected = {name: "added" if name in after else "removed" for name in before.keys() ^ after.keys()}
    for name in before.keys() & after.keys():
        if before[name] != after[name]:
            is_same = all(before[name].get(key) == after[name].get(key) for key in ("type", "content", "target"))
            expected[name] = "attributes" if is_same else "content"
    changes = [entry for entry in objects("diff", first, second) if entry["path"].startswith(SOURCE)]
    found = {name: entry["change"] for name, entry in by_name(changes).items()}
    assert found == expected, (found, expected)
    check_entries("diff", changes, {name: after.get(name) or before[name] for name in expected})
    versions = [(entry["size"], entry["firstSnapshot"]) for entry in objects("find", "one")]
    assert versions == [(before["file"]["size"], first), (after["file"]["size"], second)], versions
    quloud("backup", SOURCE, "--chunking", "fixed", "--force-read")
    changes = [entry for entry in objects("diff", second, "latest") if entry["path"].startswith(SOURCE)]
    assert not changes, changes


def restores():
    """A restore gives the source, wherever it goes, and a drill compares every file."""
    trees.make(SOURCE)
    backup()
    source = trees.describe(SOURCE)
    agree("the source", source, restored())
    shared = new_folder("shared")
    with contextlib.suppress(OSError):
        os.setxattr(shared, "system.posix_acl_default", trees.ACL)
    quloud("restore", "latest", "--to", shared)
    agree("a folder with a default ACL", source, trees.describe(shared + SOURCE))
    quloud("restore", "latest", "--to", f"{FOLDER}/new/target")
    assert stat.S_IMODE(os.stat(f"{FOLDER}/new/target").st_mode) == 0o755
    drill, = objects("drill", "--files", "100")
    files = {facts["first_name"] for facts in source.values() if facts.get("size")}
    assert (drill["files"], drill["failed"]) == (len(files), []), drill

    os.remove(f"{SOURCE}/large")
    os.remove(f"{SOURCE}/last")
    trees.write(f"{SOURCE}/large", b"another file")
    quloud("restore", "latest", "--to", "/", code=3)
    found = trees.describe(SOURCE)
    assert (found["last"]["content"], found["large"]["size"]) == (source["last"]["content"], 12), found["last"]


def mount():
    trees.make(SOURCE)
    backup()
    with mounted(PROGRAM, "--config", CONFIGURATION, "mount") as place:
        agree("mount", restored(), trees.describe(f"{place}/other/latest{SOURCE}"))


def names():
    os.mkdir(SOURCE)
    # Of three backups, two fall in one minute unless the machine is very slow.
    minutes = {}
    while not any(len(same) > 1 for same in minutes.values()):
        content = os.urandom(2 * trees.MIB)
        trees.write(f"{SOURCE}/file", content)
        snapshot = backup()
        same = minutes.setdefault(objects("snapshots")[-1]["createdAt"] // 60_000, [])
        same.append((snapshot, content))
    (first, old), (_, new) = same
    with mounted(PROGRAM, "--config", CONFIGURATION, "mount") as place:
        listed = sorted(os.listdir(f"{place}/other"))
        first_name, second_name = listed[-3:-1]
        with open(f"{place}/other/{first_name}{SOURCE}/file", "rb", buffering=0) as forgotten, \
                open(f"{place}/other/latest{SOURCE}/file", "rb", buffering=0) as kept:
            assert forgotten.read(100) == old[:100] and kept.read(100) == new[:100]
            trees.write(f"{SOURCE}/file", b"newest" * 400_000)
            backup()
            quloud("forget", first)
            wait_until(lambda: first_name not in os.listdir(f"{place}/other") or second_name not in os.listdir(f"{place}/other"))
            assert second_name in os.listdir(f"{place}/other"), "the second snapshot was renamed"
            assert kept.readall() == new[100:]
            try:
                assert forgotten.readall() == old[100:]
            except OSError as error:
                assert error.errno in (errno.ESTALE, errno.ENOENT, errno.EIO), error
        with open(f"{place}/other/latest{SOURCE}/file", "rb") as file:
            assert file.read() == b"newest" * 400_000


def rclone():
    os.makedirs(f"{SOURCE}/inner")
    files = {"empty": b"", "small": b"small", "inner/medium": os.urandom(300_000), "large": os.urandom(9 * trees.MIB)}
    # Enough files to lose a race with rclone's uploads, if there is one.
    files.update({f"inner/{number}": os.urandom(5000) for number in range(200)})
    for name, content in files.items():
        trees.write(f"{SOURCE}/{name}", content)
    os.link(f"{SOURCE}/small", f"{SOURCE}/twin")
    files["twin"] = files["small"]
    backup()
    remote = new_folder("remote")
    with mounted("rclone", "--config", "/dev/null", "mount", remote) as place:
        for options in [[], ["--overwrite"]]:
            # The status is 3 because rclone keeps neither modes nor hard links.
            report = json.loads(quloud("restore", "latest", "--to", place, "--json", *options, code=3).stdout)
            assert report["problems"] == 0, report
            # rclone uploads an empty file only after it has been closed.
            wait_until(lambda: sorted(os.listdir(remote + SOURCE)) == ["empty", "inner", "large", "small", "twin"])
            for name, content in files.items():
                with open(f"{remote}{SOURCE}/{name}", "rb") as file:
                    assert file.read() == content, name
            trees.write(f"{place}{SOURCE}/small", b"changed")


def obstacles():
    os.makedirs(f"{SOURCE}/parent")
    trees.write(f"{SOURCE}/parent/file", b"saved")
    os.link(f"{SOURCE}/parent/file", f"{SOURCE}/twin")
    backup()
    target = new_folder("target")
    os.makedirs(f"{target}{SOURCE}/twin/in the way")
    elsewhere = new_folder("elsewhere")
    os.symlink(elsewhere, f"{target}{SOURCE}/parent")
    restore = ["restore", "latest", f"{SOURCE}/parent/file", "--to", target]
    for options in [[], ["--overwrite"]]:
        said = quloud(*restore, *options, code=3).stderr.decode()
        warning = said.splitlines()[0]
        assert f"symbolic link to {elsewhere}" in warning and "--overwrite" not in warning, said
        assert os.path.islink(f"{target}{SOURCE}/parent") and not os.listdir(elsewhere)
    os.remove(f"{target}{SOURCE}/parent")
    quloud(*restore)
    said = quloud("restore", "latest", "--to", target, "--overwrite", code=3).stderr.decode()
    assert "twin" in said and "--overwrite" not in said.splitlines()[0], said


{story.__name__: story for story in [archives, listings, restores, mount, names, rclone, obstacles]}[STORY]()
