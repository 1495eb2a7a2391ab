"""Heads, lists of snapshots and manifests: sections 16 and 17."""

from typing import NamedTuple

from custody import CustodyLog
from keys import Epoch
from pieces import Pieces
from sealing import Reference
from sodium import Refused, read_scalar, seal_with_nonce, sha256, signed, unseal_with_nonce
from wire import Reader, i64, long, short, text, u8, u16, u32, u64


# The head (section 17)

def _head_signs(fields):
    return text("quloud/v1/head") + long(fields)


class Head(NamedTuple):
    key: bytes
    sequence: int
    previous: bytes
    issued: int
    content: bytes
    mark: tuple

    @classmethod
    def read(cls, data):
        reader = Reader(data)
        if reader.take(5) != b"QLHD\x01" or len(data) > 4096:
            raise Refused("not a head")
        fields = reader.b32(), reader.u64(), reader.b32(), reader.i64(), reader.long()
        before, signature = reader.so_far(), reader.take(64)
        reader.end()
        if not signed(fields[0], _head_signs(before), signature):
            raise Refused("a head that its owner did not sign")
        return cls(*fields, (fields[1], sha256(data)))

    def open(self, owner):
        """The chunks of the list of snapshots, and the head key of the root that replaced this one."""
        return read_head_content(unseal_with_nonce(owner.head_sealing, self.content, self.key))


def write_head(owner, previous, chunks, issued):
    """The head that follows `previous`, or the first one."""
    sequence, before = (previous.sequence + 1, previous.mark[1]) if previous else (1, bytes(32))
    content = seal_with_nonce(owner.head_sealing, write_head_content(chunks), owner.head.public)
    fields = b"QLHD\1" + owner.head.public + u64(sequence) + before + i64(issued) + long(content)
    return fields + owner.head.sign(_head_signs(fields))


def write_head_content(chunks, successor=bytes(32)):
    return u8(1) + u16(len(chunks)) + b"".join(chunk.bytes() for chunk in chunks) + successor


def read_head_content(content):
    reader = _versioned(content)
    chunks = [Reference.read(reader) for _ in range(reader.u16())]
    successor = reader.b32()
    reader.end()
    return chunks, successor


def _versioned(data):
    reader = Reader(data)
    if reader.u8() != 1:
        raise Refused("an unknown version")
    return reader


# The list of snapshots (section 16)

class Snapshot(NamedTuple):
    id: bytes
    number: int
    created: int
    label: str
    host: str
    base: bytes
    roots: list
    manifest: Reference
    files: int
    directories: int
    size: int
    problems: int
    set: str
    tags: list
    pinned: int

    @classmethod
    def read(cls, r):
        return cls(r.b32(), r.u64(), r.i64(), r.text(), r.text(), r.long(), [r.long() for _ in range(r.u16())],
                   Reference.read(r), r.u64(), r.u64(), r.i64(), r.u32(), r.text(),
                   [r.text() for _ in range(r.u8())], r.u8())


    def bytes(self):
        return (self.id + u64(self.number) + i64(self.created) + text(self.label) + text(self.host) + long(self.base) +
                u16(len(self.roots)) + b"".join(map(long, self.roots)) + self.manifest.bytes() + u64(self.files) +
                u64(self.directories) + i64(self.size) + u32(self.problems) + text(self.set) + u8(len(self.tags)) +
                b"".join(map(text, self.tags)) + u8(self.pinned))


class Secrets(NamedTuple):
    """One epoch, as the key ring has it."""
    epoch: int
    vault: str
    number: int
    begun: int
    moving: int
    to_read: bytes
    to_own: bytes
    factors: bytes

    @classmethod
    def read(cls, r):
        return cls(r.u64(), r.text(), r.u32(), r.i64(), r.u8(), r.b32(), r.b32(), r.b32())

    def bytes(self):
        return (u64(self.epoch) + text(self.vault) + u32(self.number) + i64(self.begun) + u8(self.moving) +
                self.to_read + self.to_own + self.factors)

    def keys(self):
        return Epoch(self.epoch, self.to_read, self.to_own, self.factors)


class SnapshotList:
    def __init__(self, data):
        reader = _versioned(data)
        self.snapshots = [Snapshot.read(reader) for _ in range(reader.u32())]
        self.marks = {(reader.u64(), reader.b32()) for _ in range(reader.u32())}
        self.ring = reader.long()
        self.custody = CustodyLog(reader.long(), reader.long())
        reader.end()

    def secrets(self, owner):
        """What the key ring carries."""
        reader = _versioned(unseal_with_nonce(owner.ring_sealing, self.ring, owner.head.public))
        secrets = [Secrets.read(reader) for _ in range(reader.u16())]
        reader.end()
        return secrets


def write_list(owner, snapshots, marks, secrets, custody):
    ring = u8(1) + u16(len(secrets)) + b"".join(one.bytes() for one in sorted(secrets))
    return write_plain_list(snapshots, marks, seal_with_nonce(owner.ring_sealing, ring, owner.head.public), custody)


def write_plain_list(snapshots, marks, ring, custody):
    return (u8(1) + u32(len(snapshots)) + b"".join(snapshot.bytes() for snapshot in snapshots) +
            u32(len(marks)) + b"".join(u64(sequence) + digest for sequence, digest in sorted(marks)) + long(ring) +
            custody.bytes())


# Manifests (section 16)

