"""Checks the test vectors of section 21, as far as they concern what is here."""

import hashlib
from pathlib import Path

import keyparts
import sharing
import trustees
import wire
from custody import CustodyLog
from keys import Mailbox, Node, Owner
from pieces import Pieces
from sealing import Reference, cut, gear_table, open_chunk, padded, seal_chunk
from snapshots import (Head, SnapshotList, read_head_content, read_records, read_root, write_head_content,
                       write_plain_list, write_root)
from sodium import Signer, derive, tree_hash, hmac, mask, scalar_bytes, sha256, times, unseal_with_nonce
from sums import Sums, numbers, split
from wire import Context, Receipt, Standing, StoreRequest, i64, long, u8, u16, u32
from witness import Asked, Checkpoint, ask, cosigned, extends

FOLDER = Path(__file__).parents[1] / "QuloudCoreTests/Vectors"
ISSUED, RANDOM = 1_800_000_000_000, b"\x5a" * 32
LEASE = Standing(ISSUED + 86_400_000, 0)

owner, node = Owner(bytes(range(32))), Node(bytes(range(32, 64)))
keys = owner.own_epoch


class Checks:
    """Compares what is computed with the lines of one file."""

    def __init__(self, name):
        lines = (FOLDER / name).read_text().splitlines()
        self.name, self.count = name, 0
        self.values = dict(line.split(" = ", 1) for line in lines if " = " in line and not line.startswith("#"))

    def __getitem__(self, name):
        return bytes.fromhex(self.values[name])

    def equal(self, name, value):
        if (value.hex() if isinstance(value, bytes) else str(value)) != self.values[name]:
            raise SystemExit(f"{self.name}: {name} is not what this program makes")
        self.count += 1

    def true(self, what, holds):
        if not holds:
            raise SystemExit(f"{self.name}: {what}")
        self.count += 1


def owner_keys(v):
    v.equal("head_key", owner.head.public)
    v.equal("fingerprint_key", keys.fingerprint)
    v.equal("chunking_key", keys.chunking)
    for number in 0, 1, 72623859790382856:
        v.equal(f"mailbox_{number}", Mailbox(owner, number).id)
    v.equal("fingerprint", hmac(keys.fingerprint, tree_hash(v["plaintext"])))
    for name, scalar in ("retrieval", keys.fetching(v["chunk"])), ("ownership", keys.owning(v["chunk"])):
        v.equal(name + "_scalar", scalar_bytes(scalar))
        v.equal(name + "_point", times(scalar))


def node_keys(v):
    v.equal("node_id", node.id)
    v.equal("agreement_key", node.agreement_key)


def cutting(v):
    gear = gear_table(keys.chunking)
    for name in v.values:
        if name.startswith("gear_"):
            v.equal(name, gear[int(name[5:])].to_bytes(8, "big"))
        elif name.startswith("padded_"):
            v.equal(name, padded(int(name[7:])))
    pattern = bytes(hashlib.sha256(k.to_bytes(8, "big")).digest()[0] for k in range(65536))
    data = b"".join(bytes((byte + block) % 256 for byte in pattern) for block in range(64))
    v.equal("lengths", " ".join(str(len(piece)) for piece in cut(data, gear)))


def sealed_chunks(v):
    for name in "empty", "one", "text", "longer":
        reference, sealed = seal_chunk(keys, v[name + "_plaintext"], level=0)
        v.equal(name + "_content_key", reference.key)
        v.equal(name + "_sealed", sealed)
        v.equal(name + "_id", reference.chunk)


def pieces(v):
    """Each piece hides what it should, and any two bring the chunk back."""
    found = Pieces.read(wire.Reader(v["list"][5:]))
    made = [v[f"piece_{number}"] for number in range(3)]
    v.true("ids", found.ids == tuple(map(tree_hash, made)) and found.chunk == tree_hash(v["sealed"]))
    for number, part in enumerate(found.parts(v["sealed"])):
        hidden = mask(found.key(v["content_key"], number), part)
        v.equal(f"piece_{number}", hidden + keys.proofs.tags(hidden, found.key(v["content_key"], number)))
        others = {other: piece for other, piece in enumerate(made) if other != number}
        v.true("the chunk is another one", found.join(v["content_key"], others) == v["sealed"])


