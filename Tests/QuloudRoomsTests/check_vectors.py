"""Checks Vectors/rooms.json with libsodium and the protocol's formulas. It shares no code with Quloud."""

import base64
import ctypes
import functools
import hashlib
import json
from pathlib import Path

VECTORS = json.loads((Path(__file__).parent / "Vectors/rooms.json").read_text())
SODIUM = ctypes.CDLL("libsodium.so.23")
ORDER = 2**252 + 27742317777372353535851937790883648493
ZERO = bytes(32)


def call(name, *arguments):
    out = ctypes.create_string_buffer(32)
    getattr(SODIUM, name)(out, *arguments)
    return out.raw


def times(number, element):
    return call("crypto_scalarmult_ristretto255", (number % ORDER).to_bytes(32, "little"), element)


def add(*elements):
    return functools.reduce(functools.partial(call, "crypto_core_ristretto255_add"), elements)


G = call("crypto_scalarmult_ristretto255_base", (1).to_bytes(32, "little"))


def raw(section, name):
    return bytes.fromhex(VECTORS[section][name])


def numbers(section, name):
    return [int(word) for word in VECTORS[section][name].split()]


def scalar(data):
    return int.from_bytes(data, "little")


def u64(number):
    return number.to_bytes(8, "big")


def lp(data):
    return len(data).to_bytes(4, "big") + data


def context(name, *fields):
    domain = b"quloud/v1/" + name
    return bytes([len(domain)]) + domain + b"".join(fields)


def sha256(data):
    return hashlib.sha256(data).digest()


def one_of(proof, claims, bound):
    """Each claim is (U, X, D), and says that X = x*G and D = x*U."""
    assert len(proof) == 64 * len(claims)
    text, total = lp(b"quloud/v1/one_of") + lp(bound) + G, 0
    for i, (u, x, d) in enumerate(claims):
        c, s = scalar(proof[64 * i : 64 * i + 32]), scalar(proof[64 * i + 32 : 64 * i + 64])
        text += u + x + d + add(times(s, G), times(-c, x)) + add(times(s, u), times(-c, d))
        total += c
    assert (total - scalar(hashlib.blake2b(text).digest())) % ORDER == 0


def holds(number, key, alpha, beta):
    return key, alpha, add(beta, times(-number, G))


def choices(section, key, secret, bound):
    """One group in which exactly one bit is set. Returns its ciphertexts."""
    assert bound == raw(section, "context")
    data, ciphertexts = raw(section, "choices"), []
    for position, bit in enumerate(numbers(section, "bits")):
        alpha, beta, proof, data = data[:32], data[32:64], data[64:192], data[192:]
        one_of(proof, [holds(m, key, alpha, beta) for m in (0, 1)], bound + u64(0) + u64(position))
        assert beta == add(times(secret, alpha), times(bit, G))
        ciphertexts.append((alpha, beta))
    alpha, beta = (add(*column) for column in zip(*ciphertexts, strict=True))
    one_of(data, [holds(1, key, alpha, beta)], bound + u64(0) + u64(len(ciphertexts)))
    return ciphertexts


def check_one_of():
    key, r = raw("one_of", "key"), scalar(raw("one_of", "randomness"))
    alpha, beta = times(r, G), add(times(r, key), G)
    assert alpha + beta == raw("one_of", "ciphertext")
    one_of(raw("one_of", "proof"), [holds(m, key, alpha, beta) for m in (0, 1)], raw("one_of", "context"))


def check_match():
    author, key = raw("profile", "definition") + raw("profile", "card"), raw("profile", "key")
    profile = choices("profile", key, scalar(raw("profile", "secret")), context(b"room_profile", author, u64(1)))
    alpha, beta = profile[int(VECTORS["match"]["excluded"])]
    one_of(raw("match", "proof"), [(alpha, key, beta)], context(b"room_match_proof", author, raw("match", "enrolment")))


def check_tally():
    key, card, proof = raw("tally_key", "key"), raw("tally_key", "card"), raw("tally_key", "proof")
    bound = lp(b"quloud/v1/room_tally_key") + lp(raw("tally_key", "room") + raw("tally_key", "node") + card)
    c = scalar(hashlib.blake2b(lp(b"quloud/v1/schnorr") + G + key + proof[:32] + bound).digest())
    assert times(scalar(proof[32:]), G) == add(proof[:32], times(c, key))

    bound = context(b"room_answers", raw("profile", "definition"), raw("profile", "card"))
    totals = choices("ballot", key, scalar(raw("tally_key", "secret")), bound)
    for position, ((alpha, beta), count) in enumerate(zip(totals, numbers("tally_share", "counts"), strict=True)):
        part = raw("tally_share", "parts")[96 * position : 96 * position + 96]
        bound = context(b"room_tally_share", raw("tally_share", "closing"), card, u64(position))
        one_of(part[32:], [(alpha, key, part[:32])], bound)
        assert beta == add(part[:32], times(count, G))


def check_pin():
    seed = raw("pin", "seed")

    def derive(use, size):
        return hashlib.blake2b(use + seed, digest_size=size, person=b"quloud/v1/pin").digest()

    def slots(use):
        return [int.from_bytes(derive(use, 16)[i : i + 2], "big") for i in range(0, 16, 2)]

    a, b = slots(b"factor")[0] + 1, slots(b"offsets")
    expected = [(a * int(VECTORS["pin"]["pin"]) + offset) % 65537 for offset in b]
    assert [[a], b, expected] == [numbers("pin", name) for name in ("factor", "offsets", "expected")]
    assert derive(b"randomness", 64) == raw("pin", "randomness")
    assert sha256(b"quloud/v1/pin_commitment" + seed) == raw("pin", "commitment")
    opening = raw("pin", "salt") + (8).to_bytes(2, "big") + b"".join(map(u64, expected))
    assert sha256(b"quloud/v1/room_commitment" + opening) == raw("pin", "answer_commitment")


def check_chain():
    head = ZERO
    for line in VECTORS["files"]["proof"].split()[1:]:
        head = sha256(b"quloud/v1/room_chain" + head + sha256(base64.urlsafe_b64decode(line + "==")))
    assert head == raw("files", "head")


if __name__ == "__main__":
    assert SODIUM.sodium_init() >= 0
    for check in check_one_of, check_match, check_tally, check_pin, check_chain:
        check()
