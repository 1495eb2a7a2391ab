"""Backing up, Restoring files and Retention, typed as the pages print them."""

import time

import readme
from disks import Disk
from manual_reader import Reader, every_section_with_commands_is_run_or_listed, follows
from own_stores import follow_readme
from story import eventually, expect


def story(internet):
    yield every_section_with_commands_is_run_or_listed
    yield from Daily(internet).tests()


class Daily(Reader):
    def __init__(self, internet):
        self.internet = internet
        self.machine = follow_readme(internet, Disk(internet, "usb"))
        self.files("/srv/photos", "beach.jpg", "drafts/blurred.jpg", "notes.txt")
        self.files("/srv/scans", "lease.pdf")

    def _listing(self, snapshot):
        return self.machine.sudo(f"quloud ls {snapshot} -R").output

    def _backed_up(self, name):
        """The node backs up a new set at once. This waits for that, and returns a snapshot of the present."""
        eventually(f"{name} has a snapshot", lambda: any(one.get("set") == name for one in self.snapshots()))
        reports = eventually("no other backup of it runs", lambda: self.machine.json(f"quloud backup {name}", (0, 11)))
        return reports[-1]["snapshot"]

    @follows("backup", "Add a backup set")
    def a_set_is_added_changed_and_removed(self, lines):
        *adding, removing = lines
        self.type(adding)
        expect("lease.pdf" in self._listing(self._backed_up("photos")), "the added folder is backed up")
        self.type([removing])
        expect("photos" not in self.machine.sudo("quloud sets").output and self.snapshots("photos"), "its snapshots stay")
        self.machine.sudo("quloud sets add photos /srv/photos /srv/scans --schedule manual")

    @follows("backup", "Rename or suspend a set")
    def a_set_is_suspended_and_renamed(self, lines):
        self.type(lines)
        expect(self.snapshots("pictures"), "its snapshots have the new name")
        self.machine.sudo("quloud sets rename pictures photos")

    @follows("backup", "Back up now")
    def backups_are_started_by_hand(self, lines):
        self.files(readme.DOCUMENTS, "report.odt")
        before = self.snapshots()
        self.type(lines)
        sets = [one.get("set") or "" for one in self.snapshots() if one["id"] not in {old["id"] for old in before}]
        expect(set(sets) == {"", "documents", "photos"} and sets.count("photos") == 2, f"each has a new snapshot: {sets}")

    @follows("backup", "Exclude files")
    def patterns_exclude_what_the_page_says(self, lines):
        self.files("/home/ada", "Downloads/film", "a.tmp", "keep.tmp", "code/node_modules/b", "code/main.c")
        self.type(lines[:-1])
        listing = self._listing(self._backed_up("home"))
        expect("keep.tmp" in listing and "a.tmp" not in listing and "film" not in listing, f"the set's patterns hold:\n{listing}")
        self.type(lines[-1:])
        listing = self._listing(self._backed_up("home"))
        expect("main.c" in listing and "node_modules" not in listing, f"so do those for every backup:\n{listing}")
        self.machine.sudo("quloud sets remove home")

    @follows("backup", "Pause or cancel")
    def work_is_paused(self, lines):
        self.machine.sudo("quloud sets add slow /srv/scans --schedule manual -o before='sleep 900'")
        backup = self.machine.begin("quloud backup slow")

        def running():
            return [one["operation"] for one in self.machine.json("quloud operations") if one["operation"]["name"] == "backup"]

        number = str(eventually("the backup runs", running)[0]["id"])
        try:
            self.type(lines, {"7": number})
            expect(running()[0]["isPaused"], "the backup is paused")
        finally:
            backup.interrupt().ends(130)
        self.machine.sudo("quloud sets remove slow")

    @follows("backup", "Run commands before and after")
    def a_command_runs_before_the_backup(self, lines):
        self.machine.sudo("install -d -o quloud /srv/dumps")
        self.type(lines, {"dump-shop": "echo orders"})
        dump = self.machine.sudo(f"quloud dump {self._backed_up('shop')} /srv/dumps/shop.dump").output
        expect(dump == "orders\n", "the snapshot has its output")

    @follows("backup", "Back up a stream, a device or a list")
    def a_stream_a_device_and_a_list_are_backed_up(self, lines):
        small = Disk(self.internet, "small", megabytes=4)
        small.plug(self.machine, "/mnt/small", "ro")
        self.machine.write("~/list.txt", "/srv/scans/lease.pdf\n")
        self.type(lines, {"pg_dump": "echo", "/dev/sdb1": small.device})
        newest = sorted(self.snapshots(), key=lambda one: one["createdAt"])[-3:]
        stream, device, listed = (self._listing(one["id"]) for one in newest)
        expect("shop.sql" in stream and ".img" in device and "lease.pdf" in listed, "each has its file")
        # `restore --all --to /` would write these into the root folder, which the machines share with the test's.
        self.machine.sudo(f"quloud forget {newest[0]['id']} {newest[1]['id']}")

    @follows("backup", "Warnings about the source")
    def an_intended_loss_is_accepted(self, lines):
        self.files("/srv/photos/party", *(f"{number}.jpg" for number in range(200)))
        self.machine.sudo("quloud backup photos")
        self.machine.sudo("rm -r /srv/photos/party")
        self.machine.sudo("quloud backup photos", 3)
        self.type(lines)
        self.machine.sudo("quloud backup photos")

    @follows("restore", "With commands")
    def files_are_restored(self, lines):
        report = self.machine.path(f"{readme.DOCUMENTS}/report.odt")
        report.unlink()
        self.type(lines)
        expect(report.read_text() == "report.odt\n", "the deleted file is back in its place")
        expect(readme.has_files_of(self.machine, self.machine), "the set is in /srv/restored")
        expect(not self.machine.path("/srv/restored/srv/photos").exists(), "a dry run writes nothing")

    @follows("restore", "Replace existing files")
    def a_dry_run_names_what_would_be_deleted(self, lines):
        self.files("/srv/photos", "intruder.php")
        shown = self.type(lines, {"site@": "photos@"})
        expect("would delete" in shown and "intruder.php" in shown, f"it names the file:\n{shown}")
        expect(self.machine.path("/srv/photos/intruder.php").exists(), "and leaves it")

    @follows("restore", "Undo a restore")
    def a_restore_is_undone(self, lines):
        self.machine.write("/srv/photos/notes.txt", "newer\n")
        self.machine.sudo("quloud restore photos --to / --overwrite --undoable")
        expect(self.machine.path("/srv/photos/notes.txt").read_text() == "notes.txt\n", "the file is replaced")
        self.type(lines, {"5be1": self.machine.json("quloud restores")[0]["id"]})
        expect(self.machine.path("/srv/photos/notes.txt").read_text() == "newer\n", "the newer file is back")

    @follows("retention", "Set a policy")
    def a_policy_is_set(self, lines):
        expect(self.snapshots("documents")[-1]["id"][:8] in self.type(lines), "the dry run lists the snapshots")

    @follows("retention", "Snapshots that a policy keeps anyway")
    def a_snapshot_is_pinned(self, lines):
        self.type(lines, {"2026-01-01": time.strftime("%F", time.gmtime())})
        expect(self.snapshots("documents")[-1]["isPinned"], "the day's last snapshot is pinned")

    @follows("retention", "Forget snapshots by hand")
    def snapshots_are_forgotten(self, lines):
        self.forgotten, other = (one["id"] for one in self.snapshots("home")[:2])
        before = len(self.snapshots("photos"))
        self.type(lines, {"3f9c": self.forgotten, "8b1f": other})
        expect(not {self.forgotten, other} & {one["id"] for one in self.snapshots()}, "both are gone")
        expect(len(self.snapshots("photos")) < before, "the policy has thinned out the set")

    @follows("retention", "Undo a forget")
    def a_forget_is_undone(self, lines):
        self.type(lines, {"3f9c": self.forgotten})
        expect("main.c" in self._listing(self.forgotten), "the snapshot is back")

    @follows("retention", "Remove a file from all snapshots")
    def a_file_is_removed_from_all_snapshots(self, lines):
        self.files("/home/ada", "passwords.txt")
        self.machine.sudo("quloud backup /home/ada/passwords.txt /srv/scans")
        self.machine.sudo("quloud find passwords.txt")
        self.type(lines)
        self.machine.sudo("quloud find passwords.txt", 10)
