"""A machine is lost, and its owner follows the instructions to the letter. The other household is checked as well."""

import html
import re
from functools import partial

import manual
import readme
from machine import Machine
from readme import CODE, first
from story import eventually, expect

LETTERS = "/home/ada/Letters"


def from_manual(machine):
    return [line for heading in ("From friends", "3. Restore your files")
            for line in manual.commands("docs/recovery.md", heading)]


def from_sheet(machine):
    showing = machine.begin("quloud key show --paper /srv/sheet.html")
    showing.type(showing.shows(r'Type "(\w+)"[^:]*: ')[1]).ends()
    sheet = machine.path("/srv/sheet.html").read_text()
    expect(re.findall(r"<li>([a-z]+)</li>", sheet) == readme.words_in(machine.printed), "the sheet has the words")
    lines = map(html.unescape, re.findall(r"<code>(.*?)</code>", sheet))
    return [line for line in lines if re.match(r"(sudo )?(quloud|systemctl) ", line)]


def from_screen(machine):
    """What init or join printed between the words and the next steps."""
    below = re.search(r"(?s)24\. [a-z]+(.*?)\nNext:", machine.printed)[1]
    return re.findall(r"^ +((?:sudo )?(?:quloud|systemctl) .*?)(?:  .*)?$", below, re.MULTILINE)


def follow(lines, new, words, host):
    """Types the instructions for this kind of machine. `host` is None when the host itself was lost."""
    def is_begin(line):
        return re.search(r"quloud (recover|invite|join)\b", line)

    inviting = None
    if host:
        inviting = host.begin(first(lines, "quloud invite"))
        line = re.sub(rf"{CODE}|CODE", inviting.shows(rf"({CODE})\s")[1], first(lines, "quloud join"))
    else:
        line = first(lines, "quloud recover")
    new.begin(line).answer("starting at word 1: ", " ".join(words)).ends()
    if inviting:
        inviting.ends()
    last = max(number for number, line in enumerate(lines) if is_begin(line))
    for line in lines[last + 1:]:
        new.sudo(line)
    expect(new.node, f"the instructions start the node: {lines}")
    return re.search(r"--to (\S+)", first(lines, "quloud restore"))[1].rstrip("/")


def story(internet, is_host, instructions):
    hub = readme.found(internet)
    garden = readme.join(hub, "garden")
    lost, other = (hub, garden) if is_host else (garden, hub)
    for machine in lost, other:
        readme.fill_home(machine)
        readme.back_up_daily(machine)
    lost.write(f"{LETTERS}/to-mia", "Dear Mia\n")
    lost.configure(f'[[backup]]\nname = "letters"\npaths = ["{LETTERS}"]')
    lost.sudo("systemctl reload quloud")
    eventually("the second set is backed up", lambda: lost.sudo("quloud backup letters", None).status == 0)
    lines = instructions(lost)

    lost.destroy()
    new = Machine(lost.home, lost.name)
    target = follow(lines, new, readme.words_in(lost.printed), None if is_host else hub)

    def every_set_is_restored():
        expect(readme.has_files_of(lost, new, target, (readme.DOCUMENTS, readme.PICTURES, LETTERS)),
               "the files are as they were")

    def the_other_household_is_not_green_while_its_backup_is_gone():
        # Its only copy was on the lost machine. The status comes first: the node may be healing meanwhile.
        expect(not readme.is_green(other) or readme.restores(other), "a green status means that the files come back")

    def a_new_backup_of_the_other_household_restores():
        eventually("its backup succeeds", lambda: other.sudo("quloud backup documents", None).status == 0)
        expect(readme.restores(other), "the files come back")
        eventually("its status is green", lambda: readme.is_green(other))

    def the_new_machine_goes_on_with_the_old_settings():
        if target:
            new.sudo(f"cp -a {target}/home/ada/. /home/ada")
        new.write(f"{readme.DOCUMENTS}/diary", "a new machine\n")
        new.sudo("quloud backup documents")
        expect(readme.restores(new), "the new backup comes back")
        eventually("its status is green", lambda: readme.is_green(new))

    yield the_other_household_is_not_green_while_its_backup_is_gone
    yield every_set_is_restored
    yield a_new_backup_of_the_other_household_restores
    yield the_new_machine_goes_on_with_the_old_settings


STORIES = {f"lost-{kind}-{source}": partial(story, is_host=kind == "host", instructions=instructions)
           for kind in ("host", "member")
           for source, instructions in (("manual", from_manual), ("sheet", from_sheet), ("screen", from_screen))}
