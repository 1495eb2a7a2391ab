"""Programs use a member's logs, databases and objects over HTTP, as openapi.json describes, with limited tokens."""

import hashlib
import importlib.util
import json
import os
import re
import shlex
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import UTC, datetime

import readme
from machine import NODE, Machine
from network import ROOT
from openapi import OPERATIONS, SERVER, Client, right_for
from story import Skipped, eventually, expect

SHOP = "/srv/shop/shop.db"
SUBJECTS = {"log": "house", "database": "shop.db", "vault": "notes"}
MIB = 1 << 20


def rows_in(path):
    with closing(sqlite3.connect(path)) as shop:
        return [item for item, in shop.execute("SELECT item FROM orders")]


class Programs:
    def __init__(self, internet):
        self.hub = readme.found(internet)
        self.garden = readme.join(self.hub, "garden")
        self.sudo, self.json, self.client = self.garden.sudo, self.garden.json, Client(self.garden)
        self.call = self.client.call
        self.garden.path(SHOP).parent.mkdir()
        self.change_shop("CREATE TABLE orders(item); INSERT INTO orders VALUES ('spade')")
        self.sudo(f"quloud backup {SHOP}")
        self.sudo("quloud vault create notes")
        self.tokens = {(kind, right): self.token(f"{kind}-{right}", f"--{kind} {subject} --{right}")
                       for kind, subject in SUBJECTS.items() for right in ("append", "read")}
        self.tokens |= {("vault", right): self.token(right, f"--vault notes --{right}") for right in ("ask", "jobs")}

    def token(self, name, options):
        return self.sudo(f"quloud token create {name} {options}").output.strip()

    def use(self, name, *places, **details):
        """With the token that is made for the operation."""
        kind = re.search(r"{(\w+)}", OPERATIONS[name]["path"])[1]
        return self.call(name, self.tokens[kind, right_for(name)], SUBJECTS[kind], *places, **details)

    def numbers(self, **query):
        return [entry["number"] for entry in self.use("queryEvents", query=query).json["events"]]

    def change_shop(self, script):
        with closing(sqlite3.connect(self.garden.path(SHOP))) as shop:
            shop.executescript(script)

    def full_access(self):
        code = self.json("quloud page")[0]["code"]
        return self.client.send("POST", f"{SERVER.path}/session", None, json.dumps({"code": code}),
                                {"Content-Type": "application/json"}).json["key"]


