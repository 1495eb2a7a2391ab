import QuloudCore
import QuloudCrypto
import QuloudLinks
import QuloudOwner
import QuloudTestKit
import Testing

extension LinkSystemTests {
    @Suite struct AccessTests {
        @Test func aRemovedMembersLinkClosesAndStaysClosed() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                try await eventually { holders[0].book.value.peers[node.id]?.linkedOn ?? 0 > 0 }
                world.enrol(holders)
                try await eventually { !node.isLinked(to: holders[0]) && !node.isLinked(to: holders[1]) }
                #expect(holders[0].isLinked(to: holders[1]))
                #expect(holders[0].book.value.peers[node.id] == nil)

                // The removed node still has the old roster.
                await node.links.survey()
                #expect(!node.isLinked(to: holders[0]) && !node.isLinked(to: holders[1]))
            }
        }

        @Test func aGuestRecoversAndRestoresButCannotRelease() async throws {
            try await World.with { world in
                let (lost, holders) = try await world.linked(holders: [.holder])
                let snapshot = try await TestOwner(on: lost, quorum: 1, edit: { $0.guardFor = .zero }).backup().snapshot
                await lost.stop()
                world.broker.setReachable(false)

                let (friend, guest) = (holders[0], try await world.add(9, .owner))
                try friend.book.change { $0.guests[guest.id] = Fixture.now.advanced(by: .seconds(1)) }
                let rescuer = try await guest.links.connect(toRescuer: .endpoint(friend.endpoint))
                #expect(rescuer == friend.id)
                let owner = try TestOwner(on: guest, quorum: 1) { settings in
                    settings.hasBroker = false
                    settings.brokerPatience = .zero
                }
                let recovered = try await Recover(owner.context, observer: { _ in }).run()
                #expect(recovered.snapshots.map(\.id) == [snapshot.id])
                #expect(recovered.missingChunks == 0)
                #expect(try await owner.restores(snapshot))

                let (chunk, before) = (try await owner.chunk(at: friend), try await friend.holdings())
                // A recovery goes on after this error, and ends at one of the broker.
                await #expect(throws: ChunkUnavailable.self) {
                    try await ChunkFetcher(owner.context).fromHolders(ChunkHandle(ChunkID.numbered(1), in: chunk.epoch))
                }
                await #expect(throws: FabricError.self) {
                    try await world.time.flowing { try await NodeRequests(owner.context).release([chunk], at: rescuer) }
                }
                #expect(try await friend.holdings() == before)
            }
        }

        @Test func aGuestGetsInOnlyWhileItIsAdmitted() async throws {
            try await World.with { world in
                let (friend, guest) = (try await world.add(2, .holder), try await world.add(9, .owner))
                let address = LinkAddress.endpoint(friend.endpoint)
                await #expect(throws: LinkError.self) { try await guest.links.connect(toRescuer: address) }
                try friend.book.change { $0.guests[guest.id] = Fixture.now }
                await #expect(throws: LinkError.self) { try await guest.links.connect(toRescuer: address) }

                try friend.book.change { $0.guests[guest.id] = Fixture.now.advanced(by: .seconds(1)) }
                _ = try await guest.links.connect(toRescuer: address)
                try friend.book.change { $0.guests = [:] }
                friend.links.closeStrangers()
                try await eventually { !guest.isLinked(to: friend) }
            }
        }

        @Test func aChainServesOnlyTheHolderThatTheOwnersTicketNames() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                let owner = try TestOwner(on: node, quorum: 2)
                try await owner.backup()
                let (source, next) = (holders[0], holders[1])
                let chunk = try await owner.chunk(at: source)
                let claim = try await owner.context.vaults.ownership(of: chunk.epoch).keys(of: chunk.id)
                let foreign = try Fixture.owner(2).ownership.keys(of: chunk.id)
                func show(_ ticket: StoreRequest, signedWith keys: ClaimKeys) async throws -> [UInt8]? {
                    try await next.ask(source, .chain, ticket.signed(with: keys, entropy: next.entropy))
                }

                let ticket = Fixture.ticket(chunk.id, for: next.id, by: claim)
                let served = try await show(ticket, signedWith: claim)
                #expect(served.map { SealedChunk.id(of: $0) } == chunk.id)

                let yesterday = Fixture.now.advanced(by: .seconds(-86_400))
                let refused: [(why: String, ticket: StoreRequest, signer: ClaimKeys)] = [
                    ("for another holder", Fixture.ticket(chunk.id, for: source.id, by: claim), claim),
                    ("for a shared queue", Fixture.ticket(chunk.id, for: nil, by: claim), claim),
                    ("expired", Fixture.ticket(chunk.id, for: next.id, by: claim, issued: yesterday), claim),
                    ("forged", ticket, foreign),
                    ("under another key", Fixture.ticket(chunk.id, for: next.id, by: foreign), foreign),
                ]
                for one in refused {
                    let response: [UInt8] = try await show(one.ticket, signedWith: one.signer) ?? []
                    #expect(response.count == 0, "\(one.why)")
                }
            }
        }

        @Test func aRequestIsWorthlessOnAnotherLinkAndOnTheRelay() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                let owner = try TestOwner(on: node, quorum: 2)
                try await owner.backup()
                let (holder, thief) = (holders[0], holders[1])
                let chunk = try await owner.chunk(at: holder)
                let keys = try await owner.context.vaults.keys(of: chunk.epoch).retrievalKeys(of: chunk.id)
                // The holder has not seen its nonce, so only the return address stands in the way.
                let context = RequestContext.fresh(
                    for: holder.id, returnAddress: .link(of: node.id), time: world.time, entropy: node.entropy)
                let request = try OwnershipRequest(.retrieve, context: context, chunks: [chunk.id])
                    .signed(with: { _ in keys }, entropy: node.entropy)

                let stolen = try await thief.ask(holder, .retrieve, request)
                #expect(stolen?.count == nil)
                thief.links.setMembers([:])
                let relayed = try await thief.ask(holder, .retrieve, request)
                #expect(relayed?.count == nil)

                let own = try await node.ask(holder, .retrieve, request)
                #expect(own.map { SealedChunk.id(of: $0) } == chunk.id)
            }
        }
    }
}
