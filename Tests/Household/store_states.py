"""Own disks and buckets hang, throttle, refuse and get emptied. Status says so, and each heals."""

import hashlib
import re
import shutil
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import readme
from disks import Disk
from own_stores import catches_up, change, findings, new_machine, stores
from s3_servers import CREDENTIALS, KEY_ID, REGION, SECRET
from story import eventually, expect

FAULTY_SERVER = Path(__file__).resolve().parents[1] / "Buckets/faulty_server.py"


class FaultyBucket:
    """On the machine's loopback. See faulty_server.py."""

    def __init__(self, machine):
        self.enter = ["nsenter", f"--target={machine.namespaces.process.pid}", "--net"]
        self.server = subprocess.Popen([*self.enter, sys.executable, "-B", FAULTY_SERVER], stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE, text=True)
        self.endpoint = self.server.stdout.readline().strip()
        self.options = f"s3://backups/nas --endpoint {self.endpoint} --region {REGION} --credentials key.txt"
        machine.write("~/key.txt", CREDENTIALS)

    def put(self, name, body=""):
        subprocess.run([*self.enter, "curl", "-sSf", "-X", "PUT", "--aws-sigv4", f"aws:amz:{REGION}:s3", "-u", f"{KEY_ID}:{SECRET}",
                        "-H", f"x-amz-content-sha256: {hashlib.sha256(body.encode()).hexdigest()}", "--data-binary", body,
                        f"{self.endpoint}/backups/{name}"], check=True)

    @contextmanager
    def failing(self, *faults):
        self.put("faults", "\n".join(faults))
        try:
            yield
        finally:
            self.put("faults")


def state(machine, name):
    """From status, which does not look at the stores first."""
    all_stores = machine.json("quloud status", None)[0]["owner"]["stores"]
    return next(store for store in all_stores if store["name"] == name).get("destination", {}).get("state")


def becomes(machine, name, wanted):
    eventually(f"{name} is {wanted}", lambda: state(machine, name) == wanted)


def follow_hint(machine, name):
    for command in re.findall(r"`(sudo .*?)`", stores(machine)[name]["hint"]):
        machine.sudo(command)


