"""The manual's commands for a holder with a bucket, and what they need: a bucket and the second service."""

import re
import shutil

import manual
import readme
from machine import Machine
from network import PACKAGING
from s3_servers import CREDENTIALS, KEY_ID, REGION, SECRET, Garage
from story import eventually, expect


def commands(heading):
    return manual.commands("docs/larger-networks.md", heading)


def for_bucket_node(line):
    return line.replace("sudo quloud ", "sudo quloud-bucket ")


def bucket_node_setup():
    """The manual has own stores in place of a new bucket node, but one that exists must keep working."""
    settings = "holder.store s3://backups/quloud", "holder.capacity 500 GiB", "node.label cloud", "links.listen 0.0.0.0:4233"
    return [
        "sudo quloud-bucket join hub.example 7-river-ladder --no-owner",
        *map(for_bucket_node, commands("A holder with a bucket")),
        *(f"sudo quloud-bucket config set {setting}" for setting in settings),
        "sudo systemctl start quloud-bucket",
        "sudo quloud-bucket doctor",
        *manual.commands("CHANGELOG.md", "Bucket nodes"),
    ]


def households(internet):
    package = internet.package(internet.program)
    shutil.copy(PACKAGING / "quloud-bucket", package / "bin")
    shutil.copy(PACKAGING / "quloud.quloud-bucket.service", package / "lib/systemd/system/quloud-bucket.service")
    hub = readme.found(internet)
    garden = readme.join(hub, "garden")
    for machine in hub, garden:
        readme.fill_home(machine)
    return hub, garden


def provide_bucket(machine):
    """On the machine's loopback."""
    server = Garage(machine.root / "garage", ["nsenter", f"--target={machine.namespaces.process.pid}", "--net"])
    server.start()
    machine.write("~/credentials", CREDENTIALS)
    machine.write("/root/.config/rclone/rclone.conf",
                  f"[remote]\ntype = s3\nprovider = Other\nendpoint = {server.endpoint}\nregion = {REGION}\n"
                  f"env_auth = false\nno_check_bucket = true\n{CREDENTIALS.replace('aws_', '')}")
    return server


class BucketService(Machine):
    """The second service of an existing machine."""

    service, configuration = "quloud-bucket", "/etc/quloud/bucket.toml"

    def __init__(self, machine):
        vars(self).update(vars(machine), node=None)

    def set_up(self, hub, server, address="hub.example"):
        inviting, code = readme.invite(hub, "bucket")
        for line in bucket_node_setup():
            typed = line.replace("https://s3.example", server.endpoint).replace("hub.example", address)
            # The doctor has notes about these machines.
            self.sudo(re.sub(readme.CODE, code, typed), None if "doctor" in line else 0)
        inviting.ends()
        is_well(self)


def holder(machine):
    return machine.json(f"{machine.service} status", None)[0]["holder"]


def is_well(machine):
    eventually("the store is usable", lambda: not holder(machine).get("problem"))


def reports(machine, reason):
    eventually(f"status says {reason!r}", lambda: reason in (holder(machine).get("problem") or ""))


def audit(owner):
    """How many replicas were proved. None may be lost."""
    report = owner.json("quloud audit", None)[-1]
    expect(not report["lost"], f"nothing is lost: {report}")
    return report["valid"]


def expect_no_credentials(machine):
    for path in machine.log, machine.root.parent / "transcript", *machine.path("/var/lib").rglob("*"):
        content = path.read_bytes() if path.is_file() else b""
        expect(KEY_ID.encode() not in content and SECRET.encode() not in content, f"{path} has no credentials")
