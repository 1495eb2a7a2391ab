import QuloudCore
import Synchronization

/// Blobs as objects, named like the files of a blob directory so that any S3 tool can move a store.
///
/// The marker is checked before every change, and before a blob is called gone or a listing is believed.
package struct BucketBlobStore: BlobStore {
    package static let blobSizeMax = Limits.sealedChunkSizeMax + 64 * 1024

    private let client: S3Client
    package let id: StoreID

    package init(_ client: S3Client, id: StoreID) { (self.client, self.id) = (client, id) }

    package func batch() -> any BlobBatch { BucketBatch { blobs throws(BlobStoreError) in try await write(blobs) } }

    package func write(_ blobs: [NamedBlob]) async throws(BlobStoreError) {
        try await change(blobs) { blob throws(BlobStoreError) in try await client.put(Self.key(blob.name), blob.bytes) }
    }

    package func read(_ name: HoldingKey) async throws(BlobStoreError) -> [UInt8]? { try await content(Self.key(name)) }

    package func quarantined(_ name: HoldingKey) async throws(BlobStoreError) -> [UInt8]? {
        try await content("quarantine/\(name)")
    }

    package func remove(_ names: [HoldingKey]) async throws(BlobStoreError) {
        try await change(Array(Set(names))) { name throws(BlobStoreError) in try await client.delete(Self.key(name)) }
    }

    package func quarantine(_ name: HoldingKey) async throws(BlobStoreError) {
        try await move(Self.key(name), to: "quarantine/\(name)")
    }

    package func takeBack(_ name: HoldingKey) async throws(BlobStoreError) {
        try await move("quarantine/\(name)", to: Self.key(name))
    }

    /// S3 has no notion of free space, so only the holder's capacity limits the store.
    package static let unlimited = DiskRoom(freeBytes: 1 << 61, totalBytes: 1 << 61)

    package func room() async throws(BlobStoreError) -> DiskRoom {
        try await requirePresent()
        return Self.unlimited
    }

    package func names(after name: HoldingKey?, limit: Int) async throws(BlobStoreError) -> [HoldingKey] {
        let names = try await client.list(after: name.map(Self.key), limit: limit) { key in
            HoldingKey(hex: String(key.dropFirst(3))).flatMap { Self.key($0) == key ? $0 : nil }
        }
        let sequence = (name.map { [$0] } ?? []) + names
        guard zip(sequence, sequence.dropFirst()).allSatisfy({ $0 < $1 }) else {
            throw BlobStoreError(
                .absent, "\(client.settings.address) does not list its objects in order; use a general purpose bucket")
        }
        try await requirePresent()
        return names
    }

    package func requirePresent() async throws(BlobStoreError) { try await BucketMarker(client).require(id) }

    private static func key(_ name: HoldingKey) -> String { "\(name.description.prefix(2))/\(name)" }

    private func content(_ key: String) async throws(BlobStoreError) -> [UInt8]? {
        if let bytes = try await client.get(key) { return bytes }
        try await requirePresent()
        // The store may have come back between the two requests.
        return try await client.get(key)
    }

    private func move(_ key: String, to target: String) async throws(BlobStoreError) {
        try await requirePresent()
        do throws(BlobStoreError) {
            guard try await client.get(key) != nil else { return }
        } catch {
            guard error.kind == .tooLarge else { throw error }
        }
        try await client.copy(key, to: target)
        try await client.delete(key)
    }

    /// Changes several objects at a time. After a failure, it starts no more and waits for those that run.
    private func change<Item: Sendable>(
        _ items: [Item], _ body: @escaping @Sendable (Item) async throws(BlobStoreError) -> Void
    ) async throws(BlobStoreError) {
        guard !items.isEmpty else { return }
        try await requirePresent()
        let failure = await withTaskGroup(of: BlobStoreError?.self) { group -> BlobStoreError? in
            for (index, item) in items.enumerated() {
                if index >= S3Client.width, let failure = await group.next() ?? nil { return failure }
                group.addTask {
                    do throws(BlobStoreError) { try await body(item) } catch { return error }
                    return nil
                }
            }
            for await case let failure? in group { return failure }
            return nil
        }
        if let failure { throw failure }
    }
}

/// A batch that stays in memory until its commit, because an object is visible as soon as it is written.
package final class BucketBatch: BlobBatch {
    package typealias Write = @Sendable ([NamedBlob]) async throws(BlobStoreError) -> Void

    /// Nil after the commit.
    private let blobs = Mutex<[HoldingKey: NamedBlob]?>([:])
    private let write: Write

    package init(_ write: @escaping Write) { self.write = write }

    package func add(_ blob: NamedBlob) throws(BlobStoreError) {
        guard blob.bytes.count <= BucketBlobStore.blobSizeMax else {
            throw BlobStoreError(.tooLarge, "blob \(blob.name.short) exceeds the maximum blob size")
        }
        guard blobs.withLock({ $0?[blob.name] = blob }) != nil else { throw .committedBefore }
    }

    package func commit() async throws(BlobStoreError) {
        guard let added = blobs.withLock({ $0.take() }) else { throw .committedBefore }
        try await write(Array(added.values))
    }
}
