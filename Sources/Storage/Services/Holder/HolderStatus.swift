import QuloudCore

package struct HolderStatus: Codable, Sendable, Equatable {
    /// What is wrong with the store as a whole, in words; nil when nothing is.
    package var problem: String?
    package var chunks: Int
    package var storedBytes: Int64
    package var trashedChunks: Int
    package var damagedChunks: Int
    package var missingChunks: Int
    /// Reads since the daemon started that told nothing about the chunk.
    package var unreadable: Int
    package var capacityBytes: Int64
    package var freeBytes: Int64
    /// When the node is to be empty; nil when it stays.
    package var leavesAt: Int64?
    /// Messages dropped since the daemon started, by reason; empty when none runs.
    package var dropped: [String: Int]
    /// Owners of whom nothing was heard for longer than they said.
    package var missed: [Missed] = []
    /// Members that have chunks here; empty when no node runs.
    package var members: [HeldMember] = []

    /// Owners that speak another protocol.
    package var incompatible: [Incompatible]?

    package struct Incompatible: Codable, Sendable, Equatable {
        package var node: String
        package var name: String?
        package var runs: NodeVersion
        package init(node: String, runs: NodeVersion) { (self.node, self.runs) = (node, runs) }
    }

    package struct Missed: Codable, Sendable, Equatable {
        package var node: String
        package var name: String?
        package var lastHeardAt: Int64
        package init(node: String, lastHeardAt: Int64) { (self.node, self.lastHeardAt) = (node, lastHeardAt) }
    }
}

extension HolderStatus {
    /// Whoever left the fabric is not missed.
    mutating func name(by friends: FriendBook) {
        members = members.map { $0.named(by: friends) }
        incompatible = incompatible?.map { owner in
            var named = owner
            named.name = NodeID(hex: owner.node).flatMap { friends.name(of: $0) }
            return named
        }
        missed = missed.compactMap { missed in
            var missed = missed
            missed.name = NodeID(hex: missed.node).flatMap { friends.name(of: $0) }
            return missed.name == nil && friends.roster != nil ? nil : missed
        }
    }

    /// Chunks that owners have not let go.
    package var neededChunks: Int { chunks - trashedChunks - damagedChunks - missingChunks }

    package init(
        usage: HolderUsage, problem: String?, unreadable: Int, capacityBytes: Int64, freeBytes: Int64,
        leavesAt: Timestamp?, dropped: [String: Int]
    ) {
        self.init(
            problem: problem, chunks: usage.chunks, storedBytes: usage.storedBytes, trashedChunks: usage.trashedChunks,
            damagedChunks: usage.damagedChunks, missingChunks: usage.missingChunks, unreadable: unreadable,
            capacityBytes: capacityBytes, freeBytes: freeBytes, leavesAt: leavesAt?.milliseconds, dropped: dropped)
    }
}
