"""A machine backs up to its own disks. The house burns, and a disk brings everything back."""

import os
import re
import shutil
import time
from functools import partial

import manual
import readme
from disks import Disk
from machine import Machine
from story import eventually, expect

FOLDERS = f"{readme.DOCUMENTS} {readme.PICTURES}"


def new_machine(internet, name, home=None):
    machine = Machine(home or internet.home(), name)
    # As under systemd, the service sees the disks that are mounted after its start.
    machine.namespaces.shell("mount --make-shared /mnt")
    return machine


def stores(machine):
    return {store["name"]: store for store in machine.json("quloud stores")}


def findings(machine):
    return {one.get("name"): one["severity"] for one in machine.json("quloud status", None)[0]["findings"]}


def catches_up(machine, name):
    eventually(f"{name} is up to date", lambda: (store := stores(machine)[name])["isCurrent"] and
               store["state"] == "attached" and store["lackingChunks"] == 0)


def change(machine, size=300_000):
    machine.path(f"{readme.PICTURES}/{time.monotonic_ns()}.jpg").write_bytes(os.urandom(size))


def newest_head(store):
    return max((store / "heads").iterdir(), key=lambda file: [int(number) for number in file.name.split(".")[1:]])


def recover(machine, source, words, status=0):
    return machine.sudo(f"quloud recover --from {source} --words-file -", status, " ".join(words))


def expect_restored(original, machine):
    machine.sudo("quloud restore --all --to /srv/restored")
    expect(readme.has_files_of(original, machine), "the files are back")


def follow_readme(internet, disk):
    nas = new_machine(internet, "nas")
    readme.fill_home(nas)
    disk.plug(nas)
    for line in readme.commands(readme.ONE_MACHINE):
        if "quloud init" in line:
            nas.words = readme.words_in(nas.sudo(line).text)
        elif "systemctl start" in line:
            readme.start(nas)
        else:
            nas.sudo(line)
    eventually("the set is backed up", lambda: "documents" in nas.sudo("quloud snapshots", None).output and readme.is_green(nas))
    return nas


def pull_in_mid_write(nas, disk):
    before = len(disk.packs)
    nas.path("/srv/video").write_bytes(os.urandom(150_000_000))
    backup = nas.begin("quloud backup /srv/video")
    while len(disk.packs) < before + 3 and backup.process.poll() is None:
        time.sleep(0.02)
    disk.pull()
    # FUSE may take writes that it cannot flush, so the backup fails either way.
    backup.ends(3).says("usb")
    disk.unplug()
    disk.plug(nas)
    eventually("the disk is back", lambda: stores(nas)["usb"]["state"] == "attached")
    expect(not nas.json("quloud audit", None)[-1]["lost"], "no confirmed copy is lost")
    nas.sudo("quloud backup /srv/video")
    nas.sudo("quloud restore latest --to /srv/after-pull")
    expect(nas.path("/srv/after-pull/srv/video").read_bytes() == nas.path("/srv/video").read_bytes(), "the file is whole")
    for name in "/srv/video", "/srv/after-pull/srv/video":
        nas.path(name).unlink()
    nas.sudo(f"quloud forget {nas.json('quloud snapshots')[-1]['id']}")
    nas.sudo("quloud prune")


def burn(internet, nas, disk, name="replacement"):
    """README's commands on a new machine, with the disk read-only."""
    disk.unplug()
    new = new_machine(internet, name)
    disk.plug(new, mode="ro")
    for line in readme.disk_recovery():
        if "recover" in line:
            new.sudo(f"{line} --words-file -", given=" ".join(nas.words)).says("stores: .*usb")
        else:
            new.sudo(line)
    expect(readme.has_files_of(nas, new, ""), "the files are back in place")
    return new


def file_system(kind, internet):
    disk = Disk(internet, "usb", kind)
    nas = follow_readme(internet, disk)

    def pulling_the_disk_loses_nothing_that_was_confirmed():
        pull_in_mid_write(nas, disk)

    def the_phrase_and_the_disk_are_enough():
        burn(internet, nas, disk)

    yield pulling_the_disk_loses_nothing_that_was_confirmed
    yield the_phrase_and_the_disk_are_enough


