"""Friends, and the recoveries with a friend's help, typed as the pages print them."""

import peers
import readme
from disks import Disk
from machine import Machine
from manual_reader import Reader, follows
from story import eventually, expect


def story(internet):
    yield from Friends(internet).tests()


class Friends(Reader):
    """The reader has the broker host. Its friends are garden and attic."""

    def __init__(self, internet):
        self.internet = internet
        self.machine = readme.found(internet)
        self.garden, self.attic = readme.join(self.machine, "garden"), readme.join(self.machine, "attic")
        readme.fill_home(self.garden)
        self.files("/srv/papers", "lease.pdf")
        self.machine.sudo("quloud sets add papers /srv/papers --schedule manual")

    def _garden(self):
        return next(one for one in self.machine.json("quloud friends")[0]["friends"] if one["name"] == "garden")

    @follows("friends", "Choose the number of replicas")
    def more_replicas_are_asked_for(self, lines):
        self.type(lines)
        expect(self.setting("owner.replicas") == ["2"], "the key is set")
        self.machine.sudo("quloud backup papers", 3).says("2 of 3")
        self.machine.sudo("quloud sets edit papers --unset replicas")
        self.machine.sudo("quloud config set owner.replicas 1")

    @follows("friends", "Limit the space that friends use")
    def a_friend_gets_a_quota(self, lines):
        self.type(lines, {"invite garden": "invite shed --ticket"})
        expect(self._garden()["grantBytes"] == 50 << 30, "the last quota holds")

    @follows("friends", "Limit bandwidth")
    def bandwidth_is_limited(self, lines):
        self.type(lines)
        expect(len(self.setting("limits.up")) == 2 and self.setting("limits.down"), "both keys are set")
        self.machine.sudo("quloud config unset limits.up")

    @follows("friends", "Use a separate disk")
    def the_data_of_friends_moves_to_another_disk(self, lines):
        self.garden.sudo("quloud config set owner.replicas 2")
        readme.back_up_daily(self.garden)
        Disk(self.internet, "disk").plug(self.machine, "/srv/disk")
        self.type(lines)
        self.machine.sudo("rm -r /var/lib/quloud/blobs")
        eventually("garden's replicas are all valid", lambda: self.garden.sudo("quloud audit", None).status == 0
                   and not self.garden.json("quloud audit", None)[-1]["silent"])

    @follows("friends", "Carry the first backup on a disk")
    def a_backup_is_carried_on_a_disk(self, lines):
        exporting, importing = lines
        self.files("/srv/photos", "beach.jpg")
        self.machine.sudo("quloud sets add photos /srv/photos --schedule manual")
        disk = Disk(self.internet, "carried")
        disk.plug(self.machine, "/media/disk")
        self._restart(self.machine)
        self.type([exporting])
        self.machine.stop()
        disk.unplug()
        readme.start(self.machine)
        disk.plug(self.attic, "/media/disk")
        self._restart(self.attic)
        expect(self.attic.json(importing)[-1]["chunks"] > 0, "the friend has the chunks")

    @staticmethod
    def _restart(machine):
        """Only systemd shows a running service the disks that are mounted later."""
        machine.stop()
        readme.start(machine)

    @follows("recovery", "Recover while the broker is off")
    def a_friend_admits_the_new_machine(self, lines):
        recovering, admitting = lines
        peers.open_link_port(self.attic)
        words = readme.words_in(self.garden.printed)
        self.lost, self.garden = self.garden, Machine(self.internet.home(), "garden")
        self.lost.destroy()
        self.machine.stop()
        terminal = self.garden.begin(recovering).answer("starting at word 1: ", " ".join(words))
        self.type([admitting], {"NODE-ID": terminal.shows(peers.NODE_ID)[1]}, self.attic)
        terminal.ends((0, 3))
        expect("documents" in self.garden.sudo("quloud snapshots").output, "the snapshots are known")
        readme.start(self.machine)

    @follows("recovery", "Get your data from a friend on a disk")
    def the_files_come_back_on_a_disk(self, lines):
        exporting, restoring = lines
        disk = Disk(self.internet, "usb")
        disk.plug(self.machine)
        self._restart(self.machine)
        self.type([exporting])
        self.machine.stop()
        disk.unplug()
        readme.start(self.machine)
        disk.plug(self.garden)
        self.type([restoring], machine=self.garden)
        expect(readme.has_files_of(self.lost, self.garden, ""), "they are in their places")

    @follows("friends", "Remove or rename a member")
    def a_member_is_removed(self, lines):
        self.type(lines)
        expect("garden" not in [one["name"] for one in self.machine.json("quloud friends")[0]["friends"]], "it is gone")

    @follows("friends", "Leave a network")
    def a_member_leaves(self, lines):
        cellar = peers.add_member(self.machine, "cellar", 1, self.internet.home())
        self.type(lines, machine=cellar)
        eventually("the host knows", lambda: "cellar" not in self.machine.sudo("quloud friends").output)
