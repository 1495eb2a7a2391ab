import QuloudCore
import QuloudCrypto

/// When replicas were received, and when they are first audited. Neighbours share both, and with them a row.
struct Reception: Sendable {
    let since: Timestamp
    private let draw: Double
    private let cover: Duration

    init(_ context: OwnerContext) {
        (since, draw, cover) = (context.clock.now, context.entropy.unit(), context.settings.coverWithin)
    }

    var firstAudit: Timestamp { AuditSchedule.first(after: since, cover: cover, draw: draw) }
}

extension AcceptedReplica {
    /// The replica that a genuine receipt attests.
    /// - Parameter lease: as it was granted since.
    init(_ signed: SignedReceipt, lease: Timestamp? = nil, _ reception: Reception) {
        let receipt = signed.receipt
        let node = KnownNode(
            id: receipt.node, agreementKey: receipt.agreementKey, label: receipt.label, lastSeen: reception.since)
        self.init(receipt.chunk, at: node, until: lease ?? receipt.leaseUntil, reception)
    }

    /// A replica for which there is only its holder's word.
    init(_ chunk: ChunkID, at node: KnownNode, until lease: Timestamp, _ reception: Reception) {
        let replica = Replica(
            chunk: chunk, node: node.id, state: .unproved, since: reception.since, provenAt: reception.since,
            nextAudit: reception.firstAudit, leaseUntil: lease)
        self.init(replica: replica, node: node)
    }
}
