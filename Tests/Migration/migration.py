"""Usage: QULOUD=binary migration.py [STORY...]

`quloud migrate` with real repositories and the real first release. The last line is a count."""

import glob
import json
import os
import signal
import subprocess
import sys
import tarfile
import termios
import traceback
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "Compatibility"))

import fabric
import sources
from fabric import Node, Wrong, listing, read, same, scratch, until, write


class Skipped(Exception):
    pass


def pair(root, configuration=""):
    """An owner with one holder."""
    owner = fabric.host(root, PROGRAM, fabric.free_port(), "--quorum", "1", name="new")
    owner.add(configuration)
    owner.start()
    fabric.join(owner, "friend", "--no-owner").start()
    return owner


def migrate(owner, source, *more, **options):
    owner.extra = source.environment
    return owner.one("migrate", source.program, source.path, "--set", "photos", *more, **options)


def states(report):
    return [one["state"] for one in report["snapshots"]]


def check_history(owner, source):
    listed = {one["createdAt"]: one for one in owner.all("snapshots")}
    for moment, entries in source.made:
        one, target = listed[moment], scratch()
        same("paths, set and pin", (one["roots"], one["set"], one["isPinned"]), ([source.top], "photos", True))
        owner.one("restore", one["id"], "--to", target, ok=(0,) if os.getuid() == 0 else (0, 3))
        same(f"snapshot {one['id'][:8]}", sources.state(target + source.top), entries)
    return [listed[moment] for moment, _ in source.made]


def need_mounts():
    if not os.access("/dev/fuse", os.R_OK | os.W_OK):
        raise Skipped("no FUSE here")


def ten_snapshots(kind):
    root = scratch()
    top = f"{root}/files"
    sources.fill(top)
    source = kind(root, "repository", top)
    source.add(9)
    os.setxattr(f"{top}/notes/2.txt", "system.posix_acl_access", sources.READ_FOR_1234)
    source.add(1)
    owner = pair(root, f'[[backup]]\nname = "photos"\npaths = ["{root}/today"]\nkeep = {{ last = 1 }}')
    write(f"{root}/today/new.jpg", "newer than all of them")
    latest = owner.one("backup", "photos")["snapshot"]
    untouched = listing(source.path)

    plan = migrate(owner, source, "--dry-run")
    same("the plan", (states(plan), len(owner.all("snapshots"))), (["planned"] * 10, 1))
    same("sizes in the plan", all(one["bytes"] > 4_500_000 for one in plan["snapshots"]), True)

    owner.extra = source.environment
    with subprocess.Popen(
        [PROGRAM, "migrate", source.program, source.path, "--set", "photos", "--config", owner.config],
        env=owner.environment(), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
    ) as killed:
        for line in killed.stderr:
            if "(3 of 10)" in line:
                until("a snapshot is shown", lambda: glob.glob(f"{owner.data}/quloud-migration/*/tmp"))
                killed.send_signal(signal.SIGKILL)
    report = migrate(owner, source)
    same("the first two", states(report)[:2], ["skipped"] * 2)
    same("the last one", (states(report)[-1], report["snapshots"][-1]["method"]), ("imported", "extract"))
    same("a third run", states(migrate(owner, source)), ["skipped"] * 10)
    same("the repository", listing(source.path), untouched)
    same("what is left of the scratch space", os.path.exists(f"{owner.data}/quloud-migration"), False)

    stored = owner.one("status")["owner"]["sealedBytes"]
    same(f"{stored} bytes are stored for ten snapshots of 4.5 MB", stored < 1.2 * 4_510_000, True)
    same("the latest", owner.one("restore", "photos@latest", "--to", scratch())["snapshot"], latest)
    same("by date", owner.one("restore", "photos@2020-01-03", "--to", scratch(), ok=(0, 3))["takenAt"], source.made[2][0])
    same("forgotten by the next backup", owner.one("backup", "photos")["forgotten"], 1)
    return report, check_history(owner, source)


def restic_history():
    _, listed = ten_snapshots(sources.Restic)
    same("host and tags", (listed[4]["host"], listed[4]["tags"][0]), ("attic", "day 5"))


def borg_history():
    need_mounts()
    report, listed = ten_snapshots(sources.Borg)
    same("label and method", (listed[4]["label"], report["snapshots"][8]["method"]), ("day-5", "mount"))


