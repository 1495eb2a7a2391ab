import QuloudCore
import QuloudCrypto

/// A chunk that a manifest tells of.
struct LearntChunk: Sendable {
    private let ref: ChunkRef
    private let purpose: ChunkPurpose
    private let pieces: PieceList?
    let reach: Reach

    init(_ ref: ChunkRef, _ purpose: ChunkPurpose, _ pieces: PieceList?, reach: Reach = .everywhere) {
        (self.ref, self.purpose, self.pieces, self.reach) = (ref, purpose, pieces, reach)
    }

    /// What nodes may have of it: the chunk, or its pieces.
    var held: [ChunkHandle] { pieces?.pieces.map { ChunkHandle($0, in: ref.epoch) } ?? [ref.handle] }
    var whole: ChunkHandle { ref.handle }
    /// So many of these bring it back.
    var needed: Int { pieces?.counts.needed ?? 1 }

    var liesInPieces: Bool { pieces != nil }

    /// See `PieceSpread`.
    func keepOneEach(_ accepted: inout [AcceptedReplica]) {
        let mine = Set(pieces?.pieces ?? [])
        let found = Dictionary(grouping: accepted.map(\.replica).filter { mine.contains($0.chunk) }, by: \.chunk)
        let chosen = PieceSpread.choose(found.mapValues { $0.map(\.node) })
        accepted.removeAll { mine.contains($0.replica.chunk) && chosen[$0.replica.chunk] != $0.replica.node }
    }

    func prepared(_ settings: OwnerSettings, at now: Timestamp) -> PreparedChunk {
        func row(_ id: ChunkID, _ contentKey: Bytes32, _ plainSize: Int, _ size: Int, _ quorum: Int) -> CatalogChunk {
            var chunk = CatalogChunk(
                id: id, epoch: ref.epoch, fingerprint: nil, contentKey: contentKey, plainSize: plainSize,
                sealedSize: size, purpose: purpose, quorum: quorum, createdAt: now)
            chunk.reach = reach
            return chunk
        }
        guard let pieces else {
            let size = ref.sealedSize
            let isCopied = purpose == .metadata || size < settings.cutFrom
            let chunk = row(
                ref.id, ref.contentKey, ref.plainSize, size, isCopied ? settings.copies : settings.quorum)
            return PreparedChunk(chunk: chunk, source: [], wasPlaced: true)
        }
        let cutter = PieceCutter(pieces.counts, contentKey: ref.contentKey, size: pieces.sealedSize)
        var whole = row(ref.id, ref.contentKey, ref.plainSize, pieces.sealedSize, pieces.counts.total)
        whole.pieces = pieces.counts
        let rows = pieces.pieces.enumerated().map { number, id in
            var piece = row(id, cutter.key(of: number), cutter.length, cutter.pieceSize, 1)
            piece.piece = PiecePlace(number, of: ref.id)
            return piece
        }
        return PreparedChunk(chunk: whole, source: [], wasPlaced: true, pieces: rows)
    }
}
