"""The broker host moves its store into a bucket, lives through what can go wrong there, and moves it back."""

import signal

import readme
from bucket_guide import (
    BucketService,
    audit,
    commands,
    expect_no_credentials,
    holder,
    households,
    is_well,
    provide_bucket,
    reports,
)
from s3_servers import CREDENTIALS, SECRET
from story import eventually, expect

BACKUP = f"quloud backup {readme.DOCUMENTS} {readme.PICTURES}"
STORE = "quloud config set holder.store"


def story(internet):
    hub, garden = households(internet)
    garden.sudo(BACKUP)
    server = provide_bucket(hub)
    hub.stop()
    for line in commands("A holder with a bucket"):
        hub.sudo(line.replace("https://s3.example", server.endpoint))
    hub.start()

    def is_no_loss(reason):
        reports(hub, reason)
        hub.sudo("quloud scrub", 1).says("did not check every chunk")
        expect(audit(garden) == 0 and holder(hub)["missingChunks"] == 0, "nothing is proved, and nothing missing")

    def is_whole():
        is_well(hub)
        eventually("every chunk is proved", lambda: audit(garden) == holder(hub)["chunks"] > 0)

    def an_empty_bucket_and_a_partial_copy_are_refused():
        hub.sudo(f"{STORE} s3://backups/moved")
        is_no_loss("is empty, but this node stores chunks")
        expect(not hub.sudo("rclone lsf remote:backups/moved").output, "nothing was written")
        pack = min(hub.path("/var/lib/quloud/blobs").glob("??/*")).name
        hub.sudo(f"rclone copy /var/lib/quloud/blobs remote:backups/moved --exclude {pack}")
        is_no_loss("of this node; the store was last used")
        hub.sudo("quloud config unset holder.store")

    def the_store_moves_into_the_bucket():
        for line in commands("Move a store"):
            hub.sudo(line)
        is_whole()
        garden.write(f"{readme.PICTURES}/new.jpg", "only in the bucket\n")
        garden.sudo(BACKUP)

    def a_missing_bucket_and_that_of_another_node_are_no_loss():
        # Or it might place a chunk on the other node.
        garden.stop()
        other = BucketService(hub)
        other.set_up(hub, server, address=hub.address)
        other.stop()
        hub.sudo("quloud friends remove bucket --force")
        garden.start()
        for store, reason in ("missing", "NoSuchBucket"), ("backups/quloud", "belongs to another node"):
            hub.sudo(f"{STORE} s3://{store}")
            is_no_loss(reason)
            hub.sudo("quloud doctor", None).says(reason)

    def a_wrong_key_is_no_loss_and_is_replaced_without_a_restart():
        hub.write("/etc/quloud/s3-credentials", CREDENTIALS.replace(SECRET, SECRET + "0"))
        hub.sudo(f"{STORE} s3://backups/moved")
        is_no_loss("s3_credentials_file")
        hub.write("/etc/quloud/s3-credentials", CREDENTIALS)
        is_whole()

    def an_outage_is_no_loss():
        server.stop()
        expect(audit(garden) == 0, "nothing is proved")
        is_no_loss("check the network")
        server.start()
        is_whole()

    def without_index_and_bucket_the_node_runs_and_denies_nothing():
        hub.kill()
        hub.namespaces.shell("rm /var/lib/quloud/index.sqlite*")
        server.process.send_signal(signal.SIGSTOP)
        try:
            hub.start()
            expect(audit(garden) == 0, "nothing is proved")
            eventually("the host backs up its own files", lambda: hub.sudo(BACKUP, None).status == 0)
            hub.stop()
            hub.start()
        finally:
            server.process.send_signal(signal.SIGCONT)
        is_whole()

    def the_store_moves_back_but_not_to_the_outdated_copy():
        hub.sudo("quloud config unset holder.store", None).says(r"blob directory lacks \d+ chunk")
        for line in commands("Back to a disk"):
            hub.sudo(line)
        server.stop()
        is_whole()
        expect(readme.restores(garden, "latest"), "the files come back")
        hub.stop()
        expect_no_credentials(hub)

    yield an_empty_bucket_and_a_partial_copy_are_refused
    yield the_store_moves_into_the_bucket
    yield a_missing_bucket_and_that_of_another_node_are_no_loss
    yield a_wrong_key_is_no_loss_and_is_replaced_without_a_restart
    yield an_outage_is_no_loss
    yield without_index_and_bucket_the_node_runs_and_denies_nothing
    yield the_store_moves_back_but_not_to_the_outdated_copy
