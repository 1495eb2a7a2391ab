"""What a machine without a login gets at a node's ports, and what a member gets that has lost its login."""

import http.client
import os
import re
import shlex
import signal
import ssl
import time
from contextlib import ExitStack, closing

import loopback
import peers
import readme
from machine import Machine
from network import BROKER_PORT, LINK_PORT, shell
from peers import MB, back_up
from story import PATIENCE, eventually, expect

DOOR, PAGE_PORT = "quloud.v2.join", 7856
TO_BROKER = f"meta l4proto tcp ct original proto-dst {BROKER_PORT}"
# With this many descriptors, the broker's port takes 128 connections.
DESCRIPTORS, CROWD = 1024, 170


def dial(machine, address, port):
    client = loopback.socket_on(machine)
    client.settimeout(PATIENCE)
    client.connect((address, port))
    return client


def trusting():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def read_line(connection):
    line = b""
    while not line.endswith(b"\n") and (byte := connection.recv(1)):
        line += byte
    return line


class Guest:
    """A client of the broker that gives no credentials."""

    def __init__(self, machine, hub):
        plain = dial(machine, hub.home.public, BROKER_PORT)
        expect(read_line(plain).startswith(b"INFO"), "the broker greets")
        self.connection = trusting().wrap_socket(plain)
        expect(self.say(b'CONNECT {"verbose":false}\r\n') == b"", "a guest is let in")

    def say(self, data):
        """Returns the broker's complaints, or None if it has hung up."""
        complaints = b""
        try:
            self.connection.sendall(data + b"PING\r\n")
            while (line := read_line(self.connection)) not in (b"PONG\r\n", b""):
                complaints += line if line.startswith(b"-ERR") else b""
        except (ConnectionError, ssl.SSLError):
            return None
        return complaints if line else None

    def publish(self, subject, size=1):
        return self.say(b"PUB %s %d\r\n%s\r\n" % (subject.encode(), size, bytes(size)))

    def close(self):
        self.connection.close()


class SmallMachine(Machine):
    def _unit(self, directive, service=None):
        limit = [] if service else ["prlimit", f"--nofile={DESCRIPTORS}"]
        return [*limit, *super()._unit(directive, service)]


def finding(machine, name):
    return next((one for one in peers.status(machine)["findings"] if one.get("name") == name), None)


def is_at_broker(machine):
    return peers.status(machine)["machine"].get("isBrokerAway") is False


def listening(machine):
    """The TCP ports that other machines can connect to."""
    lines = machine.namespaces.shell("ss --tcp --listening --numeric --no-header").splitlines()
    ends = [line.split()[3].rpartition(":") for line in lines]
    return {int(port) for host, _, port in ends if host not in ("127.0.0.1", "[::1]")}


