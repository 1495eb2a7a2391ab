"""A vault's reader indexes it and asks it questions, with sudo beside the packaged service, while the owner is off."""

import os
import select
import shlex
import shutil
import socket
import sqlite3
from contextlib import closing
from pathlib import PurePath

import loopback
import model_hub
import model_server
import papers
import readme
from machine import MODELS
from network import ROOT
from openapi import Client
from story import Skipped, eventually, expect, variant

PASSPHRASE = "walnut harbour velvet compass meadow lantern"
# Prints for each of the test's two sockets whether it can be reached.
CALLER = """
import socket, sys
for family, address in (socket.AF_UNIX, "/tmp/listener"), (socket.AF_INET, ("127.0.0.1", int(sys.argv[1]))):
    try:
        socket.socket(family).connect(address)
        print("reached")
    except PermissionError:
        print("denied")
"""


def require_models():
    if not os.environ.get("QULOUD_TEST_MODELS"):
        raise Skipped("QULOUD_TEST_MODELS is not set, so no real model runs")


def change_indexes(machine, script):
    for path in machine.path("/var/lib/quloud").glob("texts-*.sqlite"):
        with closing(sqlite3.connect(path)) as index:
            index.executescript(script)


def files_with(machine, text):
    return [file for file in machine.path("/var/lib").rglob("*") if file.is_file() and text.encode() in read(file)]


def read(file):
    try:
        return file.read_bytes()
    except FileNotFoundError:
        return b""


class Questions:
    """The hub is the only trustee, and Mia is the reader."""

    def __init__(self, internet):
        self.hub = readme.found(internet)
        self.owner, self.mia = readme.join(self.hub, "garden"), readme.join(self.hub, "attic")
        papers.write(self.owner)
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER}")
        self.owner.sudo("quloud vault trust papers hub")

    def ask(self, question, options="", before=""):
        return self.mia.json(f"{before} quloud vault ask papers {shlex.quote(question)} {options}".strip())[0]

    def expect_first(self, question, name, before=""):
        report = self.ask(question, "--no-answer", before)
        expect([PurePath(passage["path"]).name for passage in report["passages"][:1]] == [name],
               f"{question!r} finds {name} first: {report}")
        return report


