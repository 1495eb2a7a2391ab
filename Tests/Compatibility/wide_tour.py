"""The commands and routes that a surface of the story "wide" has beyond one of the story "full"."""

from fabric import UNSAFE, Node
from story import PASSWORD
from surface import tour


def wide_commands(root, owner, anna, ben):
    tour(
        owner,
        "config get owner.quorum",
        "config check",
        "notify list",
        "token list",
        "delegate",
        "hub status",
        "room list",
        "room show pending",
        "vault history notes",
        "worker list",
        "job list",
        "table list",
        "status --if-lost ben",
        "status --if-lost this-machine",
        "forget --keep-last 1 --dry-run",
        "token revoke put",
        "room show nothing",
        ("room verify", f"room verify {root}/room.proof"),
        ("restore --all", f"restore --all --to {root}/all"),
        ("restore --dry-run", f"restore documents --dry-run --to {root}/all"),
    )
    tour(anna, ("delegate of a delegate", "delegate"))
    tour(
        ben, ("holdings extend", f"holdings extend {anna.joined['host']}"), ("holdings unlock", "holdings unlock anna")
    )
    idle = Node(root, "idle", owner.program)  # is never started, so nothing has to reload
    idle.extra = dict(UNSAFE)
    idle.run("init", "--data-dir", idle.data)
    tour(
        idle,
        ("sets add", f"sets add papers {root}/files/papers --keep-daily 7 --exclude *.tmp"),
        ("sets edit", "sets edit papers --schedule manual"),
        ("sets remove", "sets remove papers"),
        ("notify add", "notify add command true"),
        ("notify remove", "notify remove command"),
        ("config unset", "config unset owner.quorum"),
        ("config set of a wrong value", "config set owner.quorum many"),
    )


def wide_routes(ask, snapshot, top, root):
    for name in [
        "access",
        "overview",
        "if-lost?lost=ben",
        "failed-files?set=documents",
        "settings",
        "members",
        "card",
        "attested-jobs",
        "rooms",
        "rooms/counted/result",
        "profiles",
        "logs/house/events",
        "logs/house/events/3/proof",
        "databases/shop.db/versions",
        "databases/shop.db/content",
        "vaults/things/objects",
        "vaults/things/objects/plan.txt",
        "setup",
    ]:
        ask("GET", f"/api/v1/{name}")
    for name, path in (("versions", f"{top}/letter.txt"), ("folders", top)):
        ask("GET", f"/api/v1/{name}?path={path}", shown=f"/api/v1/{name}?path=PATH")
    ask("PUT", "/api/v1/vaults/things/objects/other.txt", {})
    for name, body in [
        ("session", {"password": PASSWORD}),
        ("phrase", {"password": PASSWORD}),
        ("phrase/checked", {}),
        ("pin", {"snapshots": [snapshot]}),
        ("logs/house/events?upload=true", {"door": "shed"}),
        ("databases/shop.db/backup", {}),
        ("databases/shop.db/restore", {"target": f"{root}/by-api.db"}),
        ("sets/preview", {"name": "documents", "values": {"keep.last": ["1"]}}),
        ("channels/test", {"name": "command"}),
        ("members/quota", {"name": "anna", "size": "1 GiB"}),
        ("members/rename", {"name": "dorothy", "newName": "dora"}),
        ("vaults/create", {"vault": "spare"}),
        ("shares/create", {"snapshot": snapshot, "paths": [f"{top}/letter.txt"]}),
        ("rooms/pending/close", {}),
        (
            "profiles/set",
            {"profile": "other", "attributes": [{"name": "age", "values": ["old"]}], "publicAttributes": []},
        ),
        ("members/invite", {"name": "eva", "isTicket": True}),
    ]:
        ask("POST", f"/api/v1/{name}", body)
    ask("POST", "/api/v1/forget", {"snapshots": [snapshot]}, shown="/api/v1/forget without the password")
    ask(
        "POST",
        "/api/v1/settings",
        {"revision": "00", "values": {"node.label": ["x"]}},
        shown="/api/v1/settings of an old revision",
    )