class Segment(NamedTuple):
    place: int
    length: int
    reference: Reference
    offset: int
    digest: bytes

    @classmethod
    def read(cls, reader):
        segment = cls(reader.i64(), reader.u32(), Reference.read(reader), reader.u32(), reader.b32())
        if segment.place < 0 or segment.offset + segment.length > segment.reference.size:
            raise Refused("a segment outside of its chunk")
        return segment

    def bytes(self):
        return i64(self.place) + u32(self.length) + self.reference.bytes() + u32(self.offset) + self.digest


class Attributes(NamedTuple):
    mode: int
    user: int
    group: int
    modified: int        # nanoseconds since 1970
    extended: dict

    @classmethod
    def read(cls, r):
        return cls(r.u16(), r.u32(), r.u32(), r.i64() * 10**9 + r.u32(), {r.short(): r.long() for _ in range(r.u16())})

    def bytes(self):
        seconds, nanoseconds = divmod(self.modified, 10**9)
        return (u16(self.mode) + u32(self.user) + u32(self.group) + i64(seconds) + u32(nanoseconds) +
                u16(len(self.extended)) + b"".join(short(name) + long(value) for name, value in self.extended.items()))


class Record(NamedTuple):
    kind: int
    path: bytes = b""
    attributes: Attributes = None
    size: int = 0
    segments: list = ()
    target: bytes = b""      # of a symbolic link, or the earlier path of a hard link
    special: bytes = b""     # kind, and the number of a device

    def bytes(self):
        """The record behind its length."""
        fields = u8(self.kind) + (b"" if self.kind == MORE else long(self.path))
        if self.attributes:
            fields += self.attributes.bytes()
        if self.kind == FILE:
            fields += i64(self.size)
        if self.kind in (SYMLINK, HARD_LINK):
            fields += long(self.target)
        return long(fields + b"".join(segment.bytes() for segment in self.segments) + self.special)


DIRECTORY, FILE, MORE, SYMLINK, HARD_LINK, SPECIAL = range(1, 7)


def _read_parts(reader):
    return [[Reference.read(reader) for _ in range(reader.u8())] for _ in range(reader.u32())]


def read_node(data):
    reader = Reader(data)
    if reader.take(5) != b"QLMN\x01":
        raise Refused("not a node of a manifest")
    children = _read_parts(reader)
    reader.end()
    return children


def read_root(data, fetch=None):
    """The parts of a manifest, each a list of references, and the databases that it names: path, size, SHA-256.

    `fetch` gives the plaintext of an inner node.
    """
    reader = Reader(data)
    head = reader.take(5)
    if head not in (b"QLMF\x01", b"QLMF\x02", b"QLMF\x03", b"QLMF\x04"):
        raise Refused("not a manifest")
    depth = reader.u8() if head[4] >= 3 else 0
    parts = _read_parts(reader)
    for _ in range(depth):
        parts = [child for part in parts for node in part for child in read_node(fetch(node))]
    databases = [(reader.long(), reader.i64(), reader.b32()) for _ in range(reader.u32())]
    if head[4] in (2, 4) or (head[4] == 3 and reader.more()):
        for _ in range(reader.u16()):
            reader.long(), reader.short()
        for _ in ("users", "groups"):
            for _ in range(reader.u16()):
                reader.u32(), reader.short()
    if head[4] == 4:
        _skip_exclusions(reader)
    reader.end()
    return parts, databases


def _skip_exclusions(reader):
    reader.u8(), reader.i64()
    for _ in range(reader.u32()):
        flags, _ = reader.u8(), reader.long()
        if flags & 2:
            reader.long()
    for _ in range(reader.u32()):
        reader.long()


def write_root(parts, databases=()):
    written = [u8(len(part)) + b"".join(reference.bytes() for reference in part) for part in parts]
    named = [long(path) + i64(size) + digest for path, size, digest in databases]
    return b"QLMF\1" + u32(len(parts)) + b"".join(written) + u32(len(named)) + b"".join(named)


def read_records(part, pieces=None, given=None):
    """Chunks that lie in pieces come into `pieces`, and the keys of those that somebody shares into `given`."""
    reader = Reader(part)
    while reader.more():
        record = reader.long()
        if record[:1] == b"\7":
            found = Pieces.read(Reader(record[1:]))
            if pieces is not None:
                pieces[found.chunk] = found
        elif record[:1] == b"\x08":
            keys = Reader(record[1:])
            while keys.more():
                chunk, key = keys.b32(), read_scalar(keys.b32())
                if given is not None:
                    given[chunk] = key
        else:
            yield _read_record(Reader(record))


def _read_record(r):
    kind = r.u8()
    if kind == MORE:
        return Record(kind, segments=_segments(r))
    path = _path(r.long())
    if kind == HARD_LINK:
        record = Record(kind, path, target=_path(r.long()))
    elif kind in (DIRECTORY, FILE, SYMLINK, SPECIAL):
        attributes = Attributes.read(r)
        if kind == FILE:
            return Record(kind, path, attributes, r.i64(), _segments(r))
        if kind == SYMLINK:
            record = Record(kind, path, attributes, target=r.long())
        elif kind == SPECIAL:
            special = r.take(1)
            record = Record(kind, path, attributes, special=special + r.take(8 if special[0] in (3, 4) else 0))
        else:
            record = Record(kind, path, attributes)
    else:
        raise Refused("an unknown record")
    r.end()
    return record


def _segments(reader):
    segments = []
    while reader.more():
        segments.append(Segment.read(reader))
    return segments


def _path(path):
    """Refuses whatever could lead out of the folder that is restored to."""
    for name in path.split(b"/"):
        if not 1 <= len(name) <= 4096 or name in (b".", b"..") or b"\0" in name:
            raise Refused("a path that is none")
    return path
