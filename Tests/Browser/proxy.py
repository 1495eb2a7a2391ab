"""A reverse proxy that serves the web UI below a path, as the manual describes: it strips the path and keeps Host."""

import base64
import contextlib
import http.client
import http.server
import threading

PATH = "/apps/quloud/"


@contextlib.contextmanager
def reverse_proxy(port, login, refused):
    """Yields its own port. It asks for the Basic login "USER:PASSWORD", and adds each path that gets a 401 to refused."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def forward(self):
            if not self.path.startswith(PATH):
                return self.send_error(404)
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.headers["Authorization"] != "Basic " + base64.b64encode(login.encode()).decode():
                refused.append(self.path)
                self.send_response_only(401)
                self.send_header("WWW-Authenticate", 'Basic realm="home"')
                return self.end_headers()
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=150)) as node:
                node.request(self.command, "/" + self.path.removeprefix(PATH), body, dict(self.headers))
                answer = node.getresponse()
                if answer.status == 401:
                    refused.append(self.path)
                self.send_response_only(answer.status)
                for name, value in answer.getheaders():
                    if name.lower() not in ("connection", "transfer-encoding"):
                        self.send_header(name, value)
                self.end_headers()
                return self.wfile.write(answer.read())

        def do_GET(self):
            self.forward()

        def do_POST(self):
            self.forward()

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()
