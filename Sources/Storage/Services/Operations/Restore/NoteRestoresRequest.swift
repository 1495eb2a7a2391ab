import QuloudCore

/// Gives the daemon the custody entries of restores that ran beside it, on a copy of the catalog.
package struct NoteRestoresRequest: Operation {
    package static let name = "note-restores"
    package static let fabricNeed = FabricNeed.never

    private var entries: [[UInt8]]

    /// nil if none of them is a restore.
    package init?(_ entries: [CustodyEntry]) {
        self.entries = entries.filter { $0.kind == .snapshotRestored }.map(\.encoded)
        if self.entries.isEmpty { return nil }
    }

    /// Returns how many entries were added.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Int {
        let facts = try entries.map { try CustodyEntry(encoded: $0).fact }.filter { $0.kind == .snapshotRestored }
        try await node.owner().propose(facts)
        return facts.count
    }
}
