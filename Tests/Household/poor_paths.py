"""Poor lines and paths for links without BBR, a cluster's routes and a bucket; and a cluster whose LAN changes."""

import json
import re
import subprocess
import tempfile
import time
from contextlib import contextmanager

import own_stores
import peers
import readme
import servers
import three_hosts
from machine import Machine
from network import BROKER_PORT
from own_buckets import Cloud
from peers import MB, Films, add_member, await_path, back_up, household, sparing
from routers import LOSS, YEAR, restart, route, set_clock
from s3_servers import BUCKET, CREDENTIALS, REGION, Garage
from story import eventually, expect, transcript
from three_hosts import await_whole, findings

ROUTE_PORT = 4224
LARGE_PACKETS = "meta length gt 1324"
FORGETS_AFTER = 30
# Prints the state of a router's uplink ten times a second. Unlike a ping, it does not count the wait for a processor.
WATCH_QUEUE = "while tc -s -j qdisc show dev wan; do sleep 0.1; done"


def send_single_packets(internet):
    """Segmentation offload would join packets that are small on a real line."""
    for machine in internet.machines:
        machine.namespaces.shell("ip link set eth0 gso_max_segs 1")


@contextmanager
def booted_in(year, machine):
    """The clock is corrected at the end."""
    machine.stop()
    set_clock(machine, (year - 1970) * YEAR - int(time.time()))
    machine.start()
    try:
        yield
    finally:
        set_clock(machine, 0)


def wrong_years():
    return 2020, time.gmtime().tm_year + 5


def without_bbr(internet):
    hub = peers.found(internet)
    garden, attic = (add_member(hub, name, 1) for name in ("garden", "attic"))
    garden.home.delay(20)
    for machine in garden, attic:
        route(machine, "lock cubic")
        machine.home.shape(50, 50)

    def connections():
        return len(garden.connections_to(attic.home.public))

    def back_up_with_loss():
        with attic.home.dropping(LOSS), sparing(hub, 12 * MB):
            films = back_up(garden, 12 * MB)
            expect(connections() > 4, f"the link has several connections, not {connections()}")
        films.restore()
        return films

    def a_punched_link_widens_and_narrows():
        restart(garden)
        await_path(garden, attic, "direct", isPunched=True)
        first = garden.connections_to(attic.home.public)
        back_up_with_loss()
        eventually("only the first connection is left", lambda: garden.connections_to(attic.home.public) <= first)
        back_up(garden).restore()

    def a_link_to_the_brokers_port_widens():
        attic.stop()
        hub.sudo("quloud config set holder.enabled true")
        for machine in hub, garden:
            restart(machine)
        await_path(garden, hub, "direct", address=f"{hub.home.public}:{BROKER_PORT}")
        before = len(garden.connections_to(hub.home.public))
        with hub.home.dropping(LOSS):
            films = back_up(garden, 12 * MB)
        expect(len(garden.connections_to(hub.home.public)) > before + 4, "the link has several connections")
        films.restore()

    yield a_punched_link_widens_and_narrows
    yield a_link_to_the_brokers_port_widens


def routes(internet):
    """garden is a co-host in another household, so its routes pass routers."""
    hub = peers.found(internet)
    garden, attic = (add_member(hub, name, 1) for name in ("garden", "attic"))
    garden.home.forget_after(FORGETS_AFTER)
    send_single_packets(internet)

    def the_cluster_works():
        await_whole(hub, garden, attic)
        back_up(garden, MB).restore()

    def connections():
        found = {ends for peer in (hub, attic) for ends in garden.connections_to(peer.home.public)}
        return {ends for ends in found if any(end.endswith(f":{ROUTE_PORT}") for end in ends)}

    def large_packets_may_vanish():
        with garden.home.dropping(LARGE_PACKETS):
            for machine in garden, attic:
                for port in BROKER_PORT, ROUTE_PORT:
                    machine.home.forward(port, machine.address)
                machine.sudo(f"quloud hub offer {machine.home.public}")
            hub.sudo("quloud hub add garden attic").says("3 replicas")
            the_cluster_works()

    def a_router_may_forget_idle_connections():
        before = connections()
        time.sleep(2 * FORGETS_AFTER + 10)
        the_cluster_works()
        expect(before and before <= connections(), f"no route was lost of {before}: {connections()}")

    def a_host_may_boot_with_a_wrong_clock():
        for machine in garden, hub:
            for year in wrong_years():
                with booted_in(year, machine):
                    time.sleep(5)
                eventually("its server is back", lambda one=machine: one.sudo("quloud hub status", None).status == 0)
                the_cluster_works()

    yield large_packets_may_vanish
    yield a_router_may_forget_idle_connections
    yield a_host_may_boot_with_a_wrong_clock


