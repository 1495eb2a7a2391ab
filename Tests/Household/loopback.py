"""Sockets on a machine's loopback, for the story's own clients and servers."""

import ctypes
import socket
from concurrent.futures import ThreadPoolExecutor

from story import PATIENCE

CLONE_NEWNET = 0x40000000


def socket_on(machine):
    """A TCP socket. It stays in the network namespace where it was made, so only a short-lived thread goes there."""
    def make():
        with open(f"/proc/{machine.namespaces.process.pid}/ns/net") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter the network of {machine.name}")
        return socket.socket()

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(make).result()


def connect(machine, port):
    client = socket_on(machine)
    client.settimeout(PATIENCE)
    client.connect(("127.0.0.1", port))
    return client


def listen(machine):
    """On a free port."""
    server = socket_on(machine)
    server.bind(("127.0.0.1", 0))
    server.listen()
    return server
