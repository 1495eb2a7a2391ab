"""The pages on settings, disks, SQLite, monitoring and keys, typed as they print them."""

import re
import sqlite3
import time
from contextlib import closing

import readme
from disks import Disk
from manual_reader import Reader, follows
from own_stores import catches_up, follow_readme, stores
from story import eventually, expect

DATABASE = "/srv/nextcloud/data/nextcloud.db"
CONFIRMATION = r'Type "(\w+)"[^:]*: '


def story(internet):
    yield from Upkeep(internet).tests()


class Upkeep(Reader):
    def __init__(self, internet):
        self.internet, self.usb = internet, Disk(internet, "usb")
        self.machine = follow_readme(internet, self.usb)

    def _rows(self, path):
        with closing(sqlite3.connect(self.machine.path(path))) as database:
            return database.execute("SELECT name FROM files").fetchall()

    def _confirmed(self, line):
        terminal = self.machine.begin(line)
        return terminal.type(terminal.shows(CONFIRMATION)[1])

    @follows("install", "Change settings")
    def a_key_is_set_and_unset(self, lines):
        expect('holder.capacity = "100 GiB"' in self.type(lines), "the default is back")

    @follows("install", "From another machine")
    def the_web_ui_opens_to_the_lan(self, lines):
        self.type(lines)
        self.machine.sudo("quloud page").says("https://")

    @follows("troubleshooting", "Troubleshooting")
    def the_doctor_finds_nothing(self, lines):
        self.type(lines)

    @follows("databases", "SQLite")
    def a_database_gets_a_set(self, lines):
        self.machine.path(DATABASE).parent.mkdir(parents=True)
        with closing(sqlite3.connect(self.machine.path(DATABASE))) as database:
            database.executescript("CREATE TABLE files (name); INSERT INTO files VALUES ('lease')")
        self.type(lines[:1])
        eventually("it is backed up", lambda: self.machine.json("quloud database list"))
        self.type(lines[1:])

    @follows("databases", "Restore a database")
    def a_database_is_restored(self, lines):
        self.type(lines, {"2026-11-01T14:30": time.strftime("%FT%T", time.gmtime(time.time() + 1))})
        for path in "/tmp/nextcloud.db", f"/srv/restored{DATABASE}":
            expect(self._rows(path) == [("lease",)], f"{path} has the row")

    @follows("monitoring", "Get notified")
    def channels_are_added(self, lines):
        """With the node stopped, because the page's servers do not exist. The story getting-started sends a test."""
        self.machine.stop()
        self.machine.write("/etc/quloud/mail-password", "p4ss word\n")
        self.machine.sudo("chown quloud /etc/quloud/mail-password")
        for line in lines:
            if "notify test" not in line:
                self.type([line])
            if "notify add" in line:
                (channel,) = self.machine.json("quloud notify")
                self.machine.sudo(f"quloud notify remove {channel['name']}")
        readme.start(self.machine)

    @follows("monitoring", "What a loss would cost")
    def the_loss_of_the_only_disk_would_cost_the_backups(self, lines):
        expect("documents" in self.type(lines, {"garden": "usb"}, status=(3, 4)), "the set is named")

    @follows("monitoring", "Prometheus and Grafana")
    def metrics_are_written_for_the_node_exporter(self, lines):
        folder = "/var/lib/prometheus/node-exporter"
        self.machine.path(folder).mkdir(parents=True)
        self.type([f"sh -c '{line}'" for line in lines])
        expect("quloud_node_running 1" in self.machine.path(f"{folder}/quloud.prom").read_text(), "the file has them")

    @follows("monitoring", "Logs")
    def events_are_listed(self, lines):
        """These machines have no journald."""
        expect("backup.finished" in self.type([line for line in lines if "journalctl" not in line]), "a backup is among them")

    @follows("disks-and-buckets", "Unplug a disk")
    def a_disk_is_ejected(self, lines):
        self.type(lines)
        self.usb.machine = None
        expect(stores(self.machine)["usb"]["state"] != "attached", "it is away")

    @follows("disks-and-buckets", "Rotate two disks")
    def two_disks_share_a_mount_point(self, lines):
        for name, line in zip(("odd", "even"), lines, strict=True):
            disk = Disk(self.internet, name)
            disk.plug(self.machine)
            self.usb.plug(self.machine, "/mnt/first")
            self.machine.sudo("quloud stores add usb /mnt/first")
            self.type([line])
            catches_up(self.machine, name)
            for store, unplugged in (name, disk), ("usb", self.usb):
                self.machine.sudo(f"quloud stores eject {store}")
                unplugged.unplug()
        for name in "odd", "even":
            self.machine.sudo(f"quloud stores remove {name} --force")

    @follows("disks-and-buckets", "Mount a disk yourself")
    def a_disk_is_added_again_at_another_mount_point(self, lines):
        self.usb.plug(self.machine)
        self.type(lines)
        catches_up(self.machine, "usb")

    @follows("security", "The recovery phrase")
    def the_phrase_is_shown_and_printed(self, lines):
        self.machine.sudo("chmod 777 /home/ada")
        shown, _ = (self._confirmed(line).ends().text for line in lines)
        expect(readme.words_in(shown) == self.machine.words, "it is the one that init showed")
        expect(self.machine.words[-1] in self.machine.path("~/phrase.html").read_text(), "the sheet has it")

    @follows("security", "Split the phrase")
    def two_of_three_shares_rebuild_the_phrase(self, lines):
        splitting, joining = lines
        self._confirmed(splitting).ends()
        pages = re.findall(r'<ol class="secret">(.*?)</ol>', self.machine.path("~/pages.html").read_text())
        terminal = self.machine.begin(joining)
        for page in pages[0], pages[2]:
            terminal.answer("starting at word 1: ", " ".join(re.findall(r"<li>(\w+)</li>", page)))
        expect(readme.words_in(terminal.ends().text.rpartition("word 1: ")[2]) == self.machine.words, "it is the phrase")

    @follows("security", "Vaults")
    def a_set_moves_to_a_vault_whose_keys_change(self, lines):
        moving, *rotating = lines
        self.type([moving], {"edit papers": "edit documents"})
        self.machine.sudo("quloud backup documents")
        self.type(rotating)
        expect(readme.restores(self.machine), "the set restores")

    @follows("security", "Replace the recovery phrase")
    def the_phrase_is_replaced(self, lines):
        for line in lines:
            if "--root" not in line:
                self.type([line])
                continue
            rotating = self.machine.begin(line)
            shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
            rotating.type(readme.words_in(shown)[int(number) - 1]).ends().says("The new recovery phrase is active")
        expect(readme.restores(self.machine), "the set restores")
