"""Every command, on a machine that joined. Later stops build on what earlier ones left."""

import re
import sqlite3
import tarfile
import time
from contextlib import closing

import peers
import readme
from circle import insist
from machine import Machine
from readme import DOCUMENTS, PICTURES
from story import eventually, expect

SHOP = "/home/ada/shop/shop.db"
PAPERS = "/home/ada/papers"
TAX = "/home/ada/tax"
NOT_THE_HOST = "is not a broker host"


def story(internet):
    tour = Tour(internet)
    yield from (getattr(tour, name) for name in vars(Tour) if not name.startswith("_"))


def commands_of(machine):
    """Every command and subcommand, such as ("key",) and ("key", "show"), from the program's help."""
    listing = re.search(r"\nCommands:\n(.*?)\n\n", machine.sudo("quloud help --all").output, re.DOTALL)[1]
    commands = set()
    for name in re.findall(r"^  ([a-z][a-z-]*)  ", listing, re.MULTILINE):
        commands.add((name,))
        usage = machine.sudo(f"quloud help {name}").output.split("\n\n")[0]
        for alternatives in re.findall(rf"quloud {name} ([a-z][a-z0-9.-]*(?: \| [a-z][a-z-]*)*)", usage):
            commands.update((name, word) for word in alternatives.split(" | "))
    return commands


