"""The provider of a bucket node refuses to list, and then archives the objects."""

import readme
from bucket_guide import BucketService, audit, holder, households, is_well, provide_bucket
from provider_front import Front, refusal
from story import eventually, expect

ARCHIVED = refusal(403, "InvalidObjectState")


def story(internet):
    hub, garden = households(internet)
    server, bucket = provide_bucket(garden), BucketService(garden)
    front = Front(garden, server.ports[0])
    server.endpoint = front.endpoint
    bucket.set_up(hub, server)
    garden.sudo("quloud config set owner.quorum 2")
    garden.sudo(f"quloud backup {readme.DOCUMENTS} {readme.PICTURES}")

    def owner_says_archived():
        garden.sudo("quloud audit", None)
        return "are archived" in garden.sudo("quloud status", None).text

    def both_say_archived_until_it_is_over(pattern):
        front.answers = {pattern: ARCHIVED}
        eventually("the owner is told", owner_says_archived)
        expect("read-only" not in garden.sudo("quloud status", 3).text, "the store is not called read-only")
        bucket.sudo("quloud-bucket status", 3).says("archived")
        front.answers = {}
        is_well(bucket)
        eventually("the owner is told", lambda: not owner_says_archived())
        expect(audit(garden) >= 2 * holder(bucket)["chunks"], "all replicas are proved again")

    def archived_packs_are_reported():
        both_say_archived_until_it_is_over(r"GET /backups/quloud/\w\w/")

    def an_archived_marker_is_reported():
        both_say_archived_until_it_is_over(r"GET /backups/quloud/")

    def a_refused_listing_is_reported_and_not_repeated_at_once():
        front.answers, front.requests = {"list-type": refusal(403, "AccessDenied")}, []
        for _ in range(3):
            bucket.sudo("quloud-bucket scrub", None)
        expect(front.count("list-type") == 1, "the node pauses before it lists again")
        bucket.sudo("quloud-bucket status", None).says("listing the data has failed .*403")
        expect(audit(garden) >= 2 * holder(bucket)["chunks"], "audits go on")

    yield archived_packs_are_reported
    yield an_archived_marker_is_reported
    yield a_refused_listing_is_reported_and_not_repeated_at_once
