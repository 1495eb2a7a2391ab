import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// What a restore keeps in memory does not grow with a file or a folder.
    @Suite struct HugeRestoreTests {
        private func path(_ text: String) throws -> TreePath { try #require(TreePath(Array(text.utf8))) }

        /// The segments that were the same are not kept, so those of later records come from the manifest again.
        @Test(arguments: [(5, 0), (ManifestRecord.segmentsMax, 0), (ManifestRecord.segmentsMax + 3, 1)])
        func aFileThatDiffersLateFetchesOnlyWhatDiffers(changed: Int, rereads: Int) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                let count = ManifestRecord.segmentsMax + 10
                let pieces = (0..<count).map { (offset: Int64($0 * 160), bytes: [UInt8($0 % 3 + 1), 9]) }
                owner.tree.writeSparse("/home/image", size: Int64(count * 160), pieces: pieces)
                let snapshot = try await owner.backup().snapshot
                let (tree, saved) = (InMemoryTree(), try #require(owner.tree.content(of: "/home/image")))
                var found = saved
                found[changed * 160] = 77
                tree.write("/out/home/image", found)

                let target = tree.restoring(into: "/out", overwrite: true)
                let progress = ProgressMeter(RestoreProgress(), time: world.time, tell: { _ in })
                let writer = RestoreWriter(
                    target: target, progress: progress, remarks: RestoreRemarks(namedMax: 0, note: { _ in }))
                let (fetches, asked) = (WorkQueue<AwaitedSlice.Fetch>(), Shared(0))
                let manifest = ManifestReader(owner.context)
                let reader = RestoreReader(
                    selection: [.base], isCounted: true, target: target, gate: ByteGate(capacity: 1 << 20),
                    cacheSize: 0, fetches: fetches, writer: writer
                ) { path in
                    asked.withLock { $0 += 1 }
                    return try await manifest.segments(of: path, in: snapshot)
                }
                try await reader.begin()
                try await manifest.records(of: snapshot) { try await reader.read($0) }
                try await reader.finish()
                fetches.close()
                writer.close()
                let orders = await fetches.take(count).map(\.order)
                for order in orders { order.deliver(.success(try await ChunkFetcher(owner.context).open(order.ref))) }
                try await writer.work()
                #expect(orders.count == 1 && asked.value == rereads)
                #expect(tree.content(of: "/out/home/image") == saved)
                #expect(progress.value.bytes == Int64(count * 160) && progress.value.problems == 0)
            }
        }

        @Test func aSparseFileCountsWithItsLengthWhetherOrNotItIsRead() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.writeSparse("/home/image", size: 5_000_000, pieces: [(100_000, [1, 2]), (3_000_000, [3])])
                let (read, unchanged) = (try await owner.backup().snapshot, try await owner.backup().snapshot)
                #expect(read.bytes == 5_000_000 && unchanged.bytes == 5_000_000)
                let tree = InMemoryTree()
                for present in [0, 1] {
                    let target = tree.restoring(into: "/out", overwrite: false)
                    let done = try await Restore(owner.context, target: target, observer: { _ in }).run(
                        read, select: [])
                    #expect(done.unchangedFiles == present && done.bytes == 5_000_000 && done.totalBytes == 5_000_000)
                }
            }
        }

        /// `restore --delete` removes what this does not know.
        @Test(arguments: [2, 3, 6, 7]) func aSavedFolderKnowsEveryNameWhateverItsPageSize(pageSize: Int) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                for name in ["B", "a", "c/inner", "c.db", "e", "g"] { owner.tree.write("/home/\(name)", [1]) }
                let snapshot = try await owner.backup().snapshot
                var saved = try await SavedFolder(
                    try path("home"), isSaved: true, in: snapshot, of: SnapshotBrowser(owner.context),
                    pageSize: pageSize)
                var kinds: [SnapshotEntry.Kind?] = []
                for name in ["A", "B", "c", "c.db", "d", "g", "inner", "a", "e"] {
                    kinds.append(try await saved.kind(of: Array(name.utf8)))
                }
                #expect(kinds == [nil, .file, .directory, .file, nil, .file, nil, .file, .file])
                #expect(try await saved.names(like: Array("b".utf8)) == [Array("B".utf8)])
                #expect(try await saved.names(like: Array("G".utf8)) == [Array("g".utf8)])
                #expect(try await saved.names(like: Array("d".utf8)).isEmpty)
                #expect(saved.first.map(\.path) == [try path("home/B"), try path("home/a")])
            }
        }

        @Test func orphanLinksAreHeldInLimitedNumbersAndEachComesOnce() throws {
            let links = try (0..<100).map { (name: try path("b/\($0)"), original: try path("a/\($0 * 7 % 50)")) }
            var passes: [[TreePath: [TreePath]]] = []
            var next: OrphanLinks? = OrphanLinks(countMax: 12)
            while var orphans = next {
                for link in links {
                    orphans.add(link.name, of: link.original)
                    #expect(orphans.names.values.joined().count <= 12)
                }
                passes.append(orphans.names)
                next = orphans.next
            }
            #expect(passes.flatMap(\.values).allSatisfy { $0.count == 2 }, "the names of a file stay together")
            #expect(passes.flatMap(\.values).joined().sorted() == links.map(\.name).sorted())
        }

        @Test func orphanLinksOfSeveralPassesComeBackAsOfOne() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                for number in 0..<9 {
                    owner.tree.write("/home/a/\(number)", testBytes(100, seed: UInt64(number + 1)))
                    owner.tree.makeDirectory("/home/b/\(number % 2)")
                    owner.tree.link("/home/b/\(number % 2)/\(9 - number)", to: "/home/a/\(number)")
                    owner.tree.link("/home/b/z\(number)", to: "/home/a/\(number)")
                }
                let snapshot = try await owner.backup().snapshot
                let target = InMemoryTree()
                var restore = Restore(owner.context, target: target.restoring(into: "/out")) { _ in }
                restore.orphans = OrphanLinks(countMax: 4)
                let done = try await restore.run(snapshot, select: [try path("home/b")])
                #expect(done.files == 9 && done.problems == 0)
                #expect(try await owner.restore(snapshot, select: ["home/b"]) == target.sketch("/out"))
            }
        }
    }
}
