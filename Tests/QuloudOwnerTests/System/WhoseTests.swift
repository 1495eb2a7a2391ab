import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// What is signed names whose it is and for what: nobody gains by having it done for themselves, or elsewhere.
    @Suite struct WhoseTests {
        /// The same order under a stranger's own keys.
        private static func stolen(_ ticket: [UInt8], by stranger: OwnerKeys) -> [UInt8]? {
            guard let request = try? StoreRequest.verified(ticket),
                let claim = try? stranger.ownership.keys(of: request.chunk),
                let retrieval = try? stranger.own.retrievalKeys(of: request.chunk)
            else { return nil }
            let own = StoreRequest(
                chunk: request.chunk, node: request.node, size: request.size, slot: request.slot,
                lease: request.lease, guardFor: request.guardFor, retrievalKey: retrieval.publicPoint,
                ownershipKey: claim.publicPoint, mailbox: request.mailbox, excluded: request.excluded,
                issued: request.issued, expires: request.expires)
            return try? own.signed(with: claim, entropy: SystemEntropy())
        }

        @Test func holdersThatStoreForAStrangerDoNotCount() async throws {
            try await World.with(holders: 4) { world, holders in
                let owner = try world.owner { $0.scatter() }
                owner.tree.fillHome()
                let stranger = try Fixture.owner([UInt8](repeating: 77, count: 32))
                // Two of four holders only ever see the stranger's orders.
                let robbed = Set(holders.prefix(2).map(\.id))
                world.fabric.intercept { crossing in
                    guard crossing.kind == .ticket, case .node(let node) = crossing.address, robbed.contains(node)
                    else {
                        return .pass
                    }
                    let stolen = Instalment.unverified(crossing.bytes).compactMap {
                        Self.stolen($0.bytes, by: stranger)
                    }
                    return .replace(Instalment(stolen).encoded)
                }
                let result = try await owner.backup()
                #expect(try await holders[0].holdings().count > 0 && result.placement.foreignReceipts > 0)
                let requests = NodeRequests(owner.context)
                for (chunk, nodes) in try await owner.replicaMap() {
                    for node in nodes {
                        _ = try await requests.retrieve(owner.handle(of: chunk), from: node, timeout: .seconds(30))
                    }
                }
                #expect(try await owner.restore(result.snapshot) == owner.original)
                #expect(owner.notes.value.contains { $0.text.contains("another owner") })
            }
        }

        @Test func aTicketInAnothersQueueIsNotTaken() async throws {
            try await World.with(holders: 4) { world, holders in
                // Nobody is asked twice: what holders have is what they were asked for.
                let owner = try world.owner { $0.placement.askOthersAfter = .seconds(100_000) }
                owner.tree.fillHome()
                let forwarded = Shared<Set<[UInt8]>>([])
                let connection = world.fabric.owner()
                world.fabric.tap { crossing in
                    guard crossing.kind == .ticket, let chunk = crossing.chunk,
                        forwarded.withLock({ $0.insert(crossing.bytes).inserted })
                    else { return }
                    let others = holders.map { TicketAddress.node($0.id) } + [.lane(0), .lane(5)]
                    let tickets = others.filter { $0 != crossing.address }.map {
                        Ticket(address: $0, chunk: chunk, request: crossing.bytes)
                    }
                    Task { try? await connection.publish(tickets) }
                }
                try await owner.backup()
                let replicas = try await owner.replicaMap()
                for holder in holders {
                    let known = replicas.filter { $0.value.contains(holder.id) }.count
                    #expect(try await holder.holdings().count == known)
                }
                #expect(holders.contains { $0.context.counters.values.dropped["misdirected", default: 0] > 0 })
            }
        }

        /// `[owner] lease` may be longer than what a holder gives anybody.
        @Test func theLeaseOnRecordIsTheOneThatWasGranted() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner { $0.lease = .seconds(1000 * 86_400) }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                try await compareBooks(owner, holders)
                owner.pass(.seconds(200 * 86_400))
                _ = try await RenewLeases(owner.context).run()
                try await compareBooks(owner, holders)
            }
        }

        private func compareBooks(_ owner: TestOwner, _ holders: [TestHolder]) async throws {
            let replicas = try await owner.catalog.replicas(after: nil, on: nil, limit: 10_000)
            #expect(!replicas.isEmpty)
            for holder in holders {
                let held = try await holder.holdings()
                for replica in replicas where replica.node == holder.id {
                    let holding = try #require(held.first { $0.chunk == replica.chunk })
                    #expect(replica.leaseUntil == holding.leaseUntil && replica.state.counts)
                }
            }
        }

        @Test func whatIsProvedOutOfTheTrashIsRenewedOutOfIt() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner { $0.guardFor = .zero }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let held = try await holders[0].holdings().map(\.chunk)
                _ = try await NodeRequests(owner.context).release(owner.handles(of: held), at: holders[0].id)
                let trashed = try await holders[0].holdings()
                #expect(trashed.allSatisfy { $0.state == .trashed && $0.leaseUntil > world.time.now })
                let audit = try await owner.audit()
                #expect(audit.lost.isEmpty && audit.valid == audit.challenged)
                #expect(try await holders[0].holdings().allSatisfy { $0.state == .stored })
                try await compareBooks(owner, holders)
            }
        }

        /// Found by the model of the protocol: a broker may hold the word back until the chunk was placed there again.
        @Test func whatAnEarlierRunSaysOfSurplusIsNotAboutALaterOne() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let earlier = try #require(try await owner.catalog.mailboxes().first).id
                let chunk = try #require(try await holders[0].holdings().first?.chunk)
                // Placed again in a later run, where the holder finds that it has it.
                for replica in try await owner.catalog.replicas(of: [chunk])[chunk, default: []]
                where replica.node == holders[0].id {
                    try await owner.catalog.apply([ReplicaChange(replica, .lose(.silent, at: world.time.now))])
                }
                #expect(try await owner.heal().replicasPlaced == 1)
                let later = try #require(try await owner.catalog.mailboxes().first).id
                #expect(later != earlier)
                let requests = NodeRequests(owner.context)
                try await requests.commit(
                    [owner.handle(of: chunk)], winners: [holders[1].id], of: earlier, at: holders[0].id)
                #expect(try await holders[0].holdings().allSatisfy { $0.state == .stored })
                try await requests.commit(
                    [owner.handle(of: chunk)], winners: [holders[1].id], of: later, at: holders[0].id)
                #expect(try await holders[0].holdings().count(where: { $0.state == .trashed }) == 1)
            }
        }

        @Test func surplusGoesThroughTheTrash() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let chunk = try #require(try await holders[0].holdings().first?.chunk)
                let requests = NodeRequests(owner.context)
                let run = try #require(try await owner.catalog.mailboxes().first).id
                try await requests.commit(
                    [owner.handle(of: chunk)], winners: [holders[1].id], of: run, at: holders[0].id)
                #expect(try await ExpireLeases(holders[0].context).sweep() == 0)
                let held = try await holders[0].holdings()
                #expect(held.count(where: { $0.state == .trashed }) == 1)
                _ = try await requests.retrieve(owner.handle(of: chunk), from: holders[0].id, timeout: .seconds(30))
                owner.pass(holders[0].context.settings.trash + .seconds(60))
                #expect(try await ExpireLeases(holders[0].context).sweep() == 1)
            }
        }
    }
}
