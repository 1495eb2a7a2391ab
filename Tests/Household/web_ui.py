"""The whole life of two machines from a laptop's browser. No command runs but the one that the installation ends with."""

import contextlib
import functools
import json
import os
import re
import sqlite3

from machine import Machine
from story import eventually, expect, is_wanted, variant
from user import PASSWORD, User

DOCUMENTS = "/home/ada/Documents"
# Prints the SHA-256 of the certificate, after a handshake that checks its name and purpose as a browser would.
HANDSHAKE = """/usr/bin/python3 -c 'import hashlib, socket, ssl
place = "{0}", 7856
pem = ssl.get_server_certificate(place)
ssl.create_default_context(cadata=pem).wrap_socket(socket.create_connection(place), server_hostname=place[0])
print(hashlib.sha256(ssl.PEM_cert_to_DER_cert(pem)).hexdigest())'"""
# A poll is answered with 401 just after signing out. Collects the password fields that the page then draws.
REFUSED_POLL = """{
  const send = fetch;
  window.fetch = (route, options) => send(route, options).finally(() => route.endsWith("/leave") && dispatchEvent(new Event("signedout")));
  window.signInForms = new Set();
  new MutationObserver(() => document.querySelectorAll("input[name=password]").forEach((one) => signInForms.add(one)))
    .observe(document.body, { childList: true, subtree: true });
  true;
}"""


def story(internet):
    home = internet.home()
    laptop = Machine(home, "laptop")
    # Chromium drops all requests when an address appears, as a link-local one would.
    laptop.namespaces.shell("[ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6")
    inside = "nsenter", f"--target={laptop.namespaces.process.pid}", "--net"
    with User("--ignore-certificate-errors", inside=inside) as user:
        life = Life(laptop, user)
        steps = [getattr(life, name) for name in vars(Life) if not name.startswith("_")]
        yield from one_after_another(steps)


def one_after_another(steps):
    """Each builds on the last, so the first failure ends the story instead of a wait for every later step."""
    passed = []
    for number, step in enumerate(filter(is_wanted, steps)):
        if len(passed) == number:
            yield functools.wraps(step)(lambda step=step: passed.append(step()))


