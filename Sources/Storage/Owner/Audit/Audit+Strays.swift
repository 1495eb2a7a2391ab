import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Chunks that a node keeps and no book tells of, as a crash or a recovery leaves them. They would use up the quota until
/// their leases end.
extension Audit {
    /// Nobody could otherwise be kept from making up names for ever. More are found by the next audit.
    private static let strangersMax = 1 << 20

    func releaseStrays() async throws {
        // A holder that was not asked may keep the head that shows this catalog to be old.
        guard result.unasked.isEmpty else { return }
        let pending = try await context.catalog.pendingReleases()
        let summary = try await context.catalog.summary()
        // A store with an older head needs what that leads to.
        let current = try await context.storesWithNewestHead().intersection(context.stores.writable.map(\.id))
        let stores = summary.stores.map(\.holder).filter { current.contains($0.node.id) }
        for holder in summary.byNode + stores
        where answering.contains(holder.node.id) && holder.replicas.counting >= context.settings.largeFrom {
            let known = holder.replicas.counting + pending[holder.node.id, default: PendingReleases()].copies
            do {
                try await releaseStrays(at: holder, namesMax: known + Self.strangersMax)
            } catch is OutOfReach {
                return leaveUnasked(holder.node.id)
            }
        }
    }

    private func releaseStrays(at holder: NodeSummary, namesMax: Int) async throws {
        let node = holder.node.id
        let hasPacks = try await context.profiles()[node]?.has(.packs) == true
        let wish: StockRequest.Wish = hasPacks ? .storedNames : .names
        var (position, count) = (ChunkID?.none, 0)
        while count < namesMax, case .names(let names, let isAll)? = try await ask(node, wish, after: position) {
            let replicas = try await context.catalog.replicas(of: names)
            let unlisted = names.filter { !replicas[$0, default: []].contains { $0.node == node } }
            let pending = try await context.catalog.arePending(unlisted, at: node)
            let strays = try await settled(unlisted.filter { !pending.contains($0) })
            for start in stride(from: 0, to: strays.count, by: Limits.batchMax) {
                try await release(strays: Array(strays[start...].prefix(Limits.batchMax)), at: node)
            }
            guard !isAll, names.count == StockResponse.namesMax else { return }
            (position, count) = (names.last, count + names.count)
        }
    }

    /// Nil if the node does not answer.
    private func ask(
        _ node: NodeID, _ wish: StockRequest.Wish, after position: ChunkID?
    ) async throws -> StockResponse.Content? {
        let start = context.time.uptime
        do {
            return try await context.peers.answer(from: node, .prove, timeout: .seconds(60)) {
                StockRequest(wish, context: $0, seed: Bytes32(), after: position).encoded
            } accept: {
                try? StockResponse.verified(Array($0), from: node, request: $1)
            }?.content
        } catch  where context.isOutOfReach(error, askedAt: start) {
            throw OutOfReach()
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
