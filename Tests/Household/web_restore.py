"""Daily use from a laptop's browser: disks, sources, mail, and getting files back so that their owners can open them."""

import io
import os
import re
import subprocess
import sys
import zipfile
from pathlib import Path

import servers
from disks import Disk
from machine import Machine
from network import ROOT
from own_stores import new_machine
from story import eventually, expect, variant
from user import User
from web_ui import one_after_another

SHARE = "/mnt/data/share"
FILES = f"""
    systemd-sysusers --inline 'g users 100' 'u bob 1001' 'm ada users'
    install -d -o root -g users -m 2775 {SHARE}; cd {SHARE}; mkdir Taxes
    for name in Rechnung bob Ärzte f1 f10 f2 Thumbs.db 'Taxes/return 2024.txt'; do echo "$name" >"$name"; done
    chown -R ada:users *; chmod -R ug=rwX,o= *; setfacl -m u:bob:r Rechnung"""
PLAIN_VISIT = """/usr/bin/python3 -c 'import http.client
connection = http.client.HTTPConnection("{0}", 7856)
connection.request("GET", "/", headers={{"Host": "nas.lan:7856"}})
print(connection.getresponse().headers["Location"])'"""


def story(internet):
    manual = internet.package(internet.program) / "share/quloud/manual"
    subprocess.run([sys.executable, "-B", ROOT / "scripts/lib/package/manual_html.py", manual], check=True)
    home = internet.home()
    laptop = Machine(home, "laptop")
    # Chromium drops all requests when an address appears, as a link-local one would.
    laptop.namespaces.shell("[ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6")
    inside = "nsenter", f"--target={laptop.namespaces.process.pid}", "--net"
    with User("--ignore-certificate-errors", "--host-resolver-rules=MAP nas.* 192.168.1.11", inside=inside) as user:
        days = Days(laptop, user)
        yield from one_after_another([getattr(days, name) for name in vars(Days) if not name.startswith("_")])


