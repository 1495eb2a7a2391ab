"""An owner with one disk and no friends: it fills, warns, gets room, and is replaced and removed."""

import os
import re
from pathlib import Path

import manual
import readme
from disks import Disk
from full_stores import MB, expect_restores, fill, started, write
from lifetime_machines import AgeingMachine, Clock, mount_scratch
from own_stores import catches_up, findings, stores
from story import eventually, expect
from user import User
from web_ui import one_after_another

GUIDE = "docs/disks-and-buckets.md"
PROJECT = "/srv/documents/project"
NOT_FOR_ONE_DISK = re.compile(r"holder(?! or store)|quorum|replication factor", re.IGNORECASE)


def free_bytes(disk):
    room = os.statvfs(disk.path)
    return room.f_bavail * room.f_frsize


def expect_no_holders(machine):
    """In the words of any finding."""
    for finding in machine.json("quloud status", None)[0]["findings"]:
        expect(not NOT_FOR_ONE_DISK.search(finding["text"] + finding["hint"]), f"it suits an owner with one disk: {finding}")


def expect_frees(disk, promised, make_room):
    before = free_bytes(disk)
    make_room()
    freed = free_bytes(disk) - before
    expect(abs(freed - promised) < promised / 10, f"about the {promised} bytes promised are freed, not {freed}")