def with_bucket(internet):
    """Garage runs in another household, behind a TLS proxy."""
    cloud, provider, nas = Cloud(internet, Garage), Machine(household(internet), "provider"), Machine(household(internet), "nas")
    cloud.serve(provider)
    provider.home.forward(443, provider.address)
    internet.publish("s3.example", provider.home.public)
    certificate = servers.start_tls_proxy(provider, "s3.example", cloud.server.ports[0])
    with nas.path("/etc/ssl/certs/ca-certificates.crt").open("a") as authorities:
        authorities.write(certificate)
    return cloud, provider, nas


def bucket(internet):
    cloud, provider, nas = with_bucket(internet)
    nas.home.forget_after(FORGETS_AFTER)
    send_single_packets(internet)
    nas.write("~/key.txt", CREDENTIALS)
    nas.sudo("quloud init")
    readme.start(nas)

    def failures():
        return nas.log.read_text().count("own_store.failed")

    def the_bucket_works():
        back_up(nas, MB).restore()

    def large_packets_may_vanish():
        with nas.home.dropping(LARGE_PACKETS):
            nas.sudo(f"quloud stores add cloud s3://{BUCKET}/nas --endpoint https://s3.example --region {REGION} --credentials key.txt")
            the_bucket_works()

    def a_router_may_forget_idle_connections():
        time.sleep(FORGETS_AFTER + 15)
        kept = nas.connections_to(provider.home.public)
        the_bucket_works()
        expect(kept and kept <= nas.connections_to(provider.home.public), f"the idle connections still work: {kept}")

    def a_machine_may_boot_with_a_wrong_clock():
        for year in wrong_years():
            before = failures()
            with booted_in(year, nas):
                eventually("the bucket cannot be used", lambda before=before: failures() > before)
            own_stores.catches_up(nas, "cloud")
            the_bucket_works()

    yield large_packets_may_vanish
    yield a_router_may_forget_idle_connections
    yield a_machine_may_boot_with_a_wrong_clock
    cloud.stop()


def cluster_lan(internet):
    machines = hub, garden, attic = three_hosts.set_up(internet)
    three_hosts.form(*machines)
    garden.sudo("quloud config set owner.quorum 2")

    def co_hosts_that_cannot_see_each_other_say_so_and_get_all_copies():
        garden.namespaces.shell("nft add table inet wall; nft add chain inet wall in "
                                f"'{{ type filter hook input priority 0; ip saddr {attic.address} drop; }}'")
        try:
            for machine in machines:
                eventually(f"{machine.name} names the missing route",
                           lambda one=machine: "no route to" in findings(one).get("cluster_degraded", {}).get("text", ""))
            hub.sudo("quloud hub status", 3)
            films = peers.Films.write(garden)
            report = garden.json(f"quloud backup {films.folder}")[-1]
            expect(report["fewestReplicas"] == 2, f"both holders have a copy: {report}")
        finally:
            garden.namespaces.shell("nft delete table inet wall")
        await_whole(*machines)

    def a_co_host_that_the_broker_host_cannot_reach_says_so():
        attic.namespaces.shell("nft add table inet wall; nft add chain inet wall in '{ type filter hook input "
                               f"priority 0; ip saddr {hub.address} tcp dport {ROUTE_PORT} drop; }}'")
        try:
            for machine in hub, attic:
                eventually(f"{machine.name} names the missing route",
                           lambda one=machine: "no route from the broker host" in str(findings(one)))
                machine.sudo("quloud hub status", 3)
        finally:
            attic.namespaces.shell("nft delete table inet wall")
        await_whole(*machines)

    def the_cluster_outlives_a_new_router_without_avahi():
        hub.home.change_subnet("10.7.0")
        for machine in machines:
            machine.renumber()
        eventually("the host knows the new addresses",
                   lambda: all(one.address in str(three_hosts.hub_status(hub)["hosts"]) for one in (garden, attic)))
        await_whole(*machines)
        back_up(garden).restore()

    yield co_hosts_that_cannot_see_each_other_say_so_and_get_all_copies
    yield a_co_host_that_the_broker_host_cannot_reach_says_so
    yield the_cluster_outlives_a_new_router_without_avahi


