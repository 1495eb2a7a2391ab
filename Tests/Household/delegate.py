"""An owner is away while its holders are lost, and the member with its repair token restores the copies."""

import re
import shlex
import time

import circle
import peers
import readme
from machine import Machine
from network import BROKER_PORT
from story import eventually, expect
from versions import previous_release

COPIES = 3
GRACE_SECONDS = 15
PLANTED = "the-plaintext-of-a-letter"


def story(internet):
    absence = Absence(internet)
    yield from (getattr(absence, name) for name in vars(Absence) if not name.startswith("_"))


def previous_holder(internet):
    """shed runs the previous release, which knows no tokens."""
    absence = Absence(internet, previous_release())
    laptop, shed = absence.laptop, absence.shed

    def held():
        return absence.garden.json("quloud delegate")[0]["held"][0]

    def the_owner_is_told_of_the_old_holder():
        expect(stored([shed]) > 0, "shed has copies")
        laptop.sudo("quloud delegate add garden", (0, 3)).says("shed")
        eventually("status says so too", lambda: "delegate_limited" in findings(laptop))

    def its_copies_count_while_it_is_online():
        laptop.stop()
        eventually("garden has been through the list", lambda: held().get("auditedAt"))
        time.sleep(3 * GRACE_SECONDS)
        report = held()
        expect(report["restored"] == 0 and report["unchecked"] == stored([shed]), f"garden makes no copy: {report}")

    def its_copies_are_replaced_when_it_is_lost():
        shed.kill()
        shed.destroy()
        eventually("every chunk has all its copies", lambda: stored(absence.survivors) >= COPIES * held()["chunks"])

    yield the_owner_is_told_of_the_old_holder
    yield its_copies_count_while_it_is_online
    yield its_copies_are_replaced_when_it_is_lost


def pieces(internet):
    """The pieces of "2 of 3" are on hub, garden and shed. The restore in the end needs those that garden has rebuilt."""
    absence = Absence(internet)
    laptop, garden, attic, shed = absence.laptop, absence.garden, absence.attic, absence.shed
    attic.stop()
    laptop.stop()
    laptop.sudo("quloud config set audit.grace 3d")
    laptop.sudo("quloud config set owner.pieces '2 of 3'")
    films = peers.Films.write(laptop)
    films.snapshot = laptop.json(f"quloud backup {films.folder}", (0, 3))[-1]["snapshot"]
    laptop.sudo(f"quloud config set audit.grace {GRACE_SECONDS}s")
    circle.start([attic, laptop])

    def given():
        return laptop.json("quloud delegate")[0]["given"][0]

    def accounted_for():
        """A holder refuses a chunk whose surplus replica is in its trash, and garden must then report that chunk."""
        stores = [peers.status(machine)["holder"] for machine in absence.survivors]
        trashed = sum(store["trashedChunks"] for store in stores)
        reported = sum(held["unrepaired"] for held in garden.json("quloud delegate")[0]["held"])
        return sum(store["chunks"] for store in stores) - trashed + min(trashed, reported)

    def the_owner_has_to_choose_it():
        laptop.sudo("quloud delegate add garden").says("not repaired without `quloud delegate add garden --rebuild-pieces`")
        laptop.sudo("quloud delegate add garden --rebuild-pieces").says("it may rebuild erasure-coded pieces")
        expect(given()["rebuildsPieces"] and given()["pieces"] == 0, f"no piece is left out: {given()}")

    def lost_pieces_are_rebuilt_without_the_owner():
        # Revoking the first token writes to the custody log after the new list has been sent.
        laptop.sudo("quloud heal")
        eventually("garden has the newest list", lambda: given()["isCurrent"])
        # The owner's count, because the holders' includes surplus replicas.
        owner = peers.status(laptop)["owner"]
        wanted = owner["valid"] + owner["unproved"] + owner["suspect"]
        expect(wanted > stored([shed]) > 0, f"the owner counts {wanted} replicas, of which shed has some")
        laptop.stop()
        shed.kill()
        shed.destroy()
        eventually("every piece and copy is back", lambda: accounted_for() >= wanted)

    def the_owner_restores_from_them():
        laptop.sudo("quloud config set audit.grace 3d")
        readme.start(laptop)
        restored = max(held["restored"] for held in garden.json("quloud delegate")[0]["held"])
        eventually("holders have proved them", lambda: restored <= proved(laptop))
        garden.stop()
        films.restore()

    yield the_owner_has_to_choose_it
    yield lost_pieces_are_rebuilt_without_the_owner
    yield the_owner_restores_from_them


def proved(owner):
    return sum(map(int, re.findall(r"holders proved (\d+) replica", owner.log.read_text())))


def findings(machine):
    return {finding.get("name") for finding in peers.status(machine)["findings"]}


def stored(machines):
    return sum(peers.status(machine)["holder"]["chunks"] for machine in machines)


