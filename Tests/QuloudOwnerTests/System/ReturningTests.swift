import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Nodes that were given up for their silence, and are back.
    @Suite struct ReturningTests {
        /// Audits of what is due, as the daemon makes them: again while anything came of the last. Returns how many.
        private func auditDue(_ owner: TestOwner, most: Int = 50) async throws -> Int {
            for round in 0..<most {
                guard try await Audit.isDue(owner.context) else { return round }
                let result = try await owner.audit(.due)
                guard result.challenged + result.released > 0 else { return round }
            }
            return most
        }

        private func giveUp(_ node: TestHolder, of owner: TestOwner) async throws -> Int {
            let there = try await owner.catalog.replicas(after: nil, on: node.id, limit: 100)
            let now = owner.time.now
            try await owner.catalog.overwrite(
                there.map { replica in
                    var lost = replica
                    lost.state = .lost(.silent, at: now)
                    return lost
                })
            return there.count
        }

        private func backedUp(
            _ world: World, quorum: Int
        ) async throws -> TestOwner {
            let owner = try world.owner { $0.quorum = quorum }
            owner.tree.write("/home/file", testBytes(200_000))
            try await owner.backup()
            owner.pass(.seconds(660))
            _ = try await auditDue(owner)
            return owner
        }

        private func see(_ node: TestHolder, again owner: TestOwner, after pause: Duration) async throws {
            #expect(try await owner.lookAround(after: pause).present.contains(node.id))
        }

        /// A disk with one unreadable sector: its excuses changed nothing, and it was challenged again without a pause.
        @Test func oneThatIsBusyIsAskedAgainAfterAPause() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try await backedUp(world, quorum: 3)
                let count = try await giveUp(holders[0], of: owner)
                let keys = holders[0].keys
                holders[0].cheat.withLock { cheat in
                    cheat = { question, honest in
                        guard question.kind == .prove, let request = try? ProofRequest.parse(question.request).0 else {
                            return await honest(question)
                        }
                        return ProofResponse(
                            node: keys.id, time: world.time.now, answers: request.chunks.map { _ in .busy },
                            sums: request.emptySums
                        ).signed(by: keys.identity, request: SHA256.hash(question.request))
                    }
                }
                try await see(holders[0], again: owner, after: .seconds(1))
                #expect(count > 0)
                #expect(try await auditDue(owner) == 1)
            }
        }

        /// With a new disk it has nothing to let go, and that settles its old copies.
        @Test func oneThatHasNothingLeftIsSettled() async throws {
            try await World.with(holders: 4) { world, holders in
                let owner = try await backedUp(world, quorum: 2)
                let held = try await owner.replicaMap().values.joined()
                let node = try #require(holders.first { held.contains($0.id) })
                let count = try await giveUp(node, of: owner)
                try await node.index.lose(try await node.holdings().map(\.key))
                #expect(try await owner.heal().stillBelow == 0)
                try await see(node, again: owner, after: .seconds(60))
                _ = try await auditDue(owner)
                #expect(count > 0)
                let left = try await owner.catalog.replicasLostBySilence(on: node.id, after: nil, limit: 100)
                #expect(left.isEmpty)
            }
        }

        /// Ids cost nothing: many of them that lie about the time keep an owner from nothing.
        @Test func strangersDoNotSayWhatTheTimeIs() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(200_000))
                let snapshot = try await owner.backup().snapshot
                for number in 5..<10 {
                    let time = ShiftedTime(base: world.time, by: .seconds(86_400))
                    _ = try await world.join(UInt8(number), time: time) { $0.capacityBytes = 0 }
                }
                try await owner.backup()
                #expect(try await owner.restore(snapshot) == owner.original)
                #expect(try await owner.audit().valid > 0)
                let later = try world.owner()
                #expect(try await later.recover().snapshots.count == 2)
            }
        }
    }
}
