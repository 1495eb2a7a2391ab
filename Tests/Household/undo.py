"""A restore deletes only what its backup would have saved, and an undo takes back everything."""

from disks import Disk
from own_stores import new_machine
from story import expect


def story(internet):
    nas = new_machine(internet, "nas")
    Disk(internet, "usb").plug(nas, "/mnt/usb")
    shell = nas.namespaces.shell
    nas.sudo("quloud init")
    nas.start()
    nas.sudo("quloud stores add usb /mnt/usb")

    def files(folder):
        return shell(f"cd {folder}; grep -r --exclude-dir=.quloud-aside . . | sort").split()

    def a_lifted_exclusion_deletes_nothing():
        shell("mkdir -p /home/ada /home/bob; echo old >/home/ada/old; echo saved >/home/bob/saved")
        nas.sudo("quloud sets add homes /home --schedule manual --exclude /home/ada")
        nas.sudo("quloud backup homes")
        nas.sudo("quloud sets edit homes --remove-exclude /home/ada")
        shell("echo new >/home/ada/new; echo extra >/home/bob/extra")
        outcome = nas.sudo("quloud restore homes --to / --overwrite --delete")
        found = files("/home")
        expect({"./ada/new:new", "./ada/old:old"} <= set(found) and "./bob/extra:extra" not in found, f"only bob's file is extra: {found}")
        outcome.says("moved 1 extra file or folder aside; spared 1")

    def overwriting_can_be_undone():
        shell("cd /home/bob; echo later >saved")
        undo = nas.sudo("quloud restore homes --to / --overwrite").says(r"`(quloud restores undo \w+)`")[1]
        expect(files("/home/bob") == ["./saved:saved"], "the file is replaced")
        nas.sudo(undo)
        expect(files("/home/bob") == ["./saved:later"], "the undo returns it")
        report = nas.json("quloud restore homes --to / --overwrite --no-undo")[-1]
        expect("undoable" not in report and files("/home/bob") == ["./saved:saved"], f"nothing is kept on request: {report}")

    def an_undo_removes_a_new_target():
        nas.sudo(nas.sudo("quloud restore homes --to /srv/new --overwrite").says(r"`(quloud restores undo \w+)`")[1])
        expect(not nas.path("/srv/new").exists(), "the folders that the restore made are gone too")

    def a_dry_run_of_everything_counts_what_the_restore_writes():
        shell("mkdir -p /srv/data/docs; cd /srv/data; echo 1 >docs/kept; echo 2 >docs/gone; echo 3 >other")
        nas.sudo("quloud backup /srv/data/docs")
        shell("rm /srv/data/docs/gone")
        nas.sudo("quloud backup /srv/data")
        nas.sudo("quloud restore --all --to /srv/all --dry-run").says("/srv/data/docs/gone: not restored")
        preview = nas.json("quloud restore --all --to /srv/all --dry-run")[-1]
        expect(not nas.path("/srv/all").exists(), "a dry run creates nothing")
        report = nas.json("quloud restore --all --to /srv/all")[-1]
        counts = [[(part["name"], part["files"], part["bytes"]) for part in one["parts"]] for one in (preview, report)]
        expect(counts[0] == counts[1] and preview["files"] == 3, f"both count the same: {counts}")

    def overwriting_works_where_the_old_files_do_not_fit():
        shell("mkdir /mnt/small /srv/films; mount -t tmpfs -o size=8m none /mnt/small;"
              "for name in 1 2 3 4 5; do head -c 1000000 /dev/urandom >/srv/films/$name; done")
        nas.sudo("quloud backup /srv/films")
        nas.sudo("quloud restore latest --to /mnt/small")
        shell("cd /mnt/small/srv/films; for name in *; do echo later >>$name; done")
        nas.sudo("quloud restore latest --to /mnt/small --overwrite").says("cannot be undone: /mnt/small has")
        shell("diff -r /srv/films /mnt/small/srv/films")

    def a_restore_that_fills_the_disk_is_undone():
        shell("head -c 12000000 /dev/urandom >/srv/films/7; echo small >/srv/films/0")
        nas.sudo("quloud backup /srv/films")
        before = shell("ls -A /mnt/small/srv/films")
        failure = nas.sudo("quloud restore latest --to /mnt/small --overwrite", 1)
        expect(".quloud-part-7" in shell("ls -A /mnt/small/srv/films"), "the beginning of the large file is there")
        nas.sudo(failure.says(r"`(quloud restores undo \w+)`")[1])
        expect(shell("ls -A /mnt/small/srv/films") == before, "neither the added files nor that beginning remain")

    def what_is_in_a_folders_place_is_named():
        shell("mkdir -p /srv/t/e /srv/t/l /srv/elsewhere; cd /srv/t; echo c >e/c; echo c >l/c; cp -a l/c ../elsewhere")
        nas.sudo("quloud backup /srv/t")
        shell("cd /srv/t; rm -r e l; echo precious >e; ln -s ../elsewhere l")
        restore = "quloud restore latest --to / --overwrite"
        for option in ["", "--no-undo", "--delete"]:
            outcome = nas.sudo(f"{restore} {option} --dry-run")
            outcome.says("would replace /srv/t/e\n")
            outcome.says("would replace /srv/t/l\n")
        changes = nas.json(f"{restore} --delete --dry-run")[-1]
        expect(changes["replaced"]["count"] == 2 and changes["added"]["count"] == 2, f"no link is followed: {changes}")
        outcome = nas.sudo(restore)
        outcome.says("replaced 2 files or links with folders:\n  /srv/t/e\n  /srv/t/l")
        nas.sudo(outcome.says(r"`(quloud restores undo \w+)`")[1])
        expect(shell("cat /srv/t/e").strip() == "precious", "the undo returns the file")

    def deleting_leaves_folders_their_saved_times():
        shell("mkdir -p /srv/u/d; cd /srv/u; echo 1 >d/saved; touch -d 2020-01-01 . d")
        times = "stat -c %y /srv/u /srv/u/d"
        saved = shell(times)
        nas.sudo("quloud backup /srv/u")
        shell("cd /srv/u; echo x >extra; echo x >d/extra")
        before = shell(times), files("/srv/u")
        outcome = nas.sudo("quloud restore latest --to / --overwrite --delete")
        expect(shell(times) == saved and files("/srv/u") == ["./d/saved:1"], f"the times are the snapshot's: {shell(times)}")
        nas.sudo(outcome.says(r"`(quloud restores undo \w+)`")[1])
        expect((shell(times), files("/srv/u")) == before, f"the undo returns files and times: {shell(times)}")

    def messages_have_full_paths_and_no_empty_counts():
        shell("mkdir /srv/v; echo 1 >/srv/v/file")
        nas.sudo("quloud backup /srv/v")
        shell("echo other >/srv/v/file")
        nas.sudo("quloud restore latest --to /", 3).says("warning: /srv/v/file: already exists")
        nas.sudo("quloud restore latest --to / --overwrite --delete").says("nothing was deleted")

    yield a_lifted_exclusion_deletes_nothing
    yield overwriting_can_be_undone
    yield an_undo_removes_a_new_target
    yield a_dry_run_of_everything_counts_what_the_restore_writes
    yield overwriting_works_where_the_old_files_do_not_fit
    yield a_restore_that_fills_the_disk_is_undone
    yield what_is_in_a_folders_place_is_named
    yield deleting_leaves_folders_their_saved_times
    yield messages_have_full_paths_and_no_empty_counts
