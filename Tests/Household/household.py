#!/usr/bin/python3
"""The household suite: the shipped program as README sets it up, in households behind routers, as the packaged service.

Usage: QULOUD=PATH-OF-QULOUD household.py [-v | --list] [--all | STORY...]

Stories run side by side. Each has network, mount and process namespaces of its own, which have no way out and end with
it. -v shows every command with its output. --all adds the variants and long stories, whose programs scripts/households
provides. Exit status: 0 passed, 1 failed, 77 skipped.
"""

import importlib.util
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from pathlib import Path

sys.dont_write_bytecode = True
sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("Interop", "Browser", "../scripts/lib")]
import all_sources
import break_in
import chosen
import clusters
import damaged_disk
import database_releases
import delegate
import disasters
import discovery
import disk_in_browser
import disk_life
import earned_green
import export_restore
import extensions
import full_stores
import getting_started
import hardening
import identities
import job_faults
import jobs
import lifetime
import linked_room
import links
import manual_daily
import manual_friends
import manual_upkeep
import member_disk
import missing_data
import mounts
import old_phrase
import outages
import outsiders
import own_buckets
import own_remotes
import own_stores
import places
import plugged_disks
import poor_paths
import programs
import questions
import quotas
import rehearsals
import rejoining
import restore_helper
import rooms
import routers
import saved_files
import service
import slow_recovery
import sources
import store_states
import strangers
import tables
import tour
import undo
import versions
import web_restore
import web_ui
from fleet import Failed
from network import Internet
from story import PATIENCE, Skipped, is_wanted, transcript

# A story sets up its machines, and then yields its tests. A test that fails does not keep the next from running.
# The longest come first, so that the others run while those wait.
STORIES = {
    "lifetime": lifetime.short_form, "first-weeks": lifetime.first_weeks,
    "rooms": rooms.story, "tour": tour.story, **clusters.STORIES, "tables": tables.story, **strangers.STORIES,
    "store-states": store_states.story, "member-disk": member_disk.story, "chosen": chosen.story,
    **all_sources.STORIES, **old_phrase.STORIES,
    **own_stores.STORIES, **own_buckets.STORIES, **own_remotes.STORIES, **routers.STORIES, **poor_paths.STORIES,
    **full_stores.STORIES, **extensions.STORIES, **identities.STORIES, **quotas.STORIES, **disk_life.STORIES,
    **outsiders.STORIES, "linked-room": linked_room.story,
    "job-faults": job_faults.story, "host-off": outages.host_off, "delegate": delegate.story, "cuts": outages.cuts,
    "web-ui": web_ui.story, "nat": links.nat, "questions": questions.story, "jobs": jobs.story,
    "service": service.story, "lan": links.lan, "programs": programs.story, **disasters.STORIES,
    "links-off": versions.links_off, "getting-started": getting_started.story, "ipv6": links.ipv6,
    "missing-data": missing_data.story, "mount": mounts.story, "poor-line": outages.poor_line, "port-mapping": discovery.port_mapping,
    "lan-discovery": discovery.lan_discovery, "previous-host": versions.previous_host,
    "previous-member": versions.previous_member, "previous-trustee": jobs.previous_trustee,
    "jobs-host-off": jobs.host_off, "broker-crash": outages.broker_crash,
    "web-restore": web_restore.story, "sources": sources.story, "restore-helper": restore_helper.story,
    "previous-links": versions.previous_links, "places": places.story, "undo": undo.story, "export-restore": export_restore.story,
    "manual-daily": manual_daily.story, "manual-upkeep": manual_upkeep.story, "manual-friends": manual_friends.story,
    "previous-holder": delegate.previous_holder, "delegate-pieces": delegate.pieces,
    **database_releases.STORIES,
    "disk-damaged": damaged_disk.story, "earned-green": earned_green.story, "saved-files": saved_files.story, "slow-recovery": slow_recovery.story, **rejoining.STORIES,
    "plugged-disks": plugged_disks.story, "disk-in-browser": disk_in_browser.story,
    "rehearsals": rehearsals.story, "hardening": hardening.story, "break-in": break_in.story,
}
# Not part of --all: scripts/lifetime and scripts/bench run them.
ON_REQUEST = {"lifetime-long": lifetime.long_form, "lifetime-restic": lifetime.beside_restic}
# One story for each feature. The longest come first.
SHORT_FORM = [
    "first-weeks", "rooms", "store-states", "disk-in-browser", "cluster-current", "tables", "web-ui", "web-restore",
    "questions", "host-off", "open-network", "outsiders", "delegate", "takeover", "sources", "own-disks", "disk-life",
    "jobs", "hardening", "one-port", "rejoin-wizard", "break-in", "service", "lan", "programs", "chosen", "full-stores",
    "plugged-disks", "manual-daily", "rehearsals", "restore-helper", "own-remote", "locked-bucket", "places",
    "broker-crash", "all-sources", "undo", "getting-started", "mount",
]
ISOLATED = ["unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"]
CANNOT_RUN = 77
# For the stories whose single steps take long.
PATIENCES = {"lifetime": 600, "first-weeks": 600, **dict.fromkeys(ON_REQUEST, 1800)}
AT_ONCE = int(os.environ.get("QULOUD_TEST_JOBS", "4"))
PROGRAMS = "ip", "ss", "tc", "nft", "unshare", "nsenter", "setpriv", "systemd-analyze", "nats-server", "fusermount3"


