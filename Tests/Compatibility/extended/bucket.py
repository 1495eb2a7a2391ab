"""The holder `cloud` keeps its blobs in a bucket, which has the only copy of anna's backup."""

import os
import shutil
import sys
from pathlib import Path

from fabric import noise, write
from stored import history
from story import note_history, snapshot

from .network import do
from .servers import serving

sys.path.append(str(Path(__file__).resolve().parents[2] / "Buckets"))
import faulty_server as s3

PORT = 24250
# What the manual says to keep of a bucket node.
ARCHIVE = "node.key", "login.nk", "authority.pem", "friends"


def serve(net):
    """The server keeps the objects in memory, and the fixture keeps them in the folder `s3`."""
    folder = Path(net.root, "s3")
    s3.objects.clear()
    s3.objects.update(
        {f"/{path.relative_to(folder)}": path.read_bytes() for path in folder.rglob("*") if path.is_file()}
    )
    write(f"{net.root}/credentials", f"aws_access_key_id = {s3.KEY_ID}\naws_secret_access_key = {s3.SECRET}\n", 0o600)
    net.enter_context(serving(s3.Server(("127.0.0.1", PORT), s3.Handler)))


def save(net):
    for key, content in s3.objects.items():
        write(f"{net.root}/s3{key}", content)


def configure(net):
    for key, value in {
        "s3_endpoint": f"http://127.0.0.1:{PORT}",
        "s3_region": "fixture",
        "s3_credentials_file": f"{net.root}/credentials",
        "s3_read_limit": "100 GiB",
        "store": "s3://backups/quloud",
        "capacity": "10 GiB",
    }.items():
        net["cloud"].set("holder", key, value)


def store(net):
    net["ben"].one("grant", "anna", "0")
    top = os.path.dirname(net.file("anna/diary.bin", noise("diary", 30_000)))
    net.expected["bucket"] = note_history(net["anna"], [snapshot(net["anna"], top)])
    net["anna"].one("audit")
    do(net["cloud"], "scrub", "scrub of a bucket")
    do(net["cloud"], "status", "status of a bucket node", ok=(0, 3))


def check(net):
    history(net["anna"], net.expected["bucket"])


def lose_machine(net):
    data = Path(net["cloud"].data)
    kept = {name: (data / name).read_bytes() for name in ARCHIVE}
    shutil.rmtree(data)
    data.mkdir(0o700)
    for name, content in kept.items():
        write(f"{data}/{name}", content, 0o600)
