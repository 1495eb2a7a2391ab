import QuloudCore
import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudOwner

extension SystemTests {
    /// Neither a recovery nor a new head pays for the whole history.
    @Suite struct LongHistoryTests {
        private func owner(in world: World, entropy: any Entropy = SystemEntropy()) throws -> TestOwner {
            try world.owner(entropy: entropy) {
                $0.quorum = 1
                $0.manifestSizes = ChunkSizes(least: 256, average: 512, most: 2048)
            }
        }

        /// Snapshots of 600 files that differ in one.
        private func backUp(_ count: Int, with owner: TestOwner) async throws -> [Snapshot] {
            for number in 0..<600 { owner.tree.write("/home/file \(number)", Array("\(number)".utf8)) }
            var snapshots: [Snapshot] = []
            for number in 0..<count {
                owner.tree.write("/home/file 300", testBytes(10 + number))
                snapshots.append(try await owner.backup().snapshot)
            }
            return snapshots
        }

        private func manifestReads(toRecover count: Int) async throws -> Int {
            var reads = 0
            try await World.with(holders: 1) { world, _ in
                // The keys decide where manifests are cut, and with some a changed record moves many later cuts.
                let first = try owner(in: world, entropy: SeededEntropy(seed: 1))
                let snapshots = try await backUp(count, with: first)
                let again = try owner(in: world)
                let result = try await again.recover()
                reads = again.catalog.sealedReads.value
                #expect(result.snapshots.count == count && result.missingChunks == 0)
                let known = try await again.replicaMap()
                for snapshot in snapshots {
                    try await ManifestReader(first.context).records(of: snapshot) { records in
                        #expect(records.flatMap(\.segments).allSatisfy { known[$0.chunk.id] != nil })
                    }
                }
            }
            return reads
        }

        @Test func twentySimilarSnapshotsAreRecoveredAtAboutTheCostOfOne() async throws {
            let one = try await manifestReads(toRecover: 1)
            let twenty = try await manifestReads(toRecover: 20)
            #expect(twenty < one * 2)
        }

        @Test func aLostPartIsMissedInEverySnapshotThatSharesIt() async throws {
            try await World.with(holders: 1) { world, holders in
                let first = try owner(in: world)
                let snapshots = try await backUp(2, with: first)
                let parts = try await snapshots.concurrently { [context = first.context] in
                    try await ManifestReader(context).root(of: $0).parts.joined().map(\.id)
                }
                let shared = try #require(parts[0].last(where: parts[1].contains))
                holders[0].blobs.lose(try await holders[0].holdings().filter { $0.chunk == shared }.map(\.key))
                #expect(try await owner(in: world).recover().unlearnt == 2)
            }
        }

        private func marks(_ count: Int, sequence: (Int) -> UInt64) -> [HeadMark] {
            (0..<count).map { HeadMark(sequence: sequence($0), hash: SHA256.hash(Array("\($0)".utf8))) }
        }

        /// Five years of two heads an hour, and then a day.
        @Test func aListOfYearsSharesAllButKilobytesWithTheOneBefore() {
            let (heads, more) = (5 * 365 * 48, 48)
            let all = marks(heads + more) { UInt64($0) }
            var earlier: Set<Bytes32> = []
            var fresh = 0
            for count in [heads, heads + 1, heads + more] {
                let list = SnapshotList(snapshots: [], history: Array(all.prefix(count)), ring: testBytes(200))
                let bytes = list.encoded
                let ranges = list.chunkRanges(ofSize: bytes.count)
                #expect(bytes.count > 3_500_000 && ranges.count <= HeadContent.chunksMax)
                #expect(ranges.map(\.lowerBound) + [bytes.count] == [0] + ranges.map(\.upperBound))
                if count == heads + 1 { fresh = 0 }
                for range in ranges where earlier.insert(SHA256.hash(Array(bytes[range]))).inserted {
                    fresh += range.count
                }
            }
            #expect(fresh < 16_000)
        }

        @Test func aNewHeadUploadsLittleOfALongListAndSurvivesAPrune() async throws {
            try await World.with(holders: 1) { world, _ in
                let first = try owner(in: world)
                first.tree.write("/home/file", [1])
                try await first.backup()
                let (catalog, old) = (first.catalog, marks(5000) { _ in 0 })
                try await catalog.replace(
                    snapshots: try await catalog.allSnapshots(), unlearnt: [],
                    head: try #require(try await catalog.head()), history: old + (try await catalog.history()),
                    custody: nil)
                try await first.backup()
                let before = try await catalog.summary().sealedBytes
                let newest = try await first.backup().snapshot
                #expect(try await catalog.summary().sealedBytes - before < 16_000)

                _ = try await first.prune()
                let again = try owner(in: world)
                #expect(try await again.recover().snapshots.count == 3)
                #expect(Set(try await again.catalog.history()).isSuperset(of: old))
                #expect(try await again.restore(newest) == first.original)
            }
        }
    }
}
