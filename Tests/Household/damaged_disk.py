"""A disk damages data. The node repairs it, and says so."""

import os

import readme
from disks import Disk
from own_stores import catches_up, change, findings, follow_readme, stores
from story import eventually, expect

TOLD = "/var/lib/quloud/told-of-damage"


def story(internet):
    disk = Disk(internet, "usb")
    nas = follow_readme(internet, disk)

    def overwrite(size):
        with max(disk.packs, key=lambda pack: pack.stat().st_size).open("r+b") as pack:
            pack.seek(1_000_000)
            pack.write(os.urandom(size))

    def damage_is_repaired_and_reported():
        nas.configure(f'[[notify]]\ncommand = "cat >>{TOLD}"\nafter = "0s"')
        nas.sudo("quloud reload")
        change(nas, 5_000_000)
        nas.sudo("quloud backup documents")
        nas.sudo("quloud audit")
        overwrite(2_000_000)
        lost = len(nas.json("quloud audit", 4)[-1]["lost"])
        catches_up(nas, "usb")
        expect(readme.restores(nas), "the set comes back")
        expect(stores(nas)["usb"]["record"]["failures"] == lost, "the store's record has each loss once")
        nas.sudo("quloud stores", None).says(f"{lost} lost or damaged")
        nas.sudo("quloud status", 3).says("store usb has lost or damaged")
        eventually("the owner is told", lambda: nas.path(TOLD).exists() and "lost or damaged" in nas.path(TOLD).read_text())

    def a_clean_audit_ends_the_alarm():
        nas.sudo("quloud repair")
        nas.sudo("quloud audit --node usb")
        expect(findings(nas).get("own_store_damaged") == 1, "a note remains")
        nas.sudo("quloud status")

    yield damage_is_repaired_and_reported
    yield a_clean_audit_ends_the_alarm
