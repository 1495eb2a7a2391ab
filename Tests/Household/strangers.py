"""Open networks: strangers join with a link, and nobody learns who they or the members are."""

import re
import socket
import time
from pathlib import Path

import peers
import readme
from machine import Machine
from network import BROKER_PORT, shell
from peers import MB, Films, back_up
from routers import set_clock
from story import eventually, expect
from versions import previous_release


def facts(machine):
    return machine.json("quloud strangers")[0]


def stored(machine):
    return facts(machine)["offer"]["storedBytes"]


def found(internet, options="--no-holder", program=None):
    hub = Machine(internet.home(), "hub", program)
    hub.home.forward(BROKER_PORT, hub.address)
    hub.words = hub.json(f"quloud init --listen 0.0.0.0:{BROKER_PORT} {options}")[0]["words"]
    hub.sudo("quloud config set broker.public_host hub.example")
    hub.sudo("quloud config set strangers.work_bits 10")
    readme.start(hub)
    return hub


def open_door(hub, options="--rate 200Mbit/s --rate-each 100Mbit/s"):
    return hub.sudo(f"quloud strangers open {options}").says(r"quloud://\S+")[0]


def overhear(machine):
    """Before the node starts."""
    shell(f"cc -shared -fPIC -o {machine.path('/srv/overhear.so')} {Path(__file__).with_name('overhear.c')}")
    machine.path("/srv/heard").mkdir()
    machine.path("/srv/heard").chmod(0o777)
    machine.variables = {"LD_PRELOAD": "/srv/overhear.so"}


def add_member(hub, name, quorum):
    machine = Machine(hub.home.internet.home(), name)
    peers.join(hub, machine, quorum)
    machine.sudo("quloud config set holder.capacity 1GiB")
    overhear(machine)
    readme.start(machine)
    return machine


def add_stranger(internet, link, name, options):
    machine = Machine(internet.home(), name)
    machine.printed = machine.sudo(f"quloud join {link} {options}").text
    overhear(machine)
    readme.start(machine)
    return machine


def add_holder(internet, link, name):
    machine = add_stranger(internet, link, name, "--no-owner")
    machine.sudo("quloud strangers offer 1GiB --each 100MiB")
    return machine


def knowledge(machine):
    """All that its node has received, stored and logged."""
    files = [machine.log, *machine.path("/srv/heard").iterdir(), *machine.path("/var/lib/quloud").rglob("*")]
    known = b""
    for path in files:
        try:
            known += path.read_bytes() if path.is_file() else b""
        except FileNotFoundError:
            continue
    return known


def expect_unknown(other, machine, with_id=False):
    known = knowledge(machine)
    # Four bytes alone would turn up in ciphertext now and then.
    marks = [other.name.encode(), b"\xff\xff" + socket.inet_aton(other.home.public)]
    if with_id:
        node = peers.status(other)["node"]
        marks += [node[:32].encode(), bytes.fromhex(node)]
    found_marks = [mark for mark in marks if mark in known]
    found_marks += re.findall(re.escape(other.home.public).encode() + rb"\D", known)
    expect(not found_marks, f"{machine.name} knows nothing of {other.name}: {found_marks[:3]}")


def recover(lost, line, words):
    lost.destroy()
    new = Machine(lost.home, lost.name)
    new.write("~/words", " ".join(words))
    new.sudo(f"{line} --words-file - <words")
    readme.start(new)
    return new


def expect_restored(films, new):
    new.sudo(f"quloud restore {films.snapshot} --to /srv/restored")
    expect(readme.has_files_of(films.machine, new, folders=[films.folder]), "the files come back")


