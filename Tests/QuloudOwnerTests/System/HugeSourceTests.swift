import QuloudCore
import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudOwner

extension SystemTests {
    /// Files with more segments, and folders with more names, than a backup keeps in memory.
    @Suite struct HugeSourceTests {
        private static let (image, segmentCount, segmentSize) = ("/home/image", 5000, 64)

        private func writeImage(_ owner: TestOwner) {
            let size = Self.segmentSize
            let bytes = testBytes(Self.segmentCount * size, seed: 5)
            let pieces = (0..<Self.segmentCount).map {
                (Int64(2 * $0 * size), Array(bytes[($0 * size)...].prefix(size)))
            }
            owner.tree.writeSparse(Self.image, size: Int64(2 * bytes.count), pieces: pieces)
        }

        /// With so little memory that chunks are stored while the file is still being read.
        private func tightOwner(in world: World, pieces: PieceCounts? = nil) throws -> TestOwner {
            let owner = try world.owner {
                $0.chunkSizes = ChunkSizes(least: 4096, average: 8192, most: 16_384, bundled: 1024)
                $0.memoryMax = 200_000
                ($0.pieces, $0.quorum, $0.cutFrom) = (pieces, 2, 1024)
            }
            writeImage(owner)
            return owner
        }

        private func restoredElsewhere(_ snapshot: Snapshot, in world: World) async throws -> [String: InMemoryTree
            .Sketch]
        {
            let heir = try world.owner()
            #expect(try await heir.recover().missingChunks == 0)
            return try await heir.restore(snapshot)
        }

        @Test(arguments: [nil, PieceCounts(needed: 2, total: 3)])
        func aSpooledFileIsSavedWholeAndRecognisedAgain(pieces: PieceCounts?) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try tightOwner(in: world, pieces: pieces)
                let first = try await owner.backup()
                let isSame = try await restoredElsewhere(first.snapshot, in: world) == owner.original
                #expect(isSame)
                let second = try await owner.backup()
                #expect(second.progress.readBytes == 0 && second.snapshot.manifest == first.snapshot.manifest)
                #expect(try await owner.catalog.subjects(of: .fileProgress).isEmpty)
            }
        }

        @Test func damageAtTheEndOfASpooledFileIsNoticed() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try tightOwner(in: world)
                try await owner.backup()
                var bytes = try #require(owner.tree.content(of: Self.image))
                bytes[bytes.count - 2 * Self.segmentSize] ^= 1
                owner.tree.tamper(Self.image, bytes)
                #expect(try await owner.backup { $0.forcesReading = true }.warnings.map(\.cause) == [.damaged])
            }
        }

        /// Rows are spooled before their chunks are stored, so the last ones may be worthless after a crash.
        @Test func aBackupContinuesBehindTheLastRowThatIsStored() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try tightOwner(in: world)
                let first = try await owner.backup()
                let folder = InMemoryTree.path("/home")
                let cached = try #require(try await owner.catalog.cached(in: folder).first)
                let segments = try FileContent.decode(cached.content)
                try await owner.catalog.apply([CacheChange(directory: folder, changed: [], removed: [cached.name])])
                let known = segments[3000].chunk
                let unknown = ChunkRef(
                    id: .numbered(1), epoch: known.epoch, contentKey: known.contentKey, plainSize: known.plainSize,
                    sealedSize: known.sealedSize)
                let log = try await ResumeLog(owner.context, of: first.snapshot.series)
                try await log.beginSlice()
                let path = try #require(TreePath(Array("home/image".utf8)))
                let rows = segments.prefix(3000).pages(of: 1000) + [[segments[3000].moved(to: unknown)]]
                for (number, row) in rows.enumerated() {
                    _ = try await log.save(row, of: path, stamp: cached.stamp, afterRows: number)
                }
                let resumed = try await owner.backup()
                let rest = segments.dropFirst(3000).reduce(0) { $0 + Int64($1.length) }
                #expect(resumed.progress.readBytes == rest)
                let isSame = try await restoredElsewhere(resumed.snapshot, in: world) == owner.original
                #expect(isSame)
            }
        }

        @Test func aSpoolKeepsFewSegmentsInMemoryAndNeverSkipsOne() async throws {
            try await World.with(holders: 0) { world, _ in
                let context = try world.owner().context
                let log = try await ResumeLog(context, of: BackupTask([InMemoryTree.path("/home")]).series)
                let path = try #require(TreePath(Array("home/image".utf8)))
                var spool = SegmentSpool(for: path, stamp: nil, log: log, catalog: context.catalog)
                let chunk = ChunkRef(
                    id: .numbered(1), epoch: context.keys.own.epoch, contentKey: .init(), plainSize: 1, sealedSize: 1)
                let segments = (0..<5000).map {
                    Segment(fileOffset: $0, length: 1, chunk: chunk, chunkOffset: 0, digest: .init())
                }
                for some in segments.pages(of: 700) {
                    try await spool.add(stored: some)
                    #expect(spool.runs.count < SpooledSegments.threshold)
                }
                let start = SegmentReader(spool.spooled, tail: segments.suffix(spool.runs.count))
                var reader = start
                let isSame = try await reader.next(6000) == segments
                #expect(isSame && spool.bytes == 5000)
                try await log.finish()
                reader = start
                await #expect(throws: Failure.self) { try await reader.next(1).count }
            }
        }

        @Test func theEntriesOfAFolderLeaveMemoryBeforeItsEnd() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                for number in 0..<4 * NameList.pageSize { owner.tree.write("/home/\(number)", []) }
                let cachedAtLastLook = Shared(0)
                owner.tree.afterLook { [catalog = owner.catalog] _ in
                    cachedAtLastLook.withLock { $0 = catalog.cachedFileCount }
                }
                try await owner.backup()
                #expect(cachedAtLastLook.value >= 2 * NameList.pageSize)
            }
        }

        /// The database is the last name of the first page, and its log the first of the second.
        @Test func aFolderOfSeveralPagesIsSavedLikeAnyOther() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                for number in 1..<NameList.pageSize { owner.tree.write("/home/a\(number)", [1]) }
                owner.tree.write("/home/b", InMemoryDatabases.header + testBytes(2 * InMemoryDatabases.pageSize - 16))
                for name in ["b-wal", "c", "d", "z"] { owner.tree.write("/home/\(name)", [2]) }
                let looks = Shared(0)
                owner.tree.afterLook { [weak tree = owner.tree] _ in
                    looks.withLock { $0 += 1 }
                    // Between the pages of the walk. The search for databases has looked at both before.
                    if looks.value == 3 { tree?.remove("/home/c") }
                }
                let first = try await owner.backup()
                #expect(first.progress.problems == 0 && first.progress.files == NameList.pageSize + 2)
                let restored = try await owner.restore(first.snapshot, select: ["home/b", "home/d"])
                #expect(restored["home/b"] != nil && restored["home/d"] == owner.original["home/d"])

                for name in ["a1", "b-wal", "d"] { owner.tree.remove("/home/\(name)") }
                for name in ["e", "f"] { owner.tree.write("/home/\(name)", [3]) }
                let second = try await owner.backup()
                #expect(second.progress.unchangedFiles == NameList.pageSize)
                let cached = try await owner.catalog.cached(in: InMemoryTree.path("/home")).map(\.name)
                let present = try await owner.tree.names(in: InMemoryTree.path("/home")).names.map(\.bytes)
                #expect(Set(cached).symmetricDifference(present).isEmpty)
            }
        }
    }
}