class Tests(Programs):
    """They run in this order."""

    def events_are_appended_and_queried(self):
        self.use("queryEvents", status=404)
        first = {"door": "garage", "time": "2020-01-01T00:00:00Z", "note": 'a "}" é'}
        self.use("appendEvents", body=first)
        self.use("appendEvents", body=[{"door": "front", "user": {"name": "ada"}}, {"door": "back"}])
        appended = self.use("appendEvents", body=b'{"door": "front"}\n{"door": "shed"}\n',
                            headers={"Content-Type": "application/x-ndjson"}).json
        expect(appended == {"log": "house", "first": 4, "last": 5}, f"the events are numbered: {appended}")
        page = self.use("queryEvents", query={"limit": 1}).json
        expect((page["events"][0]["event"], page["after"], page["isEnd"]) == (first, 1, False), f"a page: {page}")
        later = page["events"][0]["time"] + 1
        for query, wanted in (({"after": 3}, [4, 5]), ({"last": 1}, [5]), ({"where.door": "front"}, [2, 4]),
                              ({"where.door": "front", "where.user.name": "ada"}, [2]), ({"to": later}, [1]),
                              ({"from": later}, [2, 3, 4, 5])):
            expect(self.numbers(**query) == wanted, f"{query} finds {wanted}")

    def a_query_waits_for_the_next_event(self):
        with ThreadPoolExecutor(1) as thread:
            waiting = thread.submit(eventually, "the event arrives", lambda: self.numbers(after=5, wait="true"))
            self.use("appendEvents", body={"door": "cellar"})
            expect(waiting.result() == [6], "the query returns the new event")

    def invalid_requests_change_nothing(self):
        before = self.numbers()
        for body in b"", b"[]", b"7", b'{"a": 1} {"a":', b'[{"a": 1},]', b'{"a": "\xff"}', b"{}" * 10_001:
            self.use("appendEvents", body=body, status=400)
        for query in {"door": "front"}, {"limit": 0}, {"after": -1}, {"from": "yesterday"}, {"wait": "maybe"}:
            self.use("queryEvents", query=query, status=400)
        self.use("proveEvent", "first", status=400)
        self.use("proveEvent", 1_000_000, status=404)
        for name, body in ("a/b", b"x"), ("..", b"x"), ("a\nb", b"x"), ("empty", b""):
            self.use("putObject", name, body=body, status=400)
        expect(self.numbers() == before and self.use("listObjects").json == [], "nothing was added")

    def an_answered_append_survives_a_kill_and_is_not_repeated(self):
        request = {"body": [{"step": step} for step in range(2000)], "headers": {"Idempotency-Key": "batch-1"}}
        appended = self.use("appendEvents", **request).json
        self.garden.node.kill()
        self.garden.node.wait()
        self.garden.node = None
        readme.start(self.garden)
        self.sudo("quloud page")
        kept = self.use("queryEvents", query={"after": appended["first"] - 1, "limit": 5000}).json["events"]
        expect([entry["event"] for entry in kept] == request["body"], "every event is there")
        expect(self.use("appendEvents", **request).json == appended, "the repeated request gets the same numbers")
        other = self.use("appendEvents", body={"step": "other"}, headers=request["headers"]).json
        expect(other["first"] == appended["last"] + 1, f"only other events are appended under that key: {other}")

    def oversized_bodies_are_refused_unread(self):
        before = self.numbers(last=1)
        # No body follows, so a node that waited for it would never answer.
        self.use("appendEvents", headers={"Content-Length": str(MIB + 1)}, status=413)
        self.use("putObject", "big", headers={"Content-Length": str(8 * MIB + 1)}, status=413)
        self.call("putObject", None, "notes", "big", headers={"Content-Length": str(MIB)}, status=401)
        self.use("putObject", "zipped", body=b"x", headers={"Content-Encoding": "gzip"}, status=415)
        event = json.dumps({"text": "x" * 65_536}).encode()
        with closing(self.client.connection()) as connection:
            connection.putrequest("POST", f"{SERVER.path}/logs/house/events")
            connection.putheader("Authorization", f"Bearer {self.tokens['log', 'append']}")
            connection.putheader("Transfer-Encoding", "chunked")
            connection.endheaders()
            try:
                # The last chunk never comes.
                connection.send(b"%x\r\n%s\r\n" % (len(event), event) * 17)
                status = connection.getresponse().status
            except ConnectionError:
                status = None
        expect(status in (None, 413), f"the chunked request is cut off, not answered with {status}")
        expect(self.numbers(last=1) == before, "nothing was appended")
        self.use("appendEvents", body=iter([event[:100], event[100:]]))

    def a_proof_has_the_cosignatures_of_witnesses(self):
        appended = self.use("appendEvents", body={"door": "attic"}, query={"upload": "true"}).json
        expect("root" in appended, f"the event is uploaded: {appended}")
        proof = eventually("a witness has cosigned",
                           lambda: (found := self.use("proveEvent", appended["last"]).json)["witnesses"] and found)
        self.hub.write("~/door.proof", proof["text"])
        self.hub.sudo("quloud log check door.proof").says(r"(?s)attic.*cosignatures? of witnesses, not checked")
        key = shlex.quote(self.hub.json("quloud holdings")[0]["witnessKey"])
        self.hub.sudo(f"quloud log check door.proof --witness {key}").says("1 witness whose key you gave had cosigned")
        events, _, signatures = proof["text"].rpartition("\n\n")
        self.hub.write("~/bare.proof", f"{events}\n\n{signatures.splitlines()[0]}\n")
        self.hub.sudo("quloud log check bare.proof").says("no witness has cosigned")
        self.hub.sudo(f"quloud log check bare.proof --witness {key}", 1).says("no valid cosignature")

    def the_example_runs(self):
        self.garden.write("~/agent_log.py", (ROOT / "docs/examples/agent_log.py").read_text())
        append, read = self.token("agent", "--log actions --append"), self.token("auditor", "--log actions --read")
        self.sudo(f"env APPEND_TOKEN={append} READ_TOKEN={read} python3 agent_log.py").says("event 2: paid 120 euros")
        self.sudo("quloud log check action.proof").says('"pay"')
        self.sudo(f"env APPEND_TOKEN={read} READ_TOKEN={read} python3 agent_log.py", 1).says("403: .*only read")

    def a_database_is_backed_up_listed_and_downloaded(self):
        self.change_shop("INSERT INTO orders VALUES ('rake')")
        stored = self.use("backUpDatabase").json
        old, new = self.use("listVersions").json
        expect(stored == {"snapshot": new["snapshot"], "isProtected": True}, f"the backup is protected: {stored}")
        for query, version, rows in ({}, new, ["spade", "rake"]), ({"before": new["firstAt"]}, old, ["spade"]):
            answer = self.use("getDatabase", query=query)
            expect(hashlib.sha256(answer.body).hexdigest() == answer.headers["Quloud-SHA256"] == version["sha256"],
                   "the download has the version's hash")
            self.garden.path("/srv/download.db").write_bytes(answer.body)
            expect(rows_in(self.garden.path("/srv/download.db")) == rows, f"it has the rows {rows}")
        self.use("getDatabase", query={"before": old["firstAt"]}, status=404)

    def a_database_is_restored_with_a_custody_entry(self):
        def restores():
            return [entry["snapshot"] for entry in self.json("quloud custody log --last 1000")
                    if entry["kind"] == "snapshot.restored"]

        key, (old, new), target = self.full_access(), self.use("listVersions").json, "/tmp/restored.db"
        self.call("restoreDatabase", key, "shop.db", body={"target": "restored.db"}, status=400)
        self.call("restoreDatabase", key, SHOP, body={"target": target})
        expect(rows_in(self.garden.path(target)) == ["spade", "rake"], "the newest version is back")
        earlier = {"target": target, "before": new["firstAt"]}
        self.call("restoreDatabase", key, "shop.db", body=earlier, status=500)
        self.call("restoreDatabase", key, "shop.db", body=earlier | {"overwrite": True})
        expect(rows_in(self.garden.path(target)) == ["spade"], "the earlier version has replaced it")
        self.sudo("quloud database restore shop.db --to /srv/by-root.db")
        expect(restores() == [new["snapshot"], old["snapshot"], new["snapshot"]], "each restore is on record")

    def a_database_is_uploaded_and_only_its_changes_are_stored(self):
        append, read = (self.token(f"till-{right}", f"--database till.db --{right}") for right in ("append", "read"))
        file, sizes = self.hub.path("/srv/till.db"), []
        for script in ("CREATE TABLE orders(item); CREATE TABLE scans AS SELECT randomblob(3000000)",
                       "INSERT INTO orders VALUES ('hoe')"):
            with closing(sqlite3.connect(file)) as till:
                till.executescript(script)
            expect(self.call("putDatabase", append, "till.db", body=file.read_bytes()).json["isProtected"], "it is stored")
            sizes.append(self.json("quloud status", None)[0]["owner"]["sealedBytes"])
        expect(sizes[1] - sizes[0] < 100_000, f"the second version adds little: {sizes}")
        good = file.read_bytes()
        for bad in b"", b"no database" * 100, good[:MIB], good[:4096] + bytes(8192) + good[12288:]:
            self.call("putDatabase", append, "till.db", body=bad, status=400)
        self.call("putDatabase", append, "till.db", headers={"Content-Length": str(17 << 30)}, status=413)
        self.call("backUpDatabase", append, "till.db", status=400)
        self.use("putDatabase", body=good, status=409)
        with closing(self.client.connection()) as broken_off:
            broken_off.request("PUT", f"{SERVER.path}/databases/till.db/content", good[:MIB],
                               {"Authorization": f"Bearer {append}", "Content-Length": str(len(good))})
        eventually("no upload is left", lambda: not list(self.garden.path("/var/lib/quloud").glob("*/upload-*")))
        expect(len(self.call("listVersions", read, "till.db").json) == 2, "only the good uploads are versions")
        file.write_bytes(self.call("getDatabase", read, "till.db").body)
        expect(rows_in(file) == ["hoe"], "the newest comes back")
        self.sudo("quloud ls latest").says("shop")

    def an_upload_keeps_its_name(self):
        read, local = self.token("till-later", "--database till.db --read"), "/srv/shop/till.db"
        uploaded = self.call("getDatabase", read, "till.db").body
        self.garden.path(local).write_bytes(self.garden.path(SHOP).read_bytes())
        self.sudo(f"quloud database add {local} --name till.db")
        eventually("the schedule backs it up", lambda: local in self.sudo("quloud database list").output)
        expect(self.call("getDatabase", read, "till.db").body == uploaded, "the token still opens the upload")
        expect(len(self.json(f"quloud database versions {local}")) == 1, "the path names the local database")
        self.garden.sudo("quloud database versions till.db", 2).says("matches 2 databases")
        append = self.token("till-backup", "--database till.db --append")
        self.call("backUpDatabase", append, "till.db", status=400)

    def objects_have_versions_and_leave_the_status_green(self):
        name, large = "plan für 2030.txt", os.urandom(8 * MIB)
        self.use("getObject", name, status=404)
        first = self.use("putObject", name, body=b"first").json
        self.use("putObject", name, body=b"later")
        self.use("putObject", "large", body=large)
        expect(self.use("getObject", name).body == b"later" and self.use("getObject", "large").body == large,
               "the newest versions come back")
        self.use("putObject", "large", body=b"small")
        listed = [(one["name"], one["bytes"], one["versions"]) for one in self.use("listObjects").json]
        expect(listed == [("large", 5, 2), (name, 5, 2)], f"both are listed: {listed}")
        expect(self.sudo(f"quloud dump {first['snapshot']} '/quloud-objects/notes/{name}'").output == "first",
               "an earlier version is a snapshot")
        eventually("the status is green", lambda: readme.is_green(self.garden))

    def a_node_with_only_objects_restores_them_as_files(self):
        self.hub.sudo("quloud vault create notes")
        token = self.hub.sudo("quloud token create notes --vault notes --append").output.strip()
        Client(self.hub).call("putObject", token, "notes", "plan", body=b"sow")
        restore = self.hub.sudo("quloud restore --all --to /srv/all")
        expect(self.hub.path("/srv/all/quloud-objects/notes/plan").read_bytes() == b"sow", "the object is restored")
        expect("not restored" not in restore.text, "no note denies it")

    def a_vault_is_asked_once_it_has_an_index(self):
        question = {"question": "Where is the spare key?"}
        self.use("askVault", body=question, status=404)
        self.garden.write("~/notes/key.txt", "The spare key is in the shed.")
        self.sudo("quloud backup --vault notes ~/notes")
        self.sudo("quloud vault index notes")
        expect("shed" in self.use("askVault", body=question).json["passages"][0]["text"], "the passage is found")
        expect(self.json("quloud vault history notes") == [], "the question is not in the history")
        for name in "askVault", "runJob":
            self.use(name, body={"question": " "}, status=400)
        expect(self.use("runJob", body=question, status=422).json["error"]["code"] == "NotEntitled", "no job runs")
        self.use("getJobProof", "0" * 64, status=404)

    def a_token_opens_one_subject_with_one_right(self):
        for name, operation in OPERATIONS.items():
            kind = re.search(r"{(\w+)}", operation["path"])[1]
            for wrong in None, "quloud_" + "0" * 48:
                self.call(name, wrong, SUBJECTS[kind], 1, status=401)
            for scope, token in self.tokens.items():
                self.call(name, token, SUBJECTS[kind] + "2", 1, status=403)
                if scope != (kind, right_for(name)):
                    self.call(name, token, SUBJECTS[kind], 1, status=403)
                    self.call(name, token, SUBJECTS[scope[0]], 1, status=403)

    def a_token_opens_no_other_route(self):
        routes = [("GET", route) for route in ("snapshots", "find?for=shop", "databases", "shares", "vaults",
                                               "requests", "logs", "events", "jobs")]
        routes += [("POST", route) for route in ("backup", "audit", "pause", "resume", "veto", "restore", "download")]
        for token in self.tokens.values():
            for method, route in routes:
                expect(self.client.send(method, f"{SERVER.path}/{route}", token).status == 403, f"{route} is closed")
            expect(self.client.send("GET", "/files", token).status == 403, "the web UI's files are closed")

    def tokens_expire_and_are_revoked_at_once(self):
        lasting = self.token("lasting", "--log house --read --expires 1d")
        brief, = self.json("quloud token create brief --log house --read --expires 1s")
        self.call("queryEvents", lasting, "house", query={"last": 1})
        expect(lasting not in self.sudo("quloud token list --json").text + self.garden.log.read_text()
               + self.garden.path("/var/lib/quloud/tokens.json").read_text(), "the node keeps no secret")
        self.sudo("quloud token revoke lasting")
        self.call("queryEvents", lasting, "house", status=401)
        eventually("the token's time is over", lambda: time.time() * 1000 > brief["expiresAt"])
        self.call("queryEvents", brief["token"], "house", status=401)

    def resealing_covers_the_logs(self):
        report = self.json("quloud key rotate --reseal")[-1]
        expect("logsLeft" not in report, f"no log stays under the old keys: {report}")
        self.sudo("quloud log verify house")

    def the_typescript_example_runs_on_another_machine(self):
        if not os.environ.get("QULOUD_TEST_NODE"):
            raise Skipped("QULOUD_TEST_NODE does not name a folder with Node.js")
        laptop, address = Machine(self.garden.home, "laptop"), self.garden.address
        laptop.write("~/database.mts", (ROOT / "docs/examples/database.mts").read_text())
        tokens = {right: self.token(f"app-{right}", f"--database app.db --{right}") for right in ("append", "read")}
        self.sudo(f"openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -subj /CN=garden"
                  f" -addext subjectAltName=IP:{address} -keyout /etc/quloud/page.key -out /etc/quloud/page.pem")
        self.sudo("chown quloud /etc/quloud/page.key")
        laptop.write("~/page.pem", self.garden.path("/etc/quloud/page.pem").read_text())

        def run(right, arguments, status=0):
            return laptop.sudo(f"env NODE_EXTRA_CA_CERTS=page.pem QULOUD_URL=https://{address}:7856"
                               f" QULOUD_TOKEN={tokens[right]} {NODE}/bin/node database.mts {arguments}", status)

        configuration = self.garden.path(self.garden.configuration)
        before = configuration.read_text()
        self.garden.configure('[page]\nlisten = "0.0.0.0:7856"\ntls_cert_file = "/etc/quloud/page.pem"\n'
                              'tls_key_file = "/etc/quloud/page.key"')
        try:
            self.garden.reload()
            with closing(sqlite3.connect(laptop.path("~/app.db"))) as app:
                app.executescript("PRAGMA journal_mode=WAL; CREATE TABLE orders AS SELECT 'spade' AS item")
                run("append", "upload app.db app.db").says("stored as snapshot")
                between = datetime.now(UTC).isoformat(timespec="milliseconds")
                app.executescript("INSERT INTO orders VALUES ('rake')")
                run("append", "upload app.db app.db")
            run("read", "download app.db new.db")
            run("read", f"download app.db old.db {between}")
            run("append", "download app.db other.db", 1).says("403")
        finally:
            configuration.write_text(before)
            self.garden.reload()
        expect([rows_in(laptop.path(f"~/{age}.db")) for age in ("old", "new")] == [["spade"], ["spade", "rake"]],
               "both versions come back")

    def every_operation_and_parameter_was_used(self):
        parameters = {(name, parameter["name"]) for name, operation in OPERATIONS.items()
                      for parameter in operation.get("parameters", [])}
        missing = (set(OPERATIONS) - self.client.operations) | (parameters - self.client.parameters)
        # The story `jobs` has the worker for these.
        missing -= {"runJob", "getJobProof", ("getJobProof", "hide")}
        expect(not missing, f"the story uses {missing}")

    def with_the_host_off_whatever_needs_holders_answers_503(self):
        # In a vault with an index, the node could read the object into its cache first.
        self.sudo("quloud vault create plain")
        writer, reader = (self.token(f"plain-{right}", f"--vault plain --{right}") for right in ("append", "read"))
        self.call("putObject", writer, "plain", "unread", body=b"only on the holder")
        self.change_shop("INSERT INTO orders VALUES ('twine')")
        token = self.token("late", "--database late.db --append")
        self.hub.stop()
        with ThreadPoolExecutor(5) as pool:
            requests = [
                pool.submit(self.use, "putObject", "late", body=b"x", status=503),
                pool.submit(self.call, "getObject", reader, "plain", "unread", status=503),
                pool.submit(self.use, "backUpDatabase", status=503),
                pool.submit(self.use, "appendEvents", body={"door": "gate"}, query={"upload": "true"}, status=503),
                pool.submit(self.call, "putDatabase", token, "late.db", body=self.garden.path(SHOP).read_bytes(),
                            status=503)]
        for request in requests:
            request.result()
        expect(self.numbers(**{"where.door": "gate"}), "the log is still read from this machine")


def story(internet):
    if not importlib.util.find_spec("jsonschema"):
        raise Skipped("python3-jsonschema is not installed")
    tests = Tests(internet)
    yield from (getattr(tests, name) for name in vars(Tests) if not name.startswith("_"))
