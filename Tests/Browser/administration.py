"""Changing the configuration from a browser, and what a browser must not be able to do."""

import http.server
import json
import queue
import threading

import proxy
from user import PASSWORD, Failed


def check(holds, what):
    if not holds:
        raise Failed(f"not so: {what}")
    print(f"ok: {what}", flush=True)


def play(browser, household, client):
    browser.press("Set a password")
    browser.set_password()
    browser.press("Save")
    browser.sees("The password is set")
    client.key = browser.ask("localStorage.getItem('quloud.key')")
    file = household.folder / "ada/node.toml"
    edits_keep_the_file(browser, file)
    retention_needs_the_password(browser, household)
    notifications_are_tested(browser, household, file)
    the_editor_hides_nothing(browser, household, file)
    awkward_files_come_back(browser, household)
    an_emptied_folder_leads_to_its_files(browser, household)
    a_locked_key_stops_no_node(browser, household, file)
    work_is_paused_and_cancelled(browser, household)
    nothing_reaches_a_shell(client, household, file)
    below_a_path(browser, client.port)


def edits_keep_the_file(browser, file):
    file.write_text(file.read_text().replace('name = "photos"', 'name = "photos"  # the good ones'))
    browser.press("Backups")
    browser.press("photos")
    browser.press("Edit")
    browser.type("Patterns, one per line", "*.tmp")
    file.write_text(before := file.read_text() + "# added meanwhile\n")
    browser.press("Save")
    browser.sees("A set is a group of folders")
    added = [line for line in file.read_text().splitlines() if line not in before.splitlines()]
    check(added == ['excludes = ["*.tmp"]'] and set(before.splitlines()) <= set(file.read_text().splitlines()),
          "an edit adds one line, and keeps comments and another's change")
    browser.press("photos")
    browser.press("Edit")
    browser.type("At", "04:15")
    file.write_text(before := file.read_text().replace("daily 02:30", "daily 03:00"))
    browser.press("Save")
    browser.sees("was changed by someone else")
    check(file.read_text() == before, "an edit does not overwrite a concurrent one of the same set")
    browser.press("Settings")
    browser.press("Change: Upload limit")
    browser.type("Upload limit", "fast")
    browser.press("Save")
    browser.sees("nothing was changed|Nothing was changed")
    check(file.read_text() == before, "a wrong value is refused before it is written")
    browser.type("Upload limit", "08:00-18:00 900 Mbit/s")
    browser.press("Save")
    browser.sees("Upload limit.08:00-18:00 900 Mbit/s")


def retention_needs_the_password(browser, household):
    def count():
        return household.ada("snapshots", "--json").count('"set":"documents"')
    household.ada("backup", "documents")
    before = count()
    browser.press("Backups")
    browser.press("documents")
    browser.sees("Growth")
    browser.press("Edit")
    browser.type("Newest", 1)
    browser.type("Daily", "")
    browser.sees(f"Of {before} snapshots, 1 would stay, and {before - 1} would be forgotten")
    browser.press("Save")
    browser.sees("Confirm with your password")
    browser.press("Cancel")
    check("last = 10" in (household.folder / "ada/node.toml").read_text() and count() == before,
          "retention has a preview, which forgets nothing, and does not change without the password")
    browser.press("Cancel")
    browser.press("documents")
    browser.press("Forget", number=1)
    browser.press("Forget")
    browser.confirm("not the password")
    browser.sees("Wrong password")
    check(count() == before, "a wrong password forgets nothing")
    browser.confirm()
    browser.sees("Forgot 1 snapshot")
    check(count() == before - 1, "the right one forgets the snapshot")


def the_editor_hides_nothing(browser, household, file):
    plain = file.read_text()
    file.write_text(before := plain.replace('"*.tmp"', '" lead*"').replace("monthly = 12", 'monthly = 12, tags = ["gold"]'))
    browser.press("Backups")
    browser.press("photos")
    browser.press("Edit")
    for label in ("Newest", "Daily", "Weekly", "Monthly"):
        browser.type(label, "")
    browser.sees("No snapshot has the tag gold")
    print("ok: the preview counts a rule that keeps only tagged snapshots", flush=True)
    browser.type("All within", "6m")
    browser.press("Save")
    browser.sees("minutes or months")
    browser.type("All within", "")
    browser.press("More filters")
    browser.type("Files larger than", "500")
    browser.press("Save")
    browser.sees("needs a unit")
    browser.press("Cancel")
    browser.press("photos")
    browser.press("Edit")
    browser.press("Save")
    browser.sees("A set is a group of folders")
    check(file.read_text() == before, "ambiguous values are refused, and saving an untouched set changes nothing")
    file.write_text(plain)


