"""Databases as well-known programs keep them: their tables, their ways of writing, and what has to hold between two transactions.

programs.py write NAME PATH: prints "ready", then writes until it is terminated.
programs.py check NAME PATH: prints "ok" when the database is sound and what the program relies on holds.
programs.py waste PATH: makes one whose schema has whoever checks it work for hours.
"""

import json
import os
import random
import signal
import sqlite3
import sys
import time

draw = random.Random()


class Browser:
    """Firefox's places.sqlite: large pages, a write-ahead log, triggers with functions that only the program has."""
    settings = "PRAGMA page_size = 32768; PRAGMA journal_mode = wal"
    schema = """
        CREATE TABLE moz_places (id INTEGER PRIMARY KEY, url LONGVARCHAR, title LONGVARCHAR, visit_count INTEGER DEFAULT 0,
            frecency INTEGER DEFAULT -1 NOT NULL, last_visit_date INTEGER, guid TEXT, url_hash INTEGER DEFAULT 0 NOT NULL);
        CREATE INDEX moz_places_url_hashindex ON moz_places (url_hash);
        CREATE UNIQUE INDEX moz_places_guid_uniqueindex ON moz_places (guid);
        CREATE TABLE moz_historyvisits (id INTEGER PRIMARY KEY, from_visit INTEGER, place_id INTEGER, visit_date INTEGER, visit_type INTEGER);
        CREATE INDEX moz_historyvisits_placedateindex ON moz_historyvisits (place_id, visit_date);
        CREATE TRIGGER moz_historyvisits_afterinsert AFTER INSERT ON moz_historyvisits FOR EACH ROW BEGIN
            UPDATE moz_places SET visit_count = visit_count + 1, last_visit_date = NEW.visit_date, url_hash = hash(url)
                WHERE id = NEW.place_id;
        END;
        """

    def prepare(self, database):
        database.create_function("hash", 1, lambda text: sum(text.encode()) << 32, deterministic=True)

    def step(self, database):
        number = draw.randrange(20_000)
        address = f"https://site-{number % 700}.example/page/{number}?" + "q" * draw.randrange(300)
        database.execute("INSERT OR IGNORE INTO moz_places (id, url, title, guid) VALUES (?, ?, ?, ?)",
                         (number + 1, address, f"Page {number}", f"guid{number:08}"))
        for _ in range(draw.randrange(1, 4)):
            database.execute("INSERT INTO moz_historyvisits (place_id, visit_date, visit_type) VALUES (?, ?, 1)",
                             (number + 1, time.time_ns() // 1000))

    holds = "SELECT (SELECT sum(visit_count) FROM moz_places) = (SELECT count(*) FROM moz_historyvisits)"


class Packages:
    """Lists of packages and their files, made anew as a whole, then vacuumed: nearly all pages are others."""
    settings = "PRAGMA journal_mode = delete"
    schema = """
        CREATE TABLE lists (id INTEGER PRIMARY KEY, generation INTEGER NOT NULL, packages INTEGER NOT NULL);
        CREATE TABLE packages (name TEXT, component TEXT, version TEXT, priority INTEGER, PRIMARY KEY (name, component)) WITHOUT ROWID;
        CREATE TABLE commands (command TEXT, package TEXT, PRIMARY KEY (command, package)) WITHOUT ROWID;
        """

    def prepare(self, database):
        pass

    def step(self, database):
        generation = time.time_ns()
        count = draw.randrange(1000, 3000)
        database.execute("DELETE FROM packages")
        database.execute("DELETE FROM commands")
        database.executemany("INSERT INTO packages VALUES (?, 'main', ?, 0)",
                             ((f"package-{number}", f"1.{generation}") for number in range(count)))
        database.executemany("INSERT INTO commands VALUES (?, ?)",
                             ((f"command-{number}", f"package-{number}") for number in range(count)))
        database.execute("INSERT OR REPLACE INTO lists VALUES (1, ?, ?)", (generation, count))

    def rest(self, database):
        database.execute("VACUUM")
        time.sleep(0.05)

    holds = """SELECT (SELECT packages FROM lists) = (SELECT count(*) FROM packages)
        AND (SELECT count(*) FROM commands) = (SELECT count(*) FROM packages)"""


class Mail:
    """Thunderbird's index: a full-text table whose splitter of words nobody else has."""
    settings = "PRAGMA journal_mode = delete"
    schema = """
        CREATE TABLE folderLocations (id INTEGER PRIMARY KEY, folderURI TEXT NOT NULL, messages INTEGER NOT NULL);
        CREATE TABLE messages (id INTEGER PRIMARY KEY, folderID INTEGER, headerMessageID TEXT, jsonAttributes TEXT);
        CREATE INDEX headerMessageID ON messages (headerMessageID);
        INSERT INTO folderLocations VALUES (1, 'imap://inbox', 0), (2, 'imap://archive', 0);
        CREATE VIRTUAL TABLE messagesText USING fts3(tokenize porter, body TEXT, subject TEXT);
        INSERT INTO messagesText (docid, body, subject) VALUES (1, 'what it is about', 'a subject');
        PRAGMA writable_schema = ON;
        UPDATE sqlite_master SET sql = replace(sql, 'porter', 'mozporter') WHERE name = 'messagesText';
        PRAGMA writable_schema = OFF;
        """

    def prepare(self, database):
        pass

    def step(self, database):
        folder = draw.randrange(1, 3)
        database.execute("INSERT INTO messages (folderID, headerMessageID, jsonAttributes) VALUES (?, ?, ?)",
                         (folder, draw.randbytes(16).hex(), json.dumps({"59": "x" * draw.randrange(3000)})))
        database.execute("UPDATE folderLocations SET messages = messages + 1 WHERE id = ?", (folder,))

    holds = "SELECT (SELECT sum(messages) FROM folderLocations) = (SELECT count(*) FROM messages)"


class Home:
    """Home Assistant's recorder: many small rows in a log, and purges of old ones."""
    settings = "PRAGMA journal_mode = wal; PRAGMA synchronous = normal"
    schema = """
        CREATE TABLE state_attributes (attributes_id INTEGER PRIMARY KEY, hash BIGINT, shared_attrs TEXT);
        CREATE INDEX ix_state_attributes_hash ON state_attributes (hash);
        CREATE TABLE states_meta (metadata_id INTEGER PRIMARY KEY, entity_id VARCHAR(255));
        CREATE TABLE states (state_id INTEGER PRIMARY KEY AUTOINCREMENT, state VARCHAR(255), last_updated_ts FLOAT, old_state_id INTEGER,
            attributes_id INTEGER REFERENCES state_attributes (attributes_id), metadata_id INTEGER REFERENCES states_meta (metadata_id));
        CREATE INDEX ix_states_metadata_id_last_updated_ts ON states (metadata_id, last_updated_ts);
        CREATE INDEX ix_states_attributes_id ON states (attributes_id);
        """

    def prepare(self, database):
        database.execute("PRAGMA foreign_keys = ON")

    def step(self, database):
        for _ in range(draw.randrange(1, 30)):
            sensor = draw.randrange(200)
            database.execute("INSERT OR IGNORE INTO states_meta VALUES (?, ?)", (sensor + 1, f"sensor.number_{sensor}"))
            attributes = database.execute("INSERT INTO state_attributes (hash, shared_attrs) VALUES (?, ?)",
                                          (draw.getrandbits(32), json.dumps({"unit": "°C", "icon": "x" * 100}))).lastrowid
            database.execute("INSERT INTO states (state, last_updated_ts, attributes_id, metadata_id) VALUES (?, ?, ?, ?)",
                             (str(draw.random()), time.time(), attributes, sensor + 1))
        if draw.random() < 0.05:
            database.execute("DELETE FROM states WHERE state_id < (SELECT max(state_id) - 2000 FROM states)")
            database.execute("DELETE FROM state_attributes WHERE attributes_id NOT IN (SELECT attributes_id FROM states)")

    holds = """SELECT (SELECT count(*) FROM states) = (SELECT count(*) FROM state_attributes)
        AND NOT EXISTS (SELECT 1 FROM states WHERE attributes_id NOT IN (SELECT attributes_id FROM state_attributes))"""


class Notes:
    """A full-text index beside its content, without row ids, with columns and indices that are worked out, small pages that are given back."""
    settings = "PRAGMA page_size = 1024; PRAGMA encoding = 'UTF-16le'; PRAGMA auto_vacuum = full; PRAGMA journal_mode = truncate"
    schema = """
        CREATE TABLE notes (id INTEGER PRIMARY KEY, body TEXT, length INTEGER AS (length(body)) STORED, words AS (length(body) / 5));
        CREATE INDEX notes_by_start ON notes (lower(substr(body, 1, 5))) WHERE length > 10;
        CREATE TABLE tags (note INTEGER, tag TEXT, PRIMARY KEY (tag, note)) WITHOUT ROWID;
        CREATE VIRTUAL TABLE search USING fts5(body, content = 'notes', content_rowid = 'id');
        CREATE TRIGGER notes_added AFTER INSERT ON notes BEGIN INSERT INTO search (rowid, body) VALUES (new.id, new.body); END;
        CREATE TRIGGER notes_removed AFTER DELETE ON notes BEGIN
            INSERT INTO search (search, rowid, body) VALUES ('delete', old.id, old.body);
            DELETE FROM tags WHERE note = old.id;
        END;
        """

    def prepare(self, database):
        pass

    def step(self, database):
        text = " ".join(draw.choice(("chunk", "holder", "receipt", "größe", "文字")) for _ in range(draw.randrange(400)))
        number = database.execute("INSERT INTO notes (body) VALUES (?)", (text,)).lastrowid
        database.execute("INSERT INTO tags VALUES (?, 'new')", (number,))
        database.execute("DELETE FROM notes WHERE id < ?", (number - 150,))

    holds = "SELECT (SELECT count(*) FROM tags) = (SELECT count(*) FROM notes)"
    # Compares the index with its content.
    proof = "INSERT INTO search (search, rank) VALUES ('integrity-check', 1)"


PROGRAMS = {"browser": Browser, "packages": Packages, "mail": Mail, "home": Home, "notes": Notes}


def write(program, path):
    database = sqlite3.connect(path, isolation_level=None, timeout=20)
    database.executescript(program.settings)
    database.executescript(program.schema)
    database.close()
    database = sqlite3.connect(path, isolation_level=None, timeout=20)
    program.prepare(database)
    stop = []
    signal.signal(signal.SIGTERM, lambda *_: stop.append(True))
    # Whoever started it may be gone.
    end = time.monotonic() + 120
    parent = os.getppid()
    count = 0
    while not stop and time.monotonic() < end and os.getppid() == parent:
        database.execute("BEGIN IMMEDIATE")
        program.step(database)
        database.execute("COMMIT")
        getattr(program, "rest", lambda _: time.sleep(0.005))(database)
        count += 1
        if count == 20:
            print("ready", flush=True)


def check(program, path):
    database = sqlite3.connect(path, isolation_level=None)
    program.prepare(database)
    if not database.execute(program.holds).fetchone()[0]:
        return "something that the program relies on does not hold"
    if hasattr(program, "proof"):
        database.execute(program.proof)
    sound = [row[0] for row in database.execute("PRAGMA integrity_check")]
    # It wants words of Thunderbird, too.
    return "ok" if sound == ["ok"] or program.__class__ is Mail and all("mozporter" in line for line in sound) else str(sound)


def waste(path):
    """A column that is worked out, for each row."""
    sqlite3.connect(path).executescript("""
        CREATE TABLE t(a);
        WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 100000) INSERT INTO t SELECT i FROM n;
        PRAGMA writable_schema = ON;
        UPDATE sqlite_master SET sql = 'CREATE TABLE t(a, b AS (length(hex(zeroblob(50000000 + a)))) NOT NULL)';
        """)


if __name__ == "__main__":
    if sys.argv[1] == "waste":
        sys.exit(waste(sys.argv[2]))
    chosen = PROGRAMS[sys.argv[2]]()
    if sys.argv[1] == "check":
        print(check(chosen, sys.argv[3]))
    else:
        write(chosen, sys.argv[3])
