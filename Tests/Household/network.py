"""A small internet: every household has a router with NAT, which lets nothing in unless a port is forwarded."""

import re
import shutil
import subprocess
from contextlib import contextmanager
from itertools import count
from pathlib import Path

from fleet import Failed
from story import expect, transcript

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PACKAGING = ROOT / "scripts/lib/package/debian"
UNITS = "/usr/lib/systemd/system"
UNIT_RUNNER = "/usr/local/lib/household/unit.py"
SYSTEMCTL = "/usr/local/lib/household/systemctl.py"
BROKER_PORT, LINK_PORT = 4222, 4223
# For `Home.dropping`: both directions of every link, whichever side dialled.
LINK_TRAFFIC = f"meta l4proto tcp ct original proto-dst {LINK_PORT}"

# Without IPv6 on the bridge, its own multicast messages stay off the lines.
BACKBONE = """
    [ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
    ip link add name internet type bridge mcast_snooping 0
    ip link set internet up
"""
ROUTER = """
    [ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/wan/disable_ipv6
    ip link set lo up
    ip link add name lan type bridge mcast_snooping 0
    ip address add {inside}.1/24 dev lan
    ip address add {public}/24 dev wan
    ip link set lan up
    ip link set wan up
    echo 1 >/proc/sys/net/ipv4/ip_forward
    nft -f - <<END
table inet router {{
    chain ports {{ type nat hook prerouting priority dstnat; }}
    chain nat {{ type nat hook postrouting priority srcnat; meta nfproto ipv4 oifname wan masquerade; }}
    chain former {{ type filter hook prerouting priority raw; }}
    chain faults {{ }}
    chain through {{
        type filter hook forward priority filter; policy drop
        iifname wan jump faults; oifname wan jump faults
        iifname lan accept; ct state established,related accept; ct status dnat accept
    }}
    chain own {{ type filter hook input priority filter; iifname wan meta l4proto tcp drop; }}
}}
END
"""
ROUTER_IPV6 = """
    cd /proc/sys/net/ipv6/conf
    echo 0 | tee wan/accept_dad lan/accept_dad wan/disable_ipv6
    echo 1 >all/forwarding
    ip address add {public}/64 dev wan nodad
    ip address add {gateway}/64 dev lan nodad
"""
# Segmentation offload would hide most packet headers from the byte counters.
SHAPE = """
    ip link set {device} gso_max_segs 1
    tc qdisc replace dev {device} root tbf rate {kilobits}kbit burst 32kb latency {buffer}ms
"""
# A real line has one neighbour, so repeated ARP requests for each peer would overstate idle traffic.
PROVIDER = """
    ip route add blackhole default
    echo 86400000 >/proc/sys/net/ipv4/neigh/wan/base_reachable_time_ms
"""
# Not every kernel has netem.
DELAY = """
    ip link add name delay{n} type bridge mcast_snooping 0
    for end in near far; do ip tuntap add "$end"{n} mode tap; ip link set "$end"{n} txqueuelen 10000 up; done
    ip link set line{n} master delay{n}
    ip link set near{n} master delay{n}
    ip link set far{n} master internet
    ip link set delay{n} up
    exec </dev/null >/dev/null 2>&1
    nice -n -15 vde_switch --daemon --hub --tap near{n} --sock {folder}/switch{n}
    nice -n -15 setsid -f sh -c 'sleep infinity | wirefilter -v {folder}/switch{n}:tap://far{n} -d {milliseconds}'
"""


