import Glibc
import QuloudCore
import QuloudFiles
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
    package func open(for index: SQLiteChunkIndex) async throws -> FileBlobStore {
        let known = try await index.storeID()
        let noted = try note()
        let place = StorePlace(directory)
        let store: FileBlobStore
        do {
            store = try await FileBlobStore.open(Array(blobs.utf8), expecting: known ?? noted, runner: runner)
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

    func note() throws -> StoreID? {
        let path = directory.storeNote
        do {
            guard let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 128) else { return nil }
            let text = String(decoding: bytes, as: UTF8.self)
            guard text.last == "\n", let id = StoreID(hex: String(text.dropLast())) else {
                throw Failure(
                    .failed, "\(path) is damaged", hint: "delete it; the node recreates it from its index")
            }
            return id
        } catch let error as Errno {
            throw Failure(
                .failed, "cannot read \(path): \(error)", hint: "check the disk and the folder's permissions")
        }
    }

    func write(_ id: StoreID) throws {
        let path = directory.storeNote
        do {
            try AtomicFile.write(Array("\(id)\n".utf8), to: Array(path.utf8), permissions: 0o600)
        } catch {
            throw Failure(
                .failed, "cannot write \(path): \(error)", hint: "check the disk and the folder's permissions")
        }
    }
}
