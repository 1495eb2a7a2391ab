#!/usr/bin/python3
"""One round of `scripts/bench lines`: backups, a restore and idle time in households with shaped lines.

Usage: measure_lines.py PATH-OF-QULOUD EMPTY-FOLDER HOUSEHOLDS BYTES IDLE-SECONDS

Prints the figures as one JSON object, and every command on standard error.
"""

import json
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "Interop"))
import household
import peers
import readme
from fleet import Failed
from machine import Machine
from network import Internet
from peers import Films
from story import expect

QUORUM = 3
# Lets the work that follows a backup and an audit end before the idle time begins.
SETTLING_SECONDS = 60


def set_up(internet, households):
    """A host that holds nothing, and members that own and hold, each with its link port forwarded."""
    hub = peers.found(internet)
    has_links = hub.sudo("quloud config get links.enabled", None).status == 0
    members = [Machine(peers.household(internet), f"member-{number}") for number in range(1, households + 1)]
    for member in members:
        peers.join(hub, member, QUORUM)
        if has_links:
            peers.open_link_port(member)
    for member in members:
        readme.start(member)
    return hub, members


def seconds(*jobs):
    """Runs the jobs side by side, until the last one has ended."""
    began = time.monotonic()
    with ThreadPoolExecutor() as pool:
        for running in [pool.submit(job) for job in jobs]:
            running.result()
    return time.monotonic() - began


def transfers(hub, members, size):
    owner = members[0]
    films, before = Films.write(owner, size), hub.home.bytes_on_line()
    figures = {"backup": seconds(films.back_up), "host": (hub.home.bytes_on_line() - before) / size}
    figures["restore"] = seconds(lambda: owner.sudo(f"quloud restore {films.snapshot} --to /srv/restored"))
    expect(readme.has_files_of(owner, owner, folders=[films.folder]), "the restored files are the same")
    figures["two-owners"] = seconds(*(Films.write(member, size // 2).back_up for member in members[:2]))
    return figures


def idle_rate(hub, members, duration):
    """Bytes per second and member on the host's line, in both directions."""
    for owner in members[:2]:
        peers.audit(owner)
    time.sleep(SETTLING_SECONDS)
    began, before = time.monotonic(), hub.home.bytes_on_line()
    time.sleep(duration)
    rate = (hub.home.bytes_on_line() - before) / (time.monotonic() - began) / len(members)
    for member in members:
        member.expect_running()
        expect(not peers.status(member)["machine"].get("isBrokerAway"), f"{member.name} is still at the broker")
    return rate


def measure(program, folder, households, size, idle):
    os.umask(0o022)
    hub, members = set_up(Internet(Path(folder), program), int(households))
    figures = transfers(hub, members, int(size))
    if int(idle):
        figures["idle"] = idle_rate(hub, members, int(idle))
    print(json.dumps(figures))


def main(arguments):
    if arguments[:1] == ["--inside"]:
        try:
            return measure(*arguments[1:])
        except Failed as reason:
            return str(reason)
    if len(arguments) != 5:
        return __doc__
    if reason := household.reason_to_skip():
        return reason
    return os.execvp("unshare", [*household.ISOLATED, sys.executable, __file__, "--inside", *arguments])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
