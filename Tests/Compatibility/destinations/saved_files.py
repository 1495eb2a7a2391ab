"""The secrets and the exclude file that the catalog head of `solo` names, so that a recovery brings them back."""

from pathlib import Path

from extended import bucket, web
from extended.network import do
from fabric import same
from stores import database_servers, dumps

from . import remote, sets

URL = f"http://127.0.0.1:{web.CHANNEL_PORT}/secret-topic"


def store(net):
    node = net["solo"]
    for key in "save_bucket_keys", "save_database_passwords":
        node.one("config", "set", f"owner.{key}", "true")
    # Neither channel reports anything that happens here, and the database is never dumped.
    do(node, "notify add ntfy http://127.0.0.1:9/none --name phone --on room_waits")
    do(node, "notify url phone", stdin=URL + "\n")
    do(node, "notify secret phone", stdin=web.SECRET + "\n")
    do(node, "notify add mail ada@example.org --smtp smtp://127.0.0.1:9 -o smtp_tls=false --on room_waits")
    node.one("sets", "add", "wiki", "--schedule", "manual", "--dump", dumps.URLS["wiki"])
    node.one("sets", "password", dumps.URLS["wiki"], stdin=database_servers.SECRET + "\n")


def check_channel(net):
    net.notified.clear()
    net["solo"].one("notify", "test", "phone")
    same("the channel has its URL and its token", any(web.SECRET in headers for headers in net.notified), True)


def check_recovered(net, report):
    same("files that the recovery lacks", report["settings"]["files"]["lacking"], [])
    data = Path(net["solo"].data)
    kept = "".join(path.read_text() for path in [*data.glob("excludes-*"), *data.glob("credentials/*")])
    for content in sets.PATTERNS, database_servers.SECRET, bucket.s3.SECRET, str(remote.PORT):
        same(f"{content!r} is back", content in kept, True)
    check_channel(net)
