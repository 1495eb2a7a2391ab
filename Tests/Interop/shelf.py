"""What a holder keeps on its disk: sealed chunks, and what it promised about each. All of it is local."""

import dataclasses
import json
import os
import threading
from pathlib import Path

from sodium import tree_hash
from wire import Standing, now

DAY = 86_400_000
LONGEST_LEASE = 365 * DAY


@dataclasses.dataclass
class Holding:
    """One chunk, kept for one owner."""
    chunk: bytes
    fetching: bytes      # R
    owning: bytes        # O
    mailbox: bytes       # of the last store request that got a receipt
    size: int
    slot: int
    group: bytes
    stored: int
    lease: int = 0
    guard: int = 0
    deleted: int = 0     # when it goes for good, if it lies in the trash
    broken: str = ""     # "damaged" or "missing"
    bare: int = 0        # stored without a guard

    @property
    def name(self):
        return f"{self.chunk.hex()}-{self.owning.hex()[:16]}"

    def is_over(self):
        """Its time in the trash has ended."""
        return 0 < self.deleted <= now()

    def standing(self):
        return Standing(self.lease, self.deleted)

    def extend(self, lease, guard):
        """Seconds from now. Neither ever ends earlier than it did."""
        self.lease = max(self.lease, now() + min(1000 * lease, LONGEST_LEASE))
        self.guard = max(self.guard, min(now() + 1000 * guard, self.lease))

    def to_json(self):
        return json.dumps(dataclasses.asdict(self), default=bytes.hex)

    @classmethod
    def from_json(cls, data):
        fields = json.loads(data)
        return cls(**{field.name: bytes.fromhex(fields[field.name]) if field.type is bytes else fields[field.name]
                      for field in dataclasses.fields(cls)})


def write_durably(path, data):
    """The bytes are on the disk when it returns: receipts rest on this."""
    temporary = path.with_suffix(".new")
    with open(temporary, "wb") as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())
    temporary.rename(path)
    folder = os.open(path.parent, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


class Shelf:
    def __init__(self, folder):
        self.folder, self.lock = Path(folder), threading.Lock()
        self.folder.mkdir(parents=True, exist_ok=True)
        found = [Holding.from_json(path.read_text()) for path in self.folder.glob("*.json")]
        self.holdings = {(holding.chunk, holding.owning): holding for holding in found}

    def of(self, chunk):
        return [holding for holding in self.holdings.values() if holding.chunk == chunk]

    def used(self):
        return sum(holding.size for holding in self.holdings.values())

    def has_room(self, ticket, capacity):
        """Nobody takes two chunks of one group out of a lane."""
        groups = {other.group for other in self.holdings.values() if other.chunk != ticket.chunk and any(other.group)}
        return self.used() + ticket.size <= capacity and (any(ticket.node) or ticket.group not in groups)

    def add(self, holding, sealed):
        """First the bytes, then the record of them."""
        write_durably(self.folder / (holding.name + ".sealed"), sealed)
        self.record(holding)

    def record(self, holding):
        write_durably(self.folder / (holding.name + ".json"), holding.to_json().encode())
        self.holdings[holding.chunk, holding.owning] = holding

    def read(self, holding):
        """The sealed chunk, checked; none if it is broken."""
        try:
            sealed = (self.folder / (holding.name + ".sealed")).read_bytes()
            holding.broken = "" if tree_hash(sealed) == holding.chunk else "damaged"
        except FileNotFoundError:
            holding.broken = "missing"
        return None if holding.broken else sealed

    def discard(self, holding, days=7):
        """To the trash, where it lies for a week."""
        holding.deleted = min(holding.deleted or now() + 7 * DAY, now() + days * DAY)
        self.record(holding)

    def sweep(self):
        for key, holding in list(self.holdings.items()):
            if holding.lease < now() and not holding.deleted:
                self.discard(holding)
            if 0 < holding.deleted < now():
                (self.folder / (holding.name + ".json")).unlink()
                (self.folder / (holding.name + ".sealed")).unlink(missing_ok=True)
                del self.holdings[key]
