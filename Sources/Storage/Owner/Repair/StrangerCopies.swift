import QuloudCore

/// Replicas with strangers. They stand in for members, so they move to a member that has space.
package struct StrangerCopies: Sendable {
    private let context: OwnerContext
    /// The strangers that have replicas.
    let holders: Set<NodeID>
    let site: Set<NodeID>

    private static let sampleSize = 64

    /// nil if no stranger has any.
    package init?(_ context: OwnerContext) async throws {
        guard context.settings.strangers != nil else { return nil }
        holders = try await context.holdingNodes().filter(context.isStranger)
        guard !holders.isEmpty else { return nil }
        site = HolderStates(try await context.catalog.summary(), in: context).atThisSite
        self.context = context
    }

    /// A stranger elsewhere is worth more than a member at this site.
    func successors(among takers: Set<NodeID>) -> Set<NodeID> {
        takers.filter { !context.isStranger($0) && !site.contains($0) && $0 != context.ownNode }
    }

    /// Whether a repair would move or release some. Each call looks at a random sample, and asks nobody.
    package func mayMove() async throws -> Bool {
        let space = Int64(4 * Limits.sealedChunkSizeMax)
        let members = successors(
            among: context.destinations.table.nodes { $0.kind.isPeer && $0.freeBytes ?? 0 >= space })
        let stranger = holders.sorted()[min(Int(context.entropy.unit() * Double(holders.count)), holders.count - 1)]
        var copies = try await context.catalog.replicas(
            after: (ChunkID(context.entropy.bytes32()), stranger), on: stranger, limit: Self.sampleSize)
        if copies.isEmpty {
            copies = try await context.catalog.replicas(after: nil, on: stranger, limit: Self.sampleSize)
        }
        copies.removeAll { !$0.state.counts }
        let chunks = try await context.catalog.chunks(copies.map(\.chunk))
        if try await !surplus(among: copies, chunks).isEmpty { return true }
        guard !members.isEmpty else { return false }
        let replicas = try await context.catalog.replicas(of: Array(chunks.keys))
        for chunk in chunks.values where chunk.reach.includesMembers {
            var taken = Set(counting(replicas[chunk.id, default: []]))
            guard taken.count(where: { !context.isStranger($0) }) < chunk.quorum else { continue }
            if let whole = chunk.piece?.chunk {
                let family = try await context.catalog.pieces(of: [whole])[whole, default: []].map(\.id)
                taken.formUnion(counting(Array(try await context.catalog.replicas(of: family).values.joined())))
            }
            if !members.isSubset(of: taken) { return true }
        }
        return false
    }

    /// Those whose chunks have enough replicas without them, one of them off site.
    func surplus(among copies: [Replica], _ chunks: [ChunkID: CatalogChunk]) async throws(CatalogError) -> [Replica] {
        let replicas = try await context.catalog.replicas(of: copies.map(\.chunk))
        return copies.filter { copy in
            let others = counting(replicas[copy.chunk, default: []]).filter { $0 != copy.node }
            return copy.state.counts && others.count >= chunks[copy.chunk]?.quorum ?? .max
                && !site.isSuperset(of: others)
        }
    }

    private func counting(_ replicas: [Replica]) -> [NodeID] {
        replicas.filter { $0.state.counts && context.destinations[$0.node].replicasCount(for: .repair) }.map(\.node)
    }
}
