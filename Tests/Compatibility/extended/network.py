"""The nodes of the story, and what it expects of them later. It runs in a network namespace, so all ports are fixed."""

import shlex
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from fabric import Wrong, objects, until, write
from surface import seen

from .tools import engine

LEASE = "400d"


class Network(ExitStack):
    """Leaving its context stops the helpers that were started for it."""

    def __init__(self, root, program, nodes, expected):
        super().__init__()
        self.root, self.program, self.nodes, self.expected = root, program, nodes, expected

    def __getitem__(self, name):
        return self.nodes[name]

    def launch(self, *names):
        for name in names:
            # Not in node.toml, which would tie the fixture to one machine.
            self[name].extra = {"QULOUD_BFV_FOLDER": engine()} if engine() else {}
            self[name].start(wait=False)

    def start(self, *names):
        self.launch(*names)
        for name in names:
            self[name].started()

    def stop(self, *names):
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda name: self[name].stop(), names))

    def file(self, name, content, mode=0o644):
        """A file that is not packed into the fixture."""
        write(f"{self.root}/files/{name}", content, mode)
        return f"{self.root}/files/{name}"

    def card(self, name):
        path = f"{self.root}/{name}.card"
        write(path, self[name].one("contact", "--name", name.title())["card"] + "\n")
        return path


def do_all(node, line, what=None, **more):
    """Runs a command, and notes its exit status and JSON for the interface record."""
    words = shlex.split(line)
    found = node.all(*words, **more)
    seen(what or " ".join(words[:2]), node.status, found)
    return found


def do(node, line, what=None, **more):
    return (do_all(node, line, what, **more) or [{}])[-1]


def insist(node, line, what=None):
    """As `do`, but tries again while a peer is away, as one is for a moment after its start."""
    words, done = shlex.split(line), None

    def is_answered():
        nonlocal done
        done = node.run(*words, "--json")
        return done.returncode not in (3, 20)

    try:
        until(f"the peers answer {node.name}'s `{line}`", is_answered)
    except Wrong as late:
        if done is None:
            raise
        raise Wrong(f"{late}; it ends with {done.returncode}: {done.stdout[-400:]} {done.stderr[-400:]}") from None
    if done.returncode:
        raise Wrong(f"{node.name}: quloud {line} ends with {done.returncode}: {done.stderr[-400:]}")
    found = objects(done.stdout)
    seen(what or " ".join(words[:2]), 0, found)
    return found[-1]
