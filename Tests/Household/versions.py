"""A node without links works through the relay, as holder, owner and broker host, beside nodes that have links."""

import os

import peers
import readme
from machine import Machine
from network import BROKER_PORT
from peers import add_member, await_path, back_up, household
from story import Skipped


def previous_release():
    program = os.environ.get("QULOUD_OLD", "")
    if not os.access(program, os.X_OK):
        raise Skipped("QULOUD_OLD does not name release 0.2: use scripts/households, or scripts/test --all")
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

    yield only_the_node_without_links_is_relayed
    yield it_backs_up_audits_and_restores
    yield it_holds_a_replica_beside_a_linked_holder
