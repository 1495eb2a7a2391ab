"""A WebDAV server for the store `box`. Its files are in the fixture's folder `dav`."""

import os
import socket
import subprocess
from contextlib import contextmanager

from fabric import until, write

PORT = 24252
PLACE = "rclone:box:solo"


def access(net):
    return f"--credentials {net.root}/rclone.conf"


def is_listening():
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", PORT)) == 0


@contextmanager
def serving(net):
    os.makedirs(f"{net.root}/dav", exist_ok=True)
    write(f"{net.root}/rclone.conf", f"[box]\ntype = webdav\nurl = http://127.0.0.1:{PORT}\n", 0o600)
    command = ["rclone", "serve", "webdav", f"{net.root}/dav", "--addr", f"127.0.0.1:{PORT}", "--config", "/dev/null"]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            until("the WebDAV server listens", is_listening)
            yield
        finally:
            server.kill()


def serve(net):
    net.enter_context(serving(net))
