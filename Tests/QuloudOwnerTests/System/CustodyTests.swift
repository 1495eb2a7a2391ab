import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// The custody log as backups, recoveries and prunings leave it.
    @Suite struct CustodyTests {
        private func entries(_ owner: TestOwner) async throws -> [CustodyEntry] {
            try await owner.catalog.leaves(from: 0, limit: .max).map { try $0.entry() }
        }

        private func places(_ owner: TestOwner) async throws -> [CustodyPlace] {
            try await VerifyCustody(owner.context).run().places
        }

        /// A batch of a log whose events lie in a chunk of their own.
        private func propose(_ number: UInt64, of log: String = "ssh", by owner: TestOwner) async throws -> ChunkRef {
            let context = owner.context
            let progress = ProgressMeter(BackupProgress(), time: context.time) { _ in }
            let run = try await PlacingRun(context, vault: context.keys.own, needsLittle: true, progress: progress)
            let (ref, _) = try await run.placing {
                let events = testBytes(5000, seed: number)
                return try await run.stage.submit(events[...], source: [], purpose: .data).value().ref
            }
            let batch = LogBatch(
                name: log, number: number, events: number * 100...number * 100 + 99,
                times: context.time.now...context.time.now, root: SHA256.hash([1]), chunks: [ref])
            try await context.catalog.propose([CustodyEntry(.logBatch(batch), at: context.time.now)])
            return ref
        }

        private func trims(_ numbers: Range<UInt64>) -> [CustodyEntry] {
            numbers.map { CustodyEntry(.logTrimmed(name: "x", before: $0), at: Timestamp(seconds: 5)) }
        }

        @Test func everyChangeOfTheHistoryIsInTheLog() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                let first = try await owner.backup { $0.notes.set = "photos" }.snapshot
                try await owner.catalog.propose(trims(1..<2))
                let second = try await owner.backup { $0.notes.set = "photos" }.snapshot
                try await owner.forget(first)
                _ = try await BringBack(owner.context).run(first)
                let kinds = try await entries(owner).map(\.kind)
                #expect(
                    kinds == [
                        .epochBegun, .snapshotMade, .pointerMoved, .logTrimmed, .snapshotMade, .pointerMoved,
                        .snapshotForgotten, .snapshotReturned,
                    ])
                let pointer = try #require(try await owner.catalog.pointer("photos")?.pointer)
                #expect(pointer.version == 2 && pointer.content == second.manifest.id.value)
                let manifest = try await ChunkFetcher(owner.context).open(second.manifest).bytes
                #expect(pointer.digest == SHA256.hash(Array(manifest)))
                #expect(try await places(owner) == [])
                // What the owner says of it is what its log is.
                let book = try await owner.catalog.custody()
                let note = try SignedNote(parsing: book.checkpoint)
                let checkpoint = try Checkpoint.verified(note, by: owner.context.keys.headKey)
                #expect(checkpoint.size == 8 && checkpoint.root == book.log.root)
            }
        }

        @Test func theWordsBringTheLogBack() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                let batch = try await propose(1, by: owner)
                try await owner.catalog.propose(trims(0..<300))
                _ = try await owner.backup()
                let again = try world.owner()
                _ = try await again.recover()
                #expect(try await again.catalog.custody() == owner.catalog.custody())
                #expect(try await entries(again) == entries(owner))
                #expect(try await places(again) == [])
                // What entries name is known again, and is proved and healed like the rest.
                #expect(try await again.catalog.chunks([batch.id])[batch.id]?.liveReplicas == 3)
                #expect(try await ChunkFetcher(again.context).open(batch).bytes.count == 5000)
                // Any proof can be made again.
                let size = try await again.catalog.custody().log.size
                let plan = try #require(MerklePlan.consistency(from: 100, to: size))
                #expect(try await again.catalog.hashes(of: plan.nodes).count == Set(plan.nodes).count)
                again.tree.write("/home/file", testBytes(1000))
                _ = try await again.backup()
                #expect(try await entries(again).count == entries(owner).count + 1)
                #expect(try await places(again) == [])
            }
        }

        @Test func whatTheLogLeadsToIsWantedUntilItIsTrimmed() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner { $0.guardFor = .zero }
                owner.tree.write("/home/file", testBytes(1000))
                let (first, second) = (try await propose(1, by: owner), try await propose(2, by: owner))
                try await owner.catalog.propose(trims(0..<300))
                _ = try await owner.backup()
                // Not in the log yet.
                let third = try await propose(3, by: owner)
                _ = try await owner.backup()
                let fourth = try await propose(4, by: owner)
                _ = try await owner.prune()
                func known() async throws -> [Bool] {
                    let chunks = try await owner.catalog.chunks([first, second, third, fourth].map(\.id))
                    return [first, second, third, fourth].map { chunks[$0.id] != nil }
                }
                #expect(try await known() == [true, true, true, true])
                let leaves = try await owner.catalog.custody().log.shelf.levels[0].map(\.id)
                #expect(leaves.count == 2)
                #expect(try await owner.catalog.chunks(leaves).count == 2)

                let trim = CustodyEntry(.logTrimmed(name: "ssh", before: 250), at: owner.context.time.now)
                try await owner.catalog.propose([trim])
                _ = try await owner.backup()
                _ = try await owner.prune()
                #expect(try await known() == [false, true, true, true])
                // A recovery does not look for what was let go.
                let again = try world.owner()
                #expect(try await again.recover().missingChunks == 0)
            }
        }

        @Test func whatCannotBeReadYetKeepsEverything() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                try await owner.catalog.propose(trims(0..<200))
                _ = try await owner.backup()
                let leaf = try #require(try await owner.catalog.custody().log.shelf.levels[0].first)
                // Nobody gives back the first entries.
                for holder in holders {
                    let keys = try await holder.holdings().filter { $0.chunk == leaf.id }.map(\.key)
                    holder.blobs.lose(keys)
                }
                let again = try world.owner()
                _ = try await again.recover()
                #expect(try await again.catalog.custody().missing == 0..<128)
                await #expect(throws: CustodyError.unlearnt) { _ = try await again.prune() }
                again.tree.write("/home/file", testBytes(1000))
                _ = try await again.backup { $0.notes.set = "photos" }
                let waiting = try await again.catalog.proposals(limit: .max).map(\.entry.kind)
                #expect(waiting == [.snapshotMade, .pointerMoved])
                #expect(try await again.catalog.custody().log == owner.catalog.custody().log)
                // Given up, it goes on.
                _ = try await again.recover(withoutList: true)
                _ = try await again.backup()
                #expect(try await again.catalog.custody().log.size > owner.catalog.custody().log.size + 2)
            }
        }

        /// Two machines wrote on: what only one of them said is said again.
        @Test func aForkIsJoined() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                try await owner.catalog.propose(trims(0..<130))
                _ = try await owner.backup { $0.notes.set = "photos" }
                let old = try world.owner(catalog: owner.catalog.copy())
                old.tree.write("/home/file", testBytes(1000))
                try await owner.catalog.propose(trims(200..<201))
                _ = try await owner.backup { $0.notes.set = "photos" }
                _ = try await owner.backup { $0.notes.set = "photos" }
                let drill = CustodyEntry(.drillDone(set: "photos", files: 1, bytes: 2, failed: 0), at: world.time.now)
                try await old.catalog.propose([drill] + trims(300..<301))
                _ = try await HistoryWriter(old.context).write(.keep)
                _ = try await old.recover()
                _ = try await old.backup { $0.notes.set = "photos" }
                let joined = try await entries(old)
                #expect(joined.contains(trims(200..<201)[0]) && joined.contains(drill))
                #expect(!joined.contains(trims(300..<301)[0]), "its numbers are those of other events")
                #expect(joined.starts(with: try await entries(owner)))
                #expect(try await old.catalog.pointer("photos")?.pointer.version == 4)
                #expect(try await places(old) == [])
            }
        }

        @Test func newWordsSignTheSameLog() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner(1)
                owner.tree.write("/home/file", testBytes(1000))
                try await owner.catalog.propose(trims(0..<200))
                _ = try await owner.backup()
                let next = try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 2, count: 32)))
                _ = try await RootChange(owner.context, to: next).run()
                let after = try world.owner(2, catalog: owner.catalog)
                #expect(try await entries(after).contains { $0.fact == .rootChanged(next.headKey) })
                #expect(try await places(after) == [])
                let anew = try world.owner(2)
                _ = try await anew.recover()
                #expect(try await entries(anew) == entries(after))
            }
        }

        @Test func aChangedByteIsFoundByTheCopyInItsChunk() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                try await owner.catalog.propose(trims(0..<200))
                _ = try await owner.backup()
                for index in [UInt64(3), 199] {
                    let leaf = try #require(try await owner.catalog.leaves(from: index, limit: 1).first)
                    var bytes = leaf.bytes
                    bytes[7] ^= 1
                    let changed = CustodyLeaf(
                        index: index, bytes: bytes, hash: leaf.hash, kind: leaf.kind, subject: leaf.subject)
                    try await owner.catalog.learn([changed], nodes: [:])
                    #expect(try await places(owner) == [.entry(index, byte: 7)])
                    _ = try await owner.recover()
                    #expect(try await places(owner) == [])
                }
            }
        }
    }
}
