import QuloudCrypto
import QuloudDatabases
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

/// The bytes of a database, page by page.
private struct DatabasePages {
    static let size = InMemoryDatabases.pageSize
    private(set) var bytes: [UInt8]

    init(count: Int) {
        bytes = testBytes(count * Self.size, seed: 77)
        bytes.replaceSubrange(0..<16, with: InMemoryDatabases.header)
    }

    mutating func change(_ pages: some Sequence<Int>, seed: UInt64) {
        for page in pages {
            bytes.replaceSubrange(
                page * Self.size + 100..<(page + 1) * Self.size,
                with: testBytes(Self.size - 100, seed: seed &+ UInt64(page)))
        }
    }
}

extension SystemTests {
    @Suite struct DatabaseTests {
        private static let path = "/home/photos.db"

        private func with(_ body: (TestOwner) async throws -> Void) async throws {
            try await World.with(holders: 3) { world, _ in try await body(try world.owner()) }
        }

        @Test func onlyChangedPagesArePlaced() async throws {
            try await with { owner in
                var database = DatabasePages(count: 2000)
                owner.tree.write(Self.path, database.bytes)
                let first = try await owner.backup()
                #expect(first.progress.newSealedBytes > 8_000_000)
                var versions = [(first, database.bytes)]
                for version in 1...4 {
                    database.change(stride(from: version, to: 2000, by: 100), seed: UInt64(version) * 10_000)
                    owner.pass(.seconds(5))
                    owner.tree.write(Self.path, database.bytes)
                    let next = try await owner.backup()
                    #expect(next.progress.newSealedBytes < 300_000, "20 pages of 4 kB, and the manifest")
                    versions.append((next, database.bytes))
                }
                for (backup, bytes) in versions {
                    let restored = try await owner.restore(backup.snapshot)
                    #expect(restored["home/photos.db"]?.content == bytes, "version \(backup.snapshot.number)")
                }
                // An audit by what is there, and healing, know nothing of databases.
                #expect(try await owner.audit().lost.isEmpty)
            }
        }