def story(internet):
    hub = found(internet)
    garden = add_member(hub, "rosegarden", 1)
    garden.sudo("quloud strangers offer 1GiB", 2).says("not open to strangers")
    link = open_door(hub)
    ghost = add_stranger(internet, link, "whistleblower", "--pseudonymous --quorum 2")
    ghost.sudo("quloud config set node.label whistleblower-home")
    films = Films.write(ghost, 2 * MB)

    def nobody_stores_for_strangers_by_default():
        expect(ghost.sudo(f"quloud backup {films.folder}", None).status != 0, "the backup fails")
        expect(peers.status(garden)["holder"]["chunks"] == 0, "the member holds nothing")

    yield nobody_stores_for_strangers_by_default
    garden.sudo("quloud strangers offer 1GiB")
    kiosk = add_holder(internet, link, "kiosk")

    def a_pseudonymous_owner_backs_up_audits_and_restores():
        films.back_up().restore()
        peers.audit(ghost)
        expect(min(stored(garden), stored(kiosk)) > 2 * MB, "both holders have a copy")
        expect(peers.status(garden)["holder"]["chunks"] == 0, "it takes none of the friends' space")
        ghost.sudo("quloud status").says("on 2 holders, who may all be one person")

    def a_pseudonym_takes_no_other_role():
        ghost.sudo("quloud strangers offer 1GiB", 2).says("pseudonymous")
        invitation = hub.json("quloud invite friend")[0]
        expect(invitation["isTicket"], "an open network issues only long codes")
        ghost.sudo(f"quloud join hub.example {invitation['code']}", 2).says("pseudonymous")
        line = f"quloud join hub.example {invitation['code']} --recover --strangers --words-file -"
        Machine(kiosk.home, "named").sudo(line, 2, given=" ".join(readme.words_in(ghost.printed))).says("pseudonymous")
        kiosk.sudo(f"quloud join {link} --pseudonymous", 2).says("existing node")

    def a_member_stores_with_strangers_only_by_choice():
        own, before = Films.write(garden, 2 * MB), stored(kiosk)
        expect(garden.sudo(f"quloud backup {own.folder}", None).status != 0 and stored(kiosk) < before + MB, "nothing is stored")
        garden.sudo("quloud strangers store on")
        own.back_up().restore()
        peers.audit(garden)
        copies = peers.status(garden)["strangers"]["copies"]
        expect(copies["withFriends"] == 0 < copies["withStrangers"] and len(copies["dependent"]) == 1, copies)
        garden.sudo("quloud status --if-lost strangers", 3).says("2 files")
        garden.sudo("quloud strangers store off", 3).says("could not be restored")

    def nobody_learns_a_name_or_an_address():
        token = peers.status(ghost)["node"][:32].encode()
        for holder in garden, kiosk:
            heard = b"".join(path.read_bytes() for path in holder.path("/srv/heard").iterdir())
            expect(token in heard and len(heard) > 2 * MB, "the test hears what the holder receives")
            expect_unknown(ghost, holder)
        for stranger in ghost, kiosk:
            expect_unknown(garden, stranger, with_id=True)

    def the_phrase_and_the_link_recover_behind_a_closed_door():
        hub.sudo("quloud strangers close")
        Machine(kiosk.home, "late").sudo(f"quloud join {link}", 1).says("accepts no new strangers")
        line = re.search(r"quloud join \S+ --recover", ghost.printed)[0]
        new = recover(ghost, line, readme.words_in(ghost.printed))
        expect_restored(films, new)
        expect(facts(new)["copies"]["holders"] == 2, "it finds both copies")
        expect(facts(new)["isPseudonymous"] and facts(hub)["door"]["count"] == 2, "it has its old place")

    def the_host_expels_a_stranger():
        hub.sudo(f"quloud strangers expel {peers.status(kiosk)['node'][:12]}")
        eventually("it is told", lambda: "expelled" in kiosk.sudo("quloud status", None).text)
        expect(facts(hub)["door"]["count"] == 1, "its place is free")

    def the_host_undoes_that():
        hub.sudo("quloud strangers readmit 0000", 10)
        hub.sudo(f"quloud strangers readmit {peers.status(kiosk)['node'][:12]}")
        kiosk.sudo("quloud reload")
        eventually("it has its place again", lambda: facts(hub)["door"]["count"] == 2)
        eventually("it is told", lambda: "expelled" not in kiosk.sudo("quloud status", None).text)

    def a_new_member_takes_over_from_strangers():
        def copies():
            return peers.status(garden)["strangers"]["copies"]

        add_member(hub, "attic", 1)
        eventually("it has the replicas", lambda: garden.sudo("quloud repair", None) and copies()["withFriends"])
        eventually("the strangers' are released", lambda: garden.sudo("quloud audit", None)
                   and garden.sudo("quloud repair", None) and not copies()["withStrangers"])

    yield a_pseudonymous_owner_backs_up_audits_and_restores
    yield a_pseudonym_takes_no_other_role
    yield a_member_stores_with_strangers_only_by_choice
    yield nobody_learns_a_name_or_an_address
    yield the_phrase_and_the_link_recover_behind_a_closed_door
    yield the_host_expels_a_stranger
    yield the_host_undoes_that
    yield a_new_member_takes_over_from_strangers


