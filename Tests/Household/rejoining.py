"""A recovery that starts from a disk ends with the newest backup, and with the lost machine's role in its network."""

import os
from contextlib import contextmanager
from pathlib import Path

import readme
from disks import Disk
from machine import Machine
from network import BROKER_PORT
from own_stores import catches_up, change, new_machine, recover
from story import eventually, expect
from user import User
from web_ui import one_after_another

ADD_SET = f"quloud sets add documents {readme.DOCUMENTS} {readme.PICTURES} --schedule daily"


def snapshots(machine):
    return {snapshot["id"] for snapshot in machine.json("quloud snapshots", None) if "id" in snapshot}


def back_up(machine):
    change(machine)
    eventually(f"{machine.name} backs up", lambda: machine.sudo("quloud backup documents", None).status == 0)


def with_disk(internet, name, home=None):
    machine, disk = new_machine(internet, name, home), Disk(internet, f"{name}-usb")
    readme.fill_home(machine)
    disk.plug(machine)
    return machine, disk


def fill_disk(machine, backups):
    machine.sudo("quloud stores add usb /mnt/usb")
    machine.sudo(ADD_SET)
    eventually("the set is backed up", lambda: snapshots(machine) and readme.is_green(machine))
    for _ in range(backups - 1):
        back_up(machine)


def host_with_disk(internet, home=None, backups=1):
    nas, disk = with_disk(internet, "nas", home)
    nas.home.forward(BROKER_PORT, nas.address)
    nas.words = nas.json(f"quloud init --listen 0.0.0.0:{BROKER_PORT} --quorum 1")[0]["words"]
    readme.start(nas)
    friend = readme.join(nas, "garden")
    fill_disk(nas, backups)
    return nas, disk, friend


def take_away(machine, disk):
    catches_up(machine, "usb")
    machine.sudo("quloud stores eject usb")
    disk.unplug()


def lose_after_one_more_backup(machine):
    """Returns the snapshots. The machine's disk is away, so only its friend has the last one."""
    back_up(machine)
    before = snapshots(machine)
    machine.destroy()
    return before


def replace(lost, disk):
    new = new_machine(lost.home.internet, lost.name, lost.home)
    disk.plug(new)
    return new


def expect_friend(host, name="garden"):
    def is_back():
        return any(one["name"] == name for one in host.json("quloud friends")[0]["friends"])
    eventually(f"{name} is back without an invitation", is_back)
    eventually(f"{name} is in status", lambda: name in host.sudo("quloud status", None).text)
    expect(not any("quloud invite" in line for line in host.history), "nobody was invited")


def expect_life_goes_on(lost, new, before):
    eventually("all snapshots are back", lambda: snapshots(new) == before)
    new.sudo("quloud restore --all --to /")
    expect(readme.has_files_of(lost, new, ""), "the files are as in the last backup")
    new.sudo("quloud stores add usb /mnt/usb")
    back_up(new)
    expect(snapshots(new) > before, "the history goes on")
    eventually("it could lose its disk", lambda: new.sudo("quloud status --if-lost usb", None).status == 0)


# In the wizard

@contextmanager
def browser_at(home):
    laptop = Machine(home, "laptop")
    # Chromium drops all requests when an address appears, as a link-local one would.
    laptop.namespaces.shell("[ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6")
    with User("--ignore-certificate-errors", inside=("nsenter", f"--target={laptop.namespaces.process.pid}", "--net")) as user:
        user.laptop = laptop
        yield user


def picture(user, name):
    if folder := os.environ.get("QULOUD_TEST_PICTURES"):
        user.photograph(Path(folder), name)


def recover_in_wizard(user, new, words):
    new.start(is_set_up=False)
    user.laptop.namespaces.shell("ip neighbour flush all")
    user.open(new.sudo("quloud page").says(r"https://\S+#code=\w+")[0])
    user.set_password()
    for control in "Continue", "Recover a lost machine", "It backed up to a disk", "/mnt/usb":
        user.press(control)
    user.type("Recovery phrase", " ".join(words))
    user.press("Recover")


def leave_wizard(user):
    user.press("Continue to your files")
    user.sees("Restore everything")


