"""How messages are written and read: sections 1, 7, 9, 10 and 14."""

import os
import time
from typing import NamedTuple

from sodium import (GENERATOR, ORDER, Refused, b2, box_open, box_seal, check_point, hmac, plus, read_scalar,
                    reduce64, same, scalar_bytes, sha256, signed, times)

# Kinds of messages (section 9)
STORE_REQUEST, STORE_ACKS, STORE_COMMIT, RETRIEVE, LOCATE, RENEW, RELEASE, PROVE, PROOFS, ANNOUNCE_REQUEST, ANNOUNCE, \
    HEAD_PUT, HEAD_GET, STANDING, OUTCOME, HEAD_HELD, PRESENCE_REQUEST, PRESENCE, \
    JOIN_HELLO, JOIN_SHARE, JOIN_CARD, JOIN_WELCOME, JOIN_REFUSAL, ROSTER, \
    FAREWELL, ASK_SUMS, SUMS = range(1, 28)
ASK_WITNESS, WITNESSED, DISCARD = 30, 31, 32
HELLO_REQUEST, HELLO, INSTALMENT, NEIGHBOURS = 38, 39, 49, 50

ANYBODY = NOTHING = bytes(32)
LARGEST_CHUNK, LARGEST_PLAINTEXT, LARGEST_MESSAGE = 983_040, 917_504, 524_288


# Writing (section 1)

def number(size):
    return lambda value: value.to_bytes(size, "big")


u8, u16, u32, u64 = number(1), number(2), number(4), number(8)


def i64(value):
    return value.to_bytes(8, "big", signed=True)


def short(data):
    return u8(len(data)) + data


def long(data):
    return u32(len(data)) + data


def text(value):
    return short(value.encode())


def prefix(kind):
    return b"QL" + u8(1) + u8(kind)


def now():
    return int(time.time() * 1000)


# Reading

class Reader:
    """Takes fields from a message, and never more than there is."""

    def __init__(self, data, kind=None):
        self.data, self.place = data, 0
        if kind is not None and self.take(4) != prefix(kind):
            raise Refused("a message of another kind")

    def take(self, size):
        if size > len(self.data) - self.place:
            raise Refused("a message that ends early")
        self.place += size
        return self.data[self.place - size:self.place]

    def number(self, size):
        return int.from_bytes(self.take(size), "big")

    def u8(self): return self.number(1)
    def u16(self): return self.number(2)
    def u32(self): return self.number(4)
    def u64(self): return self.number(8)
    def i64(self): return int.from_bytes(self.take(8), "big", signed=True)
    def b32(self): return self.take(32)
    def short(self): return self.take(self.u8())
    def long(self): return self.take(self.u32())

    def text(self):
        try:
            return self.short().decode()
        except UnicodeDecodeError:
            raise Refused("not UTF-8") from None

    def so_far(self):
        return self.data[:self.place]

    def more(self):
        return self.place < len(self.data)

    def end(self):
        if self.more():
            raise Refused("a message with bytes left over")


# Schnorr proofs (section 7)

def _challenge(public, commitment, domain, transcript):
    points = GENERATOR + public + commitment
    return reduce64(b2(64, long(b"quloud/v1/schnorr") + points + long(domain) + long(transcript)))


def prove(secret, domain, transcript, random=None):
    public = times(secret)
    # Secret and random bytes: a bad source of randomness alone does not repeat the nonce.
    seed = long(public) + long(domain) + long(transcript) + long(random or os.urandom(32))
    nonce = reduce64(b2(64, seed, scalar_bytes(secret), b"quloud/v1/nonce"))
    commitment = times(nonce)
    return commitment + scalar_bytes((nonce + _challenge(public, commitment, domain, transcript) * secret) % ORDER)


def proved(public, domain, transcript, proof):
    try:
        commitment, answer = check_point(proof[:32]), read_scalar(proof[32:])
        challenge = _challenge(public, commitment, domain, transcript)
        return times(answer) == plus(commitment, times(challenge, public))
    except Refused:
        return False


# What every question begins with (section 9)

