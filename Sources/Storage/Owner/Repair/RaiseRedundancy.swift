import QuloudCore

/// Makes the catalog want as many copies of shared chunks as the strongest set that needs them. A repair uploads them.
package struct RaiseRedundancy: Sendable {
    private let context: OwnerContext

    /// - Parameter context: with the settings of the set.
    package init(_ context: OwnerContext) { self.context = context }

    /// Erasure-coded chunks keep their pieces, because manifests name them.
    package func run(_ snapshots: [Snapshot]) async throws {
        guard context.settings.copies > context.settings.usualQuorum ?? context.settings.quorum else { return }
        var seen: Set<[ChunkRef]> = []
        for snapshot in snapshots {
            do {
                try await raise(snapshot, besides: &seen)
            } catch is ChunkUnavailable {
                // Status and repair report a lost manifest. It must not keep other snapshots weak.
            }
        }
    }

    private func raise(_ snapshot: Snapshot, besides seen: inout Set<[ChunkRef]>) async throws {
        let (reader, copies) = (ManifestReader(context), context.settings.copies)
        try await context.catalog.raiseQuorum(of: [snapshot.manifest.id], to: copies)
        let root = try await reader.root(of: snapshot)
        try await context.catalog.raiseQuorum(of: root.nodes.map(\.id), to: copies)
        for part in root.parts where seen.insert(part).inserted {
            try Task.checkCancellation()
            try await context.catalog.raiseQuorum(of: reader.chunks(in: part) + part.map(\.id), to: copies)
        }
    }

    /// The same for the snapshot list, the custody log and the lists that lead readers into vaults.
    package func runForHistory() async throws {
        guard context.settings.historyCopies > context.settings.usualQuorum ?? context.settings.quorum else { return }
        let chunks = try await context.historyChunks() + context.catalog.vaultLists()
        try await context.catalog.raiseQuorum(of: chunks.map(\.id), to: context.settings.historyCopies)
    }
}
