"""A disk without a free byte, a bucket at its cap, and a friend whose disk is full."""

import os
import shlex

import peers
import readme
from disks import Disk
from own_buckets import Cloud
from own_stores import catches_up, findings, new_machine, recover
from s3_servers import BUCKET, Garage
from story import eventually, expect

MB = 1_000_000


def write(machine, path, size):
    machine.path(path).parent.mkdir(exist_ok=True)
    machine.path(path).write_bytes(os.urandom(size))


def back_up(machine, folder, size):
    """Returns the id of a snapshot with one new file."""
    write(machine, f"{folder}/file", size)
    return machine.json(f"quloud backup {folder}")[-1]["snapshot"]


def expect_restores(machine, snapshot, file, original=None):
    machine.sudo(f"quloud restore {snapshot} --to /srv/restored --overwrite")
    content = (original or machine).path(file).read_bytes()
    expect(machine.path(f"/srv/restored{file}").read_bytes() == content, f"{file} comes back")


def fill(disk, leaving=0):
    """Another user's program takes the disk's space. Returns its file."""
    filler = disk.path / "filler"
    with open(filler, "ab", buffering=0) as file:
        # Not until a write fails: root would take ext4's reserved blocks too, and what the node frees would refill those.
        while (room := os.statvfs(disk.path)).f_bavail:
            os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, min(1 << 20, room.f_bavail * room.f_frsize))
        while leaving and (room := os.statvfs(disk.path)).f_bavail * room.f_frsize < leaving:
            file.truncate(os.fstat(file.fileno()).st_size - MB)
    return filler


def started(internet, name):
    machine = new_machine(internet, name)
    machine.words = readme.words_in(machine.sudo("quloud init").text)
    readme.start(machine)
    return machine


def story(internet):
    disk, nas = Disk(internet, "usb", megabytes=120), started(internet, "nas")
    disk.plug(nas)
    nas.sudo("quloud stores add usb /mnt/usb")
    letters = back_up(nas, "/srv/letters", 10_000)

    def a_film_that_does_not_fit_blocks_no_later_backup():
        write(nas, "/srv/media/film", 45 * MB)
        failed = nas.sudo("quloud backup /srv/media", 3)
        nas.path("/srv/media/film").unlink()
        expect_restores(nas, back_up(nas, "/srv/media", 3 * MB), "/srv/media/file")
        failed.says("store usb is full.*reserve")

    def forget_and_prune_need_no_free_byte():
        old = back_up(nas, "/srv/old", 20 * MB)
        filler = fill(disk)
        try:
            nas.sudo(f"quloud forget {old}")
            nas.sudo("quloud prune")
            expect_restores(nas, letters, "/srv/letters/file")
            nas.sudo("quloud backup /srv/old", 3).says("store usb is full")
            expect("own_store_full" in findings(nas), "status says so")
        finally:
            filler.unlink()
        eventually("the finding ends by itself", lambda: "own_store_full" not in findings(nas))
        catches_up(nas, "usb")

    def a_capped_bucket_takes_backups_after_a_forget():
        cloud, laptop = Cloud(internet, Garage), started(internet, "laptop")
        cloud.serve(laptop)
        laptop.sudo(f"quloud stores add cloud s3://{BUCKET}/nas {cloud.options}")
        kept = back_up(laptop, "/srv/letters", 10_000)
        # Several packs: one that also has a chunk of the node's own records stays until the bucket takes writes again.
        old = back_up(laptop, "/srv/old", 90 * MB)
        # Below what the bucket holds, so it takes not even a catalog head.
        cloud.server.admin(f"bucket set-quotas --max-size {89 * MB} {BUCKET}")
        write(laptop, "/srv/new/file", 3 * MB)
        refused = laptop.sudo("quloud backup /srv/new", 3)
        laptop.sudo(f"quloud forget {old}")
        laptop.sudo("quloud backup /srv/new")
        refused.says("store cloud is full.*cap")
        laptop.stop()
        new = new_machine(internet, "new")
        cloud.serve(new)
        recover(new, f"s3://{BUCKET}/nas {cloud.options}", laptop.words)
        expect_restores(new, kept, "/srv/letters/file", laptop)
        cloud.stop()

    yield a_film_that_does_not_fit_blocks_no_later_backup
    yield forget_and_prune_need_no_free_byte
    yield a_capped_bucket_takes_backups_after_a_forget


