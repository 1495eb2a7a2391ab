import QuloudCore

/// Finds the copies of many chunks from the receipts of a few, which spares owner and holders a signature for each.
actor NeighbourSearch {
    private let context: OwnerContext
    /// Of the holders that were greeted. False too for one that has left a request unanswered.
    private var hasPacks: [NodeID: Bool] = [:]

    init(_ context: OwnerContext) { self.context = context }

    /// The copies of the chunks and pieces for which as many were found as their anchors have. All others need a search
    /// of their own, and so may have more.
    /// - Parameter receipts: of the chunks at `Neighbours.anchors`.
    func copies(
        of batch: [LearntChunk], beside receipts: [ChunkID: [SignedReceipt]], _ reception: Reception
    ) async throws -> [ChunkID: [AcceptedReplica]] {
        let anchors = Neighbours.anchors(among: batch.count)
        let stored = receipts.mapValues { $0.filter { !$0.receipt.isOfTrash } }
        let found = try await ask(for: batch.flatMap(\.held), beside: stored.values.flatMap(\.self), reception)
        var complete: [ChunkID: [AcceptedReplica]] = [:]
        for (before, after) in zip(anchors, anchors.dropFirst()) {
            let copies = [batch[before], batch[after]].map { anchor in
                anchor.liesInPieces ? context.settings.copies : stored[anchor.held[0].id, default: []].count
            }
            for chunk in batch[before + 1..<after] {
                let wanted = chunk.liesInPieces ? 1 : max(1, copies[0], copies[1])
                for held in chunk.held where found[held.id, default: []].count >= wanted {
                    complete[held.id] = found[held.id]
                }
            }
        }
        return complete
    }

    private func ask(
        for chunks: [ChunkHandle], beside receipts: [SignedReceipt], _ reception: Reception
    ) async throws -> [ChunkID: [AcceptedReplica]] {
        let byNode = Dictionary(grouping: receipts, by: \.receipt.node)
        let strangers = byNode.keys.filter { hasPacks[$0] == nil }.sorted()
        let profiles = await Greeting(context).ask(strangers)
        for node in strangers { hasPacks[node] = profiles[node]?.has(.packs) == true }
        let lists = try await byNode.keys.filter { hasPacks[$0] == true }.sorted().concurrently { node in
            try await self.ask(node, for: chunks, beside: byNode[node, default: []], reception)
        }
        return Dictionary(grouping: lists.joined(), by: \.replica.chunk)
    }

    private func ask(
        _ node: NodeID, for chunks: [ChunkHandle], beside receipts: [SignedReceipt], _ reception: Reception
    ) async throws -> [AcceptedReplica] {
        let attested = Set(receipts.map(\.receipt.chunk))
        let anchors = chunks.filter { attested.contains($0.id) }
        let standings: [ChunkID: Standing]
        do {
            standings = try await NodeRequests(context).neighbours(.locate, chunks.map(\.id), beside: anchors, at: node)
        } catch let error as FabricError where error.isSilence {
            hasPacks[node] = false
            return []
        }
        let holder = AcceptedReplica(receipts[0], reception).node
        return chunks.compactMap { chunk in
            guard let standing = standings[chunk.id], standing.trashedUntil == nil else { return nil }
            return AcceptedReplica(chunk.id, at: holder, until: standing.leaseUntil, reception)
        }
    }
}
