import QuloudCore

/// The owner's catalog as pages for a delegate. Pages follow the catalog's numbering, so a backup changes few of them.
struct RepairList: Sendable {
    struct Row: Sendable {
        let chunk: CatalogChunk
        let holders: [NodeID]
        var copies: Int
        var recipe: PieceRecipe?
    }

    private let context: OwnerContext
    private let rebuildsPieces: Bool
    private var position = 0
    private static let span = RepairPage.entriesMax

    init(_ context: OwnerContext, rebuildsPieces: Bool) {
        (self.context, self.rebuildsPieces) = (context, rebuildsPieces)
    }

    /// The pages of the next range of chunk numbers; several if its chunks have pieces. nil at the end.
    mutating func next() async throws -> [(number: UInt64, rows: [Row])]? {
        // The custody log and event batches may be newer than the newest snapshot.
        let newest = try await context.catalog.unfinishedChunks(numberedAfter: position, limit: Self.span)
        let older = try await context.catalog.chunks(numberedAfter: position, limit: Self.span)
        guard let range = (older + newest).map({ $0.number / Self.span }).min() else { return nil }
        position = (range + 1) * Self.span - 1
        let rows = try await rows(of: Set((older + newest).filter { $0.number <= position }.map(\.id)).sorted())
        return pages(of: rows).enumerated().map { (UInt64(range) << 8 + UInt64($0), $1) }
    }

    /// A delegate that rebuilds pieces needs all of a chunk on one page.
    private func pages(of rows: [Row]) -> [[Row]] {
        let most = rebuildsPieces ? RepairPage.entriesWithRecipesMax : RepairPage.entriesMax
        var (pages, rest): ([[Row]], _) = ([], rows[...])
        while !rest.isEmpty {
            var page = rest.prefix(most)
            if rebuildsPieces, let cut = rest.dropFirst(most).first?.chunk.piece?.chunk {
                page = page.prefix { $0.chunk.piece?.chunk != cut }
            }
            pages.append(Array(page))
            rest = rest.dropFirst(page.count)
        }
        return pages
    }

    private func rows(of ids: [ChunkID]) async throws -> [Row] {
        let pieces = try await context.catalog.pieces(of: ids)
        let whole = try await context.catalog.chunks(ids.filter { pieces[$0] == nil })
        let shares = try await context.vaults.all().shares
        let chunks = ids.flatMap { pieces[$0] ?? [whole[$0]].compactMap(\.self) }
        let replicas = try await context.catalog.replicas(of: chunks.map(\.id))
        return chunks.compactMap { chunk in
            let all = replicas[chunk.id, default: []].filter(\.state.counts).map(\.node)
            let holders = all.filter { context.destinations[$0].kind.isInNetwork }
            let counted = all.count { context.destinations[$0].replicasCount(for: .repair) }
            let wanted = max(1, chunk.quorum - counted + holders.count)
            let siblings = rebuildsPieces ? chunk.piece.flatMap { pieces[$0.chunk] } ?? [] : []
            guard !holders.isEmpty || siblings.contains(where: \.isThere) else { return nil }
            // Ending a share relies on the owner knowing every copy of the share's own chunks.
            let mayCopy =
                (chunk.piece == nil || rebuildsPieces) && !shares.contains(chunk.epoch) && chunk.reach.includesMembers
            let limit = RepairPage.holdersMax
            return Row(
                chunk: chunk, holders: Array(holders.prefix(limit)), copies: mayCopy ? min(wanted, limit) : 0)
        }
    }

    func entries(of rows: [Row], for token: RepairTokenID) async throws -> [RepairPage.Entry] {
        let handles = rows.map(\.chunk.handle)
        let (reading, owning) = (
            try await context.vaults.right(to: handles), try await context.vaults.claims(to: handles)
        )
        return try rows.map { row in
            let id = row.chunk.id
            let permit = try RepairPermit(
                id, size: row.chunk.sealedSize, copies: row.copies, retrievalKey: reading.keys(of: id).publicPoint,
                ownership: owning.keys(of: id), token: token, entropy: context.entropy)
            var entry = RepairPage.Entry(permit, holders: row.holders)
            entry.recipe = row.recipe
            return entry
        }
    }
}
