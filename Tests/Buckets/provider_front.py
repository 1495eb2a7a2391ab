"""Stands before a real S3 server on a machine's loopback, and answers some requests as other providers do.

It is also a proxy, which leads every tunnel to one port on that loopback.
"""

import http.client
import re
import select
import threading
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import loopback


def refusal(status, code):
    return status, f"<Error><Code>{code}</Code></Error>"


class Front(ThreadingHTTPServer):
    def __init__(self, machine, port):
        super().__init__(("127.0.0.1", 0), Handler, bind_and_activate=False)
        self.socket.close()
        self.socket = loopback.listen(machine)
        self.machine, self.port, self.tunnel_port = machine, port, None
        self.endpoint = f"http://127.0.0.1:{self.socket.getsockname()[1]}"
        # A status and a body, by a pattern for "METHOD TARGET".
        self.answers, self.requests = {}, []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def count(self, pattern):
        return sum(bool(re.search(pattern, line)) for line in list(self.requests))


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def serve(self):
        body, line = self.rfile.read(int(self.headers.get("Content-Length", 0))), f"{self.command} {self.path}"
        self.server.requests.append(line)
        for pattern, (status, text) in self.server.answers.items():
            if re.search(pattern, line):
                return self.reply(status, [], text.encode())
        with closing(http.client.HTTPConnection("127.0.0.1")) as inner:
            inner.sock = loopback.connect(self.server.machine, self.server.port)
            inner.request(self.command, self.path, body, {name: self.headers[name] for name in self.headers if name != "Expect"})
            response = inner.getresponse()
            return self.reply(response.status, response.getheaders(), response.read())

    do_GET = do_PUT = do_DELETE = serve

    def reply(self, status, headers, body):
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() not in ("content-length", "transfer-encoding"):
                self.send_header(name, value)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def do_CONNECT(self):
        self.server.requests.append(f"CONNECT {self.path}")
        self.close_connection = True
        with loopback.connect(self.server.machine, self.server.tunnel_port) as inner:
            self.send_response_only(200)
            self.end_headers()
            other = {inner: self.connection, self.connection: inner}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(1 << 16):
                other[ready].sendall(data)
