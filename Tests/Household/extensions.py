"""Every extension against every ordeal. A row stores something first; after each ordeal it reads that and stores more."""

import re
import shutil
import sqlite3
from contextlib import closing

import circle
import readme
import workers
from circle import insist, report
from network import ROOT
from openapi import Client
from story import eventually, expect

LEASE = "The lease ends on 31 March 2031.\n"
ROOM = 'name = "{}"\nmin_answers = 2\n[questions.tea]\ntext = "Tea?"\noptions = ["yes", "no"]\n'


class World:
    """ada has the data, and mia reads it. hub is the broker host, the only holder and the trustee."""

    def __init__(self, internet):
        workers.require_programs()
        self.hub = circle.found(internet)
        readme.start(self.hub)
        self.ada, self.mia = (workers.member(self.hub, name, "--no-holder") for name in ("ada", "mia"))
        self.ada.write("~/mia.card", self.mia.sudo("quloud contact --name Mia").output)
        self.model = workers.back_up_with_small_model(self.ada, "papers", LEASE)
        self.ada.sudo("quloud vault trust papers hub")
        self.ada.sudo("quloud vault entitle papers mia.card")
        self.tokens = 0

    def call(self, operation, scope, *places, **details):
        """With a new token, because tokens are not backed up."""
        self.tokens += 1
        token = self.ada.sudo(f"quloud token create t{self.tokens} {scope}").output.strip()
        return Client(self.ada).call(operation, token, *places, **details)

    # The ordeals

    def being_no_holder(self):
        """A clean restart, after which the nodes have to find out by themselves that they must listen."""
        for machine in self.ada, self.mia:
            machine.stop()
        circle.start([self.ada, self.mia])

    def a_prune(self):
        self.ada.sudo("quloud forget --keep-last 1 --prune")

    def a_reseal(self):
        for vault in self.ada.json("quloud vault list"):
            left = self.ada.json(f"quloud key rotate {vault['name']} --reseal")[-1].get("logsLeft")
            expect(not left, f"no log stays under the old keys: {left}")
        self.ada.sudo("quloud prune")

    def a_recovery(self):
        self.ada = circle.replace(self.hub, self.ada)
        circle.give_engine(self.ada)
        readme.start(self.ada)

    def a_new_phrase(self):
        self.ada.stop()
        rotating = self.ada.begin("quloud key rotate --root")
        shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
        self.ada.words = readme.words_in(shown)
        rotating.type(self.ada.words[int(number) - 1]).ends()
        readme.start(self.ada)

    def the_return_of_the_host(self):
        readme.start(self.hub)
        for machine in self.ada, self.mia:
            eventually("the broker is back", lambda node=machine: "broker_away" not in findings(node))


def findings(machine):
    return [finding.get("name") for finding in machine.json("quloud status", None)[-1]["findings"]]


def refuses(machine, line):
    """Within the story's patience, in plain words, and with advice."""
    outcome = machine.sudo(line, (circle.AWAY, circle.NO_BROKER))
    expect("hint:" in outcome.text and "quloud.v2" not in outcome.text, f"{line} explains itself:\n{outcome.text}")


class Row:
    def __init__(self, world):
        self.world, self.round = world, 0
        self.prepare()
        self.store()

    def prepare(self):
        pass

    def store(self):
        pass

    def works(self):
        try:
            self.read()
        finally:
            self.round += 1
            self.store()


class Databases(Row):
    extension = "Database"

    def store(self, status=201):
        with closing(sqlite3.connect(":memory:")) as database:
            database.execute(f"CREATE TABLE rounds AS SELECT {self.round}")
            self.world.call("putDatabase", "--database app.db --append", "app.db", body=database.serialize(), status=status)

    def read(self):
        with closing(sqlite3.connect(":memory:")) as database:
            database.deserialize(self.world.call("getDatabase", "--database app.db --read", "app.db").body)
            expect(database.execute("SELECT * FROM rounds").fetchall() == [(self.round,)], "the newest version is back")
        self.world.ada.sudo("quloud database drill app.db")

    def without_host(self):
        self.store(503)


class Objects(Row):
    extension = "Object"

    def prepare(self):
        self.world.ada.sudo("quloud vault create notes")

    def store(self, status=201):
        self.world.call("putObject", "--vault notes --append", "notes", self.round, body=b"%d" % self.round, status=status)

    def read(self):
        for name in range(self.round + 1):
            expect(self.world.call("getObject", "--vault notes --read", "notes", name).body == b"%d" % name, "it is back")

    def without_host(self):
        self.store(503)


class Logs(Row):
    extension = "EventLog"

    def store(self):
        self.world.ada.sudo(f"""quloud log append door '{{"round":{self.round}}}' --send""")

    def read(self):
        ada = self.world.ada
        rounds = [entry["event"]["round"] for entry in ada.json("quloud log query door")]
        expect(rounds == list(range(self.round + 1)), f"each event is there once: {rounds}")
        ada.sudo("quloud log verify door")
        ada.sudo("quloud log prove door 1 > door.proof")
        ada.sudo("quloud log check door.proof")

    def without_host(self):
        self.world.ada.sudo("quloud log append other '{}'")
        self.read()


class Shares(Row):
    extension = "Sharing"

    def prepare(self):
        self.code = " ".join(self.world.ada.json("quloud share latest ~/papers --for Mia")[-1]["words"])

    def read(self):
        self.expect_lease(f"quloud open {self.code}")

    def expect_lease(self, command):
        folder = self.world.mia.path("/srv/opened")
        shutil.rmtree(folder, ignore_errors=True)
        self.world.mia.sudo(f"{command} --to /srv/opened")
        expect([file.read_text() for file in folder.rglob("lease.txt")] == [LEASE], "mia has the lease")

    def without_host(self):
        refuses(self.world.mia, f"quloud open {self.code} --to /srv/share")


