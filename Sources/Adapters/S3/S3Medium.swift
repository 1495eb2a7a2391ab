import QuloudCore
import QuloudCrypto
import Synchronization

/// An own store below a prefix of a bucket.
package final class S3Medium: BucketMedium {
    let client: S3Client
    private let asOf: Timestamp?
    private let credentials: @Sendable () async throws(BlobStoreError) -> S3Credentials
    private static let failuresMax = 16
    let found = Latest<StoreID?>(nil)

    /// - Parameters:
    ///   - asOf: reads a versioned bucket as it was then.
    ///   - credentials: asked at each `identity`, so that a new key needs no restart.
    package init(
        _ settings: S3Settings, asOf: Timestamp?, time: any TimeSource,
        credentials: @escaping @Sendable () async throws(BlobStoreError) -> S3Credentials
    ) {
        client = S3Client(settings, time: time)
        self.asOf = asOf
        self.credentials = credentials
    }

    package var delay: Latest<BlobStoreError?> { client.responsiveness.delay }
    package var blobs: any BlobStore { BucketBlobStore(client, id: found.value ?? StoreID(Bytes32())) }

    package func identity() async throws(BlobStoreError) -> NodeID? {
        client.use(try await credentials())
        if let asOf, client.pinned.withLock({ $0 == nil }) { try await client.pin(to: asOf) }
        let id = try await BucketMarker(client).store()
        found.update { $0 = $0 ?? id }
        return id.map { NodeID($0.value) }
    }

    /// Whether a store was here once, and is hidden by delete markers; nil if the versions cannot be listed.
    package func hasDeletedStore() async -> Bool? {
        (try? await client.versions(in: "format")).map { !$0.versions.isEmpty }
    }

    package func fileSystemID() -> String? { nil }

    package func writeObstacle() -> String? { asOf == nil ? nil : "it is read as it was in the past" }

    package func requireEmpty() async throws(BlobStoreError) {
        // Web consoles represent a folder by an empty object, and an interrupted `create` leaves the other two.
        let others = try await client.list(limit: 1) {
            $0.isEmpty || $0.last == "/" || $0 == StoreKeyFile.name || $0 == "probe" || SystemEntry.matches($0)
                ? nil : $0
        }
        guard !others.isEmpty else { return }
        throw BlobStoreError(.failed, "\(client.settings.address) is not empty, and has no store; use an empty prefix")
    }

    package func create(_ id: NodeID, keyFile: [UInt8]) async throws(BlobStoreError) {
        try await client.createStore(id, keyFile: keyFile)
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

    package func close() { client.close() }

    /// Throws unless the service does what a recovery needs.
    package func tryRecovery() async throws(BlobStoreError) { try await client.tryRecovery() }

    package func traits() async throws(BlobStoreError) -> BucketTraits { try await client.traits() }

    package func extendLocks() async throws(BlobStoreError) -> Timestamp {
        let end = client.time.now.advanced(by: client.settings.lockFor * 2)
        var (hasMarker, last) = (false, String?.none)
        var failure: BlobStoreError?
        repeat {
            let keys = try await client.list(after: last, limit: 1000) { $0 }
            let wanted = keys.filter { $0 != "probe" && $0.last != "/" && !$0.isEmpty }
            let failures = await lock(wanted, until: end)
            // One bad object does not keep the others from their locks.
            if let first = failures.first, failures.count >= Self.failuresMax { throw first }
            failure = failure ?? failures.first
            hasMarker = hasMarker || keys.contains("format")
            last = keys.last
        } while last != nil
        if let failure { throw failure }
        guard hasMarker else {
            throw BlobStoreError(.absent, "cannot lock \(client.settings.address): its listing does not show the store")
        }
        return end
    }

    private func lock(_ keys: [String], until end: Timestamp) async -> [BlobStoreError] {
        await withTaskGroup(of: BlobStoreError?.self) { [client] group in
            var failures: [BlobStoreError] = []
            for (index, key) in keys.enumerated() {
                if index >= S3Client.width, let failure = await group.next() ?? nil { failures.append(failure) }
                if failures.count >= Self.failuresMax { break }
                group.addTask {
                    do throws(BlobStoreError) { try await client.lock(key, until: end) } catch { return error }
                    return nil
                }
            }
            for await case let failure? in group { failures.append(failure) }
            return failures
        }
    }
}
