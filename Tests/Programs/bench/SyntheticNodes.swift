import QuloudCore
import QuloudCrypto

/// Holders with real keys, which vouch for made-up chunks.
struct SyntheticNodes {
    let keys: [NodeKeys]
    let known: [KnownNode]
    private let addressee: Addressee

    init() throws {
        let owner = try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: 32)))
        addressee = Addressee(
            retrievalKey: try owner.own.retrievalKeys(of: Synthetic.chunk(0)).publicPoint,
            ownershipKey: try owner.ownership.keys(of: Synthetic.chunk(0)).publicPoint,
            mailbox: MailboxID(try owner.mailbox(number: 1).publicKey))
        keys = try (1...5).map { number in
            try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: UInt8(number), count: NodeKeys.secretCount)))
        }
        known = keys.enumerated().map { number, keys in
            KnownNode(
                id: keys.id, agreementKey: keys.agreementKey, label: "node \(number)", lastSeen: Synthetic.lastSeen)
        }
    }

    private func index(_ number: Int, slot: Int) -> Int { (number + slot) % keys.count }

    /// The replicas of a chunk.
    func accepted(_ number: Int) -> [AcceptedReplica] {
        (0..<Synthetic.quorum).map { slot in
            Synthetic.accepted(number, slot: slot, on: known[index(number, slot: slot)])
        }
    }

    /// The same for a genuine receipt.
    func accepted(_ number: Int, _ signed: SignedReceipt) -> AcceptedReplica {
        let slot = signed.receipt.slot
        return Synthetic.accepted(number, slot: slot, on: known[index(number, slot: slot)])
    }

    /// What the holders of a chunk send.
    func receipts(_ number: Int) -> [SignedReceipt] {
        (0..<Synthetic.quorum).map { slot in
            let keys = keys[index(number, slot: slot)]
            return Receipt(
                chunk: Synthetic.chunk(number), node: keys.id, agreementKey: keys.agreementKey,
                addressee: addressee, size: Synthetic.sealedSize, slot: slot,
                leaseUntil: Synthetic.leaseUntil, label: "node"
            ).signed(by: keys.identity)
        }
    }
}
