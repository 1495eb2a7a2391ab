"""README's instructions, read from README.md, and the households that they set up."""

import re
import shutil
import subprocess

import manual
from fleet import Failed, make_files, same
from machine import Machine
from network import ROOT
from story import eventually, expect

TEXT = (ROOT / "README.md").read_text()
CODE = r"\d+-[a-z]+-[a-z]+"
DOCUMENTS, PICTURES = "/home/ada/Documents", "/home/ada/Pictures"
ONE_MACHINE = "Back up to a disk"
TWO_MACHINES = "Back up to a friend"
ALERTS = "/var/lib/quloud/alerts"


def commands(heading):
    return manual.commands("README.md", heading)


def disk_recovery():
    return commands("Recover a lost machine")


def alerts_channel():
    """The notification channel that writes to ALERTS."""
    return first(manual.commands("docs/monitoring.md", "Get notified"), ALERTS)


def remaining_commands():
    """Those of README that neither install or build nor are typed by other stories, and the manual's everyday ones."""
    covered = r"scripts/|sudo (apt-get|systemctl start|quloud (init|invite|join|sets add)) "
    elsewhere = commands(ONE_MACHINE) + disk_recovery()
    return [
        *(line for line in manual.lines_in_blocks(TEXT) if not re.match(covered, line) and line not in elsewhere),
        first(manual.commands("docs/friends.md", "Limit the space that friends use"), "holder.capacity"),
        alerts_channel(),
        *manual.commands("docs/getting-started.md", "Check the first backup"),
        *manual.commands("docs/install.md", "Open the web UI"),
    ]


def first(lines, part):
    for line in lines:
        if part in line:
            return line
    raise Failed(f"no instruction has {part!r}: {lines}")


def setup(part):
    return first(commands(TWO_MACHINES), part)


def words_in(shown):
    """In the order of their numbers, however they are laid out."""
    numbered = {int(number): word for number, word in re.findall(r"\b(\d+)\. ([a-z]+)", shown)}
    expect(sorted(numbered) == list(range(1, 25)), f"24 words are shown:\n{shown}")
    return [numbered[number] for number in range(1, 25)]


def start(machine):
    before = machine.starts
    machine.sudo(setup("systemctl start"))
    eventually(f"the node on {machine.name} has started", lambda: machine.starts > before)


def found(internet):
    """The first household. Its machine remembers what `init` printed."""
    host = Machine(internet.home(), "hub")
    host.home.forward(4222, host.address)
    host.printed = host.sudo(setup("quloud init")).text
    start(host)
    return host


def invite(host, name):
    """The waiting command, and the code that it shows."""
    inviting = host.begin(setup("quloud invite").replace("garden", name))
    return inviting, inviting.shows(rf"({CODE})\s")[1]


def join(host, name):
    """A further household. Its machine remembers what `join` printed."""
    machine = Machine(host.home.internet.home(), name)
    inviting, code = invite(host, name)
    machine.printed = machine.sudo(re.sub(CODE, code, setup("quloud join hub.example"))).text
    inviting.ends()
    start(machine)
    return machine


def fill_home(machine):
    """Ada's files, which only she may read."""
    make_files(machine.path(DOCUMENTS))
    machine.write(f"{PICTURES}/beach.jpg", f"a beach near {machine.name}\n")
    subprocess.run(["chown", "-hR", "1000:1000", machine.path("~")], check=True)


def back_up_daily(machine):
    """Adds the backup set of Getting started, and waits for its first backup."""
    machine.sudo(first(manual.commands("docs/getting-started.md", "With commands"), "quloud sets add"))
    eventually(f"{machine.name} has backed up its set",
               lambda: "documents" in machine.sudo("quloud snapshots", None).output and is_green(machine))


def is_green(machine):
    return machine.sudo("quloud status", None).status == 0


def has_files_of(original, machine, below="/srv/restored", folders=(DOCUMENTS, PICTURES)):
    return all(same(original.path(folder), machine.path(below + folder)) for folder in folders)


def restores(machine, snapshot="documents@latest", folders=(DOCUMENTS, PICTURES)):
    """Whether the snapshot comes back as the folders are now."""
    shutil.rmtree(machine.path("/srv/check"), ignore_errors=True)
    return machine.sudo(f"quloud restore {snapshot} --to /srv/check", None).status == 0 and \
        has_files_of(machine, machine, "/srv/check", folders)
