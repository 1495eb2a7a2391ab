import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Copies that a node keeps and the catalog does not list, as a crash or a recovery leaves them. Those that are needed
/// are challenged and recorded. The others would use up the quota until their leases end, and are released once it is
/// certain that no snapshot depends on them.
extension Audit {
    /// Nobody could otherwise be kept from making up names for ever. More are found by the next audit.
    private static let strangersMax = 1 << 20

    func settleStrays() async throws {
        let pending = try await context.catalog.pendingReleases()
        let summary = try await context.catalog.summary()
        // A store with an older head needs what that leads to.
        let current = try await context.storesWithNewestHead().intersection(context.stores.writable.map(\.id))
        for holder in summary.byNode + summary.stores.map(\.holder) where answering.contains(holder.node.id) {
            let (node, keepsAll) = (holder.node.id, context.destinations[holder.node.id].kind.keepsAllChunks)
            let isLarge = holder.replicas.counting >= context.settings.largeFrom
            // A holder that was not asked may keep the head that shows this catalog to be old.
            let releases = isLarge && result.unasked.isEmpty && (!keepsAll || current.contains(node))
            // A minimal holder may not list its chunks, and a small audit would wait in vain. A repair finds those.
            let isLacking = keepsAll ? summary.lacking(at: node) > 0 : isLarge && summary.chunksBelowQuorum > 0
            guard releases || isLacking, mayChallenge(node) else { continue }
            let known = holder.replicas.counting + pending[node, default: PendingReleases()].copies
            try await reaching(node) {
                try await self.settleStrays(at: holder.node, namesMax: known + Self.strangersMax, releases: releases)
            }
        }
    }

    private func settleStrays(at holder: KnownNode, namesMax: Int, releases: Bool) async throws {
        let node = holder.id
        let hasPacks = try await context.profiles()[node]?.has(.packs) == true
        let wish: StockRequest.Wish = hasPacks ? .storedNames : .names
        var (position, count, found) = (ChunkID?.none, 0, 0)
        defer { tell(found: found, at: node) }
        while count < namesMax, case .names(let names, let isAll)? = try await ask(node, wish, after: position) {
            let replicas = try await context.catalog.replicas(of: names)
            let unlisted = names.filter { !replicas[$0, default: []].contains { $0.node == node } }
            let known = try await context.catalog.chunks(unlisted)
            found += try await recordNeeded(Set(unlisted).sorted().compactMap { known[$0] }, at: holder)
            let strays = releases ? try await dispensable(unlisted, known, replicas, at: node) : []
            if !strays.isEmpty { try await ReleaseChunks(context).release(strays, at: node) }
            guard !isAll, names.count == StockResponse.namesMax else { return }
            (position, count) = (names.last, count + names.count)
        }
    }

    /// Returns how many copies the holder proved.
    private func recordNeeded(_ chunks: [CatalogChunk], at holder: KnownNode) async throws -> Int {
        let inStore = context.destinations[holder.id].kind.keepsAllChunks
        // Peers count with the pieces of an erasure-coded chunk, and stores with the whole of it.
        let needed = chunks.filter {
            SurplusRule.isNeeded($0, at: holder.id, inStore: inStore) && (inStore ? $0.piece == nil : $0.pieces == nil)
        }
        let proof = UnlistedProof(context, resealer)
        var count = 0
        for batch in ProofBatch.all(of: needed, at: holder, in: context) {
            // A holder that names what it cannot prove must not hold up the audit.
            guard let some = try await proof.record([batch])[holder.id] else { break }
            count += some
        }
        return count
    }

    private func tell(found count: Int, at node: NodeID) {
        guard count > 0 else { return }
        let text = "proved \(Wording.count(count, "replica")) that the catalog did not list"
        observer(.note(Note(.copiesFound, subject: context.subject(node), text)))
    }

    /// Nil if the node does not answer.
    private func ask(
        _ node: NodeID, _ wish: StockRequest.Wish, after position: ChunkID?
    ) async throws -> StockResponse.Content? {
        try await context.peers.answer(from: node, .prove, timeout: .seconds(60)) {
            StockRequest(wish, context: $0, seed: Bytes32(), after: position).encoded
        } accept: {
            try? StockResponse.verified(Array($0), from: node, request: $1)
        }?.content
    }

    /// Without those that somebody may be placing just now: a backup goes on beside this, and the node's receipt may be on its way.
    /// A delegate may also have made copies of wanted chunks that it has not reported yet.
    private func dispensable(
        _ unlisted: [ChunkID], _ known: [ChunkID: CatalogChunk], _ replicas: [ChunkID: [Replica]], at node: NodeID
    ) async throws -> [ChunkID] {
        let pending = try await context.catalog.arePending(unlisted, at: node)
        let strays = unlisted.filter { !pending.contains($0) }
        let hasDelegate = try await context.catalog.repairTokens().contains { $0.revokedAt == nil }
        let now = context.time.now
        let longAgo = now.advanced(by: .seconds(-86_400))
        let isQuiet = try await context.catalog.mailboxes().first.map { $0.createdAt < longAgo } ?? true
        let releasesUnknown = strays.contains { known[$0] == nil } ? try await knowsAllChunks() : false
        return strays.filter { id in
            guard let chunk = known[id] else { return releasesUnknown }
            let isProved = SurplusRule.isProved(by: replicas[id, default: []], at: now)
            return isProved && !hasDelegate && isQuiet && chunk.createdAt < longAgo
        }
    }

    /// An unknown chunk is unwanted only if the manifests name none that the catalog lacks. If they do, the catalog
    /// learns those, and the next audit decides.
    private func knowsAllChunks() async throws -> Bool {
        if let isCatalogComplete { return isCatalogComplete }
        isCatalogComplete = false
        guard try await context.catalog.unlearnt().isEmpty, try await context.catalog.custody().isLearnt else {
            return false
        }
        do {
            var wanted = WantedChunks(context)
            try await wanted.addHistory()
            if wanted.hasUnknown { try await LearnSnapshots(context).again() }
            isCatalogComplete = !wanted.hasUnknown
        } catch let error as ChunkUnavailable {
            let text = "kept the replicas that the catalog does not list, because a snapshot's file list cannot be read"
            observer(.note(Note(.recoveryGap, subject: "chunk \(error.chunk.short)", text)))
        }
        return isCatalogComplete == true
    }
}
