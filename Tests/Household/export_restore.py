"""A machine that was recovered while the broker is off restores from a friend's disk."""

import peers
from disks import Disk
from own_stores import new_machine
from story import expect


def story(internet):
    hub = peers.found(internet)
    attic = new_machine(internet, "attic")
    peers.join(hub, attic, 1)
    peers.open_link_port(attic)
    attic.start()
    garden = peers.add_member(hub, "garden", 1)
    garden.write("/srv/docs/letter", "saved")
    garden.sudo("quloud backup /srv/docs")
    parcel = Disk(internet, "parcel")
    parcel.plug(attic, "/mnt/parcel")
    attic.sudo("quloud holdings export garden /mnt/parcel")
    parcel.unplug()
    garden.destroy()
    hub.stop()

    def the_disk_is_enough_while_the_friend_is_off():
        new = new_machine(internet, "new")
        peers.recover_from(attic, "attic.example", new, garden.words)
        attic.stop()
        parcel.plug(new, "/mnt/parcel", "ro")
        for number, what in enumerate(("--all", "latest", "latest --overwrite")):
            said = new.sudo(f"quloud restore {what} --to /srv/{number} --from /mnt/parcel").text
            expect(new.path(f"/srv/{number}/srv/docs/letter").read_text() == "saved" and "waiting" not in said, said)

    yield the_disk_is_enough_while_the_friend_is_off
