"""Disks that `stores add` mounts whenever they are plugged in, and that `stores eject` unmounts."""

import re

import manual
import readme
from disks import Disk, run, with_hotplug
from machine import Machine
from own_stores import FOLDERS, catches_up, change, expect_restored, recover, stores
from story import eventually, expect

UNITS = "/etc/systemd/system"


def units(machine):
    return sorted(machine.path(UNITS).rglob("*.mount"))


def follow_advice(machine, outcome):
    for command in re.findall("`(sudo .*?)`", outcome.text):
        machine.sudo(command)


def story(internet):
    nas = with_hotplug(Machine(internet.home(), "nas"))
    readme.fill_home(nas)
    usb, sold = Disk(internet, "usb", label="backup"), Disk(internet, "sold", "exfat", label="$(id) %n")
    words = readme.words_in(nas.sudo("quloud init").text)
    nas.start()

    def the_manuals_command_mounts_a_disk():
        usb.attach(nas)
        line, = manual.commands("docs/disks-and-buckets.md", "Add a disk")
        nas.sudo(line.replace("/dev/sdb1", "/dev/disk/by-label/backup")).says(f"created store usb in {usb.point}")
        expect({"nosuid", "nodev", "noexec"} <= usb.mounts[usb.point], "nothing on it can be run")
        nas.sudo(f"quloud sets add documents {FOLDERS} --schedule manual")
        nas.sudo("quloud backup documents")

    def a_refusal_leaves_nothing_behind():
        before, blank = units(nas), Disk(internet, "blank", megabytes=200)
        blank.attach(nas)
        nas.sudo(f"quloud stores add usb {blank.device}", 2).says("a store named usb exists")
        expect(not blank.mounts and not nas.path(blank.point).exists(), "the mount is taken back")
        nas.sudo(f"quloud stores add other {usb.device}", 2).says(f"quloud stores add usb {usb.device}")
        nas.namespaces.shell(f"mount {blank.device} /boot")
        try:
            nas.sudo(f"quloud stores add other {blank.device}", 2).says("disk of the system")
        finally:
            nas.namespaces.shell("umount /boot")
        blank.detach()
        run("wipefs", "--all", blank.image)
        blank.attach(nas)
        nas.sudo(f"quloud stores add other {blank.device}", 2).says("has no file system")
        blank.detach()
        nas.sudo(f"quloud stores add other {blank.device}", 10).says("there is no disk at")
        expect(units(nas) == before and usb.mounts, "the units are as they were")

    def exfat_that_a_desktop_has_mounted_gets_advice_that_works():
        sold.attach(nas)
        nas.namespaces.shell(f"mkdir /mnt/desk; mount.exfat-fuse -o uid=1000,umask=077 {sold.device} /mnt/desk")
        nas.sudo(f"quloud stores add sold {sold.device}", 2).says("already mounted on /mnt/desk")
        follow_advice(nas, nas.sudo("quloud stores add sold /mnt/desk", 1))
        catches_up(nas, "sold")
        expect(not any("$(id)" in unit.read_text() for unit in nas.path(UNITS).glob("*.mount")), "no label reaches a unit")

    def a_disk_in_use_is_not_to_be_unplugged():
        with open(next(usb.path.glob("quloud-store/heads/*")), "rb"):
            nas.sudo("quloud stores eject usb", 1).says("still mounted .* do not unplug")
        expect("can be unplugged" not in nas.sudo("quloud stores").says("usb .*")[0], "nor does the list say so")

    def an_ejected_disk_stays_unmounted_until_it_is_plugged_in_again():
        for name, disk, other in ("usb", usb, sold), ("sold", sold, usb):
            nas.sudo(f"quloud stores eject {name}").says("up to date; you can unplug it")
            expect(not disk.mounts and other.mounts, "this disk alone is unmounted")
            store = stores(nas)[name]
            expect(store["isUnmounted"] and not store["survivesBreakIn"], f"it is not unplugged yet: {store}")
            disk.detach()
            expect(stores(nas)[name]["state"] == "unplugged", "now it is")
            change(nas)
            nas.sudo("quloud backup documents")
            disk.attach(nas)
            catches_up(nas, name)

    def a_disk_at_another_mount_point_is_recognized():
        nas.sudo("quloud stores eject usb")
        nas.namespaces.shell(f"mkdir /mnt/other; mount {usb.device} /mnt/other")
        eventually("the node notices", lambda: "usb has moved to /mnt/other" in nas.sudo("quloud status", None).text)
        follow_advice(nas, nas.sudo("quloud status", 3))
        expect(stores(nas)["usb"]["place"] == "/mnt/other", "the store has followed it")
        catches_up(nas, "usb")

    def removing_a_store_removes_its_unit():
        nas.sudo("quloud stores remove usb")
        nas.sudo("umount /mnt/other")
        usb.detach()
        usb.attach(nas)
        expect(not usb.mounts and len(units(nas)) == 2, "only the other disk's unit and its link are left")

    def the_same_command_begins_a_recovery():
        new = with_hotplug(Machine(internet.home(), "new"))
        usb.detach()
        usb.attach(new)
        source = new.sudo(f"quloud stores add usb /dev/disk/by-uuid/{usb.uuid}").says("recover --from (.*)`")[1]
        recover(new, source, words)
        new.start()
        expect_restored(nas, new)
        eventually("the service may write to it", lambda: stores(new)["usb"]["destination"]["state"] == "ready")

    yield the_manuals_command_mounts_a_disk
    yield a_refusal_leaves_nothing_behind
    yield exfat_that_a_desktop_has_mounted_gets_advice_that_works
    yield a_disk_in_use_is_not_to_be_unplugged
    yield an_ejected_disk_stays_unmounted_until_it_is_plugged_in_again
    yield a_disk_at_another_mount_point_is_recognized
    yield removing_a_store_removes_its_unit
    yield the_same_command_begins_a_recovery
