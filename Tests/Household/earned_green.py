"""Status is green only with a recent backup on another disk, and stays so when a first friend joins."""

import readme
from disks import Disk
from lifetime_machines import AgeingMachine, Clock, mount_scratch
from own_stores import findings, stores
from story import eventually, expect


def story(internet):
    clock, disk = Clock(internet.folder / "clock"), Disk(internet, "usb")
    nas = AgeingMachine(internet.home(), "nas", clock, mount_scratch(internet.folder / "scratch", 200))
    readme.fill_home(nas)
    disk.plug(nas)
    clock.advance(330)
    nas.sudo("quloud init")
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.sudo(f"quloud sets add docs {readme.DOCUMENTS} --schedule daily")
    readme.start(nas)

    def is_green():
        # The node's own drill begins only ten minutes after its start.
        if "drill_old" in findings(nas):
            nas.sudo("quloud drill docs")
        return nas.json("quloud snapshots") and nas.sudo("quloud status", None).status == 0

    def await_green():
        eventually("status is green", is_green)

    def a_backup_from_the_future_says_nothing():
        await_green()
        nas.stop()
        clock.advance(-330)
        status = nas.sudo("quloud status", None)
        readme.start(nas)
        status.says("the last backup of docs is dated in the future")
        expect(status.status == 3 and "in 329 d" not in status.text, status.text)
        # The scheduler's random delay of up to two minutes does not apply.
        eventually("the schedule runs again", lambda: len(nas.json("quloud snapshots")) == 2)
        await_green()

    def months_without_a_backup_lead_the_status():
        nas.sudo("quloud config set limits.only_if false")
        nas.stop()
        clock.advance(160)
        readme.start(nas)
        text = nas.sudo("quloud status", 3).output
        expect(text.startswith("docs has not been backed up since") and "up to date" not in text, text)
        nas.sudo("quloud config set limits.only_if true")
        await_green()
        clock.advance(-160)
        await_green()

    def a_set_on_the_disk_of_its_store_is_not_protected():
        nas.namespaces.shell("mkdir /mnt/usb/films; echo film >/mnt/usb/films/one")
        nas.sudo("quloud sets add films /mnt/usb/films --schedule manual")
        eventually("the change is noticed", lambda: stores(nas)["usb"]["sharesDisk"])
        nas.sudo("quloud backup films", None)
        nas.sudo("quloud status", 3).says("the only replica of films is in store usb")
        nas.sudo("quloud forget " + " ".join(one["id"] for one in nas.json("quloud snapshots") if one["set"] == "films"))
        nas.sudo("quloud sets remove films")
        eventually("the disk is apart again", lambda: not stores(nas)["usb"]["sharesDisk"])
        await_green()

    def the_first_friend_raises_no_alarm():
        nas.home.forward(4222, nas.address)
        nas.sudo("quloud config set broker.listen=0.0.0.0:4222 broker.public_host=hub.example")
        await_green()
        readme.join(nas, "garden")
        eventually("the friend has a replica", lambda: any(
            holder["valid"] + holder["unproved"] for holder in nas.json("quloud status", None)[0]["owner"]["holders"]))
        eventually("no replica is missing", lambda: "chunks_below_quorum" not in findings(nas))
        nas.sudo("quloud backup docs")
        expect(nas.json("quloud status")[0]["owner"]["quorum"] == 1, "the default follows the members")

    yield a_backup_from_the_future_says_nothing
    yield months_without_a_backup_lead_the_status
    yield a_set_on_the_disk_of_its_store_is_not_protected
    yield the_first_friend_raises_no_alarm
