"""An intruder uses a member's machine to erase its backups, and the owner follows "After a theft or break-in"."""

import re
import sqlite3
from contextlib import closing

import manual
import peers
import readme
from machine import Machine
from story import eventually, expect

DAY_MS = 86_400_000
PLANTED = "touch /tmp/planted"


def replace_phrase(machine, line="quloud key rotate --root"):
    rotating = machine.begin(line)
    shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
    words = readme.words_in(shown)
    rotating.type(words[int(number) - 1]).ends()
    return words


def pass_a_day(holder):
    """A holder keeps one replaced catalog head a day, and here all are replaced within minutes."""
    holder.sudo("systemctl stop quloud")
    with closing(sqlite3.connect(holder.path("/var/lib/quloud/index.sqlite"))) as index, index:
        index.execute("UPDATE earlier_heads SET replaced_at = replaced_at - ?", (2 * DAY_MS,))
    readme.start(holder)


def snapshots(machine):
    return {snapshot["id"] for snapshot in machine.json("quloud snapshots")}


def story(internet):
    hub = Machine(internet.home(), "hub")
    hub.home.forward(4222, hub.address)
    peers.init(hub, "--quorum 1")
    readme.start(hub)
    old = Machine(internet.home(), "garden")
    peers.join(hub, old, 1)
    readme.start(old)
    readme.fill_home(old)
    readme.back_up_daily(old)
    good = snapshots(old)
    old.write("~/Letters/will", "all to Mia\n")
    old.write("~/Letters/list", "milk\n")
    old.sudo("quloud backup ~/Letters")
    pass_a_day(hub)
    new = Machine(old.home, "garden")
    page = manual.section("docs/recovery.md", "After a theft or break-in")

    def the_intruder_frees_nothing_at_the_friend():
        held = hub.json("quloud holdings")[0]["stored"]["chunks"]
        eventually("the snapshot is forgotten", lambda: old.sudo(f"quloud forget {' '.join(good)}", None).status == 0)
        old.sudo("quloud rewrite --exclude /home/ada/Letters/will --yes")
        old.sudo("quloud prune")
        old.sudo(f"quloud sets edit documents -o 'before={PLANTED}'")
        old.sudo("quloud vault trust default hub")
        old.write("~/eve.card", hub.sudo("quloud contact --name Eve").output)
        old.sudo("quloud vault entitle default eve.card")
        old.sudo("quloud backup /etc/hosts")
        expect(not good & snapshots(old), "the machine no longer knows the snapshot")
        expect(hub.json("quloud holdings")[0]["stored"]["chunks"] >= held, "the friend still has every chunk")

    def the_new_machine_locks_the_old_one_out_and_runs_no_planted_command():
        inviting, code = readme.invite(hub, "garden --replace")
        joining = new.begin(re.sub(readme.CODE, code, readme.first(manual.commands("docs/recovery.md", "From friends"), "join")))
        joining.answer("starting at word 1: ", " ".join(old.words)).ends().says(PLANTED)
        inviting.ends()
        expect(not new.path("/tmp/planted").exists(), "the command is listed, and has not run")
        new.sudo("quloud sets edit documents -o before=")
        eventually("the broker refuses the old machine", lambda: "broker_refuses" in old.sudo("quloud status --json", None).output)
        old.kill()

    def the_forgotten_snapshot_comes_back():
        expect(not good & snapshots(new), "it is missing at first")
        recovering = new.begin(re.search(r"`(sudo quloud recover --with-forgotten)`", page)[1])
        recovering.answer("starting at word 1: ", " ".join(old.words)).ends().says(r"newest snapshot is from \d{4}-")
        readme.start(new)
        new.sudo(f"quloud restore {min(good)} --to /srv/restored")
        expect(readme.has_files_of(old, new), "the files are as they were")

    def the_rewritten_snapshot_comes_back():
        new.sudo("quloud dump latest ~/Letters/will").says("all to Mia")

    def the_reader_that_the_intruder_entitled_is_found_and_dropped():
        new.sudo(re.search(r"`(sudo quloud vault list)`", page)[1]).says("Eve")
        new.sudo("quloud vault entitle default --end Eve")
        expect("Eve" not in new.sudo("quloud vault list").text, "she is no reader any more")

    def a_new_phrase_shuts_out_the_old_one():
        for line in manual.commands("docs/security.md", "Replace the recovery phrase"):
            if "--root" in line:
                replace_phrase(new, line)
            else:
                new.sudo(line)
        new.write("~/later/letter", "after the break-in\n")
        later = new.json("quloud backup /home/ada/later")[-1]["snapshot"]
        # The intruder has no login, unless a member lets it in again.
        thief = Machine(internet.home(), "thief")
        inviting, code = readme.invite(hub, "thief")
        phrase = " ".join(old.words)
        refusal = thief.sudo(f"quloud join hub.example {code} --recover --words-file -", None, given=phrase)
        inviting.ends()
        expect(refusal.status != 0, f"the old phrase does not recover: {refusal.text}")
        thief.sudo("quloud recover --with-forgotten --words-file -", (0, 3), given=phrase)
        expect(later not in snapshots(thief), "it does not lead to the new backup")
        new.sudo(f"quloud restore {min(good)} --to /srv/resealed")
        expect(readme.has_files_of(old, new, "/srv/resealed"), "the owner still has the old one")

    yield the_intruder_frees_nothing_at_the_friend
    yield the_new_machine_locks_the_old_one_out_and_runs_no_planted_command
    yield the_forgotten_snapshot_comes_back
    yield the_rewritten_snapshot_comes_back
    yield the_reader_that_the_intruder_entitled_is_found_and_dropped
    yield a_new_phrase_shuts_out_the_old_one