class Life:
    """Each public method is a test, and they run in this order."""

    def __init__(self, internet):
        self.internet, self.clock = internet, Clock(internet.folder / "clock")
        self.nas = AgeingMachine(internet.home(), "nas", self.clock, mount_scratch(internet.folder / "scratch", 50))
        self.usb, self.big = Disk(internet, "usb", megabytes=140), Disk(internet, "big", megabytes=300)
        self.user = None

    def _two_days_pass(self, status=0):
        self.clock.advance(2)
        write(self.nas, PROJECT, 2 * MB)
        return self.nas.sudo("quloud backup documents", status)

    def _choices(self):
        return {(one["kind"], one.get("backup")): one for one in self.nas.json("quloud stores room usb")[0]["choices"]}

    def _picture(self, name):
        if folder := os.environ.get("QULOUD_TEST_PICTURES"):
            self.user.waits()
            self.user.photograph(Path(folder), name)

    def _manage(self, name):
        self.user.press("Settings")
        self.user.press(f"Manage store {name}")
        self.user.waits()

    def a_new_disk_has_a_gauge_and_no_forecast(self):
        nas = self.nas
        self.usb.plug(nas)
        nas.sudo("quloud init")
        readme.start(nas)
        nas.sudo("quloud stores add usb /mnt/usb")
        write(nas, "/srv/films/film", 5 * MB)
        nas.sudo("quloud backup /srv/films")
        for number in range(20):
            write(nas, f"/srv/documents/letter{number}", 200_000)
        nas.sudo("quloud sets add documents /srv/documents --schedule manual")
        nas.sudo("quloud backup documents")
        self._two_days_pass()
        nas.sudo(manual.commands(GUIDE, "Watch the space")[0]).says(r"\[#+\+*\.+\] .* backups, .* other, .* free\n.*not known yet")
        space = stores(nas)["usb"]["space"]
        expect(space["freeBytes"] == free_bytes(self.usb) and 11 * MB < space["ownBytes"] < 12 * MB, f"the gauge is right: {space}")

    def it_warns_weeks_before_it_is_full(self):
        while findings(self.nas).get("own_store_filling") != 2:
            self._two_days_pass()
        warned_on = self.clock.days
        self.nas.sudo("quloud status", 3).says(r"store usb will be full in about 4 weeks.*\n.*quloud stores room usb")
        while (backup := self._two_days_pass((0, 3))).status == 0:
            pass
        backup.says("store usb is full.*\n.*`quloud stores room usb`")
        expect(warned_on > 8 and 24 <= self.clock.days - warned_on <= 34, f"warned on day {warned_on}, full on day {self.clock.days}")
        expect_no_holders(self.nas)

    def making_room_frees_what_it_promises_and_the_backup_follows(self):
        nas = self.nas
        listing, command = manual.commands(GUIDE, "Make room")[:2]
        nas.sudo(listing).says(command.removeprefix("sudo "))
        choice = self._choices()["keep-year", "documents"]
        nas.sudo("quloud pause 1h")
        expect_frees(self.usb, choice["bytes"], lambda: nas.sudo(command).says(r"forgot \d+ snapshots; store usb now has room"))
        nas.sudo("quloud resume")
        eventually("the failed backup is made", lambda: nas.json("quloud snapshots")[-1]["createdAt"] > self.clock.jumped_at)
        eventually("the alarms end", lambda: not {"backup_failed", "own_store_full"} & set(findings(nas)))
        nas.sudo("quloud sets").says("7 daily, 4 weekly")
        expect_restores(nas, "documents", PROJECT)

    def the_browser_shows_the_gauge_and_makes_room(self):
        self.user = user = User(inside=("nsenter", f"--target={self.nas.namespaces.process.pid}", "--net"))
        user.open(self.nas.sudo("quloud page").says(r"http\S+#code=\w+")[0])
        for control in "Settings", "Set a password":
            user.press(control)
        user.set_password()
        user.press("Save")
        user.sees("Change the password")
        self._picture("settings")
        self._manage("usb")
        user.sees(r"Backups: [\d.]+.MiB.*Free: .*It grows by .* a day, and will be full in about")
        expect(not user.unnamed(), "every control has a name")
        self._picture("store")

        def forget_the_film():
            user.press("Forget all of /srv/films")
            user.sees("This cannot be undone")
            self._picture("store-confirm")
            user.press("Delete for good")
            user.confirm()
            user.sees("Forgot 1 snapshot; store usb now has room for")
        expect_frees(self.usb, self._choices()["retired", "/srv/films"]["bytes"], forget_the_film)
        user.sees_no("Forget all of")

    def the_browser_marks_it_off_site_and_ejects_it(self):
        user = self.user
        for control in "Change: Off site", "It is kept in another building", "Save":
            user.press(control)
        user.sees(r"Off site\s+yes")
        user.press("Change: Allowed absence")
        user.type("Raise an alarm after", "soon")
        user.press("Save")
        user.sees("away_max")
        user.type("Raise an alarm after", "5w")
        user.press("Save")
        user.sees("35 days")
        user.press("Eject")
        user.sees("ejected; unmount it before you unplug it")
        self.usb.unplug()
        user.sees("unplugged, last up to date.*Free: .*These figures are from")
        expect_no_holders(self.nas)
        self.usb.plug(self.nas)
        catches_up(self.nas, "usb")

    def removing_the_only_disk_names_what_would_be_lost(self):
        self.user.press("Remove…")
        self.user.sees("This would have no copy left.*documents: .* including files of its newest snapshot")
        self._picture("store-remove")
        self.user.press("Cancel")

    def the_browser_replaces_it_while_it_is_full(self):
        nas, user = self.nas, self.user
        before = [snapshot["id"] for snapshot in nas.json("quloud snapshots")]
        oldest = nas.sudo(f"quloud dump {before[0]} {PROJECT} | sha256sum").output
        fill(self.usb)
        self.big.plug(nas, "/mnt/big")
        user.press("Replace…")
        self._picture("store-replace")
        user.press("Replace")
        user.sees("Add the new disk")
        user.type("Name", "big")
        for control in "/mnt/big", "Add":
            user.press(control)
        user.confirm()
        user.sees("The node no longer uses this store")
        big = stores(nas)
        expect(list(big) == ["big"] and big["big"]["isMarkedOffSite"] and big["big"]["awayMaxSeconds"] == 35 * 86_400, f"it took over: {big}")
        self.usb.unplug()
        expect(nas.sudo(f"quloud dump {before[0]} {PROJECT} | sha256sum").output == oldest, "what only the old disk had is back")
        user.press("Overview")
        user.sees("Store big: it has all the data of store usb")
        # A request for the password is a 403, and the wrong duration a 400.
        complaints = [one for one in user.complaints() if not re.search("status of 40[03]", one)]
        expect(not complaints, f"the browser has no complaint: {complaints}")


