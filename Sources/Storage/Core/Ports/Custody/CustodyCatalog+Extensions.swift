/// The names of the optional custody records that this version knows. None of them refers to a chunk.
package enum ExtensionRecord {
    /// Followed by a vault's name.
    package static let jobPolicy = "jobs/policy/"
    /// Followed by a node's id.
    package static let worker = "jobs/worker/"
    /// Followed by a repair token's id.
    package static let repairToken = "repair/token/"
    /// Followed by a stranger's node id, or by the hash of its seat. Its content is empty, or `pardon`.
    package static let expelled = "strangers/expelled/"
    package static let pardon: [UInt8] = [1]
    /// The whole name. Its content is a `NetworkRole`.
    package static let network = "network/role"
    /// The whole name. Its content lists the stores and members that have the backups.
    package static let sources = "recovery/sources"

    package static func isKnown(_ name: String) -> Bool {
        [jobPolicy, worker, repairToken, expelled, network, sources].contains { name.utf8.starts(with: $0.utf8) }
    }
}

extension CustodyCatalog {
    /// The newest record of each name with this prefix, by the rest of the name. Proposals count.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func extensionRecords(_ prefix: String) async throws -> [String: (content: [UInt8], at: Timestamp)] {
        // First, because a proposal moves into the log when a head is written.
        let proposed = try await proposals(limit: .max).map(\.entry)
        var logged: [CustodyEntry] = []
        for name in try await subjects(of: .extended) where name.utf8.starts(with: prefix.utf8) {
            if let leaf = try await lastLeaf(of: .extended, about: name) { logged.append(try leaf.entry()) }
        }
        var records: [String: (content: [UInt8], at: Timestamp)] = [:]
        for entry in logged + proposed {
            guard case .extended(let name, let content) = entry.fact, name.utf8.starts(with: prefix.utf8) else {
                continue
            }
            records[String(decoding: name.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)] = (content, entry.at)
        }
        return records
    }
}
