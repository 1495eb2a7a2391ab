"""The threat model's advice for an owner's machine, followed as written, and what it is meant to stop."""

import hashlib
import json
import re
import socket
import ssl
import stat
from pathlib import Path

import loopback
import manual
import openapi
import peers
import readme
from circle import expect_unknown
from machine import HELPER, Machine
from network import LINK_PORT
from story import eventually, expect

PAGE, DATA, BLOBS = "docs/security.md", "/var/lib/quloud", "/srv/disk/quloud"
PASSPHRASE, PAGE_PORT = "seven green ladders", 7856
SECRET = "/home/ada/diary"
# Runs as a hook, and so with the rights of a service that was broken into.
PROBE = f"""
import tempfile
for attempt in (lambda: tempfile.NamedTemporaryFile(dir="/etc/quloud").close(), lambda: open("{SECRET}").close()):
    try:
        attempt()
        print("reached")
    except OSError:
        print("denied")
"""
# Takes the place of pg_dump, whose last words are in the backup's error.
DUMP_PROBE = f"""#!/bin/bash
read -r file <{SECRET}
read -r login <"$PGPASSFILE"
echo "file=[$file] descriptor=[${{login##*:}}] visible=[$* ${{PGPASSWORD-}}]" >&2
exit 1
"""


def restart(machine):
    machine.sudo("systemctl stop quloud")
    readme.start(machine)


def edit_unit(machine, text):
    """As `systemctl edit quloud` does."""
    override = "/etc/systemd/system/quloud.service.d/override.conf"
    machine.write(override, text)
    machine.path(override).chmod(0o644)
    restart(machine)


def probe(machine):
    machine.path("/tmp/probed").unlink(missing_ok=True)
    eventually("the probe has run", lambda: machine.sudo("quloud backup probe", None).status == 0)
    return machine.path("/tmp/probed").read_text().split()


