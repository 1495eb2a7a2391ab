"""Networks in which only the broker's port is forwarded, as in Getting started, behind all kinds of router."""

import struct
import time

import peers
import readme
from machine import Machine
from network import BROKER_PORT, LINK_PORT, ROOT, shell
from peers import SIZE, Films, add_member, await_path, back_up, household, relaying, sparing
from story import eventually, expect
from versions import found_on

YEAR = 365 * 86_400
# Each router loses what comes from the line, where packets are no longer joined.
LOSS = "iifname wan numgen random mod 100 lt 1"


def route(machine, control):
    """Sets the congestion control of new connections. With "lock", a program cannot choose another."""
    machine.namespaces.shell(f"ip route replace default via {machine.home.address(1)} congctl {control}")


def restart(machine):
    machine.stop()
    readme.start(machine)


def await_broker(machines):
    eventually("all are at the broker", lambda: all(peers.status(one)["machine"].get("isBrokerAway") is False for one in machines))


def set_clock(machine, seconds_ahead):
    """Of the service, which has to be started after the first call."""
    if not machine.variables:
        shell(f"cc -shared -fPIC -o {machine.path('/srv/later.so')} {ROOT}/Tests/Compatibility/later.c")
        machine.path("/srv/later").touch()
        machine.variables = {"LD_PRELOAD": "/srv/later.so", "LATER_FILE": "/srv/later"}
    with machine.path("/srv/later").open("r+b") as file:
        file.write(struct.pack("q", seconds_ahead))


def one_port(internet):
    hub = peers.found(internet)
    garden, attic = (add_member(hub, name, 1) for name in ("garden", "attic"))
    films = Films.write(garden)

    def without_the_host(status):
        return next(report for report in garden.json("quloud status --if-lost hub", status) if "backups" in report)

    def the_host_takes_links_on_the_brokers_port():
        await_path(garden, hub, "direct", address=f"{hub.home.public}:{BROKER_PORT}")

    def two_closed_routers_link_directly():
        await_path(garden, attic, "direct", isPunched=True)
        with sparing(hub):
            films.back_up().restore()

    def status_does_not_count_on_a_punched_link():
        report = without_the_host(3)
        backup, = report["backups"]
        expect(report["unreachableHolders"] == ["attic"] and (backup["lostFiles"], backup["blockedFiles"]) == (0, 2), report)
        garden.sudo("quloud status --if-lost hub", 3).says(f"(?s)2 files could not be restored.*hint: .*{LINK_PORT}")

    def a_restore_needs_no_host():
        with hub.home.dropping():
            eventually("the broker is away", lambda: peers.status(garden)["machine"]["isBrokerAway"])
            films.restore()
        await_broker([garden, attic])

    def the_remedy_works():
        garden.home.forward(LINK_PORT, garden.address)
        eventually("nothing depends on the host", lambda: "unreachableHolders" not in without_the_host((0, 3)))

    def a_linked_peer_arranges_a_link_while_the_host_is_off():
        shed = add_member(hub, "shed", 1)
        await_path(shed, garden, "direct", address=f"{garden.home.public}:{LINK_PORT}")
        await_path(shed, attic, "direct", isPunched=True)
        with hub.home.dropping():
            restart(shed)
            eventually("the link is back", lambda: peers.reported_path(shed, attic).get("isPunched"))

    yield the_host_takes_links_on_the_brokers_port
    yield two_closed_routers_link_directly
    yield status_does_not_count_on_a_punched_link
    yield a_restore_needs_no_host
    yield the_remedy_works
    yield a_linked_peer_arranges_a_link_while_the_host_is_off


def kinds(internet):
    hub = peers.found(internet)
    garden, attic = (add_member(hub, name, 1) for name in ("garden", "attic"))
    # Packets can cross only if they take some time.
    garden.home.delay(20)

    def link_anew():
        for machine in garden, attic:
            restart(machine)
        await_path(garden, attic, "direct", isPunched=True)
        with sparing(hub):
            back_up(garden).restore()

    def routers_that_change_ports_link():
        for machine in garden, attic:
            machine.home.shift_ports()
        link_anew()

    def routers_that_reject_link():
        for machine in garden, attic:
            machine.home.translate("masquerade")
            machine.home.reject()
        link_anew()

    def a_distant_link_uses_bbr():
        sockets = garden.namespaces.shell(f"ss --tcp --info --numeric state established dst {attic.home.public}")
        expect(" bbr " in sockets, f"the link has asked for BBR: {sockets}")

    def a_router_that_picks_random_ports_leaves_the_relay():
        garden.home.randomise_ports()
        restart(garden)
        await_path(garden, attic, "relayed", obstacle="unreachable")
        with relaying(hub):
            back_up(garden)

    def a_router_that_hides_sources_makes_no_friend_local():
        attic.home.hide_sources()
        attic.home.forward(LINK_PORT, attic.address)
        await_path(attic, garden, "direct", address=attic.home.address(1), isLocal=False)

    yield routers_that_change_ports_link
    yield routers_that_reject_link
    yield a_distant_link_uses_bbr
    yield a_router_that_picks_random_ports_leaves_the_relay
    yield a_router_that_hides_sources_makes_no_friend_local


def bad_paths(internet):
    """garden has every kind of connection: to the broker, and links to its port, to a link port, and through a hole."""
    hub = found_on(internet, internet.program)
    readme.start(hub)
    attic, shed = add_member(hub, "attic", 1), add_member(hub, "shed", 1, is_reachable=True)
    garden = Machine(household(internet), "garden")
    garden.home.forget_after(30)
    # Segmentation offload would join packets that are small on a real line.
    for machine in internet.machines:
        machine.namespaces.shell("ip link set eth0 gso_max_segs 1")

    def all_connections_work():
        for peer in hub, attic, shed:
            await_path(garden, peer, "direct")
        back_up(garden, SIZE // 2).restore()

    def connections():
        return {ends for peer in (hub, attic, shed) for ends in garden.connections_to(peer.home.public)}

    def large_packets_may_vanish():
        with garden.home.dropping("meta length gt 1324"):
            peers.join(hub, garden, 3)
            readme.start(garden)
            all_connections_work()

    def a_router_may_forget_idle_connections():
        time.sleep(20)
        before = connections()
        time.sleep(70)
        all_connections_work()
        expect(before <= connections(), f"no connection was lost of {before}: {connections()}")

    def a_machine_may_boot_with_a_wrong_clock():
        to_2020 = 50 * YEAR - int(time.time())
        for machine, seconds_ahead in (garden, to_2020), (hub, to_2020), (hub, 5 * YEAR):
            machine.stop()
            set_clock(machine, seconds_ahead)
            machine.start()
            if seconds_ahead < 0:
                machine.sudo("quloud status", (3, 4)).says("clock shows a date before 2026")
            set_clock(machine, 0)
            await_broker(internet.machines)
            all_connections_work()

    yield large_packets_may_vanish
    yield a_router_may_forget_idle_connections
    yield a_machine_may_boot_with_a_wrong_clock


STORIES = {"one-port": one_port, "router-kinds": kinds, "bad-paths": bad_paths}
