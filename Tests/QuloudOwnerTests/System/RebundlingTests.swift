import QuloudCore
import QuloudFixtures
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner

extension SystemTests {
    @Suite struct RebundlingTests {
        private static let survivors = [0, 5, 10, 15].map(path)

        private static func path(_ number: Int) -> String { "/home/notes/\(100 + number)" }

        /// An owner whose first bundle has twenty files, of which only the survivors are still the same.
        private func aged(in world: World) async throws -> TestOwner {
            let owner = try world.owner {
                $0.chunkSizes = ChunkSizes(least: 12_000, average: 1 << 29, most: 64_000, bundled: 1024)
            }
            for number in 0..<20 { owner.tree.write(Self.path(number), testBytes(1000, seed: UInt64(1 + number))) }
            try await owner.backup()
            // In two nights, since an alarm would follow if most files changed at once.
            for night in [[1, 2], [3, 4]] {
                for number in 0..<20 where night.contains(number % 5) {
                    owner.tree.write(Self.path(number), testBytes(1000, seed: UInt64(100 + number)))
                }
                try await owner.backup()
            }
            return owner
        }

        /// The chunk of each file.
        private func chunks(of snapshot: Snapshot, _ owner: TestOwner) async throws -> [String: ChunkRef] {
            let found = Shared<[String: ChunkRef]>([:])
            try await ManifestReader(owner.context).records(of: snapshot) { records in
                for case .file(let path, _, _, let segments) in records {
                    found.withLock { $0["/\(path)"] = segments.first?.chunk }
                }
            }
            return found.value
        }

        @Test func aMovedFileIsNoChangeAndNoNewVersion() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try await aged(in: world)
                let moved = try await owner.backup()
                let counts = moved.progress
                #expect(counts.movedFiles == 4 && counts.unchangedFiles == 20 && counts.readBytes == 0)
                #expect(counts.securedBytes == 20_000 && counts.problems == 0 && moved.warnings.isEmpty)
                #expect(try await owner.restore(moved.snapshot) == owner.original)