        /// Most of its pages lie in chunks of a version that is forgotten, and that its file cannot make again.
        @Test func aVersionOutlivesForgettingHealingAndRecovery() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                var database = DatabasePages(count: 600)
                owner.tree.write(Self.path, database.bytes)
                let first = try await owner.backup().snapshot
                database.change(stride(from: 1, to: 600, by: 50), seed: 1)
                owner.pass(.seconds(5))
                owner.tree.write(Self.path, database.bytes)
                let second = try await owner.backup().snapshot
                try await owner.forget(first)
                _ = try await owner.prune()
                _ = try await owner.release()
                try await holders[0].deleteBlobs()
                _ = try await owner.audit()
                _ = try await world.join(6)
                #expect(try await owner.heal().stillBelow == 0)
                for holder in holders[1...] { try await holder.deleteBlobs() }
                let again = try world.owner()
                _ = try await again.recover()
                #expect(try await again.restore(second)["home/photos.db"]?.content == database.bytes)
            }
        }

        @Test func growsAndShrinks() async throws {
            try await with { owner in
                for (version, count) in [600, 900, 300, 301].enumerated() {
                    var database = DatabasePages(count: count)
                    database.change([1, count - 1], seed: UInt64(version))
                    owner.pass(.seconds(5))
                    owner.tree.write(Self.path, database.bytes)
                    let backup = try await owner.backup()
                    #expect(try await owner.restore(backup.snapshot)["home/photos.db"]?.content == database.bytes)
                }
            }
        }

        @Test func companionsStayAwayFromTheCopy() async throws {
            try await with { owner in
                for size in [2, 400] {
                    owner.tree.write(Self.path, DatabasePages(count: size).bytes)
                    owner.tree.write(Self.path + "-wal", testBytes(5000))
                    owner.tree.write(Self.path + "-shm", testBytes(500))
                    owner.tree.write("/home/notes-wal", [1])
                    for _ in 0..<2 {
                        owner.pass(.seconds(5))
                        let restored = try await owner.restore(try await owner.backup().snapshot)
                        #expect(Set(restored.keys) == ["home", "home/photos.db", "home/notes-wal"])
                    }
                }
            }
        }

        /// The file stays as it is while a program writes to the log, and nobody asked for that.
        @Test(arguments: [true, false]) func aLogThatIsNotBackedUpCounts(isNamed: Bool) async throws {
            try await with { owner in
                let database = DatabasePages(count: 400).bytes
                owner.tree.write(Self.path, database)
                owner.pass(.seconds(5))
                let patterns = isNamed ? [] : [ExcludePattern(Array("*-wal".utf8))]
                for log in [0, 0, 100, 100] {
                    if log > 0 { owner.tree.write(Self.path + "-wal", testBytes(log)) }
                    owner.pass(.seconds(5))
                    try await owner.backup([isNamed ? Self.path : "/home"]) { $0.excludes = patterns }
                }
                #expect(owner.databases.copied.count == 3, "but for the second, each has something new")
            }
        }

        /// The copy has what lay beside the file, which may be as it was all the same.
        @Test func aDrillDoesNotExpectTheFile() async throws {
            try await with { owner in
                var database = DatabasePages(count: 400)
                owner.tree.write(Self.path, database.bytes)
                let snapshot = try await owner.backup().snapshot
                database.change([0], seed: 8)
                owner.tree.tamper(Self.path, database.bytes)
                let result = try await Drill(owner.context, tree: owner.tree, observer: { _ in }).run(
                    snapshot, files: 10)
                #expect(result.failed.isEmpty && result.files == 1 && result.compared == 0)
            }
        }

        @Test(arguments: [DatabaseCopyError.Kind.brokenIndex, .failed], [2, 400])
        func onlyDamageKeepsADatabaseFromBeingSavedAndRestored(kind: DatabaseCopyError.Kind, pages: Int) async throws {
            try await with { owner in
                var database = DatabasePages(count: pages)
                owner.tree.write(Self.path, database.bytes)
                try await owner.backup()
                database.change(0..<2, seed: 3)
                owner.pass(.seconds(5))
                owner.tree.write(Self.path, database.bytes)
                owner.databases.failChecks(with: DatabaseCopyError(kind, "the reason"))
                let snapshot = try await owner.backup().snapshot
                #expect(owner.notes.value.contains { $0.subject == Self.path && $0.text.contains("the reason") })

                let saved = try #require(try await SnapshotBrowser(owner.context).databases(in: snapshot).first)
                #expect(saved.digest == SHA256.hash(database.bytes))
                try await DatabaseReturn(owner.context, tree: owner.tree, observer: { _ in })
                    .run(saved, of: snapshot, into: try owner.databases.openScratch())
            }
        }

        /// A trial finds out what a restore would bring.
        @Test func whatComesBackIsComparedWithWhatWasSaved() async throws {
            try await with { owner in
                let database = DatabasePages(count: 400).bytes
                owner.tree.write(Self.path, database)
                let snapshot = try await owner.backup().snapshot
                let saved = try #require(try await SnapshotBrowser(owner.context).databases(in: snapshot).first)
                let back = DatabaseReturn(owner.context, tree: owner.tree, isDrill: true, observer: { _ in })
                let scratch = try owner.databases.openScratch()
                try await back.run(saved, of: snapshot, into: scratch)
                #expect(try await scratch.publish(saved.path).isEmpty)
                #expect(owner.tree.sketch("/")["restored"]?.content == database)
                let other = SavedDatabase(path: saved.path, size: saved.size, digest: SHA256.hash([1]))
                await #expect(throws: DatabaseReturnError.isAnother) {
                    try await back.run(other, of: snapshot, into: try owner.databases.openScratch())
                }
                owner.databases.fail(with: DatabaseCopyError(.damaged, "page 3"))
                await #expect(throws: DatabaseReturnError.unsound("page 3")) {
                    try await back.run(saved, of: snapshot, into: try owner.databases.openScratch())
                }
            }
        }

        /// What is beside one name of a database is not beside the other.
        @Test func aNameWithALogIsNoLink() async throws {
            try await with { owner in
                let database = DatabasePages(count: 400).bytes
                owner.tree.write("/home/a/photos.db", database)
                owner.tree.link("/home/b/photos.db", to: "/home/a/photos.db")
                owner.tree.write("/home/b/photos.db-wal", testBytes(5000))
                owner.pass(.seconds(5))
                let backup = try await owner.backup()
                let restored = try await owner.restore(backup.snapshot)
                #expect(restored["home/b/photos.db"]?.content == database && restored["home/b/photos.db-wal"] == nil)
                #expect(owner.databases.copied == ["/home/a/photos.db", "/home/b/photos.db"])
            }
        }

        @Test func aSmallOneThatIsWrittenToIsCopied() async throws {
            try await with { owner in
                var database = DatabasePages(count: 2)
                owner.tree.write(Self.path, database.bytes)
                owner.tree.write(Self.path + "-journal", [1])
                database.change([1], seed: 5)
                owner.tree.afterLook { [weak tree = owner.tree, bytes = database.bytes] in
                    if $0 == "/home" { tree?.write(Self.path, bytes) }
                }
                let restored = try await owner.restore(try await owner.backup().snapshot)
                #expect(owner.databases.copied == [Self.path])
                #expect(Set(restored.keys) == ["home", "home/photos.db"])
            }
        }

        @Test func theLastGoodVersionStaysWhenThereIsNoCopy() async throws {
            try await with { owner in
                var database = DatabasePages(count: 400)
                owner.tree.write(Self.path, database.bytes)
                owner.tree.write(Self.path + "-wal", [1])
                try await owner.backup()
                let good = database.bytes
                database.change(0..<5, seed: 3)
                owner.pass(.seconds(5))
                owner.tree.write(Self.path, database.bytes)
                owner.databases.fail(with: DatabaseCopyError(.damaged, "page 3"))
                let second = try await owner.backup()
                #expect(second.progress.problems == 1)
                let restored = try await owner.restore(second.snapshot)
                #expect(restored["home/photos.db"]?.content == good && restored["home/photos.db-wal"] == nil)
                #expect(
                    owner.notes.value.contains {
                        $0.subject == Self.path && $0.text.contains("the snapshot has the last good one")
                    })
            }
        }

        /// Whoever looks for versions of one reads these names, and no manifest.
        @Test func snapshotsNameTheirDatabases() async throws {
            try await with { owner in
                var database = DatabasePages(count: 400)
                owner.tree.write(Self.path, database.bytes)
                owner.tree.write("/home/notes", [1])
                let browser = SnapshotBrowser(owner.context)
                func named() async throws -> [SavedDatabase] {
                    owner.pass(.seconds(5))
                    return try await browser.databases(in: try await owner.backup().snapshot)
                }
                let first = SavedDatabase(
                    path: try #require(TreePath(Array("home/photos.db".utf8))), size: Int64(database.bytes.count),
                    digest: SHA256.hash(database.bytes))
                #expect(try await named() == [first])
                #expect(try await owner.catalog.pointer(Self.path) == nil, "only what belongs to a set has a pointer")
                #expect(try await named() == [first], "unchanged")
                database.change([7], seed: 1)
                owner.tree.write(Self.path, database.bytes)
                owner.databases.fail(with: DatabaseCopyError(.busy, "locked"))
                #expect(try await named() == [first], "the last good one")
                owner.databases.fail(with: nil)
                #expect(try await named().map(\.digest) == [SHA256.hash(database.bytes)])
            }
        }

        @Test func eachVersionInASetMovesAPointer() async throws {
            try await with { owner in
                var database = DatabasePages(count: 400)
                for version in 1...3 {
                    if version != 2 { database.change([version], seed: UInt64(version)) }
                    owner.pass(.seconds(5))
                    owner.tree.write(Self.path, database.bytes)
                    try await owner.backup { $0.notes.set = "home" }
                    let pointer = try #require(try await owner.catalog.pointer(Self.path)?.pointer)
                    #expect(pointer.version == (version == 3 ? 2 : 1) && pointer.digest == SHA256.hash(database.bytes))
                }
            }
        }

        /// A log that lies beside a file as it was saved has what was written since: with it another version would open.
        @Test(arguments: [true, false]) func aNewerLogBesideTheSameFileIsNotLeftThere(overwrites: Bool) async throws {
            try await with { owner in
                owner.tree.write(Self.path, DatabasePages(count: 400).bytes)
                let snapshot = try await owner.backup().snapshot
                owner.tree.write(Self.path + "-wal", testBytes(5000))
                let target = owner.tree.restoring(into: "/", overwrite: overwrites)
                let done = try await Restore(owner.context, target: target, observer: { _ in }).run(
                    snapshot, select: [])
                #expect(done.unchangedFiles == 1 && done.incomplete == 1)
                let names = Set(owner.tree.sketch("/home").keys)
                #expect(names.contains(overwrites ? "photos.db-wal.before-restore" : "photos.db-wal"))
                #expect(names.count == 2)
            }
        }

        @Test func withoutAnyGoodVersionAllIsKeptAsItIs() async throws {
            try await with { owner in
                owner.databases.fail(with: DatabaseCopyError(.busy, "locked"))
                let database = DatabasePages(count: 400)
                owner.tree.write(Self.path, database.bytes)
                owner.tree.write(Self.path + "-wal", [1])
                let backup = try await owner.backup()
                #expect(backup.progress.problems == 1)
                let restored = try await owner.restore(backup.snapshot)
                #expect(restored["home/photos.db"]?.content == database.bytes)
                #expect(restored["home/photos.db-wal"]?.content == [1])
            }
        }
    }
}
