import Glibc
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudSQLite
import QuloudSystem

/// Opens the blobs that belong to an index. Both carry the store's id, and the data directory notes it besides, for when the
/// index is lost: a directory that is missing, empty, or another store's is never taken for this node's.
package struct StoreOpening: Sendable {
    let directory: DataDirectory
    let blobs: String
    let runner: BlockingPool.Runner?

    /// - Parameters:
    ///   - blobs: the blob directory.
    ///   - runner: see `BlockingPool`.
    package init(directory: DataDirectory, blobs: String, runner: BlockingPool.Runner? = nil) {
        self.directory = directory
        self.blobs = blobs
        self.runner = runner
    }

    /// Makes a store where neither index nor data directory knows of one. In this order: marker, note, index; what a crash
    /// leaves is completed by the next start.
    /// - Parameter isWatched: its calls get a deadline in real time.
    package func open(for index: SQLiteChunkIndex, isWatched: Bool = false) async throws -> FileBlobStore {
        let known = try await index.storeID()
        let noted = try note(besides: known)
        let place = StorePlace(directory)
        let store: FileBlobStore
        do {
            let (path, id) = (Array(blobs.utf8), known ?? noted)
            store = try await isWatched ? .openWatched(path, expecting: id) : .open(path, expecting: id, runner: runner)
        } catch let refusal as StoreRefusal {
            guard refusal.reason != .readOnly, try place.bucket() != nil else { throw refusal }
            throw try place.refusal(of: nil, "\(blobs) does not contain this node's store")
        }
        try await place.move(to: nil, store, index: index)
        if noted != store.id { try write(store.id) }
        if known != store.id { try await index.belong(to: store.id) }
        return store
    }

    /// Says what `open` would refuse, as far as the note tells. Changes nothing. `nil` when no store was made yet.
    func inspect() throws -> StoreID? {
        guard let noted = try note() else { return nil }
        try FileBlobStore.inspect(Array(blobs.utf8), expecting: noted)
        return noted
    }

    func note() throws -> StoreID? { try file.read() }
    func write(_ id: StoreID) throws { try file.write(id) }

    /// The index has the same id, so with that one at hand a damaged file is only replaced.
    func note(besides known: StoreID?) throws -> StoreID? { try known == nil ? file.read() : file.readOrDiscard() }

    private var file: StateFile<StoreID> {
        StateFile("store.id", in: directory.state, remedy: "the node recreates it from its index once it is deleted") {
            $0.last == UInt8(ascii: "\n") ? StoreID(hex: String(decoding: $0.dropLast(), as: UTF8.self)) : nil
        } encode: {
            Array("\($0)\n".utf8)
        }
    }
}
