"""A recovery meets holders whose disks have to spin up, and a broker that restarts. Neither costs it a replica."""

import json
import shlex
import time
from contextlib import contextmanager
from pathlib import Path

import peers
import readme
from machine import Machine
from network import BROKER_PORT, shell
from story import eventually, expect

ASLEEP = "/run/quloud/asleep"
RESTART_SECONDS = 2


def add_holder(hub, name):
    """Its disk can be put to sleep. See spindle.c."""
    machine = Machine(hub.home.internet.home(), name)
    peers.join(hub, machine, 1)
    shell(f"cc -shared -fPIC -o {machine.path('/srv/spindle.so')} {Path(__file__).with_name('spindle.c')}")
    machine.variables = {"LD_PRELOAD": "/srv/spindle.so"}
    readme.start(machine)
    return machine


def story(internet):
    hub = Machine(internet.home(), "hub")
    hub.home.forward(BROKER_PORT, hub.address)
    hub.words = hub.json(f"quloud init --listen 0.0.0.0:{BROKER_PORT} --no-holder --quorum 2")[0]["words"]
    readme.start(hub)
    holders = [add_holder(hub, name) for name in ("attic", "shed")]
    garden = Machine(internet.home(), "garden")
    peers.join(hub, garden, 2)
    garden.sudo("quloud config set holder.enabled false")
    readme.start(garden)
    for owner in hub, garden:
        for _ in range(3):
            peers.back_up(owner, 400_000)
    garden.destroy()
    new = Machine(internet.home(), "garden")
    new.write("~/words", " ".join(garden.words))

    @contextmanager
    def sleeping_disks():
        for holder in holders:
            holder.path(ASLEEP).touch()
        yield
        eventually("the disks have spun up", lambda: not any(holder.path(ASLEEP).exists() for holder in holders))

    def join():
        code = shlex.quote(hub.json("quloud invite garden --replace --ticket")[0]["code"])
        return f"quloud join hub.example {code} --recover --no-holder"

    def begin(line, machine=new):
        return machine.begin(f"{line} --json --words-file - <words")

    def expect_everything(recovery):
        lines = [line for line in recovery.ends().text.splitlines() if "missingChunks" in line]
        report = json.loads(lines[-1])
        expect(report["snapshots"] == 3 and report["replicas"] == 2 * report["chunks"] > 0,
               f"both replicas of every chunk are found: {report}")

    def restart_broker():
        hub.stop()
        time.sleep(RESTART_SECONDS)
        hub.start()

    def join_recover_waits_for_the_disks():
        line = join()
        with sleeping_disks():
            expect_everything(begin(line))

    def recover_waits_for_the_disks():
        with sleeping_disks():
            expect_everything(begin("quloud recover"))

    def recover_outlasts_a_restart_of_the_broker_at_any_moment():
        for seconds in 0, 0.3, 1, 2, 4:
            recovery = begin("quloud recover")
            time.sleep(seconds)
            restart_broker()
            expect_everything(recovery)

    def recover_finds_the_holders_that_have_yet_to_reconnect():
        restart_broker()
        expect_everything(begin("quloud recover"))

    def join_recover_outlasts_both_together():
        line = join()
        with sleeping_disks():
            recovery = begin(line)
            time.sleep(4)
            restart_broker()
            expect_everything(recovery)

    def join_recover_waits_for_a_broker_that_is_restarting():
        line = join()
        hub.stop()
        recovery = begin(line)
        time.sleep(RESTART_SECONDS)
        hub.start()
        expect_everything(recovery)

    def a_recovered_host_waits_for_the_disks():
        hub.destroy()
        heir = Machine(hub.home, "hub")
        heir.write("~/words", " ".join(hub.words))
        with sleeping_disks():
            expect_everything(begin(f"quloud recover --listen 0.0.0.0:{BROKER_PORT}", heir))

    yield join_recover_waits_for_the_disks
    yield recover_waits_for_the_disks
    yield recover_outlasts_a_restart_of_the_broker_at_any_moment
    yield recover_finds_the_holders_that_have_yet_to_reconnect
    yield join_recover_outlasts_both_together
    yield join_recover_waits_for_a_broker_that_is_restarting
    yield a_recovered_host_waits_for_the_disks
