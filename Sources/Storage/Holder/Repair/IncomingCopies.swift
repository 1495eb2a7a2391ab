import QuloudCore
import Synchronization

/// The first parts of chunks that delegates are sending to this holder.
package final class IncomingCopies: Sendable {
    private struct Part {
        let sender: NodeID
        let chunk: ChunkID
        let bytes: [UInt8]
    }

    private let parts = Mutex<[Part]>([])
    /// Copies are stored one at a time, so that none has to wait for the space promised to another.
    let turn = AsyncLock()
    private static let (countMax, perSenderMax) = (32, 8)

    package init() {}

    /// Returns all bytes once the last part is here. The oldest waiting part makes room for a new one.
    func add(_ bytes: [UInt8], at offset: Int, of permit: RepairPermit, from sender: NodeID) throws -> [UInt8]? {
        try parts.withLock { parts in
            let place = parts.firstIndex { $0.sender == sender && $0.chunk == permit.chunk }
            let first = place.map { parts.remove(at: $0).bytes } ?? []
            if offset > 0 {
                guard first.count == offset else { throw RepairRefusal.unavailable }
                return first + bytes
            }
            guard bytes.count < permit.size else { return bytes }
            let own = parts.indices.filter { parts[$0].sender == sender }
            if own.count >= Self.perSenderMax { parts.remove(at: own[0]) }
            if parts.count >= Self.countMax { parts.removeFirst() }
            parts.append(Part(sender: sender, chunk: permit.chunk, bytes: bytes))
            return nil
        }
    }
}
