import QuloudCore
import Synchronization

/// The chunks of a run that some destination is still placing. A chunk has failed only if none of them took it.
final class UploadLedger: Sendable {
    private struct Entry {
        var open: Set<Int>
        /// Of the content that waits for it.
        var bytes: Int
        var isThere = false
    }

    private struct State {
        var entries: [ChunkID: Entry] = [:]
        var ended: Set<Int> = []
        var failed = 0
    }

    private let state = Mutex(State())
    private let concluded: @Sendable (_ securedBytes: Int) -> Void

    init(concluded: @escaping @Sendable (_ securedBytes: Int) -> Void) { self.concluded = concluded }

    var isEmpty: Bool { state.withLock(\.entries.isEmpty) }
    var failed: Int { state.withLock(\.failed) }

    func hasEnded(_ destination: Int) -> Bool { state.withLock { $0.ended.contains(destination) } }

    /// True while the chunk is being placed: `bytes` more of content are secured with it.
    func joins(_ chunk: ChunkID, bytes: Int) -> Bool {
        state.withLock { state in
            state.entries[chunk]?.bytes += bytes
            return state.entries[chunk] != nil
        }
    }

    /// Returns those of the destinations that are to get the chunk; nil if it is being placed already.
    func begin(_ chunk: ChunkID, bytes: Int, at destinations: Set<Int>) -> Set<Int>? {
        state.withLock { state in
            guard state.entries[chunk] == nil else {
                state.entries[chunk]?.bytes += bytes
                return nil
            }
            let open = destinations.subtracting(state.ended)
            if open.isEmpty { state.failed += 1 } else { state.entries[chunk] = Entry(open: open, bytes: bytes) }
            return open
        }
    }

    func conclude(_ chunk: ChunkID, at destination: Int, isThere: Bool) {
        let bytes = state.withLock { state -> Int? in
            guard var entry = state.entries.removeValue(forKey: chunk) else { return nil }
            if entry.open.remove(destination) != nil, isThere { entry.isThere = true }
            guard entry.open.isEmpty else {
                state.entries[chunk] = entry
                return nil
            }
            if !entry.isThere { state.failed += 1 }
            return entry.isThere ? entry.bytes : 0
        }
        if let bytes { concluded(bytes) }
    }

    /// Whether every chunk that waits for a destination is stored already, or on its way to one of the `others`.
    func canSpare(_ destination: Int, for others: Set<Int>) -> Bool {
        state.withLock { state in
            state.entries.values.allSatisfy {
                !$0.open.contains(destination) || $0.isThere || !$0.open.isDisjoint(with: others)
            }
        }
    }

    /// A destination has failed for good. Returns how many have.
    func end(_ destination: Int) -> Int {
        let (chunks, count) = state.withLock { state in
            state.ended.insert(destination)
            return (Array(state.entries.keys), state.ended.count)
        }
        for chunk in chunks { conclude(chunk, at: destination, isThere: false) }
        return count
    }
}
