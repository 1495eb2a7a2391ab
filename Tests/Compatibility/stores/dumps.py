"""Dumps of PostgreSQL and MariaDB with their saved passwords, and an SQLite database that a program uploaded."""

import hashlib
import sqlite3
from pathlib import Path

from extended.network import do, do_all
from fabric import same, scratch
from story import rows

from . import database_servers as servers
from . import solo

URLS = {
    "shop": f"postgresql://ada@127.0.0.1:{servers.POSTGRES_PORT}/shop",
    "wiki": f"mariadb://ada@127.0.0.1:{servers.MARIADB_PORT}/shop",
}
PATHS = {
    "shop": f"/srv/quloud-dumps/postgresql-127.0.0.1-{servers.POSTGRES_PORT}/shop.sql",
    "wiki": f"/srv/quloud-dumps/mariadb-127.0.0.1-{servers.MARIADB_PORT}/shop.sql",
}


def newest(net, name, ok=(0,)):
    done = net["solo"].run("dump", f"{name}@latest", PATHS[name])
    same(f"exit status of dump ({done.stderr.strip()})", done.returncode in ok, True)
    return done.stdout


def sha256(text):
    return hashlib.sha256(text.encode()).hexdigest()


def store(net, name):
    do(net["solo"], f"sets add {name} --schedule manual --dump {URLS[name]}", "sets add --dump")
    do(net["solo"], f"sets password {URLS[name]}", "sets password of a dump", stdin=servers.SECRET + "\n")
    do(net["solo"], f"backup {name}", "backup of a dump")
    text = newest(net, name)
    same("the dump has the order", "twelve tulips" in text, True)
    net.expected.setdefault("dumps", {})[name] = sha256(text)


def store_postgres(net, browser):
    with servers.postgres("twelve tulips"):
        store(net, "shop")
        browser.ask("POST", "dumps/connect", url=URLS["shop"])


def store_mariadb(net):
    with servers.mariadb("twelve tulips"):
        store(net, "wiki")


def check(net):
    for name, wanted in net.expected["dumps"].items():
        same(f"the dump of {name}", sha256(newest(net, name)), wanted)


def check_password(net):
    with servers.postgres("seven roses"):
        net["solo"].one("backup", "shop")
    same("the new dump has the new order", "seven roses" in newest(net, "shop"), True)


def check_failure(net, name="wiki"):
    """Its server does not run."""
    do(net["solo"], f"backup {name}", "backup of a failed dump", ok=(3,))
    same("the last good dump", sha256(newest(net, name, ok=(0, 3))), net.expected["dumps"][name])


def store_upload(net):
    path = f"{scratch()}/till.db"
    till = sqlite3.connect(path, isolation_level=None)
    till.executescript("CREATE TABLE orders (number INTEGER PRIMARY KEY, what); INSERT INTO orders VALUES (1, 'tea')")
    net.expected["upload"] = rows(till)
    till.close()
    program = solo.program(net, do(net["solo"], "token create till --database till.db --append")["token"])
    program.upload("databases/till.db/content", Path(path).read_bytes())
    do_all(net["solo"], "database versions till.db", "database versions of an upload")


def check_upload(net):
    path = f"{scratch()}/till.db"
    net["solo"].one("database", "restore", "till.db", "--to", path)
    same("rows of the uploaded database", rows(sqlite3.connect(path)), net.expected["upload"])
