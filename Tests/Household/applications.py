"""Applications whose rows name files. They are backed up during uploads, and restored by the steps of the guide."""

import re
from pathlib import Path

import servers
from story import eventually, expect

GUIDE = Path(__file__).resolve().parents[2] / "docs/databases.md"
# The test is root already.
SUDO = 'sudo() { if [ "$1" = -u ]; then user=$2; shift 2; setpriv --reuid=$user --regid=$user --clear-groups "$@"; else "$@"; fi; }'


def printed(word):
    """The one block of the guide that has this word."""
    [block] = [block for block in re.findall(r"(?s)```sh\n(.*?)```", GUIDE.read_text()) if word in block]
    return block


class Application:
    def __init__(self, server, folder):
        self.server, self.machine, self.folder = server, server.machine, folder
        self.machine.namespaces.shell(f"mkdir -p {folder}")
        self.install()

    def ask(self, sql):
        """With the application's own login."""
        self.machine.write("/tmp/question.sql", sql)
        return self.machine.namespaces.shell(f"cd /; {self.client} </tmp/question.sql").strip()

    def back_up_during_uploads(self, options):
        nas = self.machine
        nas.sudo(f"quloud sets add {self.set} {self.folder} --dump {self.url} --schedule manual --keep-last 2 {options}")
        nas.sudo(f"quloud sets password {self.url}", given="PASSWORD\n")
        uploads = servers.background(nas, f"""cd {self.folder}; n=0; trap 'exit' TERM
            while [ ! -e /tmp/enough ]; do n=$((n + 1)); : >$n; echo "INSERT INTO uploads VALUES ($n);"; sleep 0.02; done | {self.client}""")
        try:
            eventually("uploads arrive", lambda: self.ask("SELECT COUNT(*) FROM uploads") != "0")
            return nas.sudo(f"quloud backup {self.set}")
        finally:
            nas.write("/tmp/enough", "")
            uploads.wait()
            nas.path("/tmp/enough").unlink()

    def follow(self, steps):
        self.machine.write("/tmp/steps.sh", f"{SUDO}\nmkdir -p /srv/work; cd /srv/work\n{steps}")
        return self.machine.sudo("setsid --wait sh /tmp/steps.sh", None, given="PASSWORD\nPASSWORD\n")

    def restore_onto_an_empty_server(self, *release):
        self.server.stop()
        self.server.start_empty(*release)
        return self.follow(printed(self.last_step))

    def expect_working(self, before):
        expect(self.ask(self.CONTENT) == before, f"the copy has the same content:\n{self.ask(self.CONTENT)}\nwas:\n{before}")
        self.machine.sudo(f"quloud restore {self.set}@latest {self.folder} --to /tmp/{self.set}")
        saved = {path.name for path in self.machine.path(f"/tmp/{self.set}").rglob("*")}
        self.machine.namespaces.shell(f"rm -r /tmp/{self.set}")
        named = set(self.ask("SELECT name FROM uploads").split())
        expect(named and named <= saved, f"each of {len(named)} rows has its file; not so: {sorted(named - saved)}")
        expect(self.ask(self.WORK).endswith("done"), "the application can work")

    def outlives_its_server(self, options=""):
        try:
            before = self.ask(self.CONTENT)
            self.backup = self.back_up_during_uploads(options)
            self.machine.sudo(f"quloud drill {self.set}")
            restored = self.restore_onto_an_empty_server()
            expect(restored.status == 0 and "ERROR" not in restored.text, f"the printed steps work:\n{restored.text}")
            self.expect_working(before)
            self.expect_that_a_load_stops_at_an_error()
            self.expect_that_an_emptied_database_is_noticed()
        finally:
            self.remove()

    def expect_that_a_load_stops_at_an_error(self):
        [line] = [line for line in printed(self.last_step).splitlines() if self.last_step in line]
        self.machine.write(f"/srv/work/{self.database}.sql", "SELECT * FROM absent; SELECT 'went on';")
        outcome = self.follow(line.removesuffix("&&"))
        expect(outcome.status != 0 and "went on" not in outcome.output, f"the load stops: {outcome.text}")

    def expect_that_an_emptied_database_is_noticed(self):
        nas = self.machine
        good = [one["id"] for one in nas.json("quloud snapshots") if one.get("set") == self.set][-1]
        self.server.stop()
        self.server.start_empty()
        self.create()
        for _ in range(3):
            nas.sudo(f"quloud backup {self.set}", 3).says(f"{self.database}.sql.*lost most of its content.*{good[:12]} is kept")
        expect(good in [one["id"] for one in nas.json("quloud snapshots")], "retention keeps the last good dump")
        nas.sudo(f"quloud accept {self.set}")
        nas.sudo(f"quloud backup {self.set}")

    def remove(self):
        self.machine.sudo(f"quloud sets remove {self.set}")
        self.machine.namespaces.shell(f"rm -r {self.folder}")
        self.server.stop()


