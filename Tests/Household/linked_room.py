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
    ada, mia = Machine(hub.home, "ada"), Machine(hub.home, "mia")
    for machine in ada, mia:
        peers.join(hub, machine, "1 --no-holder", hub.address)
        circle.give_engine(machine)
    circle.start([ada, mia])
    ada.write("~/room.toml", ROOM.format("tea"))
    insist(ada, "quloud room create room.toml --talliers mia")
    insist(mia, "quloud room tally tea")
    for voter in hub, mia:
        insist(voter, "quloud room join tea")
        voter.write("~/answers.toml", 'tea = "yes"')
    insist(ada, "quloud room open tea")
    insist(hub, "quloud room answer tea answers.toml")

    def an_answer_takes_the_link():
        mia.sudo("quloud room answer tea answers.toml", circle.AWAY).says("it has the ballot, but signs no receipt")

    def a_disk_lets_the_organiser_sign_the_receipt():
        Disk(internet, "usb").plug(ada)
        ada.sudo("quloud stores add usb /mnt/usb", (0, circle.AWAY))
        # An upload that began without the disk waits for the broker.
        circle.crash(ada)
        insist(mia, "quloud room answer tea answers.toml").says("has your answers, and signed a receipt")

    def it_counts():
        insist(ada, "quloud room close tea")
        result = report(mia, "quloud room result tea")
        expect(result["answers"] == 2, f"both ballots count: {result}")

    eventually("mia is linked to ada", lambda: mia.connections_to(ada.address))
    hub.stop()
    yield an_answer_takes_the_link
    yield a_disk_lets_the_organiser_sign_the_receipt
    readme.start(hub)
    yield it_counts