class Scene:
    """hub is the broker host and the only holder. garden has no links, so all its data passes the broker's port."""

    def __init__(self, internet, is_open):
        self.hub = hub = SmallMachine(internet.home(), "hub")
        hub.home.forward(BROKER_PORT, hub.address)
        peers.init(hub, "--quorum 1")
        hub.sudo("quloud config set broker.public_host hub.example")
        readme.start(hub)
        if is_open:
            hub.sudo("quloud strangers open")
        self.garden = Machine(internet.home(), "garden")
        peers.join(hub, self.garden, 1)
        self.garden.sudo("quloud config set links.enabled false")
        readme.start(self.garden)
        self.street = Machine(internet.home(), "street")

    def guest(self):
        return closing(Guest(self.street, self.hub))

    def only_the_named_ports_are_open(self):
        expect(listening(self.hub) == {BROKER_PORT, LINK_PORT}, f"the host listens on {listening(self.hub)}")
        expect(not listening(self.garden), "a node without links listens to no other machine")

    def the_broker_takes_no_login_without_tls(self):
        with dial(self.street, self.hub.home.public, BROKER_PORT) as plain:
            read_line(plain)
            plain.sendall(b'CONNECT {"verbose":false}\r\nPING\r\n')
            try:
                answer = read_line(plain)
            except ConnectionError:
                answer = b""
        expect(b"PONG" not in answer, f"the broker does not answer in the clear: {answer}")

    def a_guest_is_heard_only_at_the_door_of_an_open_invitation(self):
        def is_heard(subject):
            with self.guest() as guest:
                return guest.publish(subject) == b""

        eventually("the door is shut after the last join", lambda: not is_heard(DOOR))
        self.hub.sudo("quloud invite later --ticket")
        eventually("an invitation opens it", lambda: is_heard(DOOR))
        expect(not is_heard("quloud.v2.other") and not is_heard("$JS.API.INFO"), "other subjects stay shut")
        with self.guest() as guest:
            expect(guest.publish(DOOR, 2 * MB) is None, "a large message ends the connection")

    def guests_share_one_strangers_rate_and_members_do_not(self):
        rate, size = 50_000, 150_000
        self.hub.sudo(f"quloud config set strangers.rate_each {rate}B/s")
        began = time.monotonic()
        for _ in range(2):
            with self.guest() as guest:
                expect(guest.publish(DOOR, size) is not None, "the message arrives")
        took = time.monotonic() - began
        # Each connection has some bytes free for its login.
        expect(took > size / rate, f"two guests need more than {size / rate} s, but took {took} s")
        # At that rate, this would outlast the story's patience.
        self.hub.sudo("quloud config set strangers.rate_each 2kB/s")
        back_up(self.garden, MB)
        self.hub.sudo("quloud config unset strangers.rate_each")

    def a_crowd_without_logins_keeps_no_member_out_and_is_reported(self):
        with ExitStack() as crowd:
            before = self.garden.connections_to(self.hub.home.public)
            for _ in range(CROWD):
                crowd.enter_context(self.guest())
            expect(before & self.garden.connections_to(self.hub.home.public), "the member's connections stay")
            self.garden.stop()
            readme.start(self.garden)
            back_up(self.garden, MB // 10)
            # The server would close silent connections before a busy machine has made them all.
            server = int(self.hub.path("/var/lib/quloud/broker/broker.pid").read_text())
            os.kill(server, signal.SIGSTOP)
            try:
                silent = [crowd.enter_context(dial(self.street, self.hub.home.public, BROKER_PORT)) for _ in range(CROWD)]
                # A thread of the server may still greet it before the signal has stopped them all.
                expect(not read_line(silent[0]) or not read_line(silent[0]), "the oldest makes room")
            finally:
                os.kill(server, signal.SIGCONT)
            told = finding(self.hub, "broker_crowded")
            expect(told and self.street.home.public in told["hint"], f"status names the source: {told}")
            self.hub.sudo("quloud status", 3).says("members may not get through")

    def a_crowd_keeps_nobody_out_of_the_web_ui(self):
        def ask(connection, headers):
            connection.request("GET", "/api/v1/access", headers=headers)
            with connection.getresponse() as response:
                response.read()
                return response.status

        def client():
            connection = http.client.HTTPConnection("127.0.0.1", PAGE_PORT)
            connection.sock = loopback.connect(self.hub, PAGE_PORT)
            return crowd.enter_context(closing(connection))

        token = self.hub.sudo("quloud token create meter --log power --append").output.strip()
        with ExitStack() as crowd:
            known = client()
            expect(ask(known, {"Authorization": f"Bearer {token}"}) == 200, "a program with a token is served")
            for _ in range(100):
                expect(ask(client(), {}) == 200, "each newcomer is served")
            expect(ask(known, {"Authorization": f"Bearer {token}"}) == 200, "the program has kept its connection")

    def the_brokers_log_stays_small(self):
        log = self.hub.path("/var/lib/quloud/broker/broker.log")
        with log.open("ab") as file:
            file.write(b"refused\n" * 1_200_000)
        eventually("the log is cut", lambda: log.stat().st_size < MB)

    def a_guest_has_a_short_stay_and_a_removed_member_asks_ever_less(self):
        def refusals():
            return self.hub.path("/var/lib/quloud/broker/broker.log").read_text().count("authentication error")

        self.hub.sudo("quloud friends remove garden --force")
        eventually("garden is told", lambda: finding(self.garden, "broker_refuses"))
        told = time.monotonic()
        own = self.hub.connections_to("127.0.0.1")
        with self.guest() as guest:
            eventually("a busy guest is cut off", lambda: guest.say(b"") is None)
        expect(len(own & self.hub.connections_to("127.0.0.1")) > len(own) / 2, "connections with a login stay")
        # By now, the pause is longer than the watch.
        time.sleep(max(0, told + 30 - time.monotonic()))
        before = refusals()
        time.sleep(8)
        count = refusals() - before
        expect(before > 0 and count <= 20, f"garden tries at most one round of logins, but tried {count}")

    def a_removed_member_can_join_again(self):
        code = shlex.quote(self.hub.json("quloud invite garden --ticket")[0]["code"])
        self.garden.sudo(f"quloud join hub.example {code}")
        eventually("garden is back", lambda: is_at_broker(self.garden))


def closed_network(internet):
    scene = Scene(internet, is_open=False)
    yield from (getattr(scene, name) for name in vars(Scene) if not name.startswith("_") and name != "guest")


def open_network(internet):
    scene = Scene(internet, is_open=True)
    yield scene.guests_share_one_strangers_rate_and_members_do_not
    yield scene.a_crowd_without_logins_keeps_no_member_out_and_is_reported
    yield scene.a_guest_has_a_short_stay_and_a_removed_member_asks_ever_less


def former_member(internet):
    """garden has a replica with each of hub and attic."""
    hub = Machine(internet.home(), "hub")
    hub.home.forward(BROKER_PORT, hub.address)
    peers.init(hub, "--quorum 1")
    readme.start(hub)
    attic = Machine(internet.home(), "attic")
    if os.path.isdir("/proc/sys/net/ipv6"):
        attic.namespaces.shell("ip address add 2001:db8::5/64 dev eth0 nodad")
    peers.join(hub, attic, 1)
    peers.open_link_port(attic)
    readme.start(attic)
    garden = peers.add_member(hub, "garden", 2, internet.home())
    films = back_up(garden, MB // 10)
    peers.await_path(garden, attic, "direct")

    def an_outsider_learns_the_node_id_and_gets_no_link():
        node = bytes.fromhex(peers.status(attic)["node"])
        folder = internet.folder
        shell(f"openssl req -x509 -newkey ed25519 -nodes -subj /CN=x -keyout {folder}/key -out {folder}/certificate")
        context = trusting()
        context.set_alpn_protocols(["quloud-link/1"])
        context.load_cert_chain(folder / "certificate", folder / "key")
        with context.wrap_socket(dial(hub, attic.home.public, LINK_PORT)) as link:
            expect(link.version() == "TLSv1.3" and node in link.getpeercert(binary_form=True), "it shows its node id")
            try:
                hello = link.recv(1)
            except (ConnectionError, ssl.SSLError):
                hello = b""
        expect(not hello, "it says nothing after the handshake")
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        try:
            context.wrap_socket(dial(hub, attic.home.public, LINK_PORT)).close()
        except (ConnectionError, ssl.SSLError):
            return
        expect(False, "TLS 1.2, which shows both certificates to an observer, is refused")

    def a_recovery_needs_one_address_of_each_holder():
        # One holder must not be able to pass off another's address as its own.
        attic.sudo(f"quloud config set links.public_host hub.example:{BROKER_PORT}")
        line = attic.sudo(f"quloud friends admit {peers.status(garden)['node'][::-1]}", (0, 2))
        new = Machine(garden.home, "new")
        new.write("~/words", " ".join(garden.words))
        recovering = new.begin(line.says(r"quloud recover --from .*")[0] + " --words-file - <words")
        node = recovering.shows(peers.NODE_ID)[1]
        attic.sudo(f"quloud friends admit {node}")
        recovering.shows(f"connected to {attic.home.public}")
        time.sleep(3)
        expect(recovering.process.poll() is None, "it waits for the other holder")
        hub.sudo(f"quloud friends admit {node}")
        shown = recovering.ends().text
        expect(re.findall(r"connected to (\S+):", shown) == [attic.home.public, "hub.example"], shown)
        attic.sudo("quloud config set links.public_host attic.example")

    def a_holder_that_missed_a_removal_serves_until_it_learns_of_it():
        peers.await_path(garden, attic, "direct")
        with attic.home.dropping(TO_BROKER):
            hub.sudo("quloud friends remove garden --force")
            eventually("garden is refused", lambda: finding(garden, "broker_refuses"))
            expect(garden.sudo(f"quloud backup {peers.Films.write(garden, 1000).folder}", None).status != 0,
                   "it stores nothing")
            expect(garden.connections_to(attic.home.public), "it keeps its link")
            # A command stops at the broker's refusal, but its owner can keep that from it.
            with garden.home.dropping(TO_BROKER):
                films.restore()
        eventually("attic closes the link", lambda: not attic.connections_to(garden.home.public))

    yield an_outsider_learns_the_node_id_and_gets_no_link
    yield a_recovery_needs_one_address_of_each_holder
    yield a_holder_that_missed_a_removal_serves_until_it_learns_of_it


STORIES = {"outsiders": closed_network, "outsiders-open": open_network, "former-member": former_member}
