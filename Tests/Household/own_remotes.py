"""A machine backs up through rclone to an SFTP or WebDAV server. The house burns, and the server brings everything back."""

import os
import re
import signal
import subprocess
from functools import partial
from pathlib import Path

import manual
import readme
from machine import RCLONE
from own_stores import FOLDERS, catches_up, change, expect_restored, findings, new_machine, stores
from remote_servers import PASSWORD, SERVERS, obscured
from story import Skipped, eventually, expect
from user import User

CONFIGURATION = "~/.config/rclone/rclone.conf"
PLACE = "rclone:box:backups/nas"
# As sudo sets it, so that the command finds ada's configuration.
AS_ADA = "env SUDO_USER=ada "


class Remote:
    """A server on the loopback of one machine after the other."""

    def __init__(self, kind, is_current=False):
        if not os.environ.get("QULOUD_TEST_REMOTES") or is_current and not os.environ.get("QULOUD_TEST_RCLONE"):
            raise Skipped("the servers or a current rclone are not installed")
        self.server, self.is_current = SERVERS[kind](), is_current
        self.store = self.server.data / "backups/nas"
        self.section = self.server.remote("box", "~/.ssh")

    def serve(self, machine):
        """Also sets the remote up for ada, as `rclone config` would."""
        self.server.stop()
        self.server.enter = ["nsenter", f"--target={machine.namespaces.process.pid}", "--net"]
        self.server.start()
        machine.offer_rclone()
        if self.is_current:
            machine.namespaces.shell(f"mount --bind {RCLONE}/bin/rclone /usr/bin/rclone")
        machine.write(CONFIGURATION, self.section + "[other]\ntype = b2\nkey = key-of-another-remote\n")
        for name in self.server.client_files:
            machine.write(f"~/.ssh/{name}", (self.server.folder / name).read_text())

    @property
    def packs(self):
        return sorted(self.store.glob("??/*"), key=lambda pack: pack.stat().st_size)


def recover(machine, source, words, status=0):
    return machine.sudo(f"{AS_ADA}quloud recover --from {source} --words-file -", status, " ".join(words))


