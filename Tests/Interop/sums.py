"""Proofs that an owner checks without the data: tags of sections 5, sums of section 14."""

from sodium import derive, mask
from wire import u64

P, WIDTH = (1 << 61) - 1, 1170
BLOCK = 7 * WIDTH


def numbers(count, key, context=b""):
    """Numbers below P that follow from a key."""
    parts = mask(derive(key, "numbers", context), bytes(8 * count))
    return [(int.from_bytes(parts[8 * i:8 * i + 8], "big") >> 3) % P for i in range(count)]


class ProofKeys:
    def __init__(self, masks, factors):
        self.masks, self.factors = masks, numbers(WIDTH, factors)

    def tags(self, body, content_key):
        """What a sealed chunk ends with."""
        masks = numbers(-(-len(body) // BLOCK), derive(self.masks, "proof-mask", content_key))
        return b"".join(u64((hidden + sum(factor * value for factor, value in zip(self.factors, block))) % P)
                        for hidden, block in zip(masks, _blocks(body)))

    def accept(self, proof, chunks, seed, node):
        """Whether 1,170 sums and their total are those of all chunks, each given as id, content key and sealed size."""
        *sums, total = (int.from_bytes(proof[at:at + 8], "big") for at in range(0, len(proof), 8))
        expected = sum(factor * value for factor, value in zip(self.factors, sums, strict=True))
        for chunk, content_key, size in chunks:
            count = -(-size // (BLOCK + 8))
            masks = numbers(count, derive(self.masks, "proof-mask", content_key))
            expected += sum(hidden * weight for hidden, weight in zip(masks, numbers(count, seed, node + chunk)))
        return expected % P == total


def split(sealed):
    """What the tags are of, and the tags."""
    end = len(sealed) - 8 * -(-len(sealed) // (BLOCK + 8))
    return sealed[:end], [int.from_bytes(sealed[at:at + 8], "big") for at in range(end, len(sealed), 8)]


def _blocks(body):
    for start in range(0, len(body), BLOCK):
        block = body[start:start + BLOCK]
        yield [int.from_bytes(block[at:at + 7], "little") for at in range(0, len(block), 7)]


class Sums:
    """Over all blocks of several chunks, each with a weight that the owner's seed gives it."""
    def __init__(self, seed, node):
        self.seed, self.node, self.places, self.tag = seed, node, [0] * WIDTH, 0

    def add(self, chunk, sealed):
        body, tags = split(sealed)
        weights = numbers(len(tags), self.seed, self.node + chunk)
        for block, tag, weight in zip(_blocks(body), tags, weights):
            self.tag += weight * tag
            for place, value in enumerate(block):
                self.places[place] += weight * value

    def bytes(self):
        return b"".join(u64(total % P) for total in [*self.places, self.tag])
