#!/usr/bin/env python3
"""The page in a real browser: what it says, what can be done with it, and what others try.

Usage: page.py PATH-OF-QULOUD
"""

import contextlib
import http.client
import http.server
import io
import json
import os
import re
import socket
import ssl
import subprocess
import sys
import tarfile
import threading
import time
import urllib.parse
import zipfile
from pathlib import Path

import administration
import shares_and_rooms
from household import Household
from user import User

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import check, perform  # noqa: E402


class Client:
    """A program that asks for what it likes."""

    def __init__(self, port, key=None):
        self.port, self.key = port, key

    def ask(self, method, target, body=None, **headers):
        """Status and bytes."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)
        given = {name.replace("_", "-"): value for name, value in headers.items()}
        if self.key:
            given.setdefault("Authorization", f"Bearer {self.key}")
        if isinstance(body, dict):
            body, given = json.dumps(body), {"Content-Type": "application/json"} | given
        try:
            connection.request(method, target, body, given)
            answer = connection.getresponse()
            return answer.status, answer.read()
        finally:
            connection.close()

    def get(self, target):
        status, body = self.ask("GET", target)
        check(status == 200, f"{target.split('?')[0]} answers")
        return json.loads(body)

    def raw(self, text):
        """The first line that comes back; empty when the connection ends without one."""
        with socket.create_connection(("127.0.0.1", self.port), timeout=20) as line:
            try:
                line.sendall(text)
                line.shutdown(socket.SHUT_WR)
                return line.recv(200).split(b"\r\n")[0].decode()
            except TimeoutError:
                raise
            except OSError:                                  # it was closed before all was sent
                return ""


def play(household):
    household.build(more=["<img src=x onerror=alert(1)>&amp;.txt"])
    address, code = household.link().split("#code=")
    port = int(re.search(r":(\d+)/", address)[1])
    stranger = Client(port)
    # A name that leads here, as after DNS rebinding.
    with User("--host-resolver-rules=MAP evil.example 127.0.0.1") as browser:
        strangers_see(browser, address)
        names_that_lead_here(browser, port)
        friends_are_let_in(browser, address, code)
        files_come_back(browser, household)
        foreign_cookies_do_not_matter(browser, address)
        two_nodes_do_not_mind(browser, household)
        administration.play(browser, household, Client(port))
        shares_and_rooms.play(browser, household)
        key = browser.ask("localStorage.getItem('quloud.key')")
        other_pages_get_nothing(browser, port, Client(port, key))
        complaints = [one for one in browser.complaints() if not one.startswith("Failed to load resource") and "origin was untrustworthy" not in one]
        check(not complaints, f"the browser has no complaints {complaints or ''}")
    owner = Client(port, key)
    data_is_the_same(owner, household)
    a_zip_has_every_file_whole(owner, household)
    requests_are_checked(stranger, owner)
    secrets_are_good_once(stranger, owner, code)
    odd_requests_harm_nobody(stranger)
    silence_harms_nobody(household, stranger)
    with_a_certificate_and_a_token(household)


def strangers_see(browser, address):
    browser.open(address)
    browser.sees("Everything is on 3 holders")
    text = browser.text()
    for section, name in (("Backups", "documents"), ("Members", "lena"), ("Restore", "no password yet")):
        browser.press(section)
        browser.sees(name)
        text += browser.text()
    check(all(name in text for name in ("photos", "documents", "mira", "jonas", "lena")), "sets and friends are there")
    check(not any(word in text for word in ("Pictures", "letter", "Back up now")), "strangers see no files, and cannot act")
    check(browser.ask("getComputedStyle(document.body).backgroundColor") == "rgb(245, 246, 244)", "the style is there")
    browser.send("Emulation.setScriptExecutionDisabled", value=True)
    browser.send("Page.reload")
    time.sleep(0.5)
    browser.send("Emulation.setScriptExecutionDisabled", value=False)
    headline = browser.until("document.querySelector('h1')?.innerText", "the page is there again")
    check("Everything is on 3 holders" in headline, "it can be read without a script")


def names_that_lead_here(browser, port):
    browser.open(f"http://evil.example:{port}/")
    text = browser.text()
    check("does not accept the host name" in text and "photos" not in text,
          "a name of somebody else's shows nothing")


def friends_are_let_in(browser, address, code):
    browser.open(f"{address}#code={code}")
    browser.sees("Recent events")
    check(browser.ask("location.hash") == "", "the code is gone from the address")
    browser.press("Backups")
    browser.press("Back up photos now")
    browser.sees("Backup of photos.*Backed up [0-9]+ files")
    check(True, "a button makes a backup, and the page says by itself what came of it")
    browser.press("Overview")
    browser.press("Audit now")
    browser.sees("Audit Done.*Audited")
    browser.press("Pause for 2 hours")
    browser.sees("Background work is paused until")
    browser.press("Resume")
    browser.sees_no("Background work is paused until")
    browser.press("mira")
    browser.sees("If mira were lost.*photos: no files would be lost")
    browser.press("Close")
    check(True, "audit, pause, resume and the forecast do what they say")
    check("Sharing" not in browser.text("nav.sections"), "an owner who shares nothing is not shown Sharing")
    for section in ("Backups", "Restore", "Members", "Open Sharing", "Sharing", "Settings", "Overview"):
        browser.press(section)
        browser.waits()
        check(not browser.unnamed() and browser.ask("document.activeElement.tagName") == "H1",
              f"in {section}, every control has a name, and the focus is on the heading {browser.unnamed() or ''}")
    browser.ask("[...document.querySelectorAll('button')].find(one => one.textContent.includes('Pause for 2 hours')).click()")
    browser.sees("Background work is paused until")
    check(browser.ask("document.activeElement.tagName") == "H1", "the heading keeps the focus when the overview changes")
    browser.press("Resume")
    browser.sees_no("Background work is paused until")


def files_come_back(browser, household):
    documents = household.folder / "home/Documents"
    (documents / "letter.txt").write_text("Dear Jonas,\n")
    household.ada("backup", "documents")
    browser.press("Restore")
    browser.choose("Backup", "documents")
    browser.press(str(documents))
    browser.sees("letter.txt")
    check(browser.ask("document.querySelectorAll('main img').length") == 0
          and "<img src=x onerror=alert(1)>&amp;.txt" in browser.text(), "a name of a file is text and nothing else")
    browser.press("Select House")
    browser.press("Select letter.txt")
    browser.press("Download")
    browser.press("Tar")
    with tarfile.open(fileobj=io.BytesIO(browser.download("Download"))) as archive:
        check(archive.extractfile("letter.txt").read() == b"Dear Jonas,\n" and len(archive.getnames()) == 8
              and archive.extractfile("House/house-006.jpg").read() == (documents / "House/house-006.jpg").read_bytes(),
              "a folder and a file come as one archive")
    browser.press("Versions of letter.txt")
    browser.sees("12.B.*440.B")
    check(browser.download("Download", number=1) == b"Dear Mira,\n" * 40, "an earlier version of a file is downloaded")
    browser.press("Close")
    waits_are_shown(browser)
    browser.type("Search all snapshots", "LOFOTEN-003")
    browser.press("Search")
    browser.sees("1 match in")
    target = household.folder / "restored"
    browser.press("Select all")
    browser.press("Restore…")
    browser.press("Another folder")
    browser.type("Folder on the node's machine", str(target))
    browser.press("Continue")
    browser.press("Restore")
    browser.sees("Restored 1 file")
    found = list(target.rglob("lofoten-003.jpg"))
    source = household.folder / "home/Pictures/2026 Lofoten/lofoten-003.jpg"
    check(len(found) == 1 and found[0].read_bytes() == source.read_bytes(), "a file was searched and restored, byte by byte")


def waits_are_shown(browser):
    """The browser holds requests back, as a node does that waits for a dead store. House and letter.txt are selected."""
    def hold(route):
        browser.send("Fetch.enable", patterns=[{"urlPattern": f"*/api/v1/{route}"}])

    browser.press("Select House")
    hold("download")
    browser.press("Download")
    browser.sees("Preparing the download of letter.txt")
    browser.press("Cancel")
    browser.sees_no("Preparing the download")
    browser.until("!document.querySelector('button[aria-busy], dialog[open]')", "the button is free again, without an error")
    browser.send("Fetch.disable")
    check(browser.download("Download") == b"Dear Jonas,\n", "a slow download says so, and can be cancelled and begun again")
    hold("settings")
    browser.press("Restore…")
    browser.until("[...document.querySelectorAll('button[aria-busy]')].some(one => getComputedStyle(one, '::after').content !== 'none')",
                  "a button that waits has a spinner")
    browser.send("Fetch.disable")
    browser.sees("Where to")
    browser.press("Cancel")


def foreign_cookies_do_not_matter(browser, address):
    """A browser sends the cookies of a host to all of its ports."""
    for number in range(50):
        browser.send("Network.setCookie", name=f"other{number}", value="x" * 4000, url="http://127.0.0.1:8080/")
    browser.open(address)
    check(browser.ask("document.cookie.length") > 200_000, "the browser has 200 KB of other programs' cookies")
    browser.sees("Sign out")
    browser.waits()
    check(True, "the web UI loads in spite of them")
    browser.send("Network.clearBrowserCookies")


def two_nodes_do_not_mind(browser, household):
    """Cookies would be shared by all ports of a machine: one page would end the other."""
    check("is in use; the web UI uses" in (household.folder / "mira.log").read_text(),
          "a second node takes another port, and says so")
    ada = browser.ask("location.href")
    browser.open(re.search(r"\S+#code=\S+", household.run(household.command("mira", "page")))[0])
    browser.sees("Sign out")
    browser.open(ada)
    browser.sees("Sign out")
    household.stop("ada")
    browser.sees("The node is not responding")
    household.serve("ada")
    browser.sees_no("is not responding|Sign out")
    browser.open(household.link())
    browser.sees("Sign out")
    check(True, "pages of two nodes do not mind one another, nor that a node is started again")


OTHER_PAGE = """<!DOCTYPE html><title>other</title><iframe id=frame src="http://127.0.0.1:{0}/"></iframe>
<script src="http://127.0.0.1:{0}/api/v1/status"></script>
<form id=form method=post enctype=text/plain target=hole action="http://127.0.0.1:{0}/api/v1/audit"><input name='{{"a":"' value='"}}'></form>
<iframe name=hole></iframe><script>
addEventListener("load", async () => {{
  form.submit();
  const all = await Promise.allSettled([
    fetch("http://127.0.0.1:{0}/api/v1/status").then(one => one.text()),
    fetch("http://127.0.0.1:{0}/api/v1/audit", {{method: "POST", mode: "no-cors", body: "{{}}"}}).then(one => one.type),
    fetch("http://127.0.0.1:{0}/api/v1/audit", {{method: "POST", headers: {{Authorization: "Bearer {1}"}}, body: "{{}}"}}),
  ]);
  document.title = "done " + all.map(one => one.status + (one.value ?? "")).join();
}});</script>"""


def other_pages_get_nothing(browser, port, owner):
    """From another port of this machine, which browsers take for the same site, and with the right key, which it cannot have."""
    class Other(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
            self.wfile.write(OTHER_PAGE.format(port, owner.key).encode())

        def log_message(self, *_):
            pass
    before = len(owner.get("/api/v1/jobs"))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Other) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        browser.open(f"http://127.0.0.1:{server.server_port}/")
        title = browser.until("document.title.startsWith('done') && document.title", "the other page has tried")
        server.shutdown()
    browser.events.clear()                                   # its complaints are what was wanted
    check("fulfilledopaque" not in title and title.count("rejected") == 3, "another page reads nothing and sends nothing")
    check(len(owner.get("/api/v1/jobs")) == before, "and had the node do nothing")


def data_is_the_same(owner, household):
    def agree():
        status, told = owner.get("/api/v1/status"), json.loads(household.ada("status", "--json"))
        return status["owner"]["chunks"] == told["owner"]["chunks"] and status["findings"] == told["findings"]

    # The node may upload a batch of events between the two readings.
    check(any(agree() for _ in range(20)), "the data says what quloud status says")
    check(len(owner.get("/api/v1/friends")) == 3, "friends are data, too")
    check("backup.finished" in [one["event"] for one in owner.get("/api/v1/events")], "and events")
    check(b'set="photos"' in Client(owner.port).ask("GET", "/metrics")[1], "Prometheus reads the numbers")
    newest = [one for one in owner.get("/api/v1/snapshots") if one["set"] == "photos"][-1]
    folder = newest["roots"][0] + "/Garden"
    listed = owner.get(f"/api/v1/snapshots/{newest['id']}/entries?path={folder}")["entries"]
    check(len(listed) == 5, "a folder of a snapshot is listed")
    _, answer = owner.ask("POST", "/api/v1/download", {"snapshot": newest["id"], "path": folder})
    place = json.loads(answer)["address"]
    status, archive = Client(owner.port).ask("GET", place)
    names = tarfile.open(fileobj=io.BytesIO(archive)).getnames()
    check(status == 200 and len(names) == 6 and "Garden/garden-001.jpg" in names, "a folder comes as an archive")
    _, answer = owner.ask("POST", "/api/v1/download", {"snapshot": newest["id"], "path": f"{folder}/garden-001.jpg"})
    place, whole = json.loads(answer)["address"], Path(folder, "garden-001.jpg").read_bytes()
    for headers, expected in (({}, (200, whole)), ({"Range": "bytes=150000-"}, (206, whole[150_000:])),
                              ({"Range": "bytes=7-9"}, (206, whole[7:10])), ({"Range": "bytes=900000-"}, (416, b"")),
                              ({"Range": "bytes=7-", "If-Range": '"other"'}, (200, whole))):
        check(Client(owner.port).ask("GET", place, **headers) == expected, f"a file's address answers {headers}")


def a_zip_has_every_file_whole(owner, household):
    folder = household.folder / "zipped"
    folder.mkdir()
    expected = {"a": os.urandom(200_000), "M%E4rz": b"1", "M%F6rz": b"2", "sparse": b"x" + bytes(70 << 20)}
    for name, content in expected.items():
        (folder / os.fsdecode(urllib.parse.unquote_to_bytes(name))).write_bytes(content[:200_000])
    os.truncate(folder / "sparse", len(expected["sparse"]))
    (folder / "b").hardlink_to(folder / "a")
    os.mkfifo(folder / "pipe")
    household.ada("backup", str(folder))
    _, answer = owner.ask("POST", "/api/v1/download", {"snapshot": "latest", "path": str(folder / "sparse")})
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", owner.port, timeout=20)) as line:
        line.request("GET", json.loads(answer)["address"])
        check(line.getresponse().read(1) == b"x", "a download begins, and the client hangs up")
    _, answer = owner.ask("POST", "/api/v1/download", {"snapshot": "latest", "path": str(folder), "format": "zip"})
    with zipfile.ZipFile(io.BytesIO(owner.ask("GET", json.loads(answer)["address"])[1])) as archive:
        check(all(archive.read(f"zipped/{name}") == content for name, content in (expected | {"b": expected["a"]}).items())
              and b"zipped/pipe" in archive.read("quloud-left-out.txt"),
              "a zip has hard links, holes and names that are not UTF-8, and names what it lacks")
    check("Download" not in [job["title"] for job in owner.get("/api/v1/jobs")], "hanging up is not listed as a failed download")


def requests_are_checked(stranger, owner):
    def status(client, method="GET", target="/api/v1/snapshots", body=None, **headers):
        return client.ask(method, target, body, **headers)[0]
    check(status(owner) == 200 and status(stranger) == 401, "only who was let in reads names of snapshots")
    check(status(Client(owner.port, owner.key[:-1] + "?")) == 401, "a wrong key is none")
    for place in ("backup", "audit", "pause", "resume", "restore", "download"):
        check(status(stranger, "POST", f"/api/v1/{place}", {"set": "photos", "seconds": 1}) == 401, f"{place} needs a key")
    for name in ("evil.example", f"evil.example:{owner.port}", "127.0.0.1.evil.example", "0.0.0.0", ""):
        check(status(owner, Host=name) == 403, f"the name {name or 'nobody gave'} is refused, whatever the key")
    check(status(owner, Host="localhost:9999") == 200, "a port that was forwarded is not")
    for headers in ({"Origin": "http://evil.example"}, {"Origin": "null"}, {"Sec_Fetch_Site": "cross-site"},
                    {"Sec_Fetch_Site": "same-site", "Sec_Fetch_Mode": "no-cors"}):
        check(status(owner, "POST", "/api/v1/audit", {}, **headers) == 403, f"{list(headers.values())[0]} may not act")
    check(status(owner, "POST", "/api/v1/backup", '{"set":"photos"}', Content_Type="text/plain") == 400, "forms are not JSON")


def secrets_are_good_once(stranger, owner, code):
    check(stranger.ask("POST", "/api/v1/session", {"code": code})[0] == 401, "a code is good once")
    check(stranger.ask("POST", "/api/v1/session", {"code": owner.key})[0] == 401, "a key is no code")
    check(owner.ask("POST", "/api/v1/leave", {})[0] == 200 and owner.ask("GET", "/api/v1/jobs")[0] == 401, "a key can be given back")


def odd_requests_harm_nobody(stranger):
    for target in ("/../../etc/passwd", "/%2e%2e/%2e%2e/etc/passwd", "/download/..%2f..%2fetc%2fpasswd", "/page.css/../page.js",
                   "/%00", "/%", "//", "/page.css%00.html", "/api/v1/", "/files?path=%ff%fe"):
        status, body = stranger.ask("GET", target)
        check(status in (200, 400, 401, 404) and b"root:" not in body, f"{target} is {status}")
    check(" 413 " in stranger.raw(b"POST /api/v1/session HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9999999\r\n\r\n"),
          "a large body is refused before it comes")
    endless = b"POST /api/v1/session HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n" + b"8000\r\n" + b"a" * 0x8000 + b"\r\n"
    stranger.raw(endless + 9 * (b"8000\r\n" + b"a" * 0x8000 + b"\r\n"))
    stranger.raw(b"GET / HTTP/1.1\r\nHost: localhost\r\nLong: " + b"a" * 600_000)
    stranger.raw(b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03" + bytes(range(256)))
    check(stranger.ask("GET", "/")[0] == 200, "what is too long or no request at all ends alone")


def silence_harms_nobody(household, stranger):
    """Whoever can reach the port can fill it; not the socket, which only the node's user can reach."""
    silent = [socket.create_connection(("127.0.0.1", stranger.port)) for _ in range(80)]
    for line in silent:
        line.sendall(b"GET / HTTP/1.1\r\nHost:")
    with socket.socket(socket.AF_UNIX) as line:
        line.settimeout(20)
        line.connect(str(household.folder / "ada/data/page.sock"))
        line.sendall(b"GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
        check(b" 200 " in line.recv(100), "the socket answers while the port is full of silent clients")
    for line in silent:
        line.close()
    for _ in range(100):        # until the server has seen them go
        with contextlib.suppress(OSError):
            stranger.ask("GET", "/")
            break
        time.sleep(0.2)
    check(stranger.ask("GET", "/")[0] == 200, "the port answers again when they are gone")
    check(household.stop("ada") == 0, "the node stops, whoever looks at its page")


def with_a_certificate_and_a_token(household):
    certificate, key, token = (household.folder / name for name in ("page.pem", "page.key", "token"))
    household.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "2",
                   "-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost", "-keyout", str(key), "-out", str(certificate)])
    token.write_text("a token of some length, for programs alone\n")
    token.chmod(0o600)
    key.chmod(0o600)
    household.environment["QULOUD_PAGE_LISTEN"] = "0.0.0.0:0"
    told = subprocess.run(household.command("jonas", "node"), env=household.environment, capture_output=True, text=True, timeout=20)
    check(told.returncode == 2 and "tls_cert_file" in told.stderr, "other machines are not served without a certificate")
    household.environment |= {"QULOUD_PAGE_LISTEN": "127.0.0.1:0", "QULOUD_PAGE_TLS_CERT_FILE": str(certificate),
                              "QULOUD_PAGE_TLS_KEY_FILE": str(key), "QULOUD_PAGE_TOKEN_FILE": str(token)}
    household.serve("ada")
    port = int(re.search(r"https://127.0.0.1:(\d+)/#", household.link())[1])
    line = http.client.HTTPSConnection("localhost", port, timeout=20, context=ssl.create_default_context(cafile=certificate))
    line.request("GET", "/api/v1/snapshots", headers={"Authorization": f"Bearer {token.read_text().strip()}"})
    answer = line.getresponse()
    check(answer.read() and answer.status == 200, "a program with the token asks over TLS")
    line.request("GET", "/api/v1/folders?path=/", headers={"Authorization": f"Bearer {token.read_text().strip()}"})
    check(b"session_needed" in line.getresponse().read(), "the token does not administer the node")
    check(Client(port).raw(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n").count(" 200 ") == 0, "and nobody without TLS")


if __name__ == "__main__":
    perform(play, lambda folder: Household(sys.argv[1], folder), seconds=1140)
