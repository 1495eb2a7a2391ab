import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    @Suite struct DrillTests {
        private func drill(_ owner: TestOwner, _ snapshot: Snapshot, files: Int = 1000) async throws -> DrillResult {
            try await Drill(owner.context, tree: owner.tree, observer: { _ in }).run(snapshot, files: files)
        }

        @Test func everyFileComesBackAndIsCompared() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                let whole = try await drill(owner, snapshot)
                #expect(whole.failed.isEmpty && whole.compared == whole.files && whole.firstFile != nil)
                #expect(whole.files > 220 && whole.bytes > 5_000_000)
                #expect(try await drill(owner, snapshot, files: 7).files == 7)
                // What has changed since says nothing.
                owner.tree.write("/home/one", [8, 9])
                let after = try await drill(owner, snapshot)
                #expect(after.failed.isEmpty && after.compared == whole.compared - 1)
            }
        }

        @Test func aLargeFileIsComparedInRanges() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/image", testBytes(12_000_000, seed: 1))
                let snapshot = try await owner.backup().snapshot
                let drill = Drill(owner.context, tree: owner.tree, wholeSizeMax: 1 << 20) { _ in }
                let result = try await drill.run(snapshot, files: 1)
                #expect(result.files == 1 && result.compared == 1 && (1..<12_000_000).contains(result.bytes))
            }
        }

        /// Nothing that this machine keeps may make up for what holders lost.
        @Test func aListThatHoldersLostIsNoSuccess() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/a", testBytes(100_000, seed: 1))
                let snapshot = try await owner.backup().snapshot
                for holder in holders {
                    let lost = try await holder.holdings().filter { $0.chunk == snapshot.manifest.id }
                    holder.blobs.lose(lost.map(\.key))
                }
                await #expect(throws: ChunkUnavailable.self) { _ = try await drill(owner, snapshot) }
            }
        }

        @Test func aFileThatHoldersLostIsNamed() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/a", testBytes(2_000_000, seed: 1))
                owner.tree.write("/home/b", testBytes(2_000_000, seed: 2))
                let snapshot = try await owner.backup().snapshot
                let entry = try await SnapshotBrowser(owner.context).entry(
                    at: try #require(TreePath(Array("home/a".utf8))), in: snapshot)
                let chunks = Set(entry?.record.segments.map(\.chunk.id) ?? [])
                for holder in holders {
                    let lost = try await holder.holdings().filter { chunks.contains($0.chunk) }
                    holder.blobs.lose(lost.map(\.key))
                }
                let result = try await drill(owner, snapshot)
                #expect(result.failed.map(\.description) == ["home/a"] && result.files == 1)
            }
        }
    }
}
