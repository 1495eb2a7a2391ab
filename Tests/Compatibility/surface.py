"""Collects the facts of an interface from what commands and routes answer."""

import re

facts = set()


def fields(kind, what, value, path=""):
    if isinstance(value, dict):
        if path == ".fields":  # of an event: they depend on what happened
            return
        for key, inner in value.items():
            fields(kind, what, inner, f"{path}.{key}")
    elif isinstance(value, list):
        for inner in value:
            fields(kind, what, inner, path + "[]")
    if path and value is not None:
        name = {bool: "boolean", int: "number", float: "number", str: "text", list: "list", dict: "object"}[type(value)]
        facts.add(f"{kind} {what}: {path} {name}")


def seen(what, status, found):
    facts.add(f"exit {what}: {status}")
    for one in found:
        fields("json", what, one)


def metrics(text):
    facts.update(f"metric {name} {kind}" for name, kind in re.findall(r"^# TYPE (\S+) (\S+)", text, re.MULTILINE))
    for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.MULTILINE):
        facts.add(f"metric {name} labels {','.join(sorted(re.findall(r'([a-z_]+)=', labels)))}")


def tour(node, *lines, **more):
    for line in lines:
        what, words = line if isinstance(line, tuple) else (line, line)
        node.all(*(words.split() if isinstance(words, str) else words), what=what, ok=None, **more)
