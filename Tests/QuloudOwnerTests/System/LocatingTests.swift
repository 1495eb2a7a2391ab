import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// How long a recovery waits for holders that do not answer.
    @Suite struct LocatingTests {
        /// Answers bear no name: one that never comes must not hide the others.
        @Test func aSilentHolderHidesNothingOfTheOthers() async throws {
            try await World.with(holders: 4) { world, holders in
                let owner = try world.owner { $0.quorum = 3 }
                for number in 0..<12 {
                    owner.tree.write("/home/file \(number)", testBytes(200_000, seed: UInt64(number)))
                    try await owner.backup()
                    owner.pass(.seconds(10))
                }
                holders[3].cheat.withLock {
                    $0 = { question, honest in question.kind == .locate ? nil : await honest(question) }
                }
                let again = try world.owner(catalog: InMemoryOwnerCatalog()) { $0.quorum = 3 }
                let recovered = try await again.recover()
                #expect(recovered.missingChunks == 0 && recovered.snapshots.count == 12)
                let silent = holders[3].id
                let known = try await owner.replicaMap()
                for (chunk, nodes) in try await again.replicaMap() {
                    #expect(nodes == known[chunk, default: []].subtracting([silent]))
                }
            }
        }

        /// Sums over another number of blocks are wrong, however honest the node.
        @Test func noHolderSaysHowLongAChunkIs() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.fillHome()
                try await owner.backup()
                let liar = holders[0]
                for var holding in try await liar.holdings() {
                    var terms = try #require(liar.context.terms(of: holding)).encoded
                    // The size, behind three keys: 896 KiB.
                    terms.replaceSubrange(96..<100, with: [0, 14, 0, 0])
                    holding.sealedTerms = try HoldingTerms(encoded: terms).sealed(by: liar.keys, key: holding.key)
                    try await liar.index.commit([holding])
                }
                let again = try world.owner { $0.quorum = 2 }
                _ = try await again.recover()
                let audit = try await again.audit()
                #expect(audit.lost.isEmpty && audit.bySums > 0)
            }
        }

        /// Anybody may say that he has a chunk: it counts for nothing until it is proved.
        @Test(arguments: [true, false]) func whatHealingFindsHasToBeProved(proves: Bool) async throws {
            try await World.with(holders: 4) { world, holders in
                let owner = try world.owner { $0.quorum = 3 }
                owner.tree.fillHome()
                try await owner.backup()
                holders[3].cheat.withLock {
                    $0 = { question, honest in question.kind == .locate ? nil : await honest(question) }
                }
                let again = try world.owner(catalog: InMemoryOwnerCatalog()) { $0.quorum = 3 }
                _ = try await again.recover()
                #expect(try await !again.replicaMap().values.allSatisfy { $0.count >= 3 })
                holders[3].cheat.withLock {
                    $0 = { question, honest in
                        question.kind == .prove && !proves ? nil : await honest(question)
                    }
                }
                let healed = try await again.heal()
                #expect(healed.stillBelow == 0 && healed.chunks > 0)
                #expect((healed.replicasPlaced == 0) == proves && (healed.fetchedBytes == 0) == proves)
            }
        }

        @Test func theOwnHoldersAnswerDoesNotStandInForAnother() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner(ownNode: holders[0].id) { $0.quorum = 2 }
                holders[0].isOwnMailbox.withLock { $0 = { _ in true } }
                owner.tree.write("/home/one", [1])
                let chunk = try await owner.backup().snapshot.manifest.id
                let all = Set(holders.map(\.id))
                let destinations = owner.context.destinations
                while !destinations.table.hasOwnHolder || destinations.table.expectedAnswers != 2 {
                    _ = try await Discovery(owner.context).holders(expecting: all)
                }
                let time = world.time
                holders[2].cheat.withLock {
                    $0 = { question, honest in
                        try? await time.sleep(for: .seconds(5))
                        return await honest(question)
                    }
                }
                let handles = try await owner.context.handles(of: [chunk])
                let found = try await Locator(owner.context).find(handles, answers: 2, within: .seconds(3600))
                #expect(found.receipts[chunk]?.count == 2)
            }
        }

        @Test func emptyWordsAreHeardAFewTimesOnly() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/one", [1])
                let chunk = try await owner.backup().snapshot.manifest.id
                owner.catalog.forget(ReplicaID(chunk, at: holders[0].id))
                try await holders[0].deleteBlobs()
                let (rows, first) = (try await holders[0].holdings(), world.crossings.value.count)
                var unlisted = UnlistedCopies(owner.context, SourceResealer(owner.context, tree: owner.tree))
                for _ in 0..<10 {
                    try await holders[0].index.commit(rows)
                    try await unlisted.learn(Array(try await owner.catalog.chunks([chunk]).values))
                }
                let asked = world.crossings.value[first...].count { $0.kind == .question(.prove) }
                #expect((1...UnlistedCopies.disappointmentsMax).contains(asked))
            }
        }
    }
}
