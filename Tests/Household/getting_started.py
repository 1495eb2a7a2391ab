"""Runs every code block of docs/getting-started.md, in order, on the machine that its first line names."""

import re

import readme
from machine import Machine
from network import ROOT
from story import eventually, expect

TEXT = (ROOT / "docs/getting-started.md").read_text()


class Reader:
    def __init__(self, internet):
        self.machines = {name: Machine(internet.home(), name) for name in ("hub", "garden")}
        self.machines["hub"].home.forward(4222, self.machines["hub"].address)
        readme.fill_home(self.machines["garden"])
        self.inviting = self.code = None

    def follow(self, language, block):
        place, *lines = block.splitlines()
        machine = self.machines[place.removeprefix("# on ")]
        if language == "toml":
            machine.configure(block)
        else:
            for line in lines:
                self.type(machine, line)

    def type(self, machine, line):
        if "systemctl start" in line:
            machine.sudo(line)
            eventually("the node has started", lambda: "node.started" in machine.log.read_text())
        elif "quloud invite" in line:
            self.inviting = machine.begin(line)
            self.code = self.inviting.shows(rf"({readme.CODE})\s")[1]
        elif "quloud join" in line:
            machine.sudo(re.sub(readme.CODE, self.code, line))
            self.inviting.ends()
        elif "quloud status" in line:
            eventually("the status is green", lambda: machine.sudo(line, None).status == 0)
        else:
            machine.sudo(line)


def story(internet):
    reader = Reader(internet)
    blocks = re.findall(r"^```(\w*)\n(.*?)^```", TEXT, re.MULTILINE | re.DOTALL)
    expect(len(blocks) > 5, "the guide has code blocks")
    for language, block in blocks:
        reader.follow(language, block)

    def the_scheduled_set_is_backed_up_without_a_command():
        eventually("it restores", lambda: readme.restores(reader.machines["garden"]))

    yield the_scheduled_set_is_backed_up_without_a_command
