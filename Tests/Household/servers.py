"""Debian's database servers and a mail server, on a machine's loopback, and a TLS proxy."""

import os
import subprocess

from machine import ENVIRONMENT, POSTGRES
from story import Skipped, eventually

# Money moves between accounts, so a dump of one moment has the sum that they began with.
ACCOUNTS, TOTAL = 2000, 200_000
MAIL_SERVER = """
import ssl, threading
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
class Inbox:
    async def handle_RCPT(self, server, session, envelope, address, options):
        envelope.rcpt_tos.append(address)
        return "550 unknown" if address.startswith("gone") else "250 OK"
    async def handle_DATA(self, server, session, envelope):
        with open("/tmp/inbox", "ab") as inbox:
            inbox.write(envelope.content)
        return "250 OK"
def check(server, session, envelope, mechanism, login):
    return AuthResult(success=(login.login, login.password) == (b"ada", b"p4ss word"), handled=False)
context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
context.load_cert_chain("/tmp/mail.pem", "/tmp/mail.key")
common = {"hostname": "127.0.0.1", "authenticator": check, "auth_required": True, "ready_timeout": 100, "server_hostname": "localhost"}
Controller(Inbox(), port=587, tls_context=context, require_starttls=True, **common).start()
Controller(Inbox(), port=465, ssl_context=context, auth_require_tls=False, **common).start()
Controller(Inbox(), port=2525, auth_require_tls=False, **common).start()
open("/tmp/inbox", "a").close()
threading.Event().wait()
"""
TLS_PROXY = """
import asyncio, contextlib, ssl, sys
async def copy(reader, writer):
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while part := await reader.read(65536):
            writer.write(part)
            await writer.drain()
async def serve(reader, writer):
    inner = await asyncio.open_connection("127.0.0.1", int(sys.argv[1]))
    await asyncio.gather(copy(reader, inner[1]), copy(inner[0], writer))
async def main():
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain("/tmp/proxy.pem", "/tmp/proxy.key")
    await (await asyncio.start_server(serve, port=443, ssl=context)).serve_forever()
asyncio.run(main())
"""


def background(machine, script):
    """It ends with the story."""
    with open(machine.root / "servers.log", "ab") as log:
        return subprocess.Popen([*machine.namespaces.enter, "sh", "-c", script], env=ENVIRONMENT,
                                stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def succeeds(machine, script):
    return subprocess.run([*machine.namespaces.enter, "sh", "-c", script], capture_output=True, check=False).returncode == 0


def start_mail(machine):
    """STARTTLS on 587, TLS on 465, and none on 2525. Returns the file that gets the messages."""
    machine.namespaces.shell("openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -days 2"
                             " -addext subjectAltName=DNS:localhost -keyout /tmp/mail.key -out /tmp/mail.pem;"
                             "cat /tmp/mail.pem >>/etc/ssl/certs/ca-certificates.crt")
    machine.write("/tmp/mail.py", MAIL_SERVER)
    background(machine, "exec /usr/bin/python3 -B /tmp/mail.py")
    eventually("the mail server listens", machine.path("/tmp/inbox").exists)
    return machine.path("/tmp/inbox")


def start_tls_proxy(machine, name, port):
    """From port 443 to this port on loopback. Returns the certificate."""
    machine.namespaces.shell(f"openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -subj /CN={name} -days 2"
                             f" -addext subjectAltName=DNS:{name} -keyout /tmp/proxy.key -out /tmp/proxy.pem")
    machine.write("/tmp/proxy.py", TLS_PROXY)
    background(machine, f"exec /usr/bin/python3 -B /tmp/proxy.py {port}")
    eventually("the proxy listens", lambda: ":443 " in machine.namespaces.shell("ss --tcp --listening --numeric"))
    return machine.path("/tmp/proxy.pem").read_text()


def libraries(release):
    """The start of a command that runs a program of that release."""
    return f"env LD_LIBRARY_PATH=$(echo {release}/lib/*-linux-gnu)" if release not in (None, "/usr") else "env"


class Postgres:
    user = "setpriv --reuid=postgres --regid=postgres --clear-groups"
    client = f"{user} psql --quiet --tuples-only --set ON_ERROR_STOP=1"

    def __init__(self, machine, release=None):
        """`release` is the /usr of another Debian release, whose server is used."""
        if "QULOUD_TEST_POSTGRES" not in os.environ:
            raise Skipped("QULOUD_TEST_POSTGRES does not name an unpacked server")
        self.machine = machine
        self.programs = f"{libraries(release)} $(echo {release or POSTGRES}/lib/postgresql/*/bin)"
        self.start_empty()
        self.ask("postgres", "CREATE DATABASE shop")
        self.ask("shop", f"CREATE TABLE accounts AS SELECT id, 100 AS money FROM generate_series(1, {ACCOUNTS}) id")

    def start_empty(self):
        self.machine.namespaces.shell(f"""
            systemd-sysusers --inline 'u postgres 601'; cd /; rm -rf /var/lib/postgresql
            install -d -o postgres /var/lib/postgresql /run/postgresql
            {self.user} {self.programs}/initdb --no-sync --locale=C --auth-local=peer --auth-host=scram-sha-256 /var/lib/postgresql""")
        self.start()

    def start(self):
        self.server = background(self.machine, f"exec {self.user} {self.programs}/postgres -D /var/lib/postgresql -F -c jit=off")
        eventually("PostgreSQL answers", lambda: succeeds(self.machine, f"{self.client} -c 'SELECT 1'"))

    def stop(self):
        self.server.terminate()
        self.server.wait()

    def ask(self, database, sql):
        return self.machine.namespaces.shell(f"cd /; {self.client} {database} <<'END'\n{sql}\nEND").strip()


class MariaDB(Postgres):
    client = "mariadb --batch --skip-column-names"

    def __init__(self, machine, release=None):
        self.machine = machine
        self.options = "--no-defaults --user=mysql --datadir=/var/lib/mysql --innodb-log-file-size=8M --innodb-buffer-pool-size=16M"
        self.start_empty(release)
        self.ask("mysql", "CREATE DATABASE shop")
        self.ask("shop", f"CREATE TABLE accounts (id INT PRIMARY KEY, money INT) SELECT seq AS id, 100 AS money FROM seq_1_to_{ACCOUNTS}")

    def start_empty(self, release=None):
        self.base = release or getattr(self, "base", "/usr")
        self.machine.namespaces.shell(f"""
            systemd-sysusers --inline 'u mysql 602'; rm -rf /var/lib/mysql
            install -d -o mysql /var/lib/mysql /run/mysqld
            {libraries(self.base)} {self.base}/bin/mariadb-install-db {self.options} --basedir={self.base} --skip-test-db --skip-name-resolve""")
        self.start()

    def start(self):
        self.server = background(self.machine, f"exec {libraries(self.base)} {self.base}/sbin/mariadbd {self.options} --basedir={self.base}"
                                               " --bind-address=127.0.0.1 --skip-name-resolve")
        eventually("MariaDB answers", lambda: succeeds(self.machine, f"{self.client} -e 'SELECT 1'"))


def keep_writing(server):
    transfer = ("BEGIN; UPDATE accounts SET money = money - 1 WHERE id = 1;"
                f" UPDATE accounts SET money = money + 1 WHERE id = {ACCOUNTS}; COMMIT;")
    return background(server.machine, f"cd /; while echo '{transfer}'; do sleep 0.01; done | {server.client} shop & trap 'kill $!' TERM; wait")
