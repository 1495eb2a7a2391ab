"""Usage: user_text.py [STEP...]

Odd names and texts, through the commands, the API and the web UI, and a damaged folder through the manual's nginx block.
"""

import base64
import io
import json
import os
import re
import subprocess
import zipfile

import steps
from fleet import check
from household import free_address
from page import Client
from user import User

LABEL = "Серверная комната в подвале дома номер"[:37]
NGINX = """
daemon off; user {user}; pid nginx.pid; error_log stderr notice; events {{}}
http {{
    access_log off;
    client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
    server {{ listen {manual}; {block} }}
    server {{ listen {earlier}; {earlier_block} }}
}}
"""


def prepare(nodes):
    """Ada and her only holder share a label."""
    nodes.environment["QULOUD_NODE_LABEL"] = LABEL
    nodes.ada("init", "--data-dir", str(nodes.folder / "ada/data"), "--listen", nodes.broker, "--quorum", "1")
    nodes.serve("ada")
    code = nodes.start("invitation", nodes.command("ada", "invite", "mira"), until=r"quloud join \S+ (\S+)")[1]
    nodes.run(nodes.command("mira", "join", nodes.broker, code, "--data-dir", str(nodes.folder / "mira/data"), "--no-owner"))
    nodes.stop("invitation")
    nodes.serve("mira")
    client = Client(int(nodes.environment["QULOUD_PAGE_LISTEN"].split(":")[1]))
    client.key = json.loads(client.ask("POST", "/api/v1/session", {"code": nodes.link().split("#code=")[1]})[1])["key"]
    return client


def backed_up(nodes, name, files):
    folder = nodes.folder / name
    folder.mkdir(exist_ok=True)
    for file, content in files.items():
        (folder / os.fsdecode(file)).write_bytes(content)
    nodes.ada("backup", str(folder))
    return folder


def address_of(client, folder, kind):
    return json.loads(client.ask("POST", "/api/v1/download", {"snapshot": "latest", "path": str(folder), "format": kind})[1])["address"]


def a_long_label_is_still_this_site(nodes, _):
    backed_up(nodes, "papers", {"letter": b"Dear Mira"})
    for lost in "this-site", LABEL:
        done = nodes.attempt("status", "--if-lost", lost)
        check(done.returncode == 3 and b"letter" in done.stdout, f"losing {lost} loses the file")
    nodes.ada("config", "set", "node.region", LABEL)
    done = nodes.attempt("config", "check")
    check(b"longer than 64 bytes" in done.stdout + done.stderr, "the configuration's check says how much counts")
    nodes.ada("config", "unset", "node.region")


def a_zip_stays_in_its_folder(nodes, client):
    names = {b"..\\..\\up.txt": "..%5C..%5Cup.txt", b"..%5C..%5Cup.txt": "..%255C..%255Cup.txt", b".. ": "%2E%2E%20",
             b"caf\xe9": "caf%E9", b"caf%E9": "caf%25E9", b"50%": "50%", b"a%20b": "a%20b", b"1:30": "1:30"}
    folder = backed_up(nodes, "C:", {name: name for name in names})
    with zipfile.ZipFile(io.BytesIO(client.ask("GET", address_of(client, folder, "zip"))[1])) as archive:
        members = {name: archive.read(name) for name in archive.namelist()}
    note = members.pop("quloud-renamed.txt", b"")
    check(members == {"C%3A/": b""} | {f"C%3A/{spelled}": name for name, spelled in names.items()},
          f"each file has a harmless name of its own: {list(members)}")
    check(b"..%5C..%5Cup.txt" in note, "a note lists the changed names")


def a_line_keeps_its_bytes(nodes, _):
    nodes.attempt("log", "append", "l", "--text", given=b"caf\xe9\ncaf\xc3\xa9\n")
    odd, plain = nodes.ada("log", "query", "l", "--json").splitlines()
    check(base64.b64encode(b"caf\xe9").decode() in odd and "base64" not in plain, "a line in Latin-1 can be read back")


def a_search_is_never_for_nothing(_, client):
    for route in "/api/v1/find?for=caf%E9", "/search?for=caf%E9", "/api/v1/logs/l/events?where.text=caf%E9":
        status, body = client.ask("GET", route)
        check(status == 400 and b"not UTF-8" in body, f"{route} is refused")
    check(client.ask("GET", "/api/v1/versions?path=/caf%E9")[0] == 200, "a path may be any bytes")


def a_name_does_not_steer_the_terminal(nodes, _):
    name, folder = "a\x9b31m", backed_up(nodes, "coloured", {"file": b"1"})
    lines = [("sets", "add", name, str(folder), "--schedule", "manual"), ("backup", name), ("backup",), ("sets",), ("snapshots",),
             ("status",), ("events",), ("forget", "--keep-last", "1", "--dry-run"), ("sets", "remove", name)]
    said = {line[:2]: (done := nodes.attempt(*line)).stdout + done.stderr for line in lines}
    said["log"] = (nodes.folder / "ada.log").read_bytes()
    raw = [line for line, text in said.items() if "\x9b".encode() in text]
    check(not raw and b"a\\u{9b}31m" in said[("snapshots",)], f"U+009B is escaped {raw or ''}")


