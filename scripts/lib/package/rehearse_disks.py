"""Plugs disks into a machine with the package, systemd and udev, and ejects them. The disks are images on loop devices.

Usage: rehearse_disks.py PACKAGE
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "Tests/Interop"))
sys.path.insert(0, str(Path(__file__).parent))
from fleet import Failed as NotSo  # type: ignore[import-not-found]
from fleet import check
from machine import Failed, Machine, debian, private_network, run, why_not

PACKAGES = ["udev", "fuse3", "exfat-fuse", "exfatprogs", "ntfs-3g"]
MAKE = {"ext4": ["mkfs.ext4", "-q"], "exfat": ["mkfs.exfat"], "ntfs": ["mkfs.ntfs", "-FQ"]}


class Disk:
    """The machine's udev gets the kernel's events for it. Its /dev is no devtmpfs, so the node is made here."""

    def __init__(self, machine: Machine, kind: str) -> None:
        self.machine, self.image = machine, machine.root / f"root/{kind}.img"
        self.device: str | None = None
        machine.does(f"truncate -s 300M {kind}.img && {' '.join(MAKE[kind])} {kind}.img")
        self.point = "/mnt/quloud-" + run("blkid", "-p", "-o", "value", "-s", "UUID", self.image).strip()

    def plug(self) -> None:
        self.device = run("losetup", "--find").strip()
        number = os.stat(self.device).st_rdev
        self.machine.does(f"mknod {self.device} b {os.major(number)} {os.minor(number)}")
        run("losetup", self.device, self.image)
        self.machine.does_at_last(f"udevadm info {self.device} | grep ID_FS_UUID")

    def unplug(self) -> None:
        run("losetup", "--detach", self.device)
        self.machine.does_at_last(f"! udevadm info {self.device} | grep ID_FS_UUID")
        self.machine.does(f"rm {self.device}")
        self.device = None

    @property
    def is_mounted(self) -> bool:
        return f" {self.point} " in self.machine.does("cat /proc/mounts")


def start_udev(machine: Machine) -> None:
    """It sees the devices of the computer that runs the rehearsal, so it gets only the rules for the disks."""
    machine.does("""
        set -e
        for rules in /lib/udev/rules.d/*.rules; do
            case $rules in */60-persistent-storage.rules | */99-systemd.rules) ;; *) ln -sf /dev/null "/etc/udev/rules.d/${rules##*/}" ;; esac
        done
        systemctl mask systemd-udev-trigger.service
        systemctl restart systemd-udevd
        # systemd does not listen to a udev that was not there at its start.
        systemctl daemon-reexec
    """)


def is_plugged_and_ejected(machine: Machine, disk: Disk, name: str) -> None:
    is_open = f"quloud stores --json | grep '\"name\": *\"{name}\"' | grep '\"state\": *\"attached\"'"
    disk.plug()
    machine.does(f"quloud stores add {name} {disk.device}")
    machine.does("quloud backup /etc/apt")
    check("nosuid,nodev" in machine.does(f"findmnt --output OPTIONS {disk.point}"), f"{name} is mounted, and takes a backup")
    program = f"{disk.point}/true"
    check("denied" in machine.does(f"cp /bin/true {program}; chmod +x {program}; {program}", status=None), "nothing on it can be run")
    machine.does(f"systemd-analyze verify --man=no $(systemctl show --property FragmentPath --value {disk.point})")
    busy = machine.does(f"cd {disk.point} && quloud stores eject {name}", status=1)
    check("do not unplug" in busy and disk.is_mounted, "while it is in use, it is not ejected")
    check("you can unplug it" in machine.does(f"quloud stores eject {name}") and not disk.is_mounted, "the service ejects it")
    check("quloud" not in machine.does("systemctl --failed"), "the first attempt has left no failed unit")
    machine.does(f"systemctl daemon-reload && udevadm trigger --settle {disk.device} && ls {disk.point} && quloud stores")
    check(not disk.is_mounted, "neither a look, a reload nor an event mounts it again")
    disk.unplug()
    disk.plug()
    machine.does_at_last(is_open)
    check("you can unplug it" in machine.does(f"quloud stores eject {name}"), "plugged in again, it is mounted, and can be ejected")
    machine.does(f"quloud stores add {name} {disk.device} && {is_open}")


def play(machine: Machine, disks: list[Disk]) -> None:
    start_udev(machine)
    machine.does("quloud init && systemctl start quloud")
    for kind in MAKE:
        disks.append(Disk(machine, kind))
        is_plugged_and_ejected(machine, disks[-1], kind)
    first, *others = disks
    machine.does(f"udevadm trigger --action=remove --settle {first.device}")
    machine.does_at_last(f"! findmnt {first.point}")
    check(all(disk.is_mounted for disk in others), "a disk that is pulled out is unmounted, and no other")
    for kind in MAKE:
        machine.does(f"quloud stores remove {kind} --force")
    for disk in disks:
        disk.unplug()
        disk.plug()
    left = machine.does("udevadm settle; find /etc/systemd/system /mnt -name '*quloud?*' ! -name 'quloud*.*'")
    check(not left and not any(disk.is_mounted for disk in disks), "a removed store's disk is no longer mounted")
    check("quloud" not in machine.does("systemctl --failed"), "no unit has failed")


def main(package: Path) -> None:
    if reason := why_not() or (not Path("/dev/loop-control").exists() and "there are no loop devices"):
        print(f"not played: {reason}")
        sys.exit(77)
    template = debian(ROOT / ".build/package", PACKAGES, [package])
    folder, network = Path(tempfile.mkdtemp(prefix="quloud-disks-", dir="/var/tmp")), private_network()
    machine = Machine(folder, "nas", template, network.pid)
    disks: list[Disk] = []
    try:
        machine.does(f"apt-get install --yes --no-install-recommends {' '.join(PACKAGES)} /root/{package.name}")
        play(machine, disks)
    except (Failed, NotSo, OSError, subprocess.TimeoutExpired) as failure:
        print(f"failed: {failure}", machine.does("journalctl --no-pager --lines 30", status=None), sep="\n---\n")
        sys.exit(1)
    finally:
        # A FUSE driver that is killed with its machine may leave the mount hanging.
        machine.does("systemctl stop quloud; umount /mnt/quloud-*", status=None)
        for disk in disks:
            if disk.device:
                run("losetup", "--detach", disk.device, status=None)
        machine.ends()
        network.kill()
        network.wait()
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]))