class Context(NamedTuple):
    node: bytes
    reply: str
    nonce: bytes
    issued: int
    expires: int

    @classmethod
    def new(cls, node, reply, seconds=120):
        return cls(node, reply, os.urandom(16), now(), now() + 1000 * seconds)

    @classmethod
    def read(cls, reader):
        return cls(reader.b32(), reader.text(), reader.take(16), reader.i64(), reader.i64())

    def bytes(self):
        return self.node + text(self.reply) + self.nonce + i64(self.issued) + i64(self.expires)

    def in_time(self):
        return self.issued - 120_000 <= now() < self.expires + 120_000 and self.expires <= self.issued + 300_000


def open_request(kind, context, body=b""):
    return prefix(kind) + context.bytes() + long(body)


# Requests that prove the right to chunks (section 9)

def ownership_request(kind, context, terms, claims, random=None):
    """`claims`: pairs of a chunk id and the scalar that proves the right to it."""
    fields = prefix(kind) + context.bytes() + terms + u16(len(claims)) + b"".join(chunk for chunk, _ in claims)
    body = sha256(fields)
    return fields + b"".join(prove(secret, b"quloud/v1/ownership", chunk + body, random) for chunk, secret in claims)


class OwnershipRequest:
    def __init__(self, message, kind, read_terms=lambda reader: None):
        reader = Reader(message, kind)
        self.context, self.terms = Context.read(reader), read_terms(reader)
        self.chunks = read_chunks(reader)
        self.body = sha256(reader.so_far())
        self.proofs = [reader.take(64) for _ in self.chunks]
        reader.end()

    def holds(self, index, public):
        return proved(public, b"quloud/v1/ownership", self.chunks[index] + self.body, self.proofs[index])


def read_neighbours(reader):
    """The lease and deletion lock, or None to locate; and the chunks."""
    action = reader.u8()
    if action > 1:
        raise Refused("an unknown action")
    return (reader.u32(), reader.u32()) if action else None, read_chunks(reader, 8192)


def read_chunks(reader, most=1024):
    count = reader.u16()
    chunks = [reader.b32() for _ in range(count)]
    if not 1 <= count <= most or len(set(chunks)) != count:
        raise Refused("no chunks, too many, or one twice")
    return chunks


def head_put_signs(context, head, replaced, chunks):
    """What the owner signs besides the proofs as it gives a head to a node (section 17)."""
    return text("quloud/v1/head_put") + context.bytes() + long(head) + replaced + u16(len(chunks)) + b"".join(chunks)


# Answers that their node signs, under these names (sections 9, 13 and 17)

_NAMES = {PROOFS: "proof_of_storage_response", SUMS: "sums_response", STANDING: "standing_response", OUTCOME: "outcome", ANNOUNCE: "announce",
          HEAD_HELD: "head_held", PRESENCE: "presence", WITNESSED: "witness_response", HELLO: "hello"}


def _to_sign(kind, request, fields):
    return text("quloud/v1/" + _NAMES[kind]) + sha256(request) + sha256(fields)


def write_answer(node, kind, request, *fields):
    written = prefix(kind) + node.id + b"".join(fields)
    return written + node.identity.sign(_to_sign(kind, request, written))


def read_answer(answer, kind, request, node=None):
    """A reader of the fields behind the signer, who must be `node` if one was asked."""
    reader = Reader(answer[:-64], kind)
    signer = reader.b32()
    if node not in (None, signer) or not signed(signer, _to_sign(kind, request, answer[:-64]), answer[-64:]):
        raise Refused("an answer that its node did not sign")
    return reader


class Standing(NamedTuple):
    """What a holder's books say of a chunk (section 12)."""
    lease: int
    deleted: int

    @classmethod
    def read(cls, reader):
        return cls(reader.i64(), reader.i64())

    def bytes(self):
        return i64(self.lease) + i64(self.deleted)


# Store requests and receipts (section 10)

def read_instalment(message):
    """The store requests in a ticket, which may be a single one."""
    if message[:4] != prefix(INSTALMENT):
        return [StoreRequest.read(message)]
    reader = Reader(message, INSTALMENT)
    requests = [StoreRequest.read(reader.long()) for _ in range(reader.u8())]
    reader.end()
    return requests