class Tour:
    """garden and attic joined hub. Each public method is a test, and they run in this order."""

    def __init__(self, internet):
        self.hub = readme.found(internet)
        self.garden = readme.join(self.hub, "garden")
        readme.fill_home(self.garden)
        readme.back_up_daily(self.garden)
        self.attic = readme.join(self.hub, "attic")
        self.sudo, self.json = self.garden.sudo, self.garden.json
        self.configuration = self.garden.path("/etc/quloud/node.toml")
        self.words = readme.words_in(self.garden.printed)
        self.first = self.json("quloud snapshots")[0]["id"]
        # The set has a retention policy.
        self.sudo(f"quloud snapshots pin {self.first}")

    def _snapshots(self, options=""):
        return {snapshot["id"]: snapshot for snapshot in self.json(f"quloud snapshots {options}")}

    def _asks_for_words(self, line):
        terminal = self.garden.begin(line)
        return terminal.type(terminal.shows(r'Type "(\w+)"[^:]*: ')[1])

    def the_program_describes_itself(self):
        self.sudo("quloud version").says(re.escape(self.json("quloud version")[0]["version"]))
        expect(len(self.sudo("quloud help").output.splitlines()) <= 24, "the overview fits on one screen")
        self.sudo("quloud help restore").says("Usage: quloud restore")
        self.sudo("quloud completions bash > completions")
        self.sudo("bash -n completions")
        expect("snapshots" in self.garden.path("~/completions").read_text(), "commands are completed")

    def a_second_node_is_refused(self):
        self.sudo("quloud init", 1).says("a node already exists")
        self.sudo("quloud node", 11).says("in use")

    def the_broker_is_reached_over_tls(self):
        expect('"tls://hub.example:4222"' in self.configuration.read_text(), "TLS is configured")
        greeting = self.sudo("bash -c 'head -n 1 </dev/tcp/hub.example/4222'")
        greeting.says('"tls_required":true')
        self.sudo("quloud members export").says(r"# garden\n\{ nkey: U[A-Z2-7]{55},")

    def only_the_host_manages_members(self):
        for line in "invite shed", "friends rename attic loft", "friends remove attic", "hub move attic.example":
            self.sudo(f"quloud {line}", 10).says(NOT_THE_HOST)
        self.sudo("quloud friends").says(r"(?s)hub .*garden .*attic ")

    def a_member_can_offer_to_host_but_not_decide(self):
        self.sudo("quloud hub offer").says("quloud hub add garden")
        self.sudo("quloud hub status").says(r"(?s)a single server.*garden +offered")
        self.sudo("quloud hub offer --cancel")
        for action in "add garden attic", "remove attic":
            self.sudo(f"quloud hub {action}", 10).says("run this command on hub")
        for action in "takeover", "follow attic":
            self.sudo(f"quloud hub {action}", 2).says("hub is online")

    def a_network_is_closed_to_strangers(self):
        self.sudo("quloud strangers").says("neither hosts")
        for action in "open", "close", "off", "expel 0123abcd", "readmit 0123abcd":
            self.sudo(f"quloud strangers {action}", 10).says("hub")
        self.sudo("quloud strangers offer 1GiB", 2).says("not open to strangers")
        self.sudo("quloud strangers store off")

    def a_changed_file_is_backed_up_and_found(self):
        self.garden.write(f"{PICTURES}/beach.jpg", "the same beach, a year later\n")
        report = self.json("quloud backup documents")[0]
        expect(report["isProtected"] and report["unchangedFiles"] == report["files"] - 1, f"one file is new: {report}")
        self.sudo(f"quloud ls latest {PICTURES}").says("beach.jpg")
        expect(len(self.json("quloud find 'beach*'")) == 2, "both versions are found")
        self.sudo(f"quloud diff {self.first} latest").says(rf"M +{PICTURES}/beach.jpg")
        old, new = (entry["newSealedBytes"] for entry in self.json("quloud stats")[0]["snapshots"])
        expect(0 < new < old / 10, "the second snapshot shares most chunks with the first")
        self.sudo("quloud plan --nodes 8").says(r"\d of \d pieces")

    def files_come_back_by_restore_dump_and_mount(self):
        expect(readme.restores(self.garden), "the restored files are the same")
        expect(self.garden.path(f"/srv/check{DOCUMENTS}/text").stat().st_uid == 1000, "ada owns her restored files")
        expect(self.sudo(f"quloud dump {self.first} {PICTURES}/beach.jpg").output == "a beach near garden\n",
               "the old version is dumped")
        self.sudo(f"quloud dump latest {DOCUMENTS} > /tmp/documents.tar")
        with tarfile.open(self.garden.path("/tmp/documents.tar")) as archive:
            large = next(member for member in archive if member.name.endswith("large"))
            expect(archive.extractfile(large).read() == self.garden.path(f"{DOCUMENTS}/large").read_bytes(),
                   "the archive has the file")
        mount = self.garden.begin("quloud mount /mnt")
        eventually("the snapshots are mounted", lambda: "documents" in self.sudo("ls /mnt").output)
        self.sudo(f"diff -r {DOCUMENTS} /mnt/documents/latest{DOCUMENTS}")
        mount.interrupt().ends((0, 130))
        expect(self.sudo("ls /mnt").output == "", "the folder is unmounted")

    def holders_prove_what_they_store(self):
        audit = self.json("quloud audit")[0]
        expect(audit["valid"] == audit["challenged"] > 0 and not audit["lost"], f"every replica is valid: {audit}")
        compared = self.json("quloud audit --from-source")[0]
        expect(compared["valid"] == compared["challenged"] > 0 and compared["fromSource"] > 0,
               f"replicas that are no longer new are compared with the local files: {compared}")
        check = self.json("quloud check")[0]
        expect(check["valid"] == check["challenged"] > 0, f"check audits too: {check}")
        expect(self.json("quloud repair")[0]["stillBelow"] == 0, "nothing is left to repair")
        drill = self.json("quloud drill")[0]
        expect(drill["compared"] > 0 and not drill["failed"], f"the drill compared files: {drill}")

    def snapshots_are_pinned_forgotten_and_brought_back(self):
        expect(self._snapshots()[self.first]["isPinned"], "the first snapshot is pinned")
        self.sudo(f"quloud snapshots unpin {self.first}")
        expect(not self._snapshots()[self.first]["isPinned"], "it is unpinned")
        self.sudo(f"quloud forget {self.first}")
        expect(self.first not in self._snapshots() and self.first in self._snapshots("--forgotten"), "it is forgotten")
        self.sudo(f"quloud undelete {self.first}")
        self.garden.write("~/scratch/note", "not needed for long\n")
        self.sudo(f"quloud forget {self.json('quloud backup ~/scratch')[0]['snapshot']}")
        expect(self.json("quloud prune")[0]["chunks"] > 0, "the forgotten snapshot is pruned")
        self.sudo(f"quloud dump {self.first} {PICTURES}/beach.jpg").says("a beach near garden")

    def a_folder_is_mirrored_and_a_file_leaves_the_history(self):
        for name in "plan", "secret":
            self.garden.write(f"/srv/site/{name}", name)
        snapshot = self.json("quloud backup /srv/site")[0]["snapshot"]
        self.garden.write("/srv/site/extra", "extra")
        self.sudo(f"quloud restore {snapshot} --to / --delete").says("moved 1 extra file")
        self.sudo(f"quloud restores undo {self.json('quloud restores')[0]['id']}").says("put back 1 file")
        self.sudo(f"quloud restores discard {self.json('quloud restores')[0]['id']}")
        self.sudo("quloud rewrite --exclude /srv/site/secret --yes").says("rewrote 1 snapshot")
        self.sudo(f"quloud dump {snapshot} /srv/site/plan").says("plan")
        self.sudo(f"quloud forget {snapshot}")
        self.garden.sudo("quloud sets password postgresql://ada@localhost/shop", given="secret\n").says("saved the password")

    def an_emptied_folder_is_reported_until_it_is_accepted(self):
        self.garden.write("~/downloads/manual", "how to prune roses\n")
        self.sudo("quloud backup ~/downloads")
        self.garden.path("~/downloads/manual").unlink()
        for _ in range(2):
            self.sudo("quloud backup ~/downloads", 3)
        self.sudo("quloud status", 3).says("downloads")
        self.sudo("quloud accept ~/downloads")
        self.sudo("quloud status")

    def status_names_the_files_that_depend_on_a_holder(self):
        # The first backup was made before attic joined.
        self.sudo("quloud status --if-lost hub", (3, 4)).says(f"{DOCUMENTS}/large")

    def a_database_is_backed_up_and_restored(self):
        self.garden.path(SHOP).parent.mkdir()
        with closing(sqlite3.connect(self.garden.path(SHOP))) as shop:
            shop.executescript("CREATE TABLE orders(item); INSERT INTO orders VALUES ('spade'), ('rake')")
        self.sudo(f"quloud database add {SHOP}")
        eventually("the database is backed up", lambda: "shop.db" in self.sudo("quloud database list", None).output)
        expect(len(self.json("quloud database versions shop.db")) == 1, "it has one version")
        short = self.sudo("quloud database versions shop.db").says(r"(?m) ([0-9a-f]{12}) *$")[1]
        expect(self.json("quloud pointer show shop.db")[0]["sha256"].startswith(short), "the pointer has that hash")
        chain = self.json(f"quloud custody verify shop.db {short}")[0]["chain"]
        expect((chain["name"], chain["count"]) == (SHOP, 1), f"the custody log has that version: {chain}")
        self.sudo("quloud database drill").says("shop.db")
        self.sudo("quloud database restore shop.db --to /srv/shop.db")
        with closing(sqlite3.connect(self.garden.path("/srv/shop.db"))) as shop:
            expect(shop.execute("SELECT item FROM orders").fetchall() == [("spade",), ("rake",)], "the rows are back")

    def a_share_opens_until_it_is_ended(self):
        made = self.json(f"quloud share documents@latest {PICTURES} --for Mia")[0]
        expect([share["recipient"] for share in self.json("quloud shares")] == ["Mia"], "the share is listed")
        self.attic.sudo(f"quloud open {' '.join(made['words'])} --to /srv/shared")
        found = [file.read_text() for file in self.attic.path("/srv/shared").rglob("*") if file.is_file()]
        expect(found == ["the same beach, a year later\n"], f"only the shared file arrives: {found}")
        self.sudo(f"quloud share end {made['share']['id']}")
        expect(self.json("quloud shares") == [], "the share is gone")
        expect(self.attic.sudo(f"quloud open {' '.join(made['words'])} --to /srv/late", None).status != 0
               and not list(self.attic.path("/srv/late").rglob("*.jpg")), "its words open nothing")

    def a_vault_is_searched(self):
        self.garden.write(f"{PAPERS}/insurance.txt", "The insurance number is 4711.\n")
        self.sudo("quloud vault create papers")
        self.sudo(f"quloud backup --vault papers {PAPERS}")
        self.sudo("quloud vault index papers")
        self.sudo("quloud vault ask papers 'insurance number'").says("4711")
        self.sudo("quloud vault history papers").says("insurance number")

    def a_model_is_named_by_its_file(self):
        self.sudo("quloud model fetch llama", 2).says("OWNER/REPOSITORY/FILE")

    def jobs_need_a_worker(self):
        self.sudo("quloud worker enrol", 2).says("worker.runtime")
        self.sudo("quloud worker approve nobody", 10).says("no member named nobody")
        self.sudo("quloud worker revoke hub", 10).says("no worker named hub")
        expect(self.json("quloud worker list") == self.json("quloud job list") == [], "there is no worker and no job")
        self.sudo("quloud job allow papers --worker hub", 10).says("quloud vault trust")
        self.sudo("quloud job run papers 'insurance number'", 1).says("NotEntitled")
        self.sudo(f"quloud job verify {PAPERS}/insurance.txt", 1).says("EvidenceMalformed")

    def a_token_is_created_and_revoked(self):
        self.sudo("quloud token create agent --log actions --append")
        self.sudo("quloud token list").says("agent.*actions")
        self.sudo("quloud token revoke agent")
        expect(self.json("quloud token list") == [], "the token is gone")

    def a_request_for_a_vault_is_vetoed(self):
        self.sudo("quloud vault trust papers hub")
        self.garden.write("~/mia.card", self.attic.sudo("quloud contact --name Mia").output)
        self.sudo("quloud vault entitle papers mia.card --delay 14d")
        self.sudo("quloud vault list").says(r"(?s)papers.*hub.*Mia")
        self.attic.sudo("quloud vault request papers", (0, 3))
        request, = self.json("quloud requests")
        self.sudo(f"quloud requests veto {request['id']}")
        expect(self.json("quloud releases") == [], "no key was given")
        self.sudo("quloud vault entitle papers --end Mia")

    def a_vault_is_opened_and_handed_on(self):
        self.sudo("quloud vault entitle papers mia.card --transferable")
        self.attic.sudo("quloud vault open papers --to /srv/papers")
        expect([file.read_text() for file in self.attic.path("/srv/papers").rglob("insurance.txt")]
               == ["The insurance number is 4711.\n"], "Mia reads the vault")
        self.sudo("quloud requests")
        self.sudo("quloud releases").says("Mia")
        self.attic.write("~/ben.card", self.hub.sudo("quloud contact --name Ben").output)
        self.attic.sudo("quloud vault transfer papers ben.card")
        # The owner's node learns of it in one round with its trustees, and gives them the new key in the next.
        self.sudo("quloud requests")
        self.sudo("quloud requests")
        # Ben's own node is the trustee, and that one is asked only when it is named.
        self.hub.sudo("quloud vault open papers --via hub --to /srv/papers")
        expect(list(self.hub.path("/srv/papers").rglob("insurance.txt")), "Ben reads the vault")

    def an_event_log_is_written_and_proved(self):
        self.sudo("quloud log append house --send", given='{"door": "garage"}\n{"door": "front"}\n')
        expect([entry["number"] for entry in self.json("quloud log query house --where door=front")] == [2],
               "the query finds the event")
        self.sudo("quloud log tail house --last 1").says("front")
        expect([(log["name"], log["events"], log["waiting"]) for log in self.json("quloud log list")]
               == [("house", 2, 0)], "holders have both events")
        self.sudo("quloud log verify house").says("2 events")
        self.attic.write("~/door.proof", self.sudo("quloud log prove house 1").output)
        self.attic.sudo("quloud log check door.proof").says("garage")
        # Times on the command line have whole seconds.
        moment = int(time.time()) + 1
        eventually("the next second has begun", lambda: time.time() > moment)
        self.sudo("quloud log append house --text later --send")
        self.sudo(f"quloud log trim house --before {time.strftime('%FT%T', time.gmtime(moment))}")
        expect([entry["number"] for entry in self.json("quloud log query house")] == [3], "older events are trimmed")

    def the_custody_log_records_it_all(self):
        kinds = {entry["kind"] for entry in self.json("quloud custody log --last 1000")}
        expect("log.batch" in kinds and any(kind.startswith("snapshot.") for kind in kinds), f"it has both: {kinds}")
        self.sudo("quloud custody verify").says("the custody log is intact")
        expect(self.json("quloud pointer show documents")[0]["version"] >= 2, "the set has moved on")

    def the_node_is_paused_and_resumed(self):
        self.sudo("quloud pause 1h")
        self.sudo("quloud metrics").says("quloud_node_paused 1")
        self.sudo("quloud resume")
        self.sudo("quloud metrics").says("quloud_node_paused 0")
        self.sudo("quloud operations")
        self.sudo("quloud operations pause 999", 10).says("no running operation")

    def an_own_store_gets_a_copy_beside_the_peers(self):
        self.garden.path("/mnt/usb").mkdir()
        self.sudo("quloud stores add usb /mnt/usb").says("on the same disk")
        try:
            self.sudo("quloud stores edit usb --away-max 30d")
            self.sudo("quloud stores room usb").says("replace it with a larger disk")
            self.sudo("quloud stores replace usb big", 10).says("add the new disk first")
            self.sudo("quloud stores eject usb").says("usb is up to date")
            self.sudo("quloud stores").says("ejected")
            self.sudo("quloud stores convert cloud", None).says("bucket.toml")
            self.sudo("quloud holdings export nobody /mnt/usb", 10)
        finally:
            self.sudo("quloud stores remove usb --force")

    def the_rest_of_the_readme_works(self):
        for line in readme.remaining_commands():
            if "quloud status" in line:
                eventually("the status is green", lambda line=line: self.sudo(line, None).status == 0)
            else:
                self.sudo(line)
        expect(readme.has_files_of(self.garden, self.garden), "the set is restored")
        expect(self.json("quloud holdings")[0]["capacityBytes"] == 500 * 10**9, "the node has the new capacity")

    def the_node_reports_and_notifies(self):
        expect([channel["kind"] for channel in self.json("quloud notify list")] == ["command"], "it has one channel")
        self.sudo("quloud notify test")
        expect("garden" in self.garden.path(readme.ALERTS).read_text(), "the message names the machine")
        self.sudo("quloud events --last 500").says("backup.finished")
        port = self.sudo("quloud page").says(r"http://127.0.0.1:(\d+)/#code=")[1]
        fetch = f"from urllib.request import urlopen; print(urlopen('http://127.0.0.1:{port}').read())"
        self.sudo("python3", given=fetch).says("(?i)<title>.*quloud")
        eventually("the status is green", lambda: readme.is_green(self.garden))

    def doctor_finds_nothing_wrong(self):
        self.sudo("quloud doctor").says(r"ok +broker")

    def the_configuration_is_changed_by_commands(self):
        before = self.configuration.read_text()
        self.sudo("quloud config set holder.capacity 7 apples", 2).says("apples")
        self.sudo("quloud config set fabric.ca_file /etc/quloud/none.pem", 2).says("cannot start with this change")
        expect(self.configuration.read_text() == before, "a refused value changes nothing")
        self.sudo("quloud config example").says("(?m)^#public_host = ")
        self.garden.write(f"{TAX}/2025/receipt.pdf", "one spade\n")
        # A running node would restart after each change.
        self.sudo("systemctl stop quloud")
        try:
            self.sudo("quloud config unset holder.capacity").says("takes effect when the daemon starts")
            self.sudo("quloud notify remove command")
            self.sudo("quloud notify add ntfy http://127.0.0.1:9/topic")
            self.sudo("quloud notify secret ntfy", given="a token")
            self.sudo("quloud notify url ntfy", given="http://127.0.0.1:9/secret-topic")
            expect("topic" not in self.configuration.read_text(), "the URL has left the configuration")
            self.sudo("quloud notify remove ntfy")
            self.sudo(f"quloud sets add 'tax papers' {TAX} --schedule manual")
            annotated = self.configuration.read_text().replace('"tax papers"', '"tax papers"  # for the accountant')
            self.configuration.write_text(annotated)
            self.sudo("quloud sets edit 'tax papers' --exclude '*.tmp'")
        finally:
            self.sudo("systemctl start quloud")
        comments = set(re.findall("#.*", annotated))
        expect(comments <= set(re.findall("#.*", self.configuration.read_text())) and before.splitlines()[0] in comments
               and "# for the accountant" in comments, "comments survive")
        expect(self.sudo("quloud config get capacity").output == "100 GiB\n", "the default applies again")
        expect(self.json("quloud notify list") == [], "the channel is gone")
        listed = self.json("quloud sets list")[-1]
        expect(listed == {"name": "tax papers", "paths": [TAX], "excludes": ["*.tmp"], "options": {}},
               f"the set is listed as it was edited: {listed}")
        self.garden.configure('tags = ["yearly"]')
        self.sudo("quloud config check").says("node.toml is valid")
        self.sudo("quloud reload")

    def a_set_is_filtered_thinned_out_and_removed(self):
        eventually("the set is backed up", lambda: self.sudo("quloud backup 'tax papers'", None).status == 0)
        for name in "Notes.txt", "Notes.tmp", "Übersicht":
            self.garden.write(f"{TAX}/drafts/{name}", "to do\n")
        newest = self.json("quloud backup 'tax papers'")[0]
        expect(newest["files"] == 3, f"the set's exclude applies: {newest}")
        self.garden.path("~/excludes").write_bytes("*.tmp\r\nÜber*\r\n".encode("utf-16"))
        other = self.json(f"quloud backup {TAX} --exclude-file excludes")[0]
        expect(other["files"] == 2, f"both patterns of a file from Windows apply: {other}")
        expect("Notes" not in self.sudo("quloud find notes.TXT", None).output, "find heeds case")
        self.sudo("quloud find -i notes.TXT").says(f"{TAX}/drafts/Notes.txt")

        restore = "quloud restore 'tax papers' --target /srv/tax --include '*.pdf'"
        target = self.garden.path("/srv/tax")
        expect(self.json(f"{restore} --dry-run")[0]["files"] == 1 and not target.exists(), "a dry run only counts")
        self.sudo(restore)
        names = sorted(path.name for path in target.rglob("*"))
        expect(names == ["2025", "ada", "home", "receipt.pdf", "tax"], f"only the match and its folders exist: {names}")

        tagged = self._snapshots("'tax papers' --tag yearly")
        expect(len(tagged) > 1 and {snapshot["set"] for snapshot in tagged.values()} == {"tax papers"}
               and not self._snapshots("documents --tag yearly"), f"both the set and the tag must match: {tagged}")
        self.sudo("quloud forget 'tax papers' --keep-last 1")
        self.sudo("quloud sets suspend 'tax papers'").says("suspended the backup set")
        self.sudo("quloud sets resume 'tax papers'")
        self.sudo("quloud sets rename 'tax papers' taxes")
        self.sudo("quloud sets rename taxes 'tax papers'")
        self.sudo("quloud sets remove 'tax papers'").says("configuration reloaded")
        expect([one["name"] for one in self.json("quloud sets")] == ["documents", "shop"], "only that set is gone")
        left = self._snapshots().keys()
        expect(left & tagged.keys() == {newest["snapshot"]} and other["snapshot"] in left,
               "only the set's older snapshots are forgotten")

    def the_node_stores_chunks_for_others(self):
        # hub may choose between garden and attic, so it asks for a copy on both.
        readme.fill_home(self.hub)
        self.hub.configure(f'[[backup]]\nname = "documents"\npaths = ["{DOCUMENTS}", "{PICTURES}"]\nquorum = 2')
        self.hub.sudo("systemctl reload quloud")
        eventually("hub has backed up", lambda: self.hub.sudo("quloud backup documents", None).status == 0)
        stored = self.json("quloud holdings")[0]["stored"]
        expect(stored["bytes"] > 2_000_000, f"garden stores hub's files: {stored}")
        scrub = self.json("quloud scrub")[0]
        expect(scrub["chunks"] >= stored["chunks"] and scrub["damaged"] == 0, f"all of it is sound: {scrub}")
        expect(self.json("quloud quota hub 1GiB")[0]["grantBytes"] == 1 << 30, "the grant is set")
        expect(self.json("quloud grant attic 200 GB")[0]["grantBytes"] == 200 * 10**9, "a size needs no quotes")
        self.sudo("quloud friends").says(r"hub .* 1(\.00)? GiB")

    def repair_tokens_are_given_revoked_and_declined(self):
        self.sudo("quloud delegate list").says("no repair tokens")
        self.sudo("quloud delegate revoke attic", 10).says("no repair token for attic")
        for span in "2y", "3m":
            self.sudo(f"quloud delegate add attic --for {span}", 2)
        self.sudo("quloud delegate add attic --for 30d").says("attic may repair your backups")
        self.attic.sudo("quloud delegate").says("garden: valid until")
        self.sudo("quloud delegate revoke attic").says("confirmed by attic, hub")
        self.hub.sudo("quloud delegate add garden").says("this machine hosts the broker")
        self.sudo("quloud delegate decline hub").says("hub: declined")
        self.hub.sudo("quloud delegate revoke garden")

    def a_holder_extends_leases_and_lifts_the_deletion_lock(self):
        self.sudo("quloud holdings extend hub --for 390d")
        days = (self.json("quloud holdings")[0]["firstLeaseEndsAt"] / 1000 - time.time()) / 86400
        expect(389 < days < 391, f"the first lease ends in 390 days, not {days}")
        unlocked = self.json("quloud holdings unlock hub")[0]
        expect(unlocked["member"] == "hub" and unlocked["until"] / 1000 > time.time(), f"it is lifted: {unlocked}")

    def a_disk_is_exported_and_imported(self):
        self.garden.write("~/films/first", "a film\n")
        self.sudo("quloud export /media/disk ~/films").says("quloud import")
        self.garden.path("/media/disk").rename(self.attic.path("/media/disk"))
        taken = self.attic.json("quloud import /media/disk")[0]
        expect(taken["chunks"] > 0 and taken["damaged"] == 0, f"attic takes the chunks: {taken}")
        # The owner need not wait for [audit] grace to find the chunks at their new holder.
        self.sudo("quloud friends lost attic", 2).says("is online")
        self.sudo("quloud friends lost disk")
        expect(self.json("quloud heal")[0]["stillBelow"] == 0, "every chunk has a holder again")
        self.sudo("quloud dump latest ~/films/first").says("a film")

    def other_programs_histories_are_migrated(self):
        self.garden.write("~/old/letter", "from long ago\n")
        variables = "RESTIC_PASSWORD=secret BORG_PASSPHRASE=secret"
        self.sudo(f"env {variables} sh -c 'cd /home/ada && restic -q -r /srv/restic init && restic -q -r /srv/restic backup old"
                  " && borg init -e repokey /srv/borg && borg create /srv/borg::one /home/ada/old && echo secret >/srv/password'")
        for program in "restic", "borg":
            report = self.json(f"quloud migrate {program} /srv/{program} --set {program} --password-file /srv/password")[0]
            # The service has mounts of its own here, as in a container, so it does not see the command's.
            expect([(one["state"], one["method"]) for one in report["snapshots"]] == [("imported", "extract")], f"{report}")
            self.sudo(f"quloud dump {program}@latest /home/ada/old/letter").says("from long ago")
        self.sudo("quloud migrate quloud-0.1 /etc/quloud/node.toml --program /srv/none", 10).says("build-release")

    def the_words_are_shown_split_and_joined(self):
        shown = self._asks_for_words("quloud key show").ends().text
        expect(readme.words_in(shown) == self.words, "the words are those that join showed")
        sheet = self.sudo("quloud key sheet").text
        expect(" ".join(self.words[:3]) not in " ".join(sheet.split()), "the recovery sheet does not have them")
        splitting = self._asks_for_words("quloud key split --need 2 --of 3")
        for number in 1, 2, 3:
            shown = splitting.shows(rf"(?s)Recovery share {number} of 3(.*?)press Enter[^:]*: ")[1]
            self.garden.write(f"~/part{number}", " ".join(re.findall(r"\d+\. ([a-z]+)", shown)))
            self.sudo(f"chown quloud part{number}")
            splitting.type("")
        splitting.answer("Press Enter: ", "").ends()
        self.sudo("quloud key join --to words part3 part1")
        expect(self.garden.path("~/words").read_text().split() == self.words, "two parts bring the words back")

    def keys_are_rotated(self):
        self.sudo("quloud convert").says("has no data to convert")
        self.sudo("quloud key rotate --reseal")
        expect({vault["name"]: vault["epochs"] for vault in self.json("quloud key list")}["default"] == 2,
               "the vault has new keys")
        expect(readme.restores(self.garden), "the files come back under the new keys")

    def the_key_is_locked_with_a_passphrase(self):
        key = self.garden.path("/var/lib/quloud/owner.key")
        plain = key.read_text()
        self.garden.write("~/passphrase", "seven green ladders\n")
        self.sudo("quloud key passphrase --new-file passphrase")
        expect(plain.split()[-1] not in key.read_text(), "the key is encrypted")
        self.garden.begin("quloud key passphrase --remove").answer("(?i)passphrase.*: ", "seven green ladders").ends()
        expect(key.read_text() == plain, "the key is as before")

    def new_words_bring_a_lost_catalog_back(self):
        snapshots = self._snapshots().keys()
        self.sudo("systemctl stop quloud")
        rotating = self.garden.begin("quloud key rotate --root")
        shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
        words = readme.words_in(shown)
        rotating.type(words[int(number) - 1]).ends().says("The new recovery phrase is active")
        expect(words != self.words, "the words are new")
        for file in self.garden.path("/var/lib/quloud").glob("catalog.sqlite*"):
            file.unlink()
        self.sudo("quloud recover --words-file -", given=" ".join(words))
        self.sudo("systemctl start quloud")
        expect(self._snapshots().keys() == snapshots, "all snapshots are back")
        expect(readme.restores(self.garden), "so are the files")

    def a_lost_configuration_and_catalog_are_fixed(self):
        snapshots, text = self._snapshots().keys(), self.configuration.read_text()
        self.sudo("systemctl stop quloud")
        try:
            self.configuration.unlink()
            self.garden.path("/var/lib/quloud/catalog.sqlite").write_bytes(bytes(8192))
            self.sudo(self.sudo("quloud doctor", 3).says("`(quloud fix)`")[1]).says("rebuilt the catalog")
        finally:
            self.sudo("systemctl start quloud")
        expect(self.configuration.read_text() == text and self._snapshots().keys() == snapshots, "both are as before")
        expect(self.configuration.stat().st_uid == self.garden.path("/var/lib/quloud").stat().st_uid != 0, "root wrote nothing")

    def a_room_is_answered_and_counted(self):
        example = self.sudo("quloud room create --example").output
        self.garden.write("~/heating.toml", example.replace("min_answers = 5", "min_answers = 1"))
        self.garden.write("~/answers.toml", 'switch = "no"\nobstacles = ["noise"]\n')
        self.sudo("quloud room create heating.toml --talliers garden hub")
        self.sudo("quloud room tally heating").says("waiting for hub")
        insist(self.hub, "quloud room tally heating")
        self.sudo("quloud room list").says("heating.*enrolling")
        self.sudo("quloud room show heating").says(r"(?is)(?=.*heat pump)(?=.*hub[^\n]*together could read single answers)")
        self.sudo("quloud profile set household age=30-39 heating=gas")
        self.sudo("quloud profile list").says("heating=gas")
        self.sudo("quloud room join heating")
        self.sudo("quloud room open heating")
        self.sudo("quloud room answer heating answers.toml")
        insist(self.garden, "quloud room close heating")
        self.sudo("quloud room result heating --proof heating.proof").says(r"noise +1 ")
        self.sudo("quloud room verify heating.proof").says("the proof is valid")
        self.sudo("quloud room cancel heating", 1).says("WrongState")

    def tables_need_the_engine(self):
        self.garden.write("~/expenses.csv", "kind,cents\nfood,250\n")
        put = "quloud table put expenses expenses.csv --category kind --amount cents --at hub attic"
        for line in put, "quloud bfv check":
            self.sudo(line, 3).says("quloud bfv setup")
        expect(self.json("quloud table list") == [], "there is no table")
        for action in "query", "drop":
            self.sudo(f"quloud table {action} expenses", 10).says("no table expenses")
        # The story "tables" installs the engine.
        self.sudo("quloud config set bfv.folder /etc/quloud")
        self.sudo("quloud bfv setup", 1).says("no virtual environment")
        self.sudo("quloud config unset bfv.folder")

    def a_friend_admits_a_new_machine_for_a_recovery(self):
        # With a replica on both other members, garden has all of it.
        attic, folder = self.attic, "/home/ada/recipes"
        attic.write(f"{folder}/jam", "plums and sugar\n")
        attic.configure(f'[[backup]]\nname = "recipes"\npaths = ["{folder}"]\nquorum = 2')
        attic.sudo("systemctl reload quloud")
        eventually("attic has backed up", lambda: attic.sudo("quloud backup recipes", None).status == 0)
        spare = Machine(self.garden.home, "spare")
        peers.recover_from(self.garden, self.garden.address, spare, readme.words_in(attic.printed))
        spare.sudo("quloud restore recipes --to /srv/restored")
        expect(readme.has_files_of(attic, spare, folders=[folder]), "the files come back over the link")

    def a_member_drains_retires_and_leaves(self):
        attic = self.attic
        attic.sudo("quloud node drain", (0, 3))
        expect(attic.sudo("quloud node retire", None).status != 0
               and attic.json("quloud holdings")[0]["stored"]["chunks"] > 0, "chunks that owners need are kept")
        attic.sudo("quloud node retire --force")
        expect(attic.json("quloud holdings")[0]["stored"]["chunks"] == 0, "--force deletes them")
        attic.sudo("quloud leave --force")
        eventually("the host has removed attic", lambda: "attic" not in
                   [friend["name"] for friend in self.hub.json("quloud friends")[0]["friends"]])

    def no_command_is_missing_from_the_tour(self):
        typed = [line.split()[1:3] for line in self.garden.history + self.attic.history if line.startswith("quloud ")]
        commands = commands_of(self.garden)
        expect({("status",), ("vault", "open"), ("snapshots", "unpin")} <= commands, f"the help was read: {commands}")
        missing = commands - {tuple(words[:length]) for words in typed for length in (1, 2)}
        expect(not missing, f"the tour runs {', '.join(sorted(' '.join(command) for command in missing))}")
