import QuloudCore

/// Makes the recipes of the pieces on a delegate's list. The catalog does not keep their tags, so each chunk has to be cut
/// once more: from its source if that is unchanged, and otherwise after a download.
package struct RecipeMaker: Sendable {
    private let line: RepairLine
    private let earlier: RepairLine?
    private let resealer: SourceResealer
    private var context: OwnerContext { line.context }

    /// - Parameter earlier: the token that this one replaces, if its list has recipes.
    package init(_ context: OwnerContext, token: RepairToken, after earlier: RepairToken?, tree: any SourceTree) {
        line = RepairLine(context, token: token)
        self.earlier = earlier.map { RepairLine(context, token: $0) }
        resealer = SourceResealer(context, tree: tree)
    }

    /// A piece whose chunk cannot be had now gets no recipe and no copies, so that the next update tries again.
    /// - Parameter isListed: the delegate has a page with this number.
    func complete(_ rows: [RepairList.Row], onPage number: UInt64, isListed: Bool) async throws -> [RepairList.Row] {
        var rows = rows
        let wanted = rows.indices.filter { rows[$0].chunk.piece != nil && rows[$0].copies > 0 }
        guard !wanted.isEmpty else { return rows }
        var tags = try await tags(onPage: number, of: isListed ? line : earlier)
        let wholes = try await context.catalog.chunks(wanted.compactMap { rows[$0].chunk.piece?.chunk })
        var cut: Set<ChunkID> = []
        for index in wanted {
            let piece = rows[index].chunk
            rows[index].copies = 0
            guard let place = piece.piece, let whole = wholes[place.chunk], let cutter = PieceCutter(whole) else {
                continue
            }
            if tags[piece.id]?.count != PieceRecipe.tagBytes(ofPiece: piece.sealedSize) {
                tags[piece.id] = nil
                if cut.insert(whole.id).inserted { tags.merge(try await self.tags(of: whole, cutter)) { $1 } }
            }
            guard let own = tags[piece.id] else { continue }
            rows[index].copies = 1
            rows[index].recipe = PieceRecipe(of: cutter, number: place.number, tags: own)
        }
        return rows
    }

    /// Wrong tags from the delegate would spoil only its own repairs, since holders check each piece against its id.
    private func tags(onPage number: UInt64, of list: RepairLine?) async throws -> [ChunkID: [UInt8]] {
        guard let list, case .page(let page)? = try await list.ask(list.token.terms.delegate, .readPage(number)) else {
            return [:]
        }
        return page.entries.reduce(into: [:]) { $0[$1.permit.chunk] = $1.recipe?.tags }
    }

    private func tags(of whole: CatalogChunk, _ cutter: PieceCutter) async throws -> [ChunkID: [UInt8]] {
        guard let sealed = try await sealed(whole), sealed.count == whole.sealedSize else { return [:] }
        let proofs = try await context.vaults.ownership(of: whole.epoch).proofs
        return cutter.cut(sealed, into: Array(0..<cutter.counts.total), proofs: proofs).reduce(into: [:]) {
            $0[$1.id] = Array($1.bytes.dropFirst(cutter.length))
        }
    }

    private func sealed(_ whole: CatalogChunk) async throws -> [UInt8]? {
        if let remade = try await resealer.sealed(whole) { return remade }
        guard whole.isThere else { return nil }
        do {
            return try await ChunkFetcher(context).sealed(whole.handle).bytes
        } catch is ChunkUnavailable {
            return nil
        }
    }
}
