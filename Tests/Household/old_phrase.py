"""A disk was away when the phrase was replaced, and the recovery starts with that disk and the old phrase."""

import readme
from all_sources import awaited, snapshots
from disks import Disk
from own_stores import change, new_machine, recover
from rejoining import back_up, expect_life_goes_on, host_with_disk, lose_after_one_more_backup, replace, take_away
from story import expect

CHECK = "quloud drill --recovery --words-file -"


def replace_phrase(machine):
    rotating = machine.begin("quloud key rotate --root")
    shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
    words = readme.words_in(shown)
    rotating.type(words[int(number) - 1]).ends()
    return words


def two_disks(internet):
    usb, vault = Disk(internet, "usb"), Disk(internet, "vault")
    nas = new_machine(internet, "nas")
    readme.fill_home(nas)
    old = readme.words_in(nas.sudo("quloud init").text)
    usb.plug(nas)
    vault.plug(nas, "/mnt/vault")
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.sudo("quloud stores add vault /mnt/vault")
    nas.sudo(f"quloud sets add documents {readme.DOCUMENTS} {readme.PICTURES} --schedule daily")
    nas.sudo("quloud backup documents")
    usb.unplug()
    words = replace_phrase(nas)
    change(nas)
    nas.sudo("quloud backup documents")
    vault.unplug()
    made = snapshots(nas)
    new = new_machine(internet, "new")
    usb.plug(new)

    def the_old_phrase_is_never_called_correct():
        recover(new, "/mnt/usb", old)
        new.sudo(CHECK, 13, " ".join(old)).says("disk vault may have later ones")
        vault.plug(new, "/mnt/elsewhere")
        recover(new, "/mnt/elsewhere", old, 12).says("newer recovery phrase")
        new.sudo("quloud status", 3).says("(?s)has been replaced.*`quloud recover` with the new phrase")
        new.sudo(CHECK, 12, " ".join(old)).says("has been replaced")

    def the_new_phrase_takes_over_and_opens_both_disks():
        recover(new, "/mnt/elsewhere", words)
        expect(snapshots(new) == made and not awaited(new), "it has the newest history, and has heard from both")
        new.sudo("quloud backup documents", 13).says("have not been restored")
        new.sudo("quloud restore --all --to /")
        expect(readme.has_files_of(nas, new, ""), "the files are as in the last backup")
        new.sudo("quloud backup documents")
        new.sudo(CHECK, None, " ".join(words)).says("phrase is correct")

    yield the_old_phrase_is_never_called_correct
    yield the_new_phrase_takes_over_and_opens_both_disks


def disk_and_friend(internet):
    nas, disk, _ = host_with_disk(internet)
    take_away(nas, disk)
    nas.stop()
    words = replace_phrase(nas)
    readme.start(nas)
    back_up(nas)
    before = lose_after_one_more_backup(nas)
    new = replace(nas, disk)

    def the_friend_shows_that_there_may_be_a_new_phrase():
        recover(new, "/mnt/usb", nas.words, (0, 3)).says("member garden: .*replaced.*`quloud recover` with the new phrase")
        new.sudo(CHECK, (12, 13), " ".join(nas.words))

    def the_new_phrase_brings_the_later_backups():
        new.sudo("quloud recover --words-file -", given=" ".join(words))
        readme.start(new)
        expect_life_goes_on(nas, new, before)

    yield the_friend_shows_that_there_may_be_a_new_phrase
    yield the_new_phrase_brings_the_later_backups


STORIES = {"old-phrase-disks": two_disks, "old-phrase-friend": disk_and_friend}
