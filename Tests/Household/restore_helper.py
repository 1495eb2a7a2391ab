"""What the packaged restore helper refuses a node that asks it directly, and that it never destroys a file."""

import base64
import contextlib
import json
import os
import signal
import socket
import stat
import struct
import subprocess
from itertools import count
from pathlib import Path

from disks import Disk
from machine import HELPER
from own_stores import new_machine
from story import eventually, expect

SHARE, ADA = "/srv/share", 1000


def attributes(mode=0o644, user=ADA, **xattrs):
    listed = [{"name": name.replace("_", "."), "value": base64.b64encode(value).decode()} for name, value in xattrs.items()]
    return {"mode": mode, "user": user, "group": ADA, "seconds": 1_700_000_000, "nanoseconds": 0, "xattrs": listed}


class Client:
    def __init__(self, machine, user="quloud"):
        self.machine, self.socket = machine, socket.socket(socket.AF_UNIX)
        number, group = (int(machine.namespaces.shell(f"id {which}")) for which in (f"-u {user}", "-g quloud"))
        with contextlib.chdir(machine.path(HELPER).parent):
            os.setegid(group)
            os.seteuid(number)
            try:
                self.socket.connect("socket")
            finally:
                os.seteuid(0)
                os.setegid(0)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.suppress(OSError, struct.error):
            self.ask("close")
        self.socket.close()

    def send(self, verb, payload=b"", **fields):
        text = json.dumps({verb: fields}).encode()
        self.socket.sendall(struct.pack(">II", len(text), len(payload)) + text + payload)

    def ask(self, verb, payload=b"", **fields):
        self.send(verb, payload, **fields)
        size, _ = struct.unpack(">II", self.socket.recv(8, socket.MSG_WAITALL))
        return json.loads(self.socket.recv(size, socket.MSG_WAITALL))

    def does(self, verb, payload=b"", **fields):
        reply = self.ask(verb, payload, **fields)
        expect("error" not in reply, f"the helper does {verb} {fields}: {reply}")
        return reply

    def begin(self):
        self.id = self.does("begin", title="test", overwrites=True, tops=[])["id"]
        return self

    def _processes(self):
        activator = self.machine.helper.pid
        return Path(f"/proc/{activator}/task/{activator}/children").read_text().split()

    def survives(self, steps, call, number):
        """Takes the steps, with the helper killed as it makes that system call for the given time."""
        tracing = ["strace", "-f", "-o/dev/null", f"--trace={call}", f"--inject={call}:signal=KILL:when={number}"]
        with subprocess.Popen([*tracing, "-p", self._processes()[-1]], stderr=subprocess.PIPE, text=True) as tracer:
            expect("attached" in tracer.stderr.readline(), "strace attaches to the helper")
            try:
                for verb, payload, fields in steps:
                    self.does(verb, payload, **fields)
            except (OSError, struct.error):
                return False
            finally:
                self.kill()
        return True

    def kill(self):
        for child in self._processes():
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(child), signal.SIGKILL)
        with contextlib.suppress(ConnectionResetError):
            while self.socket.recv(4096):
                pass


def state(machine, *folders):
    """Everything but what restores keep for themselves."""
    found = {}
    for folder in folders:
        for path in machine.path(folder).rglob("*"):
            if not any(part.startswith(".quloud-") for part in path.parts):
                status = path.lstat()
                content = path.read_bytes() if stat.S_ISREG(status.st_mode) else None
                found[str(path)] = status.st_mode, status.st_uid, status.st_gid, content
    return found


