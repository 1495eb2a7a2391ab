import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudSQLite
import QuloudTestKit

/// An owner that has backed up some files to three holders, of which the first is to cheat.
struct CheatedOwner: Sendable {
    private let context: OwnerContext
    private let catalog: SQLiteOwnerCatalog
    private let tree = InMemoryTree()
    private let holders: [CheatingHolder]
    private let clock: NodeClock
    private let scheduler: Scheduler
    /// Of the first holder, as they were.
    private let rows: [Replica]
    private let holdings: [Holding]
    /// Chunks that lie there because files need them.
    private let data: [ChunkID]
    var copies: Int { rows.count }

    private static let grace: Duration = .seconds(6 * 3600)

    init(
        _ number: UInt8, _ holders: [CheatingHolder], _ clock: NodeClock, _ fabric: SimulatedFabric,
        _ scheduler: Scheduler, in folder: String, files: Int, seed: UInt64, pieces: String = ""
    ) async throws {
        (self.holders, self.clock, self.scheduler) = (holders, clock, scheduler)
        catalog = try await SQLiteOwnerCatalog.open(
            at: "\(folder)/owner\(number).sqlite", executor: SimulatedExecutor(scheduler))
        var settings = OwnerSettings()
        settings.compressionLevel = 0
        settings.chunkSizes = ChunkSizes(least: 16 << 10, average: 64 << 10, most: 256 << 10, bundled: 1024)
        settings.grace = Self.grace
        settings.coverWithin = .seconds(10 * 86_400)
        (settings.pieces, settings.cutFrom) = (PieceCounts(pieces), 1)
        context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: number, count: OwnerKeys.rootCount))),
            catalog: catalog, fabric: fabric.owner(), time: clock, entropy: SeededEntropy(seed: seed &* 7 &+ 1),
            settings: settings, ownNode: nil)
        let entropy = SeededEntropy(seed: seed)
        // Three blocks each, and all of one size: one may take another's place.
        for file in 0..<files { tree.write("/home/\(file)", entropy.bytes(18_000)) }
        let made = try await Backup(context, tree: tree, observer: { _ in }).run(
            BackupTask([InMemoryTree.path("/home")]))
        guard made.isProtected else { throw CheatError.unprotected }
        // What was placed a moment ago may be in the sums or not.
        scheduler.pass(.seconds(600))
        rows = try await catalog.replicas(after: nil, on: holders[0].keys.id, limit: 10_000)
        let known = try await catalog.chunks(rows.map(\.chunk))
        data = rows.map(\.chunk).filter { known[$0].map { $0.purpose == .data && $0.sealedSize > 16_000 } ?? false }
        holdings = try await holders[0].index.holdings(after: nil, limit: 10_000)
    }

    func end() async throws { try await catalog.close() }

    func some(_ count: Int, _ draw: SharedDraw) async throws -> Set<ChunkID> {
        var (left, some) = (data, Set<ChunkID>())
        while some.count < count, !left.isEmpty { some.insert(left.remove(at: draw { $0.index(left.count) })) }
        return some
    }

    @discardableResult
    func audit(_ asking: Asking, _ scope: Audit.Scope = .all(on: nil)) async throws -> AuditResult {
        let files = asking == .proofs || asking == .narrowing ? tree : InMemoryTree()
        return try await Audit(
            context, tree: files, fromSource: asking == .proofs, observer: { _ in }
        ).run(scope)
    }

    /// Whether all that the first holder lacks is found out, or some of it by a sample; and how many other copies are taken for lost.
    func audit(
        _ asking: Asking, _ scope: Audit.Scope = .all(on: nil), while cheat: Cheat, of chunks: Set<ChunkID>
    ) async throws -> (caught: Bool, wronged: Int) {
        holders[0].cheat(cheat, of: chunks, with: holders[1])
        let start = clock.uptime
        var lost: Set<ReplicaID> = []
        repeat {
            _ = try await audit(asking, scope)
            lost = try await lostCopies()
            if cheat.takesTime { scheduler.pass(.seconds(5400)) }
        } while cheat.takesTime && lost.isEmpty && clock.uptime - start < Self.grace * 3
        let meant = Set(chunks.map { ReplicaID($0, at: holders[0].keys.id) })
        let wronged = cheat.spoilsAll ? lost.filter { $0.node != holders[0].keys.id } : lost.subtracting(meant)
        try await forgive()
        return (!lost.isDisjoint(with: meant), wronged.count)
    }

    /// Whether any copy is taken for lost while all are there, for longer than a grace period.
    func condemnsSomebody(_ asking: Asking) async throws -> Bool {
        let start = clock.uptime
        while clock.uptime - start < Self.grace * 2 {
            _ = try await audit(asking)
            scheduler.pass(.seconds(5400))
        }
        let isSo = try await !lostCopies().isEmpty
        try await forgive()
        return isSo
    }

    /// Whether the schedule finds out that a chunk is gone, before the time is over in which everything is to be proved.
    func timeToDiscovery(of chunks: Set<ChunkID>) async throws -> Bool {
        _ = try await audit(.proofs)
        holders[0].cheat(.letsGo, of: chunks, with: holders[1])
        let start = clock.uptime
        while clock.uptime - start < context.settings.coverWithin {
            if try await Audit.isDue(context) { _ = try await audit(.narrowing, .due) }
            if try await !lostCopies().isEmpty { break }
            scheduler.pass(.seconds(4 * 3600))
        }
        let isFound = try await !lostCopies().isEmpty
        try await forgive()
        return isFound
    }

    private func lostCopies() async throws -> Set<ReplicaID> {
        let known = try await catalog.replicas(of: rows.map(\.chunk)).values.joined()
        return Set(known.filter { !$0.state.counts }.map(\.id))
    }

    /// As if nothing had been.
    private func forgive() async throws {
        try await holders[0].repent(holdings)
        try await catalog.overwrite(rows)

        try await catalog.answered(holders.map(\.keys.id), challenge: true)
    }
}

enum CheatError: Error { case unprotected }
