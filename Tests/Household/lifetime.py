"""Years of one household, as a sequence of events. A new feature adds its events to `EVENTS`.

Ada types only what an owner would. Retention, prune, audits and repair are the node's own work, on a clock that jumps.
"""

import functools
import os
import re

import full_stores
import lifetime_files as files
import peers
import readme
from disks import Disk, with_hotplug
from fleet import Failed
from lifetime_figures import Figures
from lifetime_files import LONG, SHORT
from lifetime_household import LEASE, Household, until
from lifetime_machines import DAY
from network import BROKER_PORT
from story import expect
from versions import previous_release

# What the data has to exceed: a page of the catalog (8,192 chunks) and the segments of one manifest record.
CHUNKS, SEGMENTS, PACKS, FOLDER_ENTRIES = 8300, 1024, 24, 8192
MONTHLY = "--schedule 'monthly 04:00' --keep-last 2"
DUMP = "/home/ada/shop/shop.sql"
DUMP_HEADING, DUMP_ENDING = "-- MariaDB dump 10.19\n", "-- Dump completed\n"
DUMP_ROWS = "".join(f"INSERT INTO orders VALUES ({number});\n" for number in range(3000))


# The first weeks, with one disk

def ada_backs_up_to_a_disk(home):
    nas = home.nas
    home.documents = files.Documents(nas, home.size.documents)
    files.write_archive(nas, home.size)
    home.disk.plug(nas)
    home.words = readme.words_in(nas.sudo("quloud init --quorum 2").text)
    nas.sudo(f"quloud config set owner.lease {LEASE}")
    # By default, every twenty nights would read all replicas.
    nas.sudo("quloud config set audit.cover_within 180d")
    home.start()
    nas.sudo("quloud stores add usb /mnt/usb")
    home.add_set("archive", MONTHLY)
    home.add_set("documents", "--schedule manual --keep-within 8mo")
    home.await_scheduled_backups()
    home.back_up_documents()
    home.await_green()


def the_data_crosses_the_limits(home):
    chunks, packs = home.status()["owner"]["chunks"], len(home.disk.packs)
    entries = len(home.nas.json(f"quloud ls archive {files.WIDE_FOLDER}"))
    segments = len(files.extents_of(home.nas.path(files.DISK_IMAGE)))
    home.tell(f"{chunks} chunks in {packs} packs, a folder of {entries} files, a file of {segments} segments")
    expect(chunks > CHUNKS, f"there are more than {CHUNKS} chunks")
    expect(packs >= PACKS, "there are dozens of packs")
    expect(entries > FOLDER_ENTRIES, "a folder is wide")
    expect(segments > 2 * SEGMENTS, "a file takes several records of the manifest")


def a_film_fills_the_disk(home):
    # Release 0.4 stays blocked by what it has uploaded of the film.
    if home.old_release:
        return
    nas = home.nas
    filler = full_stores.fill(home.disk, leaving=100 * full_stores.MB)
    full_stores.write(nas, "/srv/films/film", 60 * full_stores.MB)
    nas.sudo("quloud backup /srv/films", 3).says("store usb is full")
    nas.path("/srv/films/film").unlink()
    photo = full_stores.back_up(nas, "/srv/films", 3 * full_stores.MB)
    nas.sudo(f"quloud forget {photo}")
    filler.unlink()
    home.await_green()