def story(internet):
    nas = new_machine(internet, "nas")
    nas.start(is_set_up=False)
    nas.namespaces.shell(f"""
        mkdir -p {SHARE}/inner /var/lib/private /home/ada/.ssh
        for file in {SHARE}/old {SHARE}/gone {SHARE}/inner/deep /var/lib/private/secret /home/ada/.ssh/keys; do echo "$file" >$file; done
        chown -R ada: {SHARE} /var/lib/private /home/ada
        echo script >{SHARE}/of-root
        ln -s /var/lib/private {SHARE}/link
        ln /srv/share/old /srv/second-name""")

    def everything():
        return state(nas, "/srv", "/home", "/var/lib/private", "/etc")

    def nothing_is_written_outside_the_allowed_folders():
        before = everything()
        paths = ["/etc/cron.d", "/var/lib/private/secret", "/var/lib/quloud-helper/x", "/new", "/srv", "/srvx/a", "srv/a",
                 f"{SHARE}/../../var/lib/private/secret", f"{SHARE}/link/secret", f"{SHARE}/link/new", "/home/ada/.ssh/keys",
                 "/home/ada/.profile", "/srv/.quloud-aside/x", "/srv/.QULOUD-ASIDE", f"{SHARE}/./old", f"{SHARE}/a\0b"]
        with Client(nas).begin() as client:
            for path in paths:
                verbs = {"makeFile": {"attributes": attributes()}, "beginFile": {"size": 1, "continues": False},
                         "makeSymlink": {"target": "/", "attributes": attributes()}, "setAside": {}, "makeFolder": {},
                         "makeSpecial": {"isFIFO": True, "attributes": attributes()},
                         "makeHardLink": {"original": f"{SHARE}/old"}, "setAttributes": {"attributes": attributes(0o666)}}
                for verb, fields in verbs.items():
                    expect("error" in client.ask(verb, path=path, **fields), f"{verb} of {path!r} is refused")
                client.ask("makeDirectory", path=path, isReset=True)
                client.ask("finishDirectory", path=path, attributes=attributes(0o777))
            for original in "/var/lib/private/secret", f"{SHARE}/link/secret", "/home/ada/.ssh/keys":
                expect("error" in client.ask("makeHardLink", path=f"{SHARE}/x", original=original), f"{original} gets no link")
        expect(everything() == before and nas.path("/srv").stat().st_uid == 0, "nothing has changed")

    def nothing_gains_privileges():
        with Client(nas).begin() as client:
            for refused in attributes(0o4755), attributes(0o2755), attributes(user=0):
                expect("error" in client.ask("makeFile", path=f"{SHARE}/x", attributes=refused), f"{refused} is refused")
            expect("error" in client.ask("makeFile", path=f"{SHARE}/of-root", attributes=attributes()), "root's file stays")
            marked = attributes(security_capability=struct.pack("<5I", 0x2000001, 0x80, 0, 0, 0), trusted_x=b"1", user_note=b"1")
            notes = client.does("makeFile", path=f"{SHARE}/marked", attributes=marked)["notes"]
            expect(os.listxattr(nas.path(f"{SHARE}/marked")) == ["user.note"] and len(notes) == 2, f"both are named: {notes}")
            client.does("makeDirectory", path=f"{SHARE}/folder", isReset=True)
            client.does("finishDirectory", path=f"{SHARE}/folder", attributes=attributes(0o2775, user=0))
            made = nas.path(f"{SHARE}/folder").stat()
            expect(made.st_uid != 0 and stat.S_IMODE(made.st_mode) == 0o2775, "a folder is setgid, but not root's")
            reply = client.ask("makeDevice", path=f"{SHARE}/x", isBlock=False, major=1, minor=3, attributes=attributes())
            expect("is a device" in str(reply.get("error")), f"a device is refused: {reply}")

    def the_node_gets_no_way_to_delete_old_files():
        own, before = int(nas.namespaces.shell("id -u quloud")), nas.path(f"{SHARE}/inner").stat()
        with Client(nas).begin() as client:
            for wanted in attributes(0o777), attributes(0o755, user=own):
                client.ask("finishDirectory", path=f"{SHARE}/inner", attributes=wanted)
            expect("error" in client.ask("setAside", path=f"{SHARE}/inner"), "a folder with files is not removed")
            client.does("setAttributes", path=f"{SHARE}/old", attributes=attributes(0o666, user=own))
        after = nas.path(f"{SHARE}/inner").stat()
        expect((before.st_mode, before.st_uid) == (after.st_mode, after.st_uid), "the folder is not opened to the node")
        old = nas.path("/srv/second-name").stat()
        expect((old.st_uid, stat.S_IMODE(old.st_mode)) == (ADA, 0o644), "new attributes go to a copy, not to the old file")
        aside = nas.path("/srv/.quloud-aside").stat()
        expect((aside.st_uid, stat.S_IMODE(aside.st_mode)) == (0, 0o700), "only root reaches what is kept")
        with Client(nas) as undoing:
            undoing.does("undo", id=client.id)
        expect(nas.path(f"{SHARE}/old").stat().st_ino == old.st_ino, "an undo brings back the very file")

    def a_folder_that_is_swapped_in_mid_restore_leads_nowhere():
        outside = state(nas, "/var/lib/private")
        for swap in f"mv {SHARE}/moving /srv/moved; ln -s /var/lib/private {SHARE}/moving", \
                f"mv {SHARE}/moving /srv/moved; mkdir {SHARE}/moving":
            with Client(nas).begin() as client:
                client.does("makeDirectory", path=f"{SHARE}/moving", isReset=True)
                client.does("beginFile", path=f"{SHARE}/moving/secret", size=3, continues=False)
                client.does("write", b"new", offset=0)
                nas.namespaces.shell(swap)
                expect("error" in client.ask("finishFile", size=3, attributes=attributes()), "the file is not finished")
                client.ask("finishDirectory", path=f"{SHARE}/moving", attributes=attributes(0o777))
            expect(not nas.path("/srv/moved/secret").exists(), "nothing is in the moved folder")
            nas.namespaces.shell(f"rm -r /srv/moved {SHARE}/moving")
        expect(state(nas, "/var/lib/private") == outside and nas.path("/var/lib/private").stat().st_mode & 2 == 0,
               "nothing has changed behind the link")

    def another_user_is_turned_away():
        with Client(nas, "ada") as client:
            expect("only the node's user" in json.dumps(client.ask("begin", title="", overwrites=True, tops=[])), "it says why")

    def root_chooses_the_folders():
        nas.write("/etc/quloud-helper.conf", "# Only this one.\n/var/lib/private\n")
        with Client(nas).begin() as client:
            client.does("makeFile", path="/var/lib/private/allowed", attributes=attributes())
            expect("error" in client.ask("makeFile", path=f"{SHARE}/x", attributes=attributes()), "the defaults are gone")
        nas.path("/etc/quloud-helper.conf").chmod(0o666)
        with Client(nas) as client:
            expect("others than root" in json.dumps(client.ask("fence")), "a list that others can change is not used")
        nas.path("/etc/quloud-helper.conf").unlink()

    def a_restore_that_is_killed_at_any_step_can_be_undone():
        steps = [("makeFile", b"new", {"path": f"{SHARE}/old", "attributes": attributes(0o600)}),
                 ("makeDirectory", b"", {"path": f"{SHARE}/fresh", "isReset": True}),
                 ("makeSymlink", b"", {"path": f"{SHARE}/fresh/link", "target": "..", "attributes": attributes(0o777)}),
                 ("beginFile", b"", {"path": f"{SHARE}/inner/deep", "size": 3, "continues": False}),
                 ("write", b"new", {"offset": 0}), ("finishFile", b"", {"size": 3, "attributes": attributes()}),
                 ("setAside", b"", {"path": f"{SHARE}/gone"}),
                 ("finishDirectory", b"", {"path": f"{SHARE}/inner", "attributes": attributes(0o700)}), ("sync", b"", {})]
        before = state(nas, "/srv")
        # Each change is followed by one of these calls: the journal's next entry, a new owner, or a name.
        for call in "pwrite64", "fchown,fchownat", "renameat2":
            for number in count(1):
                client = Client(nas).begin()
                has_survived = client.survives(steps, call, number)
                with Client(nas) as undoing:
                    report = undoing.does("undo", id=client.id)["undone"]
                expect(state(nas, "/srv") == before and not report["problems"], f"all is undone after {call} {number}: {report}")
                if has_survived:
                    expect(number > 1, f"the helper calls {call}")
                    break

    def an_undo_returns_what_a_power_cut_took_from_the_journal():
        before = state(nas, "/srv")
        with Client(nas).begin() as client:
            client.does("makeFile", b"new", path=f"{SHARE}/inner/deep", attributes=attributes())
            client.does("setAside", path=f"{SHARE}/gone")
        os.truncate(nas.path(f"/var/lib/quloud-helper/{client.id}.journal"), 0)
        with Client(nas) as undoing:
            report = undoing.does("undo", id=client.id)["undone"]
        expect(state(nas, "/srv") == before and report["returned"] == 2 and not report["problems"], f"both are back: {report}")

    def an_undo_keeps_a_database_with_its_own_log():
        database, log = (nas.path(f"{SHARE}/{name}") for name in ("a.db", "a.db-wal"))
        restored = b"SQLite format 3\0\x10\0\2\2\0\x40\x20\x20".ljust(4096, b"\0")
        for written, expected in (None, [b"old", b"old log"]), (log, [restored, b"later"]), (database, [b"later", None]):
            nas.namespaces.shell(f"cd {SHARE}; printf old >a.db; printf 'old log' >a.db-wal; touch -d yesterday a.db*; chown ada a.db*")
            with Client(nas).begin() as client:
                client.does("makeFile", restored, path=f"{SHARE}/a.db", attributes=attributes())
            expect(not log.exists(), "the old log went with its database")
            with Client(nas) as undoing:
                undoing.does("fence")
                if written:
                    written.write_bytes(b"later")
                problems = undoing.does("undo", id=client.id)["undone"]["problems"]
            found = [path.read_bytes() if path.exists() else None for path in (database, log)]
            expect(found == expected and bool(problems) == bool(written), f"after a write to {written}: {found}")

    def only_the_helpers_clock_deletes_what_was_replaced():
        with Client(nas).begin() as client:
            client.does("makeFile", b"new", path=f"{SHARE}/gone", attributes=attributes())
        kept, record = nas.path(f"/srv/.quloud-aside/{client.id}"), nas.path(f"/var/lib/quloud-helper/{client.id}.restore")
        with Client(nas) as asking:
            expect("error" in asking.ask("discard", id=client.id), "there is no request to delete it")
        expect([path.read_text() for path in kept.rglob("gone")] == [f"{SHARE}/gone\n"], "the old file is kept")
        record.write_text(json.dumps(json.loads(record.read_text()) | {"keptUntil": 1}))
        with Client(nas) as asking:
            asking.does("restores")
        expect(not kept.exists() and nas.path(f"{SHARE}/gone").read_text() == "new", "it goes when its time is over")

    def it_removes_only_its_own_snapshots_also_after_a_crash():
        Disk(internet, "pool", "btrfs").plug(nas, "/mnt/pool")
        nas.namespaces.shell("btrfs subvolume create /mnt/pool/data; btrfs subvolume create /mnt/pool/data/foreign")

        def subvolumes():
            return len(nas.namespaces.shell("btrfs subvolume list /mnt/pool").splitlines())
        with Client(nas).begin() as client:
            client.ask("setAside", path="/mnt/pool/data/foreign")
            expect("error" in client.ask("freeze", folders=["/var/lib/private"]), "a folder outside is not frozen")
        client = Client(nas)
        client.does("freeze", folders=["/mnt/pool/data", "/mnt/pool/data"])
        client.kill()
        expect(subvolumes() == 3, "the crash has left one snapshot")
        with Client(nas) as asking:
            asking.does("restores")
        eventually("the next request removes it, and nothing else", lambda: subvolumes() == 2)

    yield nothing_is_written_outside_the_allowed_folders
    yield nothing_gains_privileges
    yield the_node_gets_no_way_to_delete_old_files
    yield a_folder_that_is_swapped_in_mid_restore_leads_nowhere
    yield another_user_is_turned_away
    yield root_chooses_the_folders
    yield a_restore_that_is_killed_at_any_step_can_be_undone
    yield an_undo_returns_what_a_power_cut_took_from_the_journal
    yield an_undo_keeps_a_database_with_its_own_log
    yield only_the_helpers_clock_deletes_what_was_replaced
    yield it_removes_only_its_own_snapshots_also_after_a_crash