def story(internet):
    life = Life(internet)
    try:
        yield from one_after_another([getattr(life, name) for name in vars(Life) if not name.startswith("_")])
    finally:
        if life.user:
            life.user.__exit__()


def replacement(internet):
    nas = started(internet, "nas")
    disks = {name: Disk(internet, name, megabytes=150) for name in ("usb", "other", "big", "third")}

    def add(name):
        disks[name].plug(nas, f"/mnt/{name}")
        nas.sudo(f"quloud stores add {name} /mnt/{name}")

    add("usb")
    add("other")
    for number in range(20):
        write(nas, f"/srv/documents/letter{number}", 200_000)
    nas.sudo("quloud sets add documents /srv/documents --schedule manual --to usb")
    for _ in range(2):
        write(nas, PROJECT, MB)
        nas.sudo("quloud backup documents")
    oldest = f"quloud dump {nas.json('quloud snapshots')[0]['id']} {PROJECT} | sha256sum"
    content = nas.sudo(oldest).output

    def wrong_names_change_nothing():
        nas.sudo("quloud stores replace usb big", 10).says("add the new disk first")
        nas.sudo("quloud stores replace usb usb", 2).says("cannot replace itself")
        nas.sudo("quloud stores replace usb --cancel", 10).says("is not being replaced")
        nas.sudo("quloud stores room usb everything", 2).says("no choice named")
        nas.sudo("quloud stores room usb retired documents", 10).says("nothing was changed")

    def a_replacement_waits_for_the_old_disk_across_a_restart():
        disks["usb"].unplug()
        add("big")
        nas.sudo("quloud stores replace usb big", 3).says("cannot copy .* of older versions in documents .usb is unplugged")
        nas.sudo("quloud stores replace other big", 2).says("still being replaced")
        nas.stop()
        readme.start(nas)
        eventually("status says what is missing", lambda: findings(nas).get("own_store_replacing") == 2)
        expect_no_holders(nas)
        disks["usb"].plug(nas)
        eventually("the node finishes by itself", lambda: "usb" not in stores(nas))
        disks["usb"].unplug()
        expect(nas.sudo(oldest).output == content, "the oldest version is on the new disk")
        expect(nas.json("quloud sets")[0]["to"] == ["big"], "the set goes to the new disk")

    def a_dead_disk_is_given_up_and_its_alarm_ends():
        disks["big"].unplug()
        add("third")
        nas.sudo("quloud stores replace big third", 3).says("stores remove big --force")
        nas.sudo("quloud stores remove big", 2).says("only replica of .* of older versions in documents")
        nas.sudo("quloud stores remove big --force").says("accept-losses")
        expect_no_holders(nas)
        for line in oldest.split(" | ")[0], "quloud repair":
            expect(not NOT_FOR_ONE_DISK.search(nas.sudo(line, None).text), f"{line} suits an owner without friends")
        nas.sudo("quloud repair --accept-losses", None)
        eventually("status is green", lambda: readme.is_green(nas))
        expect_restores(nas, "documents", PROJECT)

    def it_works_without_the_service():
        nas.stop()
        disks["usb"].plug(nas)
        nas.sudo("quloud stores add usb /mnt/usb")
        nas.sudo("quloud stores replace third usb").says("has taken the place of third")
        disks["third"].unplug()
        expect_restores(nas, "documents", PROJECT)

    yield from one_after_another([wrong_names_change_nothing, a_replacement_waits_for_the_old_disk_across_a_restart,
                                  a_dead_disk_is_given_up_and_its_alarm_ends, it_works_without_the_service])


STORIES = {"disk-life": story, "disk-replaced": replacement}
