import QuloudCore
import QuloudCrypto
import Synchronization

/// Chunks that are on their way to a holder's store, for the next holder in the chain.
final class ChainCache: Sendable {
    private struct Key: Hashable {
        let chunk: ChunkID
        let ownershipKey: Bytes32

        init(_ ticket: StoreRequest) { (chunk, ownershipKey) = (ticket.chunk, ticket.ownershipKey.encoded) }
    }
    private struct Entry {
        let key: Key
        let size: Int
        /// Empty if the chunk did not come over a link.
        let bytes: Promise<[UInt8]>
    }

    /// More than is fetched while one batch is made durable.
    private static let bytesMax = 24 << 20
    private static let countMax = 256

    /// The oldest first.
    private let entries = Mutex<[Entry]>([])

    /// The caller must fulfil the promise.
    func expect(_ ticket: StoreRequest) -> Promise<[UInt8]> {
        let entry = Entry(key: Key(ticket), size: ticket.size, bytes: Promise())
        entries.withLock { entries in
            entries.removeAll { $0.key == entry.key }
            entries.append(entry)
            var total = entries.reduce(0) { $0 + $1.size }
            while total > Self.bytesMax || entries.count > Self.countMax { total -= entries.removeFirst().size }
        }
        return entry.bytes
    }

    func bytes(for ticket: StoreRequest) -> Promise<[UInt8]>? {
        let key = Key(ticket)
        return entries.withLock { $0.first { $0.key == key }?.bytes }
    }

    /// The holder is done with its ticket, so the chunk is in the store or will not be.
    func remove(_ ticket: StoreRequest) {
        let key = Key(ticket)
        entries.withLock { $0.removeAll { $0.key == key } }
    }
}
