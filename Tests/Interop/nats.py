"""A small client of NATS: one connection, one thread that reads, a queue for each subscription."""

import base64
import binascii
import itertools
import json
import os
import queue
import socket
import ssl
import threading
import time
from contextlib import contextmanager
from typing import NamedTuple



class Message(NamedTuple):
    subject: str
    reply: str
    headers: dict
    data: bytes

    def count(self):
        """How often a consumer delivered it: servers name their domain and account before that, or neither."""
        fields = self.reply.split(".")
        return int(fields[4 if len(fields) == 9 else 6])


class Broken(Exception):
    """The broker does not do what it was asked to."""


def nkey(public):
    """How NATS writes the public key of a login: a prefix for users, the key, and a checksum."""
    key = bytes([20 << 3]) + public
    return base64.b32encode(key + binascii.crc_hqx(key, 0).to_bytes(2, "little")).decode().rstrip("=")


class Connection:
    def __init__(self, address, context, inbox, login=None):
        """`login` signs the server's nonce."""
        host, _, port = address.removeprefix("tls://").removeprefix("nats://").rpartition(":")
        self.socket = socket.create_connection((host.strip("[]"), int(port)), timeout=10)
        # The server speaks first, in clear: TLS begins after its INFO.
        info = b""
        while not info.endswith(b"\r\n"):
            info += self.socket.recv(1) or self._ended()
        info = json.loads(info.split(b" ", 1)[1])
        # The certificate has this name whatever the broker's address is (section 20).
        self.socket = context.wrap_socket(self.socket, server_hostname="broker.quloud")
        self.socket.settimeout(None)
        options = {"verbose": False, "pedantic": False, "lang": "python", "version": "1", "protocol": 1,
                   "headers": True, "no_responders": True, "tls_required": True}
        if login:
            signature = base64.urlsafe_b64encode(login.sign(info["nonce"].encode())).decode().rstrip("=")
            options |= {"nkey": nkey(login.public), "sig": signature}

        self.inbox = f"{inbox}.{os.urandom(8).hex()}"
        self.subscriptions, self.numbers, self.error = {}, itertools.count(1), None
        self.writing, self.ready = threading.Lock(), threading.Event()
        self._write(b"CONNECT " + json.dumps(options).encode() + b"\r\nPING\r\n")
        threading.Thread(target=self._read, daemon=True).start()
        if not self.ready.wait(10) or self.error:
            raise Broken(f"the broker at {address} does not let us in: {self.error or 'it is silent'}")

    @staticmethod
    def _ended():
        raise ConnectionError("the connection ended")

    # Publishing and subscribing

    def _write(self, data):
        with self.writing:
            self.socket.sendall(data)

    def publish(self, subject, data=b"", reply=""):
        self._write(f"PUB {subject} {reply} {len(data)}\r\n".encode() + data + b"\r\n")

    def subscribe(self, subject, receive):
        """`receive` is called on the thread that reads: it must not wait."""
        number = next(self.numbers)
        self.subscriptions[number] = receive
        self._write(f"SUB {subject} {number}\r\n".encode())
        return number

    def unsubscribe(self, number):
        self._write(f"UNSUB {number}\r\n".encode())
        del self.subscriptions[number]

    def _read(self):
        reader = self.socket.makefile("rb")
        try:
            while line := reader.readline():
                verb, _, rest = line.decode().strip().partition(" ")
                if verb in ("MSG", "HMSG"):
                    self._deliver(reader, rest.split(), with_headers=verb == "HMSG")
                elif verb == "PING":
                    self._write(b"PONG\r\n")
                elif verb == "PONG":
                    self.ready.set()
                elif verb == "-ERR":
                    self.error = rest
        except (OSError, ValueError) as error:
            self.error = self.error or error
        self.error = self.error or "the connection ended"
        self.ready.set()

    def _deliver(self, reader, fields, with_headers):
        sizes = [int(fields.pop()) for _ in range(1 + with_headers)]
        data, headers = reader.read(sizes[0] + 2)[:-2], {}
        if with_headers:
            # "NATS/1.0 503" is the server's own word, anything below it is a header.
            lines = data[:sizes[1]].decode(errors="replace").split("\r\n")
            pairs = [line.partition(":") for line in lines[1:] if line]
            headers = {name: value.strip() for name, _, value in pairs}
            if status := lines[0].split()[1:2]:
                headers["status"] = status[0]
            data = data[sizes[1]:]
        receive = self.subscriptions.get(int(fields[1]), lambda late: None)
        receive(Message(fields[0], fields[2] if len(fields) > 2 else "", headers, data))

    # Questions

    @contextmanager
    def replies(self, kind=""):
        """A subject for answers, and a generator that yields those that come within some seconds."""
        subject, answers = f"{self.inbox}{kind}.{os.urandom(8).hex()}", queue.Queue()

        def within(seconds):
            end = time.monotonic() + seconds
            while (left := end - time.monotonic()) > 0:
                if self.error:
                    raise Broken(f"the broker says: {self.error}")
                try:
                    yield answers.get(timeout=min(left, 1))
                except queue.Empty:
                    pass

        subscription = self.subscribe(subject, answers.put)
        try:
            yield subject, within
        finally:
            self.unsubscribe(subscription)

    def request(self, subject, data=b"", seconds=5):
        with self.replies() as (reply, within):
            self.publish(subject, data, reply)
            for answer in within(seconds):
                return answer
        raise Broken(f"no answer to {subject}")

    # JetStream

    def _ask_store(self, subject, data):
        """What JetStream answers. While it takes up new logins, the server forgets for a moment that it has a store:
        then it says so, or nobody answers."""
        patience = time.monotonic() + 20
        while True:
            answer = self.request(subject, data)
            told = json.loads(answer.data) if answer.data else {"error": {"description": f"nobody answers: {answer.headers}"}}
            if "error" not in told:
                return told
            if told["error"].get("err_code", 10039) not in (10035, 10039) or time.monotonic() > patience:
                raise Broken(f"{subject}: {told['error'].get('description')}")
            time.sleep(0.2)

    def api(self, what, **body):
        return self._ask_store("$JS.API." + what, json.dumps(body).encode() if body else b"")

    def publish_durably(self, subject, data):
        """Returns when the stream has it."""
        self._ask_store(subject, data)

    def consumer(self, stream, name, filter, **settings):
        """Makes a consumer of section 8; the same settings again change nothing. One with others is used as it is."""
        config = {"durable_name": name, "filter_subject": filter, "deliver_policy": "all", "ack_policy": "explicit",
                  "replay_policy": "instant", "max_deliver": -1} | settings
        try:
            self.api(f"CONSUMER.CREATE.{stream}.{name}.{filter}", stream_name=stream, config=config)
        except Broken:
            self.api(f"CONSUMER.INFO.{stream}.{name}")

    def pull(self, stream, name, batch, seconds):
        """What a consumer has, and what comes within some seconds."""
        with self.replies(".m") as (reply, within):
            wish = {"batch": batch, "expires": int(seconds * 1e9)}
            self.publish(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{name}", json.dumps(wish).encode(), reply)
            for message in within(seconds + 2):
                if "status" in message.headers:
                    if message.headers["status"] == "100":    # still there
                        continue
                    return
                yield message
                batch -= 1
                if not batch:
                    return

    def settle(self, delivery):
        self.request(delivery.reply, b"+ACK")

    def hand_back(self, delivery, seconds):
        self.publish(delivery.reply, b'-NAK {"delay": %d}' % (seconds * 10**9))

    def close(self):
        self.socket.close()


def trusting(certificate):
    """TLS that trusts only what this authority signed."""
    context = ssl.create_default_context(cadata=ssl.DER_cert_to_PEM_cert(certificate))
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT      # newer Pythons ask for key identifiers, which it lacks
    return context


def certificates_shown(connection):
    """What the server sent, in DER. Python has no public name for it before 3.13."""
    chain = connection.socket._sslobj.get_unverified_chain()
    return [ssl.PEM_cert_to_DER_cert(certificate.public_bytes()) for certificate in chain]