def host_in_wizard(internet):
    home = internet.home()
    with browser_at(home) as user:
        nas, disk, garden = host_with_disk(internet, home, backups=5)
        take_away(nas, disk)
        before = lose_after_one_more_backup(nas)
        new = replace(nas, disk)

        def the_disk_leads_to_the_friend_and_the_last_backup():
            recover_in_wizard(user, new, nas.words)
            user.sees("Your backups are back.*hosts your network again.*recovered 6 snapshots")
            picture(user, "host-back")
            leave_wizard(user)
            expect_friend(new)
            expect_life_goes_on(nas, new, before)

        def the_friend_backs_up_to_the_new_machine():
            readme.fill_home(garden)
            eventually("garden backs up", lambda: garden.json(f"quloud backup {readme.PICTURES}", None)[-1].get("snapshot"))
            expect(readme.restores(garden, "latest", [readme.PICTURES]), "and restores")

        yield from one_after_another([the_disk_leads_to_the_friend_and_the_last_backup, the_friend_backs_up_to_the_new_machine])


def member_in_wizard(internet):
    hub, home = readme.found(internet), internet.home()
    with browser_at(home) as user:
        garden, disk = with_disk(internet, "garden", home)
        inviting, code = readme.invite(hub, "garden")
        words = garden.json(f"quloud join hub.example {code} --quorum 1")[-1]["words"]
        inviting.ends()
        readme.start(garden)
        others = {name: Disk(internet, name, megabytes=300) for name in ("vault", "burnt")}
        for name, other in others.items():
            other.plug(garden, f"/mnt/{name}")
            garden.sudo(f"quloud stores add {name} /mnt/{name}")
        fill_disk(garden, 1)
        for name, other in others.items():
            catches_up(garden, name)
            garden.sudo(f"quloud stores eject {name}")
            other.unplug()
        take_away(garden, disk)
        before = lose_after_one_more_backup(garden)
        new = replace(garden, disk)

        def every_source_that_was_not_heard_is_named():
            recover_in_wizard(user, new, words)
            user.sees(r"Newer backups may be elsewhere.*Ask the administrator of hub \(\S+:4222\) to choose Replace machine beside garden")
            for source in "The disk vault", "The disk burnt", "The member hub", "recovered 1 snapshot":
                user.sees(source)
            expect("Your backups are back" not in user.text() and not user.unnamed(), "it claims no more, and each control has a name")
            picture(user, "awaited")

        def a_wrong_disk_changes_nothing_and_the_right_one_is_read():
            others["vault"].plug(new, "/mnt/elsewhere")
            user.press("Choose the disk: vault")
            user.press("Another folder")
            user.type("Folder", "/srv")
            user.press("Read")
            user.sees("no store in /srv")
            picture(user, "supply")
            user.press("/mnt/elsewhere")
            user.press("Read")
            user.sees_no("The disk vault")

        def an_invitation_brings_the_newest_backup():
            code = hub.json("quloud invite garden --replace --ticket")[0]["code"]
            user.press("Enter the invitation")
            user.type("Invitation", f"hub.example {code}")
            user.press("Join")
            user.sees_no("The member hub|Return to the network")
            user.sees("Newer backups may be elsewhere.*recovered 2 snapshots.*backup sets: documents")

        def the_last_source_is_given_up():
            user.press("Give up: burnt")
            picture(user, "give-up")
            user.press("Give up")
            user.sees("The recovery has finished.*You have given up burnt")
            picture(user, "finished")
            leave_wizard(user)
            new.sudo("quloud stores remove burnt --force")
            new.sudo("quloud stores add vault /mnt/elsewhere")
            expect_life_goes_on(garden, new, before)

        yield from one_after_another([every_source_that_was_not_heard_is_named, a_wrong_disk_changes_nothing_and_the_right_one_is_read,
                                      an_invitation_brings_the_newest_backup, the_last_source_is_given_up])


# By command

