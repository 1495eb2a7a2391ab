import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Writes to one pack of a `FileBlobStore`.
final class FileBlobBatch: BlobBatch {
    private struct State {
        /// Opened before the first write, so that syncing it reports the failure of any.
        var file: DiskResource<FileDescriptor>?
        var written: [Range<Int64>] = []
        var isCommitted = false
    }

    private let store: FileBlobStore
    private let path: PackPath
    private let isNew: Bool
    private let state = Mutex(State())

    init(_ store: FileBlobStore, pack: PackID, isNew: Bool) {
        (self.store, path, self.isNew) = (store, PackPath(pack), isNew)
    }

    func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
        guard !state.withLock(\.isCommitted) else { throw .committedBefore }
        try store.refuseIfDegraded()
        try await store.staging.run { () throws(BlobStoreError) in
            do throws(Errno) {
                // Not under the lock, which tasks take: opening may block for ever.
                let first = self.state.withLock { $0.file == nil } ? try self.open() : nil
                let kept = first.map { DiskResource($0, closingOn: self.store.writing) }
                self.state.withLock { state in
                    state.file = state.file ?? kept
                    state.written.append(offset..<offset + Int64(BlobPlace.aligned(bytes.count)))
                }
                // Bypassing the cache is a flag of the descriptor, so each write has its own.
                let file = try self.open()
                try self.store.calls.write(file, bytes, offset)
                try self.store.staging.close(file)
                self.store.staging.noteProgress()
            } catch {
                throw self.store.failure(error, "write a blob")
            }
        }
    }

    func commit() async throws(BlobStoreError) {
        let before = state.withLock { state in
            defer { state = State(isCommitted: true) }
            return state
        }
        guard !before.isCommitted else { throw .committedBefore }
        guard before.file != nil || !isNew else { return }
        do throws(BlobStoreError) {
            try store.refuseIfDegraded()
            try await store.writing.run { () throws(BlobStoreError) in try self.sync(before.file) }
            if isNew { try await store.syncShards(of: [path]) }
            // A failure may have been told to another batch that synced at the same time.
            try store.refuseIfDegraded()
        } catch {
            // The page cache would go on showing what the disk lacks, and the next start would adopt it.
            try? await store.writing.run {
                for range in before.written { _ = try? before.file?.value.punchHole(range) }
            }
            throw error
        }
    }

    private func sync(_ written: DiskResource<FileDescriptor>?) throws(BlobStoreError) {
        let file: FileDescriptor
        do throws(Errno) { file = if let written { written.value } else { try open() } } catch {
            throw store.failure(error, "sync a pack")
        }
        try store.sync(file: file)
    }

    private func open() throws(Errno) -> FileDescriptor {
        let flags = O_WRONLY | O_NOFOLLOW | (isNew ? O_CREAT : 0)
        let file = try store.layout.shards[path.shard].open(path.name, flags, mode: 0o600)
        store.writing.watchdog?.track(file)
        return file
    }
}
