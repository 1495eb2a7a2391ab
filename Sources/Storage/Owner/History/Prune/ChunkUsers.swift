import QuloudCore

/// Tells which groups of snapshots need the chunks in an own store. It reads every manifest, and changes nothing.
package struct ChunkUsers: Sendable {
    /// A chunk of which the store has a replica.
    package struct Held: Sendable {
        package let number: Int
        /// What it takes up in the store.
        package let bytes: Int64
        package let isContent: Bool
        /// The indices of the groups that need it.
        package let groups: [Int]
        /// The catalog head or the custody log leads to it.
        package let isOfHistory: Bool
        /// The other destinations with a sound replica.
        package let others: Set<NodeID>
        /// It could not be restored without the store.
        package let isSole: Bool

        package var isNeeded: Bool { isOfHistory || !groups.isEmpty }
    }

    private let context: OwnerContext
    private var history: WantedChunks
    private var groups: [WantedChunks] = []

    /// - Parameter groups: together, all snapshots.
    /// - Throws: `ChunkUnavailable` when a manifest cannot be read.
    package init(_ groups: [[Snapshot]], in context: OwnerContext) async throws {
        (self.context, history) = (context, WantedChunks(context))
        if let head = try await context.catalog.head() { try await history.add(head) }
        try await history.addCustody()
        for group in groups { self.groups.append(try await Self.chunks(of: group, in: context)) }
    }

    package static func chunks(of snapshots: [Snapshot], in context: OwnerContext) async throws -> WantedChunks {
        var wanted = WantedChunks(context)
        for snapshot in snapshots { try await wanted.add(snapshot) }
        return wanted
    }

    /// Goes by the catalog, so the store may be away.
    package func forEach(at store: NodeID, _ body: (Held) -> Void) async throws {
        for pages in [context.catalog.settledPages(), context.catalog.unfinishedPages()] {
            for try await page in pages {
                try Task.checkCancellation()
                let ids = page.map(\.id)
                let (chunks, replicas) = (
                    try await context.catalog.chunks(ids), try await context.catalog.replicas(of: ids)
                )
                for one in page {
                    let all = replicas[one.id, default: []]
                    guard let chunk = chunks[one.id], all.contains(where: { $0.node == store && $0.state.counts })
                    else { continue }
                    let sound = all.filter { $0.node != store && ($0.state == .valid || $0.state == .unproved) }
                    body(
                        Held(
                            number: one.number, bytes: Int64(StoredBlob.size(forSealed: one.sealedSize)),
                            isContent: chunk.purpose == .data,
                            groups: groups.indices.filter { groups[$0].contains(one.number) },
                            isOfHistory: history.contains(one.number), others: Set(sound.map(\.node)),
                            isSole: sound.isEmpty && (chunk.pieces == nil || chunk.spareNow < 0)))
                }
            }
        }
    }
}
