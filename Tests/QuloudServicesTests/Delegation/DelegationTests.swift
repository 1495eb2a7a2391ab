import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@testable import QuloudDelegation
@testable import QuloudPresentation
@testable import QuloudServices

/// An owner with two copies of a backup on the first two of three holders. The third is its delegate.
private final class Circle {
    let time = TestTime.virtual
    let fabric: SimulatedFabric
    let tree = InMemoryTree()
    let owner: OwnerService
    private let delegate: OwnerService
    let repair: RepairExtension
    private(set) var holders: [(context: HolderContext, blobs: InMemoryBlobStore, repair: RepairExtension)] = []
    private var running: [Task<Void, Never>] = []

    /// - Parameters:
    ///   - isFirstOld: the first holder ignores repair requests, as older releases do.
    ///   - rebuilds: if set, the backup is cut into "2 of 3", with a fourth holder, and this is the owner's choice.
    init(
        isFirstOld: Bool = false, bytes: Int = 2000, delegateQuota: Int64 = 1 << 20, rebuilds: Bool? = nil,
        keepsSource: Bool = true
    ) async throws {
        fabric = SimulatedFabric(time: time)
        repair = RepairExtension(try TokenBench.keys(9), store: InMemoryRepairStore(), canBeDelegate: false)
        owner = try Self.service(9, fabric, time, tree, isCut: rebuilds != nil)
        delegate = try Self.service(3, fabric, time, InMemoryTree())
        try await join(1, isOld: isFirstOld)
        try await join(2)
        if rebuilds != nil { try await join(0) }
        tree.write("/home/letter", SeededEntropy(seed: 1).bytes(bytes))
        _ = try await owner.backup(BackupTask([InMemoryTree.path("/home")])) { _ in }
        try await join(3)
        holders.swapAt(2, holders.count - 1)
        if !keepsSource { tree.remove("/home/letter") }
        // The entry for the token is uploaded too, and must not land on the delegate.
        try holders[2].context.grants.set(Grant(bytes: delegateQuota), for: TokenBench.keys(9).id)
        _ = try await repair.given.give(
            to: holders[2].context.keys.id, for: TokenBench.day * 300, rebuildsPieces: rebuilds == true, by: owner)
    }

    deinit { for task in running { task.cancel() } }

    private static func service(
        _ number: UInt8, _ fabric: SimulatedFabric, _ time: TestTime, _ tree: InMemoryTree, isCut: Bool = false
    ) throws -> OwnerService {
        var settings = OwnerSettings()
        (settings.quorum, settings.grace, settings.coverWithin) = (2, .seconds(3600), .seconds(3600))
        settings.chunkSizes = ChunkSizes(least: 1024, average: 2048, most: 4096, bundled: 512)
        if isCut { (settings.pieces, settings.cutFrom) = (PieceCounts("2 of 3"), 1024) }
        let node = try TokenBench.keys(number).id
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: TokenBench.bytes(number))), catalog: InMemoryOwnerCatalog(),
            fabric: fabric.owner(as: node), time: time, entropy: SeededEntropy(seed: 100 + UInt64(number)),
            settings: settings, ownNode: node)
        return OwnerService(context, tree: tree)
    }

    private func join(_ number: UInt8, isOld: Bool = false) async throws {
        let (keys, index, blobs) = (try TokenBench.keys(number), InMemoryChunkIndex(), InMemoryBlobStore())
        let repair = RepairExtension(keys, store: InMemoryRepairStore(), canBeDelegate: true)
        let context = HolderContext(
            keys: keys, index: index, heads: index, blobs: blobs, fabric: fabric.holder(keys.id), time: time,
            entropy: SeededEntropy(seed: UInt64(number)), settings: HolderSettings(), isOwn: { _ in false },
            requestHandlers: { isOld ? [:] : repair.requestHandlers }, note: { _ in })
        if number < 3 { running.append(Task { await AcceptChunks(context).run() }) }
        running.append(Task { try? await AnswerQuestions(context).run() })
        holders.append((context, blobs, repair))
        await fabric.waitUntilServing([keys.id])
    }

    /// Adds holders that have nothing of the owner's.
    func crowd() async throws {
        for number in 10..<30 as Range<UInt8> { try await join(number) }
    }

    /// The delegate does what is due after each span without the owner.
    @discardableResult
    func pass(_ spans: Duration...) async throws -> HeldTokenReport {
        for span in spans {
            time.live(span)
            try await holders[2].repair.repairForOthers(as: delegate)
        }
        return try #require(try await delegatesReport().held.first)
    }

    func delegatesReport() async throws -> DelegatesReport { try await holders[2].repair.report(of: delegate) }

    func holdings(at holder: Int) async throws -> [Holding] {
        try await holders[holder].context.index.holdings(after: nil, limit: 10_000)
    }

    func state(of chunk: ChunkID, at holder: Int) async throws -> ReplicaState? {
        let replicas = try await owner.context.catalog.replicas(of: [chunk])[chunk]
        return replicas?.first { $0.node == holders[holder].context.keys.id }?.state
    }
}

