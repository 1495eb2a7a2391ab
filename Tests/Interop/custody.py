"""The custody log: section 16."""

from sealing import Reference
from sodium import sha256
from wire import Reader, i64, long, u8, u16, u64

WIDTH = 128      # entries or references in a chunk


class CustodyLog:
    """Grows by what comes behind its end."""

    def __init__(self, log=u64(0) + u8(0), entries=b""):
        reader = Reader(log)
        self.size = reader.u64()
        self.peaks = [reader.b32() for _ in range(self.size.bit_count())]
        self.levels = [[Reference.read(reader) for _ in range(reader.u8())] for _ in range(reader.u8())]
        reader.end()
        self.tail, reader = [], Reader(entries)
        while reader.more():
            self.tail.append(reader.take(reader.u16()))

    @property
    def root(self):
        root = self.peaks[-1] if self.peaks else sha256(b"")
        for peak in reversed(self.peaks[:-1]):
            root = sha256(b"\1" + peak + root)
        return root

    def append(self, entry, place):
        """`place` has a chunk placed, and returns its reference."""
        tree, size = sha256(b"\0" + entry), self.size
        while size & 1:
            tree, size = sha256(b"\1" + self.peaks.pop() + tree), size >> 1
        self.peaks.append(tree)
        self.size += 1
        self.tail.append(entry)
        if len(self.tail) == WIDTH:
            self._shelve(place(self._entries()), place)
            self.tail = []

    def _shelve(self, reference, place, level=0):
        if level == len(self.levels):
            self.levels.append([])
        self.levels[level].append(reference)
        if len(self.levels[level]) == WIDTH:
            full, self.levels[level] = self.levels[level], []
            self._shelve(place(b"".join(one.bytes() for one in full)), place, level + 1)

    def _entries(self):
        return b"".join(u16(len(entry)) + entry for entry in self.tail)

    def log(self):
        levels = [u8(len(level)) + b"".join(one.bytes() for one in level) for level in self.levels]
        return u64(self.size) + b"".join(self.peaks) + u8(len(levels)) + b"".join(levels)

    def bytes(self):
        return long(self.log()) + long(self._entries())


def snapshot_made(snapshot, now):
    name = snapshot.set.encode()
    return (u8(3) + i64(now) + snapshot.id + u16(len(name)) + name + snapshot.manifest.chunk + u64(snapshot.files) +
            u64(snapshot.size))
