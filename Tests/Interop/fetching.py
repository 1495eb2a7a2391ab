"""Finding an owner's chunks and getting them back (section 11)."""

from collections import OrderedDict

import wire
from keys import Mailbox
from nats import Broken
from sealing import open_chunk
from sodium import Refused, tree_hash, times


class Fetcher:
    def __init__(self, fabric, owner):
        self.fabric, self.owner = fabric, owner
        self.epochs = {owner.own_epoch.id: owner.own_epoch}
        self.places, self.recent = {}, OrderedDict()
        self.pieces = {}        # of the chunks that lie in pieces
        self.given = {}         # the right to fetch single chunks of others

    def _right(self, reference):
        if reference.chunk in self.given:
            return reference.chunk, self.given[reference.chunk]
        if reference.epoch not in self.epochs:
            raise Refused("a chunk of an epoch whose keys are not in the ring")
        return reference.chunk, self.epochs[reference.epoch].fetching(reference.chunk)

    def locate(self, references):
        """Learns who holds these chunks, until there is a place for each."""
        references = [part for reference in references for part in self._parts(reference)]
        rights = list({reference.chunk: self._right(reference) for reference in references}.values())
        for start in range(0, len(rights), 256):
            some, mailbox = dict(rights[start:start + 256]), Mailbox(self.owner)
            ours = {chunk: times(right) for chunk, right in some.items()}

            def write(context):
                return wire.ownership_request(wire.LOCATE, context, mailbox.id, list(some.items()))
            for receipts in self.fabric.ask_all("locate", write, lambda _, answer: wire.open_envelope(answer, mailbox)):
                for receipt in receipts:
                    # Anybody may keep the same chunk under keys of their own: such a receipt says nothing to us.
                    if receipt.mailbox == mailbox.id and receipt.fetching == ours.get(receipt.chunk):
                        self.places.setdefault(receipt.chunk, set()).add(receipt.node)
                if ours.keys() <= self.places.keys():
                    break

    def _parts(self, reference):
        """What nodes have of it: all, or pieces."""
        pieces = self.pieces.get(reference.chunk)
        return [reference._replace(chunk=piece) for piece in pieces.ids] if pieces else [reference]

    def _sealed(self, reference):
        """The sealed chunk, from whichever nodes have it."""
        pieces = self.pieces.get(reference.chunk)
        if not pieces:
            return self._copy(reference)
        found = {}
        for number, part in enumerate(self._parts(reference)):
            if len(found) < pieces.needed and (copy := self._copy(part)):
                found[number] = copy
        return pieces.join(reference.key, found)

    def _copy(self, reference):
        if reference.chunk not in self.places:
            self.locate([reference])
        for node in self.places.get(reference.chunk, ()):
            try:
                return self.retrieve(reference, node)
            except (Refused, Broken):
                continue
        return None

    def retrieve(self, reference, node):
        """The sealed chunk, from one node."""
        def write(context):
            return wire.ownership_request(wire.RETRIEVE, context, b"", [self._right(reference)])

        def read(request, answer):
            if tree_hash(answer) != reference.chunk:
                wire.read_answer(answer, wire.OUTCOME, request, node)
            return answer
        answer = self.fabric.ask(node, "retrieve", write, read)
        if tree_hash(answer) != reference.chunk:
            raise Refused(f"the node has no such chunk for us (code {answer[46]})")
        return answer

    def read(self, reference):
        """The plaintext, from whichever node has it."""
        if reference.chunk in self.recent:
            return self.recent[reference.chunk]
        sealed = self._sealed(reference)
        if not sealed:
            raise Refused(f"nobody gives back the chunk {reference.chunk.hex()}")
        plaintext = self.recent[reference.chunk] = open_chunk(reference, sealed)       # bundles serve many files
        if len(self.recent) > 16:
            self.recent.popitem(last=False)
        return plaintext
