"""Ada's files in the lifetime story, and how they change. Every run makes the same ones."""

import errno
import os
import random
import stat
from dataclasses import astuple, dataclass

from story import expect

ADA = 1000
SETS = {name: f"/home/ada/{name.title()}" for name in ("documents", "archive", "receipts", "videos")}
WIDE_FOLDER, DISK_IMAGE = f"{SETS['archive']}/mail", f"{SETS['archive']}/disk.img"
RESTORED = "/home/restored"
MB, BLOCK = 1_000_000, 4096
# A larger file is not bundled, so a few bytes behind such a hole are a chunk of their own.
BUNDLED_MAX = 131_072
SCANS, RECEIPTS, IMAGE_EXTENTS = 8400, 1100, 2100


@dataclass(frozen=True)
class Size:
    documents: int
    nights: int
    half_years: int
    mails: int
    notes: int
    photo_bytes: int
    video_bytes: int

    @property
    def megabytes(self):
        """On a file system, roughly."""
        files = self.documents + self.mails + self.notes + SCANS + RECEIPTS
        return (files * BLOCK + self.photo_bytes + self.video_bytes) // MB

    def scaled(self, factor):
        """Never below the short form, which just crosses the limits."""
        return Size(*(max(least, round(full * factor)) for least, full in zip(astuple(SHORT), astuple(self), strict=True)))


SHORT = Size(documents=2000, nights=60, half_years=4, mails=1000, notes=0, photo_bytes=10 * MB, video_bytes=20 * MB)
LONG = Size(documents=10_000, nights=200, half_years=6, mails=100_000, notes=190_000, photo_bytes=2000 * MB,
            video_bytes=3000 * MB)


def write(path, *extents):
    """Each extent is an offset and its bytes."""
    file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    try:
        for offset, content in extents:
            os.pwrite(file, content, offset)
        os.fchown(file, ADA, ADA)
    finally:
        os.close(file)


def make_folder(path):
    if not path.exists():
        make_folder(path.parent)
        path.mkdir()
        os.chown(path, ADA, ADA)
    return path


def write_large(folder, total, each):
    make_folder(folder)
    chance = random.Random(folder.name)
    for number, start in enumerate(range(0, total, each)):
        write(f"{folder}/{number}", (0, chance.randbytes(min(each, total - start))))


def write_tiny_chunks(folder, count):
    make_folder(folder)
    chance = random.Random(folder.name)
    for number in range(count):
        write(f"{folder}/scan-{number}", (BUNDLED_MAX, chance.randbytes(32)))


def write_archive(machine, size):
    archive, chance = machine.path(SETS["archive"]), random.Random("archive")
    wide = machine.path(WIDE_FOLDER)
    write_tiny_chunks(wide, SCANS)
    for number in range(size.mails):
        write(f"{wide}/mail-{number}", (0, chance.randbytes(200)))
    for first in range(0, size.notes, 500):
        folder = make_folder(archive / f"notes/{first}")
        for number in range(first, min(first + 500, size.notes)):
            write(f"{folder}/{number}", (0, chance.randbytes(200)))
    write(machine.path(DISK_IMAGE), *((4 * BLOCK * number, chance.randbytes(BLOCK)) for number in range(IMAGE_EXTENTS)))
    write_large(archive / "photos", size.photo_bytes, 5 * MB)


def write_receipts(machine):
    write_tiny_chunks(machine.path(SETS["receipts"]), RECEIPTS)


def write_videos(machine, size):
    write_large(machine.path(SETS["videos"]), size.video_bytes, 250 * MB)


class Documents:
    """Small files of 2.1 kB on average. A list of their versions is enough to check any snapshot of them."""

    def __init__(self, machine, count):
        self.versions, self.chance = [0] * count, random.Random("documents")
        self._write(machine, range(count))

    @staticmethod
    def name(number):
        return f"{number // 100}/{number}.odt"

    @staticmethod
    def content(number, version):
        chance = random.Random(f"{number} {version}")
        return chance.randbytes(chance.randrange(200, 4000))

    def _write(self, machine, numbers):
        for number in numbers:
            path = machine.path(SETS["documents"]) / self.name(number)
            make_folder(path.parent)
            write(path, (0, self.content(number, self.versions[number])))

    def change_one_percent(self, machine):
        numbers = self.chance.sample(range(len(self.versions)), len(self.versions) // 100)
        for number in numbers:
            self.versions[number] += 1
        self._write(machine, numbers)

    def expect_in(self, folder, versions):
        found = {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}
        wanted = {self.name(number): self.content(number, version) for number, version in enumerate(versions)}
        expect(found == wanted, f"{folder} has the documents as they were at that time")


def extents(file):
    """The start and end of each range of data in an open file. Each takes at least one segment of a manifest."""
    end = 0
    while True:
        try:
            start = os.lseek(file.fileno(), end, os.SEEK_DATA)
        except OSError as error:
            if error.errno == errno.ENXIO:
                return
            raise
        end = os.lseek(file.fileno(), start, os.SEEK_HOLE)
        yield start, end


def extents_of(path):
    with open(path, "rb", buffering=0) as file:
        return list(extents(file))


def have_same_bytes(one, other):
    """Skips what is a hole in both: reading all of the holes would take longer than the restore."""
    with open(one, "rb", buffering=0) as left, open(other, "rb", buffering=0) as right:
        for start, end in {*extents(left), *extents(right)}:
            for offset in range(start, end, MB):
                length = min(MB, end - offset)
                if os.pread(left.fileno(), length, offset) != os.pread(right.fileno(), length, offset):
                    return False
    return True


def attributes(path):
    facts = os.lstat(path)
    size = facts.st_size if stat.S_ISREG(facts.st_mode) else None
    return facts.st_mode, facts.st_uid, facts.st_gid, facts.st_mtime_ns, size


def expect_same(original, restored):
    before, after = attributes(original), attributes(restored)
    expect(before == after, f"{restored} has the mode, owner, time and size {before}, not {after}")
    if not stat.S_ISDIR(before[0]):
        return expect(have_same_bytes(original, restored), f"{restored} has its content")
    names = os.listdir(original)
    differing = set(names) ^ set(os.listdir(restored))
    expect(not differing, f"{restored} has its entries, but {len(differing)} differ, such as {sorted(differing)[:3]}")
    for name in names:
        expect_same(f"{original}/{name}", f"{restored}/{name}")


def live_bytes(folder):
    """Without holes."""
    return sum(end - start for parent, _, names in os.walk(folder) for name in names
               for start, end in extents_of(f"{parent}/{name}"))
