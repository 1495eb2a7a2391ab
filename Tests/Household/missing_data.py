"""What users are told of faulty snapshots and lost data, and what a restart or a refused reload leaves alone."""

import json
import os
import shlex
from urllib.parse import unquote

import peers
import readme
from machine import Machine
from openapi import SERVER, Client
from peers import MB
from story import eventually, expect


def broker_id(hub):
    return hub.path("/var/lib/quloud/broker/broker.pid").read_text()


def story(internet):
    hub = Machine(internet.home(), "hub")
    hub.home.forward(4222, hub.address)
    peers.init(hub, "--no-holder --quorum 1")
    readme.start(hub)
    garden = peers.add_member(hub, "garden", 1, internet.home())
    client = Client(hub)
    for name in "letters/one", "letters/two":
        hub.write(f"/srv/{name}", name)

    def a_refused_address_leaves_the_broker_running():
        before = broker_id(hub)
        taken = hub.sudo("quloud config get page.listen").says(r":(\d+)")[1]
        for address in f"0.0.0.0:{taken}", "192.0.2.1:4222":
            expect(hub.sudo(f"quloud config set broker.listen {address}", None).status != 0, "it is refused")
            expect(broker_id(hub) == before, "the broker was not restarted")
        hub.sudo("quloud config set links.listen 192.0.2.1:4223", 2).says("not an address of this machine")

    def a_pause_outlasts_a_restart_and_is_no_failure():
        hub.namespaces.shell("mkdir -m 777 /srv/hooks")
        hub.sudo("quloud sets add slow /srv/letters -o before='touch /srv/hooks/began; sleep 600' "
                 "-o after='echo $QULOUD_RESULT >/srv/hooks/result'")
        try:
            eventually("the backup begins", hub.path("/srv/hooks/began").exists)
            hub.sudo("quloud pause 2h")
            result = eventually("its command runs", lambda: hub.path("/srv/hooks/result").exists()
                                and hub.path("/srv/hooks/result").read_text())
            hub.stop()
            readme.start(hub)
            seen = result, "paused until" in hub.sudo("quloud status", None).text
            expect(seen == ("paused\n", True), f"the command and status both say paused: {seen}")
        finally:
            hub.sudo("quloud sets remove slow", None)
            hub.sudo("quloud resume")

    def a_mistyped_path_is_no_damage():
        hub.sudo("quloud backup /srv/letters /srv/leters", 3)
        hub.sudo("quloud restore --all --to /srv/all").says("check the path")

    def every_reader_is_warned_of_a_faulty_snapshot():
        for number in range(200):
            hub.write(f"/srv/photos/{number}", os.urandom(5000).hex())
        hub.sudo("quloud backup /srv/photos")
        hub.namespaces.shell("rm /srv/photos/??*")
        snapshot = hub.json("quloud backup /srv/photos", 3)[-1]["snapshot"]
        words = hub.json(f"quloud share {snapshot} /srv/photos")[-1]["words"]
        told = {"open": garden.sudo(f"quloud open {shlex.join(words)} --to /srv/shared", None).text}
        code = hub.json("quloud page")[0]["code"]
        key = post(client, "session", None, {"code": code})["key"]
        paths = {"snapshot": snapshot, "paths": ["/srv/photos"]}
        told["share"] = str(post(client, "shares/create", key, paths))
        address = post(client, "download", key, paths)["address"]
        told["download"] = unquote(client.send("GET", address, None).headers.get("Quloud-Warnings", ""))
        mount = hub.begin("quloud mount /mnt")
        mount.shows("snapshots are mounted")
        hub.sudo("ls /mnt/other/latest/srv/photos")
        hub.sudo("umount /mnt")
        told["mount"] = mount.ends().text
        silent = [reader for reader, text in told.items() if "much smaller" not in text]
        expect(not silent, f"each reader is warned; not so: {silent}")

    yield a_refused_address_leaves_the_broker_running
    yield a_pause_outlasts_a_restart_and_is_no_failure
    yield a_mistyped_path_is_no_damage
    yield every_reader_is_warned_of_a_faulty_snapshot

    # The object's second version begins with the chunks of its first, which are on the other holder.
    hub.sudo("quloud vault create notes")
    token, reader = (hub.sudo(f"quloud token create {right} --vault notes --{right}").output.strip() for right in ("append", "read"))
    first = os.urandom(3 * MB)
    client.call("putObject", token, "notes", "film", body=first)
    garden.stop()
    attic = peers.add_member(hub, "attic", 1, internet.home())
    snapshot = client.call("putObject", token, "notes", "film", body=first + os.urandom(3 * MB)).json["snapshot"]
    readme.start(garden)
    attic.destroy()
    hub.sudo("quloud config set heal.automatic false")
    hub.sudo("quloud friends remove attic --force", None)

    def a_lost_object_gets_an_error_status():
        client.call("getObject", reader, "notes", "film", status=500)

    def no_advice_names_a_holder_or_an_original_that_is_gone():
        hub.sudo(f"quloud dump {snapshot} /quloud-objects/notes/film >/dev/null", 1).says("no current holder")
        hub.sudo("quloud status", None).says("no original of objects")

    yield a_lost_object_gets_an_error_status
    yield no_advice_names_a_holder_or_an_original_that_is_gone


def post(client, route, key, body):
    return client.send("POST", f"{SERVER.path}/{route}", key, json.dumps(body), {"Content-Type": "application/json"}).json
