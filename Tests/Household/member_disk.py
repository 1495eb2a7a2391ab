"""A member's disk hangs, or refuses writes. Its owner hears why, and it heals without a restart."""

import peers
import readme
from disks import Disk, run
from own_stores import new_machine
from peers import Films, back_up
from story import eventually, expect
from strangers import found

SMALL = 400_000


def story(internet):
    hub = found(internet, "--no-holder --quorum 1")
    garden = new_machine(internet, "garden")
    disk = Disk(internet, "blobs")
    disk.plug(garden)
    garden.namespaces.shell("mkdir /mnt/usb/quloud; chown quloud: /mnt/usb/quloud")
    peers.join(hub, garden, 1)
    garden.sudo("quloud config set holder.blob_dir /mnt/usb/quloud")
    garden.sudo("quloud config set holder.reserve_free 1MB")
    readme.start(garden)
    films = back_up(hub, SMALL)

    def problem_despite_a_sync():
        """Another program's flush reaches the device, and is no progress."""
        run("sync", "--file-system", disk.path)
        return peers.status(garden)["holder"].get("problem")

    def owner_hears(cause):
        """The backup is the first write that meets the trouble."""
        running = hub.begin(f"quloud backup {Films.write(hub, SMALL).folder}")
        eventually("the holder has noticed", problem_despite_a_sync)
        expect("quloud fix blobs" not in garden.sudo("quloud status", None).text, "the hint fits a disk that has its data")
        running.interrupt()
        running.ends(None)
        hub.sudo("quloud audit", None)
        hub.sudo("quloud status", None).says(f"the store of garden.*{cause}")

    def heals():
        eventually("the holder works again", lambda: not (peers.status(garden).get("holder") or {"problem": True}).get("problem"))
        back_up(hub, SMALL)
        films.restore()

    def a_hung_disk():
        with disk.hung():
            owner_hears("does not respond")
        heals()

    def a_disk_that_refuses_writes():
        garden.namespaces.shell("chmod -R a-w /mnt/usb/quloud")
        owner_hears("read-only, or has failed a write")
        films.restore()
        garden.namespaces.shell("chmod -R u+w /mnt/usb/quloud")
        heals()

    yield a_hung_disk
    yield a_disk_that_refuses_writes
