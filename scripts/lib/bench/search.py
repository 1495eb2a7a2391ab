"""Search: how often `vault ask` finds the right passage, and what indexing costs."""

import argparse
import dataclasses
import json
import statistics
import subprocess
import time

import models
import search_corpus
from machine import Daemon, Failure, Sandbox, read
from quloud import Quloud
from rounds import say
from search_corpus import Question
from tables import MIB, Result

DOCUMENTS, FIRST = 1_000, 5
PERCENT_MIN, GROWTH_MAX, MEBIBYTES_MAX = 85, 1.25, 200


@dataclasses.dataclass(frozen=True)
class Indexing:
    seconds_per_document: float
    # The peaks of node and command together, without llama.cpp.
    memory: int


def measure(options: argparse.Namespace) -> list[Result]:
    """What was measured, each with what it has to reach."""
    questions = search_corpus.questions()
    reworded = [one for one in questions if not one.shares_keyword]
    if 2 * len(reworded) < len(questions):
        raise Failure(f"only {len(reworded)} of {len(questions)} questions share no keyword with their answer")
    texts = search_corpus.documents(int(DOCUMENTS * options.scale))
    quarter = texts[:len(texts) // 4]
    with Sandbox(options.folder) as sandbox:
        network = Network(sandbox, options)
        network.begin()
        rounds = [(network.index(f"quarter-{number}", quarter), network.index(f"all-{number}", texts))
                  for number in range(options.runs)]
        by_meaning = [one for one in questions if network.finds("all-0", one, by_meaning=True)]
        by_keyword = [one for one in questions if network.finds("all-0", one, by_meaning=False)]
    for one in questions:
        if one not in by_meaning:
            say(f"not among the first {FIRST}: {one.question}")
    seconds = statistics.median(large.seconds_per_document for _, large in rounds) * len(texts)
    growth = statistics.median(large.seconds_per_document / small.seconds_per_document for small, large in rounds)
    memory = max(large.memory for _, large in rounds)
    apart = f"  of the {len(reworded)} that share no keyword with their answer"
    return [
        (f"% of {len(questions)} model-labelled questions found, with embeddings", percent(questions, by_meaning),
         PERCENT_MIN, True),
        (apart, percent(reworded, by_meaning), None, True),
        ("% found by keyword alone", percent(questions, by_keyword), None, True),
        (apart, percent(reworded, by_keyword), None, True),
        (f"seconds to index {len(texts):,} documents", seconds, None, False),
        (f"time per document, {len(texts):,} beside {len(quarter):,}", growth, GROWTH_MAX, False),
        ("MiB in node and command while indexing", memory / MIB, MEBIBYTES_MAX, False),
    ]


def percent(questions: list[Question], found: list[Question]) -> float:
    return 100 * sum(one in found for one in questions) / len(questions)


class Network(Quloud):
    def __init__(self, sandbox: Sandbox, options: argparse.Namespace) -> None:
        super().__init__(sandbox, options)
        self.holders = ["holder"]
        self.settings = {"QULOUD_OWNER_QUORUM": "1", "QULOUD_AUDIT_AUTOMATIC": "false"}
        self.embedding: dict[str, str] = {
            "QULOUD_SEARCH_RUNTIME": models.path("llama"),
            "QULOUD_SEARCH_EMBEDDING_MODEL_FILE": models.path("embedding.gguf")}

    def index(self, vault: str, texts: list[str]) -> Indexing:
        """Backs the texts up into a new vault, and measures its first indexing."""
        search_corpus.write(self.sandbox.path(vault), texts)
        self.owner("backup", "--vault", vault, self.sandbox.path(vault))
        node = next(child for child in self.daemons if child.name == "owner")
        node.forget_peak()
        began = time.monotonic()
        command = self.sandbox.daemon(
            "index", [*self.quloud("vault", "owner"), "index", vault, "--json", "--quiet"],
            self.environment | self.embedding)
        memory = own_peak(command) + node.memory("VmHWM")
        seconds = time.monotonic() - began
        said = read(command.log).strip()
        if command.process.returncode != 0 or json.loads(said.splitlines()[-1])["embedded"] != len(texts):
            raise Failure(f"quloud vault index did not embed {len(texts)} passages: {said[-500:]}")
        return Indexing(seconds / len(texts), memory)

    def finds(self, vault: str, one: Question, by_meaning: bool) -> bool:
        environment = self.environment | self.embedding if by_meaning else self.environment
        done = subprocess.run(
            [*self.quloud("vault", "owner"), "ask", vault, one.question, "--no-answer", "--json"],
            env=environment, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failure(f"quloud vault ask: {done.stderr.strip()[-500:]}")
        report = json.loads(done.stdout)
        if report["isByMeaning"] != by_meaning:
            raise Failure(f"quloud vault ask searched {'only by keyword' if by_meaning else 'by meaning'}")
        return any(one.answer in passage["text"] for passage in report["passages"][:FIRST])


def own_peak(command: Daemon) -> int:
    """Watches a command to its end. The peak that the kernel reports afterwards includes its child, llama.cpp."""
    peak = 0
    while command.is_running():
        try:
            peak = command.memory("VmHWM")
        except AttributeError:
            # A process that has just ended has no such line.
            pass
        time.sleep(0.02)
    return peak
