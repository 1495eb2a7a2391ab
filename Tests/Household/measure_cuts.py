#!/usr/bin/python3
"""The rounds of `scripts/bench cuts`: a cluster of three loses power on one machine after the other.

Usage: measure_cuts.py PATH-OF-QULOUD PATH-OF-NATS-SERVER EMPTY-FOLDER ROUNDS

Prints one JSON object for each cut, and every command on standard error.
"""

import json
import os
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "Interop"))
import household
import three_hosts
from fleet import Failed
from network import Internet

WORK = {"backup": three_hosts.cut_backup, "restore": three_hosts.cut_restore, "audit": three_hosts.cut_audit}


def measure(program, server, folder, rounds):
    os.umask(0o022)
    internet = Internet(Path(folder), program)
    three_hosts.bundle(internet, server)
    machines = three_hosts.set_up(internet)
    films = [three_hosts.keep_twice(machine) for machine in machines]
    three_hosts.form(*machines)
    for number in range(int(rounds)):
        # Each round cuts every machine once, and three rounds give each machine every kind of work.
        for turn, (work, cut) in enumerate(WORK.items(), number):
            victim, owned = machines[turn % 3], films[(turn + 1 + number % 2) % 3]
            print(json.dumps({"work": work, "victim": victim.name, "pause": cut(owned, victim)}), flush=True)
    for owned in films:
        owned.restore()
        owned.machine.sudo("quloud audit --all")


def main(arguments):
    if arguments[:1] == ["--inside"]:
        try:
            return measure(*arguments[1:])
        except Failed as reason:
            return str(reason)
    if len(arguments) != 4:
        return __doc__
    return household.reason_to_skip() or \
        os.execvp("unshare", [*household.ISOLATED, sys.executable, __file__, "--inside", *arguments])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
