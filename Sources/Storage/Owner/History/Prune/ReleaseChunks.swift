import QuloudCore

/// What came of asking nodes to let go of copies.
package struct Releases: Sendable, Equatable {
    package var released = 0
    /// Copies that their nodes keep for a while all the same, since they are guarded.
    package var guarded = 0
    package init(released: Int = 0, guarded: Int = 0) {
        self.released = released
        self.guarded = guarded
    }

    fileprivate mutating func add(_ other: Releases) {
        released += other.released
        guarded += other.guarded
    }
}

/// Tells nodes what they need not keep any more. Who is away is asked when it is back; what was asked for and not confirmed is asked
/// for again. An old copy of a catalog, which does not know what is wanted by now, asks for nothing.
package struct ReleaseChunks: Sendable {
    private let context: OwnerContext
    private static let batch = 256

    private let isRoutine: Bool
    private var shortage: Shortage?

    /// What a `StorePrune` has found out. It holds only while that excludes other work.
    struct Shortage: Sendable {
        let wanted: WantedChunks
        /// The snapshot list of the store's own head.
        let list: Set<ChunkID>
    }

    /// - Parameter isRoutine: leaves for the daily hour what was postponed.
    package init(_ context: OwnerContext, isRoutine: Bool = false) {
        (self.context, self.isRoutine) = (context, isRoutine)
    }

    init(_ context: OwnerContext, for shortage: Shortage) {
        self.init(context)
        self.shortage = shortage
    }

    /// - Parameter nodes: only these.
    /// - Throws: `HistoryError`, `CatalogError`, `FabricError` when the broker is away for good.
    package func run(at nodes: Set<NodeID>? = nil) async throws -> Releases {
        try await context.catalog.dropReleases(endedBefore: context.clock.now)
        let waiting = try await storesWithOlderHeads()
        let pending = try await context.catalog.pendingReleases().keys.filter {
            nodes?.contains($0) ?? true && !waiting.contains($0)
        }
        guard !pending.isEmpty else { return Releases() }
        try await HistoryGuard(context).check()
        let byNode = try await pending.sorted().concurrently { try await release(at: $0) }
        return byNode.reduce(into: Releases()) { $0.add($1) }
    }

    /// Their own heads still lead to what is released, and nothing else may be left to recover from.
    private func storesWithOlderHeads() async throws(CatalogError) -> Set<NodeID> {
        let current = try await context.storesWithNewestHead()
        return context.stores.ids.subtracting(current.intersection(context.stores.writable.map(\.id)))
    }

    func release(at node: NodeID) async throws -> Releases {
        var sum = Releases()
        while let batch = try await context.releaseLock.releasing(context.time, { try await releaseBatch(at: node) }) {
            sum.add(batch)
        }
        return sum
    }

    /// `nil` when nothing is due, or the node does not answer.
    private func releaseBatch(at node: NodeID) async throws -> Releases? {
        try Task.checkCancellation()
        let now = context.clock.now
        let due = isRoutine ? context.routineDeadline(now) : now
        let chunks = try await context.catalog.releases(at: node, by: due, limit: Self.batch)
        guard !chunks.isEmpty, let answers = try await ask(node, for: chunks) else { return nil }
        let asked = chunks.map(\.id)
        // Whatever it says, it is not asked again at once.
        let (soonest, latest) = (now.advanced(by: context.settings.retryAfter), now.advanced(by: Limits.leaseMax))
        var later: [ChunkID: Timestamp] = [:]
        for (chunk, answer) in answers {
            if case .guarded(let end) = answer { later[chunk] = min(max(end, soonest), latest) }
        }
        let guarded = later.count
        // These are needed again. The repair that finds them takes them off the list.
        for chunk in asked where answers[chunk] == nil { later[chunk] = soonest }
        let gone = asked.filter { later[$0] == nil }
        if !later.isEmpty { try await context.catalog.postponeReleases(later, at: node) }
        try await context.catalog.noteReleased(gone, at: node)
        try await keep(gone, at: node)
        return Releases(released: gone.count, guarded: guarded)
    }

    /// Has a node let go of what no book tells of: in which epoch it was sealed, the node finds out. Books that are not whole
    /// release nothing.
    func release(_ strays: [ChunkID], at node: NodeID) async throws {
        guard try await context.catalog.unlearnt().isEmpty, try await context.catalog.custody().isLearnt else { return }
        do { try await HistoryGuard(context).check() } catch is HistoryError { return }
        _ = try await context.releaseLock.releasing(context.time) { try await releaseUnrecorded(strays, at: node) }
    }

    private func releaseUnrecorded(_ strays: [ChunkID], at node: NodeID) async throws {
        // An upload may have recorded some of them while the lock was awaited.
        let recorded = try await context.catalog.replicas(of: strays)
        var left = strays.filter { !recorded[$0, default: []].contains { $0.node == node } }
        for epoch in try await context.vaults.all().epochs.map(\.id) + [context.keys.own.epoch] where !left.isEmpty {
            guard let answers = try await ask(node, for: left.map { ChunkHandle($0, in: epoch) }) else { return }
            left = left.filter { answers[$0] == .refused }
        }
        try await keep(strays, at: node)
    }

    /// Every release goes through here, and leaves out the copies that are needed at that moment, whatever was decided
    /// earlier. The caller holds the release lock.
    /// - Returns: what the node says of the others; `nil` when it does not answer.
    func ask(_ node: NodeID, for chunks: [ChunkHandle]) async throws -> [ChunkID: StandingAnswer]? {
        let needed = try await needed(among: chunks.map(\.id), at: node)
        let surplus = chunks.filter { !needed.contains($0.id) }
        let answers = try await unlessHolderFails { try await NodeRequests(context).release(surplus, at: node) }
        return answers.map { Dictionary(zip(surplus.map(\.id), $0), uniquingKeysWith: { $1 }) }
    }

    private func needed(among chunks: [ChunkID], at node: NodeID) async throws(CatalogError) -> Set<ChunkID> {
        let inStore = context.destinations[node].kind.keepsAllChunks
        let known = try await context.catalog.chunks(chunks).values
        let spare = inStore ? [] : try await context.catalog.keptOnlyByStores(among: Array(known))
        let needed = known.filter { !spare.contains($0.id) && SurplusRule.isNeeded($0, at: node, inStore: inStore) }
        guard let shortage else { return Set(needed.map(\.id)) }
        let numbers = try await context.catalog.numbers(of: needed.map(\.id))
        let left = needed.filter { chunk in
            SurplusRule.isNeededInFullStore(chunk, isWanted: numbers[chunk.id].map(shortage.wanted.contains) ?? true)
        }
        return shortage.list.union(left.map(\.id))
    }

    /// What was placed there again meanwhile is taken out of the trash.
    private func keep(_ released: [ChunkID], at node: NodeID) async throws {
        let wanted = try await context.catalog.replicas(of: released).values.joined().filter {
            $0.node == node && $0.state.counts
        }
        if !wanted.isEmpty { _ = try await RenewLeases(context).renew(Array(wanted), at: node) }
    }
}
