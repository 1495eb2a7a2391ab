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
        let (receipt, since) = (signed.receipt, reception.since)
        self.init(
            replica: Replica(
                chunk: receipt.chunk, node: receipt.node, state: .unproved, since: since, provenAt: since,
                nextAudit: reception.firstAudit, leaseUntil: lease ?? receipt.leaseUntil),
            node: KnownNode(id: receipt.node, agreementKey: receipt.agreementKey, label: receipt.label, lastSeen: since)
        )
    }
}
