import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Restores into folders that have something already.
    @Suite struct RestoreAgainTests {
        private struct Result {
            let progress: RestoreProgress
            /// Chunks that holders were asked for.
            let fetched: Int
            let notes: [Note]

            func names(_ path: String) -> Bool { notes.contains { $0.isWarning && $0.subject == path } }
        }

        /// A backup, and a place to restore it to.
        private struct Bench {
            let owner: TestOwner
            let holders: [TestHolder]
            let snapshot: Snapshot
            let target = InMemoryTree()

            func restore(
                select: [String] = [], overwrite: Bool = false, foldsCase: Bool = false, namedMax: Int = 100,
                counting asked: Shared<Int> = Shared(0), into other: InMemoryTree? = nil
            ) async throws -> Result {
                let before = asked.value
                let notes = Shared<[Note]>([])
                let tree = (other ?? target).restoring(into: "/out", overwrite: overwrite, foldsCase: foldsCase)
                let observer: Observer = { activity in
                    if case .note(let note) = activity { notes.withLock { $0.append(note) } }
                }
                let done = try await Restore(owner.context, target: tree, observer: observer, namedMax: namedMax).run(
                    snapshot, select: select.compactMap { TreePath(Array($0.utf8)) })
                return Result(progress: done, fetched: asked.value - before, notes: notes.value)
            }

            /// What is restored, so far.
            var found: [String: InMemoryTree.Sketch] { target.sketch("/out") }

            /// Counts what holders are asked for.
            func count() -> Shared<Int> {
                let asked = Shared(0)
                for holder in holders {
                    holder.cheat.withLock {
                        $0 = { question, honest in
                            if question.kind == .retrieve { asked.withLock { $0 += 1 } }
                            return await honest(question)
                        }
                    }
                }
                return asked
            }
        }

        /// Runs `body` with a backup of what `fill` makes.
        private func withBackup(
            of fill: (InMemoryTree) -> Void = { $0.fillHome() }, _ body: (Bench) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                fill(owner.tree)
                try await body(Bench(owner: owner, holders: holders, snapshot: try await owner.backup().snapshot))
            }
        }

        /// Everything was downloaded, then refused; with --overwrite downloaded again.
        @Test func whatIsThereCostsNothing() async throws {
            try await withBackup { bench in
                let asked = bench.count()
                let first = try await bench.restore(counting: asked)
                #expect(first.fetched > 3 && first.progress.unchangedFiles == 0)
                // As many as the backup counted, whatever links there are besides.
                #expect(first.progress.files == bench.snapshot.files && first.progress.incomplete == 0)
                for overwrite in [false, true] {
                    let again = try await bench.restore(overwrite: overwrite, counting: asked)
                    #expect(again.fetched == 0, "nothing is fetched that is there")
                    #expect(again.progress.problems == 0 && again.progress.incomplete == 0, "\(again.notes)")
                    #expect(again.progress.unchangedFiles == bench.snapshot.files)
                    #expect(again.progress.bytes == bench.snapshot.bytes)
                    #expect(bench.found == bench.owner.original)
                }
            }
        }

        @Test func theNewestOfManySnapshotsFetchesEachBundleOnce() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                for night in 0..<8 {
                    for file in stride(from: night, to: 48, by: 8) {
                        owner.tree.write("/home/\(100 + file)", testBytes(200, seed: UInt64(file + 1)))
                    }
                    try await owner.backup()
                }
                let bench = Bench(owner: owner, holders: holders, snapshot: try await owner.backup().snapshot)
                var bundles: Set<ChunkID> = []
                try await ManifestReader(owner.context).records(of: bench.snapshot) {
                    bundles.formUnion($0.flatMap(\.segments).map(\.chunk.id))
                }
                #expect(bundles.count > 4)
                #expect(try await bench.restore(counting: bench.count()).fetched == bundles.count)
                #expect(bench.found == owner.original)
            }
        }

        /// Of the same size, with the same times: only the bytes tell.
        @Test func aByteThatDiffersIsFound() async throws {
            try await withBackup { bench in
                _ = try await bench.restore()
                let (large, small) = ("home/large", "home/small/7.txt")
                for path in [large, small] {
                    var content = try #require(bench.owner.original[path]).content
                    content[content.count / 2] ^= 1
                    bench.target.write("/out/" + path, content)
                }
                let before = bench.found
                let asked = bench.count()
                // Both, and the hard link to one of them.
                let refused = try await bench.restore(counting: asked)
                #expect(refused.progress.problems == 3 && refused.names(large) && refused.names(small))
                #expect(refused.fetched == 0 && bench.found == before)
                let replaced = try await bench.restore(overwrite: true, counting: asked)
                #expect(replaced.progress.problems == 0, "\(replaced.notes)")
                // One chunk of the large file, and the bundle of the small one.
                #expect(replaced.fetched == 2)
                #expect(bench.found.mapValues(\.content) == bench.owner.original.mapValues(\.content))
            }
        }

        @Test func dataInAHoleIsADifference() async throws {
            try await withBackup { bench in
                _ = try await bench.restore()
                var content = try #require(bench.owner.original["home/sparse"]).content
                content[2_000_000] = 1
                bench.target.write("/out/home/sparse", content)
                #expect(try await bench.restore().names("home/sparse"))
                let asked = bench.count()
                let replaced = try await bench.restore(overwrite: true, counting: asked)
                #expect(replaced.fetched == 0, "what it has besides is there")
                #expect(bench.found["home/sparse"] == bench.owner.original["home/sparse"])
            }
        }

        @Test func otherAttributesAreNamedOrSet() async throws {
            try await withBackup { bench in
                _ = try await bench.restore()
                var attributes = InMemoryTree.plain
                attributes.mode = 0o600
                bench.target.write("/out/home/one", [7], attributes)
                let kept = try await bench.restore()
                #expect(kept.progress.problems == 0 && kept.progress.incomplete == 1 && kept.names("home/one"))
                #expect(bench.found["home/one"]?.attributes.mode == 0o600)
                let set = try await bench.restore(overwrite: true)
                #expect(set.progress.incomplete == 0)
                #expect(bench.found["home/one"] == bench.owner.original["home/one"])
            }
        }

        /// A large file whose last chunks did not come goes on from those that did.
        @Test func wrongBytesInAPartialFileAreFetchedAgain() async throws {
            try await withBackup { tree in
                tree.write("/home/large", testBytes(2_000_000, seed: 5))
            } _: { bench in
                var planted = testBytes(2_000_000, seed: 5)
                planted[1_000_000] ^= 1
                do {
                    let tree = bench.target.restoring(into: "/out")
                    _ = try await tree.makeDirectory(try #require(TreePath(Array("home".utf8))))
                    let path = try #require(TreePath(Array("home/large".utf8)))
                    let part = try await tree.makeFile(path, size: 2_000_000, continuing: nil)
                    try await part.write(planted, from: 0, count: planted.count, at: 0)
                }
                let whole = try await bench.restore(counting: bench.count(), into: InMemoryTree())
                let resumed = try await bench.restore(counting: bench.count())
                #expect(resumed.fetched < whole.fetched, "the rest of the part is used")
                #expect(bench.found["home/large"]?.content == bench.owner.original["home/large"]?.content)
            }
        }

        @Test func anInterruptedFileGoesOnFromWhatCame() async throws {
            try await withBackup { tree in
                tree.write("/home/large", testBytes(6_000_000, seed: 5))
            } _: { bench in
                let last = try #require(try await chunks(of: bench.snapshot, bench.owner).last)
                for holder in bench.holders {
                    holder.cheat.withLock {
                        $0 = { question, honest in
                            guard question.kind == .retrieve,
                                let (request, _) = try? OwnershipRequest.parse(question.request, as: .retrieveRequest),
                                request.chunks.contains(last)
                            else { return await honest(question) }
                            return nil
                        }
                    }
                }
                let first = try await bench.restore()
                #expect(first.progress.problems == 1 && first.names("home/large"))
                #expect(first.notes.contains { $0.text.contains("is kept, and the next restore") })
                #expect(bench.found["home/large"] == nil)
                let asked = bench.count()
                let second = try await bench.restore(counting: asked)
                #expect(second.fetched == 1, "only what did not come")
                #expect(bench.found == bench.owner.original)
            }
        }

        private func chunks(of snapshot: Snapshot, _ owner: TestOwner) async throws -> [ChunkID] {
            var chunks: [ChunkID] = []
            try await ManifestReader(owner.context).records(of: snapshot) { records in
                for case .file(_, _, _, let segments) in records { chunks += segments.map(\.chunk.id) }
            }
            return chunks
        }

        /// `readme` silently replaced `README`.
        @Test func namesThatTheFileSystemTakesForOneAreNamed() async throws {
            try await withBackup { tree in
                tree.write("/home/README", [1])
                tree.write("/home/readme", [2])
                tree.write("/home/Docs/a", [3])
                tree.write("/home/docs/a", [4])
            } _: { bench in
                for overwrite in [false, true] {
                    let done = try await bench.restore(overwrite: overwrite, foldsCase: true)
                    #expect(done.progress.problems == 3, "a file, a folder, and the file in it")
                    #expect(done.names("home/readme") && done.names("home/docs"))
                    let found = bench.found
                    #expect(found["home/README"]?.content == [1] && found["home/readme"] == nil)
                    #expect(found["home/Docs/a"]?.content == [3] && found["home/docs/a"] == nil)
                }
            }
        }

        /// `cp -al` gives files further names: what is outside of the restore stays as it is.
        @Test func aFileWithOtherNamesIsReplacedNotChanged() async throws {
            try await withBackup {
                $0.write("/home/small", [1, 2])
                $0.write("/home/large", testBytes(300_000))
            } _: { bench in
                for name in ["small", "large"] {
                    var mine = InMemoryTree.plain
                    mine.mode = 0o600
                    let content = try #require(bench.owner.original["home/" + name]).content
                    bench.target.write("/mine/" + name, content, mine)
                    bench.target.makeDirectory("/out/home")
                    bench.target.link("/out/home/" + name, to: "/mine/" + name)
                }
                _ = try await bench.restore(overwrite: true)
                #expect(bench.found == bench.owner.original)
                #expect(bench.target.sketch("/mine").values.allSatisfy { $0.attributes.mode == 0o600 })
            }
        }

        /// Restoring one file reset the modes and owners of all folders above it.
        @Test func foldersThatAreThereKeepTheirAttributes() async throws {
            try await withBackup { tree in
                tree.write("/home/a/b/file", [1])
            } _: { bench in
                var mine = InMemoryTree.plain
                mine.mode = 0o711
                func restored(select: String, overwrite: Bool) async throws -> [String: UInt16] {
                    let target = InMemoryTree()
                    for folder in ["/out/home", "/out/home/a", "/out/home/a/b"] { target.makeDirectory(folder, mine) }
                    _ = try await bench.restore(select: [select], overwrite: overwrite, into: target)
                    return target.sketch("/out").mapValues(\.attributes.mode)
                }
                let entered = try await restored(select: "home", overwrite: false)
                #expect(entered["home"] == 0o711 && entered["home/a/b"] == 0o711 && entered["home/a/b/file"] == 0o644)
                let reset = try await restored(select: "home/a", overwrite: true)
                #expect(reset["home"] == 0o711 && reset["home/a"] == 0o755 && reset["home/a/b"] == 0o755)
            }
        }

        @Test func foldersOfAnInterruptedRestoreAreFinished() async throws {
            try await withBackup { tree in
                tree.write("/home/a/file", [1])
            } _: { bench in
                var unfinished = InMemoryTree.plain
                unfinished.mode = 0o5700
                for folder in ["/out/home", "/out/home/a"] { bench.target.makeDirectory(folder, unfinished) }
                let done = try await bench.restore()
                #expect(done.progress.problems == 0)
                #expect(bench.found == bench.owner.original)
            }
        }

        @Test func onlyTheFirstPathsAreNamed() async throws {
            try await withBackup { tree in
                for number in 100..<130 { tree.write("/home/\(number)", [1, UInt8(number)]) }
            } _: { bench in
                for number in 100..<130 { bench.target.write("/out/home/\(number)", [0, 0]) }
                let done = try await bench.restore(namedMax: 10)
                #expect(done.progress.problems == 30)
                #expect(done.notes.filter { !$0.subject.isEmpty }.count == 10)
                #expect(done.notes.last?.text == "20 more paths could not be restored")
            }
        }
    }
}
