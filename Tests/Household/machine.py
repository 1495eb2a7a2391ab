"""A machine with the package on it: its own /etc, /home and /var/lib, a user named ada, and the service."""

import json
import os
import pty
import re
import select
import shlex
import shutil
import signal
import socket
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from fleet import Failed, expect_within_limits
from network import UNIT_RUNNER, UNITS, Namespaces
from story import PATIENCE, eventually, expect, transcript

ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8", "HOME": "/root"}
ENVIRONMENT |= {name: os.environ[name] for name in ["QULOUD_SANITIZER"] if name in os.environ}
# /tmp comes last: the others are usually below it.
FOLDERS = "etc", "home", "media", "mnt", "root", "run", "srv", "var/lib", "tmp"
HELPER = "/run/quloud-helper/socket"
SANDBOX = "/run/quloud-sandbox/socket"
MODELS, ENGINE, POSTGRES = "/opt/models", "/opt/bfv", "/opt/postgres"
NODE, DATABASES, RCLONE = "/opt/node", "/opt/databases", "/opt/rclone"
# Folders of the test machine that every machine sees, by the variables that name them.
SHOWN = {"QULOUD_TEST_MODELS": MODELS, "QULOUD_TEST_BFV": ENGINE, "QULOUD_TEST_POSTGRES": POSTGRES,
         "QULOUD_TEST_NODE": NODE, "QULOUD_TEST_DATABASES": DATABASES, "QULOUD_TEST_RCLONE": RCLONE}
INSTALL = """
    hostname {name}
    ip link set lo up
    ip link set eth0 up
    mount -t overlay -o lowerdir={package}:/usr package /usr
    cd {root}
    for folder in {folders}; do mount --no-canonicalize --bind $folder /$folder; done
    systemd-sysusers --inline 'r - {user}' 'u ada 1000 - /home/ada' "$(grep '^u quloud ' /usr/lib/sysusers.d/quloud.conf)"
    systemd-sysusers quloud.conf
    systemd-tmpfiles --create quloud.conf
    install -d -m 700 -o ada -g ada /home/ada
"""


@dataclass
class Outcome:
    status: int
    output: str
    errors: str = ""

    @property
    def text(self):
        return self.output + self.errors

    @property
    def objects(self):
        return [json.loads(line) for line in self.output.splitlines()]

    def says(self, pattern):
        found = re.search(pattern, self.text)
        expect(found, f"the output has {pattern!r}:\n{self.text}")
        return found


