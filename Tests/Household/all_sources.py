"""A machine with two rotating disks is lost, and each recovery starts with only one of them."""

import readme
from disks import Disk
from own_stores import change, findings, new_machine, recover
from story import eventually, expect


def awaited(machine):
    return sorted(source["name"] for source in machine.json("quloud status", None)[0]["owner"].get("awaitedSources", []))


def snapshots(machine):
    return [snapshot["id"] for snapshot in machine.json("quloud snapshots")]


def rotation(internet):
    """Each disk has a backup of its own, and `usb` the last."""
    usb, vault = Disk(internet, "usb"), Disk(internet, "vault")
    nas = new_machine(internet, "nas")
    readme.fill_home(nas)
    words = readme.words_in(nas.sudo("quloud init").text)
    usb.plug(nas)
    vault.plug(nas, "/mnt/vault")
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.sudo("quloud stores add vault /mnt/vault")
    nas.sudo(f"quloud sets add documents {readme.DOCUMENTS} {readme.PICTURES}")
    nas.sudo("quloud backup documents")
    usb.unplug()
    (passing := nas.path(f"{readme.PICTURES}/passing.jpg")).write_bytes(b"only on the vault" * 1000)
    nas.sudo("quloud backup documents")
    passing.unlink()
    vault.unplug()
    usb.plug(nas)
    change(nas)
    nas.sudo("quloud backup documents")
    usb.unplug()
    made = snapshots(nas)

    def replacement(name, disk, point, status):
        for plugged in usb, vault:
            if plugged.machine:
                plugged.unplug()
        new = new_machine(internet, name)
        disk.plug(new, point)
        return new, recover(new, point, words, status)

    def data_on_the_other_disk_is_not_checked_and_nothing_is_written():
        new, recovery = replacement("first", usb, "/mnt/usb", 3)
        recovery.says("quloud stores add vault /mnt/vault")
        recovery.says("not checked yet")
        expect({"recovery_waits", "chunks_unchecked"} <= findings(new).keys(), f"status says so: {findings(new)}")
        expect("no replica left" not in new.sudo("quloud status", 3).text, "nothing counts as lost")
        for command in "backup documents", "prune", f"forget {made[0]}", "key rotate":
            new.sudo(f"quloud {command}", 13).says("recover --without vault")
        new.sudo("quloud restore --all --to /")
        new.sudo("quloud recover --without valut", 10).says("waiting for disk vault")
        new.sudo("quloud recover --without vault").says("backups can go on")
        expect("chunks_lost" not in findings(new), "a disk that may still come is not a loss")

    def the_running_node_takes_the_newer_history_of_a_disk_that_appears():
        new, _ = replacement("second", vault, "/mnt/vault", 0)
        expect(snapshots(new) == made[:2] and awaited(new) == ["usb"], "it has the older history")
        readme.start(new)
        new.sudo("quloud restore --all --to /")
        vault.unplug()
        usb.plug(new)
        new.sudo("quloud stores add usb /mnt/usb")
        eventually("it has heard from the disk", lambda: not awaited(new))
        expect(snapshots(new) == made, "it has the newest history, and has not backed up the older files")
        new.sudo("quloud backup documents", 13).says("newer snapshots")
        new.sudo(new.sudo("quloud status", 3).says("newer snapshots have arrived(.|\n)*?`(quloud restore .*?)`")[2])
        expect("paused" not in findings(new), "the hint ends the hold")
        expect(new.path(f"{readme.PICTURES}/passing.jpg").exists(), "a file that was deleted later stays")
        new.path(f"{readme.PICTURES}/passing.jpg").unlink()
        expect(readme.has_files_of(nas, new, ""), "the files are as in the last backup")
        new.stop()

    def a_second_command_adds_to_the_first():
        new, _ = replacement("third", usb, "/mnt/usb", 3)
        usb.unplug()
        vault.plug(new)
        recover(new, "/mnt/usb", words, (0, 3))
        expect(snapshots(new) == made and not awaited(new), "the older disk takes nothing back")
        expect(not {"chunks_lost", "chunks_unchecked"} & findings(new).keys(), f"all data is found: {findings(new)}")
        vault.unplug()

    def a_disk_in_its_old_place_is_asked_at_once():
        new = new_machine(internet, "fourth")
        usb.plug(new)
        vault.plug(new, "/mnt/vault")
        recover(new, "/mnt/vault", words).says("asking store usb too")
        expect(snapshots(new) == made, "it has the newest history")
        new.sudo("quloud restore --all --to /")
        expect(readme.has_files_of(nas, new, ""), "the files are as in the last backup")
        new.sudo("quloud backup documents")

    yield data_on_the_other_disk_is_not_checked_and_nothing_is_written
    yield the_running_node_takes_the_newer_history_of_a_disk_that_appears
    yield a_second_command_adds_to_the_first
    yield a_disk_in_its_old_place_is_asked_at_once


STORIES = {"all-sources": rotation}
