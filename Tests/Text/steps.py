"""What the stories here share: nodes in a folder, and steps that all run, whichever fail."""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = str(ROOT / "Tests/Browser"), str(ROOT / "Tests/Interop")
from fleet import Failed, perform
from household import Household


class Nodes(Household):
    def attempt(self, *words, given=None):
        """A command on Ada's node, however it ends. Its output is bytes."""
        return subprocess.run(self.command("ada", *words), input=given, capture_output=True, check=False,
                              cwd=self.folder, env=self.environment)


def play(prepare, steps):
    """The command line may name the steps to run."""
    def story(nodes):
        context, failures = prepare(nodes), []
        for step in steps:
            if sys.argv[1:] and step.__name__ not in sys.argv:
                continue
            try:
                step(nodes, context)
            except Failed as reason:
                failures.append(step.__name__)
                print(f"FAILED {step.__name__}: {reason}", flush=True)
        if failures:
            raise Failed(", ".join(failures))
    perform(story, lambda folder: Nodes(os.environ["QULOUD"], folder), seconds=1200)
