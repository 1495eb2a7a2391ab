import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices
import QuloudTestKit
import Synchronization

/// An owner whose chunks lie in pieces, and whose machine loses its power at one write of its catalog: while chunks are placed, healed after a friend lost
/// everything, or forgotten. Started again, it has to come to the same end as if nothing had been.
package final class PieceCrashes: Sendable {
    package struct Outcome: Sendable {
        /// Of the whole story, if it was not broken off.
        package var writes = 0
        /// What was being done when the power went.
        package var during = "nothing"
        package var problems: [String] = []
    }

    private static let counts = "2 of 4"
    /// The machine stays the same member of the fabric.
    private static let member = NodeID.numbered(99)
    private let scheduler: Scheduler
    private let clock: NodeClock
    private let fabric: SimulatedFabric
    private let tree = InMemoryTree()
    private let catalog = InMemoryOwnerCatalog()
    private let mount: Mount
    private let state = Mutex(Outcome())

    /// - Parameters:
    ///   - write: the last one; nil for a day without any trouble.
    ///   - isKept: whether it reaches the disk.
    package init(endingAt write: Int?, isKept: Bool) {
        scheduler = Scheduler(seed: 1, stepsMax: 20_000_000)
        clock = NodeClock(scheduler)
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        fabric = SimulatedFabric(time: clock, rules: rules)
        mount = Mount(scheduler, SharedDraw(seed: 1, stream: 15))
        if let write { mount.end(atWrite: write, isKept: isKept) }
    }

    /// On the thread that called `Simulation.prepare`.
    package func run() -> Outcome {
        SeededSodium.seed(1)
        if let problem = scheduler.play(over: fabric, live) { complain(problem) }
        return state.withLock { $0 }
    }

    private func complain(_ text: String) { state.withLock { $0.problems.append(text) } }

    private func live() async throws {
        let holders = try (1...6).map { try CheatingHolder(UInt8($0), fabric, clock) }
        for holder in holders { holder.serve() }
        defer { for holder in holders { holder.end() } }
        for file in 0..<6 { tree.write("/home/\(file)", SeededEntropy(seed: UInt64(file)).bytes(30_000)) }
        let before = tree.sketch("/").filter { $0.key.hasPrefix("home") }
        do {
            try await story(try owner(over: mount), holders)
            state.withLock { [mount] in $0.writes = mount.writes }
        } catch {
            guard mount.isDead else { throw error }
        }
        // Another process, and the same disk.
        let owner = try owner(over: nil)
        tree.remove("/home/0")
        try await converge(owner)
        try await check(owner, holders, before)
    }

    private func owner(over mount: Mount?) throws -> OwnerService {
        var settings = OwnerSettings()
        settings.quorum = 2
        (settings.pieces, settings.cutFrom) = (PieceCounts(Self.counts), 1)
        settings.chunkSizes = ChunkSizes(least: 16 << 10, average: 64 << 10, most: 256 << 10, bundled: 1024)
        settings.guardFor = .zero
        // What nobody knows of is found by going through everything.
        settings.largeFrom = 1
        let watch = OwnerWatch(
            counts: { _ in }, judges: { _, _ in }, opens: { _ in }, givesUp: { _, _ in },
            signs: { _, _ in }, letsGo: { _, _ in }, keepsRing: { _ in }, finds: { _ in }, misses: { _ in })
        let disk = MountedCatalog(mount: mount, inner: catalog, watch: watch) { mount?.isDead ?? false }
        return OwnerService(
            OwnerContext(
                keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: OwnerKeys.rootCount))),
                catalog: disk, fabric: fabric.holder(Self.member), time: clock,
                entropy: SeededEntropy(seed: mount == nil ? 2 : 1), settings: settings, ownNode: nil),
            tree: tree)
    }

    private func begins(_ what: String) { state.withLock { $0.during = what } }

    private func backUp(_ owner: OwnerService) async throws -> BackupResult {
        try await owner.backup(BackupTask([InMemoryTree.path("/home")]), observer: { _ in })
    }

    private func story(_ owner: OwnerService, _ holders: [CheatingHolder]) async throws {
        begins("placing")
        let first = try await backUp(owner).snapshot
        begins("healing")
        try await holders[0].losesEverything()
        scheduler.pass(.seconds(600))
        _ = try await owner.audit(.all(on: nil), observer: { _ in })
        _ = try await owner.heal(observer: { _ in })
        begins("forgetting")
        tree.remove("/home/0")
        _ = try await backUp(owner)
        try await owner.forget([first.id], observer: { _ in })
        _ = try await owner.prune(isDry: false, observer: { _ in })
        _ = try await owner.release()
        begins("nothing")
    }

    /// What a running node does by itself.
    private func converge(_ owner: OwnerService) async throws {
        var backup = try await backUp(owner)
        // The audit of a holder that has reported a loss was cut short. Until it ends, those copies rightly do not count.
        if !backup.isProtected, try await catalog.summary().replicas.suspect > 0 {
            _ = try await owner.audit(.due, observer: { _ in })
            backup = try await backUp(owner)
        }
        guard backup.isProtected else { return complain("a backup after it is not protected") }
        for _ in 0..<2 {
            scheduler.pass(.seconds(2 * 86_400))
            _ = try await owner.audit(.all(on: nil), observer: { _ in })
            _ = try await owner.heal(observer: { _ in })
            _ = try await owner.prune(isDry: false, observer: { _ in })
            _ = try await owner.release()
        }
    }

    private func check(
        _ owner: OwnerService, _ holders: [CheatingHolder], _ before: [String: InMemoryTree.Sketch]
    ) async throws {
        let now = tree.sketch("/").filter { $0.key.hasPrefix("home") }
        for snapshot in try await catalog.snapshots() {
            let target = InMemoryTree()
            _ = try await owner.restore(snapshot, [], into: target.restoring(into: "/out"), observer: { _ in })
            let found = target.sketch("/out")
            if found != now, found != before { complain("\(snapshot.id.short) does not come back as it was") }
        }
        let summary = try await catalog.summary()
        if summary.chunksBelowQuorum + summary.chunksWithoutReplica > 0 {
            complain("\(summary.chunksBelowQuorum) chunks are on too few nodes")
        }
        let audit = try await owner.audit(.all(on: nil), observer: { _ in })
        if !audit.lost.isEmpty { complain("\(audit.lost.count) copies are lost") }
        var wanted: [ChunkID: Set<NodeID>] = [:]
        for replica in try await catalog.replicas(after: nil, on: nil, limit: 100_000) {
            wanted[replica.chunk, default: []].insert(replica.node)
        }
        let chunks = try await catalog.chunks(numberedAfter: 0, limit: 100_000).map(\.id)
        for (whole, pieces) in try await catalog.pieces(of: chunks) {
            let nodes = pieces.flatMap { wanted[$0.id, default: []] }
            if Set(nodes).count != 4 || pieces.count != 4 {
                complain("\(whole.short) has \(pieces.count) pieces on \(Set(nodes).count) nodes")
            }
        }
        for holder in holders {
            let held = try await holder.index.holdings(after: nil, limit: 100_000).filter { $0.state == .stored }
            let strays = held.filter { wanted[$0.chunk]?.contains(holder.keys.id) != true }
            guard !strays.isEmpty else { continue }
            let known = try await catalog.pendingReleases()[holder.keys.id]?.copies ?? 0
            let since = strays.map { "\($0.size) B, \(clock.now.since($0.storedAt)) old" }
            complain(
                "\(strays.count) chunks that nobody wants stay at \(holder.keys.id.short) (\(known) to be released): \(since)"
            )
        }
    }
}