def awkward_files_come_back(browser, household):
    folder, target = household.folder / "many", household.folder / "many-restored"
    folder.mkdir()
    for number in range(1001):
        (folder / f"{number:04} {'long name ' * 12}").write_text("saved")
    (folder / "film [1080p].mkv").write_text("saved")
    (folder / "shortcut").symlink_to("film [1080p].mkv")
    household.ada("backup", str(folder))
    changed = target / folder.relative_to("/") / f"0000 {'long name ' * 12}"
    changed.parent.mkdir(parents=True)
    changed.write_text("newer")
    browser.press("Restore")
    browser.choose("Backup", str(folder))
    browser.press(str(folder))
    browser.sees("covers only the 1,000 items")
    browser.press("Select all")
    browser.press("Restore…")
    browser.press("Another folder")
    browser.type("Folder on the node's machine", target)
    browser.press("Continue")
    browser.press("Restore")
    browser.sees("many-restored Done .*kept 1 existing file")
    check(changed.read_text() == "newer" and len(list(changed.parent.iterdir())) == 1000,
          "a whole page of long names is restored, and a file that was to be kept is no failure")
    for text in ("[1080p]", "shortcut"):
        browser.type("Search all snapshots", text)
        browser.press("Search")
        browser.sees("1 match in.*1080p")
    browser.sees("link to film")
    browser.press("Select all")
    browser.press("Download")
    check(b"film [1080p].mkv" in browser.download("Download"), "brackets are found, and a link is downloaded in an archive")


def an_emptied_folder_leads_to_its_files(browser, household):
    folder = household.folder / "home/Documents"
    away = folder.rename(household.folder / "away")
    folder.mkdir()
    household.ada("backup", "documents", status=3)
    browser.press("Backups")
    browser.sees("Files missing")
    browser.press("documents")
    browser.sees("Incomplete.*Held until")
    browser.press("Overview")
    browser.press("Restore files")
    browser.press(str(folder))
    browser.sees("letter.txt")
    browser.press("Overview")
    browser.press("This is intended")
    browser.press("Accept")
    browser.confirm()
    browser.sees("may now forget")
    browser.press("Close")
    browser.sees_no("missing from the last backup")
    print("ok: the buttons of an emptied folder open its last good snapshot, and end the finding", flush=True)
    away.replace(folder)
    household.ada("backup", "documents")


def a_locked_key_stops_no_node(browser, household, file):
    key, passphrase = household.folder / "ada/data/owner.key", household.folder / "passphrase"
    plain = key.read_bytes()
    passphrase.write_text("a long passphrase here")
    passphrase.chmod(0o600)
    household.ada("key", "passphrase", "--new-file", str(passphrase))
    browser.press("Settings")
    browser.press("Change: Site name")
    browser.type("Site name", "shed")
    browser.press("Save")
    browser.sees("Site name.shed")
    household.ada("backup", "photos")
    before = file.read_text()
    household.ada("config", "set", "owner.read_only", "true", status=12)
    check(file.read_text() == before, "a change is undone if the node would have to unlock its key for it")
    key.write_bytes(plain)
    household.ada("config", "unset", "node.label")


def work_is_paused_and_cancelled(browser, household):
    def operations():
        return household.ada("operations")
    household.ada("sets", "add", "slow", str(household.folder / "home/Documents"), "--schedule", "manual",
                  "-o", "before=sleep 600")
    browser.press("Backups")
    browser.press("slow")
    browser.press("Back up slow now")
    browser.sees("Pause.*Cancel")
    browser.press("Back up slow now")
    browser.sees("A backup of slow is already running.*Activity.*Cancel.*Close")
    check("Failed" not in browser.text(), "a second start shows the running backup, and is no failure")
    browser.press("Close")
    browser.press("Pause")
    browser.sees("Resume")
    check("paused" in operations(), "a backup is paused in the browser")
    browser.press("Back up slow now")
    browser.sees("A backup of slow is paused.*Resume.*Close")
    browser.press("Close")
    household.ada("config", "set", "holder.trash", "8d")
    browser.press("Resume")
    browser.sees_no("Resume")
    browser.press("Cancel")
    browser.sees("Stopped.*Cancelled")
    check("slow" not in operations(), "it outlives a reload, and is resumed and cancelled")
    household.ada("sets", "remove", "slow")