class Tests(Questions):
    """They run in this order."""

    def somebody_who_is_not_entitled_cannot_index(self):
        self.mia.sudo("quloud vault index papers", 10)
        self.mia.sudo("quloud vault ask papers tax", 10).says("vault index papers")

    def a_passphrase_opens_the_vault(self):
        self.owner.write("~/short", "walnut")
        self.owner.sudo("quloud vault entitle papers --passphrase-file short", 2).says("at least")
        self.owner.write("~/phrase", f"{PASSPHRASE} \r\n")
        self.owner.sudo("quloud vault entitle papers --passphrase-file phrase")
        self.mia.write("~/wrong", PASSPHRASE.replace("walnut", "peanut"))
        self.mia.sudo("quloud vault open papers --passphrase-file wrong --to /srv/papers", 10)
        self.mia.begin("quloud vault open papers --passphrase --to /srv/papers").answer(
            "passphrase for vault papers: ", PASSPHRASE).ends()
        expect(self.mia.path(f"/srv/papers{papers.FOLDER}/tax.txt").read_text() == papers.TEXTS["tax.txt"],
               "the files are there")

    def entitling_prints_the_six_words_of_the_card(self):
        contact, = self.mia.json("quloud contact --name Mia")
        self.owner.write("~/mia.card", contact["card"])
        shown = self.owner.sudo("quloud vault entitle papers mia.card --transferable")
        expect(len(contact["words"]) == 6, f"a card has six words: {contact}")
        shown.says(" ".join(contact["words"]))

    def a_reader_indexes_while_the_owner_is_off_and_learns_what_was_skipped(self):
        self.owner.stop()
        shown = self.mia.sudo("quloud vault index papers")
        shown.says(f"indexed {len(papers.TEXTS) + 1} text files in vault papers of garden")
        for name, reason in papers.SKIPPED.items():
            shown.says(f"{papers.FOLDER}/{name}: .*{reason}")
        again, = self.mia.json("quloud vault index papers")
        expect((again["read"], again["skippedCount"]) == (0, len(papers.SKIPPED)), f"nothing is read twice: {again}")

    def short_words_are_found(self):
        self.mia.sudo("quloud vault ask papers 'What is my tax id?'").says(r"\A.*/tax.txt:\s+Tax id 99-123")

    def other_forms_of_a_word_are_found(self):
        self.expect_first("planting a tomato", "garden.md")

    def scripts_without_spaces_are_found(self):
        self.expect_first("护照在哪里？", "chinese.txt")
        self.expect_first("自転車の鍵はどこ", "japanese.txt")

    def the_text_of_a_pdf_is_found(self):
        expect("W-5521" in self.expect_first("boiler warranty", "boiler.pdf")["passages"][0]["text"], "it has the text")

    def a_command_gets_the_passages_but_reaches_no_socket(self):
        self.mia.sudo("quloud vault ask papers 'tax id' --with cat").says(r"(?s)99-123.*Question: tax id")
        self.mia.write("/srv/caller.py", CALLER)
        self.mia.path("/srv/caller.py").chmod(0o644)
        with loopback.listen(self.mia) as port, socket.socket(socket.AF_UNIX) as local:
            local.bind(str(self.mia.path("/tmp/listener")))
            local.listen()
            self.mia.path("/tmp/listener").chmod(0o777)
            caller = f"python3 /srv/caller.py {port.getsockname()[1]}"
            self.mia.sudo(f"quloud vault ask papers 'tax id' --with '{caller}'").says("denied\ndenied")
            expect(not select.select([port, local], [], [], 0)[0], "nobody has connected")
            self.mia.sudo(f"setpriv --reuid quloud {caller}").says("reached\nreached")

    def a_local_endpoint_embeds_and_answers(self):
        with model_server.serving(self.mia) as (url, requests):
            settings = (f"env QULOUD_SEARCH_ENDPOINT={url} QULOUD_SEARCH_ENDPOINT_MODEL={model_server.MODEL} "
                        f"QULOUD_SEARCH_ENDPOINT_EMBEDDING_MODEL={model_server.EMBEDDING_MODEL}")
            self.mia.sudo(f"{settings} quloud vault index papers").says("can be found by meaning")
            self.mia.sudo(f"{settings} quloud vault ask papers 'puppy name'").says(
                r"Biscuit \[1\]\.\s+Sources:\n\[1\] .*/pet.txt")
            expect(papers.TEXTS["pet.txt"] in requests[-1]["messages"][0]["content"], "the model got the passage")
            self.ask("And her age?", "--continue", settings)
            expect(model_server.ANSWER in requests[-1]["messages"][0]["content"], "a follow-up has the last answer")
            self.mia.sudo(f"{settings} QULOUD_SEARCH_ENDPOINT_MODEL=other quloud vault ask papers dog", 1).says(
                "status 404.*model not found")
            self.mia.sudo(f"{settings} QULOUD_SEARCH_ENDPOINT_MODEL=thinker quloud vault ask papers dog", 1).says(
                "answer_tokens")
        self.mia.sudo(f"{settings} quloud vault ask papers dog", 1).says("did not answer")

    def an_endpoint_on_another_machine_is_refused(self):
        self.mia.sudo(f"quloud config set search.endpoint http://{self.hub.address}:11434", 2).says("on this machine")

    def a_model_is_kept_only_with_the_hash_that_the_hub_states(self):
        model_hub.play(self.mia)

    def a_rental_contract_is_found_as_a_lease(self):
        require_models()
        expect(not self.ask("rental contract")["passages"], "no keyword leads to the lease")
        self.mia.configure(f'[search]\nruntime = "{MODELS}/llama"\nembedding_model_file = "{MODELS}/embedding.gguf"\n'
                           f'model_file = "{MODELS}/language.gguf"\nanswer_tokens = 24\ncontext_tokens = 1024\n'
                           "threads = 1")
        report, = self.mia.json("quloud vault index papers")
        expect(report["embedded"] == report["passages"] > 0, f"every passage is embedded: {report}")
        expect(self.expect_first("rental contract", "flat.txt")["isByMeaning"], "the search went by meaning")

    def the_language_model_answers_and_cites_its_file(self):
        require_models()
        self.mia.sudo("quloud vault ask papers 'When does the lease end?'").says(
            rf"(?s)2029.*\nSources:\n\[1\] {papers.FOLDER}/flat.txt")

    def a_program_gets_an_answer_from_the_service_which_runs_the_models_in_another_unit(self):
        require_models()
        self.mia.reload()
        token = self.mia.sudo("quloud token create bot --vault papers --ask").output.strip()
        report = Client(self.mia).call("askVault", token, "papers", body={"question": "When does the lease end?"}).json
        expect("2029" in report["answer"] and report["isByMeaning"], f"both models have run: {report}")

    def index_and_history_stay_with_the_reader_who_can_clear_the_history(self):
        question = "What is my tax id?"
        self.mia.sudo("quloud vault history papers").says(r"What is my tax id\?\n +from .*/tax.txt")
        indexes = files_with(self.mia, question)
        expect(indexes and all(file.stat().st_mode & 0o077 == 0 for file in indexes), f"they are private: {indexes}")
        expect(not files_with(self.hub, question) + files_with(self.hub, "99-123") + files_with(self.owner, question),
               "no other machine has them")
        self.mia.sudo("quloud vault history papers --clear")
        expect(self.mia.json("quloud vault history papers") == [], "the history is empty")
        expect(not files_with(self.mia, question), "no file has the question")

    def a_transfer_to_an_entitled_card_takes_effect(self):
        def readers():
            self.owner.sudo("quloud requests")
            return self.owner.sudo("quloud vault list").output

        readme.start(self.owner)
        card = self.hub.sudo("quloud contact --name Ben").output
        for machine in self.owner, self.mia:
            machine.write("~/ben.card", card)
        self.owner.sudo("quloud vault entitle papers ben.card")
        self.mia.sudo("quloud vault transfer papers ben.card")
        eventually("Mia's access has ended", lambda: "Mia" not in readers())
        expect(readers().count("Ben") == 1, "Ben is entitled once")
        self.owner.sudo("quloud events").says("Mia transferred .* to Ben, who already had access")
        self.hub.sudo("quloud vault open papers --via hub --to /srv/papers")

    def a_deleted_file_is_not_found_in_an_older_snapshot_of_other_paths(self):
        self.owner.path(f"{papers.FOLDER}/tax.txt").unlink()
        self.owner.write("~/extra/note.txt", "The tax office is closed on Fridays.")
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER} ~/extra")
        self.owner.sudo("quloud vault index papers")
        found = self.owner.sudo("quloud vault ask papers tax").says("Fridays").string
        expect("99-123" not in found, f"the deleted file is gone: {found}")

    def the_service_indexes_the_documents_of_a_new_backup(self):
        before, = self.owner.json("quloud vault ask papers scaffolding")
        shutil.copytree(ROOT / "Tests/Documents/samples", self.owner.path("~/extra/samples"))
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER} ~/extra")
        eventually("the index has the new backup",
                   lambda: self.owner.json("quloud vault ask papers scaffolding")[0]["backedUpAt"] > before["backedUpAt"])
        self.owner.sudo("quloud vault ask papers scaffolding").says(r"(?s)ferry.eml.*900 euros.*searched the backup of")

    def a_change_that_keeps_size_and_time_is_indexed(self):
        for word in "aardvark", "flamingo":
            self.owner.write("~/extra/pin.txt", f"{word} zzqzanzibar")
            os.utime(self.owner.path("~/extra/pin.txt"), (1e9, 1e9))
            self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER} ~/extra")
            self.owner.sudo("quloud vault index papers")
            self.owner.sudo("quloud vault ask papers zzqzanzibar").says(word)

    def a_rewrite_leaves_no_word_in_the_index(self):
        self.owner.path("~/extra/pin.txt").unlink()
        self.owner.sudo("quloud rewrite --exclude /home/ada/extra/pin.txt --yes")
        eventually("no file has the word", lambda: not files_with(self.owner, "zanzibar"))

    def a_deleted_file_leaves_no_word_in_the_index(self):
        self.owner.write("~/extra/code.txt", "zzqtimbuktu")
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER} ~/extra")
        self.owner.sudo("quloud vault index papers")
        expect(files_with(self.owner, "timbuktu"), "the index has the word")
        self.owner.path("~/extra/code.txt").unlink()
        self.owner.write("~/extra/other.txt", "harmless")
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER} ~/extra")
        self.owner.sudo("quloud vault index papers")
        eventually("no file has the word", lambda: not files_with(self.owner, "timbuktu"))

    @variant
    def the_service_erases_old_words_a_day_later_even_while_updates_fail(self):
        self.owner.write("~/extra/code.txt", "zzqsamarkand")
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER} ~/extra")
        self.owner.sudo("quloud vault index papers")
        before, = self.owner.json("quloud vault ask papers tax")
        self.owner.path("~/extra/code.txt").unlink()
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER} ~/extra")
        eventually("the index has the new backup",
                   lambda: self.owner.json("quloud vault ask papers tax")[0]["indexedAt"] > before["indexedAt"])
        self.owner.stop()
        change_indexes(self.owner, """
            UPDATE settings SET value = value - 86400000 WHERE name = 'erased at';
            DELETE FROM settings WHERE name = 'snapshots';
            CREATE TRIGGER fault BEFORE INSERT ON settings WHEN new.name = 'snapshots'
            BEGIN SELECT RAISE(FAIL, 'a planted fault'); END""")
        expect(files_with(self.owner, "samarkand"), "the erasure was put off")
        readme.start(self.owner)
        eventually("no file has the word", lambda: not files_with(self.owner, "samarkand"))
        self.owner.sudo("quloud vault index papers", 1).says("a planted fault")
        self.owner.stop()
        change_indexes(self.owner, "DROP TRIGGER fault")
        readme.start(self.owner)

    @variant
    def a_backup_without_the_service_reaches_readers_and_its_newest_files_win(self):
        self.owner.stop()
        self.owner.write(f"{papers.FOLDER}/sub/lease.txt", "old")
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER}")
        self.owner.write(f"{papers.FOLDER}/sub/lease.txt", "newer")
        self.owner.sudo(f"quloud backup --vault papers {papers.FOLDER}/sub")
        self.hub.sudo("quloud vault open papers --via hub --to /srv/later", (0, 3))
        expect(self.hub.path(f"/srv/later{papers.FOLDER}/sub/lease.txt").read_text() == "newer", "Ben has the newest")

    @variant
    def a_readers_search_follows_the_owners_new_root_key(self):
        question = "Who lent us the ladder?"
        self.hub.sudo("quloud vault index papers")
        self.hub.sudo(f"quloud vault ask papers '{question}'", None)
        rotating = self.owner.begin("quloud key rotate --root")
        shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
        rotating.type(readme.words_in(shown)[int(number) - 1]).ends()
        self.owner.sudo("quloud requests")
        self.hub.sudo("quloud vault index papers")
        self.hub.sudo("quloud vault ask papers tax").says("Fridays")
        self.hub.sudo("quloud vault history papers").says("lent us the ladder")
        self.hub.sudo("quloud vault history papers --clear")
        expect(not files_with(self.hub, question), "no file has the question from before the change")


def story(internet):
    for program in "bwrap", "pdftotext", "uchardet":
        if not shutil.which(program):
            raise Skipped(f"{program} is not installed")
    tests = Tests(internet)
    yield from (getattr(tests, name) for name in vars(Tests) if not name.startswith("_"))
