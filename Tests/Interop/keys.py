"""The keys of section 3, and the recovery words."""

import hashlib
import os
import re
from functools import cached_property
from pathlib import Path

from sodium import Refused, Signer, box_keys, derive, reduce64, times
from sums import ProofKeys


class Node:
    def __init__(self, secret):
        self.identity = Signer(derive(secret, "identity"))
        self.login = Signer(derive(secret, "login"))
        self.id = self.identity.public
        self.token = self.id.hex()[:32]                       # section 8
        self.agreement = reduce64(derive(secret, "agreement", size=64))
        self.agreement_key = times(self.agreement)


class Epoch:
    """The keys that chunks are sealed with and claimed by."""

    def __init__(self, number, to_read, to_own, factors):
        self.id, self.to_own = number, to_own
        self.sealing = derive(to_read, "sealing")
        self.retrieval = derive(to_read, "retrieval")
        self.fingerprint = derive(to_read, "fingerprint")
        self.chunking = derive(to_read, "chunking")
        self.proofs = ProofKeys(derive(to_own, "proof-masks"), factors)

    def fetching(self, chunk):
        """r, the right to fetch."""
        return reduce64(derive(self.retrieval, "chunk-scalar", chunk, 64))

    def owning(self, chunk):
        """o, the right to challenge, renew and release."""
        return reduce64(derive(self.to_own, "chunk-scalar", chunk, 64))


class Mailbox:
    def __init__(self, owner, number=None):
        number = os.urandom(8) if number is None else number.to_bytes(8, "big")
        self.id, self.secret = box_keys(derive(owner.mailboxes, "mailbox-number", number))


class Owner:
    def __init__(self, root):
        self.root = root
        self.mailboxes = derive(root, "mailbox")
        self.head_sealing = derive(root, "head-sealing")
        self.ring_sealing = derive(root, "ring-sealing")
        self.head = Signer(derive(root, "head"))
        self.factors = derive(root, "proof-factors")
        # The epoch that belongs to no vault, and seals the lists of snapshots.
        self.own_epoch = Epoch(int.from_bytes(derive(root, "own-epoch")[:8], "big"),
                               derive(root, "own-vault"), derive(root, "ownership"), self.factors)


class Words:
    """BIP-39. The English list is a public table, of which the repository has one copy."""

    @cached_property
    def list(self):
        table = Path(__file__).parents[2] / "Sources/Libraries/Crypto/EnglishWords.swift"
        words = re.findall(r"\b[a-z]{3,8}\b", table.read_text().split('"""')[1])
        digest = hashlib.sha256("".join(word + "\n" for word in words).encode()).hexdigest()
        if digest != "2f5eed53a4727b4bf8880d8f3f199efc90e58503646d9ff8eff3a2ed3b24dbda":
            raise Refused("this is not the English list of BIP-39")
        return words

    def encode(self, root):
        """24 words of 32 bytes, 12 of 16."""
        checked = int.from_bytes(root + hashlib.sha256(root).digest()[:1], "big") >> 8 - len(root) // 4
        return [self.list[checked >> 11 * place & 2047] for place in reversed(range(len(root) * 3 // 4))]

    def decode(self, words, count=24):
        try:
            places = [self.list.index(word) for word in words]
        except ValueError:
            raise Refused("a recovery word is not in the list") from None
        number = sum(place << 11 * index for index, place in enumerate(reversed(places)))
        root = (number >> count // 3).to_bytes(count * 4 // 3, "big") if len(words) == count else b""
        if not root or self.encode(root) != words:
            raise Refused(f"these are not {count} words that belong together")
        return root


words = Words()
