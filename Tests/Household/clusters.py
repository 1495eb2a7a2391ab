"""A broker cluster outlives each of its machines, and a network outlives its only broker host."""

import os
import shlex
import shutil
import signal
from functools import partial

import peers
import readme
import three_hosts
import versions
from machine import Machine
from story import eventually, expect, variant
from three_hosts import await_whole, findings, hub_status, states


def names(machine):
    return {friend["name"] for friend in machine.json("quloud friends")[0]["friends"]}


def runs_server(machine):
    return ":4222 " in machine.namespaces.shell("ss --tcp --listening --numeric")


def faults(internet, is_current):
    if is_current:
        three_hosts.bundle(internet, three_hosts.current_server())
    machines = hub, garden, attic = three_hosts.set_up(internet)
    of_hub, of_garden = three_hosts.keep_twice(hub), three_hosts.keep_twice(garden)
    attic.sudo("quloud grant garden 1GiB")
    three_hosts.form(*machines)

    def a_backup_outlasts_a_power_cut_on_the_founder():
        def names_and_quotas_still_work():
            attic.sudo("quloud friends").says(r"garden .* 1(\.00)? GiB")
            eventually("status names the missing host",
                       lambda: "hub is offline" in findings(attic).get("cluster_degraded", {}).get("text", ""))
        three_hosts.cut_backup(of_garden, hub, meanwhile=names_and_quotas_still_work)

    def a_restore_outlasts_a_power_cut_on_a_co_host():
        three_hosts.cut_restore(of_hub, garden)

    def the_minority_of_a_split_is_not_green_and_the_split_heals():
        with three_hosts.unplugged(garden):
            peers.back_up(attic).restore()
            eventually("garden knows that it is alone",
                       lambda: "no majority" in findings(garden).get("cluster_degraded", {}).get("text", ""))
            expect("chunks_lost" not in findings(garden), "garden takes nothing for lost")
            hub.sudo("quloud friends rename attic loft")
        await_whole(*machines)
        eventually("garden has the member list that it missed", lambda: "loft" in states(garden))
        peers.back_up(garden).restore()
        garden.sudo("quloud doctor", (0, 3)).says("all 3 hosts of the cluster are online")

    @variant
    def the_founder_is_recovered_into_its_cluster():
        hub.destroy()
        new = Machine(hub.home, "hub")
        new.sudo("quloud recover --listen 0.0.0.0:4222 --words-file -", given=" ".join(hub.words))
        readme.start(new)
        await_whole(new, garden, attic)
        expect(names(new) == {"garden", "loft"}, "the members are back")
        new.sudo("quloud restore films --to /srv/restored")
        expect(readme.has_files_of(hub, new, folders=[of_hub.folder]), "the founder's films are as they were")
        peers.back_up(garden).restore()

    yield a_backup_outlasts_a_power_cut_on_the_founder
    yield a_restore_outlasts_a_power_cut_on_a_co_host
    yield the_minority_of_a_split_is_not_green_and_the_split_heals
    yield the_founder_is_recovered_into_its_cluster


def changes(internet):
    hub, garden, attic = three_hosts.set_up(internet)
    shed = None

    def a_cluster_needs_consent_and_three_hosts():
        garden.sudo("quloud hub offer").says("quloud hub add garden")
        hub.sudo("quloud hub add garden", 2).says("cannot have two hosts")
        hub.sudo("quloud hub add garden attic", 10).says("attic has not offered")
        expect(not runs_server(garden), "an offer alone starts no server")
        three_hosts.form(hub, garden, attic)
        hub.sudo("quloud hub remove attic", 2).says("cannot have two hosts")
        hub.sudo("quloud friends remove attic", 3).says("is a co-host")
        attic.sudo("quloud leave", 3).says("is a co-host")

    def a_new_member_backs_up_without_the_founder():
        nonlocal shed
        shed = three_hosts.add_member(hub, "shed")
        await_whole(shed)
        with three_hosts.without_power(hub):
            peers.back_up(shed).restore()
        await_whole(hub, shed)

    def a_co_host_is_replaced():
        three_hosts.form(hub, shed)
        hub.sudo("quloud hub remove attic")
        expect(states(hub) == dict.fromkeys(("hub", "garden", "shed"), "online"), "shed has taken attic's place")
        eventually("attic has stopped its server", lambda: not runs_server(attic))
        peers.back_up(attic).restore()

    def a_removed_member_is_locked_out_of_every_server():
        hub.sudo("quloud friends remove attic --force")
        attic.sudo("systemctl stop quloud")
        for host in garden, shed:
            line = f"env QULOUD_FABRIC_BROKER=tls://{host.address}:4222 quloud node --require-broker"
            eventually(f"{host.name} has the new member list", lambda host=host: "attic" not in names(host))
            eventually(f"{host.name} refuses attic",
                       lambda line=line: "check the user" in attic.sudo(f"timeout 20 {line}", None).text)

    def the_broker_goes_on_alone_when_a_co_host_is_expelled():
        hub.sudo("quloud friends remove shed --force")
        eventually("both servers have stopped", lambda: not runs_server(garden) and not runs_server(shed))
        expect("only co-host left" in findings(hub)["cluster_degraded"]["text"], "status says so")
        peers.back_up(garden).restore()
        hub.sudo("quloud hub remove garden").says("a single server")

    yield a_cluster_needs_consent_and_three_hosts
    yield a_new_member_backs_up_without_the_founder
    yield a_co_host_is_replaced
    yield a_removed_member_is_locked_out_of_every_server
    yield the_broker_goes_on_alone_when_a_co_host_is_expelled


