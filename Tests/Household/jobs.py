"""Attested jobs with llama.cpp and a real model, and beside a trustee of the previous release."""

import os

import versions
import workers
from machine import MODELS, Machine
from openapi import Client
from story import Skipped, eventually, expect, variant
from workers import Maker, Worker, keeps_key_from, member, refused, switched_off

MODEL, RUNTIME = f"{MODELS}/language.gguf", f"{MODELS}/llama"
QUESTION = "When does the lease end?"
DATE = "2031"


def story(internet):
    if not os.environ.get("QULOUD_TEST_MODELS"):
        raise Skipped("QULOUD_TEST_MODELS does not name the folder with llama.cpp and the models")
    hub, ada, mia = workers.office(internet)
    maker = Maker(internet)
    work = Worker(hub, "work", RUNTIME, maker)
    ada.write("~/papers/lease.txt", f"The lease ends on 31 March {DATE}.\n")
    ada.write("~/papers/garden.txt", "Prune roses in spring.\n")
    ada.sudo(f"quloud backup --vault papers ~/papers {MODEL}")

    def a_worker_is_approved_once_its_maker_is_trusted():
        words = work.enrol()
        refused(ada, "quloud worker approve work", "TPMUnverified")
        ada.write("/etc/quloud/makers.pem", maker.certificates)
        ada.configure(f'[attestation]\nca_files = ["/etc/quloud/makers.pem"]\n[search]\nruntime = "{RUNTIME}"')
        ada.reload()
        ada.sudo("quloud worker approve work").says(rf"(?s){words}.*certified by a trusted maker.*PCR 9.*are empty")

    def doctor_checks_tpm_sandbox_and_runtime():
        work.sudo("quloud-worker doctor", (0, 3)).says(r"(?s)ok +tpm.*ok +sandbox.*ok +runtime")

    def one_trustee_lets_a_question_be_answered_while_the_owner_is_off():
        ada.sudo("quloud vault trust papers hub")
        ada.sudo(f"quloud job allow papers --model {MODEL} --worker work --tokens 32 --context 512 --timeout 50m")
        ada.sudo("quloud vault entitle papers mia.card --jobs-only")
        with switched_off(ada):
            answer = mia.sudo(f"quloud job run papers '{QUESTION}' --proof lease.proof").output
            expect(DATE in answer, f"the answer has the date: {answer}")

    def a_card_for_jobs_does_not_open_the_vault():
        keeps_key_from(mia, "papers").says("job run")

    def two_of_three_trustees_are_enough():
        garden, attic = member(hub, "garden"), member(hub, "attic")
        # Otherwise it may get the only copy of the vault's new list of snapshots.
        attic.sudo("quloud config set holder.capacity 0")
        attic.stop()
        attic.start()
        ada.sudo("quloud vault trust papers hub garden attic --need 2")
        with switched_off(ada, attic):
            proven = mia.json(f"quloud job run papers '{QUESTION}' --proof hidden.proof --hide question")[-1]
            expect(DATE in proven["answer"] and proven["grants"] == 2, f"two trustees gave the key: {proven}")
            with switched_off(garden):
                refused(mia, f"quloud job run papers '{QUESTION}'", "TrusteesAway", 3)

    def proofs_are_verified_without_node_and_network():
        anybody = Machine(hub.home, "anybody")
        anybody.namespaces.shell("ip link set eth0 down")
        for name in "lease.proof", "hidden.proof":
            ada.write(f"~/{name}", mia.path(f"~/{name}").read_text())
            anybody.write(f"~/{name}", mia.path(f"~/{name}").read_text())
        for person in ada, mia:
            anybody.write(f"~/{person.name}.card", person.sudo("quloud contact").output)
        anybody.sudo("quloud job verify lease.proof --owner ada.card").says(rf"(?s)is valid.*Mia.*lease end.*{DATE}")
        refused(anybody, "quloud job verify lease.proof --owner mia.card", "SignatureInvalid")
        proven = anybody.json("quloud job verify hidden.proof")[0]
        expect(proven.get("question") is None and DATE in proven["answer"] and proven["isTPMVerified"],
               f"the proof shows the answer and hides the question: {proven}")

    @variant
    def the_owner_repeats_the_inference():
        ada.sudo("quloud job verify lease.proof --rerun").says("gives the same answer")
        refused(ada, "quloud job verify hidden.proof --rerun", "OpeningMissing", 3)

    def the_owner_learns_of_both_jobs():
        eventually("every trustee answers", lambda: ada.sudo("quloud job list", (0, 3)).status == 0)
        jobs = ada.json("quloud job list")
        expect([(job["requester"], job["worker"], job["state"], job["grants"]) for job in jobs]
               == [("Mia", "work", "done", 1), ("Mia", "work", "done", 2)], f"both are listed: {jobs}")
        ada.sudo("quloud job list -v").says("lease.txt")

    @variant
    def a_program_runs_a_job_and_gets_its_proof():
        client = Client(mia)
        token, other = (mia.sudo(f"quloud token create {vault} --vault {vault} --jobs").output.strip()
                        for vault in ("papers", "other"))
        done = client.call("runJob", token, "papers", body={"question": QUESTION}).json
        expect(DATE in done["answer"], f"the answer has the date: {done}")
        expect(client.call("getJobProof", token, "papers", done["job"]).body.decode() == done["proof"], "it is the same")
        client.call("getJobProof", other, "other", done["job"], status=404)
        client.call("getJobProof", token, "papers", done["job"][:12], status=404)
        proof = client.call("getJobProof", token, "papers", done["job"], query={"hide": "question"}).body
        ada.write("~/program.proof", proof.decode())
        ada.sudo("quloud job verify program.proof").says(r"(?s)still approved.*question +\(hidden\)")

    def the_owners_node_says_that_the_worker_of_a_proof_is_revoked():
        ada.sudo("quloud worker revoke work", (0, 3))
        ada.sudo("quloud job verify lease.proof").says("its worker has been revoked")
        mia.sudo("quloud job verify lease.proof").says("only the owner's node knows")

    yield a_worker_is_approved_once_its_maker_is_trusted
    yield doctor_checks_tpm_sandbox_and_runtime
    yield one_trustee_lets_a_question_be_answered_while_the_owner_is_off
    yield a_card_for_jobs_does_not_open_the_vault
    yield two_of_three_trustees_are_enough
    yield proofs_are_verified_without_node_and_network
    yield the_owner_repeats_the_inference
    yield the_owner_learns_of_both_jobs
    yield a_program_runs_a_job_and_gets_its_proof
    yield the_owners_node_says_that_the_worker_of_a_proof_is_revoked


