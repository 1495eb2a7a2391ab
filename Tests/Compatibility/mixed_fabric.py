"""Usage: QULOUD=binary QULOUD_OLD=binary mixed_fabric.py [STORY...]

Fabrics in which some nodes run an earlier release. In each, every owner backs up, audits, heals, restores, and recovers
from its words. The last line is a count."""

import glob
import os
import shutil
import signal
import subprocess
import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor

import fabric
from fabric import Node, Wrong, listing, noise, same, scratch, until, write


def found(root, host_program, member_programs):
    host = fabric.host(root, host_program, fabric.free_port(), "--quorum", "2").start()
    return [host] + [admit(host, name, program).start() for name, program in zip(["anna", "ben", "carl"], member_programs, strict=True)]


def admit(host, name, program, words=None):
    """The host invites with its own program, and the guest joins with another."""
    node = Node(os.path.dirname(host.folder), name, program)
    code = host.all("invite", name, "--ticket")[0]["code"]
    node.extra = dict(fabric.UNSAFE)
    back = ["--recover", "--words-file", "-"] if words else []
    arguments = ("join", f"127.0.0.1:{host.port}", code, "--data-dir", node.data, "--quorum", "2", *back)
    for is_last in False, False, True:  # Release 0.2 may open its door a moment after `invite` has ended.
        joined = node.one(*arguments, stdin=" ".join(words or []), ok=(0,) if is_last else (0, 20))
        if node.status == 0:
            break
        time.sleep(2)
    node.words, node.extra = words or joined["words"], {}
    fabric.modest(node)
    return node


def files_of(node):
    return f"{os.path.dirname(node.folder)}/files-{node.name}"


def fill(node, megabytes=2):
    write(f"{files_of(node)}/large", noise(node.name, megabytes << 20))
    write(f"{files_of(node)}/small", node.name)


def restores(node, top):
    target = scratch()
    node.one("restore", "latest", "--to", target)
    same(f"what {node.name} restores", listing(target + top), listing(top))


def prove(node):
    report = node.one("audit", ok=(0, 3, 4))
    if node.status != 0 or not report["valid"] == report["challenged"] > 0:
        raise Wrong(f"{node.name}'s audit ends with {node.status}: {report}")


def exercise(nodes):
    host, owners = nodes[0], nodes[:2]
    for owner in owners:
        if not os.path.exists(files_of(owner)):
            fill(owner)
        same(f"{owner.name} is protected", owner.one("backup", files_of(owner))["isProtected"], True)
        prove(owner)

    # From 32 missing files on, a holder suspects its volume and admits no loss.
    for blob in glob.glob(f"{nodes[2].data}/blobs/??/*")[:24]:
        os.unlink(blob)
    for owner in owners:
        owner.one("audit", ok=(0, 4))
        healing = owner.run("heal")
        same(f"{owner.name} heals: {healing.stdout}{healing.stderr}", healing.returncode, 0)
        prove(owner)
        restores(owner, files_of(owner))
        names = {finding.get("name") for finding in owner.one("status", ok=(0, 3))["findings"]}
        same(f"findings of {owner.name}", names & {"holder_silent", "version_incompatible", "chunks_lost"}, set())

    member = nodes[1]
    member.stop()
    shutil.rmtree(member.folder)
    nodes[1] = admit(host, "anna-again", member.program, member.words).start()
    restores(nodes[1], files_of(member))
    recover_host(host, nodes[1:], member)


def recover_host(lost, others, destroyed):
    lost.stop()
    shutil.rmtree(lost.folder)
    host = Node(os.path.dirname(lost.folder), lost.name, lost.program)
    host.extra = {**fabric.UNSAFE, **fabric.SHARED}
    with ThreadPoolExecutor() as beside:
        recovery = beside.submit(
            host.one, "recover", "--words-file", "-", "--data-dir", host.data, "--listen", f"127.0.0.1:{lost.port}",
            "--quorum", "2", "--wait", "2m", stdin=" ".join(lost.words),
        )
        while not recovery.done():
            # Release 0.2 ends with 20 when the broker does not know it yet, and its service starts it again.
            for node in others:
                if node.process.poll() == 20:
                    node.stop()
                    node.start(wait=False)
            time.sleep(0.5)
        recovery.result()
    fabric.modest(host)
    host.start()
    if announced(host.program) == announced(NEW):
        # Its machine had the host's backups too, and will never answer.
        host.one("recover", "--without", destroyed.name)
    until("the members are back", lambda: host.run("heal").returncode == 0)
    restores(host, files_of(lost))


def upgrade(node, how=signal.SIGTERM):
    node.stop(how)
    node.program = NEW
    node.start()


def announced(program):
    """Its version, and whether it has features. Release 0.2 calls itself 0.1.0, and has none."""
    about = Node(scratch(), "unused", program).one("version")
    return about["version"], bool(about.get("features"))


def old_host_with_new_members():
    nodes = found(scratch(), OLD, [NEW, NEW, NEW])
    fill(nodes[1])
    nodes[1].one("backup", files_of(nodes[1]))
    runs = [one["runs"] for one in nodes[1].one("status", ok=(0, 3))["owner"]["holders"]]
    same("features by version", {(one["version"], bool(one["features"])) for one in runs}, {announced(OLD), announced(NEW)})
    exercise(nodes)


def new_host_with_old_members():
    exercise(found(scratch(), NEW, [OLD, OLD, OLD]))


def upgrades_in_the_middle_of_a_backup():
    nodes = found(scratch(), OLD, [OLD, OLD, OLD])
    host, anna = nodes[:2]
    fill(anna, megabytes=24)
    anna.stop()
    anna.set("limits", "up", "16 Mbit/s")
    anna.start()

    def blobs():
        return sum(os.path.getsize(file) for node in nodes for file in glob.glob(f"{node.data}/blobs/??/*"))

    def begin():
        before = blobs()
        backup = subprocess.Popen([anna.program, "backup", files_of(anna), "--config", anna.config], env=anna.environment(),
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        until("chunks arrive", lambda: blobs() >= before + 1_000_000)
        same("the backup is under way", backup.poll(), None)
        return backup

    # The owner itself is killed, and goes on with its catalog, which is migrated if it is from 0.2.
    backup = begin()
    upgrade(anna, signal.SIGKILL)
    backup.wait()
    same("the copy of the old catalog", os.path.exists(f"{anna.data}/catalog.sqlite.format-1"), announced(OLD)[0] == "0.1.0")
    # A holder and the broker's host are upgraded beneath the next attempt, which has to outlast that.
    backup = begin()
    upgrade(nodes[2])
    upgrade(host)
    same("the backup ends with a snapshot", backup.wait(600) in (0, 3), True)
    exercise(nodes)


if __name__ == "__main__":
    NEW, OLD = fabric.binary(), fabric.binary("QULOUD_OLD")
    fabric.isolate()
    stories = [old_host_with_new_members, new_host_with_old_members, upgrades_in_the_middle_of_a_backup]
    stories = [story for story in stories if not sys.argv[1:] or story.__name__ in sys.argv[1:]]
    failed = 0
    for story in stories:
        try:
            story()
            print("passed", story.__name__, flush=True)
        except (Wrong, LookupError, OSError, subprocess.SubprocessError):
            failed += 1
            print("failed", story.__name__, traceback.format_exc(), flush=True)
        fabric.stop_all()
    print(f"{len(stories) - failed} passed, {failed} failed")
    sys.exit(1 if failed else 0)
