import QuloudCore
import Synchronization

/// The packs that are being appended to, one for each member. A pack is never opened again once it is closed, as all
/// are by a restart.
final class OpenPacks: Sendable {
    /// A pack while batches write to it.
    final class Pack: Sendable {
        fileprivate struct State {
            var end: Int64 = 0
            var blobs = 0
            var batches = 0
            var committedLength: Int64?
        }

        let id: PackID
        /// Held from the making of a table to its commit, so that the last table is the complete one.
        let turn = AsyncLock()
        fileprivate let state = Mutex(State())

        fileprivate init(_ id: PackID) { self.id = id }

        /// Nil until a batch has been committed.
        var committedLength: Int64? {
            get { state.withLock(\.committedLength) }
            set { state.withLock { $0.committedLength = newValue } }
        }

        /// Returns the offset of a blob, or nil if the pack already has `most`.
        func reserve(blob size: Int, most: Int) -> Int64? {
            let hasRoom = state.withLock { state in
                state.blobs += 1
                return state.blobs <= most
            }
            return hasRoom ? reserve(size) : nil
        }

        func reserve(_ size: Int) -> Int64 {
            state.withLock { state in
                defer { state.end += Int64(BlobPlace.aligned(size)) }
                return state.end
            }
        }
    }

    private struct State {
        var open: [NodeID: Pack] = [:]
        /// How many batches write to each pack.
        var writers: [PackID: Int] = [:]
        var claimed: Set<PackID> = []
    }

    /// Each batch adds a table, which nothing frees while all blobs live.
    private static let batchesMax = 32

    private let state = Mutex(State())

    /// The member's pack, or a new one with the name `fresh`. The caller must `leave` it.
    func join(of member: NodeID, or fresh: PackID, _ settings: HolderSettings) -> Pack {
        state.withLock { state in
            let open = state.open[member].flatMap { pack in
                let hasRoom = pack.state.withLock {
                    $0.end < settings.packBytes && $0.blobs < settings.packBlobs && $0.batches < Self.batchesMax
                }
                return hasRoom ? pack : nil
            }
            let pack = open ?? Pack(fresh)
            pack.state.withLock { $0.batches += 1 }
            state.open[member] = pack
            state.writers[pack.id, default: 0] += 1
            return pack
        }
    }

    /// A new pack that no other batch joins. The caller must `leave` it.
    func begin(_ fresh: PackID) -> Pack {
        state.withLock { $0.writers[fresh] = 1 }
        return Pack(fresh)
    }

    func leave(_ pack: PackID) {
        state.withLock { state in
            let left = state.writers[pack, default: 1] - 1
            state.writers[pack] = left > 0 ? left : nil
        }
    }

    func close(_ pack: PackID) { state.withLock { $0.open = $0.open.filter { $0.value.id != pack } } }

    /// Closes a pack and runs `work` while nothing else changes it. Nil if something does at the moment.
    func exclusively<Value>(_ pack: PackID, _ work: () async throws -> Value) async rethrows -> Value? {
        close(pack)
        guard state.withLock({ $0.writers[pack] == nil && $0.claimed.insert(pack).inserted }) else { return nil }
        defer { state.withLock { _ = $0.claimed.remove(pack) } }
        return try await work()
    }

    /// Whether the pack may be longer than the index knows, and rightly so.
    func isWritten(_ pack: PackID) -> Bool { state.withLock { $0.writers[pack] != nil || $0.claimed.contains(pack) } }
}
