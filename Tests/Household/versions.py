"""A node without links works through the relay, as holder, owner and broker host, beside nodes that have links."""

import os

import peers
import readme
from machine import Machine
from network import BROKER_PORT
from peers import add_member, await_path, back_up, household
from story import Skipped, expect


def previous_release(variable="QULOUD_OLD", release="0.2"):
    program = os.environ.get(variable, "")
    if not os.access(program, os.X_OK):
        raise Skipped(f"{variable} does not name release {release}: use scripts/households, or scripts/test --all")
    return program


def found_on(internet, program):
    """The host also holds and owns. It is not started yet."""
    hub = Machine(household(internet), "hub", program)
    hub.home.forward(BROKER_PORT, hub.address)
    peers.init(hub, "--quorum 2")
    return hub


def links_off(internet):
    """Stands in for the previous release, whose build takes too long for every test run."""
    hub = found_on(internet, internet.program)
    hub.sudo("quloud config set links.enabled false")
    readme.start(hub)
    yield from mixed_network(hub, hub)


def previous_host(internet):
    hub = found_on(internet, previous_release())
    readme.start(hub)
    yield from mixed_network(hub, hub)


def previous_member(internet):
    program = previous_release()
    hub = peers.found(internet)
    shed = Machine(household(internet), "shed", program)
    peers.join(hub, shed, 2)
    readme.start(shed)
    yield from mixed_network(hub, shed)


def previous_links(internet):
    """shed runs release 0.3, which has links, but neither punches holes nor knows carrier frames."""
    program = previous_release("QULOUD_0_3", "0.3")
    hub = peers.found(internet)
    shed = Machine(household(internet), "shed", program)
    peers.join(hub, shed, 1)
    readme.start(shed)
    garden = add_member(hub, "garden", 1)

    def both_back_up():
        for machine in garden, shed:
            back_up(machine).restore()
            peers.audit(machine)

    def it_stays_relayed_behind_a_closed_router():
        await_path(garden, shed, "relayed", obstacle="unreachable")
        with peers.relaying(hub):
            both_back_up()
        await_path(garden, shed, "relayed")

    def it_links_to_an_open_port():
        peers.open_link_port(garden)
        await_path(shed, garden, "direct")
        with peers.sparing(hub):
            both_back_up()
        expect("malformed" not in shed.log.read_text(), "it skips the frames that it does not know")

    yield it_stays_relayed_behind_a_closed_router
    yield it_links_to_an_open_port


def mixed_network(hub, unlinked):
    """Each of the three holders stores a replica for both others."""
    garden, attic = (add_member(hub, name, 2, is_reachable=True) for name in ("garden", "attic"))

    def only_the_node_without_links_is_relayed():
        await_path(garden, attic, "direct")
        await_path(garden, unlinked, "relayed", obstacle="unanswered")

    def it_backs_up_audits_and_restores():
        back_up(unlinked).restore()
        peers.audit(unlinked)

    def it_holds_a_replica_beside_a_linked_holder():
        films = back_up(garden)
        peers.audit(garden)
        attic.sudo("systemctl stop quloud")
        films.restore()

    def the_remedy_for_a_lost_host_names_it():
        back_up(garden)
        report = next(one for one in garden.json("quloud status --if-lost hub", (0, 3)) if "backups" in one)
        expect(f"on {unlinked.name}, install" in report["remedy"] and "forward" not in report["remedy"], report)

    yield only_the_node_without_links_is_relayed
    if unlinked is not hub:
        yield the_remedy_for_a_lost_host_names_it
    yield it_backs_up_audits_and_restores
    yield it_holds_a_replica_beside_a_linked_holder
