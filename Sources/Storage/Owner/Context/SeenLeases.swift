import QuloudCore
import Synchronization

/// How long holders have promised to store the chunks that a reader located.
package final class SeenLeases: Sendable {
    private let earliest = Mutex<Timestamp?>(nil)

    /// When the first of these chunks loses its last lease; `nil` if none was located.
    package var end: Timestamp? { earliest.withLock { $0 } }

    /// - Parameter receipts: of the holders of one chunk. One that is only in the trash has no lease left.
    func note(_ receipts: [SignedReceipt], now: Timestamp) {
        guard let last = receipts.map({ $0.receipt.isOfTrash ? now : $0.receipt.leaseUntil }).max() else { return }
        earliest.withLock { $0 = min($0 ?? last, last) }
    }
}
