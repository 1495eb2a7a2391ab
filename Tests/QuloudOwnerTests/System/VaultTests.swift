import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Domains of keys, and what changing them leaves as it was.
    @Suite struct VaultTests {
        private func chunks(of snapshot: Snapshot, _ owner: TestOwner) async throws -> [ChunkRef] {
            let reader = ManifestReader(owner.context)
            var refs = [snapshot.manifest]
            for part in try await reader.root(of: snapshot).parts {
                refs += part
                refs += try await reader.records(in: part).flatMap { $0.segments.map(\.chunk) }
            }
            return refs
        }
        private func newest(_ owner: TestOwner, _ name: String = KeyRing.usual) async throws -> KeyRing.Epoch {
            try #require(try await owner.context.vaults.all().current(name))
        }
        private func reseal(_ owner: TestOwner) async throws -> ResealResult {
            try await Reseal(owner.context, tree: owner.tree).run(KeyRing.usual)
        }
        private func rotate(_ owner: TestOwner) async throws {
            try await owner.context.vaults.rotate(KeyRing.usual, takingEarlier: true)
            let written = try await HistoryWriter(owner.context).write(.keep)
            try await HeadKeeper(owner.context).spread(written.head)
        }

        @Test func vaultsShareNoChunkAndNoKey() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(300_000))
                let first = try await owner.backup().snapshot
                let second = try await owner.backup { $0.vault = "photos" }
                #expect(second.progress.newChunks > 0 && second.isProtected)
                let (one, other) = (try await chunks(of: first, owner), try await chunks(of: second.snapshot, owner))
                #expect(Set(one.map(\.id)).isDisjoint(with: other.map(\.id)))
                #expect(Set(one.map(\.epoch)) == [try await newest(owner).id])
                #expect(Set(other.map(\.epoch)) == [try await newest(owner, "photos").id])
                #expect(try await owner.restore(first) == owner.original)
                #expect(try await owner.restore(second.snapshot) == owner.original)
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await owner.backup { $0.vault = "photos" }.progress.readBytes == 0)
            }
        }

        @Test func newKeysAreForWhatIsNew() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/old", testBytes(300_000))
                let first = try await owner.backup().snapshot
                let before = try await newest(owner)
                try await owner.context.vaults.rotate(KeyRing.usual)
                let after = try await newest(owner)
                #expect(after.id != before.id && after.name == before.name && after.number == before.number + 1)
                owner.tree.write("/home/new", testBytes(200_000, seed: 2))
                let second = try await owner.backup().snapshot
                #expect(Set(try await chunks(of: second, owner).map(\.epoch)) == [before.id, after.id])
                #expect(try await owner.restore(second) == owner.original)
                #expect(try await chunks(of: first, owner).allSatisfy { $0.epoch == before.id })
                await #expect(throws: VaultError.self) { try await owner.context.vaults.rotate("unknown") }
            }
        }

        @Test func allThatIsThereMovesToNewKeys() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                let first = try await owner.backup().snapshot
                let whole = owner.original
                owner.tree.remove("/home/medium/3")
                owner.tree.write("/home/new", testBytes(300_000, seed: 3))
                let second = try await owner.backup().snapshot
                try await rotate(owner)
                let result = try await reseal(owner)
                #expect(result.snapshots == 2 && result.chunks > 0 && result.missing == 0)
                let epoch = try await newest(owner)
                #expect(!epoch.takesEarlier)
                let moved = try await owner.catalog.snapshots()
                #expect(moved.map(\.id) == [first.id, second.id])
                for snapshot in moved {
                    #expect(try await chunks(of: snapshot, owner).allSatisfy { $0.epoch == epoch.id })
                }
                _ = try await owner.prune()
                _ = try await owner.release()
                #expect(try await owner.catalog.chunks(chunks(of: first, owner).map(\.id)).isEmpty, "the old ones go")
                #expect(try await owner.restore(moved[0]) == whole)
                #expect(try await owner.restore(moved[1]) == owner.original)
                let next = try await owner.backup()
                #expect(next.progress.readBytes == 0 && next.isProtected)
                #expect(try await chunks(of: next.snapshot, owner).allSatisfy { $0.epoch == epoch.id })
                #expect(try await reseal(owner) == ResealResult(), "nothing is left to do")
            }
        }

        /// It is stopped after more and more of it, and begun again each time.
        @Test func aMoveGoesOnWhereItWasInterrupted() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                for number in 0..<12 {
                    owner.tree.write("/home/\(number)", testBytes(200_000, seed: UInt64(number)))
                }
                let first = try await owner.backup().snapshot
                try await rotate(owner)
                var interrupted = 0
                for steps in [5, 20, 40, 60, 80, 120] {
                    let sent = world.crossings.value.count
                    let isOver = Shared(false)
                    let move = Task {
                        defer { isOver.withLock { $0 = true } }
                        return try await reseal(owner)
                    }
                    while world.crossings.value.count < sent + steps, !isOver.value { try? await TestTime.pause() }
                    move.cancel()
                    if case .failure = await move.result { interrupted += 1 }
                    let snapshot = try #require(try await owner.catalog.snapshots().first)
                    #expect(snapshot.id == first.id)
                    #expect(try await owner.restore(snapshot) == owner.original)
                }
                #expect(interrupted > 0)
                _ = try await reseal(owner)
                let snapshot = try #require(try await owner.catalog.snapshots().first)
                let epoch = try await newest(owner)
                #expect(try await chunks(of: snapshot, owner).allSatisfy { $0.epoch == epoch.id })
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        /// What an interrupted move sealed with keys that are old by now is moved on.
        @Test func aMoveThatWasOvertakenLeavesNothingBehind() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                _ = try await owner.backup()
                owner.tree.write("/home/more", testBytes(300_000, seed: 4))
                _ = try await owner.backup()
                try await rotate(owner)
                let sent = world.crossings.value.count
                let move = Task { try await reseal(owner) }
                while world.crossings.value.count < sent + 60, try await newest(owner).takesEarlier {
                    try? await TestTime.pause()
                }
                move.cancel()
                _ = await move.result
                try await owner.context.vaults.rotate(KeyRing.usual)
                _ = try await reseal(owner)
                let epoch = try await newest(owner)
                for snapshot in try await owner.catalog.snapshots() {
                    #expect(try await chunks(of: snapshot, owner).allSatisfy { $0.epoch == epoch.id })
                }
                #expect(try await owner.context.vaults.all().epochs.allSatisfy { !$0.takesEarlier })
            }
        }

        @Test func aNameIsPlainAndShort() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner()
                for name in ["", "a\u{7}", String(repeating: "a", count: 65)] {
                    await #expect(throws: VaultError.badName) { try await owner.context.vaults.current(name) }
                }
            }
        }

        /// What neither the files nor the holders have any more is said, and everything else moves.
        @Test func whatIsLostDoesNotHoldUpTheRest() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/a", testBytes(300_000))
                owner.tree.write("/home/b", testBytes(300_000, seed: 2))
                let first = try await owner.backup().snapshot
                let content = try await chunks(of: first, owner)
                owner.tree.remove("/home/b")
                let lost = try #require(content.last)
                for holder in holders {
                    let name = try #require(try await holder.holdings().first { $0.chunk == lost.id }).key
                    holder.blobs.lose([name])
                }
                try await rotate(owner)
                #expect(try await reseal(owner).missing == 1)
                let moved = try #require(try await owner.catalog.snapshots().first)
                #expect(try await chunks(of: moved, owner).count { $0.epoch == lost.epoch } == 1)
                #expect(try await owner.restore(moved)["home/a"] == owner.original["home/a"])
            }
        }

        @Test func theWordsBringBackAllVaults() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(300_000))
                _ = try await owner.backup { $0.vault = "photos" }
                try await owner.context.vaults.rotate("photos", takingEarlier: false)
                owner.tree.write("/home/more", testBytes(300_000, seed: 2))
                _ = try await owner.backup { $0.vault = "photos" }
                let again = try world.owner()
                let found = try await again.recover()
                #expect(found.snapshots.count == 2 && found.missingChunks == 0)
                #expect(try await again.context.vaults.all().encoded == owner.context.vaults.all().encoded)
                let snapshot = try #require(found.snapshots.last)
                #expect(try await again.restore(snapshot) == owner.original)
                // What is backed up again is known.
                again.tree.write("/home/more", testBytes(300_000, seed: 2))
                #expect(try await again.backup(["/home/more"]) { $0.vault = "photos" }.progress.newSealedBytes < 20_000)
            }
        }

        /// Somebody forgets a snapshot while it is moved.
        @Test func whatIsForgottenStaysForgotten() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                let snapshot = try await owner.backup().snapshot
                try await owner.forget(snapshot)
                #expect(
                    try await HistoryWriter(owner.context).write(.reseal(snapshot.id, manifest: snapshot.manifest))
                        .added.isEmpty)
                #expect(try await owner.catalog.snapshots().isEmpty)
            }
        }
    }
}
