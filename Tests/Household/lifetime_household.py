"""The household of the lifetime story: what it has, and the steps of which its events are made."""

import shlex
import shutil
import sqlite3
import time
from contextlib import closing

import lifetime_files as files
import readme
from disks import Disk
from lifetime_files import MB, RESTORED, SETS
from lifetime_machines import AgeingMachine, Clock, mount_scratch, preloading
from own_buckets import Cloud
from routers import await_broker
from s3_servers import BUCKET, Garage
from story import PATIENCE, expect

# A node renews a lease when half of it is over. The default one would take twice as many steps through the years.
LEASE, HALF_YEAR = "400d", 182


def until(what, obstacle):
    """Waits while `obstacle` returns something, which a failure shows."""
    end, pause = time.monotonic() + PATIENCE, 0.1
    while found := obstacle():
        expect(time.monotonic() < end, f"within {PATIENCE} s, {what}: {found}")
        time.sleep(pause)
        pause = min(2 * pause, 1)


class Household:
    def __init__(self, internet, size, figures, old_release):
        """`old_release` is the program that the household starts with; None for the one under test."""
        self.internet, self.size, self.figures, self.old_release = internet, size, figures, old_release
        self.began, self.clock = time.monotonic(), Clock(internet.folder / "clock")
        self.cloud = Cloud(internet, Garage)
        self.cloud.server.environment |= preloading(self.clock.folder)
        self.bucket = f"s3://{BUCKET}/nas {self.cloud.options}"
        self.disk = Disk(internet, "usb", megabytes=2000 + 2 * size.megabytes)
        # For the files, and one restored copy of them.
        self.scratch = mount_scratch(internet.folder / "scratch", 2000 + 5 * size.megabytes // 2)
        # The first household is the one that hub.example names.
        self.friends_homes = [internet.home() for _ in range(3)]
        self.nas = self.machine(internet.home(), "nas", old_release)
        self.friends, self.sets, self.words, self.documents = [], [], None, None
        # The versions of the documents in each of their snapshots.
        self.history = {}
        self.last_snapshots = set()

    def machine(self, home, name, program=None):
        return AgeingMachine(home, name, self.clock, self.scratch, program)

    def tell(self, text):
        print(f"  {time.monotonic() - self.began:4.0f} s, day {self.clock.days}: {text}", flush=True)

    # What Ada sees

    def status(self):
        return self.nas.json("quloud status", None)[0]

    def state_of(self, name):
        store = next(store for store in self.status()["owner"]["stores"] if store["name"] == name)
        return store["destination"]["state"]

    def snapshots(self, name):
        return [snapshot for snapshot in self.nas.json("quloud snapshots") if snapshot["set"] == name]

    def events(self, name):
        return [event for event in self.nas.json("quloud events --last 3000")[0] if event["event"] == name]

    def await_green(self):
        """Also until every store and every friend has all that it should."""
        def obstacle():
            outcome = self.nas.sudo("quloud status --json", None)
            if outcome.status != 0:
                return outcome.objects[0]["findings"] if outcome.output else outcome.text
            owner = outcome.objects[0]["owner"]
            present = [store for store in owner["stores"] if store["name"] != "usb" or self.disk.machine]
            behind = [store for store in present if store["lackingChunks"] or not store["isCurrent"]]
            return behind or owner["work"] or (self.friends and (owner.get("isUnchecked") or owner["pending"]))
        until("status is green", obstacle)

    def chunks_in_trash(self):
        """Of the disk, while the node is stopped. No command tells."""
        folder, = self.nas.path("/var/lib/quloud/stores").iterdir()
        # In place, SQLite could leave files that belong to root.
        copy = shutil.copytree(folder, self.internet.folder / "index")
        with closing(sqlite3.connect(copy / "index.sqlite")) as database:
            return database.execute("SELECT trashed FROM usage").fetchone()[0]

    # Time

    def back_up_documents(self):
        """As a line in Ada's crontab would. The node's own scheduler takes five seconds to notice a new day."""
        report = self.nas.json("quloud backup documents")[-1]
        expect(report["isProtected"] and not report["problems"], f"the backup is complete: {report}")
        self.history[report["snapshot"]] = list(self.documents.versions)
        self.figures.note_backups(self.nas)

    def nights_pass(self, count):
        for _ in range(count):
            # A request that is under way when the clock jumps would be too old for its receiver.
            until("the node is idle", lambda: self.nas.json("quloud operations"))
            self.clock.advance(1)
            self.documents.change_one_percent(self.nas)
            self.back_up_documents()
            if len(self.history) % 20 == 0:
                self.tell(f"{len(self.history)} backups of the documents")
        self.drill()

    def drill(self):
        """The node's own drills begin only after ten real minutes."""
        self.nas.sudo("quloud drill")

    def await_scheduled_backups(self):
        def obstacle():
            sets = [one for one in self.status()["owner"]["sets"] if "schedule" in one]
            return [one for one in sets if one["isRunning"] or one["dueAt"] <= self.clock.now]
        until("the scheduled backups are made", obstacle)
        self.figures.note_backups(self.nas)

    def await_upkeep_of_stores(self):
        """The listing after which a store empties its trash. Outside the daily hour, it is due after two days."""
        def obstacle():
            return [store for store in self.nas.json("quloud stores") if store.get("listedAt", 0) < self.clock.jumped_at]
        until("the stores are checked", obstacle)

    def days_pass_switched_off(self, days):
        """No jump of the clock brings a prune or the renewal of a certificate forward, but a node's start does."""
        self.stop()
        for friend in reversed(self.friends):
            friend.stop()
        self.clock.advance(days)
        for friend in self.friends:
            readme.start(friend)
        await_broker(self.friends)
        self.start()
        self.await_upkeep_of_stores()

    def half_a_year_passes(self):
        self.days_pass_switched_off(HALF_YEAR)
        self.await_scheduled_backups()
        self.documents.change_one_percent(self.nas)
        self.back_up_documents()
        self.await_audits()
        self.drill()

    def await_audits(self):
        def obstacle():
            holders = self.status()["owner"]["holders"]
            return [holder for holder in holders if holder.get("oldestProof", 0) < self.clock.jumped_at]
        until("every friend has proved all its replicas again", obstacle)

    def add_set(self, name, options):
        self.nas.sudo(f"quloud sets add {name} {SETS[name]} {options}")
        self.sets.append(name)

    # The machine

    def stop(self):
        self.figures.quloud.note_daemon(self.nas)
        self.nas.stop()

    def start(self):
        readme.start(self.nas)

    def settle(self):
        """Before a loss: notes what a recovery has to bring back."""
        self.await_scheduled_backups()
        self.await_green()
        self.last_snapshots = {snapshot["id"] for snapshot in self.nas.json("quloud snapshots")}

    def lose_machine(self):
        """Returns it. The disk and the bucket survive, and the new machine has neither yet."""
        lost = self.nas
        self.settle()
        self.figures.quloud.note_daemon(lost)
        lost.kill()
        self.disk.unplug()
        self.cloud.stop()
        lost.destroy()
        self.nas = self.machine(lost.home, "nas")
        return lost

    def invitation(self, arguments):
        return shlex.quote(self.friends[0].json(f"quloud invite {arguments} --ticket")[0]["code"])

    def recover(self, command, status=0):
        outcome = self.nas.sudo(f"{command} --words-file - --json", status, given=" ".join(self.words))
        return next(report for report in outcome.objects if "missingChunks" in report)

    def recover_completely(self, command):
        report = self.recover(command)
        expect(not report["missingChunks"] and not report["unlearntSnapshots"], f"nothing is missing: {report}")
        found = {snapshot["id"] for snapshot in self.nas.json("quloud snapshots")}
        expect(found == self.last_snapshots, f"all snapshots are back, and no others: {found ^ self.last_snapshots}")

    def take_up_disk(self):
        """After a recovery from elsewhere. The disk has everything already."""
        self.disk.plug(self.nas)
        before = set(self.disk.packs)
        self.nas.sudo("quloud stores add usb /mnt/usb")
        self.await_green()
        added = sum(pack.stat().st_size for pack in set(self.disk.packs) - before)
        expect(added < MB, f"the disk gets no second copy, but it got {added} bytes")

    def take_up_bucket(self):
        self.cloud.serve(self.nas)
        self.nas.sudo("quloud stores edit cloud --credentials key.txt")

    # Restores

    def expect_files_of(self, original, below):
        for name in self.sets:
            files.expect_same(original.path(SETS[name]), self.nas.path(below + SETS[name]))

    def restore_everything(self, lost):
        self.nas.sudo("quloud restore --all --to /")
        self.expect_files_of(lost, "")
        shutil.rmtree(lost.path("~"))
        self.restore_oldest_documents()

    def restore_beside(self):
        self.nas.sudo(f"quloud restore --all --to {RESTORED}")
        self.expect_files_of(self.nas, RESTORED)
        shutil.rmtree(self.nas.path(RESTORED))

    def restore_oldest_documents(self):
        oldest = min(self.snapshots("documents"), key=lambda snapshot: snapshot["createdAt"])["id"]
        self.nas.sudo(f"quloud restore {oldest} --to {RESTORED}")
        self.documents.expect_in(self.nas.path(RESTORED + SETS["documents"]), self.history[oldest])
        shutil.rmtree(self.nas.path(RESTORED))