def at_any_moment(internet):
    disk, nas = Disk(internet, "usb", megabytes=120), started(internet, "nas")
    disk.plug(nas)
    nas.sudo("quloud stores add usb /mnt/usb")

    def a_disk_fills_up_before_the_first_backup():
        filler = fill(disk)
        write(nas, "/srv/letters/file", 10_000)
        nas.sudo("quloud backup /srv/letters", 3).says("store usb is full: its disk has no space left")
        filler.unlink()
        nas.sudo("quloud backup /srv/letters")

    def a_key_rotation_names_the_full_disk():
        filler = fill(disk)
        nas.sudo("quloud key rotate", 3).says("store usb is full")
        filler.unlink()
        nas.sudo("quloud key rotate")

    def a_second_disk_catches_up_once_it_has_space():
        back_up(nas, "/srv/photos", 3 * MB)
        second = Disk(internet, "second", megabytes=120)
        second.plug(nas, "/mnt/second")
        nas.sudo("quloud stores add second /mnt/second")
        catches_up(nas, "second")
        filler = fill(second)
        write(nas, "/srv/photos/more", 3 * MB)
        nas.sudo("quloud backup /srv/photos", None).says("second is full")
        expect("own_store_full" in findings(nas), "status says so")
        filler.unlink()
        catches_up(nas, "second")
        expect("own_store_full" not in findings(nas), "the finding has ended")

    def a_full_disk_serves_a_recovery():
        fill(disk)
        disk.unplug()
        new = new_machine(internet, "new")
        disk.plug(new)
        recover(new, "/mnt/usb", nas.words)
        expect_restores(new, "latest", "/srv/photos/more", nas)

    yield a_disk_fills_up_before_the_first_backup
    yield a_key_rotation_names_the_full_disk
    yield a_second_disk_catches_up_once_it_has_space
    yield a_full_disk_serves_a_recovery


def full_friend(internet):
    hub = peers.found(internet)
    friend, owner = peers.add_member(hub, "friend", 1), new_machine(internet, "owner")
    peers.join(hub, owner, 1)
    readme.start(owner)

    def a_friend_with_a_full_disk_is_not_asked_for_quota():
        friend.sudo("quloud config set holder.reserve_free 1000TiB")
        write(owner, "/srv/photos/file", MB)
        refused = owner.sudo("quloud backup /srv/photos", 3)
        refused.says("friend is full: only the reserve")
        expect("quota" not in refused.text, "the hint does not mention a quota")
        owner.sudo("quloud status", None).says("friend is full: only the reserve")
        friend.sudo("quloud config set holder.reserve_free 0")
        owner.sudo("quloud backup /srv/photos")

    def a_full_friend_can_be_recovered_from_after_backups_to_a_disk():
        Disk(internet, "usb", megabytes=120).plug(owner)
        owner.sudo("quloud stores add usb /mnt/usb")
        friend.sudo("quloud config set holder.reserve_free 1000TiB")
        write(owner, "/srv/letters/file", MB)
        owner.sudo("quloud backup /srv/letters", 3).says("only in own stores")
        owner.stop()
        new = new_machine(internet, "new")
        code = shlex.quote(hub.json("quloud invite new --ticket")[0]["code"])
        new.sudo(f"quloud join hub.example {code} --recover --words-file -", given=" ".join(owner.words))
        readme.start(new)
        expect_restores(new, "latest", "/srv/photos/file", owner)

    yield a_friend_with_a_full_disk_is_not_asked_for_quota
    yield a_full_friend_can_be_recovered_from_after_backups_to_a_disk


STORIES = {"full-stores": story, "full-at-any-moment": at_any_moment, "full-friend": full_friend}
