"""Usage: image.py [IMAGE]

Runs the container image in Podman with the compose file beside it, as on a NAS: setup in a browser, a friend through the
published ports, a backup, a new container, and a recovery. Podman has a network of its own.
"""

import re
import shutil
import tempfile
from pathlib import Path

import artifacts
import confinement
from engine import ADDRESS, Engine
from fleet import make_files, same
from machine import Failed
from web_client import PASSWORD, Browser, eventually, expect, link_in

NODE, HELPER, FRIEND = "nas_node_1", "nas_restore-helper_1", "friend"
RELAXED = "--env=QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM=true", "--env=QULOUD_HOLDER_RESERVE_FREE=1 MiB"


def compose(engine, *words, settings=(), **options):
    return engine.does(*settings, "podman-compose", "--project-name", "nas", *words, **options)


def does(engine, line, container=NODE, **options):
    return engine.does("podman", "exec", container, "sh", "-c", line, **options)


def opens_the_link(engine, container=NODE, port=7856):
    eventually("the container prints a link", lambda: link_in(engine.does("podman", "logs", container)))
    return Browser(engine.process.pid, engine.does("podman", "logs", container), f"{ADDRESS}:{port}", f"nas.local:{port}")


def sets_up(engine):
    compose(engine, "up", "--detach")
    browser = opens_the_link(engine)
    engine.does("podman", "healthcheck", "run", NODE)
    browser.reads_the_manual()
    offer = browser.ask("setup")
    expect(offer["isInContainer"] and "warning" not in offer, "the wizard answers as nas.local, and knows the container", offer)
    return browser, browser.creates_a_node(name="attic", address=ADDRESS, pageHost="nas.local")


def pairs(engine):
    address, code = re.search(r"quloud join (\S+) (\S+)", does(engine, "quloud invite garden --ticket")).groups()
    expect(address == f"{ADDRESS}:4222", "invitations have the address that was given in the browser", address)
    engine.does("podman", "run", "--detach", "--name", FRIEND, "--network=host", "--publish-all=false", *RELAXED,
                "--env=QULOUD_PAGE_LISTEN=127.0.0.1:7857", "--env=QULOUD_LINKS_LISTEN=0.0.0.0:14223", "quloud")
    eventually("the friend waits for its setup", lambda: "code=" in engine.does("podman", "logs", FRIEND))
    said = does(engine, f"quloud join {address} {code} --quorum 1", FRIEND)
    expect("joined attic" in said, "a friend joins through the published port, and sees the name", said)
    expect("starts by itself" in said, "nobody is told to start the node", said)
    eventually("the friend runs", lambda: "node.started" in engine.does("podman", "logs", FRIEND))
    said = does(engine, "quloud status", FRIEND, status=None)
    expect("/var/lib/quloud and /etc/quloud are not on a volume" in " ".join(said.split()), "no volume is a finding", said)


def restores_in_place(engine, browser):
    file = engine.folder / "files/large"
    saved = file.read_bytes()
    file.write_text("edited")
    does(engine, "! touch /files/large")
    browser.ask("restores/start", {"snapshot": "documents", "paths": ["/files/large"], "target": "/", "overwrite": True,
                                   "password": PASSWORD})
    jobs = eventually("the restore ends", lambda: [job for job in browser.ask("jobs") if job["isDone"]])
    expect(file.read_bytes() == saved and file.stat().st_uid == 1026, "the helper's container restores in place", jobs)
    shutil.rmtree(file.with_name(".quloud-aside"))


def refuses_mistakes(engine):
    (engine.folder / "share").mkdir()
    (engine.folder / "share/photo").touch()
    mistakes = {"--env=TZ=Europe/Berln": "is not a time zone", "--user=1026": "this container runs as 1026",
                f"--volume={engine.folder}/share:/var/lib/quloud": "has other files", "--cap-drop=ALL": "cannot give"}
    for option, reason in mistakes.items():
        said = engine.does("podman", "run", "--rm", "--network=none", option, "quloud", status=1)
        expect(reason in said, f"{option} is refused, with the reason", said)
    expect("+0530" in does(engine, "TZ=Asia/Calcutta date +%z"), "the image knows the old names of time zones")
    said = does(engine, "quloud restore documents --to /srv/elsewhere")
    expect("not on a volume" in said, "a restore that would end with the container says so", said)


def recovers(engine, words):
    compose(engine, "down", "--volumes", "--timeout", "0")
    compose(engine, "up", "--detach")
    opens_the_link(engine).sets_up(action="recover", phrase=words, name="attic", address=ADDRESS, pageHost="nas.local")
    eventually("the files come back", lambda: does(engine, "quloud restore documents --to /srv/quloud-restored/all"))
    restored = engine.files_of(NODE) / "srv/quloud-restored/all/files"
    expect(same(engine.folder / "files", restored), "a new container with new volumes recovers every file")


def story(image, folder):
    text = image.with_name("compose.yaml").read_text()
    # The test's folder may be on any file system.
    (folder / "compose.yaml").write_text(text.replace("environment:\n", "environment:\n" + "".join(
        f'      {name}: "{value}"\n' for _, name, value in (option.split("=") for option in RELAXED))))
    make_files(folder / "files")
    (folder / "files/large").chmod(0o600)
    shutil.chown(folder / "files/large", 1026)
    shutil.chown(folder / "files", 1026)
    engine = Engine(folder)
    try:
        engine.does("podman", "load", "--input", image)
        browser, words = sets_up(engine)
        pairs(engine)
        browser.adds_a_set("documents", "/files")
        eventually("a backup succeeds", lambda: does(engine, "quloud backup documents"))
        confinement.check(lambda line: does(engine, line), engine.files_of(NODE), "/opt/quloud/lib/nats-server")
        # As after a move with root's cp -r.
        does(engine, "chown 0 /var/lib/quloud /var/lib/quloud/*.key")
        compose(engine, "down")
        compose(engine, "up", "--detach")
        eventually("the session works in the new container", browser.is_signed_in_to_a_node)
        eventually("an audit passes", lambda: does(engine, "quloud audit"))
        engine.does("podman", "healthcheck", "run", NODE)
        expect("volume" not in does(engine, "quloud status", status=None), "a new container goes on with the volumes")
        restores_in_place(engine, browser)
        refuses_mistakes(engine)
        recovers(engine, words)
    except Failed as reason:
        logs = [engine.does("podman", "logs", "--tail=20", name, status=None) for name in (NODE, HELPER, FRIEND)]
        raise Failed("\n---\n".join([str(reason), *logs])) from None
    finally:
        engine.end()


if __name__ == "__main__":
    work = Path(tempfile.mkdtemp(prefix="quloud-image-", dir="/var/tmp"))
    try:
        artifacts.play(story, "image", work)
    finally:
        shutil.rmtree(work, ignore_errors=True)
