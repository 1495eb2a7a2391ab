"""A machine backs up to its own bucket. The house burns, and the bucket brings everything back."""

import os
import re
import time
from functools import partial

import readme
from own_stores import FOLDERS, catches_up, change, expect_restored, findings, new_machine, recover, stores
from s3_servers import BUCKET, CREDENTIALS, KEY_ID, REGION, SECRET, SERVERS, MinIO
from story import Skipped, eventually, expect


class Cloud:
    """An S3 server on the loopback of one machine after the other."""

    def __init__(self, internet, kind):
        if not os.environ.get("QULOUD_TEST_S3"):
            raise Skipped("there are no S3 servers")
        self.server, self.is_running = kind(internet.folder / "cloud"), False
        self.options = f"--endpoint {self.server.endpoint} --region {REGION} --credentials key.txt"

    def serve(self, machine):
        self.stop()
        self.server.enter = ["nsenter", f"--target={machine.namespaces.process.pid}", "--net"]
        self.server.start()
        self.is_running = True
        machine.write("~/key.txt", CREDENTIALS)

    def stop(self):
        if self.is_running:
            # SeaweedFS has no option to sync what it confirms.
            self.server.process.terminate()
            self.server.process.wait()
            self.server.stop()
        self.is_running = False

    def request(self, method, path, *more):
        return self.server.insist("curl", "-sSf", "-X", method, "--aws-sigv4", f"aws:amz:{REGION}:s3", "-u", f"{KEY_ID}:{SECRET}",
                                  "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *more, f"{self.server.endpoint}/{path}")

    def keys(self, bucket=BUCKET):
        return re.findall(r"<Key>(nas/.*?)</Key>", self.request("GET", f"{bucket}?list-type=2"))


def story(kind, internet, has_locks=False):
    cloud, nas = Cloud(internet, kind), new_machine(internet, "nas")
    cloud.serve(nas)
    readme.fill_home(nas)
    change(nas, 20_000_000)
    nas.words = readme.words_in(nas.sudo("quloud init").text)
    readme.start(nas)
    bucket = "locked" if has_locks else BUCKET
    if has_locks:
        cloud.request("PUT", bucket, "-H", "x-amz-bucket-object-lock-enabled: true")
    place = f"s3://{bucket}/nas {cloud.options}"

    def wrong_settings_change_nothing():
        nas.write("~/wrong.txt", CREDENTIALS.replace(SECRET, SECRET[::-1]))
        nas.sudo(f"quloud stores add cloud {place.replace('key.txt', 'wrong.txt')}", 1).says("check the access key")
        nas.sudo(f"quloud stores add cloud s3://missing/nas {cloud.options}", 1).says("bucket's name")
        nas.sudo(f"quloud stores add cloud s3://{bucket}/nas", 2).says("needs an endpoint")
        nas.sudo(f"quloud stores add cloud s3://{BUCKET}/nas {cloud.options} --lock-for 30d", 1).says("does not enforce Object Lock")
        expect(not stores(nas) and not cloud.keys(), "there is no store")

    def one_command_adds_the_bucket():
        added = nas.sudo(f"quloud stores add cloud {place} --off-site" + (" --lock-for 30d" if has_locks else ""))
        added.says("download +at most 51.2 GiB a month")
        added.says("cannot erase the replica" if has_locks else "could erase the replica")
        expect(("keeps old versions" in added.text) == has_locks, "only a versioned bucket gets that warning")
        expect("the node cannot" not in added.text, "a bucket without rules is known to have none")
        nas.path("~/key.txt").unlink()
        nas.sudo(f"quloud backup {FOLDERS}").says("cloud is up to date")
        nas.sudo("quloud status --if-lost this-site")
        eventually("the bucket was tried", lambda: stores(nas)["cloud"]["bucket"].get("traits"))
        if has_locks:
            eventually("everything is locked", lambda: stores(nas)["cloud"]["bucket"].get("lockedUntil"))
        nas.sudo("quloud status --if-lost break-in", 0 if has_locks else 3)
        nas.sudo("quloud status").says("of at most 5 % a month")

    def an_audit_lists_and_does_not_download():
        pack = next(key for key in cloud.keys(bucket) if re.fullmatch(r"nas/../\w{64}", key))
        nas.sudo("quloud pause 1h")
        cloud.request("DELETE", f"{bucket}/{pack}")
        report = nas.json("quloud audit", 4)[-1]
        expect(report["provenBytes"] == 0 and report["stores"][0]["lackingChunks"] > 0, f"the listing finds the loss: {report}")
        nas.sudo("quloud resume")
        catches_up(nas, "cloud")
        expect(nas.json("quloud audit --node cloud")[-1]["provenBytes"] > 20_000_000, "on request, all of it is read")

    def an_outage_is_reported_and_ends_by_itself():
        cloud.stop()
        nas.sudo(f"quloud backup {FOLDERS}", 3).says("check the network and the endpoint")
        expect(findings(nas).get("own_store_failed") == 2, "status raises an alarm")
        cloud.serve(nas)
        eventually("the backup works again", lambda: nas.sudo(f"quloud backup {FOLDERS}", None).status == 0)
        for file in nas.log, nas.path(nas.configuration):
            expect(KEY_ID not in file.read_text() and SECRET not in file.read_text(), f"{file} has no credentials")

    def the_phrase_and_the_bucket_are_enough():
        nas.stop()
        new = new_machine(internet, "new")
        cloud.serve(new)
        before = cloud.keys(bucket)
        recover(new, f"s3://{bucket}/elsewhere {cloud.options}", nas.words, 10).says("there is no store")
        recover(new, place, nas.words)
        expect(cloud.keys(bucket) == before, "the recovery wrote nothing")
        expect_restored(nas, new)
        new.sudo(f"quloud backup /srv/restored{readme.DOCUMENTS}")

    def an_intruder_cannot_erase_a_locked_bucket():
        time.sleep(2)
        moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        time.sleep(2)
        cloud.request("PUT", f"{bucket}/nas/key", "-d", "ransom")
        for key in cloud.keys(bucket):
            cloud.request("DELETE", f"{bucket}/{key}")
        new = new_machine(internet, "after-the-break-in")
        cloud.serve(new)
        recover(new, place, nas.words, 10).says("--as-of")
        recover(new, f"{place} --as-of {moment}", nas.words)
        expect_restored(nas, new)

    yield wrong_settings_change_nothing
    yield one_command_adds_the_bucket
    yield an_audit_lists_and_does_not_download
    yield an_outage_is_reported_and_ends_by_itself
    yield the_phrase_and_the_bucket_are_enough
    if has_locks:
        yield an_intruder_cannot_erase_a_locked_bucket
    cloud.stop()


STORIES = {f"own-{name}": partial(story, kind) for name, kind in SERVERS.items()}
STORIES["locked-bucket"] = partial(story, MinIO, has_locks=True)
