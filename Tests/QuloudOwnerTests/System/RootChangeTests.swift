import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// New recovery words.
    @Suite struct RootChangeTests {
        private func keys(_ number: UInt8) throws -> OwnerKeys {
            try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
        }

        @Test func theSavedFilesMoveUnderTheNewWords() async throws {
            try await World.with(holders: 2) { world, _ in
                let owner = try world.owner(1)
                owner.tree.fillHome()
                let files = SavedFiles([.init(.notification, "/token"): .bytes([1, 2, 3])])
                try await FileKeeper(owner.context).propose(files)
                _ = try await owner.backup()
                // A recovered catalog has only the head's word for them.
                let recovered = try world.owner(1)
                _ = try await recovered.recover()
                _ = try await RootChange(recovered.context, to: keys(2)).run()
                let anew = try world.owner(2)
                _ = try await anew.recover()
                #expect(try await FileKeeper(anew.context).saved() == files)
            }
        }

        @Test func newWordsLeadToEverythingAndOldOnesToNothingNew() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner(1)
                owner.tree.fillHome()
                let first = try await owner.backup { $0.vault = "photos" }.snapshot
                let stored = try await owner.replicaMap()
                let copies = try await RootChange(owner.context, to: keys(2)).run()
                #expect(copies.kept.count == 3)

                // The same catalog under the new keys: nothing was placed but a list.
                let after = try world.owner(2, catalog: owner.catalog)
                after.tree.fillHome()
                let kept = try await after.replicaMap()
                #expect(stored.allSatisfy { kept[$0.key] == $0.value })
                #expect(try await after.restore(first) == owner.original)
                #expect(try await after.audit().lost.isEmpty)
                after.tree.write("/home/later", testBytes(200_000, seed: 9))
                let later = try await after.backup { $0.vault = "photos" }.snapshot
                #expect(later.manifest.epoch != first.manifest.epoch)

                // A new machine with the new words.
                let anew = try world.owner(2)
                let found = try await anew.recover()
                #expect(found.snapshots.map(\.id) == [first.id, later.id] && found.missingChunks == 0)
                #expect(try await anew.restore(first) == owner.original)

                // The old words are refused. That they were replaced is told until later heads need all chunks to vouch for them.
                let old = try world.owner(1)
                await #expect(throws: RecoverError.self) { try await old.recover() }
                // Who stole them gets what was there, and nothing new.
                let stolen = try await old.recover(withForgotten: true)
                #expect(stolen.snapshots.map(\.id) == [first.id])
                await #expect(throws: (any Error).self) { _ = try await old.restore(later) }
                #expect(holders.count == 3)
            }
        }

        /// At nodes with few chunks, each vouches for one head only.
        @Test func newWordsLeadThereAtOnce() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner(1)
                owner.tree.write("/home/file", testBytes(1000))
                let snapshot = try await owner.backup().snapshot
                _ = try await RootChange(owner.context, to: keys(2)).run()
                #expect(try await world.owner(2).recover().snapshots.map(\.id) == [snapshot.id])
                await #expect(throws: RecoverError.replaced) { try await world.owner(1).recover() }
            }
        }

        /// A list of the former root is let go, too.
        @Test func whatTheOldKeysSealedCanBeReleased() async throws {
            try await World.with(holders: 2) { world, _ in
                let owner = try world.owner(1) {
                    $0.quorum = 2
                    $0.guardFor = .zero
                }
                owner.tree.write("/home/file", testBytes(100_000))
                _ = try await owner.backup()
                _ = try await RootChange(owner.context, to: keys(2)).run()
                let after = try world.owner(2, catalog: owner.catalog) {
                    $0.quorum = 2
                    $0.guardFor = .zero
                }
                #expect(try await after.prune().chunks == 1)
                #expect(try await after.release().released == 2)
            }
        }

        /// Whatever fails on the way: the catalog belongs to one of both, and that one can do everything.
        @Test func itHappensWhollyOrNotAtAll() async throws {
            try await World.with(holders: 3) { world, _ in
                var (isOld, isNew) = (0, 0)
                for steps in stride(from: 0, to: 64, by: 2) {
                    let catalog = InMemoryOwnerCatalog()
                    let number = UInt8(10 + steps)
                    let owner = try world.owner(number, catalog: catalog)
                    owner.tree.write("/home/file", testBytes(50_000, seed: UInt64(steps)))
                    let snapshot = try await owner.backup().snapshot
                    let sent = world.crossings.value.count
                    let next = try keys(number + 120)
                    let change = Task { try await RootChange(owner.context, to: next).run() }
                    let end = Shared(false)
                    let watch = Task {
                        _ = await change.result
                        end.withLock { $0 = true }
                    }
                    while world.crossings.value.count < sent + steps, !end.value { try? await TestTime.pause() }
                    change.cancel()
                    await watch.value
                    let head = try CatalogHead.verified(try #require(try await catalog.head()).bytes)
                    let hasChanged = head.key == next.headKey
                    #expect(hasChanged || head.key == owner.context.keys.headKey)
                    if hasChanged { isNew += 1 } else { isOld += 1 }
                    let after = try world.owner(hasChanged ? number + 120 : number, catalog: catalog)
                    #expect(try await after.restore(snapshot) == owner.original)
                    after.tree.write("/home/file", testBytes(50_000, seed: 1))
                    #expect(try await after.backup().isProtected)
                    #expect(try await after.audit().lost.isEmpty)
                }
                #expect(isOld > 2 && isNew > 2, "\(isOld) and \(isNew)")
            }
        }

        @Test func withoutHistoryThereIsNothingToChange() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner(1)
                await #expect(throws: RootChangeError.noHistory) {
                    try await RootChange(owner.context, to: keys(2)).run()
                }
            }
        }
    }
}
