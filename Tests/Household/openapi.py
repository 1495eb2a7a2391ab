"""A client that knows the node's routes only from openapi.json, and holds every answer against it."""

import http.client
import json
from contextlib import closing
from dataclasses import dataclass
from urllib.parse import quote, urlencode, urlsplit

import loopback
from network import ROOT
from story import expect, transcript

DESCRIPTION = json.loads((ROOT / "docs/reference/openapi.json").read_text())
SERVER = urlsplit(DESCRIPTION["servers"][0]["url"])
OPERATIONS = {operation["operationId"]: {"method": method.upper(), "path": path, **operation}
              for path, item in DESCRIPTION["paths"].items() for method, operation in item.items()
              if method != "parameters"}


def resolved(part):
    """Without references. Its objects allow no further fields, so a field that is not described is noticed."""
    if isinstance(part, list):
        return [resolved(item) for item in part]
    if not isinstance(part, dict):
        return part
    if "$ref" in part:
        *_, section, name = part["$ref"].split("/")
        return resolved(DESCRIPTION["components"][section][name])
    closed = {"additionalProperties": False} if "properties" in part else {}
    return {key: resolved(value) for key, value in part.items()} | closed


def validate(value, schema, what):
    # Only this story needs the module, and it is skipped without it.
    from jsonschema import Draft202012Validator

    Draft202012Validator.check_schema(schema)
    errors = [error.message for error in Draft202012Validator(schema).iter_errors(value)]
    expect(not errors, f"{what} is as openapi.json describes it: {errors}")


def right_for(name):
    """What a limited token needs; None if none will do."""
    return next((way["token"][0] for way in OPERATIONS[name]["security"] if "token" in way), None)


@dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    @property
    def json(self):
        return json.loads(self.body)


class Client:
    def __init__(self, machine):
        self.machine = machine
        # What has been used with success.
        self.operations, self.parameters = set(), set()

    def connection(self):
        connection = http.client.HTTPConnection(SERVER.netloc)
        connection.sock = loopback.connect(self.machine, SERVER.port)
        return connection

    def send(self, method, target, token, body=None, headers=None):
        """For any route."""
        with closing(self.connection()) as connection:
            connection.request(method, target, body, ({"Authorization": f"Bearer {token}"} if token else {})
                               | (headers or {}))
            response = connection.getresponse()
            answer = Answer(response.status, response.headers, response.read())
        transcript(f"{self.machine.name}: {method} {target}: {answer.status} {answer.body[:300]}")
        return answer

    def call(self, name, token, *places, status=None, query=None, body=None, headers=None):
        """`places` fill the path. `body` is bytes, or a value to send as JSON. `status` defaults to success."""
        operation, query, headers = resolved(OPERATIONS[name]), query or {}, headers or {}
        parts = iter(places)
        path = "/".join(quote(str(next(parts)), safe="") if part.startswith("{") else part
                        for part in operation["path"].split("/"))
        if isinstance(body, (dict, list)):
            validate(body, operation["requestBody"]["content"]["application/json"]["schema"], f"the body for {name}")
            body, headers = json.dumps(body).encode(), headers | {"Content-Type": "application/json"}
        answer = self.send(operation["method"], SERVER.path + path + (f"?{urlencode(query)}" if query else ""), token,
                           body, headers)
        status = status or int(min(operation["responses"]))
        expect(answer.status == status, f"{name} {places} answers {status}, not {answer.status}: {answer.body[:500]}")
        self._check(answer, name, operation["responses"])
        if status < 300:
            self.operations.add(name)
            self.parameters |= {(name, key.partition(".")[0]) for key in (*query, *headers)}
        return answer

    @staticmethod
    def _check(answer, name, responses):
        described = responses.get(str(answer.status), responses["default"] if answer.status in (409, 415, 500, 503) else {})
        kind = answer.headers.get_content_type()
        expect(kind in described.get("content", {}), f"openapi.json has {answer.status} with {kind} for {name}")
        if schema := described["content"][kind].get("schema"):
            validate(answer.json, schema, f"the answer to {name}")
        for header, about in described.get("headers", {}).items():
            if about.get("required") or header in answer.headers:
                validate(answer.headers[header], about["schema"], f"{header} of {name}")
