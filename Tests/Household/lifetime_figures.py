"""What the lifetime story counts, for Quloud and optionally for restic on the same history."""

import json
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

from lifetime_files import RESTORED, SETS, live_bytes
from network import shell
from story import expect

MIB = 1 << 20


def disk_use(folder):
    # du fails if a file vanishes meanwhile, and still prints the sum.
    done = subprocess.run(["du", "-s", "--block-size=1", folder], capture_output=True, text=True, check=False)
    return int(done.stdout.split()[0])


def counting_reads(line):
    """A shell takes over the counters of a command that has ended. They include what the page cache supplied."""
    return "sh -ec " + shlex.quote(f"{line} >/dev/null; cat /proc/$$/io")


def bytes_read(output):
    return int(re.search(r"rchar: (\d+)", output)[1])


class Quloud:
    def __init__(self):
        self.peak = 0

    def note_daemon(self, machine):
        status = Path(f"/proc/{machine.node.pid}/status").read_text()
        self.peak = max(self.peak, 1024 * int(re.search(r"VmHWM:\s+(\d+)", status)[1]))

    def count(self, household):
        nas = household.nas
        rows = nas.json("quloud stats")[0]["snapshots"]
        # Without the daemon, the one process does all the reading, and no audit is counted with it.
        household.stop()
        read = bytes_read(nas.sudo(counting_reads(f"quloud restore documents --to {RESTORED}")).output)
        counts = {
            "snapshots": len(rows), "read": read, "peak": self.peak,
            "documents": sum(row["newSealedBytes"] for row in rows if row["snapshot"]["set"] == "documents"),
            "store": disk_use(household.disk.path / "quloud-store"), "state": disk_use(nas.path("/var/lib/quloud")),
        }
        household.start()
        household.documents.expect_in(nas.path(RESTORED + SETS["documents"]), household.documents.versions)
        shutil.rmtree(nas.path(RESTORED))
        return counts


class Restic:
    """One local repository with restic's defaults, which gains and loses each snapshot that the node does."""

    def __init__(self, program, folder):
        self.folder, self.snapshots, self.peak = folder, {}, 0
        folder.mkdir()
        self.command = ["env", "RESTIC_PASSWORD=lifetime", program, f"--repo={folder}/repository",
                        f"--cache-dir={folder}/cache"]
        self.run("init")

    def run(self, *arguments, directory=None):
        meter = ["/usr/bin/time", "--format=%M", f"--output={self.folder}/peak"]
        done = subprocess.run([*meter, *self.command, *arguments], cwd=directory, capture_output=True, text=True,
                              check=False)
        expect(done.returncode == 0, f"restic {arguments[0]} succeeds: {done.stderr}")
        self.peak = max(self.peak, 1024 * int((self.folder / "peak").read_text()))
        return done.stdout

    def follow(self, nas):
        current = {snapshot["id"]: snapshot["set"] for snapshot in nas.json("quloud snapshots") if snapshot["set"] in SETS}
        for snapshot, name in current.items():
            if snapshot not in self.snapshots:
                # Relative to the home, which is another folder of the test machine after each loss.
                output = self.run("backup", "--json", "--quiet", f"--tag={name}", "--group-by=tags",
                                  os.path.basename(SETS[name]), directory=nas.path("~"))
                self.snapshots[snapshot] = json.loads(output.splitlines()[-1])["snapshot_id"]
        if forgotten := [self.snapshots.pop(snapshot) for snapshot in self.snapshots.keys() - current.keys()]:
            self.run("forget", "--prune", *forgotten)

    def count(self, household):
        self.follow(household.nas)
        target = household.scratch / "restic"
        restore = shlex.join([*self.command, "restore", "latest", "--tag=documents", f"--target={target}"])
        read = bytes_read(shell(counting_reads(restore)))
        household.documents.expect_in(target / "Documents", household.documents.versions)
        shutil.rmtree(target)
        documents = json.loads(self.run("stats", "--json", "--mode=raw-data", "--tag=documents"))["total_size"]
        return {"snapshots": len(self.snapshots), "read": read, "peak": self.peak, "documents": documents,
                "store": disk_use(self.folder / "repository"), "state": disk_use(self.folder / "cache")}


class Figures:
    def __init__(self, folder, restic=None, file=None):
        """`restic` is the program to compare with. `file` receives the figures as JSON."""
        self.quloud, self.file, self.rows = Quloud(), file, []
        self.restic = Restic(restic, folder / "restic") if restic else None

    def note_backups(self, nas):
        """Before the files change again."""
        if self.restic:
            self.restic.follow(nas)

    def record(self, household, age):
        counts = {"quloud": self.quloud.count(household)}
        if self.restic:
            counts["restic"] = self.restic.count(household)
        live = {name: live_bytes(household.nas.path(SETS[name])) for name in household.sets}
        for key, title, unit in (
                ("snapshots", "snapshots", 1),
                ("read", "bytes read per byte restored, newest documents", live["documents"]),
                ("documents", "bytes that snapshots need per live byte, documents", live["documents"]),
                ("store", "bytes on the disk per live byte, all sets", sum(live.values())),
                ("state", "data directory or cache, MiB", MIB),
                ("peak", "peak memory so far, MiB", MIB)):
            values = {program: counted[key] / unit for program, counted in counts.items()}
            self.rows.append({"age": age, "title": title, **values})
            household.tell(f"{title}: " + ", ".join(f"{program} {value:.4g}" for program, value in values.items()))
        if self.file:
            Path(self.file).write_text(json.dumps(self.rows))
