"""An encrypted table with two evaluators. Later tests build on what earlier ones left."""

import os
import random
import signal
import struct
from contextlib import contextmanager, suppress
from decimal import Decimal
from pathlib import Path

import circle
import peers
import readme
import workers
from circle import expect_unknown, insist, report
from machine import ENGINE, Machine
from story import eventually, expect, variant
from workers import refused

BLOCK = 8192
KINDS = "Kumquats", "Bassoon; reeds", "Übermut"
LEAST, MOST, PLANTED = -(1 << 31), (1 << 32) - 1, 3_141_592_653
PUT = "quloud table put expenses expenses.csv --category kind --amount euros"
HANGING = "/srv/hanging"


def story(internet):
    tables = Tables(internet)
    yield from (getattr(tables, name) for name in vars(Tables) if not name.startswith("_"))


def euros(cents):
    """As a German spreadsheet shows them."""
    return f"{Decimal(cents).scaleb(-2):,.2f}".translate(str.maketrans(",.", ".,"))


def spreadsheet(rows):
    lines = ["Household book;;", ";;", "Day;KIND;Euros"]
    lines += [f'{number};"{kind}";{euros(cents)}' for number, (kind, cents) in enumerate(rows)]
    return "\ufeff" + "\r\n".join([*lines, ";;", ""])


