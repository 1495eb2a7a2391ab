import QuloudCrypto
import QuloudFixtures
import QuloudRuntime
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder
@testable import QuloudOwner

extension SystemTests {
    /// All that a node keeps for an owner.
    @Suite struct StockTests {
        private func withStock(
            _ body: (World, [TestHolder], TestOwner, Snapshot) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner {
                    $0.largeFrom = 5
                    $0.guardFor = .zero
                }
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                // What was placed a moment ago may be in the sums or not.
                owner.pass(.seconds(60))
                try await body(world, holders, owner, snapshot)
            }
        }

        private func copies(_ owner: TestOwner) async throws -> Int {
            try await owner.replicaMap().values.reduce(0) { $0 + $1.count }
        }

        /// It is there whenever the owner looks around, and gone as soon as it is asked for a proof.
        @Test func aNodeThatDucksIsGivenUp() async throws {
            try await withStock { world, holders, first, _ in
                let owner = try world.owner(catalog: first.catalog, connection: first.connection) {
                    ($0.largeFrom, $0.coverWithin, $0.grace) = (5, .seconds(3600), .seconds(4 * 3600))
                }
                let isHiding = Shared(false)
                holders[0].cheat.withLock { cheat in
                    cheat = { question, honest in
                        if question.kind == .prove { isHiding.withLock { $0 = true } }
                        return isHiding.value ? nil : await honest(question)
                    }
                }
                func counts() async throws -> Bool { try await owner.catalog.nextAudits()[holders[0].id] != nil }
                for _ in 0..<14 where try await counts() {
                    isHiding.withLock { $0 = false }
                    owner.live(.seconds(7200))
                    _ = try await owner.audit(.due)
                }
                #expect(try await !counts())
            }
        }

        /// A copy beyond the quorum that no book tells of would use up the quota.
        @Test func straysAreLetGo() async throws {
            try await withStock { _, holders, owner, _ in
                let stray = try #require(
                    try await owner.catalog.replicas(after: nil, on: holders[0].id, limit: 1).first)
                owner.catalog.forget(stray.id)
                // The two others are enough.
                for quorum in [3, 2] { try await owner.catalog.setQuorum(to: quorum) }
                func isTrashed() async throws -> Bool {
                    try await holders[0].holdings().first { $0.chunk == stray.chunk }?.state == .trashed
                }
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await !isTrashed(), "its receipt may be on its way")
                owner.live(.seconds(2 * 86_400))
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await isTrashed())
                owner.pass(.seconds(60))
                let again = try await owner.audit()
                #expect(again.bySums == again.valid)
                #expect(again.valid == (try await copies(owner)))
            }
        }

        /// A machine that was put back from an image does not know what it backed up later.
        @Test func anOldCatalogLetsNothingGo() async throws {
            try await withStock { world, holders, owner, _ in
                let later = try world.owner(connection: owner.connection) { $0.guardFor = .zero }
                _ = try await later.recover()
                later.tree.write("/home/new", testBytes(300_000, seed: 77))
                try await later.backup()
                let wanted = try await later.replicaMap()
                owner.live(.seconds(2 * 86_400))
                #expect(try await owner.audit().lost.isEmpty)
                for holder in holders {
                    #expect(try await holder.holdings().allSatisfy { wanted[$0.chunk] == nil || $0.state == .stored })
                }
            }
        }

        /// As owners of 0.2 and 0.3 ask.
        @Test func aHolderStillProvesItsWholeStock() async throws {
            try await withStock { _, holders, owner, _ in
                let (node, seed) = (holders[0].id, Bytes32())
                func ask(_ wish: StockRequest.Wish, after: ChunkID?) async throws -> StockResponse.Content? {
                    try await owner.context.peers.answer(from: node, .prove, timeout: .seconds(60)) {
                        StockRequest(wish, context: $0, seed: seed, after: after).encoded
                    } accept: {
                        try? StockResponse.verified(Array($0), from: node, request: $1)
                    }?.content
                }
                let chunks = try await owner.catalog.chunks(holders[0].holdings().map(\.chunk)).values
                guard case .window(let window)? = try await ask(.begin, after: nil),
                    case .sums(let sums)? = try await ask(.sums, after: window.last)
                else { throw CancellationError() }
                var parts: [ProofSums.Part] = []
                for chunk in chunks {
                    parts.append(try await owner.context.vaults.ownership(of: chunk.epoch).proofs.part(chunk))
                }
                #expect(window.isEnd && window.count == chunks.count)
                #expect(owner.context.keys.ownership.proofs.factors.hold(sums, of: parts, seed: seed, node: node))
            }
        }

        /// It reads a tenth of what the first question asks for in the time that it has.
        /// Each seed draws other samples for per-chunk proofs.
        @Test(arguments: UInt64(7)...10) func aSlowHolderProvesEverythingAndHoldsUpNobody(seed: UInt64) async throws {
            try await World.with(holders: 1) { world, holders in
                let slow = try await world.join(2, edit: { $0.auditRate = 4000 })
                let owner = try world.owner(entropy: SeededEntropy(seed: seed)) {
                    $0.quorum = 2
                    $0.chunkSizes = ChunkSizes(least: 16_384, average: 32_768, most: 65_536, bundled: 1024)
                }
                owner.tree.write("/home/file", testBytes(2_000_000))
                try await owner.backup()
                owner.pass(.seconds(40 * 86_400))
                func isProved(_ node: NodeID) async throws -> Bool {
                    try await owner.catalog.replicas(after: nil, on: node, limit: 999).allSatisfy { $0.state == .valid }
                }
                _ = try await owner.audit(.due)
                #expect(try await isProved(holders[0].id))
                #expect(try await !isProved(slow.id))
                owner.live(.seconds(1000))
                for _ in 0..<12 where try await !isProved(slow.id) {
                    #expect(try await owner.audit(.due).undecided == 0)
                }
                #expect(try await isProved(slow.id))
            }
        }
    }
}
