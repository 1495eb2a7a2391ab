import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder

extension SystemTests {
    /// What a holder does with the data of an owner that renews nothing.
    @Suite struct ExpiredDataTests {
        private static let day = Duration.seconds(86_400)

        private func deadOwner(in world: World, bytes: Int) async throws -> (TestOwner, Snapshot) {
            let owner = try world.owner { $0.quorum = 1 }
            owner.tree.write("/home/file", SeededEntropy(seed: 1).bytes(bytes))
            return (owner, try await owner.backup().snapshot)
        }

        private func sweep(_ holder: TestHolder, forDays days: Int, _ world: World) async throws {
            for _ in 0..<days / 10 {
                world.time.pass(Self.day * 10)
                _ = try await ExpireLeases(holder.context).sweep()
            }
        }

        @Test func aDeadOwnersDataStaysWhileThereIsSpace() async throws {
            try await World.with(holders: 1) { world, holders in
                let (owner, _) = try await deadOwner(in: world, bytes: 200_000)
                try await sweep(holders[0], forDays: 800, world)
                let heir = try world.owner { $0.quorum = 1 }
                _ = try await heir.recover()
                let snapshot = try #require(try await heir.catalog.snapshots().first)
                #expect(try await heir.restore(snapshot) == owner.original)
                _ = try await RenewLeases(heir.context).run()
                #expect(try await holders[0].holdings().allSatisfy { $0.leaseUntil > world.time.now })
            }
        }

        @Test func aRecoveredMemberIsNamedOnceItHasTakenOverItsChunks() async throws {
            try await World.with(holders: 1) { world, holders in
                let context = holders[0].context
                let (lost, recovered, idle) = (NodeID.numbered(71), NodeID.numbered(72), NodeID.numbered(73))
                let owner = try world.owner(connection: world.fabric.owner(as: lost)) { $0.quorum = 1 }
                owner.tree.write("/home/file", SeededEntropy(seed: 1).bytes(200_000))
                try await owner.backup()
                let heir = try world.owner(connection: world.fabric.owner(as: recovered)) { $0.quorum = 1 }
                _ = try await heir.recover()
                let chunks = try await heir.handles(of: holders[0].holdings().map(\.chunk))
                _ = try await NodeRequests(heir.context).renew(chunks, at: holders[0].id)
                #expect(try await MemberHoldings.all(in: context).map(\.node) == [recovered])

                // Node ids cost nothing, so one that proves no chunk is not remembered.
                let other = try world.owner(2, connection: world.fabric.owner(as: idle))
                let claimed = chunks.map { ChunkHandle($0.id, in: other.context.keys.own.epoch) }
                _ = try await NodeRequests(other.context).renew(claimed, at: holders[0].id)
                #expect(context.members.node(tagged: context.keys.memberTag(idle)) == nil)
            }
        }

        @Test func expiredDataMakesWayForANewBackupAndOnlyAsFarAsNeeded() async throws {
            try await World.with(holders: 0) { world, _ in
                let holder = try await world.join(1) { $0.capacityBytes = 6 << 20 }
                _ = try await deadOwner(in: world, bytes: 4 << 20)
                let old = Set(try await holder.holdings().map(\.key))
                let other = try world.owner(2) { $0.quorum = 1 }
                other.tree.write("/home/file", SeededEntropy(seed: 2).bytes(3 << 20))
                // Just expired: the holder's clock may be wrong, so nothing goes yet.
                world.time.pass(Self.day * 181)
                await #expect(throws: DestinationsFull.self) { try await other.backup() }
                #expect(try await old.isSubset(of: holder.holdings().map(\.key)))

                world.time.pass(Self.day * 7)
                let snapshot = try await other.backup().snapshot
                #expect(try await other.restore(snapshot) == other.original)
                let left = try await holder.holdings().count { old.contains($0.key) }
                #expect(left > 0 && left < old.count)
                #expect(try await holder.index.usage().storedBytes <= 6 << 20)
            }
        }

        @Test func theHolderIsWarnedWeeksAheadAndCanExtendTheLeases() async throws {
            try await World.with(holders: 1) { world, holders in
                let context = holders[0].context
                _ = try await deadOwner(in: world, bytes: 200_000)
                world.time.pass(Self.day * 100)
                #expect(try await MemberHoldings.all(in: context).map(\.lapsesAt) == [nil])
                world.time.pass(Self.day * 40)
                let member = try #require(try await MemberHoldings.all(in: context).first)
                #expect(member.node != nil)
                #expect(try await member.lapsesAt == holders[0].holdings().map(\.leaseUntil).max())

                let end = world.time.now.advanced(by: Self.day * 365)
                let extended = try await OverrideTerms(context, member: member.tag).extendLeases(until: end)
                #expect(try await extended == holders[0].holdings().count)
                #expect(try await holders[0].holdings().allSatisfy { $0.leaseUntil == end })
                #expect(try await MemberHoldings.all(in: context).map(\.lapsesAt) == [nil])
            }
        }

        @Test func aShortLeaseThatIsRenewedIsNoWarning() {
            let now = Timestamp(seconds: 0)
            #expect(!LeaseRule.isLapsing(end: now.advanced(by: Self.day * 5), lease: Self.day * 10, now: now))
            #expect(LeaseRule.isLapsing(end: now.advanced(by: Self.day * 3), lease: Self.day * 10, now: now))
        }

        @Test func takingBackAQuotaDeletesExpiredDataOnly() async throws {
            try await World.with(holders: 1) { world, holders in
                let context = holders[0].context
                _ = try await deadOwner(in: world, bytes: 200_000)
                let member = try #require(try await MemberHoldings.all(in: context).first?.node)
                try context.grants.set(Grant(bytes: 0, returnBy: world.time.now), for: member)
                try await sweep(holders[0], forDays: 170, world)
                #expect(try await holders[0].index.usage().trashedChunks == 0)
                #expect(try await !holders[0].holdings().isEmpty)
                try await sweep(holders[0], forDays: 30, world)
                #expect(try await holders[0].holdings().isEmpty)
            }
        }
    }
}
