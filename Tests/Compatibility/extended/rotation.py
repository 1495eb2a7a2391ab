"""The broker host replaces its recovery phrase and splits the new one. Only `fabric.escrow` has the broker's key."""

import re
import shutil
from concurrent.futures import ThreadPoolExecutor

from fabric import SHARED, UNSAFE, Node, modest, read, same, scratch, until, write
from stored import keep_running

from .network import do
from .terminal import converse, words_in


def confirm(shown):
    asked = re.search(r"type word (\d+): ", shown)
    return words_in(shown)[int(asked[1]) - 1] if asked else None


def go_on(shown):
    asked = re.search(r'Type "(\w+)" to continue: |press Enter[^:]*: ', shown, re.IGNORECASE)
    return asked[1] or "" if asked else None


def store(net):
    host = net["host"]
    host.stop()
    net.expected["words"] = words_in(converse(host, "key rotate --root", confirm))
    shown = converse(host, "key split --need 2 --of 3", go_on)
    net.expected["shares"] = [words_in(page) for page in shown.split("Recovery share ")[1:]]
    net.start("host")


def join_shares(net):
    folder = scratch()
    for number in 0, 2:
        write(f"{folder}/{number}", " ".join(net.expected["shares"][number]) + "\n", 0o600)
    done = Node(folder, "heir", net.program).run("key", "join", f"{folder}/0", f"{folder}/2", "--to", f"{folder}/words")
    same(f"exit status of key join ({done.stderr.strip()})", done.returncode, 0)
    same("the phrase", read(f"{folder}/words").split(), net.expected["words"])


def recover(net, members, words=None, source=None):
    """A new machine takes the place of `host`. Without a `source`, it starts the broker and asks the members."""
    lost = net["host"]
    lost.stop()
    shutil.rmtree(lost.folder)
    new = net.nodes["host"] = Node(net.root, "host", net.program)
    new.extra, new.port = UNSAFE | ({} if source else SHARED), lost.port
    source = source or f"--listen 127.0.0.1:{new.port} --wait 1m"
    line = f"recover --words-file - --data-dir {new.data} {source}"
    # The whole cluster restarts here, which is slow under an emulator.
    limit = 600
    words = " ".join(words or net.expected["words"])
    with ThreadPoolExecutor() as beside:
        recovery = beside.submit(do, new, line, f"recover {source.split()[0]}", stdin=words, seconds=limit)
        others = [net[name] for name in members]
        until("the recovery ends", lambda: keep_running(others) or recovery.done(), limit + 10)
        report = recovery.result()
    modest(new)
    net.start("host")
    return report