class Trustees(Shares):
    def prepare(self):
        pass

    def read(self):
        self.world.ada.sudo("quloud requests")
        self.expect_lease("quloud vault open papers")

    def without_host(self):
        refuses(self.world.mia, "quloud vault open papers --to /srv/vault")


class Search(Row):
    extension = "Search"

    def store(self):
        self.world.ada.sudo("quloud vault index papers")

    def read(self):
        self.store()
        self.without_host()

    def without_host(self):
        self.world.ada.sudo("quloud vault ask papers lease").says("2031")


class Jobs(Row):
    extension = "Job"
    RUN = "quloud job run papers 'When does the lease end?' --proof /srv/{}.proof"

    def prepare(self):
        words = workers.Worker(self.world.hub, "work").enrol()
        self.world.ada.sudo(f"quloud worker approve work --unverified-tpm --words '{words}'")
        self.world.ada.sudo(f"quloud job allow papers --model {self.world.model} --worker work")

    def read(self):
        self.world.mia.sudo(self.RUN.format(self.round)).says("2031")
        self.world.mia.sudo(f"quloud job verify /srv/{self.round}.proof")

    def without_host(self):
        refuses(self.world.mia, self.RUN.format("none"))


class Delegates(Row):
    extension = "Repair"

    def store(self):
        self.world.ada.sudo("quloud delegate add hub")

    def read(self):
        self.without_host()
        self.world.ada.sudo("quloud delegate revoke hub")

    def without_host(self):
        self.world.ada.sudo("quloud delegate").says("hub")


class Tables(Row):
    extension = "Room"

    def prepare(self):
        for machine in self.world.hub, self.world.mia, self.world.ada:
            circle.give_engine(machine)
            machine.sudo("quloud config set tables.evaluate_for ada")

    def store(self):
        self.world.ada.write("~/bank.csv", f"payee;debit\nbaker;{self.round},50\nwages;\nbaker;1\ngrocer;70\n")
        insist(self.world.ada, "quloud table put bank bank.csv --category payee --amount debit --at hub mia")

    def read(self):
        total = report(self.world.ada, "quloud table query bank --where payee=baker")
        expect(total["sum"] == f"{self.round + 1}.50", f"the sum is right: {total}")

    def without_host(self):
        refuses(self.world.ada, "quloud table query bank")


class Rooms(Row):
    """The last row, so that the ordeal follows right after the receipts."""

    extension = "Room"

    def store(self):
        ada, voters, name = self.world.ada, (self.world.hub, self.world.mia), f"tea{self.round}"
        ada.write("~/room.toml", ROOM.format(name))
        insist(ada, "quloud room create room.toml --talliers mia")
        insist(self.world.mia, f"quloud room tally {name}")
        for voter in voters:
            insist(voter, f"quloud room join {name}")
        insist(ada, f"quloud room open {name}")
        for voter in voters:
            voter.write("~/answers.toml", 'tea = "yes"')
            insist(voter, f"quloud room answer {name} answers.toml")

    def read(self):
        insist(self.world.ada, f"quloud room close tea{self.round}")
        result = report(self.world.mia, f"quloud room result tea{self.round}")
        expect((result["answers"], result["receiptsChecked"]) == (2, 1), f"both ballots count: {result}")

    def without_host(self):
        # Over a direct link, it still works.
        self.world.mia.sudo(f"quloud room show tea{self.round}", (0, circle.AWAY, circle.NO_BROKER))


ROWS = Shares, Trustees, Search, Jobs, Delegates, Databases, Objects, Logs, Tables, Rooms


def named(name, work):
    def test():
        work()

    test.__name__ = name
    return test


def after(ordeal, rows):
    yield ordeal
    for row in rows:
        yield named(f"{type(row).__name__.lower()} after {ordeal.__name__}", row.works)


def every_extension_has_a_row():
    listed = re.findall(r"(\w+)Extension\.self", (ROOT / "Sources/App/Daemon/Extensions/NodeExtensions.swift").read_text())
    expect(set(listed) == {row.extension for row in ROWS}, f"the rows cover {listed}")


def losses(internet):
    yield every_extension_has_a_row
    world = World(internet)
    rows = [row(world) for row in ROWS]
    for ordeal in world.a_prune, world.a_reseal, world.a_recovery, world.a_new_phrase:
        yield from after(ordeal, rows)


def outages(internet):
    world = World(internet)
    rows = [row(world) for row in ROWS]

    def a_clean_stop_has_uploaded_the_waiting_event():
        world.ada.sudo("quloud log prove late 1")

    def a_tallier_is_notified_without_having_asked():
        eventually("mia is told", lambda: told.exists() and "coffee waits for you to become a tallier" in told.read_text())

    told = world.mia.path("/var/lib/quloud/told-of-rooms")
    world.mia.configure('[[notify]]\ncommand = "cat >>/var/lib/quloud/told-of-rooms"\nafter = "0s"')
    world.ada.write("~/room.toml", ROOM.format("coffee"))
    insist(world.ada, "quloud room create room.toml --talliers mia")
    world.ada.sudo("quloud log append late '{}'")
    tests = after(world.being_no_holder, rows)
    yield next(tests)
    yield a_clean_stop_has_uploaded_the_waiting_event
    yield a_tallier_is_notified_without_having_asked
    yield from tests
    world.hub.stop()
    for row in rows:
        yield named(f"{type(row).__name__.lower()} with the host off", row.without_host)
    yield from after(world.the_return_of_the_host, rows)


STORIES = {"extension-losses": losses, "extension-outages": outages}
