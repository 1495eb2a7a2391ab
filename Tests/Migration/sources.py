"""Real restic and Borg repositories, made from a folder that changes a little between snapshots."""

import os
import shutil
import struct
import subprocess

from fabric import listing, noise, write

PASSWORD = "only for this test"
ODD_NAME = "caf\udce9.txt"
READ_FOR_1234 = struct.pack("<I", 2) + b"".join(
    struct.pack("<HHI", tag, rights, who & 0xFFFFFFFF)
    for tag, rights, who in [(1, 6, -1), (2, 4, 1234), (4, 4, -1), (16, 4, -1), (32, 0, -1)]
)


def fill(top, has_links=True):
    for number in range(3):
        write(f"{top}/photos/{number}.jpg", noise(f"photo {number}", 1_500_000))
    for number in range(20):
        write(f"{top}/notes/{number}.txt", noise(f"note {number}", 500))
    write(f"{top}/{ODD_NAME}", "a name that is not UTF-8", 0o600)
    write(f"{top}/empty", "")
    os.makedirs(f"{top}/hollow")
    os.symlink("notes/1.txt", f"{top}/link")
    os.mkfifo(f"{top}/pipe")
    os.setxattr(f"{top}/notes/1.txt", "user.origin", b"\xff\x00binary")
    os.setxattr(f"{top}/photos", "user.album", b"summer")
    if has_links:
        os.link(f"{top}/photos/0.jpg", f"{top}/cover.jpg")


def state(top):
    """The listing, with owners and ACLs."""
    found = listing(top)
    for name in found:
        path = f"{top}/{name}"
        found[name] += f" {os.lstat(path).st_uid}"
        if "system.posix_acl_access" in os.listxattr(path, follow_symlinks=False):
            found[name] += " " + os.getxattr(path, "system.posix_acl_access").hex()
    return found


class Repository:
    """`made` has the time and the state of each snapshot."""

    def __init__(self, root, name, top):
        self.path, self.top, self.made = f"{root}/{name}", top, []
        self.environment = {
            "RESTIC_PASSWORD": PASSWORD, "RESTIC_CACHE_DIR": f"{root}/cache",
            "BORG_PASSPHRASE": PASSWORD, "BORG_BASE_DIR": f"{root}/cache",
        }

    def run(self, *words, **more):
        return subprocess.run(
            words, env={**os.environ, **self.environment, "TZ": "UTC"}, check=True, capture_output=True, **more
        ).stdout

    def add(self, count):
        for _ in range(count):
            day = len(self.made) + 1
            write(f"{self.top}/notes/diary.txt", f"day {day}")
            self.back_up(day)
            self.made.append((1_577_880_000_000 + (day - 1) * 86_400_000, state(self.top)))


class Restic(Repository):
    program = "restic"

    def __init__(self, root, name, top, is_relative=False):
        super().__init__(root, name, top)
        self.is_relative = is_relative
        self.run("restic", "-r", self.path, "init")

    def back_up(self, day):
        parent, name = os.path.split(self.top)
        self.run(
            "restic", "-r", self.path, "backup", name if self.is_relative else self.top, "--host", "attic",
            "--tag", f"day {day}", "--time", f"2020-01-{day:02} 12:00:00", cwd=parent,
        )


class Borg(Repository):
    program = "borg"

    def __init__(self, root, name, top):
        super().__init__(root, name, top)
        self.environment["BORG_HOST_ID"] = "attic@1"
        self.run("borg", "init", "--encryption", "repokey", self.path)

    def back_up(self, day):
        self.run("borg", "create", "--timestamp", f"2020-01-{day:02}T12:00:00", f"{self.path}::day-{day}", self.top)


def are_installed():
    return shutil.which("restic") and shutil.which("borg")
