"""Attested jobs: what a job takes beyond the model's own time, and the size and the check of its proof."""

import argparse
import json
import os
import statistics
import time
from pathlib import Path

import models
import search_corpus
from machine import Failure, Sandbox, wait_until
from quloud import Quloud
from tables import Result

TEXT_BYTES, FILE_BYTES, TOKENS, TRUSTEES = 1 << 20, 4 << 10, 32, 3
QUOTES_IN_PROOF, CHECKS = 2, 21
APPRAISAL_MS_MAX, VERIFY_MS_MAX, KIBIBYTES_MAX, EXTRA_SECONDS_MAX = 5, 50, 32, 3
VAULT, QUESTION = "papers", "When does the lease end?"


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    with Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options)
        network.begin()
        network.add_worker_and_requester()
        network.allow_jobs()
        # The first job puts the model into the worker's cache.
        network.job()
        rounds = [network.job() for _ in range(options.runs)]
        size = os.path.getsize(network.proof)
        checking = statistics.median(network.checking() for _ in range(CHECKS)) * 1000
    return [
        ("ms to verify a proof, without the program's start", checking, VERIFY_MS_MAX, False),
        ("ms for an appraisal: a bound, that time per quote", checking / QUOTES_IN_PROOF, APPRAISAL_MS_MAX, False),
        (f"KiB in a proof with {TRUSTEES} trustees", size / 1024, KIBIBYTES_MAX, False),
        (f"seconds in the model, up to {TOKENS} tokens", statistics.median(model for _, model in rounds), None, False),
        ("seconds more from order to verified answer", statistics.median(whole - model for whole, model in rounds),
         EXTRA_SECONDS_MAX, False),
    ]


def texts(size: int) -> list[str]:
    """Files of about `FILE_BYTES`, and one that answers the question."""
    documents, files = search_corpus.generated(), [search_corpus.questions()[0].answer]
    for _ in range(max(1, size // FILE_BYTES)):
        text = ""
        while len(text) < FILE_BYTES:
            text += next(documents) + "\n\n"
        files.append(text)
    return files


class Network(Quloud):
    """The holders are the trustees, and all are needed, so that the proof has a grant of each."""

    def __init__(self, sandbox: Sandbox, options: argparse.Namespace) -> None:
        super().__init__(sandbox, options)
        self.holders = [f"holder-{number}" for number in range(1, TRUSTEES + 1)]
        self.settings = {"QULOUD_AUDIT_AUTOMATIC": "false"}
        self.proof, self.tpm = sandbox.path("proof"), sandbox.path("tpm", "socket")
        self.worker = {"QULOUD_WORKER_RUNTIME": models.path("llama"), "QULOUD_WORKER_TPM": f"swtpm:path={self.tpm}"}

    def environment_of(self, node: str) -> dict[str, str]:
        return {**super().environment_of(node), **(self.worker if node == "worker" else {})}

    def add_worker_and_requester(self) -> None:
        os.mkdir(self.sandbox.path("tpm"))
        self.sandbox.daemon("swtpm", [
            "swtpm", "socket", "--tpm2", "--tpmstate", f"dir={self.sandbox.path('tpm')}",
            "--server", f"type=unixio,path={self.tpm}", "--ctrl", f"type=unixio,path={self.tpm}.ctrl",
            "--flags", "not-need-init,startup-clear"])
        wait_until(lambda: os.path.exists(self.tpm), 60, "swtpm does not start")
        for name in ("worker", "requester"):
            self.node(name, "--no-holder")
            self.daemons.append(self.start(name))
            self.daemons[-1].wait_for("node started")
        self.call("worker", "worker", "enrol")
        self.call("owner", "worker", "approve", "worker", "--unverified-tpm")

    def allow_jobs(self) -> None:
        folder, model = self.sandbox.path(VAULT), os.path.realpath(models.path("language.gguf"))
        search_corpus.write(folder, texts(int(TEXT_BYTES * self.options.scale)))
        card = Path(self.sandbox.path("requester.card"))
        card.write_text(self.call("requester", "contact", "--name", "requester"), encoding="utf-8")
        self.call("owner", "backup", "--vault", VAULT, folder, model)
        self.call("owner", "vault", "trust", VAULT, *self.holders, "--need", str(TRUSTEES))
        self.call("owner", "job", "allow", VAULT, "--model", model, "--worker", "worker", "--tokens", str(TOKENS))
        self.call("owner", "vault", "entitle", VAULT, str(card), "--jobs-only")

    def job(self) -> tuple[float, float]:
        """Seconds for the whole command, and in the model."""
        Path(self.proof).unlink(missing_ok=True)
        began = time.monotonic()
        output = self.call("requester", "job", "run", VAULT, QUESTION, "--proof", self.proof, "--json")
        seconds, report = time.monotonic() - began, json.loads(output.splitlines()[-1])
        if report["grants"] != TRUSTEES or not report["answer"]:
            raise Failure(f"no answer with {TRUSTEES} grants: {output[-500:]}")
        return seconds, report["modelSeconds"]

    def checking(self) -> float:
        """Seconds that `job verify` takes more than a command that only starts."""
        verify, start = (self.sandbox.step([self.program, *arguments], environment=self.environment)
                         for arguments in (["job", "verify", self.proof], ["version"]))
        return float(verify.seconds - start.seconds)