def story(internet):
    usb, vault = Disk(internet, "usb"), Disk(internet, "vault")
    nas = follow_readme(internet, usb)

    def one_disk_is_healthy_without_a_broker():
        expect(findings(nas).get("site_only") == 1, "status notes that no copy is off site")
        expect("4222" not in (ports := nas.namespaces.shell("ss -Hltn")) and len(ports.splitlines()) == 1, f"only the page listens: {ports}")
        expect(readme.restores(nas), "the set comes back")
        nas.sudo("quloud status --if-lost this-machine")
        for lost in "usb", "this-site", "break-in":
            nas.sudo(f"quloud status --if-lost {lost}", 3).says("beach.jpg")
        eventually("status lets the disk go", lambda: "can be unmounted" in nas.sudo("quloud status").text)

    def wrong_places_change_nothing():
        before = nas.path(nas.configuration).read_text()
        nas.sudo("quloud stores add other /mnt/nowhere", 10).says("does not exist")
        nas.path("/mnt/empty").mkdir()
        nas.write("/etc/fstab", "LABEL=other\t/mnt/empty ext4 nofail 0 0\n")
        nas.sudo("quloud stores add other /mnt/empty", 10).says("no disk is mounted on /mnt/empty")
        nas.sudo("quloud stores add other /mnt/usb", 2).says("already contains store usb")
        nas.sudo("quloud stores add other /home/ada", 1).says("read-only")
        nas.sudo("quloud stores remove usb", 2).says("could not be recovered without")
        small = Disk(internet, "small", megabytes=40)
        small.plug(nas, "/mnt/small")
        nas.sudo("quloud stores add other /mnt/small", 1).says("is full")
        expect(not any(nas.path("/mnt/empty").iterdir()) and not nas.path("~/quloud-store").exists(), "no folder was made")
        expect(nas.path(nas.configuration).read_text().split() == before.split(), "the configuration is as it was")
        nas.namespaces.shell("mkdir /srv/quloud-store")
        nas.sudo("quloud stores add near /srv", 1).says("/srv/quloud-store, which belongs to user 0")
        nas.namespaces.shell("rm -rf /srv/quloud-store")
        nas.sudo("quloud stores add near /srv").says("on the same disk")
        nas.sudo("quloud stores remove near")

    def a_missing_pack_is_found_and_replaced():
        max(usb.packs, key=lambda pack: pack.stat().st_size).unlink()
        # The node may notice it first, so the audit may find the store at any stage of its repair.
        nas.sudo("quloud audit", None)
        catches_up(nas, "usb")
        nas.sudo("quloud audit")
        expect(readme.restores(nas), "the set comes back")

    def damaged_small_files_are_written_again():
        store = usb.path / "quloud-store"
        damaged = [newest_head(store), store / "key"]
        for file in damaged:
            file.write_bytes(b"rot")
        nas.sudo("quloud audit", None)
        eventually("they are whole", lambda: nas.sudo("quloud heal", None) and all(file.stat().st_size > 3 for file in (newest_head(store), store / "key")))
        catches_up(nas, "usb")

    def no_single_file_locks_the_store():
        nas.sudo("quloud backup documents")
        catches_up(nas, "usb")
        other = new_machine(internet, "finder")
        store = other.path("/srv/copy")
        shutil.copytree(usb.path / "quloud-store", store)
        (store / "format").unlink()
        (store / "key").write_bytes((store / "key").read_bytes()[:-9] + b"AAAAAAAA\n")
        newest_head(store).write_bytes(b"rot")
        other.namespaces.shell("chmod -R a+rX /srv/copy")
        recover(other, "../../srv/copy", nas.words, 3).says("newest catalog head in store usb is damaged")
        expect_restored(nas, other)
        other.destroy()

    def pulling_the_disk_loses_nothing_that_was_confirmed():
        pull_in_mid_write(nas, usb)

    def an_unplugged_disk_is_normal_for_a_while():
        nas.sudo("quloud stores eject usb")
        nas.sudo("quloud backup documents", 3).says("to use usb again")
        nas.sudo("quloud stores add usb /mnt/usb")
        nas.sudo("quloud backup documents")
        nas.sudo("quloud stores eject usb").says("up to date; you can unmount")
        usb.unplug()
        eventually("status knows", lambda: stores(nas)["usb"]["state"] == "unplugged")
        nas.sudo("quloud status")
        nas.sudo("quloud backup documents", 3).says("usb is unplugged")
        epochs = nas.json("quloud key list")
        for line in "drill", "key rotate --reseal":
            nas.sudo(f"quloud {line}", 1).says("no store can be read")
        expect(nas.json("quloud key list") == epochs, "the key was not rotated")
        nas.sudo("quloud share latest", 2).says("this node has none")
        expect(not any(nas.path("/mnt/usb").iterdir()), "the empty mount point was not written to")
        nas.sudo("quloud stores edit usb --away-max 1s")
        eventually("it is overdue", lambda: findings(nas).get("own_store_away") == 2)
        nas.sudo("quloud stores edit usb --away-max 30d --off-site")

    def a_disk_is_off_site_only_while_it_is_seen_to_be_away():
        nas.sudo("quloud status --if-lost this-site")
        usb.plug(nas)
        nas.stop()
        nas.sudo("quloud status --if-lost this-site", 3)
        readme.start(nas)
        catches_up(nas, "usb")
        usb.unplug()

    def two_disks_rotate_on_one_mount_point():
        vault.plug(nas)
        nas.sudo("quloud stores add vault /mnt/usb --off-site")
        change(nas)
        nas.sudo("quloud backup documents").says("vault (is up to date|lacks)")
        expect(readme.restores(nas), "the second disk has everything of the newest snapshot")
        (passing := nas.path(f"{readme.PICTURES}/passing.jpg")).write_bytes(os.urandom(1000))
        nas.sudo("quloud backup documents")
        passing.unlink()
        nas.sudo("quloud backup documents")
        vault.unplug()
        usb.plug(nas)
        eventually("the first disk catches up", lambda: stores(nas)["usb"]["isCurrent"])
        nas.sudo("quloud stores").says("cannot be restored from store usb alone")
        nas.sudo("quloud stores remove vault", 2).says("has the only replica of")
        expect(readme.restores(nas) and "site_only" not in findings(nas), "so has the first, and one is off site")

    def a_clone_counts_once_and_an_old_one_catches_up():
        usb.unplug()
        clone = Disk(internet, "clone", like=usb)
        usb.plug(nas)
        clone.plug(nas, "/mnt/clone")
        nas.sudo("quloud stores add clone /mnt/clone", 2).says("a copy of store usb")
        change(nas)
        nas.sudo("quloud backup documents")
        for disk in clone, usb:
            disk.unplug()
        clone.plug(nas)
        eventually("the clone is filled", lambda: stores(nas)["usb"]["isCurrent"] and readme.restores(nas))
        clone.unplug()
        eventually("the clone is gone", lambda: stores(nas)["usb"]["state"] == "unplugged")
        usb.plug(nas)

    def a_disk_that_missed_a_new_phrase_says_so():
        eventually("the disk is back", lambda: stores(nas)["usb"]["isCurrent"])
        nas.stop()
        rotating = nas.begin("quloud key rotate --root")
        shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
        nas.old_words, nas.words = nas.words, readme.words_in(shown)
        rotating.type(nas.words[int(number) - 1]).ends().says("vault is still under the old one")
        readme.start(nas)
        expect(findings(nas).get("own_store_old_phrase") == 2, "status asks for the old phrase")
        other = new_machine(internet, "other")
        vault.plug(other, mode="ro")
        recover(other, "/mnt/usb", nas.words, 12).says("(?s)belongs to another recovery phrase.*check that you entered")
        recover(other, "/srv", nas.words, 10).says("there is no store in /srv")
        expect(not other.path(other.configuration).exists() and not any(other.path("/var/lib/quloud").iterdir()), "nothing was made")
        other.sudo("quloud init")
        other.sudo("quloud stores add found /mnt/usb", 12).says("another owner's")
        vault.unplug()
        usb.unplug()
        vault.plug(nas)
        eventually("the disk has the new phrase", lambda: "own_store_old_phrase" not in findings(nas))

    def the_phrase_and_either_disk_are_enough():
        nas.sudo("quloud backup documents")
        new = burn(internet, nas, vault)
        nas.destroy()
        vault.unplug()
        vault.plug(new)
        readme.start(new)
        eventually("the service cannot write yet", lambda: "own_store_failed" in findings(new))
        new.sudo(re.search(r"`(sudo quloud stores add .*?)`", stores(new)["vault"]["hint"])[1])
        new.sudo("quloud backup documents", 13).says("has not heard from disk usb")
        new.sudo("quloud recover --without usb")
        change(new)
        eventually("the new machine backs up", lambda: new.sudo("quloud backup documents", None).status == 0)
        expect(readme.restores(new), "and restores")

    yield one_disk_is_healthy_without_a_broker
    yield wrong_places_change_nothing
    yield a_missing_pack_is_found_and_replaced
    yield damaged_small_files_are_written_again
    yield no_single_file_locks_the_store
    yield pulling_the_disk_loses_nothing_that_was_confirmed
    yield an_unplugged_disk_is_normal_for_a_while
    yield a_disk_is_off_site_only_while_it_is_seen_to_be_away
    yield two_disks_rotate_on_one_mount_point
    yield a_clone_counts_once_and_an_old_one_catches_up
    yield a_disk_that_missed_a_new_phrase_says_so
    yield the_phrase_and_either_disk_are_enough


