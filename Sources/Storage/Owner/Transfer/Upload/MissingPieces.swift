import QuloudCore

/// What is to be placed of a chunk that lies in pieces: those that no node has, each at a node that has none.
struct MissingPieces: Sendable {
    let whole: CatalogChunk
    let numbers: [Int]
    /// Every copy of its pieces, whatever its state; but of a piece that several nodes have, the others are free to take another one.
    let replicas: [Replica]
    private let cutter: PieceCutter

    /// - Parameters:
    ///   - leaving: nodes whose copies do not count.
    init?(_ whole: CatalogChunk, in catalog: any OwnerCatalog, besides leaving: Set<NodeID> = [])
        async throws(CatalogError)
    {
        guard let cutter = PieceCutter(whole) else { return nil }
        let pieces = try await catalog.pieces(of: [whole.id])[whole.id, default: []]
        let replicas = pieces.isEmpty ? [:] : try await catalog.replicas(of: pieces.map(\.id))
        let nodes = replicas.mapValues { copies in
            copies.filter { $0.state.counts && !leaving.contains($0.node) }.map(\.node)
        }
        let there = pieces.filter { nodes[$0.id]?.isEmpty == false }
        let numbers = Set(there.compactMap(\.piece?.number))
        let needed = leaving.union(PieceSpread.choose(nodes).values)
        self.whole = whole
        self.cutter = cutter
        self.numbers = (0..<cutter.counts.total).filter { !numbers.contains($0) }
        self.replicas = replicas.values.joined().filter { !$0.state.counts || needed.contains($0.node) }
    }

    /// As in `StoreRequest`.
    var group: [UInt8] { cutter.group }

    /// Those that are there.
    var known: Int { cutter.counts.total - numbers.count }

    /// - Parameters:
    ///   - sealed: the whole chunk.
    ///   - proofs: of its epoch.
    ///   - source: where it came from, if it is not in the catalog, or is to be journalled again. Then all pieces are told, too.
    func orders(
        from sealed: [UInt8], proofs: ProofKeys, source: [SourcePart]? = nil, excluded: Set<NodeID>
    ) -> (orders: [Placer.Order], pieces: PieceList?) {
        let cut = cutter.cut(sealed, into: source == nil ? numbers : Array(0..<cutter.counts.total), proofs: proofs)
        let rows = cut.map { piece in
            var row = CatalogChunk(
                id: piece.id, epoch: whole.epoch, fingerprint: nil, contentKey: piece.key,
                plainSize: cutter.length, sealedSize: piece.bytes.count, purpose: whole.purpose, quorum: 1,
                createdAt: whole.createdAt)
            row.piece = PiecePlace(piece.number, of: whole.id)
            return row
        }
        var news = source.map { PreparedChunk(chunk: whole, source: $0, pieces: rows) }
        let group = cutter.group
        let orders = zip(cut, rows).filter { numbers.contains($0.0.number) }.map { piece, row in
            defer { news = nil }
            return Placer.Order(
                sealed: piece.bytes, chunk: row, news: news, wanted: 1, excluded: excluded, group: group)
        }
        return (orders, PieceList(of: whole, rows))
    }
}
