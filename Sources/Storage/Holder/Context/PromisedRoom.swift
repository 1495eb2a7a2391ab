import QuloudCore
import Synchronization

/// Room for chunks that were accepted and are not in the index yet, by the member who wants them kept, so that batches side by side do not
/// take it twice. What is written already, but not in the index, counts twice meanwhile: that leaves a ticket to others, and loses nothing.
final class PromisedRoom: Sendable {
    private let promised = Mutex<[NodeID: Int64]>([:])
    /// Held while a batch is decided on.
    let turn = AsyncLock()

    var bytes: [NodeID: Int64] { promised.withLock { $0 } }

    func promise(_ bytes: [NodeID: Int64]) { promised.withLock { $0.merge(bytes, uniquingKeysWith: +) } }

    func redeem(_ bytes: [NodeID: Int64]) {
        promised.withLock { promised in
            for (member, bytes) in bytes {
                let left = promised[member, default: 0] - bytes
                promised[member] = left == 0 ? nil : left
            }
        }
    }

    /// A sealed chunk on disk is a little longer than it travels.
    static func bytes(for sealedSize: Int) -> Int64 { Int64(sealedSize) + 1024 }
}