class Absence:
    """laptop backs up to four holders, and attic has no links. Each public method is a test, in this order."""

    def __init__(self, internet, program_on_shed=None):
        home = internet.home()
        self.hub, self.garden, self.attic, self.shed, self.laptop = (
            Machine(home, name, program_on_shed if name == "shed" else None)
            for name in ("hub", "garden", "attic", "shed", "laptop"))
        home.forward(BROKER_PORT, self.hub.address)
        peers.init(self.hub, "--quorum 1")
        readme.start(self.hub)
        members = self.garden, self.attic, self.shed, self.laptop
        for machine in members:
            peers.join(self.hub, machine, COPIES, self.hub.address)
        self.attic.sudo("quloud config set links.enabled false")
        self._shorten_grace(f"{GRACE_SECONDS}s")
        circle.start([self.garden, self.shed, self.laptop])
        self.survivors = self.hub, self.garden, self.attic
        eventually("laptop knows garden", lambda: "garden" in self.laptop.sudo("quloud friends").text)
        self.films = [peers.back_up(self.laptop)]
        # Only now, or it could take all the copies that shed is to lose.
        circle.start([self.attic])
        self.chunks = 0

    def _shorten_grace(self, grace):
        """The intervals of a token's work follow from it."""
        self.laptop.sudo("quloud config set audit.retry_after 10s")
        self.laptop.sudo(f"quloud config set audit.grace {grace}")

    def _given(self):
        return self.laptop.json("quloud delegate")[0]["given"][0]

    def _held(self):
        return self.garden.json("quloud delegate")[0]["held"][0]

    def one_command_gives_a_token_that_covers_later_backups(self):
        self.laptop.sudo("quloud delegate add laptop", 2).says("is this node")
        self.laptop.sudo("quloud delegate add garden --for 90d").says("garden may repair your backups")
        before = self._held()["chunks"]
        films = peers.Films.write(self.laptop)
        self.laptop.write(f"{films.folder}/{PLANTED}", PLANTED)
        self.films.append(films.back_up())
        eventually("garden has the new list", lambda: self._given()["isCurrent"])
        self.chunks = self._held()["chunks"]
        expect(self.chunks > before > 0, "the list has grown")
        expect("hasOldSettings" not in self._given(), "the token has the current settings")
        self.laptop.sudo("quloud doctor", None).says("repair token given to garden")
        self.garden.sudo("quloud doctor", None).says("repair token held for laptop")

    def a_lost_holder_is_replaced_without_the_owner(self):
        self.laptop.stop()
        expect(stored([self.shed]) > 0, "shed has copies")
        self.shed.kill()
        self.shed.destroy()
        circle.crash(self.garden)
        eventually("garden has restored copies", lambda: self._held()["restored"] > 0)
        eventually("every chunk has all its copies", lambda: stored(self.survivors) >= COPIES * self.chunks)
        expect(self._held()["unrepaired"] == 0, "garden reports nothing left to do")

    def no_other_node_has_a_key_or_plaintext(self):
        keys = [self.laptop.path(f"/var/lib/quloud/{name}.key").read_text().split()[-1] for name in ("owner", "node")]
        circle.expect_unknown([PLANTED, *keys, *map(bytes.fromhex, keys)], self.survivors)

    def the_owner_proves_the_new_copies_when_it_returns(self):
        self.laptop.sudo("quloud config set audit.grace 3d")
        readme.start(self.laptop)
        expect(self._given().get("hasOldSettings"), "the token is known to have the earlier grace")
        restored = self._held()["restored"]
        eventually(f"holders have proved all {restored} copies", lambda: restored == proved(self.laptop))
        self.laptop.sudo("quloud friends lost shed")
        eventually("no chunk lacks a copy", lambda: peers.status(self.laptop)["owner"]["chunksBelowQuorum"] == 0)
        peers.audit(self.laptop)
        self.hub.sudo("quloud friends remove shed --force")

    def a_recovery_finds_the_new_copies_and_the_token(self):
        old = self.laptop
        old.destroy()
        self.laptop = Machine(old.home, old.name)
        code = shlex.quote(self.hub.json("quloud invite laptop --replace --ticket")[0]["code"])
        self.laptop.sudo(f"quloud join {self.hub.address} {code} --recover --words-file -", given=" ".join(old.words))
        owner = peers.status(self.laptop)["owner"]
        expect(owner["valid"] + owner["unproved"] == COPIES * owner["chunks"] > 0, f"all copies are found: {owner}")
        expect("awaitedSources" not in owner, "shed is not awaited, although no catalog head tells of its removal")
        self._shorten_grace("40s")
        readme.start(self.laptop)
        for number, films in enumerate(self.films):
            self.laptop.sudo(f"quloud restore {films.snapshot} --to /srv/{number}")
            expect(readme.has_files_of(old, self.laptop, f"/srv/{number}", [films.folder]), "the films are back")
        expect("delegate_behind" in findings(self.laptop), "status says that the token predates this machine")

    def a_revocation_reaches_a_holder_that_was_off(self):
        self.attic.stop()
        report = self.laptop.json("quloud delegate revoke garden", 3)[0]
        expect({"garden", "hub"} <= set(report["confirmed"]) and report["unconfirmed"] == ["attic"],
               f"only attic has not confirmed: {report}")
        expect("revocation_open" in findings(self.laptop), "status says so")
        expect(self._held()["state"] == "revoked", "garden has stopped")
        readme.start(self.attic)
        eventually("attic has confirmed", lambda: not self._given()["unconfirmed"])

    def holders_refuse_a_revoked_token_after_their_restart(self):
        circle.insist(self.laptop, "quloud delegate add garden")
        self.garden.stop()
        self.laptop.sudo("quloud delegate revoke garden", 3).says("may still work at garden")
        self.laptop.stop()
        circle.crash(self.attic)

        def is_refused():
            return any({"holder": "attic", "reason": "token_revoked"} in held["refusals"]
                       for held in self.garden.json("quloud delegate")[0]["held"])
        readme.start(self.garden)
        eventually("attic refuses garden's token by name", is_refused)