def story(internet):
    nas = new_machine(internet, "nas")
    usb, fuse, blank = Disk(internet, "usb"), Disk(internet, "fuse", "exfat"), Disk(internet, "blank", megabytes=40)
    cloud = FaultyBucket(nas)
    nas.path(readme.PICTURES).mkdir()
    change(nas)
    usb.plug(nas)
    words = readme.words_in(nas.sudo("quloud init").text)
    readme.start(nas)
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.sudo(f"quloud sets add pictures {readme.PICTURES} --schedule manual")
    nas.sudo("quloud backup pictures")

    def back_up(status=0):
        change(nas)
        return nas.sudo("quloud backup pictures", status)

    def restore():
        nas.sudo("quloud restore latest --to /srv/restored")
        restored = nas.path(f"/srv/restored{readme.PICTURES}")
        expect(all(file.read_bytes() == (restored / file.name).read_bytes() for file in nas.path(readme.PICTURES).iterdir()),
               "the pictures are back")
        shutil.rmtree(nas.path("/srv/restored"))

    def an_empty_mount_point_and_another_disk_mean_away():
        usb.unplug()
        becomes(nas, "usb", "away")
        blank.plug(nas)
        expect(stores(nas)["usb"]["destination"]["state"] == "away", "another disk is not this one, emptied")
        nas.sudo("quloud status")
        blank.unplug()

    def a_read_only_disk_is_read():
        usb.plug(nas, mode="ro")
        becomes(nas, "usb", "read_only")
        nas.sudo("quloud status", 3).says("usb.*mounted read-only")
        restore()
        usb.unplug()
        usb.plug(nas)
        becomes(nas, "usb", "ready")

    def an_emptied_disk_is_an_alarm_at_once():
        nas.namespaces.shell("rm -r /mnt/usb/quloud-store")
        becomes(nas, "usb", "emptied")
        nas.sudo("quloud status", 3).says("usb no longer contains the store")
        expect(findings(nas).get("not_restorable") == 2, "its replicas do not count")
        usb.unplug()
        nas.stop()
        expect(state(nas, "usb") == "emptied", "neither unplugging it nor stopping the node ends the alarm")
        usb.plug(nas)
        readme.start(nas)
        follow_hint(nas, "usb")
        becomes(nas, "usb", "ready")
        restore()

    def a_hung_disk_holds_up_nothing():
        fuse.plug(nas, "/mnt/fuse")
        nas.sudo("quloud stores add fuse /mnt/fuse")
        catches_up(nas, "fuse")
        with fuse.hung():
            becomes(nas, "fuse", "busy")
            back_up((0, 3)).says("usb is up to date")
            becomes(nas, "fuse", "unresponsive")
            nas.sudo("quloud status", 3).says("/mnt/fuse has not responded")
            back_up(3).says("usb is up to date")
            restore()
            nas.reload()
            nas.sudo("quloud stores", None).says("fuse.*UNRESPONSIVE")
        catches_up(nas, "fuse")
        with fuse.hung():
            becomes(nas, "fuse", "busy")
            nas.sudo("quloud stores eject fuse --now", 1).says("may still be in use")
            nas.stop()
            readme.start(nas)
        catches_up(nas, "fuse")
        nas.sudo("quloud stores remove fuse")
        fuse.unplug()

    def a_bucket_that_could_not_be_recovered_from_is_not_added():
        with cloud.failing("GET prefix= 999 unlisted"):
            nas.sudo(f"quloud stores add cloud {cloud.options}", 1).says("a recovery from it would fail")

    def a_busy_bucket_is_waited_for():
        nas.sudo(f"quloud stores add cloud {cloud.options}")
        catches_up(nas, "cloud")
        usb.unplug()
        change(nas)
        with cloud.failing("GET / 999 503:SlowDown", "PUT / 999 503:SlowDown"):
            backup = nas.begin("quloud backup pictures")
            becomes(nas, "cloud", "busy")
        backup.ends()
        # Root's restore opens the stores in its own process, so status would not show this.
        with cloud.failing("GET /format 9 503:SlowDown"):
            restore()
        # The daemon may have met these faults too, and a look does not cut its pause short.
        eventually("cloud is ready again", lambda: stores(nas)["cloud"]["destination"]["state"] == "ready")

    def a_wrong_key_is_refused():
        with cloud.failing("GET / 999 403:InvalidAccessKeyId"):
            eventually("the bucket refuses", lambda: stores(nas)["cloud"]["destination"]["state"] == "refused")
            cloud_store = stores(nas)["cloud"]
            nas.sudo("quloud status", 3).says("InvalidAccessKeyId")
        nas.sudo(re.search(r"`(.*) FILE`", cloud_store["hint"])[1] + " key.txt")
        becomes(nas, "cloud", "ready")

    def an_emptied_bucket_is_started_again():
        cloud.put("emptied")
        expect(stores(nas)["cloud"]["destination"]["state"] == "emptied", "the next look finds it emptied")
        nas.sudo("quloud status", 3).says("nas no longer contains the store")
        follow_hint(nas, "cloud")
        restore()

    def an_unsorted_listing_is_enough_for_a_recovery():
        with cloud.failing("GET ? 999 unordered"):
            nas.sudo(f"quloud recover --config /srv/new.toml --data-dir /srv/new --from {cloud.options} --words-file -",
                     given=" ".join(words))

    yield an_empty_mount_point_and_another_disk_mean_away
    yield a_read_only_disk_is_read
    yield an_emptied_disk_is_an_alarm_at_once
    yield a_hung_disk_holds_up_nothing
    yield a_bucket_that_could_not_be_recovered_from_is_not_added
    yield a_busy_bucket_is_waited_for
    yield a_wrong_key_is_refused
    yield an_unsorted_listing_is_enough_for_a_recovery
    yield an_emptied_bucket_is_started_again
    cloud.server.communicate()
