import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// How the chunks of a set lie is the set's own matter, whoever places them.
@Suite(.virtualTime) struct ResealingSetsTests {
    private let time: TestTime
    private let fabric: SimulatedFabric

    init() {
        time = TestTime.virtual
        fabric = SimulatedFabric(time: time)
    }

    private func holder(_ number: UInt8) async throws -> Task<Void, Never> {
        let keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
        let (connection, index) = (fabric.holder(), InMemoryChunkIndex())
        var settings = HolderSettings()
        settings.reserveFreeBytes = 0
        let context = HolderContext(
            keys: keys, index: index, heads: index, blobs: InMemoryBlobStore(), fabric: connection,
            time: time, entropy: SeededEntropy(seed: UInt64(number)), settings: settings,
            isOwn: { _ in false }, note: { _ in })
        let running = Task {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await AcceptChunks(context).run() }
                group.addTask { try? await AnswerQuestions(context).run() }
            }
        }
        await fabric.waitUntilServing([keys.id])
        return running
    }

    private func sizes(
        inPieces pieces: PieceCounts?, of epoch: EpochID, _ catalog: InMemoryOwnerCatalog
    ) async throws -> [Int] {
        let ids = try await catalog.chunks(numberedAfter: 0, limit: 10_000).map(\.id)
        return try await catalog.chunks(ids).values
            .filter { $0.epoch == epoch && $0.pieces == pieces && $0.plainSize > 100_000 }.map(\.plainSize).sorted()
    }

    @Test func olderSnapshotsKeepTheirRedundancyAfterARecovery() async throws {
        var holders: [Task<Void, Never>] = []
        for number: UInt8 in 1...3 { holders.append(try await holder(number)) }
        defer { for holder in holders { holder.cancel() } }
        var (set, settings) = (BackupSet(name: "photos", paths: ["/home"]), OwnerSettings())
        (set.quorum, settings.quorum) = (3, 1)
        let tree = InMemoryTree()
        func machine(_ seed: UInt64) throws -> OwnerService {
            let context = OwnerContext(
                keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: OwnerKeys.rootCount))),
                catalog: InMemoryOwnerCatalog(), fabric: fabric.owner(), time: time, entropy: SeededEntropy(seed: seed),
                settings: settings, ownNode: nil)
            return OwnerService(context, tree: tree, sets: BackupSets([set]))
        }
        let lost = try machine(9)
        for version: UInt64 in 1...2 {
            tree.write("/home/one", SeededEntropy(seed: version).bytes(200_000))
            _ = try await lost.backUp(set, forcesReading: false, label: "", emit: { _ in })
        }
        let new = try machine(10)
        _ = try await new.recover(observer: { _ in })
        let ids = try await new.context.catalog.replicas(after: nil, on: nil, limit: 1000).map(\.chunk)
        let data = try await new.context.catalog.chunks(ids).values.filter { $0.purpose == .data }
        #expect(data.count >= 2 && data.allSatisfy { $0.quorum == 3 })
        #expect(try await new.recoverability().item(ofSet: "photos")?.isProtected == true)
    }

    @Test func anOlderSnapshotInWeakerPiecesIsReportedWhileItIsOutOfReach() async throws {
        var holders: [Task<Void, Never>] = []
        for number: UInt8 in 1...3 { holders.append(try await holder(number)) }
        defer { for holder in holders { holder.cancel() } }
        let tree = InMemoryTree()
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: OwnerKeys.rootCount))),
            catalog: InMemoryOwnerCatalog(), fabric: fabric.owner(), time: time, entropy: SeededEntropy(seed: 9),
            settings: OwnerSettings(), ownNode: nil)
        let copied = BackupSet(name: "photos", paths: ["/home"])
        var coded = copied
        coded.pieces = PieceCounts("2 of 3")
        let owner = OwnerService(context, tree: tree, sets: BackupSets([copied]))
        for (version, set) in [coded, copied].enumerated() {
            tree.write("/home/one", SeededEntropy(seed: UInt64(version)).bytes(200_000))
            _ = try await owner.backUp(set, forcesReading: true, label: "", emit: { _ in })
        }
        let nodes = try await context.catalog.summary().byNode.map(\.node.id)
        #expect(try await owner.recoverability(without: Set(nodes.prefix(1))).unavailableBytes == nil)
        let outlook = try await owner.recoverability(without: Set(nodes.prefix(2)))
        #expect(outlook.item(ofSet: "photos")?.survivesMachineLoss == true)
        #expect((200_000..<300_000).contains(outlook.unavailableBytes ?? 0))
    }

    @Test func aRecoveredMachineKnowsThatAResealIsOver() async throws {
        let running = try await holder(1)
        defer { running.cancel() }
        let tree = InMemoryTree()
        tree.write("/home/letter", SeededEntropy(seed: 1).bytes(2000))
        func machine(_ seed: UInt64) throws -> OwnerService {
            var settings = OwnerSettings()
            settings.quorum = 1
            let context = OwnerContext(
                keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: OwnerKeys.rootCount))),
                catalog: InMemoryOwnerCatalog(), fabric: fabric.owner(), time: time, entropy: SeededEntropy(seed: seed),
                settings: settings, ownNode: nil)
            return OwnerService(context, tree: tree)
        }
        let (lost, new) = (try machine(9), try machine(10))
        _ = try await lost.backup(BackupTask([InMemoryTree.path("/home")])) { _ in }
        try await lost.rotate(KeyRing.usual, takingEarlier: true) { _ in }
        _ = try await lost.reseal(KeyRing.usual) { _ in }

        _ = try await new.recover(observer: { _ in })
        try await new.rotate(KeyRing.usual, takingEarlier: true) { _ in }
        #expect(try await new.context.vaults.all().epochs(of: KeyRing.usual).count == 3)
    }

    @Test func aSetInPiecesStaysSoWhenItIsSealedAnew() async throws {
        var holders: [Task<Void, Never>] = []
        for number: UInt8 in 1...5 { holders.append(try await holder(number)) }
        defer { for holder in holders { holder.cancel() } }
        let (tree, catalog) = (InMemoryTree(), InMemoryOwnerCatalog())
        tree.write("/home/photos/one", SeededEntropy(seed: 1).bytes(300_000))
        tree.write("/home/letters/one", SeededEntropy(seed: 2).bytes(200_000))
        var (photos, letters) = (
            BackupSet(name: "photos", paths: ["/home/photos"]), BackupSet(name: "letters", paths: ["/home/letters"])
        )
        // One wants other pieces than usual, the other none.
        (photos.pieces, letters.pieces) = (PieceCounts("2 of 4"), .some(nil))
        var settings = OwnerSettings()
        (settings.quorum, settings.pieces) = (2, PieceCounts("2 of 3"))
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: OwnerKeys.rootCount))),
            catalog: catalog, fabric: fabric.owner(), time: time, entropy: SeededEntropy(seed: 9),
            settings: settings, ownNode: nil)
        let service = OwnerService(context, tree: tree, sets: BackupSets([photos, letters]))
        for set in [photos, letters] {
            let report = try await service.backUp(set, forcesReading: false, label: "", emit: { _ in })
            #expect(report.isProtected)
        }
        let before = try await context.vaults.current(KeyRing.usual).epoch
        #expect(try await sizes(inPieces: PieceCounts("2 of 4"), of: before, catalog) == [300_000])
        try await service.rotate(KeyRing.usual, observer: { _ in })
        let moved = try await service.reseal(KeyRing.usual, observer: { _ in })
        let after = try await context.vaults.current(KeyRing.usual).epoch
        #expect(moved.snapshots == 2 && moved.missing == 0 && after != before)
        #expect(try await sizes(inPieces: PieceCounts("2 of 4"), of: after, catalog) == [300_000])
        #expect(try await sizes(inPieces: nil, of: after, catalog) == [200_000])
        #expect(try await sizes(inPieces: PieceCounts("2 of 3"), of: after, catalog).isEmpty)
        #expect(try await catalog.summary().chunksBelowQuorum == 0)
    }
}
