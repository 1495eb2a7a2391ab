"""A node with a disk, a bucket and a friend rehearses its own loss, by command and in the browser."""

import hashlib
import re
import sqlite3

import manual
import readme
from disks import Disk
from own_stores import catches_up, change, findings, new_machine
from s3_servers import KEY_ID, REGION, SECRET
from store_states import FaultyBucket
from story import eventually, expect
from user import User

ALL = ["usb", "cloud", "@holders"]
EMPTY_DIGEST = hashlib.sha256().hexdigest()


def digests(folder):
    return {file: (file.stat().st_mtime_ns, hashlib.sha256(file.read_bytes()).digest())
            for file in folder.rglob("*") if file.is_file()}


def story(internet):
    disk, nas = Disk(internet, "usb"), new_machine(internet, "hub")
    nas.home.forward(4222, nas.address)
    readme.fill_home(nas)
    change(nas, 3_000_000)
    disk.plug(nas)
    cloud = FaultyBucket(nas)
    phrase = " ".join(readme.words_in(nas.sudo("quloud init --quorum 1").text))
    nas.sudo("quloud config set broker.listen=0.0.0.0:4222 broker.public_host=hub.example")
    readme.start(nas)
    garden = readme.join(nas, "garden")
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.sudo(f"quloud stores add cloud {cloud.options}")
    nas.sudo(f"quloud sets add home {readme.DOCUMENTS} {readme.PICTURES} --schedule manual")
    nas.sudo("quloud backup home")
    for name in "usb", "cloud":
        catches_up(nas, name)
    store = disk.path / "quloud-store"

    def rehearsals():
        return {one["destination"]: one for one in nas.json("quloud status", None)[0]["owner"]["rehearsals"]}

    def outcomes(options="", status=0):
        return {one["destination"]: one["outcome"] for one in nas.json(f"quloud drill --recovery {options}", status)
                if "outcome" in one}

    def kept_by_friend():
        with sqlite3.connect(f"file:{garden.path('/var/lib/quloud/index.sqlite')}?mode=ro", uri=True) as index:
            rows = list(index.iterdump())
        index.close()
        return rows, digests(garden.path("/var/lib/quloud/blobs"))

    def requests_to_bucket():
        return nas.namespaces.shell(
            f"curl -sSf --aws-sigv4 aws:amz:{REGION}:s3 -u {KEY_ID}:{SECRET} -H 'x-amz-content-sha256: {EMPTY_DIGEST}' "
            f"{cloud.endpoint}/backups/requests").splitlines()

    def both_forms_pass_and_change_no_byte():
        nas.sudo("quloud status").says("home .* not rehearsed")
        # The node's own audits and daily work would write.
        nas.sudo("quloud pause 1h")
        eventually("the node is idle", lambda: not nas.json("quloud status", None)[0]["owner"]["work"])
        before = digests(store), kept_by_friend()
        cloud.put("faults")
        for form in "light", "full":
            expect(outcomes(f"--{form}") == dict.fromkeys(ALL, "passed"), f"the {form} form passes everywhere")
            expect({one["form"] for one in rehearsals().values()} == {form}, "status says which form ran")
        expect((digests(store), kept_by_friend()) == before, "the disk and the friend are unchanged")
        expect({line.split()[1] for line in requests_to_bucket()} == {"GET"}, "the bucket was only read")
        expect(not list(nas.path("/var/lib/quloud").glob("*.reading-*")), "no scratch file is left")
        expect("not rehearsed" not in nas.sudo("quloud status").text, "status follows what was observed")
        nas.sudo("quloud events").says("rehearsal of a recovery from store usb passed")
        nas.sudo("quloud metrics").says(r'quloud_last_passed_rehearsal_timestamp_seconds\{destination="@holders"\}')

    def the_manual_checks_the_paper_and_prints_the_sheet():
        for line in manual.commands("docs/recovery.md", "Rehearse a recovery"):
            nas.sudo(line.replace("--phrase", "usb --words-file -"), given=phrase)
        nas.sudo("quloud drill --recovery --words-file -", None, "abandon " * 23 + "art").says("not the recovery phrase")
        sheet = nas.sudo("quloud key sheet")
        for fact in "garden", "recover --from /mnt/usb", "s3://backups/nas", "--listen 0.0.0.0:4222", r"24\. ___":
            sheet.says(fact)
        expect(SECRET not in sheet.text and KEY_ID not in sheet.text, "the sheet has no key")

    def a_lost_head_is_an_alarm_until_a_rehearsal_passes():
        # Damaged in place, because the node would notice a deletion by itself.
        heads = {file: file.read_bytes() for file in (store / "heads").iterdir()}
        for file in heads:
            file.write_bytes(b"rot")
        expect(outcomes("usb", 4) == {"usb": "failed"}, "the rehearsal fails")
        hint = nas.sudo("quloud status", 3).says("a recovery from store usb failed in a rehearsal(.|\n)*?hint: (.*)")[2]
        for file, content in heads.items():
            file.write_bytes(content)
        for command in re.findall("`(.*?)`", hint):
            nas.sudo(command)
        expect("rehearsal_failed" not in findings(nas), "the alarm has ended")

    def an_absent_disk_is_no_failure():
        nas.sudo("quloud stores eject usb")
        disk.unplug()
        nas.sudo("quloud drill --recovery usb", 3).says("not rehearsed: usb")
        expect(rehearsals()["usb"]["state"] == "passed", "its last pass stands")
        nas.sudo("quloud resume")

    def the_browser_does_the_same():
        before = rehearsals()["cloud"]["passedAt"]
        with User("--ignore-certificate-errors", inside=cloud.enter) as user:
            user.open(nas.sudo("quloud page").says(r"https?://\S+#code=\w+")[0])
            user.sees("The members together")
            user.press("Rehearse a recovery")
            user.type("Recovery phrase (optional)", "abandon " * 23 + "art")
            user.press("Rehearse")
            user.sees("not the recovery phrase")
            user.type("Recovery phrase (optional)", phrase)
            user.press("Rehearse")
            user.sees("phrase is correct")
            eventually("the bucket passes again", lambda: rehearsals()["cloud"]["passedAt"] > before)
            user.ask("print = () => {}")
            user.press("Print the recovery sheet")
            user.until("document.querySelector('.sheet')?.textContent.includes('garden')", "the sheet names the friend")

    yield both_forms_pass_and_change_no_byte
    yield the_manual_checks_the_paper_and_prints_the_sheet
    yield a_lost_head_is_an_alarm_until_a_rehearsal_passes
    yield an_absent_disk_is_no_failure
    yield the_browser_does_the_same
    cloud.server.communicate()
