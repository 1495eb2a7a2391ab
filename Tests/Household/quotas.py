"""Limits that hold through recoveries and restarts, and the ways to set and meet them."""

import re

import peers
import readme
from machine import Machine
from peers import MB, Films, back_up
from story import eventually, expect
from strangers import add_holder, add_stranger, found, open_door, recover, stored
from versions import previous_release


def restart(machine):
    machine.stop()
    readme.start(machine)


def seats(internet):
    hub = found(internet)
    hub.sudo("quloud config set strangers.joins_per_hour 2")
    link = open_door(hub)
    kiosk = add_holder(internet, link, "kiosk")
    kiosk.sudo("quloud strangers offer 1GiB --each 10MB")
    first = add_stranger(internet, link, "ghost", "--pseudonymous --quorum 1")
    words = readme.words_in(first.printed)
    films = back_up(first, 8 * MB)

    def the_joins_of_the_last_hour_outlast_a_restart():
        restart(hub)
        Machine(kiosk.home, "late").sudo(f"quloud join {link}", 1).says("too many joins")

    def a_recovery_brings_no_new_quota():
        ghost = first
        for _ in range(2):
            ghost.destroy()
            ghost = Machine(ghost.home, "ghost")
            # Its node is not started, because that would renew the old chunks under the new id.
            ghost.sudo(f"quloud join {link} --recover --words-file -", given=" ".join(words))
            ghost.sudo(f"quloud backup {Films.write(ghost, 8 * MB).folder}", (1, 3)).says("is full")
            expect(stored(kiosk) < 13 * MB, f"the stranger has stored {stored(kiosk)} bytes")
            restart(kiosk)
        ghost = recover(ghost, f"quloud join {link} --recover", words)
        ghost.sudo(f"quloud restore {films.snapshot} --to /srv/restored")
        node = peers.status(ghost)["node"]

        def taken_over():
            held = kiosk.json("quloud holdings")[0]["members"]
            return sum(member["storedBytes"] for member in held if member["id"] == node)

        eventually("its new id has taken over its chunks", lambda: taken_over() > 8 * MB)

    def an_offer_below_what_is_held_says_how_to_meet_it():
        kiosk.sudo("quloud strangers offer 5MB").says("more than the offer.*strangers offer 0")

    yield the_joins_of_the_last_hour_outlast_a_restart
    yield a_recovery_brings_no_new_quota
    yield an_offer_below_what_is_held_says_how_to_meet_it


def previous_host(internet):
    link = open_door(found(internet, program=previous_release("QULOUD_0_4", "0.4")))
    add_holder(internet, link, "kiosk")

    def a_holder_stores_although_its_host_knows_no_quota_groups():
        back_up(add_stranger(internet, link, "ghost", "--quorum 1"), MB).restore()

    yield a_holder_stores_although_its_host_knows_no_quota_groups


def members(internet):
    hub = found(internet, "--quorum 1")
    hub.sudo("quloud config set holder.capacity 100MiB")
    garden, shed = (Machine(internet.home(), name) for name in ("garden", "shed"))

    def quota_of(name):
        friends = hub.json("quloud friends")[0]["friends"]
        return next(friend.get("grantBytes") for friend in friends if friend["name"] == name)

    def an_invitation_proposes_a_quota_and_imposes_none():
        invited = hub.sudo("quloud invite garden --ticket")
        code = invited.says(r"quloud join \S+ (\S+)")[1]
        joined = garden.sudo(f"quloud join hub.example {code} --quorum 1")
        readme.start(garden)
        invited.says("garden has no quota.*--quota 50MiB")
        joined.says("gives each a quota")
        expect(quota_of("garden") is None, "a script that knows nothing of quotas gets none")

    def a_lowered_capacity_says_how_to_meet_it():
        films = back_up(garden, 8 * MB)
        hub.sudo("quloud config set holder.capacity 5MB").says("more than its capacity")
        command = re.search(r"quloud quota garden \S+ --shrink-by 14d", hub.sudo("quloud status", None).text)
        expect(command, "status names the command")
        hub.sudo(command[0])
        hub.sudo("quloud status", None).says("wait until garden")
        peers.join(hub, shed, 1)
        readme.start(shed)

        def needed():
            garden.sudo("quloud heal", None)
            return hub.json("quloud holdings")[0]["stored"]["bytes"]

        eventually("the excess has moved", lambda: needed() <= 5 * MB)
        hub.sudo("quloud status", None).says("trash is emptied")
        films.restore()

    def the_quota_of_an_invitation_outlasts_a_restart():
        code = hub.json("quloud invite attic --ticket --quota 3MB")[0]["code"]
        restart(hub)
        Machine(shed.home, "attic").sudo(f"quloud join hub.example {code}")
        expect(quota_of("attic") == 3 * MB, "the member has its quota from the start")

    yield an_invitation_proposes_a_quota_and_imposes_none
    yield a_lowered_capacity_says_how_to_meet_it
    yield the_quota_of_an_invitation_outlasts_a_restart


STORIES = {"seat-quotas": seats, "seat-quotas-previous": previous_host, "member-quotas": members}