def rclones():
    """The story has a process namespace of its own."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if (process / "cmdline").read_bytes().split(b"\0")[1:2] == [b"rcd"]:
                found.append(process)
        except OSError:
            continue
    return found


def story(kind, internet, is_current=False, is_long=True):
    remote, nas = Remote(kind, is_current), new_machine(internet, "nas")
    server = remote.server
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=400m,mode=777", "server", server.data], check=True)
    remote.serve(nas)
    readme.fill_home(nas)
    change(nas, 5_000_000)
    nas.words = readme.words_in(nas.sudo("quloud init").text)
    readme.start(nas)
    add = "quloud stores add box " + PLACE
    backup = f"quloud backup {FOLDERS}"

    def wrong_settings_change_nothing():
        def refused(configuration, status):
            nas.write("~/wrong.conf", configuration)
            return nas.sudo(f"{AS_ADA}{add} --credentials wrong.conf", status)

        nas.namespaces.shell("mount --bind /dev/null /usr/bin/rclone")
        nas.sudo(AS_ADA + add, 10).says("sudo apt install rclone")
        nas.namespaces.shell("umount /usr/bin/rclone")
        nas.sudo(AS_ADA + "quloud stores add box rclone:bx:nas", 10).says("no remote named bx, only box, other")
        refused("RCLONE_ENCRYPT_V0:\nabc\n", 2).says("is encrypted")
        wrong = re.sub("pass = .*", f"pass = {obscured('wrong')}", remote.section) if kind == "webdav" else \
            remote.section.replace("user = ", "user = x")
        refused(wrong, 1).says("refuses the login")
        expect(not stores(nas) and not list(server.data.iterdir()), "there is no store")

    def one_command_adds_the_remote():
        expect(f"sudo {add}" in manual.commands("docs/disks-and-buckets.md", "Add an SFTP server or a cloud drive"),
               "the manual has this command")
        nas.sudo(AS_ADA + add).says("created store box")
        expect(not stores(nas)["box"]["isOffSite"], "a server on loopback is not off site")
        nas.path(CONFIGURATION).unlink()
        nas.sudo(backup).says("box is up to date")
        nas.sudo("quloud status").says("of at most 5 % a month")
        nas.sudo("quloud key sheet").says(f"recover --from {PLACE}")

    def the_web_ui_shows_it_and_takes_no_remote():
        with User("--ignore-certificate-errors", inside=server.enter) as user:
            user.open(nas.sudo("quloud page").says(r"https?://\S+#code=\w+")[0])
            user.sees("box")
            user.press("Settings")
            user.sees(PLACE)
            user.sees_no("Eject")
            user.press("Other servers")
            user.sees("stores add NAME rclone:REMOTE:PATH")
            user.press("Close")
            user.press("Add a bucket")
            for label in "Bucket and prefix", "Endpoint", "Access key ID", "Secret access key":
                user.type(label, "rclone:other:backups")
            user.press("Add")
            user.sees("cannot be set up in the browser")

    def rclone_runs_in_a_service_of_its_own():
        change(nas)
        nas.sudo(backup)
        process, = eventually("one rclone runs", lambda: len(found := rclones()) == 1 and found)
        expect(process.stat().st_uid not in (0, Path(f"/proc/{nas.node.pid}").stat().st_uid), "it is another user's")
        expect(not any((process / "root" / name).exists() for name in ("home", "var", "run", "etc/quloud")),
               "its root folder has none of the machine's files")
        settings = (process / "cwd/work/rclone.conf").read_text()
        expect("[box]" in settings and "another-remote" not in settings, "it has the settings of one remote")
        password = re.search(b"RCLONE_RC_PASS=(\\w+)", (process / "environ").read_bytes())[1].decode()
        expect(password not in (process / "cmdline").read_text() + nas.log.read_text(), "its password is not shown")
        os.kill(int(process.name), signal.SIGKILL)
        change(nas)
        nas.sudo(backup).says("box is up to date")

    def a_server_that_is_down_has_lost_nothing():
        chunks = stores(nas)["box"]["chunks"]
        server.stop()
        nas.sudo("quloud audit --node box", (1, 3)).says("could not connect")
        store = stores(nas)["box"]
        expect(store["destination"]["state"] == "unresponsive" and store["chunks"] == chunks, f"it has its chunks: {store}")
        expect(findings(nas).get("own_store_failed") == 2, "status raises an alarm")
        server.start()
        catches_up(nas, "box")

    def an_audit_finds_damage_and_repair_mends_it():
        nas.sudo("quloud pause 1h")
        with open(remote.packs[-1], "r+b") as pack:
            pack.seek(100_000)
            pack.write(b"damage")
        nas.sudo("quloud audit --node box", 4)
        nas.sudo("quloud resume")
        catches_up(nas, "box")
        expect(nas.json("quloud audit --node box")[-1]["provenBytes"] > 5_000_000, "all of it is read again")

    def a_rehearsal_passes():
        outcomes = [one["outcome"] for one in nas.json("quloud drill --recovery box") if "outcome" in one]
        expect(outcomes == ["passed"], f"it passes: {outcomes}")

    def a_command_restores_from_a_disk_while_the_server_is_down():
        nas.path("/srv/spare").mkdir()
        nas.sudo("quloud stores add spare /srv/spare")
        catches_up(nas, "spare")
        nas.stop()
        server.stop()
        try:
            nas.sudo("quloud restore latest --to /srv/from-spare")
        finally:
            server.start()
            nas.start()
        catches_up(nas, "box")
        nas.sudo("quloud stores remove spare")
        nas.sudo(backup)

    def a_full_server_fails_the_backup_until_it_has_room():
        subprocess.run(["mount", "-o", "remount,size=24m", server.data], check=True)
        nas.path("/srv/film").write_bytes(os.urandom(40_000_000))
        failed = nas.sudo("quloud backup /srv/film", 3)
        subprocess.run(["mount", "-o", "remount,size=400m", server.data], check=True)
        # lighttpd may answer 500, and does not report its free space.
        failed.says("store box is full: the server has no space" + "|its free space" * (kind == "webdav"))
        eventually("no half of a file is left", lambda: not list((remote.store / "tmp").iterdir()))
        eventually("the backup works again", lambda: nas.sudo("quloud backup /srv/film", None).status == 0)

    def a_frozen_server_is_given_up_and_used_again():
        server.freeze()
        change(nas)
        nas.sudo(backup, 3).says("respond")
        server.thaw()
        eventually("the backup works again", lambda: nas.sudo(backup, None).status == 0)

    def the_phrase_and_the_remote_are_enough():
        nas.stop()
        eventually("rclone ends with the node", lambda: not rclones())
        copy, = nas.path("/var/lib/quloud/credentials").iterdir()
        secrets = [PASSWORD, *re.findall("(?:pass|key_file) = (.*)", copy.read_text())]
        for file in nas.log, nas.path(nas.configuration):
            expect(not any(secret in file.read_text() for secret in secrets), f"{file} has no secret")
        new = new_machine(internet, "new")
        remote.serve(new)
        before = sorted(server.data.rglob("*"))
        recover(new, "rclone:box:elsewhere", nas.words, 10).says("there is no store")
        recover(new, PLACE, nas.words)
        expect(sorted(server.data.rglob("*")) == before, "the recovery wrote nothing")
        expect_restored(nas, new)
        new.sudo(f"quloud backup /srv/restored{readme.DOCUMENTS}")

    def a_recovery_from_elsewhere_brings_the_settings_back_if_asked():
        nas.path("/srv/disk").mkdir()
        nas.sudo("quloud stores add usb /srv/disk")
        nas.sudo("quloud config set owner.save_bucket_keys true")
        nas.sudo(backup)
        catches_up(nas, "usb")
        nas.stop()
        other = new_machine(internet, "other")
        remote.serve(other)
        other.path(CONFIGURATION).unlink()
        subprocess.run(["cp", "-a", nas.path("/srv/disk"), other.path("/srv")], check=True)
        expect("on hold until" not in recover(other, "/srv/disk", nas.words).text, "no source is awaited")
        expect(stores(other)["box"]["state"] == "attached", "the remote is reached without ada's configuration")
        remote.serve(nas)
        nas.start()
        nas.sudo("quloud stores remove usb")
        nas.sudo(backup)

    yield wrong_settings_change_nothing
    yield one_command_adds_the_remote
    yield rclone_runs_in_a_service_of_its_own
    yield a_server_that_is_down_has_lost_nothing
    yield an_audit_finds_damage_and_repair_mends_it
    yield a_rehearsal_passes
    yield a_command_restores_from_a_disk_while_the_server_is_down
    if is_long:
        yield the_web_ui_shows_it_and_takes_no_remote
        yield a_full_server_fails_the_backup_until_it_has_room
        yield a_frozen_server_is_given_up_and_used_again
        yield a_recovery_from_elsewhere_brings_the_settings_back_if_asked
    yield the_phrase_and_the_remote_are_enough
    server.stop()
    subprocess.run(["umount", server.data], check=True)
    server.remove()


STORIES = {
    "own-remote": partial(story, "sftp", is_long=False),
    **{f"own-{kind}{ending}": partial(story, kind, is_current=bool(ending))
       for kind in SERVERS for ending in ("", "-current")},
}
