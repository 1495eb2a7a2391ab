import QuloudCore
import QuloudMembership

package struct HolderStatus: Codable, Sendable, Equatable {
    /// A problem that affects the whole store; nil if there is none.
    package var problem: String?
    /// Its kind: "hung", "absent", "unwritable", "unreadable" or "missingFiles"; nil if that is unknown.
    package var fault: String?
    package var chunks: Int
    package var storedBytes: Int64
    package var trashedChunks: Int
    package var damagedChunks: Int
    package var missingChunks: Int
    /// Failed blob reads since the daemon started.
    package var unreadable: Int
    package var capacityBytes: Int64
    package var freeBytes: Int64
    /// The deadline of a drain; nil if the node is not being drained.
    package var leavesAt: Int64?
    /// Messages dropped since the daemon started, by reason; empty if it is not running.
    package var dropped: [String: Int]
    /// Owners that have been offline for longer than their `missed_after`.
    package var missed: [Missed] = []
    /// Members that store data here; empty if the daemon is not running.
    package var members: [HeldMember] = []
    /// While the index is checked after an unclean shutdown: the share of the store that is done, from 0 to 1.
    package var indexChecked: Double?
    /// The bucket that has the blobs; nil if they are on disk.
    package var bucket: BucketStatus?

    /// Owners that use an incompatible protocol version.
    package var incompatible: [Incompatible]?

    package struct Incompatible: Codable, Sendable, Equatable, NamedNode {
        package var node: String
        package var name: String?
        package var runs: NodeVersion
        package init(node: String, runs: NodeVersion) { (self.node, self.runs) = (node, runs) }
    }

    package struct Missed: Codable, Sendable, Equatable, NamedNode {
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
        incompatible?.name(by: friends)
        missed.name(by: friends)
        if friends.roster != nil { missed.removeAll { $0.name == nil } }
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
