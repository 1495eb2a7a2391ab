"""Runs the tests, tells what goes wrong while it happens, and ends with one line: N passed, N failed.

Usage: run-tests.py [--tally FILE] [--verbose] COMMAND...

With --tally the run is one part of several: its counts go to FILE, for tally.py to add up.

COMMAND runs a test bundle. What is told comes from Swift Testing's stream of events; what the tests print themselves is
shown with --verbose, or when the process dies or fails by itself. Exit status: 0 only when tests ran, all of them
passed, and COMMAND ended well.
"""

import json
import os
import subprocess
import sys
import tempfile
import time

from tally import Tally

CANCELLED = "Caught error: cannot run here: "
# How a test bundle exits when its filters match nothing.
NO_TESTS_FOUND = 69
# Longer than any test's own time limit. Those only cancel a task, which a hanging test may not notice.
SILENCE_LIMIT: int = int(os.environ.get("QULOUD_TEST_SILENCE", 45 * 60))
SYMBOLS = {"fail": "✘", "details": "  ↳", "difference": "  ↳", "warning": "⚠"}


class Run:
    def __init__(self, verbose):
        self.verbose = verbose
        self.functions, self.suites = {}, {}
        self.started, self.ended, self.failed, self.skipped = {}, set(), set(), set()
        self.finished = False
        self.first_complaints, self.skip_reasons = {}, {}
        self.explains_status = False

    def take(self, record):
        payload = record.get("payload", {})
        if record.get("kind") == "test":
            known = self.functions if payload.get("kind") == "function" else self.suites
            known[payload.get("id")] = payload
            return
        kind, test = payload.get("kind"), payload.get("testID")
        if kind == "testStarted":
            self.started[test] = time.monotonic()
        elif kind == "testSkipped":
            reason = " ".join(said.get("text", "") for said in payload.get("messages", []))
            # The trait .longForm: left to scripts/test --all.
            if "long form" in reason:
                return
            self.skipped.add(test)
            self.skip_reasons[test] = reason
            if test in self.functions:
                self.tell(payload, test, "details", "warning")
        elif kind in ("testCancelled", "testCaseCancelled"):
            # Test.cancel: it found out on the way that it cannot run. Swift Testing still reports an ordinary end.
            self.skipped.add(test)
            self.skip_reasons[test] = " ".join(payload.get("_comments") or ["cancelled"]).strip()
        elif kind == "testEnded":
            self.ended.add(test)
            if test in self.skipped and test in self.functions:
                self.tell(payload, test, "details", "warning")
            elif test in self.suites or self.verbose:
                self.tell(payload, test)
        elif kind == "issueRecorded":
            issue = payload.get("issue", {})
            if issue.get("isKnown") or issue.get("severity", "error") == "warning":
                return
            # Test.cancel in Swift 6.2.
            texts = [said.get("text", "") for said in payload.get("messages", [])]
            if reasons := [text.partition(CANCELLED)[2] for text in texts if CANCELLED in text]:
                self.skipped.add(test)
                self.skip_reasons[test] = reasons[0]
                self.explains_status = True
                return
            self.failed.add(test)
            where = issue.get("sourceLocation") or {}
            complaint = "\n".join(
                [f"\n✘ {self.name(test)}  {where.get('fileID', '')}:{where.get('line', '')}"]
                + [f"{SYMBOLS.get(said.get('symbol'), ' ')} {said.get('text')}" for said in payload.get("messages", [])])
            print(complaint, flush=True)
            self.first_complaints.setdefault(test, complaint)
        elif kind == "runEnded":
            self.finished = True

    def tell(self, payload, test, *symbols):
        failed = any(failing and str(failing).startswith(str(test)) for failing in self.failed)
        took = time.monotonic() - self.started.get(test, time.monotonic())
        print(f"{'✘' if failed else '-' if symbols else '✔'} {self.name(test)}{f'  {took:.1f} s' if took >= 1 else ''}",
              flush=True)

    def name(self, test):
        known = self.functions.get(test)
        path = (test or "outside of any test").split("/")
        return f"{path[0].removesuffix('.' + known['name'])}/{known['name']}" if known else path[0]

    def matched_nothing(self, status):
        return status == NO_TESTS_FOUND and not self.functions and not self.failed

    def tally(self, status):
        skipped = (self.skipped & self.functions.keys()) - self.failed
        notes = [f"- skipped {self.name(test)}: {self.skip_reasons[test]}" for test in sorted(skipped)]
        if self.first_complaints:
            notes += ["\nWhat failed, once more:", *(said[:3000] for said in self.first_complaints.values())]
        died = {test for test in self.functions if test in self.started and test not in self.ended} - self.skipped
        for test in sorted(died):
            where = self.functions[test].get("sourceLocation", {})
            notes.append(f"✘ did not end: {self.name(test)}  {where.get('fileID')}:{where.get('line')}")
        failed = self.failed | died
        passed = (self.ended & self.functions.keys()) - failed - skipped
        error = None
        if not self.functions:
            error = "a test bundle ran no test"
        elif not self.finished:
            error = "the test process died before its end"
        elif status != 0 and not failed and not (status == 1 and self.explains_status):
            error = f"the tests passed, but their process ended with status {status}"
        if error:
            notes.append(f"error: {error}")
        failures = [" ".join(said.split()) for said in self.first_complaints.values()]
        failures += [f"{self.name(test)} did not end" for test in sorted(died)]
        return Tally(len(passed), max(len(failed), int(bool(error))), len(skipped), notes, failures)