def restic_mounted_from_a_relative_path():
    need_mounts()
    root = scratch()
    sources.fill(f"{root}/files", has_links=False)
    source = sources.Restic(root, "repository", f"{root}/files", is_relative=True)
    source.add(2)
    owner = pair(root, f'[[backup]]\nname = "photos"\npaths = ["{source.top}"]\nkeep = {{ last = 1 }}')
    same("methods", [one["method"] for one in migrate(owner, source)["snapshots"]], ["mount"] * 2)
    check_history(owner, source)
    same("new chunks of the first own backup", owner.one("backup", "photos")["newSealedBytes"] < 100_000, True)
    source.add(2)
    owner.extra = source.environment
    owner.one("migrate", "restic", source.path, "--set", "archive")
    parts = owner.one("restore", "--all", "--to", scratch(), ok=(0, 3))["parts"]
    same("what restore --all takes", [part["name"] for part in parts], ["photos"])
    same("announced", migrate(owner, source, "--no-pin")["toBeForgotten"], 1)


def the_groups_of_a_repository_stay_apart():
    root = scratch()
    for name in "photos", "mail":
        write(f"{root}/{name}/file", name)
    source = sources.Restic(root, "repository", f"{root}/photos")
    source.add(1)
    source.top = f"{root}/mail"
    source.add(1)
    owner, target = pair(root), scratch()
    same("without a policy", migrate(owner, source, "--no-pin")["toBeForgotten"], 0)
    owner.one("forget", "photos", "--keep-last", "1")
    owner.one("restore", "--all", "--to", target, ok=(0, 3))
    same("both groups", [read(f"{target}{root}/{name}/file") for name in ("photos", "mail")], ["photos", "mail"])


def the_programs_variables_hide_and_break_nothing():
    root = scratch()
    write(f"{root}/files/letter", "Dear Mia")
    source = sources.Restic(root, "restic", f"{root}/files")
    source.add(1)
    source.run("restic", "-r", source.path, "backup", source.top, "--host", "nas")
    # Debian 12's restic does not know the variable yet, and this is what later ones do with it.
    write(f"{root}/newer", '#!/bin/sh\ncase " $* " in *" snapshots "*) set -- "$@" ${RESTIC_HOST:+--host "$RESTIC_HOST"};; esac\n'
          'exec restic "$@"\n', 0o755)
    owner = pair(root)
    source.environment["RESTIC_HOST"] = "nas"
    report = migrate(owner, source, "--program", f"{root}/newer", "--dry-run")
    same("hosts", [one["host"] for one in report["snapshots"]], ["attic", "nas"])

    source = sources.Borg(root, "borg", f"{root}/files")
    source.add(1)
    write(f"{root}/password", sources.PASSWORD)
    write(f"{root}/log.conf", "[loggers]\nkeys=root\n[handlers]\nkeys=\n[formatters]\nkeys=\n[logger_root]\nlevel=CRITICAL\nhandlers=\n")
    owner.extra = {**source.environment, "BORG_LOGGING_CONF": f"{root}/log.conf"}
    refused(owner, 12, "wrong repository password", "borg", source.path, BORG_PASSPHRASE="another one")
    # Borg extracts in another folder, and prefers the command to the descriptor.
    owner.extra = {"BORG_BASE_DIR": "cache", "BORG_PASSCOMMAND": "cat password", "BORG_PASSPHRASE_FD": "0"}
    done = subprocess.run(
        [PROGRAM, "migrate", "borg", source.path, "--set", "photos", "--method", "extract", "--config", owner.config],
        env=owner.environment(), cwd=root, input="not this one", capture_output=True, text=True, check=False)
    same(f"with relative paths: {done.stderr}", done.returncode, 0)


def borg_is_left_as_it_was():
    root = scratch()
    write(f"{root}/files/letter", "Dear Mia")
    source = sources.Borg(root, "repository", f"{root}/files")
    source.add(1)
    source.run("borg", "create", f"{source.path}::broken.checkpoint", source.top)
    owner = pair(root)
    owner.extra = {**source.environment, "BORG_RELOCATED_REPO_ACCESS_IS_OK": "yes"}
    done = owner.run("migrate", "borg", source.path, "--set", "photos", "--dry-run")
    same(f"the checkpoint is named: {done.stderr}", (done.returncode, "broken.checkpoint" in done.stderr), (0, True))
    source.run("borg", "list", source.path, stdin=subprocess.DEVNULL)


def a_resumed_migration_reports_missing_copies():
    root = scratch()
    write(f"{root}/files/letter", "Dear Mia")
    source = sources.Restic(root, "repository", f"{root}/files")
    source.add(1)
    owner = pair(root, f'[[backup]]\nname = "photos"\npaths = ["{source.top}"]\nquorum = 2')
    for state in "imported", "skipped":
        report = migrate(owner, source, ok=(3,))
        same("with one holder of two", [(one["state"], one["isProtected"]) for one in report["snapshots"]], [(state, False)])