@Suite(.virtualTime) struct DelegationTests {
    private let hours = Duration.seconds(7200)

    @Test(arguments: [true, false]) func aRestoredCopyCountsOnlyIfItsHolderProvesIt(isIntact: Bool) async throws {
        let circle = try await Circle()
        let damaged = try await circle.holdings(at: 0)[0]
        circle.holders[0].blobs.tamper(with: damaged.key) { $0[$0.count - 1] ^= 1 }
        #expect(try await circle.pass(.zero).restored == 0, "the owner is still online")
        #expect(try await circle.pass(hours, hours).restored == 1)
        let restored = try await circle.holdings(at: 2)
        try #require(restored.map(\.chunk) == [damaged.chunk])
        if !isIntact { circle.holders[2].blobs.tamper(with: restored[0].key) { $0[$0.count - 1] ^= 1 } }
        try await circle.repair.given.tend(for: circle.owner)
        #expect(try await circle.state(of: damaged.chunk, at: 2) == (isIntact ? .valid : nil))
        #expect(try await circle.state(of: damaged.chunk, at: 0)?.counts == true, "the delegate's word is no evidence")
    }

    @Test(arguments: [50, 2000]) func aRestoredCopyCountsIfItsHolderAnswersLast(milliseconds: Int) async throws {
        let circle = try await Circle()
        let unreadable = try await circle.holdings(at: 0)[0]
        circle.holders[0].blobs.failToRead(unreadable.key)
        try await circle.pass(.zero, hours, hours)
        let slow = circle.holders[2].context.keys.id
        circle.fabric.intercept {
            $0.kind == .answer(.announce) && $0.node == slow ? .delay(.milliseconds(milliseconds)) : .pass
        }
        try await circle.repair.given.tend(for: circle.owner)
        #expect(try await circle.state(of: unreadable.chunk, at: 2) == .valid)
    }

    @Test func aRestoreFindsARestoredCopyWithoutWaitingForTheLostHolders() async throws {
        let circle = try await Circle()
        for holding in try await circle.holdings(at: 0) { circle.holders[0].blobs.failToRead(holding.key) }
        try await circle.pass(.zero, hours, hours)
        let id = try #require(try await circle.holdings(at: 2).first).chunk
        let chunk = try #require(try await circle.owner.context.catalog.chunks([id])[id])
        let lost: [NodeID?] = circle.holders.prefix(2).map(\.context.keys.id)
        let asked = Gathered<NodeID?>()
        circle.fabric.intercept { crossing in
            guard lost.contains(crossing.node) else { return .pass }
            if crossing.kind == .question(.retrieve) { asked.add(crossing.node) }
            return .drop
        }
        _ = try await ChunkFetcher(circle.owner.context).fromHolders(chunk.handle)
        #expect(asked.all.count == 2)
    }

    @Test(arguments: [(true, true), (true, false), (false, true)])
    func piecesAreRebuiltOnlyIfTheOwnerChoosesIt(rebuilds: Bool, keepsSource: Bool) async throws {
        let circle = try await Circle(bytes: 250_000, rebuilds: rebuilds, keepsSource: keepsSource)
        let held = try await circle.holdings(at: 0)
        let chunks = try await circle.owner.context.catalog.chunks(held.map(\.chunk))
        let pieces = held.map(\.chunk).filter { chunks[$0]?.piece != nil }
        try #require(pieces.count * 3 > RepairPage.entriesWithRecipesMax)
        let given = try await circle.repair.report(on: circle.holders[2].context.keys.id, of: circle.owner)
        #expect(given.rebuildsPieces == rebuilds && given.pieces == (rebuilds ? 0 : pieces.count * 3))

        for holding in held { circle.holders[0].blobs.failToRead(holding.key) }
        let report = try await circle.pass(.zero, hours)
        let restored = Set(try await circle.holdings(at: 2).map(\.chunk))
        #expect(report.unrepaired == (rebuilds ? 0 : pieces.count))
        #expect(
            restored.intersection(pieces).count == (rebuilds ? pieces.count : 0),
            "at the holder that has no other piece")

