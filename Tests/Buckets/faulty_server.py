"""A small S3 server in memory, on loopback, that misbehaves on request. It checks every signature.

Prints its endpoint, and serves until standard input ends. Three objects control it:

    PUT faults      lines of "METHOD PART-OF-TARGET COUNT FAULT"; a fault is STATUS:CODE or a name from this file
    GET requests    a line "CLIENT-PORT METHOD TARGET" for each request since then
    PUT emptied     deletes all objects

Listings use every freedom that S3 has: pages of three keys, an empty page before each, and tokens that need escaping.
"""

import base64
import hashlib
import hmac
import re
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, quote
from xml.sax.saxutils import escape

sys.path.append(str(Path(__file__).resolve().parents[2] / "scripts/lib"))
from s3_servers import KEY_ID, SECRET

ETAG = {"ETag": '"1"'}
objects, faults, requests, lock, four_at_once = {}, [], [], threading.Lock(), threading.Barrier(4)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def reply(self, status, body=b"", headers=None):
        self.send_response(status)
        for name, value in ({"Content-Length": len(body)} | (headers or {})).items():
            if value is not None:
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def refuse(self, status, code, headers=None):
        self.reply(status, f"<Error><Code>{code}</Code><Message>{KEY_ID} {SECRET}</Message></Error>".encode(), headers)

    def is_signed(self, path, query, body):
        scope, names, signature = re.search(r"Credential=\w+/(.*), ?SignedHeaders=(.*), ?Signature=(.*)",
                                            self.headers["Authorization"]).groups()
        digest, signed = hashlib.sha256(body).hexdigest(), sorted(names.split(";"))
        if self.headers["x-amz-content-sha256"] == "UNSIGNED-PAYLOAD" and "content-md5" in signed and \
                base64.b64decode(self.headers["content-md5"]) == hashlib.md5(body).digest():
            digest = "UNSIGNED-PAYLOAD"
        canonical = "\n".join([
            self.command, path, "&".join(f"{name}={quote(value, safe='')}" for name, value in sorted(query.items())),
            *(f"{name}:{self.headers[name]}" for name in signed), "", ";".join(signed), digest])
        text = f"AWS4-HMAC-SHA256\n{self.headers['X-Amz-Date']}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}"
        key = f"AWS4{SECRET}".encode()
        for part in *scope.split("/"), text:
            key = hmac.digest(key, part.encode(), "sha256")
        return key.hex() == signature and self.headers.get_all("x-amz-content-sha256") == [digest] and \
            all(name.lower() in signed for name in self.headers if name.lower().startswith("x-amz-"))

    def next_fault(self):
        with lock:
            requests.append(f"{self.client_address[1]} {self.command} {self.path}")
            for fault in faults:
                if fault[0] == self.command and fault[1] in self.path and int(fault[2]) > 0:
                    fault[2] = int(fault[2]) - 1
                    return fault[3]
        return None

    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, _, text = self.path.partition("?")
        query = dict(parse_qsl(text))
        if not self.is_signed(path, query, body):
            self.refuse(403, "SignatureDoesNotMatch")
        elif path.endswith("/faults"):
            faults[:], requests[:] = [line.split() for line in body.decode().splitlines()], []
            self.reply(200, headers=ETAG)
        elif path.endswith("/emptied"):
            objects.clear()
            self.reply(200, headers=ETAG)
        elif path.endswith("/requests"):
            self.reply(200, "\n".join(requests).encode(), ETAG)
        elif (fault := self.next_fault()) == "signed" and self.headers["x-amz-content-sha256"] == "UNSIGNED-PAYLOAD":
            self.refuse(403, "AccessDenied")
        elif fault not in (None, "endless", "unordered", "tokenless", "signed"):
            self.misbehave(fault)
        elif query:
            self.list(path, query, fault)
        else:
            self.behave(path, body)

    do_GET = do_PUT = do_DELETE = serve

    def behave(self, path, body):
        if self.command == "DELETE":
            objects.pop(path, None)
            self.reply(204)
        elif source := self.headers["x-amz-copy-source"]:
            objects[path] = objects[source]
            self.reply(200, b' \n<?xml version="1.0"?><CopyObjectResult><ETag>1</ETag></CopyObjectResult>')
        elif self.command == "PUT":
            objects[path] = body
            self.reply(200, headers=ETAG)
        elif path in objects and self.headers["Range"]:
            self.send_part(objects[path], *map(int, self.headers["Range"].removeprefix("bytes=").split("-")))
        elif path in objects:
            self.reply(200, objects[path], ETAG)
        else:
            self.refuse(404, "NoSuchKey")

    def send_part(self, content, first, last, status=206):
        if part := content[first:last + 1]:
            self.reply(status, part, ETAG | {"Content-Range": f"bytes {first}-{first + len(part) - 1}/{len(content)}"})
        else:
            self.refuse(416, "InvalidRange")

    def list(self, bucket, query, fault):
        size, after = query.get("continuation-token", f"0+& ={query.get('start-after', '')}").split("+& =")
        keys = [path.removeprefix(f"{bucket}/") for path in sorted(objects)]
        keys = [key for key in keys if key.startswith(query.get("prefix", ""))]
        if fault == "unordered":
            # As rclone, which continues after the position of a key.
            keys.reverse()
            keys = keys[keys.index(after) + 1:] if after in keys else keys
        else:
            keys = [key for key in keys if key > after]
        page = [] if fault == "endless" else keys[:min(int(size), int(query["max-keys"]))]
        token = "" if fault == "tokenless" else escape(f"{3 - int(size)}+& ={page[-1] if page else after}")
        entries = "".join(f"<Contents><Key>{key}</Key></Contents>" for key in page)
        self.reply(200, f"<ListBucketResult><IsTruncated>{str(page != keys).lower()}</IsTruncated>{entries}"
                        f"<NextContinuationToken>{token}</NextContinuationToken></ListBucketResult>".encode())

    def misbehave(self, fault):
        self.close_connection = fault in ("drop", "cut", "unframed", "stall")
        match fault:
            case "drop":
                pass
            case "stall":
                self.rfile.read(1)
            case "cut" | "unframed":
                self.reply(200, b"half", ETAG | {"Content-Length": 8 if fault == "cut" else None})
            case "portal" | "proxy":
                self.reply(200 if fault == "portal" else 404, b"<html>Sign in</html>")
            case "range-as-200":
                first, last = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
                self.send_part(objects[self.path], first, last, status=200)
            case "unlisted":
                self.reply(200, b"<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
            case "broken-xml":
                self.reply(200, b"<ListBucketResult><IsTruncated>false</IsTruncated>")
            case "redirect":
                self.refuse(307, "TemporaryRedirect", {"Location": "/elsewhere"})
            case "wait":
                self.refuse(429, "TooManyRequests", {"Retry-After": 7})
            case "together":
                four_at_once.wait()
                self.reply(200, headers=ETAG)
            case _:
                status, code = fault.split(":")
                self.refuse(int(status), code)


class Server(ThreadingHTTPServer):
    request_queue_size = 64

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, client_address)


if __name__ == "__main__":
    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(f"http://127.0.0.1:{server.server_port}", flush=True)
    sys.stdin.read()