class Machine:
    service, configuration = "quloud", "/etc/quloud/node.toml"

    def __init__(self, home, name, program=None):
        """`program` replaces the quloud under test on this machine."""
        internet = home.internet
        internet.machines.append(self)
        number = len(internet.machines)
        self.home, self.name, self.root = home, name, internet.folder / f"machine{number}"
        self.address, self.port = home.lease(), f"port{number}"
        self.node, self.helper, self.history = None, None, []
        self.sandbox, self.rclone = None, None
        # Further variables for the service.
        self.variables = {}
        self._make_folders()
        self.namespaces = Namespaces("--net", "--mount", "--uts")
        home.router.shell(f"ip link add name {self.port} type veth peer name eth0 netns {self.namespaces.process.pid};"
                          f"ip link set {self.port} master lan up; ip neighbour flush all")
        self._show_folders()
        # As on real machines, the service's user has another number on each.
        self.namespaces.shell(INSTALL.format(
            name=name, package=internet.package(program or internet.program), root=self.root,
            folders=" ".join(FOLDERS), user=700 + number))
        self._take_address()

    def _show_folders(self):
        sources = {place: os.path.abspath(os.environ[name]) for name, place in SHOWN.items() if os.environ.get(name)}
        for place in sources:
            self.path(place).mkdir(parents=True)
        if sources:
            # The overlay adds the mount points without writing to the real /opt.
            self.namespaces.shell(f"mount -t overlay -o lowerdir={self.root}/opt:/opt shown /opt")
        for place, source in sources.items():
            self.namespaces.shell(f"mount --bind -o ro {shlex.quote(source)} {place}")

    def _take_address(self):
        # Debian's default. The test machine may use BBR, which misjudges a shaped line that has no delay.
        self.namespaces.shell(f"ip address add dev eth0 {self.address}{self.home.interface_options};"
                              f"ip route add default via {self.home.address(1)} congctl cubic")

    def renumber(self):
        """The router assigns another address on the LAN, and does not reuse the old one."""
        self.namespaces.shell("ip address flush dev eth0 scope global")
        self.address = self.home.lease()
        self._take_address()
        transcript(f"{self.name} moves to {self.address}")

    def connections_to(self, address):
        """Both ends of each established TCP connection to that address."""
        lines = self.namespaces.shell("ss --tcp --numeric --no-header state established").splitlines()
        ends = {tuple(line.split()[2:4]) for line in lines}
        return {(own, other) for own, other in ends
                if other.rpartition(":")[0].strip("[]").removeprefix("::ffff:") == address}

    def _make_folders(self):
        for folder in FOLDERS:
            (self.root / folder).mkdir(parents=True)
        self.path("/tmp").chmod(0o1777)
        for name in "ld.so.cache", "alternatives", "os-release":
            subprocess.run(["cp", "-a", f"/etc/{name}", self.path("/etc")], check=True)
        # Debian 13's pip does not start without them.
        self.path("/etc/ssl/certs").mkdir(parents=True)
        shutil.copy("/etc/ssl/certs/ca-certificates.crt", self.path("/etc/ssl/certs"))
        for name, text in (("passwd", "root:x:0:0::/root:/bin/sh\n"), ("group", "root:x:0:\n"),
                           ("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"),
                           ("hosts", self.home.internet.hosts)):
            self.path(f"/etc/{name}").write_text(text)

    def path(self, path):
        """Where a path of this machine is for the test."""
        return self.root / path.replace("~", "/home/ada").lstrip("/")

    def write(self, path, text):
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)
        self.path(path).chmod(0o600)

    def configure(self, text):
        with open(self.path(self.configuration), "a") as file:
            file.write(f"\n{text}\n")

    # Commands

    def _command(self, line):
        """What the line becomes when ada types it after sudo."""
        line = re.sub(r"(?<= )~", "/home/ada", line.removeprefix("sudo "))
        self.history.append(line)
        return [*self.namespaces.enter, "--wdns=/home/ada", "sh", "-c", f"exec {line}"]

    def _conclude(self, line, outcome, status, began):
        transcript(f"{self.name}$ {line}  [status {outcome.status}, {time.monotonic() - began:.1f} s]\n{outcome.text}")
        expect("Sanitizer" not in outcome.text, f"{line} leaves the sanitizer silent:\n{outcome.text}")
        expect_within_limits(f"{self.name}$ {line}", outcome.text)
        expected = status if isinstance(status, tuple) else (status,)
        if status is not None and outcome.status not in expected:
            raise Failed(f"{self.name}$ {line}\nended with status {outcome.status}, not {status}:\n{outcome.text}")
        return outcome

    def sudo(self, line, status=0, given=""):
        """`status` is the expected one, a tuple of them, or None for any."""
        if found := re.fullmatch(rf"(?:sudo )?systemctl (start|stop|reload) {self.service}", line):
            transcript(f"{self.name}$ {line}")
            return getattr(self, found[1])()
        began = time.monotonic()
        outcome = eventually(f"the node on {self.name} answers", lambda: self._attempt(line, given))
        return self._conclude(line, outcome, status, began)

    def _attempt(self, line, given):
        """None while the node is starting, which on a busy computer takes longer than a command waits."""
        try:
            done = subprocess.run(self._command(line), input=given, capture_output=True, text=True, errors="replace",
                                  env=ENVIRONMENT, timeout=PATIENCE, check=False)
        except subprocess.TimeoutExpired as late:
            raise Failed(f"{self.name}$ {line}\ndid not end: {late.stdout} {late.stderr}") from None
        outcome = Outcome(done.returncode, done.stdout, done.stderr)
        return None if outcome.status == 11 and "the node is starting" in outcome.text else outcome

    def json(self, line, status=0):
        return self.sudo(f"{line} --json", status).objects

    def begin(self, line):
        """On a terminal, where it may ask questions."""
        return Terminal(self, line)

    # The service

    @property
    def log(self):
        return self.root / "journal"

    @property
    def starts(self):
        """How often the node has started."""
        return self.log.read_text().count("node.started") if self.log.exists() else 0

    def _unit(self, directive, service=None):
        return [*self.namespaces.enter, "unshare", "--mount", "--propagation=slave",
                "/usr/bin/python3", "-B", UNIT_RUNNER, f"{UNITS}/{service or self.service}.service", directive]

    def _offer_socket(self, path, unit, *options):
        """As a socket unit does: an instance of the service for each connection."""
        self.path(path).parent.mkdir()
        with open(self.log, "ab") as log:
            listener = subprocess.Popen(
                [*self.namespaces.enter, "systemd-socket-activate", "--accept", "--inetd", *options, "--listen", path,
                 *(f"--setenv={name}" for name in ENVIRONMENT),
                 *self._unit("ExecStart", unit)[len(self.namespaces.enter):]],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=ENVIRONMENT | {"SYSTEMD_LOG_LEVEL": "warning"})
        while not self.path(path).exists():
            expect(listener.poll() is None, f"{path} opens")
            time.sleep(0.01)
        self.namespaces.shell(f"chgrp quloud {path}; chmod 660 {path}")
        return listener

    def offer_rclone(self):
        """Commands use this socket too, also before the service has started."""
        self.rclone = self.rclone or self._offer_socket("/run/quloud-rclone/socket", "quloud-rclone@", "--seqpacket")

    def start(self, is_set_up=True):
        """Returns when the node says that it is ready, as with Type=notify."""
        self.helper = self.helper or self._offer_socket(HELPER, "quloud-helper@")
        self.sandbox = self.sandbox or self._offer_socket(SANDBOX, "quloud-sandbox@", "--seqpacket")
        expect(self.node is None and self.path(self.configuration).exists() == is_set_up, "the service can be started")
        address = self.path("/run/notify")
        address.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager, open(self.log, "ab") as log:
            manager.bind(str(address))
            address.chmod(0o777)
            self.node = subprocess.Popen(self._unit("ExecStart"), stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                         env=ENVIRONMENT | self.variables | {"NOTIFY_SOCKET": "/run/notify"})

            def is_ready():
                self.expect_running()
                return select.select([manager], [], [], 1)[0] and b"READY=1" in manager.recv(4096)
            eventually(f"the service on {self.name} is ready", is_ready)

    def fail_to_start(self, status):
        """Returns the process of quloud-notice.service, which the unit starts then."""
        done = subprocess.run(self._unit("ExecStart"), capture_output=True, text=True, timeout=PATIENCE, check=False,
                              env=ENVIRONMENT | {"NOTIFY_SOCKET": "/run/notify"})
        expect(done.returncode == status and self.path("/run/quloud/failure.json").exists(), f"the start fails: {done.stderr}")
        return subprocess.Popen(self._unit("ExecStart", "quloud-notice"), env=ENVIRONMENT)

    def expect_running(self):
        if self.node.poll() is not None:
            raise Failed(f"the service on {self.name} ended with status {self.node.returncode}")

    def expect_clean_log(self):
        """Neither the thread sanitizer nor a request that was too large stops a process."""
        text = self.log.read_text(errors="replace") if self.log.exists() else ""
        expect_within_limits(f"the service on {self.name}", text)
        if report := re.search(r".*Sanitizer.*(\n.*){,80}", text):
            raise Failed(f"the service on {self.name} has a sanitizer report:\n{report[0]}")

    def stop(self):
        self.expect_running()
        node, self.node = self.node, None
        node.terminate()
        expect(node.wait(60) == 0, f"the service on {self.name} stops cleanly")

    def kill(self):
        self.expect_running()
        node, self.node = self.node, None
        node.kill()
        node.wait()
        transcript(f"the service on {self.name} is killed")

    def reload(self):
        done = subprocess.run(self._unit("ExecReload"), capture_output=True, text=True, env=ENVIRONMENT,
                              timeout=PATIENCE, check=False)
        expect(done.returncode == 0, f"the service on {self.name} reloads: {done.stderr}")

    def destroy(self):
        """Without a goodbye on the wire, and with everything on its disk."""
        self.home.router.shell(f"ip link delete {self.port}")
        self.home.leased.remove(self.address)
        own = os.readlink(f"/proc/{self.namespaces.process.pid}/ns/net")
        for process in Path("/proc").glob("[0-9]*"):
            try:
                if os.readlink(process / "ns/net") == own:
                    os.kill(int(process.name), signal.SIGKILL)
            except (FileNotFoundError, ProcessLookupError):
                continue
        if self.node:
            self.node.wait()
        self.node = None
        shutil.rmtree(self.path("/var/lib"), ignore_errors=True)
        transcript(f"{self.name} is destroyed")