def reason_to_skip():
    if os.geteuid() != 0:
        return "only root can make namespaces and users"
    for program in PROGRAMS:
        if not shutil.which(program):
            return f"{program} is not installed"
    if not importlib.util.find_spec("seccomp"):
        return f"{sys.executable} has no module seccomp: use Debian's python3 with python3-seccomp"
    if not os.path.exists("/dev/fuse"):
        return "there is no /dev/fuse"
    probe = ("ip link add name a type veth peer name b; ip link add name c type bridge; nft add table inet t;"
             "nft add chain inet t c '{ type nat hook postrouting priority 0; masquerade; }';"
             "tc qdisc add dev a root tbf rate 1mbit burst 32kb latency 100ms;"
             "mount -t overlay -o lowerdir=/etc:/usr probe /mnt")
    done = subprocess.run([*ISOLATED, "sh", "-ec", probe], capture_output=True, text=True, check=False)
    return f"machines cannot be made here: {done.stderr.strip()}" if done.returncode != 0 else None


def play(name, folder):
    """Inside the story's namespaces. Prints a line for each test."""
    def attempt(title, work):
        try:
            work()
        except Skipped as reason:
            print(f"skipped: {name}: {reason}", flush=True)
        except Exception as reason:  # noqa: BLE001 - any error fails one test, with its traceback
            detail = str(reason) if isinstance(reason, Failed) else traceback.format_exc()
            transcript(f"FAILED: {title}")
            print(f"FAILED: {name}: {title}\n{detail}".rstrip().replace("\n", "\n    "), flush=True)
        else:
            print(f"ok: {name}: {title}", flush=True)

    def whole():
        for test in filter(is_wanted, (STORIES | ON_REQUEST)[name](internet)):
            attempt(test.__name__.replace("_", " "), test)
        for machine in internet.machines:
            if machine.node:
                machine.expect_running()
            machine.expect_clean_log()

    os.umask(0o022)
    internet = Internet(Path(folder), os.environ["QULOUD"])
    attempt("the story reaches its end with all services running", whole)
    for disk in internet.disks:
        disk.release()


def show_results(folder, shown):
    """Prints what follows the first `shown` bytes, and returns how many are printed then."""
    results = (folder / "results").read_bytes()
    print(results[shown:].decode(errors="replace"), end="", flush=True)
    return len(results)


def report(folder, is_verbose):
    """Prints the logs of a failed story, and returns how many tests passed, failed and were skipped."""
    results = (folder / "results").read_text().splitlines()
    passed, failed, skipped = (sum(line.startswith(word) for line in results)
                               for word in ("ok: ", "FAILED: ", "skipped: "))
    if failed or is_verbose:
        for log in folder / "transcript", *sorted(folder.glob("*/journal")):
            lines = log.read_text(errors="replace").splitlines()
            print(f"--- {log.relative_to(folder.parent)}", *(lines if is_verbose else lines[-40:]), sep="\n")
    return passed, failed, skipped


def begin(folder):
    """Returns the story's process and its deadline."""
    folder.mkdir()
    patience = max(PATIENCE, PATIENCES.get(folder.name, 0))
    with open(folder / "results", "a") as results, open(folder / "transcript", "a") as log:
        process = subprocess.Popen([*ISOLATED, sys.executable, __file__, "--play", folder.name, folder],
                                   stdin=subprocess.DEVNULL, stdout=results, stderr=log,
                                   env=os.environ | {"QULOUD_TEST_PATIENCE": str(patience)})
    return process, time.monotonic() + 16 * patience


def run(names, scratch, is_verbose):
    began, waiting, running, counts = time.monotonic(), [scratch / name for name in names], {}, []
    # A story that runs alone shows its results as they come.
    shown = 0
    try:
        while waiting or running:
            while waiting and len(running) < AT_ONCE:
                folder = waiting.pop(0)
                running[folder] = begin(folder)
            time.sleep(0.2)
            for folder, (process, deadline) in list(running.items()):
                if time.monotonic() > deadline:
                    process.kill()
                if len(names) == 1:
                    shown = show_results(folder, shown)
                if process.poll() is None:
                    continue
                if process.returncode != 0:
                    with open(folder / "results", "a") as results:
                        print(f"FAILED: {folder.name}: the story broke off with status {process.returncode}",
                              file=results)
                show_results(folder, shown)
                counts.append(report(folder, is_verbose))
                del running[folder]
    finally:
        for process, _ in running.values():
            process.kill()
            process.wait()
    passed, failed, skipped = map(sum, zip(*counts))
    print(f"{len(names)} stories in {time.monotonic() - began:.0f} s")
    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    return 1 if failed else 0 if passed else CANNOT_RUN


def stop(*_):
    # A second signal would interrupt the clean-up.
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    sys.exit(1)


def main(arguments):
    if arguments[:1] == ["--play"]:
        return play(*arguments[1:])
    names = [word for word in arguments if word not in ("-v", "--list")] or list(SHORT_FORM)
    if names == ["--all"]:
        names = list(STORIES)
    if "--list" in arguments:
        return print(*names, sep="\n")
    if "QULOUD" not in os.environ or not set(names) <= set(STORIES | ON_REQUEST):
        return f"{__doc__}\nStories: {', '.join(STORIES)}"
    if reason := reason_to_skip():
        print(f"skipped: {reason}")
        return CANNOT_RUN
    signal.signal(signal.SIGTERM, stop)
    with tempfile.TemporaryDirectory(prefix="quloud-household-", ignore_cleanup_errors=True) as scratch:
        return run(names, Path(scratch), "-v" in arguments)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
