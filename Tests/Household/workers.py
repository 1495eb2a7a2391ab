"""What the stories about jobs share: workers with a software TPM, their network, and a stand-in for llama.cpp."""

import os
import shlex
import shutil
import signal
import subprocess
from contextlib import contextmanager, suppress
from pathlib import Path

import peers
import readme
from machine import Machine
from network import BROKER_PORT, shell
from story import Skipped, eventually, expect

TPM = "swtpm:path=/run/tpm"
INSTALL = """
    systemd-sysusers --inline 'r - {user}-{group}' "$(grep ^u /usr/lib/sysusers.d/quloud-worker.conf)" 'g tss -' \
        "$(grep ^m /usr/lib/sysusers.d/quloud-worker.conf)"
    systemd-tmpfiles --create quloud-worker.conf
"""
# As /dev/tpmrm0, the sockets are open to the group tss.
START_TPM = """
    access=mode=0660,gid=$(getent group tss | cut -d: -f3)
    swtpm socket --daemon --pid file=/run/tpm.pid --tpm2 --tpmstate dir=/var/lib/tpm \
        --flags not-need-init,startup-clear \
        --server type=unixio,path=/run/tpm,$access --ctrl type=unixio,path=/run/tpm.ctrl,$access >/dev/null 2>&1
"""
SCRIPT_FOLDER = "/srv/runtime"
# A question with this word keeps the script running until `Worker.release`.
HOLD = "eventually"
SCRIPT = f"""#!/bin/sh
[ "$1" != --version ] || exec echo "version: script"
while [ "$1" != --file ]; do shift; done
if grep -q {HOLD} "$2"; then sleep infinity; fi
sed -n 's/.*lease ends on /Until /p' "$2"
"""


def require_programs():
    for program in "swtpm", "swtpm_setup", "tpm2_quote", "bwrap":
        if not shutil.which(program):
            raise Skipped(f"{program} is not installed")
    if subprocess.run(["setpriv", "--reuid=65534", "unshare", "--user", "true"], capture_output=True,
                      check=False).returncode != 0:
        raise Skipped("an unprivileged user cannot make namespaces here")


class Maker:
    """The certificate authority of a TPM maker."""

    def __init__(self, internet):
        self.folder = folder = internet.folder / "maker"
        folder.mkdir()
        (folder / "options").touch()
        (folder / "ca").write_text(f"statedir = {folder}\nsigningkey = {folder}/key.pem\n"
                                   f"issuercert = {folder}/issuer.pem\ncertserial = {folder}/serial\n")
        (folder / "setup").write_text(f"create_certs_tool = {shutil.which('swtpm_localca')}\n"
                                      f"create_certs_tool_config = {folder}/ca\n"
                                      f"create_certs_tool_options = {folder}/options\n")

    def certify(self, state):
        shell(f"swtpm_setup --tpm2 --tpmstate {state} --config {self.folder}/setup --create-ek-cert")

    @property
    def certificates(self):
        return "".join((self.folder / name).read_text() for name in ("swtpm-localca-rootca-cert.pem", "issuer.pem"))


