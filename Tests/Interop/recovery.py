"""From 24 words to files: section 18."""

import os

import wire
from fetching import Fetcher
from snapshots import DIRECTORY, FILE, HARD_LINK, MORE, SPECIAL, SYMLINK, Head, SnapshotList, read_records, read_root
from sodium import Refused


class History:
    """What holders keep of an owner's past: heads, the lists that they lead to, and the keys in these."""

    def __init__(self, fabric, owner):
        self.fetcher, self.owner = Fetcher(fabric, owner), owner
        self.heads = self._find_heads()
        self.marks, self.snapshots, self.secrets, self.custody = set(), {}, {}, None
        for head in self.heads:
            if head.mark not in self.marks:      # else a list that was read knows of it
                self._read_list(head)
        self.marks |= {head.mark for head in self.heads}

    def _find_heads(self):
        """The newest first."""
        def read(request, answer):
            reader = wire.read_answer(answer, wire.HEAD_HELD, request)
            _time = reader.i64()
            return Head.read(reader.long())

        def write(context):
            return wire.open_request(wire.HEAD_GET, context, key)
        key = self.owner.head.public
        found = self.fetcher.fabric.ask_all("head", write, read)
        heads = {head.mark: head for head in found if head.key == key}
        return sorted(heads.values(), key=lambda head: head.sequence, reverse=True)

    def _read_list(self, head):
        chunks, successor = head.open(self.owner)
        if any(successor):
            raise Refused("these words were replaced by others")
        try:
            found = SnapshotList(b"".join(map(self.fetcher.read, chunks)))
        except Refused as reason:
            print(f"the list of head {head.sequence} cannot be had: {reason}")
            return
        self.marks |= found.marks
        self.custody = self.custody or found.custody      # that of the newest head
        self.snapshots = {snapshot.id: snapshot for snapshot in found.snapshots} | self.snapshots
        self.secrets |= {secrets.epoch: secrets for secrets in found.secrets(self.owner)}
        self.fetcher.epochs |= {number: secrets.keys() for number, secrets in self.secrets.items()}

    def in_order(self):
        """Of two branches that claim one number, the later snapshot gets the next one."""
        last, ordered = 0, []
        for snapshot in sorted(self.snapshots.values(), key=lambda snapshot: (snapshot.number, snapshot.created)):
            last = max(last + 1, snapshot.number)
            ordered.append(snapshot._replace(number=last))
        return ordered

    def records(self, snapshot):
        parts, _ = read_root(self.fetcher.read(snapshot.manifest), self.fetcher.read)
        self.fetcher.locate([reference for part in parts for reference in part])
        pieces = self.fetcher.pieces
        return [record for part in parts for record in read_records(b"".join(map(self.fetcher.read, part)), pieces)]


def recover(fabric, owner, folder):
    history = History(fabric, owner)
    if not history.snapshots:
        raise Refused("no snapshot can be found")
    newest = history.in_order()[-1]
    records = history.records(newest)
    history.fetcher.locate([segment.reference for record in records for segment in record.segments])
    Restore(history.fetcher, folder).write(records)
    return newest


class Restore:
    """Writes what a manifest says, and never outside of its folder: only below directories that it made itself."""

    def __init__(self, fetcher, folder):
        os.makedirs(folder)
        self.fetcher, self.folder = fetcher, os.fsencode(folder)
        self.directories, self.files = {b""}, set()

    def write(self, records):
        file = None
        for record in records:
            if record.kind == MORE:
                self._fill(file, record.segments)
            else:
                self._make(record)
                file = record if record.kind == FILE else None
        # Attributes come last: whatever is written into a directory changes its time, and may not be allowed any more.
        for record in reversed(records):
            if record.kind in (DIRECTORY, FILE, SYMLINK):
                self._dress(record)

    def _make(self, record):
        if record.path.rpartition(b"/")[0] not in self.directories:
            raise Refused("a path whose folder the manifest does not have")
        place = os.path.join(self.folder, record.path)
        if record.kind == DIRECTORY:
            os.mkdir(place)
            self.directories.add(record.path)
        elif record.kind == FILE:
            with open(place, "xb") as file:
                file.truncate(record.size)       # what no segment covers is a hole
            self.files.add(record.path)
            self._fill(record, record.segments)
        elif record.kind == SYMLINK:
            os.symlink(record.target, place)
        elif record.kind == HARD_LINK and record.target in self.files:
            os.link(os.path.join(self.folder, record.target), place)
            self.files.add(record.path)
        elif record.kind == SPECIAL and record.special == b"\1":
            os.mkfifo(place)

    def _fill(self, record, segments):
        if record is None or any(segment.place + segment.length > record.size for segment in segments):
            raise Refused("content outside of its file")
        with open(os.path.join(self.folder, record.path), "r+b") as file:
            for segment in segments:
                file.seek(segment.place)
                file.write(self.fetcher.read(segment.reference)[segment.offset:segment.offset + segment.length])

    def _dress(self, record):
        place, attributes = os.path.join(self.folder, record.path), record.attributes
        if record.kind != SYMLINK:
            os.chmod(place, attributes.mode)
        os.utime(place, ns=(attributes.modified, attributes.modified), follow_symlinks=False)