def limits(internet):
    hub = found(internet, "--quorum 1")
    garden = add_member(hub, "rosegarden", 1)
    garden.sudo("quloud config set links.enabled false")
    link = open_door(hub)
    kiosk = add_holder(internet, link, "kiosk")
    ghost = add_stranger(internet, link, "whistleblower", "--pseudonymous --quorum 1")
    films = back_up(ghost, MB)

    def friends_go_first():
        garden.sudo("quloud strangers store on")
        back_up(garden)
        garden.sudo("quloud status --if-lost strangers")

    def the_space_promised_to_friends_stays_free():
        garden.sudo("quloud config set holder.capacity 1000TiB")
        expect(garden.json("quloud strangers offer 1GiB")[0]["offer"]["freeBytes"] == 0, "strangers get nothing")
        garden.sudo("quloud config set holder.capacity 1GiB")
        eventually("they get their space", lambda: facts(garden)["offer"]["freeBytes"] > 1000 * MB)

    def data_moves_off_a_holder_that_withdraws():
        kiosk.sudo("quloud node drain", 3).says("strangers offer 0")
        kiosk.sudo("quloud strangers offer 1GiB --folder /srv/other", 2).says("move the contents first")
        kiosk.sudo("quloud strangers offer 0").says("withdrawn")
        kiosk.stop()
        kiosk.sudo("quloud status", 3).says("not running")
        kiosk.variables = {}
        set_clock(kiosk, 20 * 86_400)
        readme.start(kiosk)
        set_clock(kiosk, 0)
        expect(stored(kiosk) > MB, "a wrong clock at boot does not end the notice")
        eventually("it has moved", lambda: ghost.sudo("quloud heal", None) and stored(garden) > MB)
        kiosk.sudo("quloud strangers offer 0 --now")
        expect(not kiosk.path("/var/lib/quloud/strangers").exists(), "the data is deleted")
        films.restore()

    def a_lost_copy_is_repaired():
        for pack in garden.path("/var/lib/quloud/strangers/blobs").glob("??/*"):
            pack.unlink()
        garden.sudo("quloud scrub", 4).says("damaged or missing")
        expect(garden.json("quloud holdings")[0]["strangers"]["damagedChunks"] > 0, "holdings shows the damage")
        kiosk.sudo("quloud strangers offer 1GiB")
        expect(ghost.json("quloud audit --all", None)[-1]["lost"], "the audit finds the loss")
        eventually("it is repaired", lambda: ghost.sudo("quloud heal", None).status == 0)
        films.restore()

    def a_scrub_reports_either_store_without_the_other():
        garden.sudo("quloud config set holder.enabled false")
        garden.sudo("quloud scrub", (0, 4)).says("chunk")
        expect("strangers" in garden.json("quloud holdings")[0], "holdings shows the strangers' store")
        garden.sudo("quloud config set holder.enabled true")
        garden.stop()
        folder = garden.path("/var/lib/quloud/strangers")
        aside = folder.rename(folder.with_name("aside"))
        folder.touch()
        readme.start(garden)
        garden.sudo("quloud scrub", (1, 2, 3)).says("of members: 0 damaged")
        garden.stop()
        folder.unlink()
        aside.rename(folder)
        readme.start(garden)

    def a_flood_is_metered_and_holds_up_no_friend():
        open_door(hub, "--rate 100kB/s --rate-each 50kB/s")
        before, began = hub.home.bytes_on_line(), time.monotonic()
        flood = ghost.begin(f"quloud backup {Films.write(ghost, 60 * MB).folder}")
        eventually("it floods", lambda: hub.home.bytes_on_line() > before + MB / 4)
        # At the strangers' pace, this would outlast the story's patience.
        back_up(garden, 20 * MB).restore()
        sent = ghost.home.bytes_uploaded()
        expect(sent < 12 * MB + 60_000 * (time.monotonic() - began), f"the stranger has sent {sent} bytes")
        open_door(hub)
        flood.ends()

    def a_quota_holds():
        for holder in garden, kiosk:
            holder.sudo("quloud strangers offer 1GiB --each 1MiB")
        before = stored(garden) + stored(kiosk)
        expect(ghost.sudo(f"quloud backup {Films.write(ghost, 20 * MB).folder}", None).status != 0, "the backup fails")
        expect(stored(garden) + stored(kiosk) < before + 5 * MB, "little more is stored")

    def a_full_network_with_a_new_link_takes_back_only_its_own():
        newer = open_door(hub, "--max 2 --new-link")
        late = Machine(kiosk.home, "late")
        late.sudo(f"quloud join {link}", 1).says("replaced")
        late.sudo(f"quloud join {newer}", 1).says("as many strangers")
        late.sudo(f"quloud join {newer[:-64]}{'0' * 40}{newer[-24:]}", None).says("not the one")
        expect_restored(films, recover(ghost, f"quloud join {newer} --recover", readme.words_in(ghost.printed)))

    def a_stranger_leaves_and_the_host_locks_the_rest_out():
        kiosk.sudo("quloud leave --force")
        expect(facts(hub)["door"]["count"] == 1, "its place is free")
        hub.sudo("quloud strangers store on")
        hub.sudo("quloud strangers offer 1GiB")
        hub.sudo("quloud strangers off", 3).says("would lose access")
        hub.sudo("quloud strangers off --force")
        back_up(garden).restore()

    yield friends_go_first
    yield the_space_promised_to_friends_stays_free
    yield data_moves_off_a_holder_that_withdraws
    yield a_lost_copy_is_repaired
    yield a_scrub_reports_either_store_without_the_other
    yield a_flood_is_metered_and_holds_up_no_friend
    yield a_quota_holds
    yield a_full_network_with_a_new_link_takes_back_only_its_own
    yield a_stranger_leaves_and_the_host_locks_the_rest_out


