"""Cutting and sealing: sections 4 and 5."""

from typing import NamedTuple

from sodium import Refused, b2, compress, derive, expand, tree_hash, hmac, seal, unseal
from sums import split
from wire import LARGEST_CHUNK, LARGEST_PLAINTEXT, Reader, u8, u32, u64

LEAST, AVERAGE, MOST = 262_144, 720_896, 917_504
STRICT, LOOSE = (1 << 20) - 1 << 44, (1 << 17) - 1 << 47
HEADER = b"QLSC" + bytes([1, 1, 0, 0])


def gear_table(chunking):
    table = b"".join(b2(64, u8(i), chunking, b"gear") for i in range(32))
    return [int.from_bytes(table[8 * i:8 * i + 8], "big") for i in range(256)]


def cut(data, gear):
    """The pieces of a file's data, cut by its content."""
    start = 0
    while start < len(data):
        length = _first_cut(memoryview(data)[start:start + MOST], gear)
        yield data[start:start + length]
        start += length


def _first_cut(data, gear):
    end, word = len(data), (1 << 64) - 1
    if end <= LEAST:
        return end
    mark = 0
    for byte in data[LEAST - 64:LEAST]:
        mark = (mark << 1) + gear[byte] & word
    for first, last, mask in (LEAST, min(end, AVERAGE), STRICT), (min(end, AVERAGE), end, LOOSE):
        for place in range(first, last):
            mark = (mark << 1) + gear[data[place]] & word
            if not mark & mask:
                return place + 1
    return end


def ends_bundle(chunking, size, content):
    """Whether a bundle ends with this file. Its content decides, so bundles come out the same when others change."""
    draw = int.from_bytes(b2(16, content, chunking, b"bundle")[:8], "big")
    return size >= LEAST and draw // (((1 << 64) - 1) // 458_752) < len(content)


def padded(size):
    if size <= 1:
        return size
    exponent = size.bit_length() - 1
    low = exponent - exponent.bit_length()
    return size if low <= 0 else -(-size >> low) << low


class Reference(NamedTuple):
    """All that is needed to read a chunk, but the right to fetch it (section 16)."""
    chunk: bytes
    epoch: int
    key: bytes
    size: int
    sealed_size: int

    def bytes(self):
        return self.chunk + u64(self.epoch) + self.key + u32(self.size) + u32(self.sealed_size)

    @classmethod
    def read(cls, reader):
        reference = cls(reader.b32(), reader.u64(), reader.b32(), reader.u32(), reader.u32())
        if reference.size > LARGEST_PLAINTEXT or not 0 < reference.sealed_size <= LARGEST_CHUNK:
            raise Refused("a chunk of a size that there cannot be")
        return reference


def seal_chunk(epoch, plaintext, level=3):
    """The reference, and the sealed bytes."""
    codec, body, identity = 0, plaintext, hmac(epoch.fingerprint, tree_hash(plaintext))
    frame = compress(plaintext, level) if level else plaintext
    if len(frame) < len(plaintext):
        codec, body, identity = 1, frame, tree_hash(frame)
    payload = u8(codec) + u32(len(body)) + body
    payload += bytes(padded(len(payload)) - len(payload))
    key = derive(epoch.sealing, "content", u8(codec) + u32(len(payload)) + u32(len(plaintext)) + identity)
    sealed = HEADER + seal(key, bytes(24), payload, HEADER)
    sealed += epoch.proofs.tags(sealed, key)
    return Reference(tree_hash(sealed), epoch.id, key, len(plaintext), len(sealed)), sealed


def open_chunk(reference, sealed):
    if tree_hash(sealed) != reference.chunk or len(sealed) > LARGEST_CHUNK or sealed[:8] != HEADER:
        raise Refused("these are not the bytes of the chunk")
    payload = Reader(unseal(reference.key, bytes(24), split(sealed)[0][8:], HEADER))
    codec, body = payload.u8(), payload.long()
    if codec > 1:
        raise Refused("an unknown codec")
    plaintext = expand(body, LARGEST_PLAINTEXT) if codec else body
    if len(plaintext) != reference.size:
        raise Refused("a chunk of another size than its reference says")
    return plaintext