def hanging_engines():
    """Their process ids. The story sees only its own processes."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(FileNotFoundError, ProcessLookupError):
            if (process / "cmdline").read_bytes() == b"sleep\x007777\x00":
                found.append(int(process.name))
    return found


def kill_hanging_engines():
    for number in hanging_engines():
        with suppress(ProcessLookupError):
            os.kill(number, signal.SIGKILL)


@contextmanager
def engine_that_hangs(machine):
    machine.write(f"{HANGING}/pyvenv.cfg", "")
    machine.write(f"{HANGING}/bin/python", "#!/bin/sh\nexec /usr/bin/env sleep 7777\n")
    machine.path(f"{HANGING}/bin/python").chmod(0o755)
    machine.sudo(f"quloud config set bfv.folder {HANGING}")
    try:
        yield
    finally:
        kill_hanging_engines()
        circle.give_engine(machine)


class Tables:
    """ada owns the table. hub, the only holder, and ben evaluate. Each public method is a test, in this order."""

    def __init__(self, internet):
        self.hub = circle.found(internet)
        circle.give_engine(self.hub)
        readme.start(self.hub)
        self.ada, self.ben = (Machine(self.hub.home, name) for name in ("ada", "ben"))
        for member in self.ada, self.ben:
            workers.join(self.hub, member, "--no-holder")
        circle.give_engine(self.ben)
        self.ben.configure('[tables]\nevaluate_for = ["ada"]')
        circle.start([self.ada, self.ben])
        chance = random.Random(1)
        # A whole block of the largest amount overflows any sum that is taken modulo the plain modulus.
        self._write([(KINDS[0], MOST)] * BLOCK + [(KINDS[1], LEAST), (KINDS[1], 0), (KINDS[2], PLANTED)]
                    + [(chance.choice(KINDS[1:]), chance.randint(LEAST, MOST)) for _ in range(BLOCK)])

    def _write(self, rows):
        self.rows = rows
        self.ada.write("~/expenses.csv", spreadsheet(rows))

    def _query(self, *kinds):
        """Expects what a plain computation gives."""
        where = f" --where 'kind={','.join(kinds)}'" if kinds else ""
        result = report(self.ada, f"quloud table query expenses{where}")
        amounts = [cents for kind, cents in self.rows if kind in (kinds or KINDS)]
        wanted = len(amounts), Decimal(sum(amounts)).scaleb(-2), ["ben", "hub"]
        expect((result["count"], Decimal(result["sum"]), result["evaluators"]) == wanted, f"it is {wanted}: {result}")
        expect(result["noiseBudget"] >= 20, f"20 bits of noise budget are left: {result}")

    def without_the_engine_backups_work_and_tables_say_how_to_install_it(self):
        self.ada.sudo(f"{PUT} --at hub ben", 3).says("(?s)EngineMissing.*quloud bfv setup")
        peers.back_up(self.ada, 100_000).restore()

    def the_engine_is_installed_from_its_pinned_wheel(self):
        self.ada.sudo(f"env PIP_NO_INDEX=1 PIP_FIND_LINKS={ENGINE}/wheels quloud bfv setup").says("/var/lib/quloud-bfv")
        expect(report(self.ada, "quloud bfv check")["keys"] == [], "the running node finds it, and has no keys yet")

    def an_evaluator_works_only_for_those_it_names(self):
        insist(self.ada, f"{PUT} --at hub ben", 1).says("(?s)EvaluationRefused.*evaluate_for")
        expect(self.ada.json("quloud table list") == [], "no table was stored")
        self.hub.configure('[tables]\nevaluate_for = ["ada"]')
        self.hub.reload()

    def a_spreadsheet_of_three_blocks_is_summed_exactly(self):
        table = report(self.ada, f"{PUT} --at hub ben")
        expect((table["rows"], set(table["categories"]), table["isProtected"]) == (len(self.rows), set(KINDS), True),
               f"all rows are stored: {table}")
        self._query()
        self._query(*KINDS[1:])

    def planted_values_are_nowhere_else(self):
        numbers = [struct.pack(form, number) for form in ("<Q", ">Q") for number in (PLANTED, PLANTED - LEAST + 1)]
        expect_unknown([*KINDS, str(PLANTED), euros(PLANTED), *numbers], [self.hub, self.ben])

    def an_amount_out_of_range_leaves_the_table_as_it_is(self):
        self.ada.write("~/expenses.csv", spreadsheet([(KINDS[0], 1), (KINDS[0], MOST + 1)]))
        self.ada.sudo(PUT, 2).says("row 5")
        expect(report(self.ada, "quloud table list")["rows"] == len(self.rows), "the table is unchanged")

    def a_table_is_replaced(self):
        earlier = report(self.ada, "quloud table list")["snapshot"]
        self._write([(KINDS[0], 1999), (KINDS[1], -250), (KINDS[0], 1)])
        insist(self.ada, PUT)
        expect(earlier not in [one["id"] for one in self.ada.json("quloud snapshots")], "the old version is forgotten")
        self._query(KINDS[0])

    def latest_passes_over_a_table(self):
        self.ada.sudo("quloud ls latest").says("films-")
        self.ada.sudo("quloud restore --all --to /srv/all").says("tables are not restored as files")
        expect([one.name for one in self.ada.path("/srv/all").iterdir()] == ["home"], "only the backup is restored")
        newest = [one["createdAt"] for one in self.ada.json("quloud snapshots") if "table" not in one["tags"]][-1]
        expect(self.ada.json("quloud status", (0, 3))[-1]["owner"]["lastSnapshotAt"] == newest, "a table is not the last backup")

    @variant
    def a_query_works_again_after_an_evaluator_was_killed_in_it(self):
        try:
            with engine_that_hangs(self.ben):
                query = self.ada.begin("quloud table query expenses")
                eventually("ben works on the query", hanging_engines)
                self.ben.kill()
                query.ends(3).says("EvaluatorAway.*ben")
        finally:
            if not self.ben.node:
                self.ben.start()
        self._query()

    @variant
    def a_backup_goes_on_while_the_engine_hangs(self):
        self.ada.sudo("quloud config set bfv.timeout 1h")
        with engine_that_hangs(self.ada):
            check = self.ada.begin("quloud bfv check")
            eventually("the engine hangs", hanging_engines)
            peers.back_up(self.ada, 100_000)
            expect(check.process.poll() is None, "the check is still waiting")
            kill_hanging_engines()
            check.ends(3).says("EngineFailed")
            self.ada.sudo("quloud config set bfv.timeout 1s")
            try:
                refused(self.ada, "quloud bfv check", "EngineFailed", 3)
                eventually("the node has ended the engine", lambda: not hanging_engines())
            finally:
                self.ada.sudo("quloud config unset bfv.timeout")

    def the_keys_cannot_be_trimmed(self):
        self.ada.sudo("quloud log trim bfv-keys --before 1s", (1, 2)).says("bfv-keys")
        self.ada.sudo("quloud log append bfv-keys '{}'", 2).says("bfv-keys")
        expect(report(self.ada, "quloud bfv check")["tables"] == ["expenses"], "the key still fits")

    @variant
    def the_table_outlives_forget_prune_and_new_keys(self):
        self.ada.sudo("quloud forget --keep-last 1 --prune")
        self.ada.sudo("quloud key rotate --reseal")
        self.ada.sudo("quloud prune")
        self._query()

    @variant
    def the_table_outlives_new_words(self):
        with workers.switched_off(self.ada):
            rotating = self.ada.begin("quloud key rotate --root")
            shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
            self.ada.words = readme.words_in(shown)
            rotating.type(self.ada.words[int(number) - 1]).ends()
        self._query()

    @variant
    def new_words_get_new_keys_for_new_tables(self):
        self._write(self.rows)
        insist(self.ada, PUT)
        expect(len({key["hash"] for key in report(self.ada, "quloud bfv check")["keys"]}) == 2, "there is a second key")

    @variant
    def a_new_machine_queries_with_the_24_words(self):
        self.ada = circle.replace(self.hub, self.ada)
        circle.give_engine(self.ada)
        readme.start(self.ada)
        expect(report(self.ada, "quloud bfv check")["tables"] == ["expenses"], "the key is back")
        self._query(KINDS[1])

    def a_dropped_table_frees_its_space(self):
        self._write(self.rows)
        forgotten = report(self.ada, "quloud table list")["snapshot"]
        insist(self.ada, PUT.replace("put expenses", "put other") + " --at hub ben")
        self.ada.sudo(f"quloud snapshots unpin {forgotten}")
        self.ada.sudo(f"quloud forget {forgotten}")
        self.ada.sudo("quloud table drop expenses")
        self.ada.sudo("quloud table drop other")
        expect(self.ada.json("quloud table list") == self.ada.json("quloud shares") == [], "table and share are gone")
        self.ada.sudo("quloud table query expenses", 10)
        expect(self.ada.json("quloud prune")[0]["chunks"] > 0, "its chunks are released")
