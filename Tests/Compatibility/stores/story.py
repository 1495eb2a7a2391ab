"""Puts the parts in order: the story, the checks of its fixture, and the tour for its interface record."""

import os

from extended import bucket, jobs
from extended.network import Network
from extended.story import PORT, opened, steps
from fabric import clock_at, stop_all
from stored import Skipped, days_old

from . import (
    dumps,
    friends,
    model,
    network_tour,
    partial,
    search,
    setup_tour,
    snapshots,
    solo,
    solo_tour,
    strangers,
    undo,
    web,
)
from .tools import CC, POSTGRES, TPM, has

OTHERS = *friends.MEMBERS, *strangers.STRANGERS
# Facts that depend on the machine, or on how far a node's own work has come. Other facts have most of these fields.
PASSING = (
    r"\.machine\.|overview: \.status\.|^metric (?!quloud_own_store)"
    r"|^exit status (of|with a waiting)|^json status (of .*|with a waiting room): (?!\.strangers|\.owner\.waitingRooms)"
    r"|^json (?!stores:).*\.(traits|currentAt|listedAt)\b|^(?!json strangers on the host).*\.strangers\[\]\.holder"
)


def fill_solo(net, film):
    solo.create(net)
    browser = web.set_password(net["solo"], solo.PAGE_PORT)
    snapshots.store_rewritten(net)
    snapshots.store_renamed(net)
    snapshots.store_held(net)
    snapshots.store_replaced(net)
    search.store(net, browser)
    dumps.store_upload(net)
    if has(POSTGRES):
        dumps.store_postgres(net, browser)
    undo.store(net)
    partial.store(net, film)
    return browser


def fill_network(net):
    friends.create(net, PORT)
    friends.store_converted_bucket(net)
    friends.admit(net)
    if has(TPM):
        jobs.start_tpm(net)
        jobs.configure(net)
    net.start("ben", "carl")
    friends.store_pieces(net)
    if has(TPM):
        net["host"].one("config", "set", "owner.quorum", "2")
        jobs.store(net, trustee="carl")
        net["host"].one("config", "set", "owner.quorum", "3")
    friends.store_handed_back(net)
    strangers.open_network(net)
    strangers.store(net)


def make(root, program):
    """Leaves the nodes stopped."""
    with Network(root, program, {}, {"owner": "solo"}) as net:
        bucket.serve(net)
        fill_solo(net, partial.long_film())
        dumps.store_mariadb(net)
        solo.note(net)
        net.stop("solo")
        fill_network(net)
        stop_all()
        bucket.save(net)
    return net.nodes, net.expected


def tour_solo(net):
    browser = fill_solo(net, partial.noisy_film())
    solo.note(net)
    partial.check(net)
    snapshots.check_replaced(net)
    search.check(net)
    undo.check(net)
    solo_tour.tour(net, browser)
    snapshots.release_hold(net)
    solo_tour.retention(net)
    if has(POSTGRES):
        dumps.check_failure(net, "shop")
    for store in "disk", "bucket":
        solo.recover(net, store)
    net.stop("solo")
    setup_tour.recover(net)


def tour_network(net):
    fill_network(net)
    friends.check(net)
    strangers.check(net)
    network_tour.reports(net)
    network_tour.waiting_room(net)
    if has(TPM):
        network_tour.questions(net)
        jobs.check_proofs(net)
    browser = web.set_password(net["host"], friends.PAGE_PORT)
    network_tour.administration(net, browser)
    friends.check_handed_back(net)
    friends.check_restore_from(net)
    strangers.recover(net)
    network_tour.ending(net, browser)
    setup_tour.create_and_join(net)


def tour(root, program):
    with Network(root, undo.unprivileged(program), {}, {}) as net:
        bucket.serve(net)
        model.tour(net)
        tour_solo(net)
        tour_network(net)


def on_the_next_day(fixture, program, old):
    """What expires is checked with the clock of that day, so that it is checked however old the fixture is."""
    if not has(CC):
        yield Skipped(f"the undo and the hold: needs {CC}")
        return
    with opened(fixture, undo.unprivileged(program), old) as net, clock_at(net.expected["madeAt"] + 86_400):
        yield "on the next day, the restore is undone"
        bucket.serve(net)
        undo.relocate(net)
        net.start("solo")
        undo.check(net)
        yield "the hold keeps a snapshot, also after a recovery, until the loss is accepted"
        snapshots.check_hold(net)
        solo.recover(net, "disk")
        snapshots.check_hold(net)
        solo.take_up_disk(net)
        snapshots.release_hold(net)
        net.stop(*net.nodes)


def in_place(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "the node without a network starts"
        bucket.serve(net)
        net.start("solo")
        yield from steps(
            net,
            has,
            ("it has its disk and its bucket", solo.check),
            ("held, rewritten and renamed snapshots come back", snapshots.check),
            ("the warning about replaced files lasts", snapshots.check_replaced),
            ("every copy in both stores is proved", solo.prove),
            ("the dumps come back", dumps.check),
            ("the uploaded database comes back", dumps.check_upload),
            ("the vault is asked with its token", search.check),
            ("the partial snapshot comes back, and a backup replaces it", partial.finish),
            ("a failed dump leaves the last good one", dumps.check_failure),
            ("a new dump uses the saved password", dumps.check_password, POSTGRES),
            ("a new backup", snapshots.add),
        )
        yield "after a prune, old and new snapshots come back from the bucket alone"
        net["solo"].one("prune", "--unfinished")
        solo.await_current(net["solo"])
        os.rename(f"{net.root}/usb", f"{net.root}/unplugged")
        solo.recover(net, "bucket")
        snapshots.check(net)
        net.stop("solo")


def open_network(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "the open network starts"
        bucket.serve(net)
        if has(TPM):
            jobs.start_tpm(net)
        net.start("host")
        net.start(*OTHERS)
        if days_old(net.expected) < 300:  # it lasts a year
            yield "the repair token lets its delegate rebuild pieces"
            friends.check_delegate(net)
        yield from steps(
            net,
            has,
            ("converted pieces come back, and are proved with the converted bucket", friends.check),
            ("the link, the offers and the backups with strangers are as they were", strangers.check),
            ("the expelled stranger stays out, and a new one joins", strangers.check_door),
            ("the pseudonymous owner is recovered with the link", strangers.recover),
            ("job proofs are verified", jobs.check_proofs),
            ("a stored job is rerun", jobs.check_rerun, TPM),
            ("a new job runs on the approved worker", jobs.run, TPM),
        )
        net.stop(*net.nodes)


def words_alone(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "a restore reads a handed-back disk, while all else is away"
        friends.check_restore_from(net)
        yield "the phrase and two handed-back disks give everything back"
        friends.check_handed_back(net)
        for store in "disk", "bucket":
            yield f"the phrase and the {store} give back the snapshots, the warning, the dumps and the database"
            if store == "bucket":
                os.rename(f"{net.root}/usb", f"{net.root}/unplugged")
                bucket.serve(net)
            solo.recover(net, store)
            for check in snapshots.check, snapshots.check_replaced, partial.check, dumps.check, dumps.check_upload:
                check(net)
        yield "the phrase and the converted bucket give everything back"
        friends.check_converted_bucket(net, solo.access(net))


def checks(fixture, program, old):
    return [part(fixture, program, old) for part in (on_the_next_day, in_place, open_network, words_alone)]
