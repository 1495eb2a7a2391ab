import QuloudCore

/// Which receipts count for a chunk that a run places: pure.
struct ReceiptRule: Sendable {
    enum Verdict: Sendable, Equatable {
        case counts
        /// Genuine, and for somebody else: another owner of the same bytes, another run of this one, other bytes.
        case foreign
        /// What it promises is over.
        case ended
    }

    let addressee: Addressee
    /// Bytes of the sealed chunk.
    let size: Int

    func judge(_ receipt: Receipt, now: Timestamp) -> Verdict {
        guard receipt.addressee == addressee, receipt.size == size else { return .foreign }
        return receipt.leaseUntil > now ? .counts : .ended
    }
}
