/// Consecutive chunk numbers that are counted together.
package enum ChunkStretch {
    package static let length = 4096
}

/// Where a chunk's copies are. Most chunks of an owner share a few layouts.
package struct ChunkLayout: Hashable, Sendable {
    package struct Copy: Hashable, Comparable, Sendable {
        package let node: NodeID
        package let isSuspect: Bool

        package static func < (one: Self, other: Self) -> Bool { one.node < other.node }
    }

    /// Pieces that a restore needs; 0 where each replica is the whole chunk.
    package let needed: Int
    package let wanted: Int
    /// For each piece, or each replica of a whole chunk, the counting replicas that can supply it. In order, so that it does
    /// not matter which piece is where.
    package let copies: [[Copy]]
    /// Of a chunk in pieces: the copies of all of it, which own stores have.
    package let whole: [Copy]

    /// - Parameter replicas: of each piece, or one list for a whole chunk.
    package init(needed: Int, wanted: Int, _ replicas: [[(NodeID, ReplicaState)]], whole: [(NodeID, ReplicaState)] = [])
    {
        func sorted(_ part: [(NodeID, ReplicaState)]) -> [Copy] {
            part.filter(\.1.counts).map { Copy(node: $0, isSuspect: $1 != .valid && $1 != .unproved) }.sorted()
        }
        let counting = replicas.map(sorted)
        self.whole = needed > 0 ? sorted(whole) : []
        let copies = needed > 0 ? counting.filter { !$0.isEmpty } : counting.joined().map { [$0] }
        (self.needed, self.wanted, self.copies) = (needed, wanted, copies.sorted { $0.lexicographicallyPrecedes($1) })
    }

    /// Whether there are enough copies with this node, and too few without it.
    package func depends(on node: NodeID) -> Bool {
        let hasCopy = (copies.joined() + whole).contains { $0.node == node }
        return hasCopy && isEnough { _ in true } && !isEnough { $0.node != node && !$0.isSuspect }
    }

    private func isEnough(among counts: (Copy) -> Bool) -> Bool {
        whole.contains(where: counts) || copies.count { $0.contains(where: counts) } >= max(needed, 1)
    }

    package func write(to writer: inout WireWriter) {
        for number in [needed, wanted, copies.count] { writer.put(number, as: UInt16.self) }
        for copy in copies + [whole] {
            writer.put(copy.count, as: UInt16.self)
            for replica in copy {
                writer.put(replica.node)
                writer.put(UInt8(replica.isSuspect ? 1 : 0))
            }
        }
    }

    package init(from reader: inout WireReader) throws(WireError) {
        needed = Int(try reader.integer(UInt16.self))
        wanted = Int(try reader.integer(UInt16.self))
        var copies: [[Copy]] = []
        for _ in 0...(try reader.integer(UInt16.self)) {
            var copy: [Copy] = []
            for _ in 0..<(try reader.integer(UInt16.self)) {
                copy.append(Copy(node: try reader.id(), isSuspect: try reader.integer(UInt8.self) == 1))
            }
            copies.append(copy)
        }
        whole = copies.removeLast()
        self.copies = copies
    }
}

/// Counts layouts by stretch, so that after a change only its stretch has to be counted again.
package protocol LayoutCatalog: Sendable {
    /// A version changes whenever the layout of a chunk in the stretch does, or a chunk leaves it. Absent means 0.
    func stretchVersions() async throws(CatalogError) -> [Int: Int]

    /// Sealed bytes by layout, of the chunks at these positions in a stretch. Numbers of pieces, or of nothing, add nothing.
    func layouts(in stretch: Int, among marks: BitMask) async throws(CatalogError) -> [ChunkLayout: Int64]

    /// What each node has proved of its counting replicas of the chunks at these positions in a stretch, and of their
    /// pieces. A proof does not change the stretch's version.
    func proofs(in stretch: Int, among marks: BitMask) async throws(CatalogError) -> [NodeID: ProofCount]

    /// The last chunk number when the newest snapshot was added.
    func lastSettledNumber() async throws(CatalogError) -> Int

    /// Counts that were kept. They can always be made again.
    func tallies(_ ids: [ChunkID]) async throws(CatalogError) -> [ChunkID: [UInt8]]

    /// Inserts or replaces. One that has the id of a chunk goes with that chunk.
    func keep(tallies: [ChunkID: [UInt8]]) async throws(CatalogError)
}
