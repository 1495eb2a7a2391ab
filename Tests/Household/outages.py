"""Links, lines and the broker host fail in silence, as they do behind a router."""

import os
import shlex
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from itertools import combinations

import peers
import readme
from machine import Machine
from network import LINK_TRAFFIC
from peers import MB, SIZE, Films, add_member, await_path, back_up, relaying, sparing
from story import eventually, expect

OUTAGE_SECONDS = 30


def linked_pair(internet):
    """The host, and two members of which only the second accepts connections."""
    hub = peers.found(internet)
    garden, attic = add_member(hub, "garden", 1), add_member(hub, "attic", 1, is_reachable=True)
    garden.home.randomise_ports()
    await_path(garden, attic, "direct")
    return hub, garden, attic


def has_current_link(machine, peer):
    if peers.listed_path(machine, peer) != "direct":
        return False
    address = peers.reported_path(machine, peer).get("address", "")
    return address.partition(":")[0] == peer.home.public


def survives_a_cut_link(hub, holder, transfer):
    """The link dies after the first megabyte, and the relay must carry at least half of the data."""
    with holder.home.dropping(LINK_TRAFFIC, after=MB), relaying(hub, SIZE // 2):
        transfer()
        expect(holder.home.has_dropped(), "the transfer began on the link")


def survives_an_outage(holder, transfer):
    """The holder's whole line goes down after the first megabyte."""
    with ThreadPoolExecutor() as background:
        with holder.home.dropping(after=MB):
            running = background.submit(transfer)
            eventually("the line is down", lambda: holder.home.has_dropped() or running.done())
            if running.done():
                running.result()
            expect(holder.home.has_dropped(), "the transfer used the holder's line")
            time.sleep(OUTAGE_SECONDS)
        running.result()


def cuts(internet):
    hub, garden, attic = linked_pair(internet)

    def a_backup_moves_to_the_relay_when_its_link_is_cut():
        films = Films.write(garden)
        survives_a_cut_link(hub, attic, films.back_up)
        peers.audit(garden)
        await_path(garden, attic, "direct")
        with sparing(hub):
            films.restore()

    def a_backup_outlasts_an_outage_of_its_holder():
        films = Films.write(garden)
        survives_an_outage(attic, films.back_up)
        peers.audit(garden)
        films.restore()

    def the_link_returns_when_both_addresses_change():
        await_path(garden, attic, "direct")
        for machine in garden, attic:
            machine.home.renumber()
        internet.publish("attic.example", attic.home.public)
        eventually("both are back at the broker",
                   lambda: all(hub.connections_to(machine.home.public) for machine in (garden, attic)))
        # The old link counts as direct until its silence is noticed.
        eventually("each has a link to the other's new address",
                   lambda: has_current_link(garden, attic) and has_current_link(attic, garden))
        with sparing(hub):
            back_up(garden).restore()

    yield a_backup_moves_to_the_relay_when_its_link_is_cut
    yield a_backup_outlasts_an_outage_of_its_holder
    yield the_link_returns_when_both_addresses_change


def poor_line(internet):
    hub, garden, attic = linked_pair(internet)
    films = back_up(garden)

    def a_restore_moves_to_the_relay_when_its_link_is_cut():
        survives_a_cut_link(hub, attic, films.restore)

    def a_restore_outlasts_an_outage_of_its_holder():
        await_path(garden, attic, "direct")
        survives_an_outage(attic, films.restore)

    def a_slow_link_is_not_mistaken_for_a_dead_one():
        # At this rate one chunk takes longer than the silence after which a link counts as dead.
        await_path(garden, attic, "direct")
        garden.home.shape(0.25, peers.DOWN)
        before = garden.connections_to(attic.home.public)
        back_up(garden, 2 * MB)
        expect(before & garden.connections_to(attic.home.public), "the link is still the same connection")

    yield a_restore_moves_to_the_relay_when_its_link_is_cut
    yield a_restore_outlasts_an_outage_of_its_holder
    yield a_slow_link_is_not_mistaken_for_a_dead_one


def broker_crash(internet):
    """The host neither owns nor holds, so no work of its own shows it what the server has lost."""
    hub = peers.found(internet)
    hub.sudo("quloud config set owner.enabled false")
    garden = add_member(hub, "garden", 1)
    add_member(hub, "attic", 1)
    garden.sudo("quloud config set links.enabled false")
    garden.sudo("quloud config set fabric.patience 2m")

    def the_relay_works_again_after_its_server_is_killed():
        back_up(garden, MB)
        os.kill(int(hub.path("/var/lib/quloud/broker/broker.pid").read_text()), signal.SIGKILL)
        with relaying(hub):
            films = back_up(garden)
        films.restore()

    yield the_relay_works_again_after_its_server_is_killed


def read_through_a_mount(films):
    machine = films.machine
    mount = machine.begin("quloud mount /mnt")
    try:
        eventually("the snapshots are mounted", lambda: "other" in machine.sudo("ls /mnt").output)
        name = machine.sudo("ls /mnt/other").output.splitlines()[0]
        machine.sudo(f"diff -r {films.folder} '/mnt/other/{name}{films.folder}'")
    finally:
        mount.interrupt().ends((0, 130))


def host_off(internet):
    hub = peers.found(internet)
    garden = add_member(hub, "garden", 3)
    # Cutting the link port must cut garden off.
    garden.home.randomise_ports()
    holders = attic, _, shed = [add_member(hub, name, 3, is_reachable=True) for name in ("attic", "cellar", "shed")]
    size = 2 * SIZE
    films = Films.write(garden, size)

    def a_chain_takes_each_byte_over_the_line_of_the_owner_once():
        for machine, peer in combinations([garden, *holders], 2):
            await_path(machine, peer, "direct")
        before = garden.home.bytes_uploaded()
        with sparing(hub, size):
            films.back_up()
        sent = garden.home.bytes_uploaded() - before
        expect(size < sent < 1.5 * size, f"garden sends {size} bytes about once for three replicas, not {sent}")

    def a_restore_reads_from_all_holders_without_the_host():
        before = [holder.home.bytes_uploaded() for holder in holders]
        films.restore()
        sent = [holder.home.bytes_uploaded() - earlier for holder, earlier in zip(holders, before, strict=True)]
        expect(min(sent) > size / 40, f"every holder sent chunks: {sent}")

    def audit_and_mount_need_no_host():
        peers.audit(garden)
        read_through_a_mount(films)

    def restarted_nodes_find_each_other_without_the_host():
        for machine in garden, *holders:
            machine.sudo("systemctl stop quloud")
        with ThreadPoolExecutor() as together:
            list(together.map(readme.start, holders))
        readme.start(garden)
        films.restore()
        peers.audit(garden)
        read_through_a_mount(films)

    def a_holder_that_cannot_be_asked_is_not_blamed():
        shed.sudo("systemctl stop quloud")
        eventually("the link to shed has closed", lambda: not garden.connections_to(shed.home.public))
        report = garden.json("quloud audit", 3)[-1]
        unasked = [holder["name"] for holder in report["unasked"]]
        expect(report["valid"] > 0 and unasked == ["shed"] and not report["silent"] and not report["lost"],
               f"the linked holders are audited, and shed counts as not asked: {report}")

    def status_counts_only_the_holders_within_reach():
        def outlook():
            item = peers.status(garden)["owner"]["recoverability"]["items"][0]
            return item["isRestorable"], item["spareHolders"]

        def without_attic():
            report, = (one for one in garden.json("quloud status --if-lost attic", (0, 3, 4)) if "backups" in one)
            return sorted(report["offlineHolders"]), any(backup["lostFiles"] for backup in report["backups"])
        eventually("two holders count", lambda: outlook() == (True, 1))
        expect(without_attic() == (["shed"], False), "cellar would make up for the loss of attic")
        with garden.home.dropping(LINK_TRAFFIC):
            eventually("no holder counts", lambda: outlook() == (False, -1))
            expect(without_attic() == (["cellar", "shed"], True), "without its link, cellar would not")
        eventually("both count again", lambda: outlook() == (True, 1))

    def a_restore_needs_neither_host_nor_daemon():
        garden.sudo("systemctl stop quloud")
        films.restore()

    new = None

    def a_lost_machine_is_recovered_from_one_friend():
        nonlocal new
        garden.destroy()
        new = Machine(garden.home, "garden")
        peers.recover_from(attic, "attic.example", new, garden.words)
        readme.start(new)
        new.sudo("quloud restore latest --to /srv/restored")
        expect(readme.has_files_of(garden, new, folders=[films.folder]), "the films are as they were")
        for command, status in ("friends", 10), ("doctor", (3, 4)), ("backup /srv/restored", 20):
            text = new.sudo(f"quloud {command}", status).text
            expect("recovered directly from a holder" in text and "quloud join" in text
                   and "[links] listen" not in text and "broker is running" not in text,
                   f"`{command}` says that the machine has to join: {text}")

    def a_guest_that_joins_is_a_guest_no_more():
        expect(attic.json("quloud friends")[0]["guests"], "attic lists its guest")
        new.sudo("systemctl stop quloud")
        code = shlex.quote(hub.json("quloud invite garden --replace --ticket")[0]["code"])
        eventually("the new machine has joined", lambda: new.json(f"quloud join hub.example {code}", (0, 20)))
        eventually("attic lists no guest", lambda: not attic.json("quloud friends")[0].get("guests"))

    yield a_chain_takes_each_byte_over_the_line_of_the_owner_once
    # The first restore begins before any node has noticed.
    with hub.home.dropping():
        yield a_restore_reads_from_all_holders_without_the_host
        yield audit_and_mount_need_no_host
        yield restarted_nodes_find_each_other_without_the_host
        yield a_holder_that_cannot_be_asked_is_not_blamed
        yield status_counts_only_the_holders_within_reach
        yield a_restore_needs_neither_host_nor_daemon
        yield a_lost_machine_is_recovered_from_one_friend
    yield a_guest_that_joins_is_a_guest_no_more
