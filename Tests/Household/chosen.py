"""Films go to a disk alone, and documents to a friend too. Then the machine is recovered from each side."""

import os
import shlex

import peers
import readme
from disks import Disk
from machine import Machine
from network import BROKER_PORT
from own_stores import catches_up, findings, new_machine, recover
from story import eventually, expect

FILMS, FILM_SIZE = "/home/ada/Films", 6 * peers.MB


def story(internet):
    hub = Machine(internet.home(), "hub")
    hub.home.forward(BROKER_PORT, hub.address)
    peers.init(hub, "--no-owner")
    readme.start(hub)
    nas, usb = new_machine(internet, "nas"), Disk(internet, "usb")
    peers.join(hub, nas, 1)
    for path in f"{FILMS}/poster.txt", f"{FILMS}/notes.txt", f"{readme.DOCUMENTS}/letter.txt":
        nas.write(path, path * 100)
    nas.path(f"{FILMS}/long.mkv").write_bytes(os.urandom(FILM_SIZE))
    usb.plug(nas)
    nas.sudo("quloud stores add usb /mnt/usb")
    readme.start(nas)

    def at_the_friend():
        return sum(pack.stat().st_size for pack in hub.path("/var/lib/quloud/blobs").glob("??/*"))

    def has(machine, path):
        return machine.path(f"/srv/restored{path}").read_bytes() == nas.path(path).read_bytes()

    def the_friend_gets_no_film():
        nas.sudo(f"quloud sets add films {FILMS} --to ubs", 2).says('did you mean "usb"')
        nas.sudo(f"quloud sets add films {FILMS} --to usb --schedule manual")
        nas.sudo(f"quloud sets add documents {readme.DOCUMENTS} {FILMS}/poster.txt --schedule manual")
        for command in "backup films", "backup documents", "audit", "repair", "drill", "drill --recovery":
            nas.sudo(f"quloud {command}")
        nas.sudo("quloud status").says("films is on usb")
        nas.sudo("quloud share films@latest", 2).says("go only to usb")
        nas.sudo("quloud stores remove usb --force", 2).says("only destination of films")
        expect(0 < at_the_friend() < FILM_SIZE // 10, f"the friend has only {at_the_friend()} bytes")

    def a_set_is_suspended_and_renamed():
        nas.sudo("quloud sets suspend films")
        # The node saves the changed settings under a new catalog head, and is not green until that is stored.
        eventually("status is green", lambda: nas.sudo("quloud status", None).status == 0)
        nas.sudo("quloud status", None).says("films is suspended")
        nas.sudo("quloud sets resume films")
        nas.sudo("quloud sets rename films documents", 2).says("already exists")
        nas.sudo("quloud sets rename films movies")
        expect([one["set"] for one in nas.json("quloud snapshots")] == ["movies", "documents"], "its snapshot follows")
        nas.sudo("quloud sets remove movies")
        nas.sudo(f"quloud sets add movies {FILMS}", 2).says("would send them everywhere")
        nas.sudo(f"quloud sets add movies {FILMS} --to usb --schedule manual")
        nas.sudo("quloud backup documents")
        catches_up(nas, "usb")
        nas.stop()
        usb.unplug()

    def the_disk_alone_has_everything():
        new = new_machine(internet, "first")
        usb.plug(new, mode="ro")
        recover(new, "/mnt/usb", nas.words)
        new.sudo("quloud restore --all --to /srv/restored")
        expect(has(new, f"{FILMS}/long.mkv") and has(new, f"{readme.DOCUMENTS}/letter.txt"), "both sets are back")
        usb.unplug()

    def the_friend_has_the_documents_and_says_where_the_films_are():
        new = new_machine(internet, "second")
        code = shlex.quote(hub.json("quloud invite nas --replace --ticket")[0]["code"])
        new.sudo(f"quloud join hub.example {code} --recover --words-file -", 3, " ".join(nas.words))
        readme.start(new)
        new.sudo("quloud status", 3).says("not checked.*movies is on usb")
        expect("chunks_lost" not in findings(new), "nothing counts as lost")
        expect([one.get("to") for one in new.json("quloud sets")] == [None, ["usb"]], "the choice is back")
        new.sudo("quloud restore documents@latest --to /srv/restored")
        expect(has(new, f"{FILMS}/poster.txt"), "the file that is in both sets is back")
        usb.plug(new)
        new.sudo("quloud stores add usb /mnt/usb")
        eventually("the disk has been searched", lambda: not {"recovery_waits", "chunks_unchecked"} & findings(new).keys())
        new.sudo("quloud repair")
        expect(at_the_friend() < FILM_SIZE // 10, "the recovered node sends no film either")
        new.sudo("quloud sets edit movies --to @everywhere")
        eventually("the friend has the old snapshot of the widened set", lambda: at_the_friend() > FILM_SIZE)

    yield the_friend_gets_no_film
    yield a_set_is_suspended_and_renamed
    yield the_disk_alone_has_everything
    yield the_friend_has_the_documents_and_says_where_the_films_are
