import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import QuloudZstd
import Testing

@testable import QuloudCore

extension SystemTests {
    /// What is set now does not decide whether an unchanged file can be made into its chunks again.
    @Suite struct ResealingTests {
        private func at(_ level: Int, _ owner: TestOwner) -> OwnerContext {
            var settings = owner.context.settings
            settings.compressionLevel = level
            return owner.context.with(settings)
        }

        /// Runs `body` with a backup of which no holder has anything any more, and its owner knows it.
        private func withEverythingLost(
            _ body: (World, TestOwner, Snapshot) async throws -> Void
        ) async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                for holder in holders { try await holder.deleteBlobs() }
                _ = try await owner.audit()
                #expect(try await owner.replicaMap().isEmpty)
                try await body(world, owner, snapshot)
            }
        }

        @Test(arguments: [0, 1, 9, 19])
        func healingSealsAsItWasSealed(level: Int) async throws {
            try await withEverythingLost { _, owner, snapshot in
                let result = try await Heal(at(level, owner), tree: owner.tree, observer: { _ in }).run()
                #expect(result.unrecoverable == [] && result.stillBelow == 0 && result.healed > 0)
                let expected = try await owner.restore(snapshot)
                #expect(expected["home/text"] == owner.original["home/text"])
            }
        }

        @Test func theNextBackupBringsTheSameChunksBack() async throws {
            try await withEverythingLost { _, owner, snapshot in
                let chunks = try await owner.catalog.summary().chunks
                let made = try await Backup(at(9, owner), tree: owner.tree, observer: { _ in }).run(
                    BackupTask([InMemoryTree.path("/home")]))
                #expect(made.isProtected)
                // The list of snapshots is new, and so may a manifest be.
                #expect(try await owner.catalog.summary().chunks <= chunks + 3)
                for one in [snapshot, made.snapshot] {
                    #expect(try await owner.restore(one)["home/text"] == owner.original["home/text"])
                }
            }
        }

        /// Another version of zstd made other bytes of the same file.
        @Test func aChunkOfAnotherZstdIsNamedAndItsFileStoredAnew() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner { $0.quorum = 1 }
                let content = testText(300_000)
                owner.tree.write("/home/file", content)
                let vault = try await owner.context.vaults.current(KeyRing.usual)
                let fingerprint = vault.fingerprint(of: SHA256.tree(content))
                let old = CatalogChunk(
                    id: .numbered(7), epoch: vault.epoch, fingerprint: fingerprint, contentKey: Bytes32(),
                    plainSize: content.count,
                    sealedSize: 1000, purpose: .data, recipe: .zstd(level: 3, library: 10_400), quorum: 1,
                    createdAt: world.time.now)
                let part = SourcePart(path: Array("/home/file".utf8), offset: 0, length: content.count)
                try await owner.catalog.prepare([PreparedChunk(chunk: old, source: [part], wasPlaced: true)])
                #expect(try await owner.heal().unrecoverable == [old.id])
                let note = try #require(owner.notes.value.first { $0.subject == "/home/file" })
                #expect(
                    note.text.hasPrefix(
                        "cannot be repaired from this file: it was compressed with zstd 1.4.0, and zstd "))
                owner.pass(.seconds(5))
                let made = try await owner.backup()
                #expect(made.progress.newChunks > 0)
                #expect(try await owner.restore(made.snapshot) == owner.original)
                #expect(try await owner.catalog.chunks(with: [fingerprint])[fingerprint]?.id != old.id)
            }
        }
    }
}
