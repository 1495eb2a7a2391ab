"""A machine with a disk and a bucket burns. Its tokens and exclude files come back, and its keys if the owner chose so."""

import re

import readme
from disks import Disk
from own_buckets import Cloud
from own_stores import catches_up, findings, follow_readme, new_machine, recover, stores
from s3_servers import BUCKET, SECRET, MinIO
from story import eventually, expect

DATA = "/var/lib/quloud"
TOKEN, PASSWORD, PATTERNS = "token-5c1d0e", "password-77ab31", "*.tmp\n"
DATABASE = "postgresql://shop@127.0.0.1/shop"


def kept(machine):
    """The content of the small files that a recovery may have written."""
    files = [*machine.path(DATA).glob("notify-*"), *machine.path(DATA).glob("excludes-*"), *machine.path(DATA).glob("credentials/*")]
    return "".join(file.read_text() for file in files)


def story(internet):
    disk, cloud = Disk(internet, "usb"), Cloud(internet, MinIO)
    nas = follow_readme(internet, disk)
    cloud.serve(nas)
    nas.sudo(f"quloud stores add cloud s3://{BUCKET}/nas {cloud.options}")
    nas.write("/etc/quloud/excludes", PATTERNS)
    nas.sudo("quloud sets edit documents --exclude-file /etc/quloud/excludes")
    nas.sudo("quloud notify add webhook http://127.0.0.1:9/ --name phone --on backup.finished")
    nas.sudo("quloud notify secret phone", given=TOKEN)
    nas.configure(f'[[backup]]\nname = "shop"\ndumps = ["{DATABASE}"]')
    nas.sudo("quloud reload")
    nas.sudo(f"quloud sets password {DATABASE}", given=PASSWORD)

    def recovered(name, words=None):
        """A new machine that has recovered from the disk. The old one gets the disk back."""
        nas.sudo("quloud backup documents")
        for store in "usb", "cloud":
            catches_up(nas, store)
        nas.stop()
        disk.unplug()
        new = new_machine(internet, name)
        disk.plug(new)
        cloud.serve(new)
        new.report = recover(new, "/mnt/usb", words or nas.words, None)
        return new

    def carry_on():
        disk.unplug()
        disk.plug(nas)
        cloud.serve(nas)
        nas.start()

    def tokens_and_exclude_files_come_back_and_the_rest_is_named():
        new = recovered("first")
        try:
            expect(TOKEN in kept(new) and PATTERNS in kept(new), "the token and the patterns are back")
            expect(SECRET not in kept(new) and PASSWORD not in kept(new), "the key and the password are not")
            expect(not new.path("/etc/quloud/excludes").exists(), "nothing is written to a saved path")
            expect(TOKEN not in new.report.text, "the report shows no secret")
            hints = re.findall(r"`(quloud (?:stores edit|sets password) [^`]*)`", new.report.text.split("not restored:")[1])[:2]
            expect(len(hints) == 2, "the report names both")
            for hint in hints:
                new.sudo(hint.replace("FILE", "key.txt"), given=PASSWORD)
            expect(SECRET in kept(new) and PASSWORD in kept(new), "the hints work as printed")
            expect("messages_stuck" not in findings(new), "the channel has its token")
        finally:
            carry_on()

    def a_missing_token_has_a_hint_that_works():
        next(nas.path(DATA).glob("notify-*")).unlink()
        nas.sudo(nas.sudo("quloud status", 3).says(r"`(quloud notify secret \w+)`")[1], given=TOKEN)
        expect("notify secret" not in nas.sudo("quloud status", None).text, "the finding is gone")

    def by_choice_the_keys_come_back_too_also_under_a_new_phrase():
        nas.sudo("quloud config set owner.save_bucket_keys true")
        nas.sudo("quloud config set owner.save_database_passwords true")
        nas.sudo("quloud key rotate --reseal")
        nas.stop()
        rotating = nas.begin("quloud key rotate --root")
        shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
        nas.words = readme.words_in(shown)
        rotating.type(nas.words[int(number) - 1]).ends()
        nas.start()
        nas.sudo("quloud prune")
        new = recovered("second")
        try:
            expect(new.report.status == 0 and "not restored" not in new.report.text, f"nothing is lacking: {new.report.text}")
            expect(all(secret in kept(new) for secret in (TOKEN, PATTERNS, SECRET, PASSWORD)), "all four are back")
            eventually("the bucket opens", lambda: stores(new)["cloud"]["state"] == "attached")
        finally:
            carry_on()
        expect(not any(TOKEN.encode() in pack.read_bytes() for pack in disk.packs), "the disk shows no secret")

    yield tokens_and_exclude_files_come_back_and_the_rest_is_named
    yield a_missing_token_has_a_hint_that_works
    yield by_choice_the_keys_come_back_too_also_under_a_new_phrase
    cloud.stop()
