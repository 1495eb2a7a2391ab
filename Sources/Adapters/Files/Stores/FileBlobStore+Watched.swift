import QuloudCore
import QuloudSystem
import Synchronization

extension FileBlobStore {
    /// By directory, so that opening a store again adds no thread to a disk that hangs.
    private static let openers = Mutex<[SystemPath: DiskThreads]>([:])

    /// As `open`, but with the deadline of a `DiskWatchdog` on every call.
    package static func openWatched(
        _ directory: SystemPath, expecting expected: StoreID?
    ) async throws -> FileBlobStore {
        let threads = openers.withLock { openers in
            let watchdog = DiskWatchdog(directory.text, time: SystemTime())
            let threads = openers[directory] ?? DiskThreads("quloud.blobs.open", width: 1, watchdog: watchdog)
            openers[directory] = threads
            return threads
        }
        let id = if let expected { expected } else { try await open(directory).id }
        return try await threads.forWrites.run { () throws(BlobStoreError) in
            threads.watchdog?.use(deviceNamed: BlockDisk.mount(holding: directory.text)?.source)
            return Result { try FileBlobStore(directory, expecting: id, completing: true, threads: threads) }
        }.get()
    }

    /// Keeps the store in `directory` to this process. The lock is a file there, so this may miss the deadline too.
    package func lock(_ directory: SystemPath) async throws -> DirectoryLock {
        try await writing.run { () throws(BlobStoreError) in Result { try DirectoryLock(directory) } }.get()
    }

    /// Whether the volume takes a write to the store's lock file. A store that has failed may then be opened again.
    package func takesWrites(through lock: DirectoryLock) async -> Bool {
        (try? await writing.run { () throws(BlobStoreError) in
            (try? self.layout.root.isWritable) == true && lock.rewrite()
        }) == true
    }
}
