import QuloudCore
import QuloudCrypto

extension AcceptedReplica {
    /// The replica that a genuine receipt attests, as of now.
    /// - Parameter lease: as it was granted since.
    init(_ signed: SignedReceipt, lease: Timestamp? = nil, context: OwnerContext) {
        let receipt = signed.receipt
        let now = context.clock.now
        self.init(
            replica: Replica(
                chunk: receipt.chunk, node: receipt.node, state: .unproved, since: now, provenAt: now,
                nextAudit: AuditSchedule.first(
                    after: now, cover: context.settings.coverWithin, draw: context.entropy.unit()),
                leaseUntil: lease ?? receipt.leaseUntil),
            node: KnownNode(
                id: receipt.node, agreementKey: receipt.agreementKey, label: receipt.label, lastSeen: now))
    }
}
