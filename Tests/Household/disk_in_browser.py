"""A disk's whole life from a laptop's browser. Only the first link and each new disk's mount command need a terminal."""

import os
import re
from pathlib import Path

from disks import Disk, with_hotplug
from machine import Machine
from story import eventually, expect
from user import User
from web_ui import one_after_another

MB = 1_000_000
LETTER, FILM = "/home/ada/Documents/letter", "/home/ada/Films/film"


def story(internet):
    laptop = Machine(internet.home(), "laptop")
    # Chromium drops all requests when an address appears, as a link-local one would.
    laptop.namespaces.shell("[ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6")
    with User("--ignore-certificate-errors", inside=("nsenter", f"--target={laptop.namespaces.process.pid}", "--net")) as user:
        life = Life(laptop, user)
        yield from one_after_another([getattr(life, name) for name in vars(Life) if not name.startswith("_")])


class Life:
    def __init__(self, laptop, user):
        self.laptop, self.user, self.files = laptop, user, {}
        # Beside the reserve, the small one has room for two films.
        self.small = Disk(laptop.home.internet, "small", "exfat", megabytes=104, label="Passport")
        self.large = Disk(laptop.home.internet, "large", label="Elements")
        self.nas = self.friend = self.words = None

    def _press(self, *controls):
        for control in controls:
            self.user.press(control)

    def _visit(self, machine, *controls):
        self.user.open(f"https://{machine.address}:7856/")
        self._press(*controls)

    def _picture(self, name):
        if folder := os.environ.get("QULOUD_TEST_PICTURES"):
            self.user.photograph(Path(folder), name)

    def _install(self, name):
        machine = with_hotplug(Machine(self.laptop.home, name))
        machine.start(is_set_up=False)
        # A replacement has the lost machine's address.
        for other in filter(None, (self.laptop, self.friend)):
            other.namespaces.shell("ip neighbour flush all")
        self.user.open(machine.sudo("quloud page").says(rf"https://{machine.address}:7856/#code=\w+")[0])
        self.user.set_password()
        self.user.press("Continue")
        return machine

    def _plug_in(self, disk, label, picture):
        disk.attach(self.nas)
        self.user.sees(label)
        self._picture(f"{picture}-plugged")
        self.user.press(f"Use {label}")
        command = self.user.sees(r"sudo quloud stores add \w+ /dev/\w+")[0]
        self._picture(f"{picture}-command")
        self.nas.sudo(command)
        self.user.sees_no("goes on by itself")
        self._picture(f"{picture}-mounted")

    def _write_down_the_phrase(self):
        words = self.user.words()
        self.user.press("I have written it down")
        self.user.check_phrase(words)
        self.user.press("Finish")
        self.user.sees("Nothing has been backed up yet")
        return words

    def _write(self, path, size):
        self.files[path] = os.urandom(size)
        self.nas.path(path).parent.mkdir(exist_ok=True)
        self.nas.path(path).write_bytes(self.files[path])
        self.nas.namespaces.shell("chown -R ada: /home/ada")

    def _add_set(self, path, size, is_for_members=True):
        self._write(path, size)
        self._visit(self.nas, "Backups", "Add a set", "Add a folder", *Path(path).parent.parts[1:], "Choose")
        if not is_for_members:
            # The first is the link in the menu.
            self.user.press("Members", 1)
        self.user.press("Save")
        self.user.sees(f"{Path(path).parent.name.lower()} Restorable")

    def the_owner_sets_up_a_disk_as_it_was_sold(self):
        self.nas = self._install("nas")
        self.user.press("Back up to a disk")
        self._plug_in(self.small, "Passport", "wizard")
        self.user.press("Start")
        self.words = self._write_down_the_phrase()
        self._add_set(LETTER, 300_000)

    def a_friend_gets_the_documents_and_no_film(self):
        self._visit(self.nas, "Settings", "Back up with friends", "Start a network", "Start", "Invite")
        self.user.type("Name", "friend")
        self.user.press("Invite")
        invitation = self.user.sees(r"[\d.]+:4222 \d+-[a-z]+-[a-z]+")[0]
        self.friend = self._install("friend")
        self.user.press("Join a friend")
        self.user.type("Invitation", invitation)
        self.user.press("Join")
        self._write_down_the_phrase()
        self._add_set(FILM, 14 * MB, is_for_members=False)
        eventually("the friend has the letter", lambda: self._held_by_friend() > 300_000)

    def _held_by_friend(self):
        return sum(pack.stat().st_size for pack in self.friend.path("/var/lib/quloud/blobs").glob("??/*"))

    def films_fill_the_disk(self):
        for result in "Backup of films Done", "usb is full":
            self._write(FILM, 14 * MB)
            self._visit(self.nas, "Backups", "Back up films now")
            self.user.sees(result)

    def the_owner_makes_room(self):
        self._visit(self.nas, "Settings", "Manage store usb")
        # Which policy forgets the older film depends on whether midnight has passed.
        self._press(self.user.sees(r"Keep [^\n]* of films[^\n]*")[0], "Delete for good")
        self.user.confirm()
        self.user.sees("usb now has room")
        self.user.press("Backups")
        self.user.sees("films Restorable")

    def a_larger_disk_replaces_it(self):
        self._visit(self.nas, "Settings", "Manage store usb", "Replace…", "Replace")
        self._plug_in(self.large, "Elements", "replacement")
        self.user.confirm()
        self.user.sees("The node no longer uses this store")
        eventually("the old disk is unmounted", lambda: not self.small.mounts)
        self.small.detach()

    def the_new_disk_is_ejected_and_carried_away(self):
        self._visit(self.nas, "Settings", "Manage store usb2", "Eject")
        self.user.sees("ejected, and can be unplugged")
        self.large.detach()
        expect(self._held_by_friend() < 2 * MB, "the friend has never got a film")

    def after_a_fire_everything_comes_back(self):
        self.nas.destroy()
        self.nas = self._install("nas")
        self._press("Recover a lost machine", "It backed up to a disk")
        self._plug_in(self.large, "Elements", "recovery")
        self.user.type("Recovery phrase", " ".join(self.words))
        self.user.press("Recover")
        self.user.sees("Your backups are back")
        self._press("Continue to your files", "Restore everything…", "Continue", "Restore")
        self.user.confirm()
        self.user.sees("Restore of everything in place Done")
        expect(all(self.nas.path(path).read_bytes() == content for path, content in self.files.items()), "the files are back")
        self._visit(self.nas, "Backups", "Back up films now")
        self.user.sees("Backup of films Done")

    def no_other_command_was_needed(self):
        typed = [line for machine in self.laptop.home.internet.machines for line in machine.history]
        expect(all(re.fullmatch(r"quloud (page|stores add \w+ /dev/\w+)", line) for line in typed), f"only links and mounts: {typed}")
        errors = [one for one in self.user.complaints() if not one.startswith("Failed to load resource")]
        expect(not errors, f"the browser has no complaints: {errors}")
