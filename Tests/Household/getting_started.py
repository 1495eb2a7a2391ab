"""Runs every code block of docs/getting-started.md, in order, on the machine that its first line names."""

import re

import readme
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
        readme.fill_home(self.machines["garden"])
        self.inviting = self.code = None

    def follow(self, block):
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
            eventually("the status is green", lambda: machine.sudo(line, None).status == 0)
        else:
            machine.sudo(line)


def story(internet):
    reader = Reader(internet)
    blocks = re.findall(r"^```\w*\n(.*?)^```", TEXT, re.MULTILINE | re.DOTALL)
    expect(len(blocks) > 5, "the guide has code blocks")
    for block in blocks:
        reader.follow(block)

    def the_scheduled_set_is_backed_up_without_a_command():
        eventually("it restores", lambda: readme.restores(reader.machines["garden"]))

    def the_test_notification_has_arrived():
        expect("garden" in reader.machines["garden"].path(readme.ALERTS).read_text(), "the message names the machine")

    yield the_scheduled_set_is_backed_up_without_a_command
    yield the_test_notification_has_arrived
