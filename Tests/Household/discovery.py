"""Reachability without configuration: a router that maps ports, and members that find each other on the LAN."""

import os
import re
import shutil
import subprocess
import uuid
from itertools import count

import peers
import readme
from machine import ENVIRONMENT, Machine
from network import BROKER_PORT, LINK_PORT
from peers import add_member, await_path, back_up, household, sparing
from story import Skipped, eventually, expect

# miniupnpd maps no ports on a private or documentation address. No packet can leave the story's namespaces.
ROUTABLE_PREFIX = "203.0.114"
# miniupnpd fills these chains, but does not create them.
UPNP_CHAINS = """
    for chain in miniupnpd prerouting_miniupnpd postrouting_miniupnpd; do nft add chain inet router $chain; done
    nft add rule inet router ports jump prerouting_miniupnpd
"""
UPNP_CONFIGURATION = """\
ext_ifname=wan
listening_ip=lan
ipv6_disable=yes
secure_mode=yes
upnp_table_name=router
upnp_nat_table_name=router
minissdpdsocket={folder}/none
uuid={uuid}
"""
BUS_CONFIGURATION = """\
<busconfig>
  <listen>unix:path=/run/dbus/system_bus_socket</listen>
  <auth>EXTERNAL</auth>
  <policy context="default">
    <allow user="*"/>
    <allow own="*"/>
    <allow send_destination="*"/>
    <allow receive_sender="*"/>
  </policy>
</busconfig>
"""


def find_program(name):
    """scripts/households names the programs that it has unpacked in variables such as QULOUD_AVAHI_DAEMON."""
    program = shutil.which(os.environ.get(f"QULOUD_{name.upper().replace('-', '_')}") or name)
    if not program:
        raise Skipped(f"{name} is missing: run scripts/households")
    return program


def serve(namespaces, folder, command, ready):
    """Starts a server that ends with the story, and waits until its log has `ready`."""
    folder.mkdir(exist_ok=True)
    with open(folder / "journal", "wb") as log:
        server = subprocess.Popen([*namespaces.enter, *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                  env=ENVIRONMENT)

    def is_ready():
        expect(server.poll() is None, f"{command[0]} keeps running")
        return ready in (folder / "journal").read_text(errors="replace")
    eventually(f"{command[0]} is ready", is_ready)


def upnp_household(internet, miniupnpd):
    home = household(internet)
    folder = internet.folder / f"router{home.number}"
    folder.mkdir()
    (folder / "miniupnpd.conf").write_text(UPNP_CONFIGURATION.format(folder=folder, uuid=uuid.uuid4()))
    home.router.shell(UPNP_CHAINS)
    serve(home.router, folder, [miniupnpd, "-d", "-f", folder / "miniupnpd.conf", "-P", folder / "pid"],
          "HTTP listening on port")
    return home


def mapped_ports(machine):
    """The machine's ports that its router has mapped."""
    rules = machine.home.router.shell("nft list chain inet router prerouting_miniupnpd")
    return {int(port) for port in re.findall(rf"dnat (?:ip )?to {re.escape(machine.address)}:(\d+)", rules)}


def port_mapping(internet):
    miniupnpd = find_program("miniupnpd")
    internet.prefix = ROUTABLE_PREFIX
    hub = Machine(upnp_household(internet, miniupnpd), "hub")
    peers.init(hub, "--no-holder --map-ports")
    readme.start(hub)

    def the_host_maps_its_ports_and_invites_to_its_public_address():
        eventually("both ports are mapped", lambda: mapped_ports(hub) == {BROKER_PORT, LINK_PORT})
        addresses = (hub.json(f"quloud invite visitor-{number} --ticket")[0]["address"] for number in count())
        eventually("an invitation has the router's address",
                   lambda: next(addresses) == f"{hub.home.public}:{BROKER_PORT}")

    yield the_host_maps_its_ports_and_invites_to_its_public_address
    garden = add_member(hub, "garden", 1)
    garden.home.randomise_ports()
    attic = add_member(hub, "attic", 1, upnp_household(internet, miniupnpd))

    def no_port_is_mapped_without_consent():
        await_path(garden, attic, "relayed", obstacle="unreachable")
        attic.sudo("quloud doctor", (0, 3))
        expect(not mapped_ports(attic), "attic's router has no mapping")

    def a_mapped_port_gives_a_member_its_link():
        attic.sudo("quloud config set links.map_ports true")
        eventually("only the link port is mapped", lambda: mapped_ports(attic) == {LINK_PORT})
        await_path(garden, attic, "direct")
        with sparing(hub):
            back_up(garden).restore()

    yield no_port_is_mapped_without_consent
    yield a_mapped_port_gives_a_member_its_link


def start_avahi(machine, dbus_daemon, avahi_daemon):
    """On a system bus that only this machine has."""
    machine.write("/etc/bus.conf", BUS_CONFIGURATION)
    machine.write("/etc/avahi/avahi-daemon.conf", "[publish]\npublish-workstation=no\n")
    machine.namespaces.shell("mkdir /run/dbus /etc/avahi/services; systemd-sysusers --inline 'u avahi -'")
    # The machine's own folders may hide the place where a program was unpacked.
    for program, name in (dbus_daemon, "dbus-daemon"), (avahi_daemon, "avahi-daemon"):
        shutil.copy(program, machine.path(f"/srv/{name}"))
    folder = machine.home.internet.folder
    serve(machine.namespaces, folder / f"{machine.name}-bus",
          ["/srv/dbus-daemon", "--nofork", "--nopidfile", "--print-address", "--config-file=/etc/bus.conf"], "unix:")
    serve(machine.namespaces, folder / f"{machine.name}-avahi",
          ["/srv/avahi-daemon", "--no-drop-root", "--no-chroot", "--no-rlimits"], "startup complete")


def lan_discovery(internet):
    programs = find_program("dbus-daemon"), find_program("avahi-daemon")
    hub, office = peers.found(internet), household(internet)
    members = desk, storage = Machine(office, "desk"), Machine(office, "storage")
    for machine in members:
        start_avahi(machine, *programs)
        peers.join(hub, machine, 1)
        readme.start(machine)
    films = back_up(desk)

    def restart_at_new_addresses(finds_on_lan):
        """Neither the broker nor the remembered addresses can bring the two together afterwards."""
        for machine in members:
            machine.sudo("systemctl stop quloud")
        for machine in members:
            machine.sudo(f"quloud config set links.lan_discovery {finds_on_lan}")
            machine.renumber()
        for machine in members:
            readme.start(machine)

    def without_discovery_new_addresses_stay_unknown():
        restart_at_new_addresses("false")
        expect(peers.listed_path(desk, storage) != "direct" and not desk.connections_to(storage.address),
               "desk has no link to storage")

    def members_find_each_other_at_new_addresses():
        restart_at_new_addresses("true")
        await_path(desk, storage, "direct", isLocal=True)
        films.restore()

    with hub.home.dropping():
        yield without_discovery_new_addresses_stay_unknown
        yield members_find_each_other_at_new_addresses