def the_first_nights_pass(home):
    home.nights_pass(home.size.nights // 3)


def the_disk_has_a_forecast(home):
    space = home.status()["owner"]["stores"][0]["space"]
    expect(space["ownBytes"] >= home.status()["owner"]["sealedBytes"], f"the gauge shows the backups: {space}")
    expect(0 < space.get("growthBytes", 0) < space["ownBytes"] // 20, f"the nights count as growth, and the first backup does not: {space}")


def the_catalog_is_lost_and_recovered_from_the_disk(home):
    home.settle()
    home.stop()
    for file in home.nas.path("/var/lib/quloud").glob("catalog.sqlite*"):
        file.unlink()
    if home.old_release:
        report = home.recover("quloud recover --from /mnt/usb", status=3)
        expect(report["missingChunks"] > CHUNKS // 2, f"release 0.4 overlooks chunks: {report}")
    else:
        home.recover_completely("quloud recover --from /mnt/usb")


def ada_repairs_and_adds_her_receipts(home):
    """An audit looks for orphans only in a store where the catalog knows of 1,024 chunks, as it then does."""
    home.nas.sudo("quloud heal", 3 if home.old_release else 0)
    files.write_receipts(home.nas)
    home.add_set("receipts", MONTHLY)
    home.nas.sudo("quloud backup receipts")
    home.figures.note_backups(home.nas)


def ada_audits_a_day_later(home):
    home.clock.advance(1)
    home.nas.sudo("quloud audit")
    trashed = home.chunks_in_trash()
    if home.old_release:
        expect(trashed > CHUNKS // 2, f"release 0.4 has released what it overlooked, not only {trashed} chunks")
    else:
        expect(trashed < 256, f"the audit has not released {trashed} chunks")


def the_node_is_green_by_itself(home):
    if home.old_release:
        home.nas.install(home.internet.program)
        home.tell("release 0.4 is upgraded")
    home.start()
    until("the disk lacks nothing", lambda: home.status()["owner"]["stores"][0]["lackingChunks"])
    if home.old_release:
        # That release did not note its recovery, so status asks for a drill until the schedule has run one.
        home.drill()
    home.await_green()


def nine_days_later_everything_restores(home):
    """By then the disk's trash has been emptied."""
    home.days_pass_switched_off(9)
    home.restore_beside()
    home.restore_oldest_documents()


# A bucket

def the_clock_is_eleven_months_ahead_for_a_night(home):
    home.stop()
    home.clock.advance(330)
    home.start()
    home.await_scheduled_backups()
    home.stop()
    home.clock.advance(-330)
    home.nas.sudo("quloud status", 3).says("is dated in the future")
    home.start()
    home.await_scheduled_backups()
    misdated = [one["id"] for one in home.nas.json("quloud snapshots") if one["createdAt"] > home.clock.now + DAY * 1000]
    home.nas.sudo(f"quloud forget {' '.join(misdated)}")
    home.nights_pass(1)
    home.await_green()


def ada_adds_a_bucket(home):
    home.nights_pass(1)
    home.cloud.serve(home.nas)
    home.nas.sudo(f"quloud stores add cloud {home.bucket} --off-site")
    home.await_green()


def more_nights_pass(home):
    home.nights_pass(home.size.nights // 3)


def the_machine_is_recovered_from_the_bucket_alone(home):
    lost = home.lose_machine()
    home.cloud.serve(home.nas)
    home.recover_completely(f"quloud recover --from {home.bucket}")
    home.start()
    home.restore_everything(lost)
    home.nas.sudo("quloud status", 3).says("has not heard from disk usb")


def the_disk_is_taken_up_without_a_second_copy(home):
    home.take_up_disk()


def the_disk_hangs_for_a_night(home):
    with home.disk.hung():
        home.documents.change_one_percent(home.nas)
        report = home.nas.json("quloud backup documents", (0, 3))[-1]
        home.history[report["snapshot"]] = list(home.documents.versions)
        until("the disk is unresponsive", lambda: home.state_of("usb") != "unresponsive")
        home.nas.sudo("quloud status", 3).says("/mnt/usb has not responded")
        home.restore_oldest_documents()
    home.await_green()


def the_disk_is_emptied_by_mistake(home):
    home.nas.namespaces.shell("rm -r /mnt/usb/quloud-store")
    until("the disk is emptied", lambda: home.state_of("usb") != "emptied")
    hint = home.nas.sudo("quloud status", 3).says("start it again with .*")[0]
    home.nas.sudo(re.search("`(.*?)`", hint)[1])
    home.await_green()


# Friends

def ada_joins_three_friends(home):
    """One of them never upgrades."""
    programs = {"hub": None, "garden": None, "attic": home.old_release}
    home.friends = [home.machine(place, name, program)
                    for place, (name, program) in zip(home.friends_homes, programs.items(), strict=True)]
    hub, *others = home.friends
    hub.home.forward(BROKER_PORT, hub.address)
    peers.init(hub, "--no-owner")
    readme.start(hub)
    for friend in others:
        friend.sudo(f"quloud join hub.example {home.invitation(friend.name)} --no-owner")
        readme.start(friend)
    home.nas.sudo(f"quloud join hub.example {home.invitation('nas')}")

    def missing_replicas():
        owner = home.status()["owner"]
        return max(0, 2 * owner["chunks"] - owner["valid"] - owner["unproved"])
    until("the friends have two replicas of the history", missing_replicas)
    home.await_green()


def videos_are_erasure_coded(home):
    files.write_videos(home.nas, home.size)
    home.add_set("videos", f"{MONTHLY} -o 'pieces=2 of 3'")
    home.await_scheduled_backups()
    home.await_green()
    owner = home.status()["owner"]
    expect(owner["chunksInPieces"] >= home.size.video_bytes // files.MB, "the videos are in pieces")
    expect(owner["chunks"] - owner["chunksInPieces"] > CHUNKS, "the other sets are replicated")


def a_new_video_stays_at_home(home):
    def at_friends():
        return sum(holder["sealedBytes"] for holder in home.status()["owner"]["holders"])

    before = at_friends()
    home.nas.sudo("quloud sets edit videos --to usb --to cloud")
    home.nas.path(f"{files.SETS['videos']}/private.mkv").write_bytes(os.urandom(2 * files.MB))
    home.nas.sudo("quloud backup videos")
    home.await_green()
    expect(0 <= at_friends() - before < files.MB, "the friends keep the old videos, and do not get the new one")


def the_videos_go_everywhere_again(home):
    """The recovery from the friends alone shows that they got the new one."""
    home.nas.sudo("quloud sets edit videos --to @everywhere")
    until("every snapshot goes everywhere", lambda: [one for one in home.snapshots("videos") if "to" in one])
    home.await_green()


def the_last_nights_pass(home):
    home.nights_pass(home.size.nights - len(home.history))
    home.await_green()
    snapshots = home.snapshots("documents")
    expect(len(snapshots) >= home.size.nights, f"every night's snapshot is kept, not only {len(snapshots)}")
    newest = [home.snapshots(name)[-1] for name in home.sets]
    count = sum(snapshot["files"] for snapshot in newest)
    stored = home.status()["owner"]["sealedBytes"]
    home.tell(f"{len(snapshots)} snapshots of the documents; {count} files and {stored // files.MB} MB in all")
    expect(count >= home.size.documents + home.size.mails + home.size.notes, "all files are backed up")
    expect(stored >= home.size.photo_bytes + home.size.video_bytes, "no data has shrunk by compression")
    home.figures.record(home, "after the nights")


def the_newest_documents_restore_without_reading_bundles_again(home):
    """With a whole bundle for each scattered file, even the short form reads 14 times their size."""
    ratio = next(row["quloud"] for row in reversed(home.figures.rows) if row["title"].startswith("bytes read"))
    expect(ratio < 7, f"a restore reads less than seven times their size, not {ratio:.1f}")


def the_machine_is_recovered_from_the_friends_alone(home):
    lost = home.lose_machine()
    home.recover_completely(f"quloud join hub.example {home.invitation('nas --replace')} --recover")
    home.start()
    home.restore_everything(lost)
    home.take_up_bucket()


def every_destination_passes_a_rehearsal(home):
    """The full form only of the disk: the recoveries around this event do the same with the others."""
    home.await_green()
    reports = home.nas.json("quloud drill --recovery --light") + home.nas.json("quloud drill --recovery usb --full")
    outcomes = [(report["destination"], report["outcome"]) for report in reports]
    expect(sorted(outcomes) == [(name, "passed") for name in ("@holders", "cloud", "usb", "usb")], f"all pass: {reports}")
    expect(reports[-1]["chunks"] > CHUNKS, "the full form has looked for every chunk")
    expect("not rehearsed" not in home.nas.sudo("quloud status").text, "status follows what was observed")


# The years

def ada_forgets_her_receipts(home):
    """Their last drill must not become overdue later."""
    home.drill()
    home.nas.sudo("quloud sets remove receipts")
    home.sets.remove("receipts")
    for snapshot in home.snapshots("receipts"):
        home.nas.sudo(f"quloud forget {snapshot['id']}")


def lost_packs_are_found_and_replaced(home):
    garden = home.friends[1]
    for packs in home.disk.packs, garden.path("/var/lib/quloud/blobs").glob("??/*"):
        max(packs, key=lambda pack: pack.stat().st_size).unlink()
    home.half_a_year_passes()
    until("status blames the disk", lambda: "own_store_damaged" not in [one["name"] for one in home.status()["findings"]])
    hint = home.nas.sudo("quloud status", 3).says("check the disk and its cable.*")[0]
    for command in re.findall("`(.*?)`", hint):
        home.nas.sudo(command)
    home.await_green()
    expect(any(int(event["fields"]["lost"]) for event in home.events("audit.finished")), "an audit has found the loss")
    # By a repair, or by a scheduled backup that was running when the audit found it.
    expect(home.status()["owner"]["chunksBelowQuorum"] == 0, "the replicas have been replaced")


def the_remaining_years_pass(home):
    for _ in range(home.size.half_years - 1):
        home.half_a_year_passes()
        home.await_green()
        home.tell("half a year has passed")


def retention_and_prune_have_freed_space(home):
    # One start for the last prune, and one to empty the trash.
    for days in 3, 8:
        home.days_pass_switched_off(days)
        home.await_scheduled_backups()
        home.back_up_documents()
        home.await_green()
    kept = home.snapshots("documents")
    expect(len(kept) < 10, f"the nights' snapshots are forgotten, but {len(kept)} are left")
    pruned = sum(int(event["fields"]["chunks"]) for event in home.events("prune.finished"))
    expect(pruned >= files.RECEIPTS + home.size.nights, f"the receipts and the nights are pruned, not {pruned} chunks")
    home.figures.record(home, "after the years")


def the_disk_is_replaced_by_a_larger_one(home):
    """Twice, because the later events know the disk as usb."""
    nas, old = home.nas, home.disk
    spare = Disk(home.internet, "spare", megabytes=old.image.stat().st_size >> 20)
    spare.plug(nas, "/mnt/spare")
    nas.sudo("quloud stores add spare /mnt/spare")
    nas.sudo("quloud stores replace usb spare")
    old.unplug()
    home.disk = Disk(home.internet, "larger", megabytes=2 * old.image.stat().st_size >> 20)
    home.disk.plug(nas)
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.sudo("quloud stores replace spare usb")
    spare.unplug()
    home.await_green()


def the_nightly_dump_comes_back_empty(home):
    nas = home.nas
    nas.write(DUMP, DUMP_HEADING + DUMP_ROWS + DUMP_ENDING)
    nas.sudo(f"quloud sets add shop {os.path.dirname(DUMP)} --schedule manual --keep-last 1")
    good = nas.json("quloud backup shop")[-1]["snapshot"]
    nas.write(DUMP, DUMP_HEADING + DUMP_ENDING)
    for _ in range(2):
        nas.sudo("quloud backup shop", 3).says(f"lost most of its content.*{good[:12]} is kept")
    nas.write(DUMP, nas.sudo(f"quloud dump {good} {DUMP}").output)
    nas.sudo("quloud backup shop")
    nas.sudo("quloud drill shop")
    home.await_green()


def the_last_good_dump_is_back(home):
    expect(home.nas.path(DUMP).read_text() == DUMP_HEADING + DUMP_ROWS + DUMP_ENDING, "the dump has its rows")


def the_disk_is_mounted_whenever_it_is_plugged_in(home):
    nas, disk = with_hotplug(home.nas), home.disk
    nas.sudo("quloud stores eject usb")
    disk.unplug()
    disk.attach(nas)
    before = home.status()["owner"]["chunks"]
    nas.sudo(f"quloud stores add usb {disk.device}").says("changed store usb")
    nas.sudo("quloud stores eject usb").says("you can unplug it")
    disk.detach()
    disk.attach(nas)
    until("the disk is back", lambda: home.state_of("usb") != "ready")
    home.await_green()
    expect(home.status()["owner"]["chunks"] == before, "nothing was lost or added")


def the_machine_is_recovered_from_the_disk_alone(home):
    lost = home.lose_machine()
    for friend in home.friends:
        friend.stop()
    home.disk.plug(home.nas)
    home.recover_completely("quloud recover --from /mnt/usb")
    home.start()
    home.restore_everything(lost)
    home.nas.sudo("quloud stores add usb /mnt/usb")
    home.take_up_bucket()
    home.nas.sudo("quloud recover --without network")
    home.await_green()


EVENTS = [
    ada_backs_up_to_a_disk,
    the_data_crosses_the_limits,
    a_film_fills_the_disk,
    the_first_nights_pass,
    the_catalog_is_lost_and_recovered_from_the_disk,
    ada_repairs_and_adds_her_receipts,
    ada_audits_a_day_later,
    the_node_is_green_by_itself,
    nine_days_later_everything_restores,
    the_clock_is_eleven_months_ahead_for_a_night,
    ada_adds_a_bucket,
    more_nights_pass,
    the_disk_has_a_forecast,
    the_machine_is_recovered_from_the_bucket_alone,
    the_disk_is_taken_up_without_a_second_copy,
    the_disk_hangs_for_a_night,
    the_disk_is_emptied_by_mistake,
    ada_joins_three_friends,
    videos_are_erasure_coded,
    a_new_video_stays_at_home,
    the_last_nights_pass,
    the_videos_go_everywhere_again,
    the_newest_documents_restore_without_reading_bundles_again,
    every_destination_passes_a_rehearsal,
    the_machine_is_recovered_from_the_friends_alone,
    the_disk_is_taken_up_without_a_second_copy,
    ada_forgets_her_receipts,
    lost_packs_are_found_and_replaced,
    the_remaining_years_pass,
    retention_and_prune_have_freed_space,
    the_disk_is_replaced_by_a_larger_one,
    the_nightly_dump_comes_back_empty,
    the_machine_is_recovered_from_the_disk_alone,
    the_last_good_dump_is_back,
    the_disk_is_mounted_whenever_it_is_plugged_in,
]
# Each takes minutes at any size. The stories store-states and disk-life have them on less data.
LONG_FORM_ONLY = [the_disk_hangs_for_a_night, the_disk_is_emptied_by_mistake, the_disk_is_replaced_by_a_larger_one]


def live(home, events=EVENTS):
    """Each event builds on those before it, so the first failure ends the story."""
    done = []

    def happen(event):
        event(home)
        done.append(event)

    for event in events:
        yield functools.update_wrapper(functools.partial(happen, event), event)
        if event not in done:
            raise Failed("the later events were left out")
    home.tell("the story is over")
    home.cloud.stop()


def long_size():
    return LONG.scaled(float(os.environ.get("QULOUD_LIFETIME_SCALE", "1")))


def short_form(internet):
    events = [event for event in EVENTS if event not in LONG_FORM_ONLY]
    return live(Household(internet, SHORT, Figures(internet.folder), None), events)


def first_weeks(internet):
    """The events with one disk, which already cross every limit."""
    events = EVENTS[:EVENTS.index(nine_days_later_everything_restores) + 1]
    return live(Household(internet, SHORT, Figures(internet.folder), None), events)


def long_form(internet):
    return live(Household(internet, long_size(), Figures(internet.folder), previous_release("QULOUD_0_4", "0.4")))


def beside_restic(internet):
    figures = Figures(internet.folder, os.environ["QULOUD_LIFETIME_RESTIC"], os.environ["QULOUD_LIFETIME_FIGURES"])
    return live(Household(internet, long_size(), figures, None))
