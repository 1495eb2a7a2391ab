"""A client of the web UI's routes, which notes their answers for the interface record."""

import http.client
import json
import ssl

from fabric import Wrong, objects, read, until
from surface import facts, fields


class Browser:
    """Trusts only the certificate in the node's data directory."""

    def __init__(self, node, port):
        self.node, self.port, self.key = node, port, None

    def send(self, method, path, body=None):
        # Pinned instead of verified, because the node's clock may be years ahead of this one.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=120, context=context)
        try:
            connection.connect()
            if connection.sock.getpeercert(True) != ssl.PEM_cert_to_DER_cert(read(f"{self.node.data}/page.pem")):
                raise Wrong("the web UI does not show the certificate in page.pem")
            headers = {"Content-Type": "application/json"} | (
                {"Authorization": f"Bearer {self.key}"} if self.key else {}
            )
            content = {"POST": json.dumps, "PUT": bytes}[method](body) if method != "GET" else None
            connection.request(method, f"/api/v1/{path}", content, headers)
            answer = connection.getresponse()
            return answer.status, (objects(answer.read().decode().replace("\n", " ")) or [None])[0]
        finally:
            connection.close()

    def ask(self, method, path, /, shown=None, ok=(200, 202, 204), **body):
        return self.noted(f"{method} /api/v1/{shown or path}", ok, *self.send(method, path, body))

    def upload(self, path, content):
        return self.noted(f"PUT /api/v1/{path}", (201,), *self.send("PUT", path, content))

    @staticmethod
    def noted(what, ok, status, found):
        if status not in ok:
            raise Wrong(f"{what}: {status} {found}")
        facts.add(f"route {what}: {status}")
        fields("route", what, found)
        return found

    def await_answer(self, path, test):
        """Outlasts a reload, during which requests fail."""

        def attempt():
            try:
                status, found = self.send("GET", path)
            except (OSError, http.client.HTTPException):
                return None
            return status == 200 and test(found) and found

        return until(f"the awaited answer to GET {path}", attempt)

    def settings(self):
        return self.await_answer("settings", lambda found: not found["isApplying"])

    def change(self, path, **body):
        self.ask("POST", path, revision=self.settings()["revision"], **body)
        if problem := self.settings().get("problem"):
            raise Wrong(f"the node cannot apply {path}: {problem}")
