"""Reading what an owner shares, from 12 words: section 18."""

from typing import NamedTuple

import wire
from fetching import Fetcher
from keys import Epoch, Owner, words
from recovery import Restore
from sealing import Reference
from snapshots import Head, Snapshot, read_records, read_root
from sodium import Refused, derive, sha256, unseal_with_nonce
from wire import Reader


class Content(NamedTuple):
    """What the head of a share leads to."""
    epoch: int
    secret: bytes
    start: Reference

    @classmethod
    def read(cls, data):
        reader = Reader(data)
        if reader.u8() != 1:
            raise Refused("an unknown version")
        content = cls(reader.u64(), reader.b32(), Reference.read(reader))
        reader.end()
        return content


def code_of(content):
    return sha256(b"quloud/v1/share" + content)[:16]


def keys(code):
    """They sign and seal the head of the share."""
    return Owner(derive(code, "share"))


def _find(fabric, code):
    """Whoever has the code can sign heads: only what the code is the hash of counts."""
    owner = keys(code)

    def write(context):
        return wire.open_request(wire.HEAD_GET, context, owner.head.public + b"\1")

    def read(request, answer):
        reader = wire.read_answer(answer, wire.HEAD_HELD, request)
        _time, newest = reader.i64(), reader.long()
        return [newest, *(reader.long() for _ in range(reader.u8()))]
    for heads in fabric.ask_all("head", write, read):
        for head in filter(None, heads):
            content = unseal_with_nonce(owner.head_sealing, Head.read(head).content, owner.head.public)
            if code_of(content) == code:
                return Content.read(content)
    raise Refused("nobody keeps a share that these words open")


def read_share(fabric, twelve, folder):
    code = words.decode(twelve, 12)
    content, fetcher = _find(fabric, code), Fetcher(fabric, keys(code))
    # To read, and not to own.
    fetcher.epochs[content.epoch] = Epoch(content.epoch, content.secret, bytes(32), bytes(32))
    shared = Snapshot.read(Reader(fetcher.read(content.start)))
    parts, _ = read_root(fetcher.read(shared.manifest))
    records = [record for part in parts
               for record in read_records(b"".join(map(fetcher.read, part)), fetcher.pieces, fetcher.given)]
    fetcher.locate([segment.reference for record in records for segment in record.segments])
    Restore(fetcher, folder).write(records)
    return shared


def check(vectors):
    content = vectors["content"]
    vectors.equal("words", " ".join(words.encode(code_of(content))))
    vectors.equal("head_key", keys(code_of(content)).head.public)
    given = {}
    vectors.true("a record of keys has a record", not list(read_records(vectors["keys_record"], given=given)))
    owner = Owner(bytes(range(32)))
    vectors.true("other keys", given == {vectors["chunk"]: owner.own_epoch.fetching(vectors["chunk"])})
    vectors.true("no content", Content.read(content).secret == b"\x0b" * 32)