class Immich(Application):
    set, database, url, last_step = "photos", "immich", "postgresql://immich@127.0.0.1/immich", "ON_ERROR_STOP"
    client = "env PGPASSWORD=PASSWORD psql --quiet --tuples-only --no-align --set ON_ERROR_STOP=1 -h 127.0.0.1 immich immich"
    SCHEMA = r"""
        CREATE EXTENSION citext;
        CREATE SCHEMA "odd schema";
        CREATE TYPE mood AS ENUM ('glad', 'it''s');
        CREATE TABLE uploads (name int);
        CREATE TABLE "odd schema"."order" (
            id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "system_user" citext, mood mood, data bytea, ratio float8, at timestamptz,
            tags text[], extra jsonb, twice float8 GENERATED ALWAYS AS (ratio * 2) STORED, parent int REFERENCES "odd schema"."order");
        INSERT INTO "odd schema"."order" ("system_user", mood, data, ratio, at, tags, extra, parent) VALUES
            (E'\\.\n-- PostgreSQL\r\t😀', 'it''s', '\x00ff5c', 0.1 + 1e-16, 'infinity', '{"a,b",NULL}', '{"é": 1}', 1),
            (repeat('long ', 9000), NULL, '', 'NaN', '1900-01-01 00:00+05', '{}', 'null', 1);
        CREATE TABLE visits (day date) PARTITION BY RANGE (day);
        CREATE TABLE visits_all PARTITION OF visits DEFAULT;
        INSERT INTO visits VALUES ('2026-11-01');
        CREATE UNLOGGED TABLE sessions AS SELECT 7 AS id;
        CREATE MATERIALIZED VIEW counts AS SELECT COUNT(*) FROM visits;
        CREATE FUNCTION visit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO visits VALUES (now()); RETURN NEW; END $$;
        CREATE TRIGGER visit AFTER INSERT ON "odd schema"."order" FOR EACH ROW EXECUTE FUNCTION visit();
        SELECT lo_from_bytea(4711, 'large object');"""
    CONTENT = """SELECT md5(o::text) FROM "odd schema"."order" o ORDER BY id; TABLE visits; TABLE sessions; TABLE counts; SELECT lo_get(4711);"""
    WORK = """INSERT INTO "odd schema"."order" DEFAULT VALUES; ALTER TABLE uploads ADD size int; CREATE TABLE later ();
        REFRESH MATERIALIZED VIEW counts; SELECT 'done' FROM counts WHERE count = 2;"""

    def create(self):
        self.server.ask("postgres", "CREATE ROLE immich LOGIN PASSWORD 'PASSWORD';"
                                    "CREATE DATABASE immich OWNER immich TEMPLATE template0 ENCODING UTF8;")

    def install(self):
        self.create()
        self.ask(self.SCHEMA)


class Nextcloud(Application):
    set, database, url, last_step = "cloud", "nextcloud", "mariadb://cloud@127.0.0.1/nextcloud", "--binary-mode"
    client = ("mariadb --batch --skip-column-names --binary-mode --comments --default-character-set=utf8mb4 --max-allowed-packet=1G"
              " --user=nextcloud --password=PASSWORD nextcloud")
    SCHEMA = r"""
        CREATE TABLE uploads (name INT);
        CREATE SEQUENCE numbers;
        CREATE TABLE `order` (
            id INT AUTO_INCREMENT PRIMARY KEY, `odd ``name` TEXT, old TEXT CHARACTER SET latin1, data LONGBLOB, bits BIT(9), ratio DOUBLE,
            at TIMESTAMP NULL, place POINT, twice DOUBLE AS (ratio * 2) STORED, hidden INT INVISIBLE DEFAULT 5, parent INT REFERENCES `order` (id));
        SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';
        INSERT INTO `order` (id, `odd ``name`, old, data, bits, ratio, at, place, hidden, parent) VALUES
            (0, '''\\\r\n\0😀; --', 'café', 0x00ff5c27, 257, 0.1e0 + 1e-16, '2026-10-25 02:30', POINT(1, 2), 6, 0),
            (2, REPEAT('long ', 9000), NULL, '', 0, NULL, '0000-00-00', NULL, NULL, 0);
        CREATE TABLE prices (id INT PRIMARY KEY, price INT) WITH SYSTEM VERSIONING;
        INSERT INTO prices VALUES (1, 10);
        UPDATE prices SET price = 20;
        CREATE TABLE visits (id INT) ENGINE=Aria;
        CREATE VIEW counts AS SELECT COUNT(*) AS count FROM visits;
        CREATE TRIGGER visit AFTER INSERT ON `order` FOR EACH ROW INSERT INTO visits VALUES (NEXTVAL(numbers));
        CREATE FUNCTION answer() RETURNS TEXT DETERMINISTIC RETURN /* a comment */ 'done';
        CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY DO DELETE FROM visits;"""
    CONTENT = """SELECT id, MD5(`odd ``name`), HEX(old), MD5(data), HEX(bits), ratio, at, ST_AsText(place), twice, hidden FROM `order`;
        SELECT * FROM prices; SELECT * FROM counts; SELECT event_name FROM information_schema.events;
        SELECT routine_definition FROM information_schema.routines WHERE routine_schema = 'nextcloud';"""
    WORK = """INSERT INTO `order` () VALUES (); ALTER TABLE uploads ADD size INT; UPDATE prices SET price = 30;
        SELECT answer() FROM counts WHERE count = 1;"""

    def create(self):
        self.server.ask("mysql", """CREATE DATABASE nextcloud CHARACTER SET utf8mb4;
            GRANT ALL ON nextcloud.* TO nextcloud@localhost IDENTIFIED BY 'PASSWORD';
            GRANT SELECT, SHOW VIEW, TRIGGER, EVENT ON *.* TO cloud@'127.0.0.1' IDENTIFIED BY 'PASSWORD';""")

    def install(self):
        self.create()
        self.ask(self.SCHEMA)

    def expect_working(self, before):
        prices = self.ask("SELECT price FROM prices FOR SYSTEM_TIME ALL ORDER BY price").split()
        if self.ask("SELECT VERSION()").startswith("10.5"):
            self.backup.says("only the current rows of system-versioned tables")
        else:
            expect(prices == ["10", "20"], f"a versioned table has its history: {prices}")
        super().expect_working(before)
