"""Jobs whose workers change, fail or are revoked. A script stands in for llama.cpp."""

import secrets
import shlex
from contextlib import contextmanager

import readme
import workers
from machine import Machine
from story import expect
from workers import HOLD, SCRIPT, SCRIPT_FOLDER, TPM, Worker, refused

SECRET, WORD = "quetzal-4711", "xylophone"
ANSWER = f"Until {SECRET}"
RUN = f"quloud job run papers 'When does the {WORD} lease end?'"
RUN_HELD = f"quloud job run papers 'When does the {WORD} lease {HOLD} end?'"
ORDERED = r"job ([0-9a-f]{12}) goes to worker (\w+)"


def story(internet):
    faults = Faults(internet)
    yield from (getattr(faults, name) for name in vars(Faults) if not name.startswith("_"))


def change_largest_blob(store):
    blobs = [(len(part), pack, number) for pack in store.glob("??/*") for number, part in enumerate(pack.read_bytes().split(b"QLBL"))]
    size, pack, number = max(blobs)
    parts = [bytearray(part) for part in pack.read_bytes().split(b"QLBL")]
    parts[number][size // 4] ^= 1
    pack.write_bytes(b"QLBL".join(parts))


def change_last_byte(file):
    content = file.read_bytes()
    file.write_bytes(content[:-1] + bytes([content[-1] ^ 1]))


class Faults:
    """Each public method is a test, and they run in this order."""

    def __init__(self, internet):
        self.hub, self.ada, self.mia = workers.office(internet)
        self.work, self.spare = Worker(self.hub, "work"), Worker(self.hub, "spare")
        self.model = workers.back_up_with_small_model(self.ada, "papers", f"The lease ends on {SECRET}\n")
        self.ada.sudo("quloud vault trust papers hub")

    def _is_answered(self, options="--worker work"):
        outcome = self.mia.sudo(f"{RUN} {options}")
        expect(outcome.output == f"{ANSWER}\n", f"the answer is printed:\n{outcome.text}")
        return outcome

    def _is_refused(self, name, status=1):
        refused(self.mia, f"{RUN} --worker work", name, status)

    @contextmanager
    def _replacing(self, line, states):
        """Yields the worker that got the order, and the other. `states` is what the owner then lists for the first."""
        before = len(self.ada.json("quloud job list"))
        asking = self.mia.begin(line)
        first, second = (self.work, self.spare) if asking.shows(ORDERED)[2] == "work" else (self.spare, self.work)
        try:
            yield first, second
            expect(asking.ends().text.count(ANSWER) == 1, "the answer is printed once")
        finally:
            if not first.node:
                first.start()
        jobs = [(job["worker"], job["state"]) for job in self.ada.json("quloud job list")[before:]]
        expect(jobs == [*((first.name, state) for state in states), (second.name, "done")],
               f"only {second.name} has answered: {jobs}")

    def _nothing_is_left(self):
        for machine in self.work, self.spare, self.hub:
            for file in filter(lambda file: file.is_file() and not file.is_symlink(), machine.root.rglob("*")):
                try:
                    content = file.read_bytes()
                except FileNotFoundError:
                    continue
                expect(SECRET.encode() not in content and WORD.encode() not in content,
                       f"{machine.name} has no planted text in {file.relative_to(machine.root)}")

    def a_tpm_without_certificate_must_be_accepted_as_such(self):
        refused(self.ada, "quloud worker approve work --unverified-tpm", "TPMUnavailable", 3)
        words = self.work.enrol()
        refused(self.ada, "quloud worker approve work", "TPMUnverified")
        self.ada.sudo(f"quloud worker approve work --unverified-tpm --words '{self.spare.enrol()}'", 1).says(
            "was not approved")
        self.ada.sudo(f"quloud worker approve work --unverified-tpm --words '{words}'")
        self.ada.sudo("quloud worker approve spare --unverified-tpm")

    def only_an_entitled_person_gets_an_answer(self):
        self.ada.sudo(f"quloud job allow papers --model {self.model} --worker work --worker spare --timeout 50m")
        expect(self.mia.sudo(RUN, (1, 3)).output == "", "nothing is answered")
        self.ada.sudo("quloud vault entitle papers mia.card --jobs-only")
        self._is_answered("--worker work --proof lease.proof --hide answer").says("UNVERIFIED")
        shown = self.mia.sudo("quloud job verify lease.proof")
        shown.says(rf"(?s)UNVERIFIED.*{WORD}.*answer +\(hidden\)")

    def another_boot_state_is_refused_until_it_is_approved(self):
        self.work.sudo(f"tpm2_pcrextend --tcti {TPM} 7:sha256={'5' * 64}")
        self._is_refused("MeasurementNotAllowed")
        self.ada.sudo("quloud worker approve work --unverified-tpm").says("updated the job policy of papers")
        self._is_answered()

    def a_changed_runtime_is_refused(self):
        script = self.work.path(f"{SCRIPT_FOLDER}/llama-completion")
        change_last_byte(script)
        try:
            self._is_refused("RuntimeMismatch")
        finally:
            change_last_byte(script)

    def a_changed_model_in_the_cache_is_refused_and_replaced(self):
        cached, = self.work.path("/var/lib/quloud-worker/models").iterdir()
        change_last_byte(cached)
        self._is_refused("ModelMismatch")
        self._is_answered()

    def an_interrupted_command_is_resumed(self):
        asking = self.mia.begin(f"{RUN_HELD} --worker work")
        job = asking.shows(ORDERED)[1]
        self.work.await_job()
        interrupted = asking.interrupt().ends(130)
        self.work.release()
        interrupted.says("--resume")
        self.mia.sudo(f"quloud job run --resume {job}").says(ANSWER)
        expect(self.ada.json("quloud job list")[-1]["job"].startswith(job), "the job was not ordered again")

    def a_worker_killed_before_the_release_is_replaced(self):
        for worker in self.work, self.spare:
            worker.freeze_tpm()
        with self._replacing(RUN, []) as (first, second):
            second.thaw_tpm()
            first.await_quote()
            first.kill()
            first.start()

    def a_worker_killed_while_the_model_runs_is_replaced(self):
        with self._replacing(f"{RUN_HELD} --patience 20s", ["released"]) as (first, second):
            first.await_job()
            first.kill()
            self._nothing_is_left()
            second.release()

    def a_worker_killed_before_it_attests_the_record_is_replaced(self):
        with self._replacing(RUN_HELD, ["released"]) as (first, second):
            first.await_job()
            first.freeze_tpm()
            first.release()
            first.await_quote()
            first.kill()
            first.start()
            second.release()

    def no_planted_text_is_left_at_workers_or_broker(self):
        self._nothing_is_left()

    def every_release_is_on_record(self):
        jobs, releases = self.ada.json("quloud job list"), self.ada.json("quloud releases")
        failed, = (job for job in jobs if job["state"] == "failed")
        expect(failed["error"] == "ModelMismatch", f"the failed job is listed with its error: {failed}")
        expect([(one["job"], one["person"], one["worker"]) for one in releases]
               == [(job["job"], "Mia", job["worker"]) for job in jobs]
               and len({one["evidence"] for one in releases}) == len(jobs), f"each job has its release: {releases}")
        evidence = next(one["evidence"] for one in releases if one["job"] == failed["job"])
        self.ada.sudo("quloud releases").says(rf"work +Mia +papers +hub +{failed['job'][:12]} +{evidence[:12]}")

    def doctor_names_what_is_missing(self):
        socket = self.spare.path("/run/tpm")
        socket.rename(self.spare.path("/run/away"))
        try:
            self.spare.sudo("quloud-worker doctor", 3).says("TPMUnavailable")
            refused(self.mia, f"{RUN} --worker spare", "TPMUnavailable", 3)
        finally:
            self.spare.path("/run/away").rename(socket)

    def doctor_notices_what_only_the_unit_forbids(self):
        script = self.spare.path(f"{SCRIPT_FOLDER}/llama-completion")
        script.write_text("#!/bin/sh\nexec setarch --addr-no-randomize true\n")
        try:
            self.spare.sudo("quloud-worker doctor", 3).says("RuntimeFailed")
        finally:
            script.write_text(SCRIPT)

    def a_revoked_worker_is_shut_out(self):
        def epochs():
            return {vault["name"]: vault["epochs"] for vault in self.ada.json("quloud key list")}["papers"]

        before = epochs()
        self.ada.sudo("quloud worker revoke work")
        expect(epochs() == before + 1, "the vault has new keys")
        self._is_refused("WorkerNotApproved")
        self.ada.sudo("quloud status", None).says("worker work was revoked")
        self._is_answered("").says("worker spare")

    def policy_workers_and_records_survive_a_prune_and_a_recovery(self):
        ada = self.ada
        ada.write("~/scratch/note", "not needed for long\n")
        ada.sudo(f"quloud forget {ada.json('quloud backup ~/scratch')[0]['snapshot']}")
        ada.sudo("quloud prune")
        approved, policy = ada.json("quloud worker list"), ada.json("quloud job allow papers")[0]["policy"]
        expect([(one["name"], one["vaults"]) for one in approved] == [("spare", ["papers"])],
               f"spare is left: {approved}")
        # Last, so that nothing else can have sent the records to the holder.
        jobs = ada.json("quloud job list")
        ada.destroy()
        new = Machine(self.hub.home, "ada")
        code = shlex.quote(self.hub.json("quloud invite ada --replace --ticket")[0]["code"])
        new.sudo(f"quloud join {self.hub.address} {code} --recover --words-file -", given=" ".join(ada.words))
        readme.start(new)
        self.ada = new
        expect(new.json("quloud worker list") == approved, "the workers are back")
        expect(new.json("quloud job allow papers")[0]["policy"] == policy, "the policy is back")
        expect(new.json("quloud job list") == jobs, "the records of earlier jobs are back")
        job = self._is_answered("").says(ORDERED)[1]
        expect(new.json("quloud job list")[-1]["job"].startswith(job), "the new machine collects the records")

    def a_changed_byte_of_the_vault_gives_no_answer(self):
        self.ada.write("~/more/numbers.txt", secrets.token_hex(100_000))
        self.ada.sudo("quloud backup --vault papers ~/more")
        self.ada.sudo("quloud requests")
        change_largest_blob(self.hub.path("/var/lib/quloud/blobs"))
        # The holder withholds a damaged blob, so the worker may only learn that nobody has it.
        self.mia.sudo(RUN, (1, 3)).says("cannot fetch chunk")