        try await circle.repair.given.tend(for: circle.owner)
        for piece in pieces {
            let state = try await circle.state(of: piece, at: 2)
            #expect(state == (rebuilds ? .valid : nil))
        }
    }

    @Test func aNewTokenTakesItsRecipesFromTheOldOne() async throws {
        let circle = try await Circle(bytes: 30_000, rebuilds: true)
        circle.tree.remove("/home/letter")
        let delegate = circle.holders[2].context.keys.id
        _ = try await circle.repair.given.give(
            to: delegate, for: TokenBench.day, rebuildsPieces: true, by: circle.owner)
        #expect(circle.holders.allSatisfy { $0.context.counters.values.retrieved == 0 })
        #expect(try await circle.repair.report(on: delegate, of: circle.owner).pieces == 0)
    }

    @Test func aDelegateThatHasNoRoomForTheListIsAFindingOnBothSides() async throws {
        let circle = try await Circle(bytes: 30_000, delegateQuota: 0)
        let time = TimeText(now: circle.time.now.milliseconds, isUTC: true)
        #expect(try await circle.pass(.zero).isListRefused == true)
        for report in [try await circle.repair.report(of: circle.owner), try await circle.delegatesReport()] {
            #expect(report.findings(time).worst == .attention)
        }
    }

    @Test func anUnreadableCopyIsReplacedOnce() async throws {
        let circle = try await Circle()
        let unreadable = try await circle.holdings(at: 0)[0]
        circle.holders[0].blobs.failToRead(unreadable.key)
        #expect(try await circle.pass(.zero, hours, hours, hours).restored == 1)
        #expect(try await circle.holdings(at: 2).map(\.chunk) == [unreadable.chunk])
    }

    @Test(arguments: [false, true]) func aDelegateLeavesTheRestOfTheNetworkAlone(isFirstOld: Bool) async throws {
        let circle = try await Circle(isFirstOld: isFirstOld)
        try await circle.crowd()
        let answering = Mutex<Set<NodeID?>>([])
        circle.fabric.tap { crossing in
            if case .answer = crossing.kind { answering.withLock { _ = $0.insert(crossing.node) } }
        }
        if !isFirstOld {
            circle.holders[0].blobs.tamper(with: try await circle.holdings(at: 0)[0].key) { $0[$0.count - 1] ^= 1 }
        }
        #expect(try await circle.pass(.zero, hours, hours).restored == (isFirstOld ? 0 : 1))
        #expect(answering.withLock { $0 } == Set(circle.holders[..<3].map(\.context.keys.id)))
    }

    @Test func copiesThatNoListedHolderTakesGoToOneSpareHolder() async throws {
        let circle = try await Circle(bytes: 30_000)
        try await circle.crowd()
        try circle.holders[2].context.grants.set(Grant(bytes: 0), for: TokenBench.keys(9).id)
        for holding in try await circle.holdings(at: 0) { circle.holders[0].blobs.failToRead(holding.key) }
        let report = try await circle.pass(.zero, hours, hours)
        var counts: [Int] = []
        for holder in 2..<circle.holders.count { counts.append(try await circle.holdings(at: holder).count) }
        #expect(report.chunks > 5 && report.unrepaired == 0)
        #expect(counts.filter { $0 > 0 } == [report.chunks])
    }

    @Test func theLeasesOnEveryPageAreRenewed() async throws {
        let circle = try await Circle(bytes: 1_500_000)
        #expect(try await circle.pass(TokenBench.day * 100).chunks > RepairPage.entriesMax)
        let earliest = try await circle.holdings(at: 0).map(\.leaseUntil).min()
        #expect(try #require(earliest).since(circle.time.now) > TokenBench.day * 179)
    }

    @Test func copiesAtAnOlderHolderCountWithoutBeingChecked() async throws {
        let circle = try await Circle(isFirstOld: true)
        let report = try await circle.pass(hours, hours)
        #expect(report.restored == 0 && report.unrepaired == 0)
        #expect(report.unchecked == report.chunks)
    }

    @Test func aNewTokenRevokesTheOneThatItReplaces() async throws {
        let circle = try await Circle()
        let delegate = circle.holders[2].context.keys.id
        _ = try await circle.repair.given.give(to: delegate, for: TokenBench.day, by: circle.owner)
        try await circle.repair.revocations.retry(for: circle.owner)
        var revoked: [Bool] = []
        for given in try await circle.owner.context.catalog.repairTokens() {
            revoked.append(try await circle.holders[0].repair.revoked.contains(given.token.id))
        }
        #expect(revoked == [true, false])
        #expect(try await circle.repair.report(on: delegate, of: circle.owner).isCurrent)
    }
}
