import QuloudCore
import Synchronization

/// The space that holders have left for this owner, as they said last.
package final class HolderSpace: Sendable {
    package struct Holder: Sendable, Equatable {
        package let label: String
        package var freeBytes: Int64

        /// It has too little left to be offered a backup of any size.
        package var isFull: Bool { freeBytes < Announcement.roomMin }
    }
    private struct State {
        var holders: [NodeID: Holder] = [:]
        /// Uptimes.
        var refusedAt: [NodeID: Duration] = [:]
    }
    private let state = Mutex(State())

    /// Those that answered the last request to all, and are not leaving.
    package var holders: [NodeID: Holder] { state.withLock { $0.holders } }

    /// Uploads begin while answers are still being collected, so a refusal can be newer than they are.
    func note(_ answers: [Announcement], askedAt: Duration) {
        let staying = answers.filter { $0.notice == nil }.map {
            ($0.node, Holder(label: $0.label, freeBytes: $0.freeBytes))
        }
        state.withLock { state in
            state.holders = Dictionary(staying, uniquingKeysWith: { $1 })
            for (node, moment) in state.refusedAt where moment > askedAt { state.holders[node]?.freeBytes = 0 }
        }
    }

    func noteRefusal(by node: NodeID, at uptime: Duration) {
        state.withLock { state in
            state.holders[node]?.freeBytes = 0
            state.refusedAt[node] = uptime
        }
    }

    /// A warning if `bytes` of new data would not fit at the redundancy of `settings`, unless they compress.
    package func warning(adding bytes: Int64, with settings: OwnerSettings) -> Note? {
        let free = holders.values.map { Double($0.freeBytes) }
        guard bytes > 0, !free.isEmpty, !settings.isAlone else { return nil }
        let places = Double(min(settings.pieces?.total ?? settings.copies, free.count))
        // No holder takes more than one copy, or one piece, of a chunk.
        let share = Double(bytes) / Double(settings.pieces?.needed ?? 1)
        guard free.reduce(0, { $0 + min($1, share) }) < share * places else { return nil }
        return Note(
            .placingBehind,
            "about \(Wording.bytes(bytes)) of new data may not fit: the fullest holder has "
                + "\(Wording.bytes(Int64(min(free.min() ?? 0, 1e18)))) left for this node")
    }
}
