"""What a holder answers to owners (sections 11 to 14 and 17). Left out is what protects it from floods (section 19)."""

import os
import time

import wire
from heads import Heads
from shelf import DAY
from snapshots import Head
from sodium import Refused, signed, times
from sums import Sums
from wire import Challenge, Context, OwnershipRequest, Reader, Receipt, i64, long, now, short, text, u8, u16, u64
from witness import Asked, Witness

DONE, REFUSED, DAMAGED, GUARDED = range(4)            # answers of section 12
CODES = {"damaged": 2, "missing": 4}                  # of what was held once, in sections 9 and 14


class Answers:
    def __init__(self, fabric, shelf, label, capacity):
        self.fabric, self.node, self.shelf, self.heads = fabric, fabric.node, shelf, Heads(shelf)
        self.witnessed = Witness(shelf.folder)
        self.label, self.capacity, self.nonces = label.encode(), capacity, {}
        self.incarnation, self.since, self.began = os.urandom(32), 0, time.monotonic()
        self.by_name = {"retrieve": self.retrieve, "prove": self.prove, "renew": self.renew, "release": self.release,
                        "commit": self.commit, "keep": self.keep, "witness": self.witness, "presence": self.presence,
                        "locate": self.locate, "announce": self.announce, "head": self.keep, "hello": self.hello}

    def give(self, question):
        name = question.subject.split(".")[-1]
        # The server itself may publish anything in anybody's name, and says so in a header.
        if name not in self.by_name or {"Nats-Stream", "Nats-Subject", "Nats-Sequence"} & question.headers.keys():
            return
        try:
            message, _ = self.fabric.said(question.subject, question.data)
            with self.shelf.lock:
                answer = self.by_name[name](message, question)
            self.fabric.publish(question.reply, answer)
        except Refused as reason:
            print(f"no answer to {name}: {reason}", flush=True)

    def receipt(self, held, mailbox):
        return Receipt(held.chunk, self.node.id, self.node.agreement_key, held.fetching, held.owning, mailbox,
                       held.size, held.slot, 0 if held.deleted else held.lease, self.label)

    # Who asks, and when (section 9)

    def _check(self, context, question, clocks=True):
        broadcast = question.subject.startswith("quloud.v2.all.")
        if context.node != self.node.id and not (broadcast and context.node == wire.ANYBODY):
            raise Refused("meant for another node")
        if context.reply != question.reply or not question.reply.startswith("_INBOX."):
            raise Refused("meant for another answer")
        if clocks and not context.in_time():
            raise Refused("too late, or too early")

    def _claimed(self, request, question, right):
        """For each chunk the holding that its proof holds for, or none. `right` is the name of the point."""
        self._check(request.context, question)
        found = [next((held for held in self.shelf.of(chunk)
                       if request.holds(index, getattr(held, right)) and not held.is_over()), None)
                 for index, chunk in enumerate(request.chunks)]
        self._use_up(request.context, {held.name for held in found if held})
        return found

    def _use_up(self, context, names):
        """A nonce belongs to these holdings: whoever overhears it cannot use it up for others."""
        used = {(context.nonce, name) for name in names}
        self.nonces = {key: end for key, end in self.nonces.items() if end > now()}
        if used & self.nonces.keys():
            raise Refused("asked before")
        self.nonces |= dict.fromkeys(used, context.expires + 120_000)

    # Fetching and locating (section 11)

    def retrieve(self, message, question):
        [held] = self._claimed(OwnershipRequest(message, wire.RETRIEVE), question, "fetching")
        if held and (sealed := self.shelf.read(held)):
            return sealed
        code = CODES[held.broken] if held else 1
        return wire.write_answer(self.node, wire.OUTCOME, message, i64(now()), u16(1), u8(code))

    def locate(self, message, question):
        """An envelope without receipts is an answer, too: whoever asks need not wait for us any longer."""
        if message[3:4] == u8(wire.NEIGHBOURS):
            return self.neighbours(message, question)
        request = OwnershipRequest(message, wire.LOCATE, Reader.b32)
        found = [held for held in self._claimed(request, question, "fetching") if held and not held.broken]
        return wire.envelope([self.receipt(held, request.terms) for held in found], self.node.identity, request.terms)

    # Renewing, releasing, committing (section 12)

    def renew(self, message, question):
        if message[3:4] == u8(wire.NEIGHBOURS):
            return self.neighbours(message, question)
        request = OwnershipRequest(message, wire.RENEW, lambda reader: (reader.u32(), reader.u32()))

        def change(held):
            held.deleted = 0
            held.extend(*request.terms)
        return self._change(message, self._claimed(request, question, "owning"), change)

    def neighbours(self, message, question):
        """This holder has no pack files, so all chunks of a run count as one pack."""
        request = OwnershipRequest(message, wire.NEIGHBOURS, wire.read_neighbours)
        renewal, chunks = request.terms
        if not question.subject.endswith("renew" if renewal else "locate"):
            raise Refused("on another subject")
        runs = {held.mailbox for held in self._claimed(request, question, "owning") if held}
        found = [next((held for held in self.shelf.of(chunk) if held.mailbox in runs and not held.is_over()), None)
                 for chunk in chunks]

        def change(held):
            if renewal:
                held.deleted = 0
                held.extend(*renewal)
        return self._change(message, found, change)

    def release(self, message, question):
        at_once = message[3:4] == u8(wire.DISCARD)
        request = OwnershipRequest(message, wire.DISCARD if at_once else wire.RELEASE)

        def change(held):
            if at_once and held.bare:
                return self.shelf.discard(held, days=0)
            if held.guard > now():
                return held.guard
            return self.shelf.discard(held)
        return self._change(message, self._claimed(request, question, "owning"), change)

    def commit(self, message, question):
        request = OwnershipRequest(message, wire.STORE_COMMIT, lambda r: (r.b32(), [r.b32() for _ in range(r.u8())]))
        mailbox, winners = request.terms

        def change(held):
            if winners and self.node.id not in winners and held.mailbox == mailbox:
                if held.guard > now() and held.stored < now() - DAY:
                    return held.guard
                self.shelf.discard(held)
        return self._change(message, self._claimed(request, question, "owning"), change)

    def _change(self, message, found, change):
        """`change` says until when a holding is guarded, if that keeps it as it is."""
        answers = []
        for held in found:
            if not held or held.broken:
                answers.append(u8(DAMAGED if held else REFUSED))
            elif until := change(held):
                answers.append(u8(GUARDED) + i64(until))
            else:
                self.shelf.record(held)
                answers.append(u8(DONE) + held.standing().bytes())
        return wire.write_answer(self.node, wire.STANDING, message, i64(now()), u16(len(found)), *answers)

    # Announcing (section 13)

    def announce(self, message, question):
        self._check(Context.read(Reader(message, wire.ANNOUNCE_REQUEST)), question, clocks=False)
        free, uptime = self.capacity - self.shelf.used(), int(time.monotonic() - self.began)
        return wire.write_answer(self.node, wire.ANNOUNCE, message, i64(now()), self.node.agreement_key,
                                 text("interop"), short(self.label), i64(self.capacity), i64(free), u64(uptime), i64(0), i64(0))

    def presence(self, message, question):
        self._check(Context.read(Reader(message, wire.PRESENCE_REQUEST)), question, clocks=False)
        since = u8(self.since > 0) + i64(self.since)
        return wire.write_answer(self.node, wire.PRESENCE, message, self.incarnation, since)

    def hello(self, message, question):
        self._check(Context.read(Reader(message, wire.HELLO_REQUEST)), question, clocks=False)
        profile = text("interop") + u16(2) + u16(2) + u16(1) + u16(1) + long(b"packs")
        return wire.write_answer(self.node, wire.HELLO, message, profile)

    # Witnessing (section 17)

    def witness(self, message, question):
        asked = Asked.read(message)
        self._check(asked.context, question)
        self._use_up(asked.context, {asked.owner})
        key, latest, refused = self.witnessed.answer(self.node.id, asked)
        return wire.write_answer(self.node, wire.WITNESSED, message, i64(now()), key, long(latest), long(refused))

    # Proof of storage (section 14)

    def prove(self, message, question):
        challenge = Challenge(message)
        self._check(challenge.context, question)
        sums = Sums(challenge.seed, self.node.id) if challenge.wants_sums else None
        proofs = [self._proof(challenge, index, chunk, sums) for index, chunk in enumerate(challenge.chunks)]
        kind, end = (wire.SUMS, [sums.bytes()]) if sums else (wire.PROOFS, [])
        return wire.write_answer(self.node, kind, message, i64(now()), u16(len(proofs)), *proofs, *end)

    def _proof(self, challenge, index, chunk, sums):
        for held in self.shelf.of(chunk):
            shared = times(self.node.agreement, held.owning)
            key = wire.audit_key(shared, held.owning, self.node.agreement_key, chunk)
            if challenge.asked_with(index, key):
                sealed = self.shelf.read(held)
                if not sealed:
                    return u8(CODES[held.broken])
                if sums:
                    sums.add(chunk, sealed)
                    return u8(0) + held.standing().bytes()
                digest = wire.possession(challenge.seed, chunk, sealed)
                proof = wire.storage_proof(key, chunk, self.node.id, challenge.seed, challenge.context.expires, digest)
                return u8(0) + proof + held.standing().bytes()
        return u8(1)

    # Heads (section 17)

    def keep(self, message, question):
        """Both `head_put` and `head_get` are answered with the head that is kept then."""
        if message[:4] == wire.prefix(wire.HEAD_PUT):
            key, earlier = self._put(message, question), False
        else:
            reader = Reader(message, wire.HEAD_GET)
            self._check(Context.read(reader), question)
            body = Reader(reader.long())
            key, earlier = body.b32(), body.more()
        head, before = self.heads.get(key)
        before = before[:64] if earlier else []
        return wire.write_answer(self.node, wire.HEAD_HELD, message, i64(now()), long(head), u8(len(before)),
                                 *map(long, before))

    def _put(self, message, question):
        request = OwnershipRequest(message, wire.HEAD_PUT, lambda r: (r.long(), r.b32(), r.take(64)))
        data, replaced, signature = request.terms
        head = Head.read(data)
        if len(request.chunks) > 8 or \
                not signed(head.key, wire.head_put_signs(request.context, data, replaced, request.chunks), signature):
            raise Refused("a head that its owner did not put")
        speakers = [held.name for held in self._claimed(request, question, "owning") if held and not held.broken]
        if speakers:
            self.heads.put(head, data, replaced, speakers)
        return head.key