def notifications_are_tested(browser, household, file):
    received = queue.Queue()

    class Receiver(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            received.put(self.headers["Authorization"])
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_):
            pass
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        browser.press("Settings")
        browser.press("Add a notification")
        browser.type("URL", f"http://127.0.0.1:{server.server_port}/topic")
        browser.type("Token or signing secret", "tk_marzipan")
        browser.press("Add")
        browser.press("Test ntfy")
        browser.sees("The test message was sent")
        check(received.get(timeout=150) == "Bearer tk_marzipan" and "marzipan" not in file.read_text(),
              "a test message arrives with its token, which is not in the configuration")
        browser.press("Edit ntfy")
        browser.press("Also report each finished backup")
        browser.press("Save")
        browser.sees_no("Edit ntfy")
        browser.press("Test ntfy")
        check(received.get(timeout=150) == "Bearer tk_marzipan" and "backup.finished" in file.read_text(),
              "an edited channel keeps its token")
        browser.press("Edit ntfy")
        browser.type("URL", f"http://127.0.0.1:{server.server_port}/other")
        browser.press("Save")
        browser.sees("is not sent to another address")
        browser.type("Token or signing secret", "tk_nougat")
        browser.press("Save")
        browser.sees_no("Edit ntfy")
        browser.press("Test ntfy")
        check(received.get(timeout=150) == "Bearer tk_nougat", "a new address needs the token again")
        browser.press("Remove ntfy")
        browser.press("Remove")
        browser.sees("Nobody is told")
        server.shutdown()
    check(not list((household.folder / "ada/data").glob("*.secret")), "the token goes with its channel")


def nothing_reaches_a_shell(client, household, file):
    def refused(route, body, words):
        status, text = client.ask("POST", f"/api/v1/{route}", body | {"revision": client.get("/api/v1/settings")["revision"]})
        check(status in (400, 403) and words in json.loads(text)["error"]["message"], f"{route} is refused: {words}")
    before, data = file.read_text(), household.folder / "ada/data"
    refused("sets/edit", {"name": "photos", "values": {"before": ["true"]}}, "cannot be set")
    refused("settings", {"values": {"limits.only_if": ["true"]}}, "cannot be set")
    refused("channels/add", {"name": "x", "values": {"command": ["true"]}}, "cannot be set")
    refused("channels/add", {"name": "x", "values": {"ntfy": [str(data / "owner.key")]}}, "needs a URL")
    refused("sets/add", {"name": "keys", "values": {"paths": [str(data / "owner.key")]}}, "belongs to the node")
    for route in ("phrase", "forget", "members/remove", "members/lost", "password"):
        refused(route, {"name": "mira", "snapshots": ["latest"], "newPassword": "a" * 12}, "needs the password")
    household.ada("backup", str(file.parent))
    link = household.folder / "link"
    link.symlink_to("/")
    for target, path in (("/", file), ("/", file.parent), (str(link), file), (str(data), file)):
        for route in "restore", "restores/start":
            refused(route, {"snapshot": "latest", "paths": [str(path)], "target": target, "overwrite": True, "password": PASSWORD},
                    "belongs to the node")
    refused("restores/start", {"all": True, "target": "/"}, "belongs to the node")
    refused("shares/open", {"code": "", "target": str(file.parent)}, "belongs to the node")
    refused("dumps/connect", {"url": "postgresql://ada@/host=elsewhere"}, "may contain only")
    check(file.read_text() == before, "the configuration is as it was")


def below_a_path(browser, port):
    own = browser.ask("location.origin")
    refused = []
    with proxy.reverse_proxy(port, "ada:gate", refused) as outer:
        # The browser remembers this login, as if it had been typed.
        browser.open(f"http://ada:gate@localhost:{outer}{proxy.PATH}page.css")
        refused.clear()
        browser.open(f"http://localhost:{outer}{proxy.PATH}#/restore")
        browser.type("Password", PASSWORD)
        browser.press("Sign in")
        browser.type("Search all snapshots", "letter.txt")
        browser.press("Search")
        browser.sees("1 match in")
        browser.press("Select all")
        check(browser.download("Download") == b"Dear Jonas,\n", "behind a proxy, below a path, one signs in and downloads")
        browser.ask("fetch('api/v1/snapshots').then(answer => answer.status)")
        check(not refused, f"the proxy's own password is asked for only once {refused or ''}")
        browser.open(own)
