import QuloudCore

/// The two objects that identify a store. `format` is the same as in a blob directory. `node` names the holder, which
/// lets it recognise its bucket after losing its data directory, and keeps other nodes out.
package struct BucketMarker: Sendable {
    private let client: any ObjectClient
    private static let heading = "quloud blobs 2\nstore "
    /// Of a store without packs.
    private static let formerHeading = "quloud blobs 1\nstore "

    package init(_ client: any ObjectClient) { self.client = client }

    package static func store(in bytes: [UInt8]) -> StoreID? {
        guard bytes.starts(with: heading.utf8) || bytes.starts(with: formerHeading.utf8),
            bytes.last == UInt8(ascii: "\n")
        else { return nil }
        return StoreID(hex: String(decoding: bytes.dropFirst(heading.utf8.count).dropLast(), as: UTF8.self))
    }

    /// The node's store in the bucket; nil if the prefix is empty. Writes nothing, and throws if anything else is there.
    package func find(for node: NodeID, expecting expected: StoreID?) async throws(BlobStoreError) -> StoreID? {
        let (store, claim) = (try await store(), try await client.get("node"))
        if let store, store == expected { return store }
        guard claim == Self.claim(node) || claim == nil && store == nil else {
            throw refusal("belongs to another node; use another prefix, or restore that node's node.key")
        }
        if let store {
            guard let expected else { return store }
            throw foreign(store, expected)
        }
        // Web consoles represent a folder by an empty object.
        let others = try await client.list("", after: nil, limit: 1) {
            $0.isEmpty || $0.last == "/" || $0 == "node" || SystemEntry.matches($0) ? nil : $0
        }
        guard others.isEmpty else {
            let remedy = expected.map(Self.howToRestore) ?? "use an empty prefix, or finish copying the store"
            throw refusal("is not empty, and has no \"format\" object; \(remedy)")
        }
        return nil
    }

    /// Writes what is missing, `format` last. Call `find` first.
    package func write(_ id: StoreID, for node: NodeID) async throws(BlobStoreError) {
        if try await client.get("node") != Self.claim(node) { try await client.put("node", Self.claim(node)) }
        if try await store() == nil { try await client.put("format", Self.format(id)) }
    }

    func require(_ id: StoreID) async throws(BlobStoreError) {
        guard let found = try await store() else {
            throw refusal("no longer has the \"format\" object of store \(id.short); \(Self.howToRestore(id))")
        }
        guard found == id else { throw foreign(found, id) }
    }

    /// The same before a pack is written. Older versions must not open the store from then on: they would quarantine it.
    func requireCurrent(_ id: StoreID) async throws(BlobStoreError) {
        guard try await client.get("format") != Self.format(id) else { return }
        try await require(id)
        try await client.put("format", Self.format(id))
    }

    static func format(_ id: StoreID) -> [UInt8] { Array("\(heading)\(id)\n".utf8) }

    func store() async throws(BlobStoreError) -> StoreID? {
        do throws(BlobStoreError) {
            guard let bytes = try await client.get("format") else { return nil }
            if let id = Self.store(in: bytes) { return id }
        } catch {
            guard error.kind == .tooLarge else { throw error }
        }
        throw refusal(
            "has a \"format\" object that is damaged or from another version; check \(client.naming.setting)",
            cause: .unreadable)
    }

    private static func howToRestore(_ id: StoreID) -> String {
        "once all of the store's blobs are there, upload the output of `printf 'quloud blobs 2\\nstore \(id)\\n'` "
            + "as that object"
    }

    private static func claim(_ node: NodeID) -> [UInt8] { Array("\(node)\n".utf8) }

    private func foreign(_ found: StoreID, _ expected: StoreID) -> BlobStoreError {
        refusal(
            "contains store \(found.short), but this node's is \(expected.short); check \(client.naming.setting)"
        )
    }

    private func refusal(_ text: String, cause: BlobStoreError.Cause? = nil) -> BlobStoreError {
        BlobStoreError(.absent, "\(client.naming.place) \(text)", cause: cause)
    }
}