class Days:
    def __init__(self, laptop, user):
        self.laptop, self.user, self.internet = laptop, user, laptop.home.internet
        self.data, self.usb = Disk(self.internet, "data"), Disk(self.internet, "usb")
        self.nas = self.friend = self.words = None

    def _picture(self, name):
        """For looking at the views that need the packaged service."""
        if folder := os.environ.get("QULOUD_TEST_PICTURES"):
            self.user.waits()
            self.user.photograph(Path(folder), name)

    def _install(self, name, *disks):
        machine = new_machine(self.internet, name, self.laptop.home)
        for disk, point in disks:
            disk.plug(machine, point)
        machine.start(is_set_up=False)
        self.laptop.namespaces.shell("ip neighbour flush all")
        self.user.open(machine.sudo("quloud page").says(r"https://\S+#code=\w+")[0])
        self.user.set_password()
        self.user.press("Continue")
        return machine

    def _finish_setup(self):
        words = self.user.words()
        self.user.press("I have written it down")
        self.user.check_phrase(words)
        self.user.press("Finish")
        self.user.sees("Nothing has been backed up yet")
        return words

    def _visit(self, machine, *controls):
        self.user.open(f"https://{machine.address}:7856/")
        self._press(*controls)

    def _press(self, *controls):
        for control in controls:
            self.user.press(control)

    def _read(self, user, path):
        return self.nas.namespaces.shell(f"setpriv --reuid={user} --regid={user} --init-groups cat '{path}'")

    def _listing(self):
        return self.nas.namespaces.shell(f"cd {SHARE}; getfacl -R * | sort; grep -r . . | sort")

    def _as_root(self, printed):
        self.nas.namespaces.shell("cd /; " + printed.replace("sudo -u postgres", servers.Postgres.user).removeprefix("sudo "))

    def _restore(self, outcome):
        self.user.sees("What will change")
        self.user.press("Restore")
        self.user.confirm()
        self.user.sees(outcome)

    def the_wizard_checks_the_space_and_offers_the_disks(self):
        self.nas = self._install("nas", (self.data, "/mnt/data"), (self.usb, "/mnt/usb"))
        self.nas.namespaces.shell(FILES)
        self._press("Start a new network", "/mnt/data")
        self.user.sees(r"/mnt/usb.[\d.]+.MiB free of")
        self._picture("wizard")
        self.user.type("Space for other members' backups", "2 TB")
        self.user.press("Start")
        self.user.sees("but the disk has room for")
        self._press("Back", "Back up to a disk", "/mnt/usb", "Start")
        self.words = self._finish_setup()

    @variant
    def the_page_is_found_by_any_usual_address(self):
        expect(self.laptop.namespaces.shell(PLAIN_VISIT.format(self.nas.address)) == "https://nas.lan:7856/\n", "http leads to https")
        for name in "nas.lan", "nas.fritz.box":
            self.user.open(f"https://{name}:7856/")
            self.user.sees("Forgot the password")

    def a_set_is_made_with_a_preview_of_its_excludes(self):
        self._visit(self.nas, "Backups", "Add a set", "Add a folder", "mnt", "data", "share", "Choose")
        self.user.type("Patterns, one per line", "*.tmp, *.bak\nthumbs.db")
        self.user.sees("matches nothing Put each pattern on a line of its own.*thumbs.db matches 1 item")
        self._picture("editor")
        self.user.press("Help")
        self.user.sees("The preview shows what each pattern matches")
        self._press("Close", "Save")
        self.user.sees("share Restorable")

    def help_opens_the_manual(self):
        self._visit(self.nas, "Restore", "Help")
        # The link opens a new tab, which this browser cannot steer.
        self.user.open(self.user.until("document.querySelector('dialog[open] a')?.href", "Help has a link"))
        self.user.sees("Restoring files")
        self.user.until("getComputedStyle(document.body).maxWidth !== 'none'", "the page has its style")
        self._picture("manual")
        self.user.press("Quloud manual")
        self.user.sees("Each task has one page")
        self._visit(self.nas, "Backups")

    def the_overview_suggests_mail_and_it_is_tested(self):
        inbox = servers.start_mail(self.nas)
        self._press("Overview", "Add a notification")
        self.user.sees("Bandwidth and hours")
        self.user.press("Add a notification")
        self.user.choose("Kind", "Email")
        for label, text in ("Email address", "ada@example.org"), ("Server", "localhost"), ("User name", "ada"), ("Mail password", "p4ss word"):
            self.user.type(label, text)
        self._picture("mail")
        self.user.press("Add")
        self.user.sees("The test message was sent")
        expect("To: ada@example.org" in inbox.read_text(), "the message has arrived")

    def a_download_from_an_absent_disk_says_why_it_fails(self):
        self._press("Restore", SHARE, "Select f10")
        self.usb.unplug()
        self.user.press("Download")
        self.user.sees("That did not work.*f10.*disk is unplugged")
        self._picture("download")
        self.user.press("Close")
        self.usb.plug(self.nas, "/mnt/usb")

    def files_are_sorted_found_and_zipped(self):
        self._press("Restore", SHARE)
        self.user.sees(r"Taxes\s+\d+.B.*Ärzte.*bob.*f1\s.*f2.*f10.*Rechnung")
        self._press("Select Taxes", "Select Ärzte", "Download")
        with zipfile.ZipFile(io.BytesIO(self.user.download("Download"))) as archive:
            expect(archive.read("Ärzte").decode() == "Ärzte\n" and "Taxes/return 2024.txt" in archive.namelist(), "the zip has both")
        for text in "rechnung ", "taxes 2024", f"{SHARE}/Taxes/return 2024.txt":
            self.user.press("Restore")
            self.user.sees_no("match in")
            self.user.type("Search all snapshots", text)
            self.user.press("Search")
            self.user.sees("1 match in")

    def files_come_back_in_place_for_their_owners(self):
        saved = self._listing()
        self.nas.namespaces.shell(f"cd {SHARE}; rm -r Taxes Rechnung; echo edited >bob")
        self.edited = self._listing()
        self._press("Restore", f"Select {SHARE}", "Restore…", "Replace it")
        self._picture("restore")
        self.user.press("Continue")
        self.user.sees("Added: 2 files.*Replaced: 1 file.*This needs .* on /mnt/data")
        self._picture("changes")
        self._restore("Restore in place Done ")
        expect(self._listing() == saved, f"owners, modes and ACLs are back:\n{self._listing()}")
        expect(self._read("ada", f"{SHARE}/Taxes/return 2024.txt") == "Taxes/return 2024.txt\n", "the owner opens her file")
        self.user.sees("Recent restores")
        self._picture("restores")

    def the_restore_is_undone(self):
        self._press(f"Undo: Restore of {SHARE}", "Undo")
        self.user.confirm()
        self.user.sees("Put back 1 file")
        expect(self._listing() == self.edited, "the folder is as before the restore")

    def a_backup_shows_its_changes_and_restores_to_another_disk(self):
        self._press("Backups", "share", "Back up share now")
        self.user.sees("Backup of share Done.*Growth")
        self.user.press("Changes")
        self.user.sees("Removed: 3 items.*Rechnung.*Changed: 1 item.*bob")
        self._picture("compare")
        self._press(f"Restore the earlier {SHARE}/Rechnung", "Another folder")
        self.user.type("Folder on the node's machine", "/mnt/usb/restored")
        self.user.press("Continue")
        self._restore("restore has started")
        self.user.press("Restore")
        self.user.sees("Restore to /mnt/usb/restored Done ")
        expect(self._read("ada", f"/mnt/usb/restored{SHARE}/Rechnung") == "Rechnung\n", "the owner opens it there")

    @variant
    def a_chosen_version_replaces_the_file_and_has_the_nodes_time(self):
        self.user.send("Emulation.setTimezoneOverride", timezoneId="Asia/Kathmandu")
        self.user.send("Page.reload")
        self._press("Restore", SHARE, "Versions of bob")
        self.user.press("Restore…", number=1)
        self.user.press("Continue")
        self.user.sees("Replaced: 1 file")
        self._press("Back", "Keep it", "Continue")
        self.user.sees("No file would be restored")
        self._press("Back", "Cancel", "Close")
        minute = self.nas.namespaces.shell(f"date -r {SHARE}/bob +%M").strip()
        self.user.sees(rf"bob\s+\d+.B\s+[^\n]*\d:{minute}\b")

    def a_forgotten_snapshot_is_undeleted(self):
        self._press("Backups", "share")
        self.user.press("Forget", number=1)
        self.user.press("Forget")
        self.user.confirm()
        self._press("1 forgotten snapshot", "Undelete")
        self.user.sees("Undelete Done .*Pinned")

    def what_only_root_may_restore_has_its_command(self):
        self.nas.write("/etc/samba/it's here.conf", "saved")
        self._press("Backups", "Add a set", "Add a folder", "etc", "samba", "Choose", "Save")
        self.user.sees("samba Restorable")
        self.nas.write("/etc/samba/it's here.conf", "broken")
        self.user.press("Restore")
        self.user.choose("Backup", "samba")
        self._press("/etc/samba", "Select all", "Restore…", "Replace it", "Continue")
        self.user.sees("Left to root: 1 file")
        self._picture("root")
        self._as_root(self.user.text("dialog .copyable code"))
        expect(self.nas.path("/etc/samba/it's here.conf").read_text() == "saved", "the command works as printed")
        expect([path.read_text() for path in self.nas.path("/etc").rglob(".quloud-aside/**/*.conf")] == ["broken"], "and keeps the old file")
        self._press("Back", "Cancel")

    def the_staging_folder_is_emptied(self):
        self.nas.namespaces.shell("install -o quloud -d /srv/quloud-restored/old; install -o quloud /etc/hosts /srv/quloud-restored/old")
        self._visit(self.nas, "Restore", "Empty the folder", "Delete")
        self.user.confirm()
        self.user.sees_no("Restored copies")
        expect(not any(self.nas.path("/srv/quloud-restored").iterdir()), "it is empty")

    def the_page_says_why_the_node_does_not_start(self):
        file = self.nas.path(self.nas.configuration)
        self.nas.stop()
        file.write_text((whole := file.read_text()) + "[holder\n")
        notice = self.nas.fail_to_start(2)
        eventually("the port is served", lambda: ":7856" in self.nas.namespaces.shell("ss --tcp --listening --numeric"))
        self._visit(self.nas)
        self.user.sees("The node cannot run: .*node.toml.*systemctl start quloud")
        self._picture("notice")
        file.write_text(whole)
        notice.terminate()
        notice.wait()
        self.nas.start()
        self.user.press("Try again")

    @variant
    def databases_are_added_with_the_printed_commands(self):
        self._press("Backups", "Add a set")
        self.user.type("Name", "shops")
        for kind, name in (servers.Postgres, "PostgreSQL"), (servers.MariaDB, "MariaDB"):
            kind(self.nas)
            self._press("Add a database", "As the node's user, quloud")
            self.user.choose("Server", name)
            self.user.type("Database", "shop")
            self.user.press("Connect")
            self.user.sees("The dump failed")
            self._picture("database")
            self._as_root(self.user.text("dialog fieldset:not([hidden]) > .copyable code"))
            self.user.press("Connect")
            self.user.sees(f"{name.lower()}://quloud@/shop")
        self.user.press("Save")
        self.user.sees("shops Restorable")
        self._press("shops", "Edit", "Remove the set", "Remove")
        self.user.sees_no("shops")

    @variant
    def a_network_is_left_for_a_friends(self):
        self.friend = self._install("friend", *((Disk(self.internet, name, megabytes=2000), f"/mnt/{name}") for name in ("first", "second")))
        self._press("Start a new network", "/mnt/first")
        self.user.type("Space for other members' backups", "300 MB")
        self.user.press("Start")
        self._finish_setup()
        self._visit(self.nas, "Settings")
        self.user.sees("More features")
        network_words = re.findall("Members|Sharing|Erasure|Replicas|Drain|members", self.user.text())
        expect(not network_words, f"an owner with one disk sees nothing about a network: {network_words}")
        self._press("Back up with friends", "Start a network", "Start", "Invite")
        self.user.type("Name", "friend")
        self.user.press("Invite")
        invitation = self.user.sees(r"[\d.]+:4222 \d+-[a-z]+-[a-z]+")[0]
        self._visit(self.friend, "Members", "Join a friend")
        self.user.type("Invitation", invitation)
        self.user.press("Join")
        self.user.confirm()
        self.user.sees("Only the machine that started the network")
        self._visit(self.nas, "Settings", "Change: Erasure coding")
        self.user.type("Erasure coding", "4 of 8")
        self.user.press("Save")
        self.user.sees("needs 8 other machines")
        self.user.type("Erasure coding", "off")
        self._press("Save", "Change: Replicas of your data")
        self.user.type("Replicas of your data", "1")
        self.user.press("Save")
        self.user.sees(r"Replicas of your data\s+1")

    @variant
    def the_friends_data_moves_to_another_disk(self):
        def packs(disk):
            return self.friend.namespaces.shell(f"find /mnt/{disk} -path '*/quloud-friends/??/*' | wc -l").strip() != "0"
        self._press("Backups", "Back up share now")
        self.user.sees("Backup of share Done")
        eventually("the friend stores something", lambda: packs("first"))
        self._visit(self.friend, "Settings", "Move other members' data", "/mnt/second")
        self._picture("move")
        self.user.press("Move")
        self.user.confirm()
        self.user.sees("data Done .*Other members' data\\s+/mnt/second/quloud-friends")
        self._picture("settings")
        expect(packs("second") and not packs("first"), "the packs have moved")
        self._visit(self.nas, "Audit now")
        self.user.sees("Audit Done ")

    @variant
    def a_disk_that_root_owns_becomes_a_store(self):
        self._visit(self.friend, "Settings", "Add a disk", "/mnt/first", "Add")
        self.user.sees(r"Your store usb\s+/mnt/first")
        self.friend.namespaces.shell("test -O /mnt/first; test $(stat -c %U /mnt/first/quloud-store/key) = quloud")
        self._visit(self.nas)

    @variant
    def a_share_is_opened(self):
        self.user.press("Restore")
        self.user.choose("Backup", "share")
        self._press(SHARE, "Select bob", "Share…", "Share")
        self.user.sees("The share is ready")
        code = self.user.text("dialog .copyable code")
        self._visit(self.friend, "Members", "Open Sharing", "Open a share")
        self.user.type("Share code", code)
        self.user.type("Folder on the node's machine", "/home/ada/from-nas")
        self.user.press("Open")
        self.user.confirm()
        self.user.sees("Share opened in /home/ada/from-nas Done ")
        found = self.friend.namespaces.shell("setpriv --reuid=ada --regid=ada --clear-groups grep -rh . /home/ada/from-nas")
        expect(found == "edited\n", "the owner of the folder reads it")

    @variant
    def after_a_loss_one_button_restores_everything(self):
        saved = re.sub(r".*Thumbs.db.*\n", "", self.nas.namespaces.shell(f"cd {SHARE}; grep -r . . | sort"))
        self.nas.stop()
        self.usb.unplug()
        self.nas.destroy()
        self.nas = self._install("nas", (Disk(self.internet, "new"), "/mnt/data"), (self.usb, "/mnt/usb"))
        self.nas.namespaces.shell(FILES.splitlines()[1])
        # A real replacement takes longer to set up than the friend remembers the old network card.
        self.friend.namespaces.shell("ip neighbour flush all")
        self._press("Recover a lost machine", "It backed up to a disk", "/mnt/usb")
        self.user.type("Recovery phrase", " ".join(self.words))
        self.user.press("Recover")
        self.user.sees("Your backups are back.*hosts your network again")
        expect("catalog head" not in self.user.text(), "the page uses no terms of the protocol")
        self._press("Continue to your files", "Restore everything…", "Continue")
        self._restore("Restore of everything in place Done")
        self._picture("everything")
        expect(self.nas.namespaces.shell(f"cd {SHARE}; grep -r . . | sort") == saved, "the share is back")
        expect(self._read("ada", f"{SHARE}/bob") == "edited\n", "its owner opens a file")
        self.user.press("Overview")
        self.user.sees("backups of samba have been on hold")
        self.user.sees_no("backups of share have been on hold")
        self.user.sees("its restore left out")
        self.user.sees_no("Restore everything…")

    def no_other_command_was_needed(self):
        typed = {line for machine in self.internet.machines for line in machine.history}
        expect(typed == {"quloud page"}, f"only the installation's command ran: {typed}")
        errors = [one for one in self.user.complaints() if not one.startswith("Failed to load resource")]
        expect(not errors, f"the browser has no complaints: {errors}")

    @variant
    def the_command_of_the_finding_ends_the_hold(self):
        self.nas.sudo(re.search(r"(sudo quloud restore .*?)(, which|;)", self.user.text())[1])
        status = self.nas.sudo("quloud status", None).text
        expect("on hold since the recovery" not in status, f"the schedule runs again: {status}")
