package import QuloudCore

/// The whole content of a file in a store.
package struct NamedBlob: Sendable, Equatable {
    package let name: PackID
    package let bytes: [UInt8]

    package init(name: PackID, bytes: [UInt8]) { (self.name, self.bytes) = (name, bytes) }
}

extension BlobStore {
    package func put(_ files: [NamedBlob]) async throws(BlobStoreError) {
        for file in files { try await put([(0, file.bytes)], into: file.name, isNew: true) }
    }

    package func put(_ writes: [CollectedWrites.Write], into pack: PackID, isNew: Bool) async throws(BlobStoreError) {
        let batch = batch(into: pack, isNew: isNew)
        for write in writes { try await batch.write(write.bytes[...], at: write.offset) }
        try await batch.commit()
    }

    package func content(of pack: PackID) async throws(BlobStoreError) -> [UInt8]? {
        guard let size = try await size(of: pack) else { return nil }
        return try await read(Int(size), at: BlobPlace(pack, at: 0))
    }

    /// Every blob in the store, going by the headers alone.
    package func blobPlaces() async throws(BlobStoreError) -> [BlobPlace: HoldingKey] {
        var found: [BlobPlace: HoldingKey] = [:]
        for pack in try await packs(after: nil, limit: .max) {
            let bytes = try await content(of: pack) ?? []
            for offset in stride(from: 0, to: bytes.count, by: BlobPlace.alignment)
            where StoredBlob.begins(bytes[offset...]) {
                let header = try? StoredBlob.header(of: Array(bytes[offset...].prefix(512)))
                found[BlobPlace(pack, at: Int64(offset))] = header.map { $0.key ?? HoldingKey(pack.value) }
            }
        }
        return found
    }
}

/// A store that passes on whatever it does not do itself.
package protocol WrappedStore: BlobStore {
    var wrapped: any BlobStore { get }
}

extension WrappedStore {
    package var appends: Bool { wrapped.appends }
    package func batch(into pack: PackID, isNew: Bool) -> any BlobBatch { wrapped.batch(into: pack, isNew: isNew) }
    package func size(of pack: PackID) async throws(BlobStoreError) -> Int64? { try await wrapped.size(of: pack) }
    package func remove(_ packs: [PackID]) async throws(BlobStoreError) { try await wrapped.remove(packs) }
    package func quarantine(_ pack: PackID) async throws(BlobStoreError) { try await wrapped.quarantine(pack) }
    package func room() async throws(BlobStoreError) -> DiskRoom { try await wrapped.room() }

    package func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await wrapped.read(count, at: place)
    }

    package func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool {
        try await wrapped.punch(holes, in: pack)
    }

    package func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        try await wrapped.listing(after: pack, limit: limit)
    }

    package func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await wrapped.packs(after: pack, limit: limit)
    }
}
