"""The programs that some parts need. Without one, that part is reported as skipped."""

import glob
import os
import re
import shutil

from extended import tools as extended

TPM, POSTGRES, MARIADB, CC = extended.TPM, "a PostgreSQL server and pg_dump", "MariaDB's server and client", "cc"
# The commands and routes of the interface record that depend on each.
FACTS = {TPM: r"^[^:]*\b(worker|job|papers)\b", POSTGRES: r"\bdumps?\b"}


def postgres_programs():
    found = glob.glob(f"{os.environ.get('QULOUD_TEST_POSTGRES', '/usr')}/lib/postgresql/*/bin/initdb")
    return os.path.dirname(max(found)) if found else None


def has(tool):
    if tool == POSTGRES:
        return bool(postgres_programs() and shutil.which("pg_dump"))
    if tool == MARIADB:
        return all(map(shutil.which, ("mariadbd", "mariadb-install-db", "mariadb", "mariadb-dump")))
    if tool == CC:
        return bool(shutil.which("cc"))
    return extended.has(tool)


def missing():
    """Of those that making a fixture or a record needs."""
    return [tool for tool in (TPM, POSTGRES, MARIADB) if not has(tool)]


def lacked_by(fact):
    """The missing tool without which this fact cannot be checked, if any."""
    return next((tool for tool, words in FACTS.items() if re.search(words, fact) and not has(tool)), None)
