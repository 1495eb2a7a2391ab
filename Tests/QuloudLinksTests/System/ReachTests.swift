import QuloudCore
import QuloudLinks
import QuloudOwner
import QuloudTestKit
import Testing

extension LinkSystemTests {
    @Suite struct ReachTests {
        @Test func aHolderBehindNATDialsBack() async throws {
            try await World.with { world in
                let (node, holders) = try await world.members(holders: [.holder])
                holders[0].carrier.isReachable = false
                node.exchangeAddresses()
                await node.links.survey()
                try await eventually { node.isLinked(to: holders[0]) && holders[0].isLinked(to: node) }
                let dialled = PeerPath.direct(node.endpoint, isLocal: false, isIncoming: false)
                #expect(holders[0].links.paths[node.id] == dialled)

                let owner = try TestOwner(on: node, quorum: 1)
                let snapshot = try await owner.backup().snapshot
                #expect(try await owner.restores(snapshot))
                #expect(world.relayed.all.count == 0)
            }
        }

        @Test func twoNodesBehindNATUseTheRelay() async throws {
            try await World.with { world in
                let (node, holders) = try await world.members(holders: [.holder])
                node.carrier.isReachable = false
                holders[0].carrier.isReachable = false
                node.exchangeAddresses()
                let owner = try TestOwner(on: node, quorum: 1)
                let result = try await world.time.flowing { try await owner.backup() }
                #expect(result.chunksBelowQuorum == 0)
                let unreachable = PeerPath.relayed(.unreachable)
                try await world.time.flow(until: { node.links.paths[holders[0].id] == unreachable })
            }
        }

        @Test func loopbackLinkLocalAndMulticastAddressesAreNeverDialled() async throws {
            try await World.with { world in
                let (node, holders) = try await world.members(holders: [.holder])
                let forbidden = try [
                    "127.0.0.1", "::1", "169.254.1.1", "fe80::1", "224.0.0.251", "ff02::fb", "0.0.0.0",
                ]
                .map { try endpoint($0) }
                let closed = Endpoint(holders[0].endpoint.ip, port: 9)
                world.network.setAddresses(forbidden.map(\.ip), for: "trap.example")
                var told: [LinkAddress] = forbidden.map { LinkAddress.endpoint($0) }
                told += [.name("trap.example", port: 4223), .name("::ffff:127.0.0.1", port: 4223), .endpoint(closed)]
                try node.remember(told, of: holders[0].id)
                for sighting in forbidden { node.links.found(holders[0].id, at: sighting) }
                await node.links.survey()
                #expect(world.network.dials.map(\.endpoint) == [closed])
            }
        }

        @Test func anotherNodeAtAMembersAddressGetsNoLink() async throws {
            try await World.with { world in
                let (node, holders) = try await world.members(holders: [.relayedHolder])
                let impostor = try await world.add(9, .holder)
                impostor.links.setMembers([node.id: MemberRole.usual])
                try node.remember([.endpoint(impostor.endpoint)], of: holders[0].id)
                await node.links.survey()
                #expect(world.network.dials.count == 1)
                #expect(node.carrier.bytesSent == 0)
                #expect(!node.isLinked(to: holders[0]))
            }
        }

        @Test func withoutTheBrokerLinkedHoldersAreReadAndTheOthersAreNotBlamed() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder, .relayedHolder])
                let owner = try TestOwner(on: node, quorum: 3)
                let snapshot = try await owner.backup().snapshot
                let (unlinked, held) = (holders[2].id, try await holders[2].holdings().count)
                world.broker.setReachable(false)
                #expect(try await owner.restores(snapshot))

                let audit = try await owner.audit()
                #expect(audit.valid == 2 * held)
                #expect(audit.unasked == [unlinked: held])
                #expect(audit.silent.isEmpty && audit.lost.isEmpty && audit.wasBrokerAway)
                let silences = try await owner.context.catalog.silences()
                #expect(silences[unlinked]?.missedAt == nil)
            }
        }

        @Test func aLinkedHolderThatHasLostTheBrokerIsHeard() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                let owner = try TestOwner(on: node, quorum: 2)
                let all = Set<NodeID>(holders.map(\.id))
                holders[1].connection.setCut(true)
                let found = try await Discovery(owner.context.with(owner.context.policy.overLinks)).holders(
                    expecting: all)
                let heard = Set<NodeID>(found.map(\.node))
                #expect(heard == all)
            }
        }

        @Test func withoutTheBrokerAFetchWaitsForItsLastLinkToReturn() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder])
                let holder = holders[0]
                let owner = try TestOwner(on: node, quorum: 1) { settings in
                    settings.brokerPatience = .zero
                    settings.linkPatience = .seconds(86_400)
                }
                try await owner.backup()
                let chunk = try await owner.chunk(at: holder)
                world.broker.setReachable(false)
                holder.carrier.stopListening()
                world.network.breakLinks(between: node.id, and: holder.id)
                try await eventually { !node.isLinked(to: holder) && !holder.isLinked(to: node) }

                let isFetched = Latest<Bool?>(nil)
                let fetching = Task<Void, Never> {
                    let sealed = try? await ChunkFetcher(owner.context).fromHolders(chunk)
                    isFetched.set(sealed != nil)
                }
                defer { fetching.cancel() }
                try await world.time.flow(until: { owner.context.broker.problem != nil || isFetched.value != nil })
                try #require(isFetched.value == nil)
                try await world.link(holder, to: node)
                try await world.time.flow(until: { isFetched.value != nil })
                #expect(isFetched.value == true)
            }
        }

        @Test func aRestartedNodeFindsItsHoldersWithoutTheBroker() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder])
                try await eventually { node.book.value.peers[holders[0].id]?.worked != nil }
                let saved = try AddressBook(encoded: node.book.value.encoded)
                await node.stop()
                world.broker.setReachable(false)

                let restarted = try await world.add(1, .owner, book: saved)
                world.enrol([restarted, holders[0]])
                restarted.exchangeAddresses()
                #expect(await restarted.links.reachesAnyHolder())
            }
        }
    }
}