class Worker(Machine):
    """A machine that runs only the service of the package quloud-worker."""

    service, configuration = "quloud-worker", "/etc/quloud/worker.toml"

    def __init__(self, hub, name, runtime=SCRIPT_FOLDER, maker=None):
        """Without a maker, its TPM has no certificate."""
        super().__init__(hub.home, name)
        number = 800 + 2 * len(hub.home.internet.machines)
        self.namespaces.shell(INSTALL.format(user=number, group=number + 1))
        self.user = int(self.namespaces.shell("id -u quloud-worker"))
        self.path("/var/lib/tpm").mkdir()
        if maker:
            maker.certify(self.path("/var/lib/tpm"))
        self.namespaces.shell(START_TPM)
        if runtime == SCRIPT_FOLDER:
            self.write(f"{runtime}/llama-completion", SCRIPT)
            self.path(f"{runtime}/llama-completion").chmod(0o755)
        join(hub, self, "--no-holder")
        self.sudo(f"quloud-worker config set worker.runtime {runtime}")
        self.sudo(f"quloud-worker config set worker.tpm {TPM}")
        self.start()

    def enrol(self):
        """The six words."""
        return " ".join(self.json("quloud-worker worker enrol")[0]["words"])

    def processes(self):
        """The command lines of the service's user, by process id."""
        found = {}
        for process in Path("/proc").glob("[0-9]*"):
            with suppress(FileNotFoundError, ProcessLookupError):
                if f"\nUid:\t{self.user}\t" in (process / "status").read_text():
                    found[int(process.name)] = (process / "cmdline").read_bytes()
        return {number: line for number, line in found.items() if line}

    def held(self):
        """The process that keeps a job running, if there is one."""
        return next((number for number, line in self.processes().items() if line == b"sleep\0infinity\0"), None)

    def await_job(self):
        return eventually(f"{self.name} runs the job", self.held)

    def release(self):
        os.kill(self.await_job(), signal.SIGTERM)

    def _signal_tpm(self, number):
        os.kill(int(self.path("/run/tpm.pid").read_text()), number)

    def freeze_tpm(self):
        """A job then stops at its next quote."""
        self._signal_tpm(signal.SIGSTOP)

    def thaw_tpm(self):
        self._signal_tpm(signal.SIGCONT)

    def await_quote(self):
        eventually(f"{self.name} waits for its TPM",
                   lambda: any(b"tpm2_" in line for line in self.processes().values()))

    def kill(self):
        super().kill()
        self.thaw_tpm()
        eventually("the sandbox has ended with the service", lambda: not self.processes())


def join(hub, machine, options=""):
    """Does not start the node. The machine remembers its recovery phrase."""
    code = shlex.quote(hub.json(f"quloud invite {machine.name} --ticket")[0]["code"])
    machine.words = machine.json(f"{machine.service} join {hub.address} {code} --quorum 1 {options}")[-1]["words"]


def member(hub, name, options="", program=None):
    machine = Machine(hub.home, name, program)
    join(hub, machine, options)
    readme.start(machine)
    return machine


def office(internet):
    """One LAN with the broker host, which is the only holder, the owner ada, and mia, whose card ada has."""
    require_programs()
    hub = Machine(internet.home(), "hub")
    hub.home.forward(BROKER_PORT, hub.address)
    peers.init(hub, "--quorum 1")
    readme.start(hub)
    ada, mia = (member(hub, name, "--no-holder") for name in ("ada", "mia"))
    ada.write("~/mia.card", mia.sudo("quloud contact --name Mia").output)
    return hub, ada, mia


def back_up_with_small_model(owner, vault, text):
    """Returns the path of the model, which only the script can use."""
    owner.write(f"~/{vault}/lease.txt", text)
    owner.write(f"~/{vault}/small.gguf", "GGUF\0" + "weights\0" * 100)
    owner.sudo(f"quloud backup --vault {vault} ~/{vault}")
    return f"~/{vault}/small.gguf"


@contextmanager
def switched_off(*machines):
    for machine in machines:
        machine.stop()
    try:
        yield
    finally:
        for machine in machines:
            machine.start()


def refused(machine, line, name, status=1):
    """Expects the command to end with the error of this name."""
    outcome = machine.sudo(f"{line} --json", status)
    expect(f'"name":"{name}"' in outcome.text, f"{line} ends with {name}:\n{outcome.text}")


def keeps_key_from(reader, vault):
    outcome = reader.sudo(f"quloud vault open {vault} --to /srv/opened", None)
    expect(outcome.status != 0 and not list(reader.path("/srv").rglob("*.txt")),
           f"{reader.name} cannot open the vault:\n{outcome.text}")
    return outcome