                let snapshots = try await owner.catalog.snapshots()
                let before = try await chunks(of: snapshots[2], owner)
                let after = try await chunks(of: snapshots[3], owner)
                #expect(after.filter { before[$0.key] != $0.value }.keys.sorted() == Self.survivors)
                try await ManifestComparison(owner.context).run(from: snapshots[2], to: snapshots[3]) {
                    Issue.record("\($0)")
                }
                var versions: [Int] = []
                try await ManifestSearch(owner.context).run(
                    snapshots, where: { $0.last == UInt8(ascii: "5") }, isWanted: { $0.kind == .file }
                ) { versions.append($0.count) }
                #expect(versions == [4, 4])
                #expect(try await owner.backup().snapshot.manifest == moved.snapshot.manifest)
            }
        }

        @Test func aSurvivorWithAnotherDigestKeepsItsSavedCopy() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try await aged(in: world)
                let good = owner.original
                owner.tree.tamper(Self.survivors[1], testBytes(1000, seed: 999))
                let made = try await owner.backup()
                let isRestoredAsSaved = try await owner.restore(made.snapshot) == good
                #expect(isRestoredAsSaved)
                #expect(made.progress.movedFiles == 3)
                #expect(owner.notes.value.filter(\.isWarning).map(\.subject) == [Self.survivors[1]])
            }
        }

        @Test func anUnreadableSurvivorKeepsItsSavedCopy() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try await aged(in: world)
                let good = owner.original
                owner.tree.deny(Self.survivors[2])
                let made = try await owner.backup()
                #expect(made.progress.movedFiles == 3 && made.snapshot.problems == 0)
                #expect(owner.notes.value.filter(\.isWarning).map(\.subject) == [Self.survivors[2]])
                #expect(try await owner.restore(made.snapshot) == good)
            }
        }

        @Test func nothingMovesWhileAHolderIsOff() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try await aged(in: world)
                await holders[0].stop()
                let made = try await owner.backup()
                #expect(made.progress.movedFiles == 0 && made.progress.unchangedFiles == 20)
            }
        }

        @Test func twoVaultsUploadAChangeOfTheirSharedFilesOnceEach() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                var recent = InMemoryTree.plain
                recent.modifiedSeconds = owner.time.now.seconds - 86_400
                for number in 0..<8 {
                    owner.tree.write(Self.path(number), testBytes(1000, seed: UInt64(number)), recent)
                }
                try await owner.backup()
                try await owner.backup(["/home/notes"]) { $0.vault = "notes" }
                owner.tree.write(Self.path(3), testBytes(1000, seed: 99))
                let changed = try await chunks(of: owner.backup().snapshot, owner)
                try await owner.backup(["/home/notes"]) { $0.vault = "notes" }
                #expect(try await chunks(of: owner.backup().snapshot, owner) == changed)
            }
        }

        /// A second set has a part of the first one's files, whose bundle is three quarters alive.
        @Test(arguments: [false, true]) func filesOfOtherSetsKeepABundleAlive(areOthersDeleted: Bool) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner {
                    $0.chunkSizes = ChunkSizes(least: 8000, average: 1 << 29, most: 64_000, bundled: 1024)
                }
                func write(_ folder: String, _ numbers: Range<Int>, seed: Int) {
                    for number in numbers {
                        owner.tree.write("/home/\(folder)/\(number)", testBytes(1000, seed: UInt64(seed + number)))
                    }
                }
                write("a", 0..<6, seed: 100)
                write("b", 0..<14, seed: 200)
                try await owner.backup(["/home"])
                try await owner.backup(["/home/a"])
                if areOthersDeleted {
                    for number in 0..<14 { owner.tree.remove("/home/b/\(number)") }
                    try await owner.backup(["/home"])
                }
                write("a", 1..<6, seed: 300)
                try await owner.backup(["/home/a"])
                #expect(try await owner.backup(["/home/a"]).progress.movedFiles == (areOthersDeleted ? 1 : 0))
            }
        }

        @Test func theFilesOfADeletedFolderAreDead() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner {
                    $0.chunkSizes = ChunkSizes(least: 8000, average: 1 << 29, most: 64_000, bundled: 1024)
                }
                let paths = (0..<12).map { "/home/old/\($0)" }
                for (number, path) in (paths + ["/home/stays"]).enumerated() {
                    owner.tree.write(path, testBytes(1000, seed: UInt64(1 + number)))
                }
                try await owner.backup()
                for path in paths + ["/home/old"] { owner.tree.remove(path) }
                for number in 0..<3 { owner.tree.write("/home/\(number)", testBytes(1000, seed: UInt64(50 + number))) }
                try await owner.backup()
                #expect(try await owner.backup().progress.movedFiles == 1)
            }
        }

        @Test func filesThatChangeOftenGetABundleOfTheirOwn() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                var recent = InMemoryTree.plain
                recent.modifiedSeconds = owner.time.now.seconds - 29 * 86_400
                owner.tree.write("/home/often", [1], recent)
                owner.tree.write("/home/seldom", [2])
                try await owner.backup()
                for (number, name) in ["often", "seldom", "new"].enumerated() {
                    owner.tree.write("/home/\(name)", [UInt8(10 + number)])
                }
                let found = try await chunks(of: owner.backup().snapshot, owner)
                #expect(found["/home/seldom"] == found["/home/new"] && found["/home/often"] != found["/home/new"])
            }
        }

        /// The sizes of files and bundles are a thirty-second of real ones.
        @Test func churnLeavesFewDeadBytesForLittleUpload() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner {
                    $0.chunkSizes = ChunkSizes(least: 8192, average: 22_528, most: 28_672, bundled: 4096)
                }
                let entropy = SeededEntropy(seed: 7)
                let sizes = (0..<400).map { _ in 64 + Int(entropy.unit() * 896) }
                var changed = 0
                var moved = 0
                var last: Snapshot?
                for round in 0...8 {
                    for (number, size) in sizes.enumerated() where round == 0 || entropy.unit() < 0.25 {
                        owner.tree.write(Self.path(number), entropy.bytes(size))
                        if round > 0 { changed += size }
                    }
                    let made = try await owner.backup()
                    moved += Int(made.progress.movedBytes)
                    last = made.snapshot
                }
                let bundles = try await chunks(of: #require(last), owner).values
                let kept = Dictionary(bundles.map { ($0.id, $0.plainSize) }) { $1 }.values.reduce(0, +)
                #expect(Double(kept) / Double(sizes.reduce(0, +)) < 1.6)
                #expect(Double(moved) / Double(changed) <= 0.42)
            }
        }
    }
}
