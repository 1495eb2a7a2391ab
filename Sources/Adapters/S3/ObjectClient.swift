import QuloudCore

/// Named objects below one place on a server: what `BucketBlobStore` and `BucketMarker` need of S3 or of rclone.
///
/// Every call is idempotent. Nil means that the server said so; a server that cannot be asked throws `.absent`.
package protocol ObjectClient: Sendable {
    /// For messages: the place, and what to check if it is the wrong one.
    var naming: (place: String, setting: String) { get }

    /// Throws `.tooLarge` above `S3Client.objectMax`.
    func get(_ key: String) async throws(BlobStoreError) -> [UInt8]?
    /// Throws `.failed` where only this object may be at fault.
    func get(_ key: String, at offset: Int64, count: Int) async throws(BlobStoreError) -> S3Part?
    /// Returns once the server has confirmed the whole object. A part of it never has that key.
    func put(_ key: String, _ bytes: [UInt8]) async throws(BlobStoreError)
    func delete(_ key: String) async throws(BlobStoreError)
    func move(_ key: String, to target: String) async throws(BlobStoreError)
    /// The first `limit` keys in `folder` that `parse` accepts, in ascending order.
    /// - Parameters:
    ///   - folder: empty, or ending in a slash.
    ///   - parse: also gets the object's size, if the listing has it.
    func listWithSizes<Item>(
        _ folder: String, after start: String?, limit: Int, _ parse: (String, Int64?) -> Item?
    ) async throws(BlobStoreError) -> [Item]
}

extension ObjectClient {
    package func list<Item>(
        _ folder: String = "", after start: String? = nil, limit: Int, _ parse: (String) -> Item?
    ) async throws(BlobStoreError) -> [Item] {
        try await listWithSizes(folder, after: start, limit: limit) { key, _ in parse(key) }
    }

    func names(in folder: String) async throws(BlobStoreError) -> [String] {
        try await list(folder + "/", after: nil, limit: 100_000) {
            SystemEntry.matches($0) ? nil : String($0.dropFirst(folder.count + 1))
        }
    }

    /// Writes the key file, and then the marker.
    func createStore(_ id: NodeID, keyFile: [UInt8]) async throws(BlobStoreError) {
        try await put(StoreKeyFile.name, keyFile)
        try await put("format", BucketMarker.format(StoreID(id.value)))
    }
}

extension S3Client: ObjectClient {
    package var naming: (place: String, setting: String) { (settings.address.description, settings.terms.bucket) }

    package func move(_ key: String, to target: String) async throws(BlobStoreError) {
        try await copy(key, to: target)
        try await delete(key)
    }
}