class StoreRequest(NamedTuple):
    chunk: bytes
    node: bytes
    size: int
    slot: int
    lease: int
    guard: int
    fetching: bytes      # R
    owning: bytes        # O
    mailbox: bytes
    group: bytes
    excluded: tuple
    issued: int
    expires: int

    def bytes(self, secret, random=None):
        fields = (prefix(STORE_REQUEST) + self.chunk + self.node + u32(self.size) + u8(self.slot) + u32(self.lease) +
                  u32(self.guard) + self.fetching + self.owning + self.mailbox + self.group + u8(len(self.excluded)) +
                  b"".join(self.excluded) + i64(self.issued) + i64(self.expires))
        return fields + prove(secret, b"quloud/v1/store_request", fields, random)

    @classmethod
    def read(cls, message):
        r = Reader(message, STORE_REQUEST)
        request = cls(r.b32(), r.b32(), r.u32(), r.u8(), r.u32(), r.u32(), r.b32(), r.b32(), r.b32(), r.take(16),
                      tuple(r.b32() for _ in range(r.u8())), r.i64(), r.i64())
        fields, proof = r.so_far(), r.take(64)
        r.end()
        check_point(request.fetching)
        if not 1 <= request.size <= LARGEST_CHUNK or request.slot > 7 or len(request.excluded) > 64 \
                or not proved(check_point(request.owning), b"quloud/v1/store_request", fields, proof):
            raise Refused("a store request that does not hold")
        return request


class Receipt(NamedTuple):
    chunk: bytes
    node: bytes
    agreement: bytes
    fetching: bytes
    owning: bytes
    mailbox: bytes
    size: int
    slot: int
    lease: int
    label: bytes

    def bytes(self):
        return (self.chunk + self.node + self.agreement + self.fetching + self.owning + self.mailbox +
                u32(self.size) + u8(self.slot) + i64(self.lease) + short(self.label))

    def signed(self, signer):
        return self.bytes() + signer.sign(text("quloud/v1/store_ack") + self.bytes())

    @classmethod
    def read(cls, r):
        """None if it does not count."""
        receipt = cls(r.b32(), r.b32(), r.b32(), r.b32(), r.b32(), r.b32(), r.u32(), r.u8(), r.i64(), r.short())
        valid = signed(receipt.node, text("quloud/v1/store_ack") + receipt.bytes(), r.take(64))
        return receipt if valid and valid_label(receipt.label) else None


def valid_label(label):
    try:
        return len(label) <= 64 and all(ord(sign) >= 32 and ord(sign) != 127 for sign in label.decode())
    except UnicodeDecodeError:
        return False


def envelope(receipts, signer, mailbox):
    plain = prefix(STORE_ACKS) + u16(len(receipts)) + b"".join(receipt.signed(signer) for receipt in receipts)
    return box_seal(plain, mailbox)


def open_envelope(sealed, mailbox):
    reader = Reader(box_open(sealed, mailbox.id, mailbox.secret), STORE_ACKS)
    receipts = [Receipt.read(reader) for _ in range(reader.u16())]
    reader.end()
    return [receipt for receipt in receipts if receipt]


# Proof of storage (section 14)

def audit_key(shared, owning, agreement_key, chunk):
    """K. `shared` is o·A at the owner and a·O at the node."""
    return b2(32, text("quloud/v1/audit") + shared + owning + agreement_key + chunk)


def possession(seed, chunk, sealed):
    return hmac(seed, b"quloud/v1/possession" + chunk + u64(len(sealed)) + sealed)


def storage_proof(key, chunk, node, seed, expires, digest):
    return hmac(key, b"quloud/v1/proof" + chunk + node + seed + i64(expires) + digest)


def challenge_tag(key, chunk, request_hash):
    return hmac(key, b"quloud/v1/prove-request" + chunk + request_hash)[:16]


def challenge(context, seed, keys):
    """`keys`: pairs of a chunk id and its K."""
    fields = prefix(PROVE) + context.bytes() + seed + u16(len(keys)) + b"".join(chunk for chunk, _ in keys)
    return fields + b"".join(challenge_tag(key, chunk, sha256(fields)) for chunk, key in keys)


class Challenge:
    def __init__(self, message):
        self.wants_sums = message[:4] == prefix(ASK_SUMS)
        reader = Reader(message, ASK_SUMS if self.wants_sums else PROVE)
        self.context, self.seed, self.chunks = Context.read(reader), reader.b32(), read_chunks(reader)
        self.hash = sha256(reader.so_far())
        self.tags = [reader.take(16) for _ in self.chunks]
        reader.end()

    def asked_with(self, index, key):
        return same(self.tags[index], challenge_tag(key, self.chunks[index], self.hash))
