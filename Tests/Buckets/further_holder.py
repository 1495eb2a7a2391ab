"""A user with one friend adds a bucket, and later has nothing else to recover from."""

import manual
import readme
import tls_front
from bucket_guide import (
    BucketService,
    audit,
    commands,
    expect_no_credentials,
    for_bucket_node,
    holder,
    households,
    is_well,
    provide_bucket,
    reports,
)
from s3_servers import BUCKET, KEY_ID, REGION
from story import eventually, expect

BACKUP = f"quloud backup {readme.DOCUMENTS} {readme.PICTURES}"


def story(internet):
    hub, garden = households(internet)
    garden.sudo(BACKUP)
    server, bucket = provide_bucket(garden), BucketService(garden)
    server.endpoint = tls_front.serve(garden, server.ports[0])
    bucket.set_up(hub, server)

    def the_bucket_gets_a_second_copy():
        garden.sudo("quloud config set owner.quorum 2")
        garden.sudo("quloud heal")
        eventually("both hold everything", lambda: holder(bucket)["chunks"] == holder(hub)["chunks"] > 0)
        bucket.sudo("quloud-bucket doctor", None).says("s3://backups/quloud at .* contains the expected store")
        bucket.sudo("quloud-bucket status").says("bucket +s3://backups/quloud")

    def the_bucket_node_does_not_store_on_disk():
        bucket.sudo("quloud-bucket config unset holder.store", 2).says("has no bucket")
        is_well(bucket)

    def a_certificate_for_another_name_is_refused():
        endpoint = server.endpoint.replace("localhost", "127.0.0.1")
        bucket.sudo(f"env QULOUD_HOLDER_S3_ENDPOINT={endpoint} quloud-bucket doctor", 3).says("cannot read .*certificate")

    def a_refused_write_gets_no_receipt():
        server.admin(f"bucket deny --write {BUCKET} --key {KEY_ID}")
        before = holder(bucket)["chunks"]
        garden.write(f"{readme.PICTURES}/new.jpg", "another beach\n")
        backup = garden.begin(BACKUP)
        reports(bucket, "cannot write")
        expect(holder(bucket)["chunks"] == before, "nothing new counts as stored")
        recoveries = bucket.log.read_text().count("store.readable")
        bucket.sudo("quloud-bucket scrub").says("no damage")
        expect(bucket.log.read_text().count("store.readable") == recoveries, "reads do not end the trouble")
        server.admin(f"bucket allow --write {BUCKET} --key {KEY_ID}")
        is_well(bucket)
        backup.ends((0, 3))
        garden.sudo(BACKUP)

    def reads_are_counted_across_restarts_and_capped():
        proved = audit(garden)
        bucket.sudo(for_bucket_node(commands("Limit downloads")[0]).replace("1500 GiB", "1 MiB"))
        is_well(bucket)
        reads = holder(bucket)["bucket"]
        expect(min(reads["auditedBytes"], reads["scrubbedBytes"]) > 2_000_000, f"both are counted: {reads}")
        bucket.sudo("quloud-bucket status --json", None).says("bucket_capped")
        bucket.sudo("quloud-bucket scrub", 1).says("s3_read_limit")
        expect(audit(garden) < proved, "the bucket proves nothing")
        hub.sudo("quloud config set holder.enabled false")
        eventually("the bucket alone restores the files", lambda: readme.restores(garden, "latest"))
        expect(holder(bucket)["bucket"] == reads, "nothing more was counted")

    def the_bucket_alone_brings_back_a_lost_machine():
        for service in garden, bucket:
            service.kill()
        expect_no_credentials(garden)
        garden.namespaces.shell("rm -r /var/lib/quloud*/* /etc/quloud/*")
        for line in manual.commands("CHANGELOG.md", "After losing the machine"):
            bucket.sudo(line)
        is_well(bucket)
        inviting, code = readme.invite(hub, "garden --replace")
        garden.sudo(f"quloud join hub.example {code} --recover --words-file -", (0, 3),
                    given=" ".join(readme.words_in(garden.printed)))
        inviting.ends()
        expect(readme.restores(garden, "latest"), "the newest snapshot comes back")

    def one_command_makes_it_an_own_store_without_an_upload():
        def packs():
            return sum(file.stat().st_size for file in (server.folder / "data").rglob("*") if file.is_file())
        garden.sudo("quloud stores convert cloud", 11).says("is running")
        bucket.stop()
        before = packs()
        readme.start(garden)
        garden.sudo("quloud stores convert cloud")
        # No store catches up while the recovery waits for a holder.
        garden.sudo("quloud recover --without hub", (0, 3))
        eventually("it is complete", lambda: garden.json("quloud stores")[0]["isCurrent"])
        hub.sudo("quloud friends remove bucket --force")
        expect(packs() - before < 500_000, "the data was not uploaded again")
        expect(garden.json("quloud audit --node cloud")[-1]["provenBytes"] > 2_000_000, "it is proved")
        garden.kill()
        garden.namespaces.shell("rm -r /var/lib/quloud*/* /etc/quloud/*")
        garden.sudo(f"quloud recover --from s3://{BUCKET}/quloud --endpoint {server.endpoint} --region {REGION} "
                    "--credentials credentials --words-file -", given=" ".join(readme.words_in(garden.printed)))
        expect(readme.restores(garden, "latest"), "the phrase and the bucket are enough now")

    yield the_bucket_gets_a_second_copy
    yield the_bucket_node_does_not_store_on_disk
    yield a_certificate_for_another_name_is_refused
    yield a_refused_write_gets_no_receipt
    yield reads_are_counted_across_restarts_and_capped
    yield the_bucket_alone_brings_back_a_lost_machine
    yield one_command_makes_it_an_own_store_without_an_upload
