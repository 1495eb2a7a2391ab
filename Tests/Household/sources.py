"""What a NAS really runs: file system snapshots, pools and database servers. Also mail, and taking files out again."""

import os
import time

import applications
import servers
from disks import Disk
from own_stores import findings, new_machine
from story import eventually, expect

POOL = "/mnt/pool"
VAULT = """
import itertools, sqlite3, time
database = sqlite3.connect("db", isolation_level=None)
database.executescript("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; CREATE TABLE uploads (name)")
for number in itertools.count():
    open(f"attachments/{number}", "w").close()
    database.execute("INSERT INTO uploads VALUES (?)", [f"attachments/{number}"])
    time.sleep(0.02)
"""


def story(internet):
    nas = new_machine(internet, "nas")
    Disk(internet, "usb").plug(nas)
    Disk(internet, "pool", "btrfs").plug(nas, POOL)
    shell = nas.namespaces.shell
    shell(f"btrfs subvolume create {POOL}/data; cd {POOL}/data; mkdir docs;"
          "head -c 3000000 /dev/urandom >docs/large; echo small >docs/small; chown -R ada: .; touch -d yesterday docs/*")
    nas.sudo("quloud init")
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.start()

    def back_up(words, status=0):
        return nas.json(f"quloud backup {words}", status)[-1]

    def expect_unread(report, files):
        expect(report["files"] == report["unchangedFiles"] == files, f"no file is read: {report}")

    def dated_snapshots_continue_one_history():
        reports = []
        for day in "monday", "tuesday":
            shell(f"btrfs subvolume snapshot -r {POOL}/data {POOL}/{day}")
            reports.append(back_up(f"{POOL}/{day}/docs --as /srv/docs"))
        expect_unread(reports[1], 2)
        expect({tuple(one["roots"]) for one in nas.json("quloud snapshots")} == {("/srv/docs",)}, "both have one name")
        nas.sudo(f"quloud sets add dated {POOL}/data/docs --schedule manual -o read_from={POOL}/tuesday/docs")
        nas.sudo(f"quloud sets edit dated --remove-path {POOL}/data/docs --add-path /srv", 2).says("without its read_from")
        nas.sudo("quloud sets remove dated")

    def a_set_is_read_from_a_snapshot_that_the_helper_makes():
        nas.sudo(f"quloud sets add frozen {POOL}/data/docs --schedule manual -o btrfs_snapshot=true")
        before = shell(f"btrfs subvolume list {POOL} | wc -l")
        back_up("frozen")
        expect_unread(back_up("frozen"), 2)
        shell(f"echo other >{POOL}/data/docs/small")
        back_up("frozen")
        expect(nas.sudo(f"quloud dump frozen@latest {POOL}/data/docs/small").output == "other\n", "a change is saved")
        expect(shell(f"btrfs subvolume list {POOL} | wc -l") == before, "no snapshot is left")
        nas.sudo("quloud sets add plain /home/ada --schedule manual -o btrfs_snapshot=true")
        nas.sudo("quloud backup plain", 1).says("not on btrfs")
        nas.sudo("quloud sets remove plain")

    def a_mount_that_a_snapshot_omits_is_read_live_or_named():
        shell(f"cd {POOL}; btrfs subvolume create tank; mkdir tank/child; echo frozen >tank/file;"
              "mount -t tmpfs child tank/child; echo live >tank/child/file; btrfs subvolume snapshot -r tank still; echo later >tank/file")
        nas.sudo(f"quloud sets add tank {POOL}/tank --schedule manual -o read_from={POOL}/still")
        back_up("tank")
        for name, text in ("file", "frozen\n"), ("child/file", "live\n"):
            expect(nas.sudo(f"quloud dump tank@latest {POOL}/tank/{name}").output == text, f"{name} is {text}")
        nas.sudo("quloud sets edit tank --dump postgresql://nobody@/absent")
        nas.sudo("quloud backup tank", 3).says("dumps are newer than a snapshot in read_from")
        nas.sudo("quloud sets remove tank")
        line = f"quloud backup {POOL}/still --as {POOL}/tank"
        nas.sudo(line, 3).says("tank/child.*is a mount point")
        nas.sudo(f"{line} --exclude /child")

    def new_inode_numbers_are_ignored_on_request():
        shell(f"cp -a {POOL}/data/docs /srv/merged")
        # A file that changed within 100 ms of a backup is always read again.
        time.sleep(0.2)
        back_up("/srv/merged --ignore-inode")
        shell("mv /srv/merged /srv/before; cp -a /srv/before /srv/merged")
        expect_unread(back_up("/srv/merged --ignore-inode"), 2)

    def dumps_are_consistent(server, url):
        name = url.split(":")[0]
        nas.sudo(f"quloud sets add {name} --dump {url} --schedule manual")
        nas.sudo(f"quloud backup {name}", (1, 3)).says("(?i)the dump failed.*password")
        nas.sudo(f"quloud sets password {url}", given="se:cr\\et\"\n")
        writer = servers.keep_writing(server)
        eventually("money moves", lambda: server.ask("shop", "SELECT money FROM accounts WHERE id = 1") != "100")
        back_up(name)
        writer.terminate()
        writer.wait()
        path = f"/srv/quloud-dumps/{name}-127.0.0.1/shop.sql"
        dump = nas.sudo(f"quloud dump {name}@latest {path}").output
        server.ask("shop", "CREATE DATABASE copy")
        nas.path("/tmp/dump.sql").write_text(dump)
        shell(f"cd /; {server.client} copy </tmp/dump.sql")
        expect(server.ask("copy", "SELECT SUM(money) FROM accounts") == str(servers.TOTAL), "the dump is of one moment")
        server.stop()
        nas.sudo(f"quloud backup {name}", (1, 3)).says("(?i)connect")
        expect(nas.sudo(f"quloud dump {name}@latest {path}", None).output == dump, "a failed dump keeps the last good one")
        expect(name in nas.sudo("quloud status", 3).output, "and is a finding")
        expect("se:cr" not in nas.log.read_text() + nas.path(nas.configuration).read_text(), "the password is in no log")
        nas.sudo(f"quloud sets remove {name}")

    def postgresql_is_dumped_under_load():
        server = servers.Postgres(nas)
        server.ask("shop", "CREATE ROLE backup LOGIN PASSWORD 'se:cr\\et\"' IN ROLE pg_read_all_data")
        dumps_are_consistent(server, "postgresql://backup@127.0.0.1/shop")
        server.start()
        applications.Immich(server, f"{POOL}/data/immich").outlives_its_server("-o btrfs_snapshot=true")

    def mariadb_is_dumped_under_load():
        server = servers.MariaDB(nas)
        server.ask("shop", "GRANT SELECT, SHOW VIEW, TRIGGER, EVENT ON *.* TO backup@'127.0.0.1' IDENTIFIED BY 'se:cr\\\\et\"'")
        for number, rights in enumerate(["TRIGGER ON shop.*", "EVENT ON *.*"]):
            login = f"narrow{number}@'127.0.0.1'"
            server.ask("shop", f"CREATE USER {login}; GRANT SELECT, SHOW VIEW, {rights} TO {login}")
            nas.sudo(f"quloud sets add narrow --dump mariadb://narrow{number}@127.0.0.1/shop --schedule manual")
            nas.sudo("quloud backup narrow", (1, 3)).says("would lack triggers or stored routines")
            nas.sudo("quloud sets remove narrow")
        dumps_are_consistent(server, "mariadb://backup@127.0.0.1/shop")
        server.start()
        applications.Nextcloud(server, "/srv/nextcloud").outlives_its_server()

    def sqlite_is_older_than_its_files():
        nas.write("/tmp/vault.py", VAULT)
        shell("mkdir -p /srv/vault/attachments")
        writer = servers.background(nas, "cd /srv/vault; exec /usr/bin/python3 -B /tmp/vault.py")
        eventually("uploads arrive", nas.path("/srv/vault/attachments/2").exists)
        try:
            snapshots = [back_up("/srv/vault")["snapshot"] for _ in range(2)]
        finally:
            writer.terminate()
            writer.wait()
        for snapshot in snapshots:
            nas.sudo(f"quloud restore {snapshot} --to /tmp/{snapshot}")
            shell(f"cd /tmp/{snapshot}/srv/vault; sqlite3 db 'SELECT name FROM uploads' | xargs ls")

    def mail_goes_out_only_over_tls():
        inbox = servers.start_mail(nas)
        for name, password in ("right", "p4ss word"), ("wrong", "other"):
            nas.write(f"/etc/quloud/{name}", password + "\n")
        cases = [("smtp://localhost:587", "right", None), ("smtps://localhost:465", "right", None),
                 ("smtp://localhost:587", "wrong", "(?i)login|password"), ("smtp://localhost:2525", "right", "TLS"),
                 ("smtps://127.0.0.1:465", "right", "certificate"),
                 ("smtps://localhost:587", "right", "smtp://HOST:587")]
        for server, password, complaint in cases:
            inbox.write_text("")
            nas.sudo(f"quloud notify add mail ada@example.org --name mail --smtp {server} --smtp-user ada"
                     f" --secret-file /etc/quloud/{password}")
            outcome = nas.sudo("quloud notify test", (1, 3) if complaint else 0)
            if complaint:
                outcome.says(complaint)
            expect(("To: ada@example.org" in inbox.read_text()) != bool(complaint), f"{server}: {inbox.read_text()}")
            nas.sudo("quloud notify remove mail")
        nas.sudo("quloud notify add mail gone@example.org,ada@example.org --smtp smtps://localhost --smtp-user ada"
                 " --secret-file /etc/quloud/right")
        nas.sudo("quloud notify test", (1, 3)).says("message to gone@example.org")
        expect("ada@example.org" in inbox.read_text(), "one unknown address does not silence the other")
        nas.sudo("quloud notify remove mail")
        expect("p4ss" not in nas.log.read_text(), "the password is in no log")

    def extra_files_are_moved_aside_and_come_back():
        shell("mkdir -p /srv/site/a; cd /srv/site; echo 1 >a/page; echo 2 >index; echo 3 >old.LOG; chown -R ada: a")
        nas.sudo("quloud sets add site /srv/site --schedule manual --exclude '*.log' -o exclude_ignore_case=true")
        expect(back_up("site")["files"] == 2, "the case of an exclude is ignored")
        shell("cd /srv/site; mkdir new; echo 4 >new/file; echo 5 >a/extra; rm index; mkdir index; echo 6 >index/in; echo 7 >/srv/neighbour")

        def files():
            return shell("cd /srv/site; grep -r . . | sort").split()
        before, line = files(), "quloud restore site@latest --to / --overwrite --delete"
        nas.sudo(f"{line} --dry-run").says(r"(?s)a/extra.*would replace +1 file.*would delete +4 files")
        expect(files() == before, "a dry run changes nothing")
        undo = nas.sudo(line).says(r"`(quloud restores undo \w+)`")[1]
        expect(files() == ["./a/page:1", "./index:2", "./old.LOG:3"] and nas.path("/srv/neighbour").exists(),
               f"only extra files below the set's folder are gone, and an excluded one stays: {files()}")
        nas.sudo(undo)
        expect(files() == before, "the undo brings everything back")
        for restore in nas.json("quloud restores"):
            nas.sudo(f"quloud restores discard {restore['id']}")
        expect(not nas.path("/srv/.quloud-aside").exists(), "what was kept can be deleted at once")

    def root_finishes_what_the_helper_has_left():
        shell("cd /srv/site; rm a/page; chown quloud-restore . a; chmod 5700 a; install -m 1600 /dev/null a/.quloud-part-other")
        nas.sudo("quloud restore site@latest --to /", (0, 3))
        found = shell("cd /srv/site; stat -c %U:%a . a; ls -A a").split()
        expect(found == ["root:755", "ada:755", "extra", "page"], f"the folders have their owners: {found}")

    def root_restores_a_device_so_that_it_can_be_undone():
        shell("mkdir /srv/jail; cd /srv/jail; mknod null c 1 3; echo kept >file")
        snapshot = back_up("/srv/jail")["snapshot"]
        shell("cd /srv/jail; rm null; echo later >null")
        report = nas.json(f"quloud restore {snapshot} --to / --overwrite --undoable")[-1]
        expect(nas.path("/srv/jail/null").is_char_device(), "the device is back")
        nas.sudo(f"quloud restores undo {report['undoable']['id']}")
        expect(nas.path("/srv/jail/null").read_text() == "later\n", "the undo returns the file")

    def nothing_is_deleted_for_a_snapshot_that_cannot_tell():
        shell("mkdir -p /srv/some/raw /srv/unmounted; echo 1 >/srv/some/file")
        excluding, empty = back_up("/srv/some --exclude raw/"), back_up("/srv/unmounted --as /srv/some/raw", 3)
        shell("echo 2 >/srv/some/raw/new")
        nas.sudo(f"quloud restore {empty['snapshot']} --to / --delete", 2).says("has nothing in /srv/some/raw")
        nas.sudo(f"quloud restore {excluding['snapshot']} --to / --delete")
        expect(nas.path("/srv/some/raw/new").exists(), "what was excluded stays")
        nas.sudo(f"quloud forget {empty['snapshot']}")

    def a_file_is_removed_from_the_history():
        for name in "secret", "letter":
            nas.write(f"/srv/papers/{name}", os.urandom(500).hex())
        first = back_up("/srv/papers")["snapshot"]
        for name in "film [1]", "film 1", "srv/papers/film 1":
            nas.write(f"/srv/papers/{name}", name)
        second = back_up("/srv/papers")["snapshot"]
        for name, other in ("a", "z"), ("z", "a"):
            shell(f"mkdir /srv/{name}; echo 1 >/srv/{name}/{name}; ln /srv/{name}/{name} /srv/{name}/{other}")
            back_up(f"/srv/{name}")
            nas.sudo(f"quloud rewrite --exclude /srv/{name}/{name}").says("under the name of a hard link")
        nas.sudo("quloud rewrite --exclude /srv/quloud-dumps").says("shop.sql")
        for path in "/srv/papers/film [1]", "/srv/papers/film 1":
            expect(nas.json(f"quloud rewrite --exclude '{path}'")[0]["paths"] == [path], f"{path} matches only itself")
        nas.sudo(f"quloud snapshots pin {first}")
        nas.sudo("quloud rewrite --exclude /srv/papers/secret").says("--yes")
        nas.sudo(f"quloud dump {second} /srv/papers/secret")
        nas.sudo("quloud rewrite --exclude /srv/papers/secret --yes", 3).says(f"(?s){first[:8]}.*pinned|pinned.*{first[:8]}")
        nas.sudo(f"quloud dump {second} /srv/papers/secret", 10)
        nas.sudo(f"quloud snapshots unpin {first}")
        nas.sudo("quloud rewrite --exclude /srv/papers/secret --yes")
        expect("secret" not in nas.sudo("quloud find secret", None).output, "no snapshot has it")
        for snapshot in first, second:
            kept = nas.sudo(f"quloud dump {snapshot} /srv/papers/letter").output
            expect(kept == nas.path("/srv/papers/letter").read_text(), "its neighbour in the chunk is whole")
        nas.sudo(f"quloud restore {second} --to / --delete", 2).says("rewritten")
        nas.sudo("quloud audit")
        expect("chunks_lost" not in findings(nas), "nothing counts as lost")

    yield dated_snapshots_continue_one_history
    yield a_set_is_read_from_a_snapshot_that_the_helper_makes
    yield a_mount_that_a_snapshot_omits_is_read_live_or_named
    yield new_inode_numbers_are_ignored_on_request
    yield postgresql_is_dumped_under_load
    yield mariadb_is_dumped_under_load
    yield sqlite_is_older_than_its_files
    yield mail_goes_out_only_over_tls
    yield extra_files_are_moved_aside_and_come_back
    yield root_finishes_what_the_helper_has_left
    yield root_restores_a_device_so_that_it_can_be_undone
    yield nothing_is_deleted_for_a_snapshot_that_cannot_tell
    yield a_file_is_removed_from_the_history
