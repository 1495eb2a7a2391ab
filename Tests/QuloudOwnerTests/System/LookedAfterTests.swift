import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// What counts as stored is looked after, whoever forgets to.
    @Suite struct LookedAfterTests {
        /// `quloud backup` from cron, and no node that runs.
        @Test func aBackupRenewsLeases() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner { $0.lease = .seconds(10 * 86_400) }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                owner.pass(.seconds(6 * 86_400))
                #expect(try await owner.backup().isProtected)
                let leases = try await owner.catalog.replicas(after: nil, on: nil, limit: 1000).map(\.leaseUntil)
                #expect(leases.allSatisfy { $0.since(owner.time.now) > .seconds(9 * 86_400) })
            }
        }

        /// Holders have let go of everything by then: the next backup finds out, and places it anew.
        @Test func aBackupDoesNotCallStoredWhatHoldersLetGo() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner { $0.lease = .seconds(10 * 86_400) }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                for holder in holders { try holder.context.departure.set(world.time.now) }
                for _ in 0..<2 {
                    owner.pass(.seconds(11 * 86_400))
                    for holder in holders { _ = try await ExpireLeases(holder.context).sweep() }
                }
                for holder in holders { try holder.context.departure.set(nil) }
                for holder in holders { #expect(try await holder.holdings().isEmpty) }
                let again = try await owner.backup()
                #expect(again.isProtected)
                #expect(try await owner.restore(again.snapshot) == owner.original)
            }
        }

        /// The only holder of a manifest was away at the recovery: what the snapshot needs is known once it is back.
        @Test func aSnapshotWhoseManifestWasAwayIsLookedAfterLater() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(200_000))
                let manifest = try await owner.backup().snapshot.manifest.id
                var away: [(TestHolder, Holding)] = []
                for holder in holders {
                    for holding in try await holder.holdings() where holding.chunk == manifest {
                        away.append((holder, holding))
                        try await holder.index.lose([holding.key])
                    }
                }
                let again = try world.owner()
                #expect(try await again.recover().unlearnt == 1)
                for (holder, holding) in away { try await holder.index.commit([holding]) }
                #expect(try await again.heal().stillBelow == 0)
                #expect(try await again.catalog.unlearnt().isEmpty)
                let known = Set(try await again.replicaMap().keys)
                #expect(known.isSuperset(of: try await owner.replicaMap().keys))
            }
        }

        /// The one before was interrupted when it had noted the chunks, and not yet who has them.
        @Test func whatARecoveryBeganToLearnTheNextLearns() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let held = try await owner.replicaMap()
                let again = try world.owner()
                try await again.catalog.prepare(
                    try await owner.catalog.chunks(Array(held.keys)).values.map {
                        PreparedChunk(chunk: $0, source: [], wasPlaced: true)
                    })
                _ = try await again.recover()
                #expect(try await again.replicaMap() == held)
            }
        }

        /// It answers all but the challenges that it would fail.
        @Test func aHolderThatPicksItsChallengesIsFoundOut() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner {
                    $0.grace = .seconds(3 * 3600)
                    $0.auditBatchBytes = 1
                }
                owner.tree.fillHome()
                try await owner.backup()
                let lost = try #require(try await holders[0].holdings().first)
                holders[0].blobs.lose([lost.key])
                holders[0].cheat.withLock {
                    $0 = { question, honest in
                        guard question.kind == .prove, let request = try? ProofRequest.parse(question.request).0,
                            request.chunks.contains(lost.chunk)
                        else { return await honest(question) }
                        return nil
                    }
                }
                var found: [Replica] = []
                for _ in 0..<4 {
                    found += try await owner.audit().lost
                    owner.pass(.seconds(7000))
                }
                #expect(found.map(\.chunk) == [lost.chunk] && found.map(\.node) == [holders[0].id])
            }
        }

        /// A disk that is not mounted.
        @Test func anEmptyFolderThatHadFilesIsNotSilentlyBackedUp() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/file", [1, 2, 3])
                try await owner.backup()
                owner.tree.remove("/home/file")
                #expect(try await owner.backup().progress.problems == 1)
                #expect(owner.notes.value.contains { $0.text.contains("missing from the last backup") })
            }
        }
    }
}
