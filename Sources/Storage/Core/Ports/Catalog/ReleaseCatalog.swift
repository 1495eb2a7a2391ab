/// A chunk by the number that the catalog gave it.
package struct NumberedChunk: Sendable, Equatable {
    package let number: Int
    package let id: ChunkID
    package let sealedSize: Int
    package init(number: Int, id: ChunkID, sealedSize: Int) {
        self.number = number
        self.id = id
        self.sealedSize = sealedSize
    }
}

/// Copies that a node is to let go.
package struct PendingReleases: Sendable, Equatable {
    package var copies = 0
    package var bytes: Int64 = 0
    package init(copies: Int = 0, bytes: Int64 = 0) {
        self.copies = copies
        self.bytes = bytes
    }
}

/// What nobody wants any more. It leaves the catalog at once, and is remembered as a copy to be released until its node was told.
package protocol ReleaseCatalog: Sendable {
    /// Small numbers that stand for chunks, so that a large set of them takes little room. They rise as chunks come in, and stay as
    /// long as their chunks do. Unknown chunks are absent.
    func numbers(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: Int]
    /// The highest of those numbers; 0 without any chunk.
    func lastChunkNumber() async throws(CatalogError) -> Int
    /// In order of number, without pieces. Those that came in after the newest snapshot was added are left out: a backup that was interrupted goes on
    /// from them.
    func chunks(numberedAfter number: Int, limit: Int) async throws(CatalogError) -> [NumberedChunk]
    /// The same for the chunks that came in after the newest snapshot was added.
    func unfinishedChunks(numberedAfter number: Int, limit: Int) async throws(CatalogError) -> [NumberedChunk]
    /// Chunks leave the catalog with all that it knows of them, and their pieces with them. Their copies are to be released, but for those that are gone.
    func letGo(_ chunks: [ChunkID]) async throws(CatalogError)
    /// The same for single copies, which chunks do not need.
    func letGo(_ copies: [ReplicaID]) async throws(CatalogError)
    /// All that is to be released. A copy that is recorded as a replica again is not among them any more.
    func pendingReleases() async throws(CatalogError) -> [NodeID: PendingReleases]
    /// Those of the chunks that the node is yet to release.
    func arePending(_ chunks: [ChunkID], at node: NodeID) async throws(CatalogError) -> Set<ChunkID>

    /// Copies that the node may be asked to let go by `moment`; in no particular order.
    func releases(at node: NodeID, by moment: Timestamp, limit: Int) async throws(CatalogError) -> [ChunkHandle]
    /// The node let them go, or has nothing of them.
    func noteReleased(_ chunks: [ChunkID], at node: NodeID) async throws(CatalogError)
    /// The node is to be asked again, for each chunk then.
    func postponeReleases(_ chunks: [ChunkID: Timestamp], at node: NodeID) async throws(CatalogError)
    /// The node is to be asked again at once, for all of them.
    func hastenReleases(at node: NodeID) async throws(CatalogError)
    /// Copies whose leases ended before that go by themselves.
    func dropReleases(endedBefore moment: Timestamp) async throws(CatalogError)
}
