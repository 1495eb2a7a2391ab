import QuloudCore

/// What a bucket node needs beyond an own store. Its store has an id of its own, and the bucket names the node.
extension S3Medium {
    /// See `BucketMarker.find`. From then on, `blobs` is the store that was found.
    package func findStore(of node: NodeID, expecting expected: StoreID?) async throws(BlobStoreError) -> StoreID? {
        let id = try await BucketMarker(client).find(for: node, expecting: expected)
        found.set(id)
        return id
    }

    /// Writes the markers that are missing. Call `findStore` first.
    package func claim(_ id: StoreID, for node: NodeID) async throws(BlobStoreError) {
        try await BucketMarker(client).write(id, for: node)
        found.set(id)
    }

    /// Whether the bucket keeps old versions; nil until a response suggests it, or if the service does not say.
    package func isVersioned() async -> Bool? { client.hasSeenVersions ? try? await client.keepsVersions() : nil }
}