def sums(v):
    """Works them out as a holder does, and checks them as an owner without the data does."""
    made, chunks = Sums(v["seed"], node.id), []
    for size in 20000, 3000:
        reference, sealed = seal_chunk(keys, bytes(place % 251 for place in range(size)), level=0)
        body, tags = split(sealed)
        v.equal(f"chunk_{size}", reference.chunk)
        v.equal(f"tags_{size}", sealed[len(body):])
        v.equal(f"weights_{size}", " ".join(map(str, numbers(len(tags), v["seed"], node.id + reference.chunk))))
        made.add(reference.chunk, sealed)
        chunks.append((reference.chunk, reference.key, len(sealed)))
    proof = made.bytes()
    v.equal("first_sum", int.from_bytes(proof[:8], "big"))
    v.equal("total", int.from_bytes(proof[-8:], "big"))
    v.true("another response", v["stock_response"][:-64].endswith(node.id + i64(ISSUED) + u8(2) + proof))
    v.true("right sums are refused", keys.proofs.accept(proof, chunks, v["seed"], node.id))
    v.true("sums count for other chunks", not keys.proofs.accept(proof, chunks[:1], v["seed"], node.id))
    v.true("sums count for another node", not keys.proofs.accept(proof, chunks, v["seed"], bytes(32)))


def opening(v):
    reference = Reference(v["chunk_id"], keys.id, v["chunk_content_key"], len(v["chunk_plaintext"]), len(v["chunk_sealed"]))
    v.equal("chunk_plaintext", open_chunk(reference, v["chunk_sealed"]))
    receipts = wire.open_envelope(v["receipts"], Mailbox(owner, 9))
    v.true("no receipts", receipts and all(receipt.node == node.id for receipt in receipts))
    v.true("head", unseal_with_nonce(owner.head_sealing, v["head_sealed"], owner.head.public))


def storage_proof(v):
    chunk, seed, owning = v["chunk"], v["seed"], keys.owning(v["chunk"])
    v.equal("ownership_point", times(owning))
    v.true("both sides come to one secret", times(owning, node.agreement_key) == times(node.agreement, times(owning)))
    key, digest = audit_key(chunk), wire.possession(seed, chunk, v["sealed"])
    v.equal("K", key)
    v.equal("D", digest)
    v.equal("proof", wire.storage_proof(key, chunk, node.id, seed, int(v.values["expires"]), digest))
    v.equal("tag", wire.challenge_tag(key, chunk, b"\1" * 32))


def audit_key(chunk):
    owning = keys.owning(chunk)
    return wire.audit_key(times(owning, node.agreement_key), times(owning), node.agreement_key, chunk)


def numbered(number):
    return number.to_bytes(32, "big")


def messages(v):
    chunks = v["chunk"], v["other_chunk"]
    direct = Context(node.id, "_INBOX.fixed.1", b"\7" * 16, ISSUED, ISSUED + 300_000)
    requests(v, chunks, direct, direct._replace(node=wire.ANYBODY))
    placing(v, chunks[0])
    answers(v)


def requests(v, chunks, direct, broadcast):
    to_fetch = [(chunk, keys.fetching(chunk)) for chunk in chunks]
    to_own = [(chunk, keys.owning(chunk)) for chunk in chunks]

    def ownership(name, kind, claims, context=direct, terms=b""):
        v.equal(name, wire.ownership_request(kind, context, terms, claims, RANDOM))
    ownership("retrieveRequest", wire.RETRIEVE, to_fetch)
    ownership("locateRequest", wire.LOCATE, to_fetch, broadcast, numbered(8))
    ownership("releaseRequest", wire.RELEASE, to_own)
    ownership("renewRequest", wire.RENEW, to_own, terms=u32(5000) + u32(4000))
    ownership("storeCommit", wire.STORE_COMMIT, to_own, terms=numbered(9) + u8(2) + numbered(1) + numbered(2))
    v.equal("announceRequest", wire.open_request(wire.ANNOUNCE_REQUEST, broadcast))
    v.equal("proof_of_storage_request",
            wire.challenge(direct, b"\x09" * 32, [(chunk, audit_key(chunk)) for chunk in chunks]))


def placing(v, chunk):
    fetching, owning = times(keys.fetching(chunk)), times(keys.owning(chunk))
    store = StoreRequest(chunk, wire.ANYBODY, 4096, 1, 86_400, 43_200, fetching, owning, Mailbox(owner, 9).id,
                         b"\3" * 16, (numbered(5),), ISSUED, ISSUED + 900_000)
    v.equal("store_request", store.bytes(keys.owning(chunk), RANDOM))
    v.true("a store request is read as it was written", StoreRequest.read(v["store_request"]) == store)
    to_one_node = store._replace(node=node.id, excluded=())
    v.equal("store_request_to_one_node", to_one_node.bytes(keys.owning(chunk), RANDOM))
    receipt = Receipt(chunk, node.id, node.agreement_key, fetching, owning, store.mailbox, 4096, 1, LEASE.lease,
                      b"rack 1")
    v.equal("receipt_signature", receipt.signed(node.identity)[-64:])


