"""What `quloud mount` leaves behind when it is killed. On every machine here, /mnt is a mount point itself."""

import os
import select
import signal
from contextlib import contextmanager
from pathlib import Path

import readme
from story import PATIENCE, eventually, expect


def mounts_on_mnt(machine):
    rows = (line.split() for line in Path(f"/proc/{machine.namespaces.process.pid}/mounts").read_text().splitlines())
    return [kind for _, folder, kind, *_ in rows if folder == "/mnt"]


@contextmanager
def killed_mount(machine):
    """Kills the command after the block, and waits for the process that cleans up after it."""
    mount = machine.begin("quloud mount /mnt")
    mount.shows("snapshots are mounted")
    threads = Path(f"/proc/{mount.process.pid}/task").iterdir()
    child, = (word for thread in threads for word in (thread / "children").read_text().split())
    guard = os.pidfd_open(int(child))
    try:
        yield mount.process
    finally:
        mount.process.kill()
        mount.ends(-signal.SIGKILL)
        has_ended = select.select([guard], [], [], PATIENCE)[0]
        os.close(guard)
    expect(has_ended, "the command leaves no process behind")


def story(internet):
    hub = readme.found(internet)
    before = mounts_on_mnt(hub)

    def a_killed_mount_is_unmounted():
        with killed_mount(hub):
            expect(mounts_on_mnt(hub) == [*before, "fuse.quloud"], "the snapshots are mounted")
        expect(mounts_on_mnt(hub) == before, "only the snapshots are unmounted")

    def the_disk_below_an_ended_mount_stays_mounted():
        with killed_mount(hub) as command:
            # Or it would notice, and end in good order.
            command.send_signal(signal.SIGSTOP)
            eventually("the command has stopped", lambda: ") T " in Path(f"/proc/{command.pid}/stat").read_text())
            hub.sudo("umount --lazy --no-canonicalize /mnt")
        expect(before and mounts_on_mnt(hub) == before, "/mnt is mounted as it was")

    yield a_killed_mount_is_unmounted
    yield the_disk_below_an_ended_mount_stays_mounted
