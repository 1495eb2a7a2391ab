/// Which chunks this owner has, and how to open them.
package protocol ChunkCatalog: Sendable {
    func chunks(with fingerprints: [Fingerprint]) async throws(CatalogError) -> [Fingerprint: CatalogChunk]
    func chunks(_ ids: [ChunkID]) async throws(CatalogError) -> [ChunkID: CatalogChunk]
    /// The pieces of chunks that lie in pieces, in their order; others are absent.
    func pieces(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: [CatalogChunk]]
    /// The journal entry that precedes publishing: inserts chunks that are unknown, with their pieces; for known ones sets fingerprint and
    /// recipe if they are missing, widens the reach, raises nothing else, and replaces the source by the one given, if any. A fingerprint that another chunk has stays
    /// with that one if it has counting replicas, and moves otherwise.
    func prepare(_ chunks: [PreparedChunk]) async throws(CatalogError)
    /// Chunks were sealed anew, in another epoch. Unknown ones are left out.
    func noteSuccessors(_ successors: [ChunkID: ChunkID]) async throws(CatalogError)
    /// Where the plaintext can be read again, if it came from files.
    func source(of chunk: ChunkID) async throws(CatalogError) -> [SourcePart]
    /// Chunks of which `isBelowQuorum` holds, in order of number after `id`; those without any replica ever
    /// (prepared, never placed) are left out, unless they were prepared as placed once. Never single pieces, but chunks that lack some.
    func chunksBelowQuorum(after id: ChunkID?, limit: Int) async throws(CatalogError) -> [CatalogChunk]
    /// Chunks that are not there are missed no more: as if they were never placed, until a replica counts again. Others are left
    /// alone.
    func accept(losses: [ChunkID]) async throws(CatalogError)
    /// From now on chunks are wanted on `quorum` nodes: those that were wanted on fewer, and those on as many as was said here before. What
    /// a backup set wants on more is left alone, and so is what lies in pieces.
    func setQuorum(to quorum: Int) async throws(CatalogError)
    /// Makes these chunks wanted on as many nodes, unless they are on more, or lie in pieces.
    func raiseQuorum(of chunks: [ChunkID], to quorum: Int) async throws(CatalogError)
    /// Adds destinations to the reach of these chunks. Pieces and unknown chunks are left out.
    func widenReach(of chunks: [ChunkID], to reach: Reach) async throws(CatalogError)
    /// The same, but it replaces their reach. No replica changes.
    func setReach(of chunks: [ChunkID], to reach: Reach) async throws(CatalogError)
    /// Sealed bytes of metadata chunks, kept locally so that listing needs no fabric.
    func keepSealed(_ sealed: [UInt8], of chunk: ChunkID) async throws(CatalogError)
    func sealed(_ chunk: ChunkID) async throws(CatalogError) -> [UInt8]?
    /// Keeps the `PathList` of each part of a manifest that has none yet. A part is named by its first chunk, and its list goes with that.
    func keepPaths(_ lists: [ChunkID: [UInt8]]) async throws(CatalogError)
    func paths(in part: ChunkID) async throws(CatalogError) -> [UInt8]?
}

package struct PreparedChunk: Sendable {
    package let chunk: CatalogChunk
    package let source: [SourcePart]
    /// It was placed once, as a manifest that names it shows, even if no holder is known now: its absence is a loss.
    package let wasPlaced: Bool
    /// Those of a chunk that lies in pieces, all of them, in their order.
    package let pieces: [CatalogChunk]
    package init(
        chunk: CatalogChunk, source: [SourcePart], wasPlaced: Bool = false, pieces: [CatalogChunk] = []
    ) {
        self.pieces = pieces
        self.chunk = chunk
        self.source = source
        self.wasPlaced = wasPlaced
    }
}