def answers(v):
    def answer(name, kind, *fields):
        v.equal(name, wire.write_answer(node, kind, b"\1", *fields))
    clock, proof, lease = i64(ISSUED), u8(0) + b"\xc3" * 32, LEASE.bytes()
    trash = Standing(ISSUED, ISSUED + 7 * 86_400_000).bytes()
    answer("proof_of_storage_response", wire.PROOFS, clock, u16(5), proof, lease, bytes([1, 2, 3]), proof, trash)
    answer("standing_response", wire.STANDING, clock, u16(4), u8(0), lease, bytes([1, 2, 0]), trash)
    answer("outcome", wire.OUTCOME, clock, u16(4), bytes(range(4)))
    answer("headHeld", wire.HEAD_HELD, clock, long(v["catalog_head"]), u8(0))
    answer("presence", wire.PRESENCE, v["presence"][36:68], u8(1), clock)
    witnesses(v)
    v.true("the head is not the owner's", Head.read(v["catalog_head"]).key == owner.head.public)


def witnesses(v):
    """A checkpoint over five entries, which extends one over three."""
    logs = [CustodyLog(), CustodyLog()]
    for entry in range(5):
        for log in logs[entry >= 3:]:
            log.append(bytes([entry]), None)
    asked = Asked.read(v["witness_request"])
    new = Checkpoint.read(asked.note, owner.head.public)
    v.true("the checkpoint has another root", (new.size, new.root) == (5, logs[1].root))
    v.true("the proof does not hold", extends(new._replace(size=3, root=logs[0].root), new, asked.proof))
    v.true("another proof holds", not extends(new._replace(size=4, root=logs[0].root), new, asked.proof))
    v.equal("witness_request", ask(asked.context, owner.head, new.note, 3, asked.proof))
    signer = Signer(derive(derive(bytes(range(32, 64)), "witnessing"), "witness-name", sha256(b"\3")))
    latest = cosigned(new, node.id, signer, ISSUED // 1000)
    v.equal("witness_response",
            wire.write_answer(node, wire.WITNESSED, b"\1", i64(ISSUED), signer.public, long(latest), long(new.note)))


def manifests(v):
    """Each is read, and written again."""
    for name in v.values:
        if name.startswith("record_"):
            v.equal(name, b"".join(record.bytes() for record in read_records(v[name])))
    v.equal("root", write_root(*read_root(v["root"])))
    v.equal("head_content", write_head_content(*read_head_content(v["head_content"])))
    found = SnapshotList(v["snapshot_list"])
    v.equal("snapshot_list", write_plain_list(found.snapshots, found.marks, found.ring, found.custody))


def custody(v):
    log, number = CustodyLog(), 0
    while f"entry_{number}" in v.values:
        log.append(v[f"entry_{number}"], None)
        number += 1
    v.equal("root", log.root)
    v.equal("log", log.log())


def packs(v):
    requests = wire.read_instalment(v["instalment"])
    v.true("an instalment has two equal requests", len(requests) == 2 and requests[0] == requests[1])
    parts, _ = read_root(v["manifest_root"], lambda _: v["manifest_node"])
    v.true("the node has two parts", [len(part) for part in parts] == [1, 2])
    request = wire.OwnershipRequest(v["neighbour_request"], wire.NEIGHBOURS, wire.read_neighbours)
    v.true("two chunks are renewed", request.terms == ((5000, 4000), [numbered(1), numbered(2)]))
    v.true("with the proof of the first", request.holds(0, times(keys.owning(numbered(1)))))
    # Each recipe takes 60 bytes: a flag, the group, three counts, the key and one tag.
    recipes = [v["page_with_recipes"][-60 * (3 - number):][:60] for number in range(3)]
    for number, part in enumerate((bytes(range(50)), bytes(range(50, 100)))):
        v.true("a recipe has its counts", recipes[number][17:20] == bytes([2, 3, number]))
        v.equal(f"piece_{number}", mask(recipes[number][20:52], part) + recipes[number][52:])


FILES = {"packs": packs,
         "owner-keys": owner_keys, "node-keys": node_keys, "cutting": cutting, "sealed-chunks": sealed_chunks, "pieces": pieces,
         "opening": opening, "storage-proof": storage_proof, "messages": messages, "manifests": manifests,
         "key-parts": keyparts.check, "custody": custody,
         "sharing": sharing.check, "trustees": trustees.check, "sums": sums}


def check():
    for name, checks in FILES.items():
        vectors = Checks(name + ".txt")
        checks(vectors)
        print(f"ok: {vectors.name}, {vectors.count} vectors")
