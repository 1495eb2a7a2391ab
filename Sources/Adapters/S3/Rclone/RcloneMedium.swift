import QuloudCore
import QuloudCrypto

/// An own store in a folder of an rclone remote. It has the layout of a bucket.
package final class RcloneMedium: StoreMedium {
    private let client: RcloneClient
    private let found = Latest<StoreID?>(nil)

    /// - Parameters:
    ///   - source: asked at each `identity`, so that new settings need no restart.
    ///   - patience: how long rclone may be silent, or the server busy.
    ///   - uploadRate: the limit in bytes a second, now; nil for none.
    package init(
        _ address: RemoteAddress, _ source: RemoteSource, program: RcloneProgram = RcloneProgram(),
        patience: Duration = MediumDeadline.unresponsive, time: any TimeSource,
        uploadRate: @escaping @Sendable () -> Double? = { nil }
    ) {
        let line = RcloneLine(address, source, program: program, patience: patience, time: time)
        client = RcloneClient(line, uploadRate: uploadRate)
    }

    package var delay: Latest<BlobStoreError?> { client.line.responsiveness.delay }
    package var blobs: any BlobStore { BucketBlobStore(client, id: found.value ?? StoreID(Bytes32())) }

    package func identity() async throws(BlobStoreError) -> NodeID? {
        try await client.line.reload()
        let id = try await BucketMarker(client).store()
        found.update { $0 = $0 ?? id }
        if id == found.value { try await client.requireNewestFiles() }
        return id.map { NodeID($0.value) }
    }

    package func fileSystemID() -> String? { nil }

    package func writeObstacle() -> String? { nil }

    package func requireEmpty() async throws(BlobStoreError) {
        // An interrupted `create` leaves the first two.
        let harmless = [StoreKeyFile.name, RcloneClient.unfinished]
        for entry in try await client.entries(in: "") where !harmless.contains(entry.name) {
            // A store that was emptied may have kept its folders.
            if entry.isFolder, try await client.entries(in: entry.name).isEmpty { continue }
            throw BlobStoreError(.failed, "\(client.line.address) is not empty, and has no store; name a new folder")
        }
    }

    package func create(_ id: NodeID, keyFile: [UInt8]) async throws(BlobStoreError) {
        try await client.createStore(id, keyFile: keyFile)
    }

    /// For a store that has failed its trial, and must not be taken up later without one.
    package func undoCreation() async {
        for name in ["format"] + StoreKeyFile.names { try? await client.delete(name) }
    }

    package func room() -> DiskRoom? { nil }

    package func read(_ name: String) async throws(BlobStoreError) -> [UInt8]? { try await client.get(name) }

    package func write(_ bytes: [UInt8], as name: String) async throws(BlobStoreError) {
        if let id = found.value { try await BucketMarker(client).require(id) }
        try await client.put(name, bytes)
    }

    package func remove(_ name: String) async throws(BlobStoreError) { try await client.delete(name) }

    package func names(in folder: String) async throws(BlobStoreError) -> [String] {
        try await client.names(in: folder)
    }

    package func rest() -> Bool { true }

    package func close() { client.line.close() }
}
