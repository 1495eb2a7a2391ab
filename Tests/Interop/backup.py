"""A backup of a folder that other clients can recover from the owner's words: sections 4, 16 and 17."""

import os
import socket
import stat

import wire
from custody import CustodyLog, snapshot_made
from fabric import token
from owner import Placing
from recovery import History
from sealing import cut, ends_bundle, gear_table
from snapshots import (DIRECTORY, FILE, MORE, SYMLINK, Attributes, Record, Secrets, Segment, Snapshot, write_head,
                       write_list, write_root)
from sodium import Refused, tree_hash
from wire import LARGEST_PLAINTEXT, NOTHING, long, now

SMALL = 131_072      # files up to this size are bundled


class Backup:
    """Keeps no catalog: what was backed up before is read from holders each time."""

    def __init__(self, fabric, owner, vault, copies):
        self.fabric, self.owner, self.history = fabric, owner, History(fabric, owner)
        self.secrets = {vault.epoch: vault} | self.history.secrets
        self.epoch, self.run = vault.keys(), Placing(fabric, owner, copies)
        self.gear, self.bundle, self.segments = gear_table(self.epoch.chunking), [], {}

    def make(self, folder):
        root = os.fsencode(os.path.abspath(folder))
        found = [*self._above(root), *self._walk(root)]
        for path, status in found:
            if stat.S_ISREG(status.st_mode) and status.st_size:
                self._read(path, status.st_size)
        self._end_bundle()
        records = [record for path, status in found for record in self._records(path, status)]
        kinds = [record.kind for record in records]
        snapshot = Snapshot(os.urandom(32), self._next_number(), now(), "", socket.gethostname(), b"", [root[1:]],
                            self._manifest(records), kinds.count(FILE), kinds.count(DIRECTORY),
                            sum(record.size for record in records), 0, "", [], 0)
        self._sign(snapshot)
        return snapshot

    # Files (section 4)

    @staticmethod
    def _above(root):
        """Directories above the root are recorded too."""
        parts = root.split(b"/")
        return [(path, os.lstat(path)) for path in (b"/".join(parts[:end]) for end in range(2, len(parts)))]

    def _walk(self, path):
        """A directory right before what it holds, names by their bytes."""
        status = os.lstat(path)
        yield path, status
        if stat.S_ISDIR(status.st_mode):
            for name in sorted(os.listdir(path)):
                yield from self._walk(os.path.join(path, name))

    def _read(self, path, size):
        with open(path, "rb") as file:
            if size > SMALL:
                self._cut(path, file.fileno(), size)
            else:      # bundled whole, with zeros for holes
                self._bundle(path, file.read(size))

    def _cut(self, path, descriptor, size):
        """Only what is no hole."""
        runs = list(_runs(descriptor, size))
        data = b"".join(os.pread(descriptor, length, start) for start, length in runs)
        offset, segments = 0, self.segments.setdefault(path, [])
        for piece in cut(data, self.gear):
            segments += _segments(runs, offset, piece, self.run.add(self.epoch, piece))
            offset += len(piece)

    def _bundle(self, path, data):
        before = sum(len(other) for _, other in self.bundle)
        if before + len(data) > LARGEST_PLAINTEXT or len(self.bundle) == 4096:
            self._end_bundle()
            before = 0
        self.bundle.append((path, data))
        if ends_bundle(self.epoch.chunking, before + len(data), data):
            self._end_bundle()

    def _end_bundle(self):
        if self.bundle:
            reference, offset = self.run.add(self.epoch, b"".join(data for _, data in self.bundle)), 0
            for path, data in self.bundle:
                self.segments[path] = [Segment(0, len(data), reference, offset, tree_hash(data))]
                offset += len(data)
        self.bundle = []

    # The manifest (section 16)

    def _records(self, path, status):
        attributes = Attributes(status.st_mode & 0o7777, status.st_uid, status.st_gid, status.st_mtime_ns, {})
        if stat.S_ISDIR(status.st_mode):
            yield Record(DIRECTORY, path[1:], attributes)
        elif stat.S_ISLNK(status.st_mode):
            yield Record(SYMLINK, path[1:], attributes, target=os.readlink(path))
        elif stat.S_ISREG(status.st_mode):
            segments = self.segments.get(path, [])
            yield Record(FILE, path[1:], attributes, status.st_size, segments[:1024])
            for start in range(1024, len(segments), 1024):
                yield Record(MORE, segments=segments[start:start + 1024])

    def _manifest(self, records):
        """Each part holds whole records. Where it ends is up to the owner; here it is never longer than a chunk."""
        parts = [b""]
        for record in map(Record.bytes, records):
            if len(parts[-1]) + len(record) > LARGEST_PLAINTEXT:
                parts.append(b"")
            parts[-1] += record
        return self.run.add(self.epoch, write_root([[self.run.add(self.epoch, part)] for part in parts]))

    # List and head (sections 16 and 17)

    def _next_number(self):
        numbers = [snapshot.number for snapshot in self.history.in_order()]
        return max(numbers + [head.sequence for head in self.history.heads], default=0) + 1

    def _sign(self, snapshot):
        """Every chunk has its receipts before the head is signed that leads to them."""
        snapshots = [*self.history.in_order(), snapshot]
        custody = self.history.custody or CustodyLog()
        custody.append(snapshot_made(snapshot, now()), lambda content: self.run.add(self.owner.own_epoch, content))
        content = write_list(self.owner, snapshots, self.history.marks, self.secrets.values(), custody)
        chunks = [self.run.add(self.owner.own_epoch, content[start:start + LARGEST_PLAINTEXT])
                  for start in range(0, len(content), LARGEST_PLAINTEXT)]
        self.run.wait()
        previous = self.history.heads[0] if self.history.heads else None
        head = write_head(self.owner, previous, chunks, now())
        for node in self.run.nodes:
            self._give(head, node, [chunk.chunk for chunk in chunks][:8])

    def _give(self, head, node, chunks):
        """A place for a head costs a chunk: the proofs show that the node has some of ours."""
        def write(context):
            put = wire.head_put_signs(context, head, NOTHING, chunks)
            terms = long(head) + NOTHING + self.owner.head.sign(put)
            return wire.ownership_request(wire.HEAD_PUT, context, terms, self.run.claims(chunks))

        def read(request, answer):
            reader = wire.read_answer(answer, wire.HEAD_HELD, request, node)
            _time = reader.i64()
            return reader.long()
        if self.fabric.ask(node, "keep", write, read) != head:
            raise Refused(f"{token(node)} keeps another head")


def _runs(descriptor, size):
    """Where a file has data, and how much."""
    place = 0
    while place < size:
        try:
            start = os.lseek(descriptor, place, os.SEEK_DATA)
        except OSError:      # nothing but a hole is left
            return
        place = min(os.lseek(descriptor, start, os.SEEK_HOLE), size)
        yield start, place - start


def _segments(runs, begin, piece, reference):
    """`piece` begins at `begin` of what was read. What it has of each run of the file is a segment."""
    before = 0      # bytes in earlier runs
    for start, length in runs:
        first, last = max(begin, before), min(begin + len(piece), before + length)
        if first < last:
            content = piece[first - begin:last - begin]
            yield Segment(start + first - before, last - first, reference, first - begin, tree_hash(content))
        before += length


def vault_secrets(random, owner):
    """The one epoch of this client's one vault, from 72 random bytes that the member keeps."""
    return Secrets(int.from_bytes(random[:8], "big"), "default", 1, 0, 0, random[8:40], random[40:], owner.factors)
