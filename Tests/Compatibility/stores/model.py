"""`model fetch`, from a stand-in for a model hub."""

import hashlib
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from extended.network import do
from extended.servers import serving
from fabric import Node, digest, same, scratch

PORT, MODEL = 24296, b"GGUF" + bytes(1000)
SHA256 = hashlib.sha256(MODEL).hexdigest()


class Hub(BaseHTTPRequestHandler):
    def do_HEAD(self):
        self.send_response(200)
        for name, value in ("Content-Length", len(MODEL)), ("X-Linked-Size", len(MODEL)), ("X-Linked-ETag", SHA256):
            self.send_header(name, str(value))
        self.end_headers()

    def do_GET(self):
        self.do_HEAD()
        self.wfile.write(MODEL)

    def log_message(self, *_):
        pass


def tour(net):
    anybody = Node(scratch(), "anybody", net.program)
    anybody.extra = {"HF_ENDPOINT": f"http://127.0.0.1:{PORT}"}
    with serving(ThreadingHTTPServer(("127.0.0.1", PORT), Hub)):
        fetched = do(anybody, f"model fetch ada/models/small.gguf --to {anybody.folder}")
    same("the model", digest(fetched["path"]), SHA256)
