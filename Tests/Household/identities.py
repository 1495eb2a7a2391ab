"""What a recovery must not change: who is a pseudonym, and who was removed or expelled."""

import peers
import readme
from machine import Machine
from network import BROKER_PORT
from peers import MB, back_up
from story import eventually, expect
from strangers import add_holder, add_member, add_stranger, facts, found, open_door, recover
from versions import previous_release


def expect_refused(hub, line, words, cause):
    """Leaves no node on the machine, and none at the host."""
    def known():
        return hub.json("quloud friends")[0]["friends"], facts(hub)["door"]["count"]

    machine, before = Machine(hub.home.internet.home(), "new"), known()
    files = sorted(machine.path("/var/lib/quloud").rglob("*"))
    machine.sudo(f"{line} --words-file -", 2, given=" ".join(words)).says(cause)
    expect(sorted(machine.path("/var/lib/quloud").rglob("*")) == files, "the data directory is as it was")
    expect(not machine.path(machine.configuration).exists(), "there is no configuration")
    expect(known() == before, "the host has no new member or stranger")


def pseudonyms(internet):
    hub = found(internet)
    link = open_door(hub)
    add_holder(internet, link, "kiosk")
    ghost = add_stranger(internet, link, "ghost", "--pseudonymous --quorum 1")
    words = readme.words_in(ghost.printed)
    back_up(ghost, MB)

    def as_member(phrase):
        code = hub.json("quloud invite ada")[0]["code"]
        expect_refused(hub, f"quloud join hub.example {code} --recover --strangers", phrase, "belongs to a pseudonymous")

    def a_pseudonym_is_not_recovered_as_a_member():
        as_member(words)
        expect(hub.json("quloud friends")[0]["invited"], "the invitation is unused")
        expect_refused(hub, "quloud recover --from hub.example --wait 5s", words, "belongs to a pseudonymous")

    def a_member_is_not_recovered_as_a_pseudonym():
        garden = add_member(hub, "garden", 1)
        garden.sudo("quloud strangers store on")
        back_up(garden, MB)
        expect_refused(hub, f"quloud join {link} --recover --pseudonymous", garden.words, "is not pseudonymous")

    def another_setting_ends_no_pseudonym():
        ghost.sudo("quloud config set strangers.pseudonymous false")
        code = hub.json("quloud invite eva")[0]["code"]
        ghost.sudo(f"quloud join hub.example {code}", 2).says("pseudonymous")

    def a_pseudonym_of_the_previous_release_is_known_by_its_settings():
        old = Machine(internet.home(), "old", previous_release("QULOUD_0_4", "0.4"))
        phrase = old.json(f"quloud join {link} --pseudonymous --quorum 1")[-1]["words"]
        back_up(old, MB)
        as_member(phrase)
        expect(facts(recover(old, f"quloud join {link} --recover --pseudonymous", phrase))["isPseudonymous"], "it stays one")

    yield a_pseudonym_is_not_recovered_as_a_member
    yield a_member_is_not_recovered_as_a_pseudonym
    yield another_setting_ends_no_pseudonym
    yield a_pseudonym_of_the_previous_release_is_known_by_its_settings


def removals(internet):
    """The removed member and the expelled stranger keep running."""
    hub = found(internet, "--no-holder --quorum 1")
    link = open_door(hub)
    add_holder(internet, link, "kiosk")
    hub.sudo("quloud strangers store on")
    back_up(hub, MB)
    rogue = add_stranger(internet, link, "rogue", "--pseudonymous")
    shed = add_member(hub, "shed", 1)
    hub.sudo("quloud friends remove shed")
    hub.sudo(f"quloud strangers expel {peers.status(rogue)['node'][:12]}")
    new_hub = recover(hub, f"quloud recover --listen 0.0.0.0:{BROKER_PORT} --strangers", hub.words)

    def a_removed_member_stays_out():
        shed.stop()
        shed.sudo("quloud backup /home/ada", 20)
        expect(not new_hub.json("quloud friends")[0]["friends"], "the host has no member")

    def an_expelled_stranger_stays_out():
        eventually("only the other stranger is back", lambda: facts(new_hub)["door"]["count"] == 1)
        rogue.stop()
        rogue.sudo(f"quloud join {link}", 1).says("expelled")
        phrase = " ".join(readme.words_in(rogue.printed))
        Machine(rogue.home, "again").sudo(f"quloud join {link} --recover --words-file -", 1, given=phrase).says("expelled")

    def the_host_still_prunes():
        new_hub.sudo("quloud custody log").says("stranger .* was expelled")
        new_hub.sudo("quloud prune")

    yield a_removed_member_stays_out
    yield an_expelled_stranger_stays_out
    yield the_host_still_prunes


STORIES = {"pseudonyms": pseudonyms, "removals": removals}