def certificate(machine, port):
    """None if the handshake fails."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        with context.wrap_socket(loopback.connect(machine, port)) as connection:
            return connection.getpeercert(binary_form=True)
    except OSError:
        return None


def story(internet):
    hub = Machine(internet.home(), "hub")
    hub.home.forward(4222, hub.address)
    peers.init(hub, "--quorum 1")
    readme.start(hub)
    garden = Machine(internet.home(), "garden")
    peers.join(hub, garden, 1)
    garden.namespaces.shell(f"install -d -m 700 -o quloud {BLOBS}")
    garden.sudo(f"quloud config set holder.blob_dir {BLOBS}")
    garden.write(SECRET, "for nobody else\n")
    garden.write("/srv/probe.py", PROBE)
    garden.path("/srv/probe.py").chmod(0o644)
    garden.configure('[[backup]]\nname = "probe"\npaths = ["/srv/probe.py"]\nbefore = "python3 /srv/probe.py >/tmp/probed"')
    readme.start(garden)
    read_only, without_reading = manual.blocks(manual.section(PAGE, "Harden the service"))[:2]

    def other_users_reach_neither_keys_nor_sockets_nor_memory():
        modes = {path.name: stat.S_IMODE(path.stat().st_mode) for path in garden.path(DATA).iterdir()
                 if path.suffix in (".key", ".sock")}
        expect({"node.key", "owner.key", "control.sock"} <= set(modes) and set(modes.values()) == {0o600}, f"0600: {modes}")
        expect(stat.S_IMODE(garden.path(DATA).stat().st_mode) == 0o700, "the data directory has mode 0700")
        process = Path(f"/proc/{garden.node.pid}")
        # The kernel gives these files to root if a process can be neither dumped nor traced.
        expect((process / "mem").stat().st_uid == 0, "not even the node's own user can read its memory")
        expect(re.search(r"Max core file size +0 +0 ", (process / "limits").read_text()), "it leaves no core file")

    def post(route, key, **fields):
        return openapi.Client(garden).send("POST", f"/api/v1/{route}", key, json.dumps(fields), {"Content-Type": "application/json"})

    def sign_in():
        key = post("session", None, code=garden.json("quloud page")[0]["code"]).json["key"]
        return post("password", key, newPassword=PASSPHRASE).json["key"]

    def a_signed_in_browser_writes_nothing_without_the_password():
        eventually("there is a snapshot", lambda: garden.sudo("quloud backup probe", None).status == 0)
        key = sign_in()
        restore = {"snapshot": "latest", "paths": ["/srv/probe.py"], "target": "/srv/restored"}
        for route, fields in ("restores/start", restore), ("shares/open", {"code": "any", "target": "/srv/restored"}):
            for password in {}, {"password": "a wrong one"}:
                expect(post(route, key, **fields, **password).status == 403, f"{route} is refused")
        expect(not garden.path("/srv/restored").exists(), "nothing is written")
        expect(post("restores/start", key, **restore, password=PASSPHRASE).status == 202, "the password starts it")

    def sessions_end_if_another_server_has_taken_the_port():
        key = sign_in()
        garden.sudo("systemctl stop quloud")
        with loopback.socket_on(garden) as other:
            other.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            other.bind(("127.0.0.1", PAGE_PORT))
            other.listen()
            readme.start(garden)
        restart(garden)
        expect(post("resume", key).status == 401, "the key that the other server may have got is worthless")

    def the_printed_fingerprint_is_that_of_the_web_uis_certificate():
        garden.sudo("quloud config set page.own_certificate true")
        shown = eventually("the web UI speaks TLS", lambda: certificate(garden, PAGE_PORT))
        expect(hashlib.sha256(shown).hexdigest() in garden.sudo("quloud page").text.replace(":", "").lower(), "they are the same")

    def the_node_keeps_no_api_token():
        token = garden.sudo("quloud token create agent --log actions --append").output.strip()
        expect(re.fullmatch("quloud_[0-9a-f]{48}", token), "it has 192 bits")
        expect_unknown([token[7:], bytes.fromhex(token[7:])], [garden])

    def a_dump_program_reads_no_private_file_and_gets_only_its_own_password():
        def seen_by_dump(url):
            garden.sudo(f"quloud sets add shop --dump {url} --schedule manual")
            seen = garden.sudo("quloud backup shop", (1, 3)).says(r"file=\[(.*?)\] descriptor=\[(.*?)\] visible=\[(.*?)\]")
            garden.sudo("quloud sets remove shop")
            expect(not seen[1] and "sesame" not in seen[3], f"it reads no private file, and ps shows no password: {seen[0]}")
            return seen[2]

        garden.write("/srv/programs/99/bin/pg_dump", DUMP_PROBE)
        garden.namespaces.shell(f"chmod -R 755 /srv/programs; nsenter --target={garden.node.pid} --mount "
                                "mount --bind /srv/programs /usr/lib/postgresql")
        garden.sudo("quloud sets password postgresql://ada@localhost:5433/shop", given="sesame\n")
        expect(seen_by_dump("postgresql://ada@localhost:5433/shop") == "sesame", "it gets the password of its login")
        for login in "eve@localhost:5433", "ada@hub.example:5433", "ada@localhost:5434":
            expect(not seen_by_dump(f"postgresql://{login}/shop"), f"{login} gets none")

    def a_service_with_a_read_only_configuration_cannot_change_it():
        expect(probe(garden) == ["reached"] * 2, "the packaged service can replace files in /etc/quloud")
        edit_unit(garden, read_only)
        expect(probe(garden) == ["denied", "reached"], "it still reads the files that it backs up")
        garden.sudo("quloud sets add diary /home/ada/diary")
        eventually("root's edit is in force", lambda: garden.sudo("quloud backup diary", None).status == 0)

    def a_node_that_only_stores_needs_no_right_to_read():
        edit_unit(garden, f"{read_only}\n{without_reading}")
        expect(probe(garden) == ["denied"] * 2, "the service reads no private file")
        eventually("it stores for hub", lambda: hub.sudo("quloud backup /etc/hosts", None).status == 0)
        hub.sudo("quloud dump latest /etc/hosts").says("hub.example")
        socket_unit = Path(HELPER).parent.name + ".socket"
        expect(f"systemctl mask --now {socket_unit}" in manual.section(PAGE, "Harden the service"),
               "the advice includes the helper, through which the service can make any user's file readable")
        edit_unit(garden, "")

    def the_service_unlocks_its_key_only_with_the_credential():
        garden.begin("quloud key passphrase").answer("new passphrase: ", PASSPHRASE).answer("repeat.*: ", PASSPHRASE).ends()
        expect(f"\n3 {256 << 20}\n" in garden.path(f"{DATA}/owner.key").read_text(), "three passes over 256 MiB")
        restart(garden)
        garden.sudo("quloud snapshots", 12).says("passphrase")
        credential = re.search(r"`(/etc/credstore/\S+)`", manual.section(PAGE, "Protect the machine's disk"))[1]
        garden.write(credential, f"{PASSPHRASE}\n")
        restart(garden)
        eventually("the service backs up", lambda: garden.sudo("quloud backup probe", None).status == 0)

    def without_links_no_port_is_open_and_no_member_is_dialled():
        expect(f":{LINK_PORT} " in garden.namespaces.shell("ss -Hltn"), "the link port is open by default")
        garden.sudo("quloud config set links.enabled false")
        restart(garden)
        eventually("the relay carries a backup", lambda: garden.sudo("quloud backup probe", None).status == 0)
        expect(f":{LINK_PORT} " not in garden.namespaces.shell("ss -Hltn"), "the link port is closed")
        expect(peers.listed_path(garden, hub) != "direct" and peers.listed_path(hub, garden) != "direct", "there is no link")

    def a_copy_of_the_node_key_saves_what_friends_have_stored():
        eventually("hub has backed up", lambda: hub.sudo("quloud backup /etc/passwd", None).status == 0)
        key = garden.path(f"{DATA}/node.key").read_text()
        garden.destroy()
        new = Machine(garden.home, "garden")
        garden.path("/srv/disk").rename(new.path("/srv/disk"))
        new.write("~/node.key", key)
        inviting, code = readme.invite(hub, "garden --replace")
        for line in manual.commands(PAGE, "Keep your friends' data"):
            if "quloud join" in line:
                new.begin(re.sub(readme.CODE, code, line)).answer("starting at word 1: ", " ".join(garden.words)).ends()
                inviting.ends()
            else:
                new.sudo(line)
        eventually("hub's files come back from the new machine",
                   lambda: "ada" in hub.sudo("quloud dump latest /etc/passwd", None).output)
        peers.audit(hub)

    yield other_users_reach_neither_keys_nor_sockets_nor_memory
    yield a_signed_in_browser_writes_nothing_without_the_password
    yield sessions_end_if_another_server_has_taken_the_port
    yield the_printed_fingerprint_is_that_of_the_web_uis_certificate
    yield the_node_keeps_no_api_token
    yield a_dump_program_reads_no_private_file_and_gets_only_its_own_password
    yield a_service_with_a_read_only_configuration_cannot_change_it
    yield a_node_that_only_stores_needs_no_right_to_read
    yield the_service_unlocks_its_key_only_with_the_credential
    yield without_links_no_port_is_open_and_no_member_is_dialled
    yield a_copy_of_the_node_key_saves_what_friends_have_stored
