"""Holds what commands print with --json against docs/reference/output.schema.json."""

import json
from functools import cache
from pathlib import Path

from jsonschema import Draft202012Validator

SCHEMA = json.loads((Path(__file__).resolve().parents[2] / "docs/reference/output.schema.json").read_text())
# The shipped schema allows the fields of later versions. This program must have none that it does not describe.
CLOSED = {name: part | {"additionalProperties": False} if "properties" in part else part
          for name, part in SCHEMA["$defs"].items()}
# They print content of their own, or a few values that are no report.
WITHOUT_REPORT = ("version", "help", "completions", "metrics", "config example", "room example", "log query", "log tail")
FORMER_NAMES = {"heal": "repair", "grant": "quota"}

mismatches, checked = set(), set()


@cache
def validator(name):
    return Draft202012Validator({"$defs": CLOSED, "$ref": f"#/$defs/{name}"})


def definition_for(words):
    command = "quloud." + FORMER_NAMES.get(words[0], words[0])
    names = ".".join([command, *words[1:2]]), command
    return next((name for name in names if name in CLOSED), None)


def causes(error):
    if not error.context:
        return f"{error.json_path}: {error.message[:200]}"
    return "; ".join(map(causes, error.context[:4]))


def check(name, value):
    checked.add(name)
    mismatches.update(f"{name}: {causes(error)}" for error in validator(name).iter_errors(value))


def printed(words, output, errors):
    """`output` and `errors` are the objects on standard output and on standard error."""
    for value in errors:
        if "error" in value:
            check("Error", value)
    if not output or words[0] in WITHOUT_REPORT or " ".join(words[:2]) in WITHOUT_REPORT:
        return
    if not (name := definition_for(words)):
        mismatches.add(f"quloud {' '.join(words[:2])} is not described")
        return
    for value in output:
        check(name, value)