def full_disk(internet):
    disk = Disk(internet, "usb", megabytes=220)
    nas = follow_readme(internet, disk)

    def a_full_disk_says_so_and_a_prune_frees_it():
        for name in "first", "second":
            nas.path(f"/srv/{name}").write_bytes(os.urandom(80_000_000))
        nas.sudo("quloud backup /srv/first")
        first = nas.json("quloud snapshots")[-1]["id"]
        nas.sudo("quloud backup /srv/second", 3).says("store usb is full")
        expect(readme.restores(nas), "what it had comes back")
        nas.sudo(f"quloud forget {first}")
        nas.sudo("quloud prune")
        nas.sudo("quloud backup /srv/second")

    def a_larger_disk_takes_over_with_every_snapshot():
        nas.path("/srv/second").rename(nas.path("/srv/second-moved"))
        big = Disk(internet, "big")
        big.plug(nas, "/mnt/big")
        for line in manual.commands("docs/disks-and-buckets.md", "Replace a disk"):
            nas.sudo(line)
        disk.unplug()
        nas.sudo("quloud restore latest /srv/second --to /srv/again")
        expect(nas.path("/srv/again/srv/second").read_bytes() == nas.path("/srv/second-moved").read_bytes(),
               "a file that only the old disk had comes back")

    def the_larger_disk_passes_a_rehearsal():
        nas.sudo("quloud backup documents")
        nas.sudo("quloud drill --recovery big").says("passed the full rehearsal")

    yield a_full_disk_says_so_and_a_prune_frees_it
    yield a_larger_disk_takes_over_with_every_snapshot
    yield the_larger_disk_passes_a_rehearsal


