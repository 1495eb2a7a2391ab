import QuloudCrypto

/// What a node is to have of this owner.
package struct StockItem: Sendable, Equatable {
    package let chunk: ChunkID
    package let epoch: EpochID
    package let contentKey: Bytes32
    package let sealedSize: Int
    package init(chunk: ChunkID, epoch: EpochID, contentKey: Bytes32, sealedSize: Int) {
        (self.chunk, self.epoch, self.contentKey, self.sealedSize) = (chunk, epoch, contentKey, sealedSize)
    }
}

/// The stocks of nodes, as this owner's books have them, and how far each was gone through.
package protocol StockCatalog: Sendable {
    /// Copies at a node that count and were placed before `moment`, and those that it need not keep but was not told of yet; in order of chunk
    /// after the given one.
    func stock(
        at node: NodeID, after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) async throws(CatalogError) -> [StockItem]
    /// Counting copies at a node that were placed before `moment`, behind one chunk and up to another, were proved then, if it is said, and are to be
    /// challenged next at `next`; without a proof, no later than they were. Returns how many.
    @discardableResult
    func note(
        stockAt node: NodeID, after first: ChunkID?, upTo last: ChunkID?, placedBefore moment: Timestamp,
        provenAt proof: Timestamp?, next: Timestamp
    ) async throws(CatalogError) -> Int
    /// Unproved and suspect copies that became due between two moments, the most overdue first.
    func doubtsDue(
        after start: Timestamp, by moment: Timestamp, on node: NodeID, limit: Int
    ) async throws(CatalogError) -> [Replica]
    func stockRuns() async throws(CatalogError) -> [NodeID: [UInt8]]
    /// `nil` when there is none any more.
    func keep(stockRun: [UInt8]?, of node: NodeID) async throws(CatalogError)
}
