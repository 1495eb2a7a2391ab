import QuloudCore
import Synchronization

/// The blobs that audits have read lately, until a pack is complete and the scrub can skip it.
final class ProofReads: Sendable {
    /// Owners audit in the order in which they stored, so few packs are incomplete at a time.
    private static let packsMax = 1024

    private let offsets = Mutex<[PackID: Set<Int64>]>([:])

    /// Notes the reads, and records in the index the packs that they complete.
    func note(_ places: [BlobPlace], in index: any ChunkIndex, at now: Timestamp) async throws {
        offsets.withLock { offsets in
            if offsets.count > Self.packsMax { offsets = [:] }
            for place in places { offsets[place.pack, default: []].insert(place.offset) }
        }
        let packs = Set(places.map(\.pack)).sorted()
        let holdings = try await index.holdings(in: packs).filter { $0.state != .trashed }
        let complete = offsets.withLock { offsets in
            let unread = Set(holdings.map(\.place).filter { offsets[$0.pack]?.contains($0.offset) != true }.map(\.pack))
            let complete = packs.filter { !unread.contains($0) }
            for pack in complete { offsets[pack] = nil }
            return complete
        }
        if !complete.isEmpty { try await index.commit([], complete.map { .read($0, at: now) }) }
    }
}
