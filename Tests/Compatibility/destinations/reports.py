"""Reads a node's status, and compares the parts of it that have to outlast an upgrade."""

from extended.network import do
from fabric import same


def status(node, what=None):
    """Notes it for the interface record only if `what` names it."""
    return do(node, "status", what, ok=(3,)) if what else node.one("status", ok=(0, 3))


def findings(node, name):
    return [one for one in status(node)["findings"] if one.get("name") == name]


def awaited(node):
    return sorted(one["name"] for one in status(node)["owner"].get("awaitedSources", []))


def by_name(reports, key, *fields):
    return {one[key]: {field: one.get(field) for field in fields} for one in reports}


def compare(found, stored):
    for what, wanted in stored.items():
        same(what, found[what], wanted)