def host_off(internet):
    hub, ada, mia = workers.office(internet)
    hub.sudo("quloud config set holder.capacity 0")
    hub.stop()
    hub.start()
    garden = member(hub, "garden")
    Worker(hub, "work").enrol()
    ada.sudo("quloud worker approve work --unverified-tpm")
    model = workers.back_up_with_small_model(ada, "papers", f"The lease ends on 31 March {DATE}.\n")
    ada.sudo("quloud vault trust papers garden")
    ada.sudo(f"quloud job allow papers --model {model} --worker work")
    ada.sudo("quloud vault entitle papers mia.card")
    run, index = f"quloud job run papers '{QUESTION}'", "quloud vault index papers"
    mia.sudo(run).says(DATE)
    away = "cannot ask the vault's (trustees|workers), because the broker is unreachable"

    def a_reader_with_a_link_to_the_trustee_gets_a_result_or_a_plain_reason():
        hub.stop()
        mia.sudo(run, (0, 20)).says(f"{DATE}|{away}")
        mia.sudo(index, (0, 20)).says(f"indexed 1|{away}")

    def a_reader_without_a_link_is_refused():
        garden.stop()
        mia.sudo(run, 20).says(away)
        mia.sudo(index, 20).says(away)

    yield a_reader_with_a_link_to_the_trustee_gets_a_result_or_a_plain_reason
    yield a_reader_without_a_link_is_refused


def previous_trustee(internet):
    program = versions.previous_release()
    hub, ada, mia = workers.office(internet)
    Worker(hub, "work").enrol()
    ada.sudo("quloud worker approve work --unverified-tpm")
    model = workers.back_up_with_small_model(ada, "papers", f"The lease ends on 31 March {DATE}.\n")
    member(hub, "shed", program=program)
    allow = f"quloud job allow papers --model {model} --worker work"

    def its_vault_gets_no_policy():
        ada.sudo("quloud vault trust papers shed")
        refused(ada, allow, "TrusteesAway", 3)
        expect(ada.sudo("quloud vault entitle papers mia.card --jobs-only", None).status != 0, "Mia is not entitled")
        keeps_key_from(mia, "papers")

    def it_refuses_a_deed_with_a_policy():
        ada.sudo("quloud vault trust papers hub")
        ada.sudo(allow)
        ada.sudo("quloud vault entitle papers mia.card --jobs-only")
        ada.sudo("quloud vault trust papers shed", (1, 3)).says("shed")
        keeps_key_from(mia, "papers --via shed")
        keeps_key_from(mia, "papers")
        mia.sudo(f"quloud job run papers '{QUESTION}'").says(DATE)

    yield its_vault_gets_no_policy
    yield it_refuses_a_deed_with_a_policy