def standstill(printed, size):
    """The most progress reports, which are a second apart, that show the same bytes before the end."""
    shown = [json.loads(line)["bytes"] for line in printed.splitlines() if '"progress"' in line]
    return max(shown.count(done) for done in shown if done < size)


def under_load(owner, sender, megabits, size):
    """Backs up. Returns the milliseconds of queue on the sender's uplink at 90 %, and the standstill."""
    films = Films.write(owner, size)
    watch = [*sender.home.router.enter, "sh", "-c", WATCH_QUEUE]
    with tempfile.TemporaryFile("w+") as states, subprocess.Popen(watch, stdout=states) as watching:
        began = time.monotonic()
        try:
            printed = owner.sudo(f"quloud backup {films.folder} --progress json").text
        finally:
            watching.terminate()
        took = time.monotonic() - began
        states.seek(0)
        waits = sorted(int(queued) / (megabits * 125) for queued in re.findall(r'"backlog":(\d+)', states.read()))
    wait, still = waits[len(waits) * 9 // 10], standstill(printed, size)
    transcript(f"{size * 8 / 1e6 / took:.2f} Mbit/s; queue {waits[len(waits) // 2]:.0f} ms median, {wait:.0f} at 90 %; "
               f"{still} s without progress")
    return wait, still


def slow_uploads(internet):
    """Routers that buffer a second, and no direct links."""
    hub = peers.found(internet)
    cloud, _, nas = with_bucket(internet)
    attic, garden = Machine(household(internet), "attic"), Machine(household(internet), "garden")
    # Before any connection: to a peer without latency, the kernel sends bursts of 64 KiB at any pacing rate.
    for machine in hub, nas:
        machine.home.delay(10)
    for member in attic, garden:
        peers.join(hub, member, 1)
        member.sudo("quloud config set links.enabled false")
        readme.start(member)
    nas.write("~/key.txt", CREDENTIALS)
    nas.sudo("quloud init")
    readme.start(nas)
    nas.sudo(f"quloud stores add cloud s3://{BUCKET}/nas --endpoint https://s3.example --region {REGION} --credentials key.txt")

    def expect_usable(owner, sender):
        for machine in attic, hub, nas:
            machine.home.shape(10 if machine is sender else 50, 50, 1000)
        delay, _ = under_load(owner, sender, 10, 20 * MB)
        expect(delay < 150, f"the backup adds {delay:.0f} ms to a ping")

    def a_relayed_upload_leaves_the_owners_line_usable():
        expect_usable(attic, attic)

    def it_leaves_the_hosts_line_usable():
        expect_usable(attic, hub)

    def so_does_an_upload_to_a_bucket():
        expect_usable(nas, nas)

    def progress_moves_on_a_slow_line():
        nas.home.shape(0.5, 50, 1000)
        delay, still = under_load(nas, nas, 0.5, 3 * MB)
        expect(still < 12, f"progress stands still for {still} s")
        expect(delay < 300, f"the backup adds {delay:.0f} ms to a ping")

    def so_does_that_of_a_restore():
        for owner in nas, attic:
            owner.home.shape(50, 50)
            films = Films.write(owner, 2 * MB)
            snapshot = owner.json(f"quloud backup {films.folder}")[-1]["snapshot"]
            owner.home.shape(50, 0.5, 1000)
            printed = owner.sudo(f"quloud restore {snapshot} --to {films.folder}-back --progress json").text
            still = standstill(printed, 2 * MB)
            transcript(f"{still} s without progress")
            expect(still < 12, f"{owner.name}'s progress stands still for {still} s")

    yield a_relayed_upload_leaves_the_owners_line_usable
    yield it_leaves_the_hosts_line_usable
    yield so_does_an_upload_to_a_bucket
    yield progress_moves_on_a_slow_line
    yield so_does_that_of_a_restore
    cloud.stop()


STORIES = {"slow-uploads": slow_uploads, "without-bbr": without_bbr, "route-paths": routes, "bucket-paths": bucket, "cluster-lan": cluster_lan}