def refused(owner, status, words, *arguments, **variables):
    owner.extra = {**owner.extra, **variables}
    done = owner.run("migrate", *arguments, "--set", "photos")
    said = done.stdout + done.stderr
    if done.returncode != status or words not in said or sources.PASSWORD in said:
        raise Wrong(f"migrate {arguments}: status {done.returncode}, not {status} and {words!r}: {said}")


def each_error_has_its_own_message():
    root = scratch()
    write(f"{root}/files/large", fabric.noise("large", 300_000))
    owner = pair(root)
    for kind, password in (sources.Restic, "RESTIC_PASSWORD"), (sources.Borg, "BORG_PASSPHRASE"):
        source = kind(root, kind.program, f"{root}/files")
        source.add(1)
        name = (source.program, source.path)
        owner.extra = {key: value for key, value in source.environment.items() if key != password}
        refused(owner, 12, "needs a password", *name)
        refused(owner, 12, "wrong repository password", *name, **{password: "another one"})
        if kind is sources.Restic:
            refused(owner, 12, "cannot get the repository's password", *name, RESTIC_PASSWORD_FILE="/nonexistent")
        owner.extra = source.environment
        refused(owner, 10, "repository not found", source.program, f"{root}/nowhere")
        refused(owner, 10, "is not installed", *name, PATH="/nowhere")
        owner.extra = source.environment
        refused(owner, 10, "is not an executable file", *name, "--program", root)
        locker = lock(source)
        refused(owner, 11, "is locked", *name)
        source.run(*locker)
        largest = max(glob.glob(f"{source.path}/data/*/*"), key=os.path.getsize)
        os.chmod(largest, 0o600)
        with open(largest, "r+b") as file:
            file.seek(150_000)
            file.write(b"damage")
        for method in "extract", "mount" if os.access("/dev/fuse", os.W_OK) else "extract":
            refused(owner, 3, "damaged", *name, "--method", method)
    same("snapshots", owner.all("snapshots"), [])


def an_interrupted_password_prompt_restores_the_terminal():
    root = scratch()
    write(f"{root}/files/letter", "Dear Mia")
    source = sources.Restic(root, "repository", f"{root}/files")
    source.add(1)
    owner = pair(root)
    owner.extra = {key: value for key, value in source.environment.items() if key != "RESTIC_PASSWORD"}
    ours, theirs = os.openpty()
    command = ["setsid", "--ctty", "--wait", PROGRAM, "migrate", "restic", source.path, "--set", "photos", "--config", owner.config]
    asking = subprocess.Popen(command, env=owner.environment(), stdin=theirs, stdout=theirs, stderr=theirs)
    try:
        until("the prompt hides the input", lambda: not termios.tcgetattr(theirs)[3] & termios.ECHO)
        until("it ends", lambda: os.write(ours, b"\x03") and asking.poll() is not None)
        same("echo", bool(termios.tcgetattr(theirs)[3] & termios.ECHO), True)
    finally:
        asking.kill()