def host_by_command(internet):
    nas, disk, garden = host_with_disk(internet)
    shed = readme.join(nas, "shed")
    shed.stop()
    nas.sudo("quloud friends remove shed --force")
    nas.stop()
    rotating = nas.begin("quloud key rotate --root")
    shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
    words = readme.words_in(shown)
    rotating.type(words[int(number) - 1]).ends()
    readme.start(nas)
    back_up(nas)

    def a_trial_beside_the_stopped_host_leaves_its_members_alone():
        nas.stop()
        trial = recover(nas, "/mnt/usb --config /srv/trial.toml --data-dir /srv/trial", words)
        readme.start(nas)
        trial.says("this one does not: this machine has another node")

    def a_friend_that_was_off_returns_later_with_the_last_backup():
        """The phrase has been replaced too, so it does not lead to the key by which the friend knows the broker."""
        take_away(nas, disk)
        before = lose_after_one_more_backup(nas)
        garden.stop()
        new = replace(nas, disk)
        recover(new, "/mnt/usb", words).says("(?s)hosts the lost one's network again.*member garden: .*without an invitation")
        readme.start(new)
        new.sudo("quloud status", 3).says("has not heard from member garden")
        new.sudo("quloud backup documents", None)
        expect(snapshots(new) < before, "nothing forks the history meanwhile")
        readme.start(garden)
        expect_friend(new)
        expect_life_goes_on(nas, new, before)
        expect("shed" not in new.sudo("quloud friends").text, "the removed member stays out")

    yield a_trial_beside_the_stopped_host_leaves_its_members_alone
    yield a_friend_that_was_off_returns_later_with_the_last_backup


def host_with_public_name(internet):
    nas, disk, _ = host_with_disk(internet)
    take_away(nas, disk)
    before = lose_after_one_more_backup(nas)

    def a_name_that_is_set_beforehand_does_not_move_the_port():
        new = replace(nas, disk)
        new.write("/etc/quloud/node.toml", '[broker]\npublic_host = "hub.example"\n')
        recover(new, "/mnt/usb", nas.words).says("hosts the lost one's network again")
        readme.start(new)
        expect_friend(new)
        expect_life_goes_on(nas, new, before)

    yield a_name_that_is_set_beforehand_does_not_move_the_port


def disk_older_than_network(internet):
    nas, disk = with_disk(internet, "nas")
    nas.home.forward(BROKER_PORT, nas.address)
    words = nas.json("quloud init --quorum 1")[0]["words"]
    readme.start(nas)
    fill_disk(nas, 1)
    take_away(nas, disk)
    start_a_network = f"quloud config set broker.listen 0.0.0.0:{BROKER_PORT}"
    nas.sudo(start_a_network)
    readme.join(nas, "garden")
    nas.destroy()

    def starting_a_network_lets_the_former_friend_in():
        new = replace(nas, disk)
        recover(new, "/mnt/usb", words)
        readme.start(new)
        new.sudo(start_a_network)
        expect_friend(new)

    yield starting_a_network_lets_the_former_friend_in


def member_by_command(internet):
    hub = readme.found(internet)
    garden, disk = with_disk(internet, "garden")
    inviting, code = readme.invite(hub, "garden")
    words = garden.json(f"quloud join hub.example {code} --quorum 1")[-1]["words"]
    inviting.ends()
    readme.start(garden)
    fill_disk(garden, 1)
    take_away(garden, disk)
    before = lose_after_one_more_backup(garden)

    def the_printed_commands_lead_back_into_the_network():
        new = replace(garden, disk)
        steps = r"administrator of hub .*`(quloud invite garden --replace)`.*`(quloud join \S+ CODE --recover)`"
        invite, join = recover(new, "/mnt/usb", words).says(steps).groups()
        readme.start(new)
        new.sudo("quloud status", 3).says(steps)
        new.stop()
        inviting = hub.begin(invite)
        code = inviting.shows(rf"({readme.CODE})\s")[1]
        new.sudo(f"{join.replace('CODE', code)} --words-file -", given=" ".join(words))
        inviting.ends()
        readme.start(new)
        expect_life_goes_on(garden, new, before)

    yield the_printed_commands_lead_back_into_the_network


STORIES = {"rejoin-wizard": host_in_wizard, "rejoin-wizard-member": member_in_wizard, "rejoin-host": host_by_command,
           "rejoin-member": member_by_command, "rejoin-old-disk": disk_older_than_network,
           "rejoin-named-host": host_with_public_name}