def obstacles(internet):
    machines = hub, garden, attic = three_hosts.set_up(internet)

    def a_cluster_that_cannot_form_is_taken_back():
        attic.namespaces.shell("nft add table inet wall; nft add chain inet wall in '{ type filter hook input "
                               "priority 0; tcp dport 4224 drop; tcp sport 4224 drop; }'")
        for machine in garden, attic:
            machine.sudo("quloud hub offer")
        hub.sudo("quloud hub add garden attic", 1).says("keeps its previous hosts")
        eventually("both servers have stopped", lambda: not runs_server(garden) and not runs_server(attic))
        peers.back_up(attic).restore()
        attic.namespaces.shell("nft delete table inet wall")
        three_hosts.form(*machines)

    def two_hosts_start_without_the_founder_after_a_blackout():
        with three_hosts.without_power(hub):
            for machine in garden, attic:
                machine.kill()
            for machine in garden, attic:
                readme.start(machine)
            eventually("both are connected", lambda: "broker_away" not in findings(garden) | findings(attic))
            peers.back_up(garden).restore()
        await_whole(*machines)

    def a_new_recovery_phrase_reaches_the_co_hosts():
        peers.back_up(hub)
        hub.sudo("systemctl stop quloud")
        rotating = hub.begin("quloud key rotate --root")
        shown, number = rotating.shows(r"(?s)(.*)type word (\d+): ").groups()
        rotating.type(readme.words_in(shown)[int(number) - 1]).ends()
        readme.start(hub)
        expect("holders are offline" not in rotating.shown, f"a member keeps the broker's key:\n{rotating.shown}")
        hub.words = readme.words_in(shown)

    def the_cluster_follows_a_co_host_to_its_new_address():
        attic.renumber()
        eventually("the founder knows", lambda: attic.address in str(hub_status(hub)["hosts"]))
        await_whole(*machines)
        peers.back_up(attic).restore()

    def the_founder_is_recovered_with_the_new_phrase():
        hub.destroy()
        new = Machine(hub.home, "hub")
        new.sudo("quloud recover --listen 0.0.0.0:4222 --words-file -", given=" ".join(hub.words))
        readme.start(new)
        await_whole(new, garden, attic)

    yield a_cluster_that_cannot_form_is_taken_back
    yield two_hosts_start_without_the_founder_after_a_blackout
    yield a_new_recovery_phrase_reaches_the_co_hosts
    yield the_cluster_follows_a_co_host_to_its_new_address
    yield the_founder_is_recovered_with_the_new_phrase


def servers(internet):
    machines = hub, garden, attic = three_hosts.set_up(internet)
    folder = attic.path("/var/lib/quloud/cohost/server")
    three_hosts.form(*machines)

    def await_restart(machine, cause):
        eventually(f"{machine.name} restarts its server", lambda: cause in machine.log.read_text())
        await_whole(*machines)

    def a_server_that_lost_its_store_gets_a_new_one():
        expect((folder / "store").is_dir(), "the server has a store")
        shutil.rmtree(folder / "store", ignore_errors=True)
        # The server may recreate the folder, and then notices only at the next election.
        with three_hosts.without_power(hub):
            peers.back_up(garden).restore()
        await_restart(attic, "with an empty store")

    def a_frozen_server_is_restarted():
        os.kill(int(hub.path("/var/lib/quloud/broker/broker.pid").read_text()), signal.SIGSTOP)
        await_restart(hub, "it does not respond")
        peers.back_up(hub).restore()

    def the_servers_are_upgraded_one_by_one():
        for machine in reversed(machines):
            shutil.copy(three_hosts.current_server(), machine.path("/srv/nats-server"))
            machine.sudo("quloud config set broker.server /srv/nats-server")
            await_whole(*machines)
            peers.back_up(machine).restore()

    yield a_server_that_lost_its_store_gets_a_new_one
    yield a_frozen_server_is_restarted
    yield the_servers_are_upgraded_one_by_one


