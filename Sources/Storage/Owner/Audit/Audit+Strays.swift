import QuloudCore

/// Chunks that a node keeps and no book tells of: they would make every sum wrong.
extension Audit {
    /// What is not found in time, the next audit finds.
    func releaseStrays(at node: NodeID, behind start: ChunkID?, upTo end: ChunkID?) async throws {
        // A holder that was not asked may keep the head that shows this catalog to be old.
        guard result.unasked.isEmpty else { return }
        var (position, strangers) = (start, 0)
        let deadline = context.time.uptime + Self.asideMax
        while case .content(.names(let names, let isAll)) = try await ask(node, .names, freshRun(behind: position)) {
            let here = names.filter { name in end.map { name <= $0 } ?? true }
            let replicas = try await context.catalog.replicas(of: here)
            let released = try await context.catalog.stock(
                at: node, after: position, before: Timestamp(milliseconds: .min), limit: StockResponse.namesMax)
            let known = Set(released.map(\.chunk)).union(replicas.filter { $0.value.contains { $0.node == node } }.keys)
            let unknown = here.filter { !known.contains($0) }
            let strays = try await settled(unknown)
            if !strays.isEmpty, strays.count <= Limits.batchMax {
                try await release(strays: strays, at: node)
            }
            strangers += strays.count
            guard context.time.uptime < deadline, here.count == names.count,
                StockPace.leadOn(names, isAll: isAll, behind: position, strangers: strangers)
            else { return }
            position = names.last
        }
    }

    private func release(strays: [ChunkID], at node: NodeID) async throws {
        let releases = ReleaseChunks(context)
        let asked: Void? = try await context.unlessOutOfReach { try await releases.release(strays, at: node) }
        if asked == nil { throw OutOfReach() }
    }

    /// Without those that somebody may be placing just now: a backup goes on beside this, and the node's receipt may be on its way.
    /// A delegate may also have made copies of wanted chunks that it has not reported yet.
    private func settled(_ strays: [ChunkID]) async throws -> [ChunkID] {
        let hasDelegate = try await context.catalog.repairTokens().contains { $0.revokedAt == nil }
        let longAgo = context.time.now.advanced(by: .seconds(-86_400))
        let isQuiet = try await context.catalog.mailboxes().first.map { $0.createdAt < longAgo } ?? true
        let wanted = try await context.catalog.chunks(strays)
        return strays.filter { wanted[$0].map { !hasDelegate && isQuiet && $0.createdAt < longAgo } ?? true }
    }
}
