"""Files whose entries in the file cache lie apart from their stamps, or take several rows."""

import hashlib
import os
import subprocess
from pathlib import Path

from fabric import noise, same

# In MiB. A chunk has at most that, and a row of the cache lists 512 chunks.
SIZES = {"clip.mkv": 10, "film.mkv": 520}
SAVED_AS, MODIFIED = "/srv/pool/films", 1_700_000_000
# Unpacking changes the files' real paths and inodes, so the cache must know them by neither.
SET = f"""[[backup]]
name = "films"
paths = ["{SAVED_AS}"]
read_from = ["{{root}}/files/films"]
ignore_inode = true
to = ["usb"]"""


def store(net):
    """All chunks of a file are alike, so they take next to no space in a fixture."""
    net.expected["films"] = {}
    for name, size in SIZES.items():
        path, scene = net.file(f"films/{name}", b""), noise(name, 1024) * 1024
        with open(path, "wb") as file:
            file.writelines([scene] * size)
        os.utime(path, (MODIFIED, MODIFIED))
        with open(path, "rb") as file:
            net.expected["films"][name] = hashlib.file_digest(file, "sha256").hexdigest()
    net["solo"].add(SET.format(root=net.root))
    net["solo"].one("reload")
    net["solo"].one("backup", "films")


def check(net):
    """The files have their old sizes and times but no content, so the new snapshot can only get that from the cache."""
    node = net["solo"]
    for name, size in SIZES.items():
        path = Path(net.file(f"films/{name}", b""))
        os.truncate(path, size << 20)
        os.utime(path, (MODIFIED, MODIFIED))
    made = node.one("backup", "films")
    same("unchanged files", made["unchangedFiles"], len(SIZES))
    for name, wanted in net.expected["films"].items():
        command = [node.program, "dump", made["snapshot"], f"{SAVED_AS}/{name}", "--config", node.config]
        with subprocess.Popen(command, stdout=subprocess.PIPE, env=node.environment()) as dump:
            same(f"the content of {name}", hashlib.file_digest(dump.stdout, "sha256").hexdigest(), wanted)
