import QuloudCore

/// Packs as objects, named like the files of a blob directory so that any S3 tool can move a store.
///
/// The marker is checked before every change, and before a pack is called gone or a listing is believed.
package struct BucketBlobStore: BlobStore {

    private let client: any ObjectClient
    package let id: StoreID

    package init(_ client: any ObjectClient, id: StoreID) { (self.client, self.id) = (client, id) }

    package var appends: Bool { false }

    package func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        BucketBatch(isNew: isNew) { bytes throws(BlobStoreError) in try await write(bytes, as: pack) }
    }

    package func write(_ bytes: [UInt8], as pack: PackID) async throws(BlobStoreError) {
        try await BucketMarker(client).requireCurrent(id)
        try await client.put(Self.key(pack), bytes)
    }

    package func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await part(count, at: place)?.bytes
    }

    package func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try await part(1, at: BlobPlace(pack, at: 0))?.objectSize
    }

    package func punch(_ holes: [Range<Int64>], in pack: PackID) -> Bool { false }

    package func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        try await change(Array(Set(packs))) { pack throws(BlobStoreError) in try await client.delete(Self.key(pack)) }
    }

    package func quarantine(_ pack: PackID) async throws(BlobStoreError) {
        try await requirePresent()
        guard try await size(of: pack) != nil else { return }
        try await client.move(Self.key(pack), to: "quarantine/\(pack)")
    }

    /// S3 has no notion of free space, so only the holder's capacity limits the store.
    package static let unlimited = DiskRoom(freeBytes: 1 << 61, totalBytes: 1 << 61)

    package func room() async throws(BlobStoreError) -> DiskRoom {
        try await requirePresent()
        return Self.unlimited
    }

    package func packs(after name: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await listing(after: name, limit: limit).map(\.pack)
    }

    package func listing(after name: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        let names = try await client.listWithSizes("", after: name.map(Self.key), limit: limit) { key, size in
            PackID(hex: String(key.dropFirst(3))).flatMap { Self.key($0) == key ? ListedPack($0, size: size) : nil }
        }
        try await requirePresent()
        return names
    }

    package func requirePresent() async throws(BlobStoreError) { try await BucketMarker(client).require(id) }

    private static func key(_ name: PackID) -> String { "\(name.description.prefix(2))/\(name)" }

    private func part(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> S3Part? {
        let key = Self.key(place.pack)
        func attempt() async throws(BlobStoreError) -> S3Part? {
            do { return try await client.get(key, at: place.offset, count: count) } catch  where error.kind == .failed {
                // If the marker can be read, only this object is bad, and must not block the others.
                try await requirePresent()
                throw error
            }
        }
        do {
            if let part = try await attempt() { return part }
            try await requirePresent()
        } catch  where error.kind == .failed {}
        // The store may have come back between the requests.
        return try await attempt()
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
