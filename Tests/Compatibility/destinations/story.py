"""Puts the parts in order: the story, the checks of its fixture, and the tour for its interface record."""

import os

from extended import bucket
from extended import web as channel
from extended.network import Network
from extended.story import PORT, opened, steps
from fabric import clock_at, stop_all
from stored import Skipped
from stores import solo, strangers, undo, web

from . import cache, heir, members, network_tour, remote, saved_files, sets, solo_tour, upkeep
from .tools import CC, RCLONE, has

# Facts that depend on the machine, or on how far a node's own work has come. Other facts have most of these fields.
PASSING = (
    r"^metric (?!\w+rehearsal)|\.machine\.(?!recoveryGaps)|\.uuid\b|store.*\.label\b|/disks[^:]*: \["
    r"|overview: (?!\d|\.timeZone|\.utcOffset)|\.(lastAudit|nextAudit|lastProofAt)\b"
    r"|^(?!json status with).*\.(traits|currentAt|listedAt|space|record|provedAt|provedShare)\b"
    r"|^(exit|json) status of a host[^:]*: (?!\.owner\.(holders\[\]\.destination|rehearsals))"
    r"|^(exit|json) stores during a replacement: (?!\.replace[sd])"
)


def serve(net):
    for part in bucket, remote, channel:
        part.serve(net)


def fill_solo(net):
    solo.create(net)
    browser = web.set_password(net["solo"], solo.PAGE_PORT)
    upkeep.add_remote(net)
    saved_files.store(net)
    made = sets.store_documents(net)
    upkeep.store_damage(net)
    made += sets.store_chosen(net) + sets.store_emptied(net)
    undo.store(net, large=True)
    upkeep.rehearse(net)
    return browser, made


def fill_network(net):
    members.create(net, PORT)
    members.store_strangers(net)
    members.store_backups(net)
    members.rehearse(net)


def make(root, program):
    """Leaves the nodes stopped."""
    with Network(root, program, {}, {"owner": "solo"}) as net:
        fill_network(net)
        stop_all()
        heir.store(net)
        serve(net)
        browser, made = fill_solo(net)
        cache.store(net)
        upkeep.store_cancelled_backup(net)
        upkeep.store_paused_backup(net)
        upkeep.store_replacement(net, browser)
        upkeep.await_widening(net["solo"])
        sets.note(net, made)
        upkeep.note(net)
        net.stop("solo")
        bucket.save(net)
    return net.nodes, net.expected


def tour_network(net):
    fill_network(net)
    network_tour.tour(net)


def tour_solo(net):
    serve(net)
    browser, made = fill_solo(net)
    sets.note(net, made)
    solo_tour.tour(net, browser)


def tour(root, program):
    with Network(root, undo.unprivileged(program), {}, {}) as net:
        tour_network(net)
        tour_solo(net)


def on_the_next_day(fixture, program, old):
    """What expires is checked with the clock of that day, so that it is checked however old the fixture is."""
    if not has(CC):
        yield Skipped(f"rehearsals, pauses, the undo and the invitation: needs {CC}")
        return
    with opened(fixture, undo.unprivileged(program), old) as net:
        serve(net)
        with clock_at(net.expected["madeAt"] + 86_400):
            yield "on the next day, the node remembers its rehearsals, runs, pause, gauge and damage"
            undo.relocate(net)
            net.start("solo")
            upkeep.check(net)
            yield "the restore is undone, and the paused backup goes on when it is told to"
            undo.check(net)
            upkeep.check_paused_backup(net)
            net.stop("solo")
            yield "the invitation brings its quota"
            net.start("host")
            members.check_invitation(net)


def in_place(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "the node without a network starts"
        serve(net)
        net.start("solo")
        yield from steps(
            net,
            has,
            ("the sets have their names and destinations, and their snapshots come back", sets.check),
            ("every copy in the disk, the bucket and the remote is proved", upkeep.prove),
            ("the channel has its secrets", saved_files.check_channel),
            ("the replacement of the disk comes to its end", upkeep.finish_replacement),
            ("the file cache gives large files their content", cache.check),
            ("new snapshots go to the same destinations", sets.add_snapshots),
            ("a snapshot knows its exclusions", sets.check_exclusions),
        )
        net.stop("solo")
        yield "the open network starts"
        net.start("host")
        net.start(*members.MEMBERS)
        yield from steps(
            net,
            has,
            ("replicas and pieces come back, and are proved", members.check),
            ("a recovery from the disk and from the holders is rehearsed", members.rehearse),
            ("the expelled stranger stays out", members.check_expelled),
            ("the readmitted stranger returns", members.check_readmitted),
            ("the pseudonym's phrase does not make a member", members.check_pseudonym),
            ("the pseudonymous owner is recovered with the link", strangers.recover),
        )
        net.stop(*net.nodes)


def recover_solo(net, kind, store, place=None):
    report = solo.recover(net, kind, place, ok=(0, 3))
    sets.check(net, store)
    saved_files.check_recovered(net, report)
    net.stop("solo")


def stores_alone(fixture, program, old):
    """Only one store is within reach at a time, although the recovery brings back the keys of the others."""
    with opened(fixture, program, old) as net:
        channel.serve(net)
        os.remove(f"{net.root}/excludes")
        yield "the phrase and the disk give back its sets, the warning and the saved files"
        recover_solo(net, "disk", "usb")
        os.rename(f"{net.root}/usb", f"{net.root}/usb-unplugged")
        yield "so do the phrase and the remote"
        with remote.serving(net):
            recover_solo(net, "remote", "box", f"{remote.PLACE} {remote.access(net)}")
        yield "so do the phrase and the bucket"
        bucket.serve(net)
        recover_solo(net, "bucket", "cloud")


def host_from_members(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "the phrase and the members give back the host's snapshots, and name its disk"
        members.recover_from_members(net)
        yield "the expelled stranger still stays out"
        members.check_expelled(net)
        net.stop(*net.nodes)


def host_from_disk(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "the phrase and the host's disk give back its network"
        members.recover_from_disk(net)
        net.stop(*net.nodes)


def half_done(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "a recovery that was half done still waits for the members and for its restore"
        heir.check(net)
        yield "it hosts the network again, and hears from the members"
        heir.host_again(net)
        net.stop(*net.nodes)


def checks(fixture, program, old):
    if not has(RCLONE):
        return Skipped(f"needs {RCLONE}")
    parts = on_the_next_day, in_place, stores_alone, host_from_members, host_from_disk, half_done
    return [part(fixture, program, old) for part in parts]
