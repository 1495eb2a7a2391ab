"""A small internet: every household has a router with NAT, which lets nothing in unless a port is forwarded."""

import shutil
import subprocess
from pathlib import Path

from fleet import Failed

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PACKAGING = ROOT / "scripts/lib/package/debian"
UNIT = "/usr/lib/systemd/system/quloud.service"
UNIT_RUNNER = "/usr/local/lib/household/unit.py"

ROUTER = """
    ip link set lo up
    ip link add name lan type bridge
    ip address add {inside}.1/24 dev lan
    ip address add {public}/24 dev wan
    ip link set lan up
    ip link set wan up
    echo 1 >/proc/sys/net/ipv4/ip_forward
    nft -f - <<END
table ip router {{
    chain ports {{ type nat hook prerouting priority dstnat; }}
    chain nat {{ type nat hook postrouting priority srcnat; oifname wan masquerade; }}
    chain through {{
        type filter hook forward priority filter; policy drop
        iifname lan accept; ct state established,related accept; ct status dnat accept
    }}
    chain own {{ type filter hook input priority filter; iifname wan meta l4proto tcp drop; }}
}}
END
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
        self.folder, self.homes, self.machines = folder, [], []
        shell("ip link add name internet type bridge; ip link set internet up")
        # What the package installs, laid over each machine's /usr.
        self.package = folder / "package"
        for source, target in ((program, "/usr/bin/quloud"), (PACKAGING / "quloud.service", UNIT),
                               (PACKAGING / "quloud.sysusers", "/usr/lib/sysusers.d/quloud.conf"),
                               (PACKAGING / "quloud.tmpfiles", "/usr/lib/tmpfiles.d/quloud.conf"),
                               (HERE / "unit.py", UNIT_RUNNER)):
            place = self.package / Path(target).relative_to("/usr")
            place.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, place)
            place.chmod(0o755)

    def home(self):
        self.homes.append(Home(self, len(self.homes) + 1))
        return self.homes[-1]

    @property
    def hosts(self):
        """README's name for the machine with the broker leads to the first household."""
        return f"127.0.0.1 localhost\n{self.homes[0].public} hub.example\n"


class Home:
    def __init__(self, internet, number):
        self.internet, self.public, self.inside = internet, f"203.0.113.{number}", f"192.168.{number}"
        self.router, self.line = Namespaces("--net"), f"line{number}"
        shell(f"ip link add name {self.line} type veth peer name wan netns {self.router.process.pid};"
              f"ip link set {self.line} master internet up")
        self.router.shell(ROUTER.format(inside=self.inside, public=self.public))

    def forward(self, port, address):
        self.router.shell(f"nft add rule ip router ports iifname wan tcp dport {port} dnat to {address}")

    def bytes_on_line(self):
        """In both directions together."""
        for line in Path("/proc/self/net/dev").read_text().splitlines():
            name, _, counters = line.partition(":")
            if name.strip() == self.line:
                return int(counters.split()[0]) + int(counters.split()[8])
        raise Failed(f"there is no interface {self.line}")
