/// A node's named records of delegated repair. A write is atomic, and durable when it returns.
package protocol RepairStore: Sendable {
    /// Returns nil if there is no such record.
    func read(_ name: String) async throws -> [UInt8]?
    /// - Parameter bytes: nil removes the record.
    func write(_ bytes: [UInt8]?, as name: String) async throws
}

/// A `RepairStore` under the node's key, so that damage is noticed and a stolen disk does not show who owns what.
package struct RepairRecords: Sendable {
    private let store: any RepairStore
    private let keys: NodeKeys

    package init(_ store: any RepairStore, keys: NodeKeys) { (self.store, self.keys) = (store, keys) }

    package func read<Value>(_ name: String, _ parse: (inout WireReader) throws -> Value) async throws -> Value? {
        guard let sealed = try await store.read(name) else { return nil }
        do {
            var reader = WireReader(try keys.open(sealed[...], associatedData: Self.binding(name)))
            let value = try parse(&reader)
            try reader.finish()
            return value
        } catch {
            throw Failure(
                .failed, "the file repair/\(name) in the data directory is damaged",
                hint: "check the disk; docs/reference/data-directory.md explains what deleting the file loses")
        }
    }

    package func write(_ name: String, _ encode: (inout WireWriter) -> Void) async throws {
        var writer = WireWriter()
        encode(&writer)
        try await store.write(keys.seal(writer.bytes, associatedData: Self.binding(name)), as: name)
    }

    package func remove(_ name: String) async throws { try await store.write(nil, as: name) }

    private static func binding(_ name: String) -> [UInt8] { Array("quloud/v1/repair/\(name)".utf8) }
}
