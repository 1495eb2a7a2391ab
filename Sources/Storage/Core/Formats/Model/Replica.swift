/// Why a replica is gone.
package enum LossReason: UInt8, Sendable, CaseIterable {
    /// The node itself says that it does not have the chunk.
    case admitted = 1
    /// The node's proof was wrong.
    case refuted = 2
    /// The node did not answer for the grace period, in which it was asked all the time.
    case silent = 3
    /// The lease had ended, and the node says that it does not have the chunk any more.
    case expired = 4
    /// The node answered, and put the proof off for the grace period.
    case withheld = 5
    /// The node itself says that its copy is damaged.
    case damaged = 6

    /// The node has nothing that it could let go of.
    package var leavesNothing: Bool { self == .admitted || self == .expired }
}

/// What the owner knows of one copy of one chunk at one node.
package enum ReplicaState: Sendable, Hashable {
    case valid
    /// Vouched for by a receipt, and not proved yet.
    case unproved
    /// Without proof since this moment, though its node answers; `tries` challenges went by.
    case suspect(since: Timestamp, tries: Int)
    case lost(LossReason, at: Timestamp)

    /// Counts towards the quorum: whoever proves nothing is given the grace period before its replicas are replaced.
    package var counts: Bool {
        switch self {
        case .valid, .unproved, .suspect: true
        case .lost: false
        }
    }
}

/// Names one copy: of which chunk, and where.
package struct ReplicaID: Hashable, Sendable {
    package let chunk: ChunkID
    package let node: NodeID
    package init(_ chunk: ChunkID, at node: NodeID) {
        self.chunk = chunk
        self.node = node
    }
}

package struct Replica: Sendable, Equatable {
    package let chunk: ChunkID
    package let node: NodeID
    package var state: ReplicaState
    package let since: Timestamp
    /// When the node last proved that it has the chunk; its receipt counts as the first proof.
    package var provenAt: Timestamp
    package var nextAudit: Timestamp
    package var leaseUntil: Timestamp
    package var id: ReplicaID { ReplicaID(chunk, at: node) }

    package init(
        chunk: ChunkID, node: NodeID, state: ReplicaState, since: Timestamp, provenAt: Timestamp,
        nextAudit: Timestamp, leaseUntil: Timestamp
    ) {
        self.chunk = chunk
        self.node = node
        self.state = state
        self.since = since
        self.provenAt = provenAt
        self.nextAudit = nextAudit
        self.leaseUntil = leaseUntil
    }
}

/// A node as an owner knows it, from its receipts and announcements.
package struct KnownNode: Sendable, Equatable {
    package let id: NodeID
    /// ristretto255 key for pairwise secrets, signed by the node's identity.
    package let agreementKey: AgreementKey
    /// Failure-domain label chosen by the node's operator.
    package var label: String
    package var lastSeen: Timestamp
    package init(id: NodeID, agreementKey: AgreementKey, label: String, lastSeen: Timestamp) {
        self.id = id
        self.agreementKey = agreementKey
        self.label = label
        self.lastSeen = lastSeen
    }
}
