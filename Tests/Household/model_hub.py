"""`quloud model fetch` against a mock of Hugging Face, on a machine's loopback."""

import hashlib
from http.server import BaseHTTPRequestHandler

import model_server
from story import expect

MODEL = b"GGUF" + bytes(range(256)) * 1000
SHA256 = hashlib.sha256(MODEL).hexdigest()


class Handler(BaseHTTPRequestHandler):
    """The name of a file says what goes wrong with it."""

    def reply(self, status, headers, body=b""):
        self.send_response(status)
        for name, value in ({"Content-Length": len(body)} | headers).items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(body)

    def do_HEAD(self):
        folder, _, name = self.path.rpartition("/")
        if folder == "/ada/former/resolve/main":
            self.reply(307, {"Location": f"/ada/models/resolve/main/{name}"})
        elif folder != "/ada/models/resolve/main":
            self.reply(401, {})
        elif name == "README.md":
            self.reply(200, {"ETag": f'"{"a" * 40}"', "Content-Length": 9})
        else:
            self.reply(302, {"Location": f"http://{self.headers['Host']}/store/{name}", "ETag": f'"{"0" * 64}"',
                             "X-Linked-ETag": f'"{SHA256}"', "X-Linked-Size": len(MODEL)})

    def do_GET(self):
        if not self.path.startswith("/store/"):
            return self.do_HEAD()
        name = self.path.removeprefix("/store/")
        is_first = name not in dict(self.server.requests)
        start = int(self.headers.get("Range", "bytes=0-")[6:-1])
        self.server.requests.append((name, start))
        if name.startswith("cut") and is_first:
            return self.reply(200, {"Content-Length": len(MODEL)}, MODEL[:100_000])
        if start and name != "cut-without-ranges.gguf":
            return self.reply(206, {"Content-Range": f"bytes {start}-{len(MODEL) - 1}/{len(MODEL)}"}, MODEL[start:])
        return self.reply(200, {}, MODEL[::-1] if name == "changed.gguf" else MODEL)

    def log_message(self, *_):
        pass


def play(machine):
    with model_server.serving(machine, Handler) as (url, requests):
        def fetch(name, status=0):
            return machine.sudo(f"env HF_ENDPOINT={url} quloud model fetch {name} --to /srv/models", status)

        fetch("ada/former/good.gguf").says(SHA256)
        fetch("https://huggingface.co/ada/models/blob/main/good.gguf").says(SHA256)
        expect(len(requests) == 1, "a file that is there is not downloaded again")
        fetch("ada/models/changed.gguf", 1).says(f"deleted.*the hub states {SHA256}")
        fetch("ada/models/README.md", 1).says("no SHA-256")
        fetch("ada/private/good.gguf", 10).says("no public file")
        for name in "cut.gguf", "cut-without-ranges.gguf":
            fetch(f"ada/models/{name}", 1).says("continues where it stopped")
            fetch(f"ada/models/{name}")
        expect(("cut.gguf", 100_000) in requests, f"a download continues: {requests}")
        stored = {file.name: file.read_bytes() for file in machine.path("/srv/models").iterdir()}
        expect(stored == dict.fromkeys(["good.gguf", "cut.gguf", "cut-without-ranges.gguf"], MODEL),
               f"only checked files stay: {list(stored)}")
        machine.write("/srv/models/good.gguf", "my own")
        fetch("ada/models/good.gguf", 1).says("exists, and differs")
