import QuloudCore

/// The part of a prune that gives each chunk the reach of the snapshots that are left, and releases its copies outside
/// that reach once it has proved copies everywhere inside.
struct SettleReach: Sendable {
    private let context: OwnerContext

    init(_ context: OwnerContext) { self.context = context }

    /// No backup may be under way: it relies on the reach of the chunks that it has taken over.
    func run(isDry: Bool, into result: inout PruneResult) async throws {
        try await settle([:], isDry: isDry) { try await releaseOutside($0, isDry: isDry, into: &result) }
    }

    /// The same for snapshots that are about to get these reaches. It releases nothing.
    /// - Parameter running: by series, the reaches of the backups that are between two slices. They count as snapshots.
    func narrow(by plan: [SnapshotID: Reach], besides running: [String: Reach]) async throws {
        try await settle(plan, besides: running, isDry: false) { _ in }
    }

    /// - Parameter follow: gets the chunks that do not go everywhere, page by page.
    private func settle(
        _ plan: [SnapshotID: Reach], besides running: [String: Reach] = [:], isDry: Bool,
        follow: ([CatalogChunk]) async throws -> Void
    ) async throws {
        let snapshots = try await context.catalog.allSnapshots()
        let isChosen = try await !context.catalog.summary().reaches.isEmpty
        guard isChosen || !plan.isEmpty || snapshots.contains(where: { $0.notes.reach != .everywhere }) else { return }
        var byReach: [Reach: WantedChunks] = [:]
        for snapshot in snapshots {
            try await byReach[plan[snapshot.id] ?? snapshot.notes.reach, default: WantedChunks(context)].add(snapshot)
        }
        for (series, reach) in running.sorted(by: { $0.key < $1.key }) {
            guard let backup = try await context.observed(UnfinishedBackup.self, of: series) else { continue }
            let files = try await context.progressRows(of: series)
            try await byReach[reach, default: WantedChunks(context)].add(backup, files: files)
        }
        // A share may outlive its snapshot, and its readers need the members.
        var inCustody = WantedChunks(context)
        try await inCustody.addCustody()
        for try await page in context.catalog.settledPages() {
            try Task.checkCancellation()
            let known = try await context.catalog.chunks(page.map(\.id))
            var (changed, chosen) = ([Reach: [ChunkID]](), [CatalogChunk]())
            for entry in page where !inCustody.contains(entry.number) {
                let reaches = byReach.filter { $0.value.contains(entry.number) }.keys
                guard var chunk = known[entry.id], chunk.purpose == .data, let first = reaches.first else { continue }
                let reach = reaches.reduce(first) { $0.union($1) }
                if reach != chunk.reach { changed[reach, default: []].append(chunk.id) }
                chunk.reach = reach
                if reach != .everywhere { chosen.append(chunk) }
            }
            for (reach, ids) in changed where !isDry { try await context.catalog.setReach(of: ids, to: reach) }
            try await follow(chosen)
        }
    }

    private func releaseOutside(_ chunks: [CatalogChunk], isDry: Bool, into result: inout PruneResult) async throws {
        guard !chunks.isEmpty else { return }
        let pieces = try await context.catalog.pieces(of: chunks.map(\.id))
        let replicas = try await context.catalog.replicas(of: chunks.map(\.id) + pieces.values.joined().map(\.id))
        let stores = context.stores.all.filter { $0.store.role != nil }
        let storeIDs = context.stores.ids
        var leaving: [ReplicaID] = []
        for chunk in chunks {
            let copies = ([chunk] + pieces[chunk.id, default: []]).flatMap { form in
                replicas[form.id, default: []].filter(\.state.counts).map { (replica: $0, size: form.sealedSize) }
            }
            func isInside(_ node: NodeID) -> Bool { chunk.reach.includes(node, isStore: storeIDs.contains(node)) }
            let outside = copies.filter { !isInside($0.replica.node) }
            let proved = copies.map(\.replica).filter { isInside($0.node) && $0.state == .valid }.map(\.node)
            guard !outside.isEmpty, isSafe(chunk, provedAt: Set(proved), stores) else { continue }
            for (replica, size) in outside {
                leaving.append(replica.id)
                result.byNode[replica.node, default: PendingReleases()].copies += 1
                result.byNode[replica.node, default: PendingReleases()].bytes += Int64(size)
            }
        }
        if !isDry, !leaving.isEmpty { try await context.catalog.letGo(leaving) }
    }

    /// A disk that is away may be lost, so nothing is given up on its account.
    private func isSafe(_ chunk: CatalogChunk, provedAt nodes: Set<NodeID>, _ stores: [KnownStore]) -> Bool {
        let inside = stores.filter { chunk.reach.includes(store: $0.id) }
        guard !nodes.isEmpty, inside.allSatisfy({ nodes.contains($0.id) && $0.writable != nil }) else { return false }
        guard chunk.reach.includesMembers else { return true }
        return nodes.count { context.destinations[$0].replicasCount(for: .repair) } >= chunk.quorum
    }
}
