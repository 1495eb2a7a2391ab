"""Runs the commands that show secrets only on a terminal."""

import os
import pty
import re
import select
import subprocess

from fabric import Wrong


def words_in(shown):
    """In the order of their numbers, however they are laid out."""
    numbered = {int(number): word for number, word in re.findall(r"\b(\d+)\. ([a-z]+)", shown)}
    return [numbered[number] for number in sorted(numbered)]


def converse(node, line, answer):
    """Returns all that was shown. `answer` gets what was shown since its last reply, and returns one or None."""
    ours, theirs = pty.openpty()
    command = ["setsid", "--ctty", "--wait", node.program, *line.split(), "--config", node.config]
    process = subprocess.Popen(
        command, stdin=theirs, stdout=theirs, stderr=theirs, env=node.environment(), cwd=node.folder
    )
    os.close(theirs)
    shown, answered = "", 0
    try:
        while select.select([ours], [], [], 120)[0]:
            shown += os.read(ours, 65536).decode(errors="replace")
            if (reply := answer(shown[answered:])) is not None:
                os.write(ours, f"{reply}\n".encode())
                answered = len(shown)
        process.kill()
    except OSError:  # the command has closed the terminal
        pass
    status = process.wait()
    os.close(ours)
    if status:
        raise Wrong(f"{node.name}: quloud {line} ends with {status}: {shown[-400:]}")
    return shown