def shell(script, *before):
    done = subprocess.run([*before, "sh", "-ec", script], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failed(f"{script}\nended with status {done.returncode}: {done.stderr}")
    return done.stdout


class Namespaces:
    """They have no name, and last as long as the process that holds them."""

    def __init__(self, *kinds):
        self.process = subprocess.Popen(["unshare", *kinds, "sh", "-c", "echo; exec sleep infinity"],
                                        stdout=subprocess.PIPE)
        self.process.stdout.readline()
        self.enter = ["nsenter", f"--target={self.process.pid}", *kinds]

    def shell(self, script):
        return shell(script, *self.enter)


class Internet:
    """Made in the story's own network namespace, which has no way out."""

    def __init__(self, folder, program):
        expect(not shell("ip route show table all"), "the story has an empty network namespace")
        self.folder, self.program, self.homes, self.machines = folder, program, [], []
        self.packages, self.names, self.disks = {}, {}, []
        # The first three bytes of the routers' public addresses.
        self.prefix = "203.0.113"
        shell(BACKBONE)

    def package(self, program):
        """A folder with what the packages of this program install, to lay over a machine's /usr."""
        if program not in self.packages:
            self.packages[program] = self.folder / f"package{len(self.packages) + 1}"
            files = [(program, "/usr/bin/quloud"), (PACKAGING / "worker/quloud-worker", "/usr/bin/quloud-worker"),
                     (HERE / "unit.py", UNIT_RUNNER), (HERE / "systemctl.py", SYSTEMCTL),
                     *((PACKAGING / f"quloud.{name}", f"{UNITS}/{name}")
                       for name in ("quloud-helper@.service", "quloud-notice.service", "quloud-sandbox@.service",
                                    "quloud-rclone@.service", "quloud-eject@.path", "quloud-eject@.service"))]
            for name in "quloud", "quloud-worker":
                files += [(PACKAGING / f"{name}.service", f"{UNITS}/{name}.service"),
                          (PACKAGING / f"{name}.sysusers", f"/usr/lib/sysusers.d/{name}.conf"),
                          (PACKAGING / f"{name}.tmpfiles", f"/usr/lib/tmpfiles.d/{name}.conf")]
            for source, target in files:
                place = self.packages[program] / Path(target).relative_to("/usr")
                place.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(source, place)
                place.chmod(0o755)
        return self.packages[program]

    def home(self, kind=None):
        self.homes.append((kind or Home)(self, len(self.homes) + 1))
        # README's name for the machine with the broker leads to the first household.
        self.names.setdefault("hub.example", self.homes[0].public)
        return self.homes[-1]

    @property
    def hosts(self):
        return "127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in self.names.items())

    def publish(self, name, address):
        """Sets a DNS name for all machines."""
        self.names[name] = address
        for machine in self.machines:
            # A running node must never read half of the file.
            machine.path("/etc/hosts.new").write_text(self.hosts)
            machine.path("/etc/hosts.new").replace(machine.path("/etc/hosts"))


class Home:
    """An IPv4 LAN, its router and its line."""

    interface_options = "/24"

    def __init__(self, internet, number):
        self.internet, self.number, self.leased = internet, number, set()
        self.public, self.inside = f"{internet.prefix}.{number}", f"192.168.{number}"
        self.router, self.line = Namespaces("--net"), f"line{number}"
        shell(f"ip link add name {self.line} type veth peer name wan netns {self.router.process.pid};"
              f"ip link set {self.line} master internet up")
        self.router.shell(ROUTER.format(inside=self.inside, public=self.public))

    def address(self, number):
        """An address on the LAN. The router has number 1."""
        return f"{self.inside}.{number}"

    def lease(self):
        """The lowest free address, so a replacement gets that of the lost machine."""
        address = next(address for address in map(self.address, count(10)) if address not in self.leased)
        self.leased.add(address)
        return address

    def forward(self, port, address):
        self.router.shell(f"nft add rule inet router ports iifname wan tcp dport {port} dnat ip to {address}")

    def renumber(self):
        """The provider assigns another public address, which ends all connections without notice."""
        old, self.public = self.public, f"{self.internet.prefix}.{100 + self.number}"
        # Other routers remember whose address it was, and its forwarded ports would go on working.
        self.router.shell(f"nft add rule inet router former ip daddr {old} drop;"
                          f"ip address delete {old}/24 dev wan; ip address add {self.public}/24 dev wan")
        transcript(f"household {self.number} moves from {old} to {self.public}")

    def change_subnet(self, inside):
        """As with a new router. Each machine then has to `renumber`."""
        self.inside = inside
        self.router.shell(f"ip address flush dev lan; ip address add {self.address(1)}/24 dev lan")

    # Kinds of router

    def translate(self, how):
        self.router.shell(f"nft flush chain inet router nat; nft add rule inet router nat meta nfproto ipv4 oifname wan '{how}'")

    def randomise_ports(self):
        """Each connection gets another outside port, so no hole can be punched."""
        self.translate("masquerade fully-random")

    def shift_ports(self):
        """An inside port gets another outside port, but the same one for all its connections."""
        self.translate("meta l4proto tcp masquerade to :10000-20000")

    def reject(self):
        """Answers unasked packets with a reset, instead of dropping them."""
        self.router.shell("nft insert rule inet router own iifname wan meta l4proto tcp reject with tcp reset")

    def forget_after(self, seconds):
        """Forgets idle connections, and drops their later packets."""
        self.router.shell(f"cd /proc/sys/net/netfilter; echo {seconds} >nf_conntrack_tcp_timeout_established;"
                          "echo 0 >nf_conntrack_tcp_loose; nft insert rule inet router through ct state invalid drop")

    def hide_sources(self):
        """Forwarded connections seem to come from the router."""
        self.router.shell("nft add rule inet router nat ct status dnat masquerade")

    # The line

    def delay(self, milliseconds):
        """In each direction. Once only."""
        shell(DELAY.format(n=self.number, folder=self.internet.folder, milliseconds=milliseconds))

    def shape(self, up, down, buffer=100):
        """Sets the rates in Mbit/s, and the milliseconds that packets may wait."""
        self.router.shell(SHAPE.format(device="wan", kilobits=round(up * 1000), buffer=buffer))
        shell(SHAPE.format(device=self.line, kilobits=round(down * 1000), buffer=buffer))

    def imitate_provider(self):
        """Packets for another household's private addresses vanish, instead of being refused."""
        self.router.shell(PROVIDER)

    @contextmanager
    def dropping(self, traffic="", after=0):
        """Drops this traffic in silence once `after` bytes of it have passed, so a cut needs no timing."""
        rule = f"{traffic} {f'quota over {after} bytes' if after else ''} counter drop"
        self.router.shell(f"nft add rule inet router faults {rule}")
        transcript(f"household {self.number}: {rule}")
        try:
            yield
        finally:
            self.router.shell("nft flush chain inet router faults")
            transcript(f"household {self.number} drops nothing any more")

    def has_dropped(self):
        """Whether the current `dropping` has taken effect."""
        return bool(re.search("counter packets [1-9]", self.router.shell("nft list chain inet router faults")))

    def _counters(self):
        for line in Path("/proc/self/net/dev").read_text().splitlines():
            name, _, counters = line.partition(":")
            if name.strip() == self.line:
                return int(counters.split()[0]), int(counters.split()[8])
        raise Failed(f"there is no interface {self.line}")

    def bytes_uploaded(self):
        return self._counters()[0]

    def bytes_on_line(self):
        """In both directions together."""
        return sum(self._counters())


class IPv6Home(Home):
    """Its machines have no IPv4 address. The router needs no NAT, but still lets nothing in by default."""

    interface_options = "/64 nodad"

    def __init__(self, internet, number):
        super().__init__(internet, number)
        self.public = f"2001:db8:ffff::{number}"
        self.router.shell(ROUTER_IPV6.format(public=self.public, gateway=self.address(1)))
        for other in internet.homes:
            for source, target in (self, other), (other, self):
                source.router.shell(f"ip route add {target.address(0)}/64 via {target.public}")

    def address(self, number):
        return f"2001:db8:{self.number}::{number}"

    def forward(self, port, address):
        self.router.shell(f"nft add rule inet router through ip6 daddr {address} tcp dport {port} accept")