class Terminal:
    """A command that runs while the story goes on."""

    def __init__(self, machine, line):
        self.machine, self.line, self.began = machine, line, time.monotonic()
        self.shown, self.position = "", 0
        self.screen, device = pty.openpty()
        self.process = subprocess.Popen(["setsid", "--ctty", *machine._command(line)], stdin=device, stdout=device,
                                        stderr=device, env=ENVIRONMENT | {"TERM": "dumb"})
        os.close(device)

    def _read(self):
        """False at the end of the output."""
        if not select.select([self.screen], [], [], PATIENCE)[0] or time.monotonic() - self.began > 3 * PATIENCE:
            raise Failed(f"{self.machine.name}$ {self.line}\nis stuck after:\n{self.shown}")
        try:
            self.shown += os.read(self.screen, 65536).decode(errors="replace").replace("\r\n", "\n")
        except OSError:
            return False
        return True

    def shows(self, pattern):
        while not (found := re.compile(pattern).search(self.shown, self.position)):
            expect(self._read(), f"{self.line} shows {pattern!r}:\n{self.shown}")
        self.position = found.end()
        return found

    def type(self, text):
        os.write(self.screen, f"{text}\n".encode())
        return self

    def answer(self, question, text):
        self.shows(question)
        return self.type(text)

    def interrupt(self):
        os.write(self.screen, b"\x03")
        return self

    def ends(self, status=0):
        while self._read():
            pass
        os.close(self.screen)
        return self.machine._conclude(self.line, Outcome(self.process.wait(PATIENCE), self.shown), status, self.began)
