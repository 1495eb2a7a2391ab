"""Puts the parts in order: the story, the checks of its fixture, and the tour for its interface record."""

from fabric import stop_all
from stored import Skipped, migrate, unpack

from . import (
    backups,
    bucket,
    cluster,
    disk,
    jobs,
    permits,
    rooms,
    rotation,
    search,
    setup_mode,
    tables,
    takeover,
    web,
    web_tour,
)
from .network import Network
from .tools import BFV, RESTIC, TPM, has

PORT = 24222
MEMBERS = "anna", "ben", "cloud"


def serve(net):
    for part in bucket, search, web:
        part.serve(net)
    if has(TPM):
        jobs.start_tpm(net)


def begin(net):
    serve(net)
    takeover.store(net, PORT)


def fill(net):
    net.stop("host", *MEMBERS)
    for part in backups, jobs, search, tables, web:
        part.configure(net)
    net.start("host")
    net.start(*MEMBERS)
    bucket.store(net)
    backups.store_early(net)
    if has(BFV):
        tables.store(net)
    rotation.store(net)
    backups.store_shrunk(net)
    search.store(net)
    rooms.store_sealed(net)
    if has(BFV):
        rooms.store_pin(net)
    if has(RESTIC):
        backups.store_imported(net)
    permits.store(net)
    web.store(net)
    cluster.store(net)
    if has(TPM):
        jobs.store(net)


def make(root, program):
    """Leaves the nodes stopped."""
    with Network(root, program, {}, {"owner": "host"}) as net:
        begin(net)
        fill(net)
        stop_all()
        bucket.save(net)
    return net.nodes, net.expected


def tour(root, program):
    with Network(root, program, {}, {}) as net:
        begin(net)
        takeover.check(net)  # or many commands would wait for that member
        fill(net)
        browser = web.sign_in(net)
        search.check(net)
        rooms.check_sealed(net)
        if has(BFV):
            tables.tour(net)
        if has(TPM):
            jobs.tour(net, browser)
        web_tour.tour(net, browser)
        disk.bring(net)
        cluster.tour(net)
        rotation.recover(net, MEMBERS)
        setup_mode.tour(net)


def steps(net, is_installed, *checks):
    for title, check, *needed in checks:
        if all(map(is_installed, needed)):
            yield title
            check(net)
        else:
            yield Skipped(f"{title}: needs {needed[0]}")


def opened(fixture, program, old):
    root, nodes, expected = unpack(fixture, program, old)
    migrate(nodes.values(), program)
    return Network(root, program, nodes, expected)


def in_place(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "the cluster starts"
        serve(net)
        net.start("host", *MEMBERS)
        cluster.await_whole(net)
        yield from steps(
            net,
            has,
            # First, because later commands would wait for that member.
            ("the last member follows the takeover", takeover.check),
            ("a backup comes back from the bucket", bucket.check),
            ("early, shrunk and imported snapshots come back, and every copy is proved", backups.check),
            ("the web UI has its password, certificate, settings and channel secret", web.check),
            ("the search finds a file by its embedding", search.check),
            ("sealed answers are read", rooms.check_sealed),
            ("a room with a PIN challenge goes on", rooms.check_pin, BFV),
            ("the table is queried", tables.check, BFV),
            ("job proofs are verified", jobs.check_proofs),
            ("a stored job is rerun", jobs.check_rerun, TPM),
            ("the worker and its jobs are listed", jobs.check_records),
            ("a new job runs under the stored policy", jobs.run, TPM),
            ("the revoked repair token stays revoked", permits.check),
            ("an exported disk is imported, and its backup comes back", disk.check),
        )
        net.stop(*net.nodes)


def words_alone(fixture, program, old):
    with opened(fixture, program, old) as net:
        yield "two recovery shares give the new phrase"
        rotation.join_shares(net)
        yield "the host is recovered into its cluster with that phrase, and the bucket node from its archive"
        serve(net)
        bucket.lose_machine(net)
        net.launch(*MEMBERS)
        rotation.recover(net, MEMBERS)
        cluster.await_whole(net)
        yield from steps(
            net,
            has,
            ("the rebuilt bucket node serves its backup", bucket.check),
            ("the host's snapshots come back, and every copy is proved", backups.check),
            ("its sets are back", web.check_recovered),
            ("its table is queried with the recovered keys", tables.check, BFV),
        )
        net.stop(*net.nodes)


def checks(fixture, program, old):
    return in_place(fixture, program, old), words_alone(fixture, program, old)
