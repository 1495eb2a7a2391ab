import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudLinks

extension LinkSystemTests {
    @Suite struct ChainTests {
        @Test func aHolderThatAvoidsAChainAsksTheOwnerAndNotTheRelay() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder, .holder])
                for holder in holders {
                    try #require(holder.linkedSide.value).state.withLock { state in
                        for other in holders { state.paces.noteFailure(of: other.id, now: world.time.uptime) }
                    }
                }
                let sources = Gathered<ChunkRequest.Source>()
                world.network.intercept { crossing in
                    if case .get(let request)? = try? LinkMessage.parse(crossing.frame) { sources.add(request.source) }
                    return LinkFate.pass
                }
                #expect(try await TestOwner(on: node, quorum: 3).backup().chunksBelowQuorum == 0)
                #expect(sources.all.contains(.owner) && !sources.all.contains(.ownerOrRelay))
                #expect(world.relayed.all.isEmpty)
            }
        }

        @Test func aLargeNetworkChainsOnlyLargeChunks() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                let members: [NodeID] = [node.id] + holders.map(\.id) + (1...20).map { NodeID.numbered($0) }
                for holder in holders {
                    holder.links.setMembers(Dictionary(uniqueKeysWithValues: members.map { ($0, MemberRole.usual) }))
                }
                let sizes = Gathered<Int>()
                world.network.intercept { crossing in
                    if case .question(.chain, let bytes)? = try? LinkMessage.parse(crossing.frame),
                        let ticket = try? StoreRequest.unverified(bytes)
                    {
                        sizes.add(ticket.size)
                    }
                    return LinkFate.pass
                }
                #expect(try await TestOwner(on: node, quorum: 2).backup().chunksBelowQuorum == 0)
                #expect(try #require(sizes.all.min()) > 16 << 10)
                #expect(world.relayed.all.isEmpty)
            }
        }

        @Test func requestsForChunksInTransitDoNotHoldUpOneForAStoredChunk() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                let owner = try TestOwner(on: node, quorum: 2)
                try await owner.backup()
                let (source, next) = (holders[0], holders[1])
                let chunk = try await owner.chunk(at: source)
                let claim = try await owner.context.vaults.ownership(of: chunk.epoch).keys(of: chunk.id)
                let late = Fixture.ticket(.numbered(9), for: next.id, by: claim)
                let arrival = try #require(source.linkedSide.value).cache.expect(late)
                defer { arrival.fulfil(.success([])) }

                let (count, sent) = (16, Gathered<Int>())
                world.network.intercept { crossing in
                    if crossing.from == next.id { sent.add(1) }
                    return LinkFate.pass
                }
                let request = try late.signed(with: claim, entropy: next.entropy)
                let waiting = (0..<count).map { _ in Task { try await next.ask(source, .chain, request) } }
                defer { for task in waiting { task.cancel() } }
                try await eventually { sent.all.count >= count }

                let ticket = Fixture.ticket(chunk.id, for: next.id, by: claim)
                let served = try await next.ask(source, .chain, ticket.signed(with: claim, entropy: next.entropy))
                #expect(served.map { SealedChunk.id(of: $0) } == chunk.id)
            }
        }
    }
}
