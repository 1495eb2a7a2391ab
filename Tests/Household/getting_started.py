"""Runs every code block of docs/getting-started.md on one machine, and then adds a friend as docs/friends.md says."""

import re

import manual
import readme
from disks import Disk
from machine import Machine
from network import ROOT
from story import eventually, expect

TEXT = (ROOT / "docs/getting-started.md").read_text()
QUESTION = r"(?m)^word (\d+): "


def confirm_the_phrase(terminal):
    """Gets the first word wrong once."""
    words = readme.words_in(terminal.shows(r"(?s)(.*)Write the phrase down now")[1])
    number = int(terminal.shows(QUESTION)[1])
    terminal.type(next(word for word in words if word != words[number - 1])).shows(f"that is not word {number};")
    asked = []
    for _ in range(3):
        asked.append(int(terminal.shows(QUESTION)[1]))
        terminal.type(words[asked[-1] - 1])
    expect(asked[0] == number and len(set(asked)) == 3, f"word {number} is asked again, then two others: {asked}")
    terminal.ends().says("those words are correct")


class Reader:
    def __init__(self, internet):
        self.machines = {name: Machine(internet.home(), name) for name in ("hub", "garden")}
        self.machines["hub"].home.forward(4222, self.machines["hub"].address)
        for machine in self.machines.values():
            readme.fill_home(machine)
        Disk(internet, "usb").plug(self.machines["hub"])
        self.inviting = self.code = None

    def follow(self, block):
        """On the machine that the block's first line names."""
        place, *lines = block.splitlines()
        for line in lines:
            self.type(self.machines[place.removeprefix("# on ")], line)

    def type(self, machine, line):
        if "systemctl start" in line:
            machine.sudo(line)
            eventually("the node has started", lambda: "node.started" in machine.log.read_text())
        elif "quloud init" in line:
            confirm_the_phrase(machine.begin(line))
        elif "quloud invite" in line:
            self.inviting = machine.begin(line)
            self.code = self.inviting.shows(rf"({readme.CODE})\s")[1]
        elif "quloud join" in line:
            joining = machine.begin(re.sub(readme.CODE, self.code, line))
            joining.answer(QUESTION, "").ends().says("the recovery phrase was not checked")
            self.inviting.ends().says(r"quloud join hub\.example")
        elif "quloud status" in line:
            eventually("the status is green", lambda: machine.json("quloud snapshots") and machine.sudo(line, None).status == 0)
        else:
            machine.sudo(line)


def story(internet):
    reader = Reader(internet)
    hub, garden = reader.machines.values()
    for line in manual.lines_in_blocks(TEXT):
        reader.type(hub, line)

    def the_scheduled_set_is_backed_up_without_a_command():
        expect(readme.restores(hub), "it restores")

    def the_test_notification_arrives():
        hub.sudo(readme.alerts_channel())
        hub.sudo(readme.first(manual.commands("docs/monitoring.md", "Get notified"), "notify test"))
        expect("hub" in hub.path(readme.ALERTS).read_text(), "the message names the machine")

    def a_friend_joins_and_each_stores_the_backups_of_the_other():
        for block in manual.blocks(manual.section("docs/friends.md", "Add a friend")):
            reader.follow(block)
        expect(readme.restores(garden, "latest", [readme.DOCUMENTS]), "the friend's backup restores")
        eventually("the first machine could lose its disk",
                   lambda: hub.sudo("quloud status --if-lost usb", None).status == 0 and readme.is_green(hub))

    yield the_scheduled_set_is_backed_up_without_a_command
    yield the_test_notification_arrives
    yield a_friend_joins_and_each_stores_the_backups_of_the_other