def backticks_stay_in_a_name(nodes, client):
    name = "a `reboot` b"
    folder = backed_up(nodes, name, {"file": b"1"})
    nodes.ada("sets", "add", name, str(folder), "--schedule", "manual")
    nodes.ada("backup", name)
    (folder / "file").unlink()
    nodes.attempt("backup", name)
    with User() as browser:
        browser.open(nodes.link())
        browser.sees("Recent events")
        browser.sees("reboot")
        commands = browser.ask("[...document.querySelectorAll('code')].map((one) => one.innerText)")
        check(name in browser.text() and "reboot" not in commands, f"the web UI shows the name as it is {commands}")
        hint = next(one["hint"] for one in json.loads(nodes.attempt("status", "--json").stdout)["findings"] if "quloud accept" in one["hint"])
        shown = browser.ask(f"import('./dom.js').then((dom) => dom.advice({json.dumps(hint)}).flatMap((one) => one.innerText ?? []))")
        command = next(one for one in shown if "quloud accept" in one)
        words = nodes.run(["bash", "-c", f"printf '%s\\n' {command}"])
        check(name in words, f"its hint has one command, which names it: {command}")
    nodes.ada("sets", "remove", name)


def start_nginx(nodes, client):
    """Returns the addresses of the manual's block, and of that in earlier manuals."""
    manual = "".join(page.read_text() for page in sorted((steps.ROOT / "docs").glob("*.md")))
    block = re.search(r"```nginx\n(.*?)```", manual, re.DOTALL)[1]
    # The manual says to use http without LAN access.
    block = block.replace("https://127.0.0.1:7856", f"http://127.0.0.1:{client.port}")
    addresses = {"manual": free_address(range(10_000, 15_000)), "earlier": free_address(range(15_000, 20_000))}
    (nodes.folder / "nginx.conf").write_text(NGINX.format(
        user=subprocess.getoutput("id -un"), block=block, earlier_block=block.replace("proxy_http_version 1.1;", ""), **addresses))
    nodes.start("nginx", [os.environ["QULOUD_TEST_NGINX"], "-p", str(nodes.folder), "-e", "stderr", "-c", "nginx.conf"],
                until="start worker process ")
    return addresses["manual"], addresses["earlier"]


def a_cut_archive_does_not_pass_for_whole(nodes, client):
    def packs():
        return {path: path.stat().st_size for path in (nodes.folder / "mira/data/blobs").glob("*/*")}

    def download(proxy, kind="tar"):
        # The links name the latest snapshot, and date from before the damage, which a new link would find.
        url = f"http://{proxy}/quloud{links[kind]}"
        return subprocess.run(["curl", "--noproxy", "*", "--silent", "--fail", url], capture_output=True, check=False)

    def unpacks(archive):
        readers = [subprocess.run([tar, "-tf", "-"], input=archive, capture_output=True, check=False) for tar in ("tar", "bsdtar")]
        return [reader.returncode == 0 for reader in readers]

    def damage():
        """A new file each time: a download of what is known to be damaged is refused before it begins."""
        before = packs()
        backed_up(nodes, "films", {"b": os.urandom(128 << 10)})
        # Or the node would repair it.
        (folder / "b").unlink()
        for pack, size in packs().items():
            if size > before.get(pack, 0) + 100_000:
                with open(pack, "r+b") as file:
                    file.seek((before.get(pack, 0) + size) // 2)
                    file.write(bytes(100))

    # Each is one chunk and whole blocks of tar, so the cut falls between two members.
    folder = backed_up(nodes, "films", {f"a{number}": os.urandom(128 << 10) for number in range(40)})
    manual, earlier = start_nginx(nodes, client)
    links = {kind: address_of(client, folder, kind) for kind in ("tar", "zip")}
    whole = download(manual)
    check(whole.returncode == 0 and all(unpacks(whole.stdout)), "a folder comes through nginx")
    for kind in "tar", "zip":
        damage()
        cut = download(manual, kind)
        check(cut.returncode != 0, f"with the manual's block, curl fails on a damaged {kind} after {len(cut.stdout)} bytes")
    damage()
    cut = download(earlier)
    # The node refuses at once if its read-ahead has met the damage already.
    check(cut.returncode != 0 or not any(unpacks(cut.stdout)), f"over HTTP/1.0, tar fails on the {len(cut.stdout)} bytes")
    damage()
    check(not any(unpacks(nodes.attempt("dump", "latest", str(folder)).stdout)), "and so it does behind dump")


def minutes_are_saved_as_minutes(nodes, _):
    (nodes.folder / "usb").mkdir()
    nodes.ada("stores", "add", "usb", str(nodes.folder / "usb"), "--away-max", "1min")
    done = nodes.attempt("config", "check")
    check('away_max = "1min"' in (nodes.folder / "ada/node.toml").read_text() and b"months" not in done.stdout + done.stderr,
          "--away-max 1min raises no doubt")


if __name__ == "__main__":
    steps.play(prepare, [
        a_long_label_is_still_this_site, a_zip_stays_in_its_folder, a_line_keeps_its_bytes, a_search_is_never_for_nothing,
        a_name_does_not_steer_the_terminal, backticks_stay_in_a_name, a_cut_archive_does_not_pass_for_whole, minutes_are_saved_as_minutes])
