"""A holder: takes sealed chunks of others and vouches for them (section 10); `answering.py` answers for them."""

import queue
import threading
import time

import wire
from answering import Answers
from fabric import token
from shelf import Holding, Shelf
from sodium import Refused, tree_hash
from wire import now

TICKETS, LANES = "QULOUD_TICKETS", [f"lane-{slot}" for slot in range(8)]
SECONDS = 10**9      # as JetStream counts


class Holder:
    def __init__(self, fabric, folder, capacity=1 << 30, label=""):
        self.fabric, self.node, self.me = fabric, fabric.node, fabric.node.token
        self.shelf, self.capacity = Shelf(folder), capacity
        self.answers, self.questions = Answers(fabric, self.shelf, label, capacity), queue.SimpleQueue()

    def serve(self):
        threading.Thread(target=self._answer, daemon=True).start()
        self.fabric.subscribe(f"quloud.v2.node.{self.me}.*.*", self.questions.put)
        self._be_alone()
        for broadcast in "locate", "announce", "head":      # a login may hear these, and not quloud.v2.all.>
            self.fabric.subscribe(f"quloud.v2.all.*.{broadcast}", self.questions.put)
        print(f"{self.me} holds", flush=True)
        self._work()

    def _answer(self):
        while True:
            self.answers.give(self.questions.get())

    def _be_alone(self):
        """Two processes with one key would disturb each other: the one that serves stays (section 13)."""
        ours = self.answers.incarnation

        def write(context):
            return wire.open_request(wire.PRESENCE_REQUEST, context, ours)

        def read(request, answer):
            reader = wire.read_answer(answer, wire.PRESENCE, request, self.node.id)
            return reader.b32(), reader.u8()
        subject = f"quloud.v2.node.{self.me}.{self.me}.presence"
        for incarnation, serves in self.fabric.answers(subject, self.node.id, write, read, seconds=1):
            if incarnation != ours and (serves or incarnation < ours):
                raise Refused("another process serves this node")
        self.answers.since = now()

    # Queues (sections 8 and 10)

    def _work(self):
        """Its own queue, and besides the lane where most is waiting."""
        own, settings = f"node-{self.me}", {"ack_wait": 20 * SECONDS, "max_ack_pending": 512, "max_waiting": 512}
        self.fabric.consumer(TICKETS, own, f"quloud.v2.store.node.{self.me}.*.*", **settings,
                             inactive_threshold=7 * 86_400 * SECONDS)
        for slot, lane in enumerate(LANES):
            self.fabric.consumer(TICKETS, lane, f"quloud.v2.store.any.{slot}.*.*", **settings)
        while True:
            for delivery in self.fabric.pull(TICKETS, own, batch=16, seconds=1):
                self._take(delivery)
            waiting = [self.fabric.api(f"CONSUMER.INFO.{TICKETS}.{lane}")["num_pending"] for lane in LANES]
            slot = max(range(8), key=lambda slot: (waiting[slot], self.node.id[slot]))
            for delivery in self.fabric.pull(TICKETS, LANES[slot], batch=4, seconds=0.2) if waiting[slot] else ():
                self._take(delivery, slot)
            with self.shelf.lock:
                self.shelf.sweep()

    def _take(self, delivery, lane=None):
        """A ticket from a lane, or from the own queue."""
        try:
            message, member = self.fabric.said(delivery.subject, delivery.data)
            stored = [self._store(request, token(member), lane) for request in wire.read_instalment(message)]
            done = all(stored)
        except Refused as reason:
            print(f"a ticket is worth nothing: {reason}", flush=True)
            done = True
        deliveries = delivery.count()
        if done or lane is None or deliveries >= 24:
            self.fabric.settle(delivery)
        else:    # left to others
            self.fabric.hand_back(delivery, seconds=deliveries)

    # Tickets (section 10)

    def _store(self, ticket, owner, lane):
        """Whether the ticket is done with; else it is left to others."""
        if ticket.issued >= now() + 120_000 or ticket.expires <= now() - 120_000:
            return True
        if ticket.node != (self.node.id if lane is None else wire.ANYBODY) or lane not in (None, ticket.slot):
            return True      # it names another queue
        if owner == self.me or self.node.id in ticket.excluded:
            return False
        with self.shelf.lock:
            held = self.shelf.holdings.get((ticket.chunk, ticket.owning))
            room = self.shelf.has_room(ticket, self.capacity)
        if held and not held.broken:
            self._vouch(held, ticket, owner)
            return lane is None or held.slot == ticket.slot
        if not room:
            return False
        sealed = self._fetch(f"quloud.v2.data.{owner}.{ticket.mailbox.hex()}.{ticket.chunk.hex()}")
        if len(sealed) == ticket.size and tree_hash(sealed) == ticket.chunk:
            held = Holding(ticket.chunk, ticket.fetching, ticket.owning, ticket.mailbox, ticket.size, ticket.slot,
                           ticket.group, stored=now(), bare=int(not ticket.guard))
            with self.shelf.lock:
                self.shelf.add(held, sealed)
            self._vouch(held, ticket, owner)
        return True

    def _fetch(self, subject):
        """Right after it was published the broker may not have it yet."""
        for _ in range(5):
            answer = self.fabric.request("$JS.API.DIRECT.GET.QULOUD_DATA." + subject)
            if "Nats-Subject" in answer.headers:
                return answer.data
            time.sleep(0.1)
        return b""

    def _vouch(self, held, ticket, owner):
        """What is promised is on the disk before the receipt leaves."""
        with self.shelf.lock:
            half_is_left = held.lease - now() >= 500 * ticket.lease
            held.extend(0 if half_is_left else ticket.lease, ticket.guard)
            held.mailbox, held.deleted = ticket.mailbox, 0
            self.shelf.record(held)
            receipt = self.answers.receipt(held, ticket.mailbox)
        self.fabric.publish_durably(f"quloud.v2.ack.{owner}.{ticket.mailbox.hex()}.{self.me}",
                                    wire.envelope([receipt], self.node.identity, ticket.mailbox))
