import QuloudCore
import QuloudDaemon
import QuloudFiles
import QuloudSQLite
import QuloudTestKit

/// A store that is made for the first time, with its index, and takes its first blob: however far that came, the next start
/// completes it, and the two belong together.
struct FreshStoreSubject: CrashSubject {
    static let name = "new store"

    struct Opened: Sendable {
        let blobs: FileBlobStore
        let index: SQLiteChunkIndex
    }

    func open(_ folder: String) async throws -> Opened {
        let directory = DataDirectory(path: folder)
        let index = try await IndexOpening(directory: directory, log: { _ in }).open().index
        let store = StoreOpening(directory: directory, blobs: "\(folder)/data/blobs")
        return Opened(blobs: try await store.open(for: index), index: index)
    }

    func script() -> [CrashAction<Opened>] {
        [
            CrashAction(CrashChange(["blob 1": [HolderSubject.bytes(1)]])) { opened, _ in
                try await opened.blobs.put([NamedBlob(name: .numbered(1), bytes: HolderSubject.bytes(1))])
            }
        ]
    }

    func recover(_ folder: String) async throws -> CrashLedger.Values {
        let opened = try await open(folder)
        guard try await opened.index.storeID() == opened.blobs.id else {
            throw Broken("the index tells of another store than the blobs are")
        }
        var found: CrashLedger.Values = [:]
        for name in try await opened.blobs.packs(after: nil, limit: 9) {
            // What was not committed may be there in part.
            let bytes = try await opened.blobs.content(of: name)
            if bytes == HolderSubject.bytes(name.number) { found["blob \(name.number)"] = bytes }
        }
        try await opened.index.close()
        return found
    }
}