def previous_member(internet):
    program = versions.previous_release()
    machines = hub, _, _ = three_hosts.set_up(internet)
    shed = three_hosts.add_member(hub, "shed", program)
    films = peers.back_up(shed)
    three_hosts.form(*machines)

    def it_works_with_the_cluster():
        # That release asks for the roster every five minutes, and when it starts.
        shed.sudo("systemctl stop quloud")
        readme.start(shed)
        eventually("it has the co-hosts' addresses",
                   lambda: machines[2].address.encode() in shed.path("/var/lib/quloud/friends").read_bytes())
        eventually("it restores", lambda: readme.restores(shed, films.snapshot, [films.folder]))
        peers.audit(shed)

    def it_backs_up_without_the_founder():
        hub.sudo("systemctl stop quloud")
        peers.back_up(shed).restore()

    yield it_works_with_the_cluster
    yield it_backs_up_without_the_founder


def takeover(internet):
    hub, garden, attic = three_hosts.set_up(internet)
    of_hub, of_attic = three_hosts.keep_twice(hub), three_hosts.keep_twice(attic)
    peers.await_path(attic, garden, "direct")
    garden.sudo("quloud grant attic 1GiB")
    shed = three_hosts.add_member(hub, "shed")
    shed.sudo("quloud config set links.enabled false")
    eventually("all know of shed", lambda: "shed" in names(garden) & names(attic))
    attic.sudo("quloud delegate add hub")
    garden.sudo("quloud hub takeover", 2).says("hub is online")
    hub.destroy()

    def a_takeover_reaches_a_linked_member_and_waits_for_its_operator():
        garden.sudo("quloud hub takeover").says(f"quloud hub follow garden {garden.address}:4222")
        eventually("attic has heard", lambda: "broker_takeover" in findings(attic))
        expect(hub_status(garden)["awaited"] == ["attic", "shed"], "nobody follows unasked")
        attic.sudo("quloud hub takeover", 2).says("garden has taken over already")
        attic.sudo("quloud hub follow garden")
        of_attic.restore()
        expect(peers.status(attic)["owner"]["chunksBelowQuorum"] > 0, "the copies on the lost host no longer count")
        attic.sudo("quloud delegate").says("no longer a member")
        garden.sudo("quloud friends").says(r"attic .* 1(\.00)? GiB")

    def a_member_without_links_follows_by_address():
        shed.sudo("quloud hub follow garden", 10).says("ADDRESS")
        shed.sudo(f"quloud hub follow attic {garden.address}", 20).says("no takeover that attic has signed")
        shed.sudo(f"quloud hub follow garden {garden.address}")
        eventually("nobody is awaited", lambda: not hub_status(garden)["awaited"])
        eventually("attic has its two copies again", lambda: attic.sudo("quloud heal", None).status == 0)
        peers.audit(attic)
        peers.back_up(garden).restore()

    def the_former_host_recovers_as_a_member():
        new = Machine(hub.home, "hub")
        code = shlex.quote(garden.json("quloud invite hub --ticket")[0]["code"])
        new.sudo(f"quloud join {garden.address} {code} --recover --words-file -", given=" ".join(hub.words))
        new.sudo("quloud restore films --to /srv/restored")
        expect(readme.has_files_of(hub, new, folders=[of_hub.folder]), "its films are as they were")

    yield a_takeover_reaches_a_linked_member_and_waits_for_its_operator
    yield a_member_without_links_follows_by_address
    yield the_former_host_recovers_as_a_member


def missed_removal(internet):
    hub, garden, attic = three_hosts.set_up(internet)
    three_hosts.add_member(hub, "shed")
    eventually("all know of shed", lambda: "shed" in names(garden) & names(attic))
    garden.sudo("systemctl stop quloud")
    hub.sudo("quloud friends remove shed --force")
    eventually("attic knows of the removal", lambda: "shed" not in names(attic))
    hub.sudo("systemctl stop quloud")
    readme.start(garden)

    def a_takeover_does_not_roll_back_a_removal():
        garden.sudo("quloud hub takeover")
        follow = f"quloud hub follow garden {garden.address}"
        attic.sudo(f"{follow} --force", 2).says("quloud friends remove shed")
        garden.sudo("quloud friends remove shed")
        attic.sudo(follow)
        expect("shed" not in names(attic), "shed stays out")

    def a_host_that_returns_is_told_of_the_takeover():
        readme.start(hub)
        eventually("hub has heard", lambda: "broker_takeover" in findings(hub))
        hub.sudo("quloud status", None).says("garden has started a new broker in place of this node")

    yield a_takeover_does_not_roll_back_a_removal
    yield a_host_that_returns_is_told_of_the_takeover


STORIES = {
    "cluster-debian": partial(faults, is_current=False), "cluster-current": partial(faults, is_current=True),
    "cluster-changes": changes, "takeover": takeover, "takeover-removal": missed_removal,
    "cluster-obstacles": obstacles, "cluster-servers": servers, "cluster-previous": previous_member,
}
