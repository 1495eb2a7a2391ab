"""The requests that a browser makes, sent to an address inside a rehearsal's private network."""

import json
import re
import sys
import time
from collections.abc import Callable
from typing import Any

from machine import Failed, run

PASSWORD = "seven green ladders"
# Runs in the network's namespace. The node makes its own certificate, so there is nothing to verify it against.
SEND = """
import http.client as client, json, ssl, sys
scheme, place, host, method, path, key, body = json.load(sys.stdin)
connection = (client.HTTPSConnection(place, timeout=30, context=ssl._create_unverified_context())
              if scheme == "https" else client.HTTPConnection(place, timeout=30))
headers = {"Host": host, "Origin": f"{scheme}://{host}", "Content-Type": "application/json"}
connection.request(method, path, body, headers | ({"Authorization": f"Bearer {key}"} if key else {}))
answer = connection.getresponse()
print(json.dumps([answer.status, answer.read().decode()]))
"""


def expect(condition: object, what: str, seen: object = "") -> None:
    if not condition:
        raise Failed(f"expected: {what}\n{seen}")
    print(f"ok: {what}", flush=True)


def eventually(what: str, attempt: Callable[[], Any], seconds: int = 90) -> Any:
    """The first result that is true. Requests fail for a moment while the node starts or reloads."""
    end = time.monotonic() + seconds
    while True:
        try:
            if last := attempt():
                return last
        except Failed as reason:
            last = reason
        if time.monotonic() > end:
            raise Failed(f"waited in vain until {what}: {last}")
        time.sleep(0.5)


def link_in(text: str) -> re.Match[str] | None:
    return re.search(r"(?P<scheme>https?)://\S+:7856/#code=(?P<code>\w+)", text)


class Browser:
    def __init__(self, network: int, shown: str, place: str = "127.0.0.1:7856", host: str = "127.0.0.1:7856") -> None:
        """Opens the link in `shown`, and sets the password.

        `network` is a process in the node's network, and `host` is what the address bar has for `place`.
        """
        self.place, self.host = place, host
        if not (link := link_in(shown)):
            raise Failed(f"there is no link in:\n{shown}")
        self.network, self.scheme, self.key = network, link["scheme"], ""
        self.key = self.ask("session", {"code": link["code"]})["key"]
        self.key = self.ask("password", {"newPassword": PASSWORD})["key"]

    def ask(self, route: str, body: dict[str, Any] | None = None) -> Any:
        """GET, or POST if there is a body."""
        method, data = ("GET", None) if body is None else ("POST", json.dumps(body))
        request = json.dumps([self.scheme, self.place, self.host, method, f"/api/v1/{route}", self.key, data])
        inside = "nsenter", "--target", self.network, "--net"
        status, text = json.loads(run(*inside, sys.executable, "-c", SEND, given=request, seconds=60))
        if not 200 <= status < 300:
            raise Failed(f"{method} {route} was answered with {status}: {text}")
        return json.loads(text) if text.strip() else None

    def reads_the_manual(self) -> None:
        request = json.dumps([self.scheme, self.place, self.host, "GET", "/manual/recovery.html", "", None])
        inside = "nsenter", "--target", self.network, "--net"
        status, text = json.loads(run(*inside, sys.executable, "-c", SEND, given=request, seconds=60))
        expect(status == 200 and "recovery phrase" in text, "the web UI serves the manual", text[:300])

    def is_signed_in_to_a_node(self) -> bool:
        access = self.ask("access")
        return bool(access["isSetUp"] and access["hasPassword"] and access["isSignedIn"])

    def sets_up(self, **answers: object) -> Any:
        def outcome() -> Any:
            report = self.ask("setup")
            return report if report["phase"] in ("done", "failed") else None

        self.ask("setup", {"allowsLAN": True, **answers})
        report = eventually("the setup ends", outcome, 300)
        expect(report["phase"] == "done", f"the browser's setup ({answers['action']}) succeeds", report.get("problem"))
        self.ask("setup/finish", {})
        eventually("the node answers the same session", self.is_signed_in_to_a_node)
        return report

    def creates_a_node(self, **answers: object) -> str:
        """Returns its recovery phrase."""
        words = self.sets_up(action="create", copies=1, **answers)["phrase"]["words"]
        expect(len(words) == 24, "the browser gets 24 words")
        return " ".join(words)

    def adds_a_set(self, name: str, path: str) -> None:
        def is_applied() -> bool:
            settings = self.ask("settings")
            if settings.get("problem"):
                raise Failed(f"the settings were not applied: {settings['problem']}")
            if settings["isApplying"]:
                return False
            if any(entry["name"] == name for entry in settings["sets"]):
                return True
            values = {"paths": [path], "schedule": ["daily 02:30"]}
            self.ask("sets/add", {"revision": settings["revision"], "name": name, "values": values})
            return False

        eventually(f"the set {name} is added", is_applied)
