"""Parts of the recovery words: section 3."""

import hashlib
import itertools

from keys import words
from wire import Refused


def multiply(left, right):
    """In the field of AES."""
    product = 0
    while right:
        product ^= left if right & 1 else 0
        left = left << 1 ^ (0x11b if left & 128 else 0)
        right >>= 1
    return product


INVERSE = [0] + [next(other for other in range(1, 256) if multiply(number, other) == 1) for number in range(1, 256)]


def evaluate(polynomials, place):
    """Of each byte: its polynomial's factors, the lowest power first."""
    value = bytearray(len(polynomials[0]))
    for factors in reversed(polynomials):
        value = bytearray(multiply(byte, place) ^ factor for byte, factor in zip(value, factors))
    return bytes(value)


def split(root, needed, total, random):
    """Lists of 30 words. `random` gives so many bytes."""
    group = random(2)
    polynomials = [root + hashlib.sha256(root).digest()[:4]] + [random(36) for _ in range(needed - 1)]
    return [encode(bytes([needed << 4 | place]) + group + evaluate(polynomials, place)) for place in range(1, total + 1)]


def encode(content):
    number = int.from_bytes(content + hashlib.sha256(content).digest()[:3], "big") >> 6
    return [words.list[number >> 11 * place & 2047] for place in reversed(range(30))]


def decode(part):
    """Needed, number, group and share."""
    number = sum(words.list.index(word) << 11 * index for index, word in enumerate(reversed(part)))
    content = (number >> 18).to_bytes(39, "big")
    if len(part) != 30 or encode(content) != part:
        raise Refused("these are not 30 words that belong together")
    return content[0] >> 4, content[0] & 15, content[1:3], content[3:]


def join(parts):
    found = [decode(part) for part in parts]
    if len({(needed, group) for needed, _, group, _ in found}) != 1 or len(found) < found[0][0]:
        raise Refused("these parts are too few, or not of one key")
    secret = bytearray(36)
    for _, place, _, share in found[:found[0][0]]:
        weight = 1
        for _, other, _, _ in found[:found[0][0]]:
            if other != place:
                weight = multiply(weight, multiply(other, INVERSE[other ^ place]))
        secret = bytearray(byte ^ multiply(mine, weight) for byte, mine in zip(secret, share))
    root = bytes(secret[:32])
    if hashlib.sha256(root).digest()[:4] != secret[32:]:
        raise Refused("these parts do not give what was split")
    return root


def check(vectors):
    """Any two of the three parts."""
    parts = [vectors.values[f"part_{number}"].split() for number in (1, 2, 3)]
    for some in itertools.combinations(parts, 2):
        vectors.true("two parts do not give the root", join(some) == vectors["root"])
    drawn = {2: vectors["group"], 36: vectors["factors"]}
    vectors.true("the parts are others", split(vectors["root"], 2, 3, drawn.__getitem__) == parts)