def follow(events, process, run):
    """Hands each event on as it is written, until the process has ended."""
    rest = ""
    deadline = time.monotonic() + SILENCE_LIMIT
    while True:
        over = process.poll() is not None
        rest += events.read()
        *complete, rest = rest.split("\n")
        for line in complete:
            try:
                run.take(json.loads(line))
            except ValueError:
                pass
        if over:
            return
        if complete:
            deadline = time.monotonic() + SILENCE_LIMIT
        elif time.monotonic() > deadline:
            print(f"✘ no test has started or ended for {SILENCE_LIMIT} s; stopping the test process", flush=True)
            process.kill()
            process.wait()
        time.sleep(0.1)


def crash(output):
    """What a process that died has printed about it: the reason."""
    lines = output.splitlines()
    for number, line in enumerate(lines):
        # A sanitizer reports leaks when all tests are over, and a part of its report would hide the other leaks.
        if "Sanitizer: " in line:
            return "\n".join(lines[number:])
    reasons = [line[max(0, line.find("error: Process")):] for line in lines
               if "Fatal error" in line or "unexpected signal" in line]
    return "\n".join(line[:200] for line in reasons or lines[-20:])


def main(arguments):
    tally_path = None
    if arguments[:1] == ["--tally"]:
        tally_path, arguments = arguments[1], arguments[2:]
    verbose = arguments[:1] == ["--verbose"]
    command = arguments[1:] if verbose else arguments
    run = Run(verbose)
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, "events")
        open(path, "w").close()
        with open(os.path.join(folder, "output"), "w+", encoding="utf-8", errors="replace") as output, \
                open(path, encoding="utf-8", errors="replace") as events:
            process = subprocess.Popen(
                command + ["--event-stream-version", "0", "--event-stream-output-path", path],
                stdout=None if verbose else output, stderr=subprocess.STDOUT)
            try:
                follow(events, process, run)
            except KeyboardInterrupt:
                process.wait()
                return 130
            # Another part of the run may have the tests that were asked for.
            unmatched = run.matched_nothing(process.returncode) and {"--filter", "--skip"} & set(command)
            if not verbose and process.returncode != 0 and not unmatched:
                output.seek(0)
                text = output.read()
                if not run.finished or not run.failed or "Sanitizer: " in text:
                    print(crash(text))
    tally = Tally() if unmatched else run.tally(process.returncode)
    if tally_path is None:
        return tally.report()
    tally.save(tally_path)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
