#!/usr/bin/python3 -B
"""Stands in for systemd on a machine with disks: runs mount units, and the path units that they want.

Usage: systemctl enable|disable|start|stop|reset-failed UNIT, systemctl daemon-reload, systemctl plugged DEVICE

As in unit.py, everything is read from the unit files, and an unknown directive is an error. It has no jobs and no
ordering, and reads a file each time. The package's rehearsal runs the same units under systemd and udev.
"""

import os
import pwd
import shlex
import subprocess
import sys
import tempfile
import time
from pathlib import Path

OWN, PACKAGED = Path("/etc/systemd/system"), Path("/usr/lib/systemd/system")
APPLIED = {"What", "Where", "Type", "Options", "BindsTo", "Wants", "WantedBy", "PathExists", "StopWhenUnneeded",
           "User", "Group", "ExecStart", "ExecStopPost"}
IGNORED = {"Description", "Documentation", "After", "Before", "X-Store", "StartLimitIntervalSec", "CollectMode",
           # No unit here has a failed state to reset.
           "ExecStartPost"}


def read(name):
    prefix, at, rest = name.partition("@")
    instance, _, kind = rest.rpartition(".")
    text = (PACKAGED / f"{prefix}@.{kind}").read_text().replace("%i", instance) if at else (OWN / name).read_text()
    unit = dict(line.split("=", 1) for line in text.splitlines() if "=" in line and not line.startswith("#"))
    if unknown := unit.keys() - APPLIED - IGNORED:
        sys.exit(f"{name} has {unknown}, which Tests/Household/systemctl.py does not apply")
    return unit


def unit_of(path, kind):
    return subprocess.run(["systemd-escape", "--path", f"--suffix={kind}", path], capture_output=True, text=True, check=True).stdout.strip()


def run(*command):
    # A FUSE driver would keep a pipe open.
    with tempfile.TemporaryFile("w+") as output:
        if subprocess.run(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, check=False).returncode:
            output.seek(0)
            sys.exit(output.read())


def is_mounted(folder):
    return f" {folder} " in Path("/proc/self/mounts").read_text()


def enable(name):
    run("systemd-analyze", "verify", "--man=no", "--recursive-errors=no", OWN / name)
    link = OWN / f"{read(name)['WantedBy']}.wants" / name
    link.parent.mkdir(exist_ok=True)
    link.unlink(missing_ok=True)
    link.symlink_to(OWN / name)


def disable(name):
    for link in OWN.glob("*.wants/*"):
        if link.name == name:
            link.unlink()


def start(name):
    unit = read(name)
    if is_mounted(unit["Where"]):
        return
    if unit["BindsTo"] != unit_of(unit["What"], "device"):
        sys.exit(f"{name} is not bound to its device")
    os.makedirs(unit["Where"], exist_ok=True)
    run("setsid", "--wait", "mount", "-t", unit["Type"], "-o", unit["Options"], unit["What"], unit["Where"])
    subprocess.Popen([sys.argv[0], "watch", unit["Wants"], unit["Where"]], start_new_session=True, cwd="/",
                     stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def stop(name):
    folder = read(name)["Where"]
    if is_mounted(folder):
        run("umount", folder)


def watch(name, folder):
    """A path unit, for as long as the mount needs it."""
    path, service = read(name)["PathExists"], read(name.removesuffix(".path") + ".service")
    account = {"user": pwd.getpwnam(service["User"]).pw_uid, "group": service["Group"], "extra_groups": []}
    while is_mounted(folder):
        if os.path.exists(path):
            for line in service["ExecStart"], service["ExecStopPost"]:
                subprocess.run(shlex.split(line.removeprefix("+")), check=False, **({} if line.startswith("+") else account))
        time.sleep(0.1)


def plugged(device):
    for link in (OWN / f"{unit_of(device, 'device')}.wants").glob("*"):
        start(link.name)


if __name__ == "__main__":
    verb, *words = (word for word in sys.argv[1:] if word not in ("--quiet", "--no-reload"))
    if verb in ("start", "stop") and words[0].startswith("/"):
        words = [unit_of(words[0], "mount")]
    if verb not in ("daemon-reload", "reset-failed"):
        {action.__name__: action for action in (enable, disable, start, stop, watch, plugged)}[verb](*words)
