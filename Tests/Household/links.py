"""Which path data takes: on one LAN, behind NAT, and over IPv6."""

import os
import re
import time

import peers
import readme
from machine import Machine
from network import BROKER_PORT, LINK_PORT, IPv6Home
from peers import add_member, await_path, back_up, household, relaying, sparing
from story import Skipped, eventually, expect


def is_in_roster(machine, name):
    """Reads the file, because `quloud friends` would fetch the roster itself."""
    return name.encode() in machine.path("/var/lib/quloud/friends").read_bytes()


def lan(internet):
    hub, office = peers.found(internet), household(internet)
    desk, storage = (add_member(hub, name, 2, office) for name in ("desk", "storage"))
    laptop = Machine(office, "laptop")

    def a_new_member_is_announced():
        peers.join(hub, laptop, 2)
        readme.start(laptop)
        eventually("the members know laptop", lambda: all(is_in_roster(one, "laptop") for one in (desk, storage)))

    def the_first_backup_and_its_restore_stay_on_the_lan():
        with sparing(hub), sparing(desk):
            back_up(desk).restore()
        for holder in storage, laptop:
            await_path(desk, holder, "direct", isLocal=True)

    def the_link_of_a_removed_member_closes():
        expect(desk.connections_to(laptop.address), "desk has a link to laptop")
        hub.sudo("quloud friends remove laptop")
        eventually("the members have the new roster",
                   lambda: not any(is_in_roster(one, "laptop") for one in (desk, storage)))
        eventually("their links to laptop are closed",
                   lambda: not any(one.connections_to(laptop.address) for one in (desk, storage)))
        # It still has the old roster, so `friends` dials the members.
        laptop.expect_running()
        laptop.sudo("quloud friends", None)
        expect(peers.reported_path(desk, laptop).get("path") != "direct", "laptop cannot link again")
        laptop.sudo("systemctl stop quloud")

    def a_node_stops_and_reloads_while_the_broker_is_silent():
        # Neither node has noticed the silence yet. The stop must fit into the unit's TimeoutStopSec.
        with hub.home.dropping():
            desk.sudo("quloud config set fabric.connect_timeout 6s").says("restarted")
            storage.sudo("systemctl stop quloud")
            readme.start(storage)
        eventually("both are back at the broker",
                   lambda: not any(peers.status(one)["machine"]["isBrokerAway"] for one in (desk, storage)))

    def a_node_starts_although_the_tls_handshake_stalls():
        # The broker's greeting is small enough to pass, and its certificate is not.
        desk.sudo("systemctl stop quloud")
        with hub.home.dropping(f"tcp sport {BROKER_PORT} meta length gt 700"):
            readme.start(desk)
        eventually("desk is back at the broker", lambda: not peers.status(desk)["machine"]["isBrokerAway"])

    yield a_new_member_is_announced
    yield the_first_backup_and_its_restore_stay_on_the_lan
    yield the_link_of_a_removed_member_closes
    yield a_node_stops_and_reloads_while_the_broker_is_silent
    yield a_node_starts_although_the_tls_handshake_stalls


def nat(internet):
    hub = peers.found(internet)
    garden, attic = (add_member(hub, name, 1) for name in ("garden", "attic"))
    garden.home.randomise_ports()

    def two_closed_routers_use_the_relay():
        with relaying(hub):
            films = back_up(garden)
        with relaying(hub):
            films.restore()
        await_path(garden, attic, "relayed", obstacle="unreachable")
        garden.sudo("quloud friends").says(r"attic .*relayed")

    def doctor_explains_the_relay():
        findings = garden.json("quloud doctor", (0, 3))
        advice = [f"{finding['text']} {finding['hint']}" for finding in findings]
        expect(any(re.search("(?i)relay", text) and str(LINK_PORT) in text for text in advice),
               f"a finding names the relay and the port to forward: {findings}")

    def the_limits_of_the_host_cover_the_relay():
        # Far below what the lines carry. The first slices pass at once, hence the margin.
        rate, size = 100_000, 1_000_000
        soonest = 0.8 * size / rate

        def limit(direction, value):
            hub.sudo(f"quloud config {'set' if value else 'unset'} limits.{direction} {value}")

        def await_members():
            eventually("the members are back at the broker",
                       lambda: not any(peers.status(one)["machine"]["isBrokerAway"] for one in (garden, attic)))

        def seconds_for(work):
            await_members()
            began = time.monotonic()
            with relaying(hub, size):
                work()
            return time.monotonic() - began

        films = peers.Films.write(garden, size)
        for direction, work in ("down", films.back_up), ("up", films.restore):
            limit(direction, f"'{rate * 8 // 1000} kbit/s'")
            took = seconds_for(work)
            limit(direction, "")
            expect(took >= soonest, f"limits.{direction} holds the relay to {soonest} s or more, but it took {took} s")
        await_members()

    def one_open_port_serves_both_directions():
        peers.open_link_port(attic)
        await_path(garden, attic, "direct")
        await_path(attic, garden, "direct")
        expect(not peers.reported_path(garden, attic).get("isLocal"), "the link does not count as local")
        garden.sudo("quloud friends").says(r"attic .*direct")
        for owner in garden, attic:
            with sparing(hub):
                back_up(owner).restore()

    def a_link_over_the_internet_keeps_its_packets_small():
        # Only garden can dial, and the size that it announces binds attic too.
        for machine, end in (garden, "dport"), (attic, "sport"):
            sockets = machine.namespaces.shell(f"ss --tcp --info --numeric state established {end} = :{LINK_PORT}")
            sizes = [int(size) for size in re.findall(r"\bmss:(\d+)", sockets)]
            expect(sizes and max(sizes) <= 1220, f"{machine.name} sends segments of at most 1,220 bytes: {sockets}")

    yield two_closed_routers_use_the_relay
    yield doctor_explains_the_relay
    yield the_limits_of_the_host_cover_the_relay
    yield one_open_port_serves_both_directions
    yield a_link_over_the_internet_keeps_its_packets_small


def ipv6(internet):
    if not os.path.isdir("/proc/sys/net/ipv6"):
        raise Skipped("the kernel has no IPv6")
    hub, garden, attic = (Machine(household(internet, IPv6Home), name) for name in ("hub", "garden", "attic"))
    internet.publish("hub.example", hub.address)
    hub.home.forward(BROKER_PORT, hub.address)
    peers.init(hub, listen="[::]")
    readme.start(hub)

    def members_join_by_name_and_by_bare_address():
        for machine, address in (garden, "hub.example"), (attic, hub.address):
            peers.join(hub, machine, 1, address)
            readme.start(machine)

    def a_link_needs_no_configuration():
        await_path(garden, attic, "direct", isPunched=True)
        expect(garden.connections_to(attic.address), "the link uses attic's own address")
        with sparing(hub):
            back_up(garden).restore()

    def an_open_port_replaces_the_punched_link():
        attic.home.forward(LINK_PORT, attic.address)
        await_path(garden, attic, "direct", address=f"[{attic.address}]:{LINK_PORT}")

    yield members_join_by_name_and_by_bare_address
    yield a_link_needs_no_configuration
    yield an_open_port_replaces_the_punched_link