class Life:
    def __init__(self, laptop, user):
        self.home, self.laptop, self.user, self.phrases = laptop.home, laptop, user, {}
        self.hub = self.garden = None
        self.letter = os.urandom(300_000)

    def _install(self, name):
        """Ends on the page with the three ways to set up."""
        machine = Machine(self.home, name)
        machine.start(is_set_up=False)
        shown = machine.sudo("quloud page")
        link = shown.says(rf"https://{machine.address}:7856/#code=(\w+)")
        expect(link[1] not in machine.log.read_text() and "#code=" not in machine.log.read_text(), "no link is logged")
        shown.says(self.home.router.shell(HANDSHAKE.format(machine.address)).strip())
        # A replacement has the lost machine's address.
        self.laptop.namespaces.shell("ip neighbour flush all")
        self.user.open(link[0])
        self.user.set_password()
        self.user.press("Continue")
        self.user.sees("Set up this machine")
        return machine

    def _visit(self, machine, section):
        self.user.open(f"https://{machine.address}:7856/")
        self.user.press(section)

    def _write_down(self, name):
        self.phrases[name] = words = self.user.words()
        self.user.ask("print = () => {}")
        self.user.press("Print the sheet")
        sheet = self.user.ask("document.querySelector('.sheet').textContent")
        expect("".join(words) in sheet and "Recover a lost machine" in sheet, "the sheet has the words and the steps")
        self.user.ask("dispatchEvent(new Event('afterprint'))")
        self.user.press("I have written it down")
        self.user.check_phrase(["wrong"] * 24)
        self.user.press("Finish")
        self.user.sees("That is not word")
        self.user.check_phrase(words)
        self.user.press("Finish")
        self.user.sees("Nothing has been backed up yet")
        expect("has not been checked" not in self.user.text(), "the check is remembered")

    def _invitation(self):
        self.user.press("In a message")
        self.user.press("Invite")

    def _back_up(self, machine):
        machine.path(DOCUMENTS).mkdir()
        machine.path(f"{DOCUMENTS}/letter.bin").write_bytes(self.letter)
        machine.namespaces.shell(f"chown -R ada: {DOCUMENTS}")
        self._visit(machine, "Backups")
        self.user.press("Add a set")
        self.user.press("Add a folder")
        for name in "home", "ada", "Documents":
            self.user.press(name)
        self.user.press("Choose")
        self.user.choose("Back up", "Every Sunday")
        self.user.type("At", "03:15")
        self.user.press("Save")
        self.user.sees("documents Restorable.*sunday 03:15")

    def _restore(self, machine):
        self.user.sees("Your backups are back.*backup sets: documents")
        self.user.press("Continue to your files")
        self.user.type("Search all snapshots", "letter")
        self.user.press("Search")
        self.user.sees("1 match in")
        self.user.press("Select all")
        self.user.press("Restore…")
        self.user.press("Continue")
        self.user.press("Restore")
        self.user.confirm()
        self.user.sees("Done.*Restored 1 file")
        expect(machine.path(f"{DOCUMENTS}/letter.bin").read_bytes() == self.letter, "the file is back")
        machine.namespaces.shell(f"setpriv --reuid=ada --regid=ada --clear-groups test -w {DOCUMENTS}/letter.bin")

    def the_first_machine_starts_a_network(self):
        self.hub = self._install("hub")
        self.user.press("Start a new network")
        self.user.type("Space for other members' backups", "plenty")
        self.user.press("Start")
        self.user.sees("plenty.*is not a size")
        self.user.type("Space for other members' backups", "20 GB")
        self.user.press("Start")
        self._write_down("hub")

    def the_second_joins_it(self):
        self.user.press("Invite a friend")
        self.user.press("Invite")
        self.user.type("Name", "garden")
        self.user.press("Invite")
        invitation = self.user.sees(r"[\d.]+:4222 \d+-[a-z]+-[a-z]+")[0]
        self.garden = self._install("garden")
        self.user.press("Join a friend")
        self.user.type("Invitation", invitation)
        self.user.press("Join")
        self._write_down("garden")
        self._visit(self.hub, "Members")
        self.user.sees("garden.*Stores for you")

    def both_schedule_a_set(self):
        self._back_up(self.garden)
        self._back_up(self.hub)

    def the_login_survives_a_restart(self):
        self.hub.stop()
        before = len(self.hub.log.read_text())
        self.hub.start()
        expect("page.served" in self.hub.log.read_text()[before:], "the service is ready only once it serves the web UI")
        self._visit(self.hub, "Settings")
        self.user.press("Show the phrase")
        self.user.confirm()
        expect(self.user.words() == self.phrases["hub"], "the phrase is shown again, for the password")
        self.user.press("Cancel")
        self.user.ask(REFUSED_POLL)
        self.user.press("Sign out")
        self.user.sees("Forgot the password")
        expect("documents" not in self.user.text(), "the LAN sees nothing without signing in")
        self.user.type("Password", PASSWORD)
        self.user.press("Sign in")
        self.user.sees("Versions")
        expect(self.user.ask("signInForms.size") == 1, "signing out asks for the password once")

    def a_file_that_failed_is_named(self):
        broken = self.garden.path(f"{DOCUMENTS}/broken")
        with contextlib.closing(sqlite3.connect(broken)) as database:
            database.executescript("CREATE TABLE t(a); INSERT INTO t VALUES (randomblob(50000))")
        broken.write_bytes(broken.read_bytes()[:4096] + b"\xff" * 20480)
        self._visit(self.garden, "Backups")
        self.user.press("Back up documents now")
        self.user.sees("Files missing")
        self.garden.stop()
        self.garden.start()
        self._visit(self.garden, "Show the files")
        self.user.sees(rf"could not save.*{DOCUMENTS}/broken\s+\w+")

    def the_member_is_lost_and_recovered(self):
        self.garden.destroy()
        self._visit(self.hub, "Members")
        self.user.press("Manage garden")
        self.user.press("Replace machine: garden")
        self._invitation()
        self.user.confirm()
        self.user.sees("Invitation for garden")
        invitation = self.user.text("dialog .copyable code")
        self.garden = self._install("garden")
        self.user.press("Recover a lost machine")
        self.user.type("Invitation", invitation)
        self.user.type("Recovery phrase", " ".join(self.phrases["garden"][:23]))
        self.user.press("Recover")
        self.user.sees("Invalid recovery phrase")
        self.user.type("Recovery phrase", " ".join(self.phrases["garden"]))
        self.user.press("Recover")
        self._restore(self.garden)

    @variant
    def the_host_is_lost_and_recovered(self):
        self._visit(self.hub, "Backups")
        self.user.press("Back up documents now")
        self.user.sees("documents Restorable")
        self.user.sees("Backup of documents Done")
        self.hub.destroy()
        self.hub = self._install("hub")
        self.user.press("Recover a lost machine")
        self.user.press("It started the network")
        self.user.type("Recovery phrase", "\n".join(f"{number}. {word}" for number, word in enumerate(self.phrases["hub"], 1)))
        self.user.press("Recover")
        self._restore(self.hub)

    def a_member_is_removed_with_the_password(self):
        self._visit(self.hub, "Members")
        self.user.press("Manage garden")
        self.user.press("Remove: garden")
        self.user.press("Remove even if it has the only replica of some of my data")
        self.user.press("Remove")
        self.user.confirm()
        self.user.sees("Removal of garden Done")

    def the_page_is_closed_to_the_lan(self):
        self.user.press("Settings")
        self.user.press("Turn off")
        self.user.press("Continue")
        self.user.sees("Sign in again at http://127.0.0.1:7856/")

        def listeners():
            return re.findall(r"\S+:7856", self.hub.namespaces.shell("ss --tcp --listening --numeric"))
        eventually("the page listens on loopback alone", lambda: listeners() == ["127.0.0.1:7856"])
        expect(not json.loads(self.hub.path("/var/lib/quloud/page-login.json").read_text())["sessions"], "all sessions ended")

    def no_command_was_needed(self):
        typed = {line for machine in self.home.internet.machines for line in machine.history}
        expect(typed == {"quloud page"}, f"only the installation's command ran: {typed}")
        errors = [one for one in self.user.complaints() if not one.startswith("Failed to load resource")]
        expect(not errors, f"the browser has no complaints: {errors}")

    def a_command_ends_setup_mode(self):
        spare = Machine(self.home, "spare")
        spare.start(is_set_up=False)
        spare.sudo("quloud init --quorum 1")
        expect(spare.node.wait(60) == 0, "the service ends, so that `systemctl start` starts the node")
        spare.node = None
        spare.start()
        spare.sudo("quloud page").says(r"http://127\.0\.0\.1:7856/#code=")