def lock(source):
    """Leaves an exclusive lock, as a process that is killed does. Returns the command that removes it."""
    if source.program == "borg":
        os.mkdir(f"{source.path}/lock.exclusive")
        return "borg", "break-lock", source.path
    # restic locks, and then waits for the pipe that stands in for a snapshot.
    pipe = f"{source.path}/snapshots/{'0' * 64}"
    os.mkfifo(pipe)
    with subprocess.Popen(["restic", "-r", source.path, "check"], env={**os.environ, **source.environment},
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as checking:
        until("restic has the lock", lambda: glob.glob(f"{source.path}/locks/{'?' * 64}"))
        checking.kill()
    os.unlink(pipe)
    return "restic", "-r", source.path, "unlock", "--remove-all"


def first_release(program):
    root, port = scratch(), fabric.free_port()
    with tarfile.open(HERE / "fixtures/0.1.0.tar.gz") as archive:
        archive.extractall(root, **({"filter": "fully_trusted"} if hasattr(tarfile, "data_filter") else {}))
    expected = json.loads(read(f"{root}/expected.json"))
    nodes = {name: Node(root, name, program) for name in expected["nodes"]}
    for node in nodes.values():
        text = read(node.config).replace(expected["root"], root)
        Path(node.config).write_text(text.replace(f":{expected['port']}", f":{port}"))
    return root, port, nodes, expected


def names_migrate(node, *arguments, **more):
    done = node.run(*arguments, **more)
    if done.returncode == 0 or "quloud migrate quloud-0.1" not in done.stdout + done.stderr:
        raise Wrong(f"{node.name}: {arguments[0]} exits with {done.returncode}: {done.stdout}{done.stderr}")


def the_first_release_is_recognised_and_left_alone():
    root, _, nodes, expected = first_release(PROGRAM)
    before = listing(root)
    for name in "hub", "anna", "owner":
        for command in "node", "status", "doctor":
            names_migrate(nodes[name], command)
        names_migrate(nodes[name], "recover", "--words-file", "-", stdin=" ".join(expected["words"]))
    same("its files", listing(root), before)


def the_first_release_arrives_whole():
    if not FIRST_RELEASE:
        raise Skipped("this checkout does not have the first release's commit")
    root, port, nodes, expected = first_release(FIRST_RELEASE)
    old = nodes.pop("owner")
    nodes["hub"].start()
    fabric.start(*list(nodes.values())[1:])

    stray = Node(root, "stray", PROGRAM)
    login = ["--broker", f"nats://127.0.0.1:{port}", "--user", "fixture", "--password-file", f"{root}/password"]
    stray.extra = fabric.UNSAFE
    names_migrate(stray, "recover", "--words-file", "-", "--data-dir", stray.data, *login, stdin=" ".join(expected["words"]))
    stray.one("init", "--data-dir", stray.data, "--force", *login)
    names_migrate(stray, "node", "--require-broker")
    names_migrate(stray, "doctor")
    stray.start(wait=False)
    until("status names the migration", lambda: "quloud migrate quloud-0.1" in stray.run("status").stdout)
    stray.stop()

    owner, before = pair(root), listing(old.folder)
    arguments = ("migrate", "quloud-0.1", old.config, "--program", FIRST_RELEASE)
    same("states", states(owner.one(*arguments)), ["imported"] * len(expected["snapshots"]))
    same("the old node", listing(old.folder), before)
    listed = {one["createdAt"]: one for one in owner.all("snapshots")}
    for wanted in expected["snapshots"]:
        one, target = listed[wanted["listed"]["createdAt"]], scratch()
        same("as listed", {key: one[key] for key in wanted["listed"]}, wanted["listed"])
        owner.one("restore", one["id"], "--to", target)
        same(f"snapshot {wanted['id'][:8]}", listing(target + wanted["top"]), wanted["entries"])
    old.start()
    same("beside the running old node", set(states(owner.one(*arguments, "--set", "again"))), {"imported"})


def build_first_release():
    top = HERE.parents[1]
    if subprocess.run(["git", "-C", top, "cat-file", "-e", "de59c43"], capture_output=True, check=False).returncode:
        return ""
    return subprocess.run([top / "scripts/build-release", "--debug", "0.1"], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def main():
    counts = {"passed": 0, "failed": 0, "skipped": 0}
    for story in STORIES:
        if sys.argv[1:] and story.__name__ not in sys.argv[1:]:
            continue
        try:
            story()
            result, details = "passed", ""
        except Skipped as reason:
            result, details = "skipped", f": {reason}"
        except (Wrong, LookupError, OSError, subprocess.SubprocessError):
            result, details = "failed", "\n" + traceback.format_exc(-3)
        fabric.stop_all()
        counts[result] += 1
        print(f"{result} {story.__name__}{details}", flush=True)
    print(", ".join(f"{count} {result}" for result, count in counts.items()))
    return 1 if counts["failed"] else 0


IS_LONG_FORM = os.environ.get("QULOUD_TEST_FORM") != "short"
STORIES = [restic_history, the_first_release_is_recognised_and_left_alone] + IS_LONG_FORM * [
    borg_history, borg_is_left_as_it_was, restic_mounted_from_a_relative_path, a_resumed_migration_reports_missing_copies,
    each_error_has_its_own_message, an_interrupted_password_prompt_restores_the_terminal,
    the_first_release_arrives_whole, the_groups_of_a_repository_stay_apart, the_programs_variables_hide_and_break_nothing,
]

if __name__ == "__main__":
    PROGRAM = fabric.binary()
    if not sources.are_installed():
        print("restic and borgbackup are not installed")
        sys.exit(77)
    # The build may install packages, so it comes before the network is taken away.
    if "QULOUD_FIRST_RELEASE" not in os.environ:
        os.environ["QULOUD_FIRST_RELEASE"] = build_first_release() if IS_LONG_FORM else ""
    FIRST_RELEASE = os.environ["QULOUD_FIRST_RELEASE"]
    fabric.isolate()
    # Without a controlling terminal, nobody is asked for a password.
    if os.getpgrp() != os.getpid():
        os.setsid()
    sys.exit(main())
