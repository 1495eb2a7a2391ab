"""An own bucket at providers whose rules, rights and key files differ, and behind a proxy."""

import json
import re
import time
from datetime import datetime

import readme
import tls_front
from own_buckets import Cloud
from own_stores import FOLDERS, findings, new_machine, stores
from provider_front import Front, refusal
from s3_servers import BUCKET, KEY_ID, REGION, SECRET, MinIO
from story import eventually, expect

DAY = 86_400
DENIED = refusal(403, "AccessDenied")
GOOGLE = "<Action><Delete/></Action><Condition><Age>30</Age></Condition>"
MOVE = "<Transition><Days>{}</Days><StorageClass>{}</StorageClass></Transition>"


def lifecycle(rule):
    return {r"GET .*\?lifecycle": (200, f"<LifecycleConfiguration><Rule>{rule}</Rule></LifecycleConfiguration>")}


def story(internet):
    cloud, nas = Cloud(internet, MinIO), new_machine(internet, "nas")
    cloud.serve(nas)
    cloud.request("PUT", "locked", "-H", "x-amz-bucket-object-lock-enabled: true")
    front = Front(nas, cloud.server.ports[0])
    readme.fill_home(nas)
    nas.sudo("quloud init")

    def add(name, options="", status=0, bucket="locked", key="key.txt", endpoint=front.endpoint, variables=""):
        return nas.sudo(f"env {variables} quloud stores add {name} s3://{bucket}/{name} --endpoint {endpoint} "
                        f"--region {REGION} --credentials {key} {options}", status)

    def remove(name):
        nas.sudo(f"quloud stores remove {name} --force")

    def rules_that_destroy_are_refused():
        for rule in GOOGLE, "<Status>Enabled</Status>" + MOVE.format(90, "GLACIER") + MOVE.format(30, "STANDARD_IA"):
            front.answers = lifecycle(rule)
            add("ruled", status=1).says("a lifecycle rule deletes or archives")
        expect(not stores(nas), "there is no store")

    def what_cannot_be_read_is_called_unknown():
        front.answers = {r"GET .*(versionId|\?versioning|\?lifecycle)": DENIED}
        add("blind", "--lock-for 7d", 1).says("allow the key s3:GetObjectVersion")
        added = add("blind")
        added.says("cannot tell whether the bucket keeps old versions")
        added.says("cannot read the bucket's lifecycle rules")
        remove("blind")
        front.answers = {r"GET .*versionId": DENIED}
        add("blind").says("the bucket keeps old versions, so")
        remove("blind")
        front.answers = {r"GET .*\?retention": DENIED}
        add("blind", "--lock-for 7d").says("allow the key s3:GetObjectRetention")
        remove("blind")
        front.answers = {r"GET .*versions=": DENIED}
        nas.sudo(f"quloud restore latest --from s3://locked/gone --endpoint {front.endpoint} --region {REGION} --credentials key.txt "
                 "--to /srv/restored", 10).says("allow the key s3:ListBucketVersions")

    def key_files_are_read_as_providers_hand_them_out():
        front.answers = {}
        nas.write("~/key.csv", f"\ufeffUser name,Password,Access key ID,Secret access key\r\nada,hunter2,{KEY_ID},{SECRET}\r\n")
        nas.write("~/key.json", json.dumps({"url": front.endpoint, "accessKey": KEY_ID, "secretKey": SECRET, "api": "s3v4"}))
        for key in "key.csv", "key.json":
            add("keyed", bucket=BUCKET, key=key)
            kept = [file.read_text() for file in nas.path("/var/lib/quloud/credentials").iterdir()]
            expect(kept and "hunter2" not in "".join(kept), "the node keeps the key alone")
            remove("keyed")

    def a_proxy_is_used_unless_the_host_is_exempt():
        front.answers = {}
        endpoint = tls_front.serve(nas, cloud.server.ports[0], "s3.example")
        front.tunnel_port = int(endpoint.rpartition(":")[2])
        proxy = f"https_proxy={front.endpoint}"
        add("far", status=1, bucket=BUCKET, endpoint=endpoint, variables=f"{proxy} no_proxy=.example").says("proxy in https_proxy")
        expect(not front.count("CONNECT"), "no_proxy exempts the host")
        add("far", bucket=BUCKET, endpoint=endpoint, variables=proxy)
        expect(front.count("CONNECT s3.example"), "the proxy was used")
        remove("far")
        add("near", bucket=BUCKET, endpoint=cloud.server.endpoint, variables=f"http_proxy={front.endpoint}")
        expect(not front.count(" http://"), "this machine is reached directly")
        remove("near")

    def a_rejected_certificate_is_explained():
        endpoint = tls_front.serve(nas, cloud.server.ports[0])
        other_name = endpoint.replace("localhost", "127.0.0.1")
        add("own", status=1, bucket=BUCKET, endpoint=other_name).says("certificate is not trusted .*subject name")
        # The machine now trusts only this second certificate.
        tls_front.serve(nas, cloud.server.ports[0], "s3.example")
        refused = add("own", status=1, bucket=BUCKET, endpoint=endpoint)
        refused.says("certificate is not trusted .*self.signed")
        refused.says("update-ca-certificates")
        expect("check the network" not in refused.text, "the network is not blamed")

    def shortest_lock():
        dates = [re.search("<RetainUntilDate>(.*?)<", cloud.request("GET", f"locked/{key}?retention="))[1]
                 for key in cloud.keys("locked")]
        return min(datetime.fromisoformat(date).timestamp() for date in dates)

    def a_longer_lock_is_claimed_once_the_objects_have_it():
        front.answers = {}
        add("nas", "--lock-for 7d")
        nas.sudo(f"quloud backup {FOLDERS}")
        readme.start(nas)
        eventually("all is locked", lambda: "locked for at least 7 d" in nas.sudo("quloud stores").text)
        nas.stop()

        front.answers = {r"PUT .*\?retention": DENIED}
        nas.sudo("quloud stores edit nas --lock-for 90d")
        nas.sudo("quloud stores").says("locked only until")
        readme.start(nas)
        eventually("the refusal is reported", lambda: findings(nas).get("bucket_unlocked") == 2)
        nas.sudo("quloud status", 3).says("extending the locks has failed: .*403")
        nas.stop()

        front.answers = {}
        readme.start(nas)
        eventually("all is locked", lambda: "locked for at least 90 d" in nas.sudo("quloud stores").text)
        claimed = stores(nas)["nas"]["bucket"]["lockedUntil"] // 1000
        expect(shortest_lock() >= claimed > time.time() + 179 * DAY, "every object has the lock that status claims")
        expect("bucket_unlocked" not in findings(nas), "the alarm has ended")

    yield rules_that_destroy_are_refused
    yield what_cannot_be_read_is_called_unknown
    yield key_files_are_read_as_providers_hand_them_out
    yield a_proxy_is_used_unless_the_host_is_exempt
    yield a_rejected_certificate_is_explained
    yield a_longer_lock_is_claimed_once_the_objects_have_it
    cloud.stop()