def recoveries(internet):
    """Both owners have their only copy with a stranger."""
    hub = found(internet, "--no-holder --quorum 1")
    open_door(hub)
    link = open_door(hub, "--new-link")
    add_holder(internet, link, "kiosk")
    hub.sudo("quloud strangers store on")
    films = back_up(hub, MB)
    new_hub = recover(hub, f"quloud recover --listen 0.0.0.0:{BROKER_PORT} --strangers", hub.words)

    def the_host_recovers_and_keeps_its_link():
        expect_restored(films, new_hub)
        expect(facts(new_hub)["door"]["link"] == link, "the link is the same")

    def a_member_recovers():
        garden = add_member(new_hub, "rosegarden", 1)
        garden.sudo("quloud strangers store on")
        own = back_up(garden, MB)
        code = new_hub.json("quloud invite rosegarden --replace")[-1]["code"]
        new = recover(garden, f"quloud join hub.example {code} --recover --strangers", garden.words)
        expect_restored(own, new)
        expect("copies" in facts(new), "it goes on storing with strangers")

    yield the_host_recovers_and_keeps_its_link
    yield a_member_recovers


def previous(internet):
    hub = found(internet, "--quorum 1")
    shed = Machine(internet.home(), "shed", previous_release())
    link = open_door(hub)
    peers.join(hub, shed, 1)
    readme.start(shed)

    def an_older_member_stores_nothing_for_strangers():
        ghost = add_stranger(internet, link, "whistleblower", "--pseudonymous --quorum 1")
        expect(ghost.sudo(f"quloud backup {Films.write(ghost).folder}", None).status != 0, "the backup fails")
        expect(peers.status(shed)["holder"]["chunks"] == 0, "it holds nothing")

    def it_owns_and_holds_as_before():
        back_up(shed).restore()
        back_up(hub).restore()

    yield an_older_member_stores_nothing_for_strangers
    yield it_owns_and_holds_as_before


STORIES = {"open-network": story, "open-limits": limits, "open-recovery": recoveries, "open-previous": previous}