def friends(internet):
    """Two machines start alone, and later become friends."""
    disks = Disk(internet, "usb"), Disk(internet, "second")
    hub, garden = new_machine(internet, "hub"), new_machine(internet, "garden")
    hub.home.forward(4222, hub.address)
    for machine, disk in zip((hub, garden), disks, strict=True):
        readme.fill_home(machine)
        disk.plug(machine)
        machine.words = readme.words_in(machine.sudo("quloud init --quorum 1").text)
        machine.sudo("quloud stores add usb /mnt/usb")
        machine.sudo(f"quloud backup {FOLDERS}")
        readme.start(machine)

    def new_friends_get_the_history_without_further_steps():
        hub.sudo("quloud config set broker.listen 0.0.0.0:4222")
        hub.sudo("quloud status")
        inviting, code = readme.invite(hub, "garden")
        garden.sudo(f"quloud join hub.example {code}")
        inviting.ends()
        for machine in hub, garden:
            eventually(f"{machine.name} could lose its disk", lambda machine=machine:
                       machine.sudo("quloud status --if-lost usb", None).status == 0 and readme.is_green(machine))

    def the_disk_takes_a_backup_while_the_broker_is_away():
        hub.stop()
        change(garden)
        garden.sudo(f"quloud backup {FOLDERS}", 3).says("only in own stores")
        expect(readme.restores(garden, "latest"), "it comes back from the disk")
        readme.start(hub)
        eventually("the friend catches up", lambda: garden.sudo("quloud status --if-lost this-site", None).status == 0)

    def a_friend_hands_the_data_back_on_a_disk():
        shed = readme.join(hub, "shed")
        readme.fill_home(shed)
        shed.sudo(f"quloud backup {FOLDERS}")
        garden.destroy()
        parcel = Disk(internet, "parcel")
        parcel.plug(hub, "/mnt/parcel")
        hub.sudo("quloud holdings export nobody /mnt/parcel", 10)
        hub.sudo("quloud holdings export garden /var/lib", 2).says("is a node's data directory")
        report = hub.json("quloud holdings export garden /mnt/parcel")[-1]
        held = next(one for one in hub.json("quloud holdings")[0]["members"] if one.get("name") == "garden")
        expect(report["bytes"] == held["storedBytes"], f"the disk has garden's chunks and no others: {report} {held}")
        key = hub.path("/var/lib/quloud/node.key").read_bytes().split()[-1]
        expect(not any(key in file.read_bytes() for file in parcel.path.rglob("*") if file.is_file()), "nor the friend's key")
        parcel.unplug()
        new = new_machine(internet, "new")
        parcel.plug(new, "/mnt/parcel", "ro")
        recover(new, "/mnt/parcel", readme.words_in(shed.printed), 12).says("no catalog head for this recovery phrase")
        recover(new, "/mnt/parcel", garden.words)
        expect_restored(garden, new)
        parcel.unplug()
        garden.parcel = parcel

    def a_recovered_member_restores_from_that_disk():
        new = new_machine(internet, "garden")
        inviting = hub.begin("quloud invite garden --replace")
        code = inviting.shows(rf"({readme.CODE})\s")[1]
        new.sudo(f"quloud join hub.example {code} --recover --words-file -", given=" ".join(garden.words))
        inviting.ends()
        readme.start(new)
        hub.stop()
        garden.parcel.plug(new, "/mnt/parcel", "ro")
        new.sudo("quloud restore --all --to /srv/restored --from /mnt/parcel")
        expect(readme.has_files_of(garden, new), "the files come from the disk, with the friend off")

    def a_node_that_leaves_is_healthy_with_its_disk():
        porch, disk = readme.join(hub, "porch"), Disk(internet, "porch")
        readme.fill_home(porch)
        porch.stop()
        disk.plug(porch)
        porch.start()
        porch.sudo("quloud stores add usb /mnt/usb")
        porch.sudo(f"quloud backup {FOLDERS}")
        porch.sudo("quloud leave --force")
        porch.sudo(f"quloud backup {FOLDERS}").says("usb is up to date")
        eventually("it expects no peers", lambda: porch.sudo("quloud status", None).status == 0)

    yield new_friends_get_the_history_without_further_steps
    yield the_disk_takes_a_backup_while_the_broker_is_away
    yield a_node_that_leaves_is_healthy_with_its_disk
    yield a_friend_hands_the_data_back_on_a_disk
    yield a_recovered_member_restores_from_that_disk


