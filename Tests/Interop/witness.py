"""Witnesses of custody logs: section 17, C2SP tlog-checkpoint and tlog-cosignature, RFC 9162."""

import base64
import json
import os
from pathlib import Path
from typing import NamedTuple

from shelf import write_durably
from sodium import Refused, Signer, sha256, signed
from wire import ASK_WITNESS, Context, Reader, long, now, prefix, short, u8, u64


def log_name(owner):
    return f"quloud/{owner.hex()}"


def key_id(name, kind, public):
    return sha256(f"{name}\n".encode() + u8(kind) + public)[:4]


def line(name, kind, public, signature):
    return f"— {name} {base64.b64encode(key_id(name, kind, public) + signature).decode()}\n".encode()


class Checkpoint(NamedTuple):
    text: bytes
    size: int
    root: bytes
    signature: bytes    # the line of the log's owner

    @classmethod
    def read(cls, note, owner):
        """What this owner signed."""
        try:
            text, lines = note.decode().rsplit("\n\n", 1)
            origin, size, root = text.split("\n")
            root = base64.b64decode(root, validate=True)
            [own] = [one for one in lines.splitlines() if one.startswith(f"— {origin} ")]
            own, text = f"{own}\n".encode(), f"{text}\n".encode()
            signature = base64.b64decode(own.split()[2], validate=True)[4:]
        except (ValueError, IndexError):
            raise Refused("no checkpoint") from None
        if (origin != log_name(owner) or size != str(int(size)) or len(root) != 32 or
                own != line(origin, 1, owner, signature) or not signed(owner, text, signature)):
            raise Refused("not this owner's checkpoint")
        return cls(text, int(size), root, own)

    @property
    def note(self):
        return self.text + b"\n" + self.signature


def extends(old, new, proof):
    """RFC 9162, section 2.1.4.2."""
    node = lambda left, right: sha256(b"\1" + left + right)
    at, last = old.size - 1, new.size - 1
    while at & 1:
        at, last = at >> 1, last >> 1
    path = [old.root, *proof] if old.size & old.size - 1 == 0 else list(proof)
    if not path:
        return False
    before = after = path.pop(0)
    for other in path:
        if last == 0:
            return False
        if at & 1 or at == last:
            before, after = node(other, before), node(other, after)
            while at and not at & 1:
                at, last = at >> 1, last >> 1
        else:
            after = node(after, other)
        at, last = at >> 1, last >> 1
    return last == 0 and (before, after) == (old.root, new.root)


ASKING = short(b"quloud/v1/witness_request")


def ask(context, head, note, size, proof):
    message = prefix(ASK_WITNESS) + context.bytes() + head.public + long(note) + u64(size) + u8(len(proof)) + b"".join(proof)
    return message + head.sign(ASKING + message)


class Asked(NamedTuple):
    context: Context
    owner: bytes
    note: bytes
    size: int
    proof: list

    @classmethod
    def read(cls, message):
        reader = Reader(message, ASK_WITNESS)
        asked = cls(Context.read(reader), reader.b32(), reader.long(), reader.u64(),
                    [reader.b32() for _ in range(reader.u8())])
        if not signed(asked.owner, ASKING + message[:-64], reader.take(64)):
            raise Refused("not this owner's question")
        reader.end()
        return asked


def cosigned(checkpoint, node, signer, seconds):
    """The note with the witness's signature."""
    signature = signer.sign(f"cosignature/v1\ntime {seconds}\n".encode() + checkpoint.text)
    return checkpoint.note + line(f"quloud/witness/{node.hex()}", 4, signer.public, u64(seconds) + signature)


class Witness:
    """What it saw, and the seed of its key beside it: who loses the one loses the other."""

    def __init__(self, folder):
        self.path = Path(folder) / "witnessed"
        self.state = json.loads(self.path.read_text()) if self.path.exists() else {"seed": os.urandom(32).hex(), "logs": {}}

    def answer(self, node, asked):
        """Key, newest checkpoint, and the last one that was refused."""
        new = Checkpoint.read(asked.note, asked.owner)
        latest, refused = map(bytes.fromhex, self.state["logs"].get(asked.owner.hex(), ("", "")))
        old = Checkpoint.read(latest, asked.owner) if latest else None
        if old is None or asked.size == old.size < new.size and extends(old, new, asked.proof):
            latest, refused = new.note, b"" if refused == new.note else refused
        elif new != old:
            refused = new.note
        self.state["logs"][asked.owner.hex()] = latest.hex(), refused.hex()
        write_durably(self.path, json.dumps(self.state).encode())
        signer = Signer(bytes.fromhex(self.state["seed"]))
        return signer.public, cosigned(Checkpoint.read(latest, asked.owner), node, signer, now() // 1000), refused
