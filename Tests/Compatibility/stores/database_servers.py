"""Real database servers on loopback, each with the database `shop` and a login that needs a password."""

import subprocess
from contextlib import contextmanager

from fabric import Wrong, read, scratch, until, write

from .tools import postgres_programs

POSTGRES_PORT, MARIADB_PORT, SECRET = 24290, 24291, "only for this fixture"
# Neither server runs as root. The namespace changes only the id that they see.
AS_NOBODY = ["unshare", "--user", "--map-user=65534", "--map-group=65534"]
TABLE = "CREATE TABLE orders (what text); INSERT INTO orders VALUES ('{order}');"


def call(command, text=""):
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Wrong(f"{' '.join(command)} ends with {done.returncode}: {done.stderr[-400:]}")


@contextmanager
def running(command, ready):
    log = f"{scratch()}/log"
    with open(log, "w") as file:
        process = subprocess.Popen(AS_NOBODY + command, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
    try:
        until(f"{command[0]} is ready", lambda: ready in read(log) or process.poll() is not None)
        if process.poll() is not None:
            raise Wrong(f"{command[0]} ends with {process.returncode}: {read(log)[-400:]}")
        yield
    finally:
        process.terminate()
        process.wait()


@contextmanager
def postgres(order):
    folder, programs = scratch(), postgres_programs()
    write(f"{folder}/password", SECRET)
    login = ["--username=ada", f"--pwfile={folder}/password", "--auth=scram-sha-256"]
    call([*AS_NOBODY, f"{programs}/initdb", "--no-sync", "--locale=C", *login, f"{folder}/data"])
    server = [f"{programs}/postgres", "-F", "-D", f"{folder}/data", "-c", "jit=off"]
    for database, sql in ("postgres", "CREATE DATABASE shop"), ("shop", TABLE.format(order=order)):
        call([*AS_NOBODY, server[0], "--single", *server[1:], database], sql + "\n")
    with running([*server, "-h", "127.0.0.1", "-p", str(POSTGRES_PORT), "-k", ""], "ready to accept connections"):
        yield


@contextmanager
def mariadb(order):
    folder = scratch()
    options = ["--no-defaults", f"--datadir={folder}/data", "--innodb-log-file-size=8M", "--skip-name-resolve"]
    call([*AS_NOBODY, "mariadb-install-db", *options, "--skip-test-db"])
    write(
        f"{folder}/init.sql",
        f"CREATE DATABASE shop; USE shop; {TABLE.format(order=order)}"
        f" GRANT ALL ON *.* TO ada@'127.0.0.1' IDENTIFIED BY '{SECRET}';".replace("; ", ";\n") + "\n",
    )
    place = ["--bind-address=127.0.0.1", f"--port={MARIADB_PORT}", f"--socket={folder}/socket"]
    with running(["mariadbd", *options, *place, f"--init-file={folder}/init.sql"], "ready for connections"):
        yield