def disk_and_friends(is_disk_first, internet):
    """The disk was away during the last backup, which only the friend has."""
    hub, disk = readme.found(internet), Disk(internet, "usb")
    garden = readme.join(hub, "garden")
    words = readme.words_in(garden.printed)
    readme.fill_home(garden)
    garden.stop()
    garden.namespaces.shell("mount --make-shared /mnt")
    garden.start()
    disk.plug(garden)
    garden.sudo("quloud stores add usb /mnt/usb")
    readme.back_up_daily(garden)
    garden.sudo("quloud stores eject usb")
    disk.unplug()
    change(garden)
    garden.sudo("quloud backup documents")
    garden.destroy()
    new = new_machine(internet, "garden")
    disk.plug(new)

    def follow(heading):
        return manual.commands("docs/recovery.md", heading)

    def the_newest_snapshot_comes_back_and_both_places_are_used_again():
        if is_disk_first:
            new.sudo(f"{follow('From a disk or bucket')[0]} --words-file -", given=" ".join(words))
        invite, join = follow("From friends")[:2]
        inviting = hub.begin(invite)
        join = re.sub(readme.CODE, inviting.shows(rf"({readme.CODE})\s")[1], join)
        new.sudo(f"{join} --words-file -", given=" ".join(words))
        inviting.ends()
        for line in follow("Other sources") + follow("3. Restore your files"):
            new.sudo(line)
        expect(readme.has_files_of(garden, new, ""), "the files are as in the last backup")
        change(new)
        eventually("it backs up", lambda: new.sudo("quloud backup documents", None).status == 0)
        for lost in "usb", "hub":
            eventually(f"it could lose {lost}",
                       lambda lost=lost: new.sudo(f"quloud status --if-lost {lost}", None).status == 0)

    yield the_newest_snapshot_comes_back_and_both_places_are_used_again


STORIES = {"own-disks": story, "disk-friends": friends, "disk-full": full_disk,
           "disk-then-friends": partial(disk_and_friends, True), "friends-then-disk": partial(disk_and_friends, False),
           **{f"disk-{kind}": partial(file_system, kind) for kind in ("btrfs", "exfat", "ntfs")}}
