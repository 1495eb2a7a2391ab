"""A room whose organiser stores nothing for others, with the broker host off."""

import circle
import peers
import readme
from circle import insist, report
from disks import Disk
from extensions import ROOM
from machine import Machine
from story import eventually, expect


def story(internet):
    hub = circle.found(internet)
    circle.give_engine(hub)
    readme.start(hub)
    ada, mia, ben = (Machine(hub.home, name) for name in ("ada", "mia", "ben"))
    for machine in ada, mia, ben:
        peers.join(hub, machine, "1 --no-holder", hub.address)
        circle.give_engine(machine)
    disk = Disk(internet, "usb")
    disk.plug(ada)
    ada.sudo("quloud stores add usb /mnt/usb")
    circle.start([ada, mia, ben])
    ada.write("~/room.toml", ROOM.format("tea"))
    insist(ada, "quloud room create room.toml --talliers mia")
    insist(mia, "quloud room tally tea")
    for voter in mia, ben:
        insist(voter, "quloud room join tea")
        voter.write("~/answers.toml", 'tea = "yes"')
    insist(ada, "quloud room open tea")

    def an_answer_takes_the_link_and_gets_its_receipt():
        mia.sudo("quloud room answer tea answers.toml").says("has your answers, and signed a receipt")

    def without_a_store_the_receipt_has_to_wait():
        ada.sudo("quloud stores remove usb --force")
        ben.sudo("quloud room answer tea answers.toml", circle.AWAY).says("it has the ballot, but signs no receipt")

    def it_counts():
        insist(ben, "quloud room answer tea answers.toml")
        insist(ada, "quloud room close tea")
        result = report(mia, "quloud room result tea")
        expect(result["answers"] == 2, f"both ballots count: {result}")

    eventually("both are linked to ada", lambda: mia.connections_to(ada.address) and ben.connections_to(ada.address))
    hub.stop()
    yield an_answer_takes_the_link_and_gets_its_receipt
    yield without_a_store_the_receipt_has_to_wait
    readme.start(hub)
    yield it_counts
