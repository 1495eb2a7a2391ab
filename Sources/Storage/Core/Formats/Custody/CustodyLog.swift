import QuloudCrypto

/// The custody log as a head leads to it: its tree, and where its leaves lie. All that it takes to go on with it, however long it is.
package struct CustodyLog: Hashable, Sendable {
    /// Its size, and the hashes that its root follows from.
    package private(set) var frontier = MerkleFrontier()
    package private(set) var shelf = CustodyShelf()

    package init() {}

    package var size: UInt64 { frontier.size }
    package var root: Bytes32 { frontier.root }
    /// Where the entries begin that fill no chunk yet. The list of snapshots has them.
    package var tail: UInt64 { size - size % UInt64(CustodyLeaves.count) }

    /// - Returns: subtrees that are full now.
    package mutating func append(_ leaf: CustodyLeaf) -> [MerkleNode: Bytes32] {
        Dictionary(frontier.append(leaf.hash).map { ($0.node, $0.hash) }, uniquingKeysWith: { $1 })
    }

    /// Adds the chunk that its last entries fill.
    package mutating func add(_ chunk: ChunkRef, place: ([UInt8]) async throws -> ChunkRef) async throws {
        try await shelf.add(chunk, place: place)
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 4096)
        writer.put(size)
        for peak in frontier.peaks { writer.put(peak) }
        shelf.write(to: &writer)
        return writer.bytes
    }
    /// Bytes of it at most.
    static let encodedMax = 1 << 18

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        let size = try reader.integer(UInt64.self)
        var peaks: [Bytes32] = []
        for _ in 0..<size.nonzeroBitCount { peaks.append(try reader.bytes32()) }
        guard let frontier = MerkleFrontier(size: size, peaks: peaks) else { throw .outOfRange("custody log") }
        shelf = try CustodyShelf(from: &reader)
        try reader.finish()
        guard shelf.count == size / UInt64(CustodyLeaves.count) else { throw .outOfRange("chunks of the custody log") }
        self.frontier = frontier
    }
}

extension CustodyLog {
    /// What the owner says of it.
    package func checkpoint(by keys: OwnerKeys) -> SignedNote {
        Checkpoint(of: keys.headKey, size: size, root: root).signed(by: keys.head)
    }
}
