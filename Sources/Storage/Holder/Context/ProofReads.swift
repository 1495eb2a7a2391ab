import QuloudCore
import Synchronization

/// The blobs that audits have read lately, until a pack is complete and the scrub can skip it.
final class ProofReads: Sendable {
    private struct State {
        var offsets: [PackID: Set<Int64>] = [:]
        /// Not in the index yet. If they are lost, the scrub reads those packs once more.
        var complete: [PackChange] = []
    }

    /// Owners audit in the order in which they stored, so few packs are incomplete at a time.
    private static let packsMax = 1024
    /// A write to the index takes the disk's head away from the pack that is being read.
    private static let recordedTogether = 64

    private let state = Mutex(State())

    func note(_ places: [BlobPlace], in index: any ChunkIndex, at now: Timestamp) async throws {
        state.withLock { state in
            if state.offsets.count > Self.packsMax { state.offsets = [:] }
            for place in places { state.offsets[place.pack, default: []].insert(place.offset) }
        }
        let packs = Set(places.map(\.pack)).sorted()
        let held = try await index.holdings(in: packs).filter { $0.state != .trashed }.map(\.place)
        let waiting = state.withLock { state in
            let unread = Set(held.filter { state.offsets[$0.pack]?.contains($0.offset) != true }.map(\.pack))
            for pack in packs where !unread.contains(pack) {
                state.offsets[pack] = nil
                state.complete.append(.read(pack, at: now))
            }
            return state.complete.count
        }
        if waiting >= Self.recordedTogether { try await record(in: index) }
    }

    /// Writes to the index which packs were read completely.
    func record(in index: any ChunkIndex) async throws {
        let complete = state.withLock { exchange(&$0.complete, with: []) }
        if !complete.isEmpty { try await index.commit([], complete) }
    }
}
