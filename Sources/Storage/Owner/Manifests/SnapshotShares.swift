import QuloudCore

/// What a snapshot added to what is stored.
package struct SnapshotShare: Sendable, Equatable {
    /// Chunks that no earlier snapshot has.
    package var chunks = 0
    package var plainBytes: Int64 = 0
    /// One copy of each.
    package var sealedBytes: Int64 = 0
}

/// Finds out what each snapshot added. Parts that manifests share are read once.
package struct SnapshotShares: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// - Parameter snapshots: in order.
    package func run(_ snapshots: [Snapshot]) async throws -> [SnapshotShare] {
        let reader = ManifestReader(context)
        var seen: Set<ChunkID> = []
        var shares: [SnapshotShare] = []
        for snapshot in snapshots {
            var share = SnapshotShare()
            var new: [ChunkID] = []
            func note(_ ref: ChunkRef) {
                guard seen.insert(ref.id).inserted else { return }
                new.append(ref.id)
                share.plainBytes += Int64(ref.plainSize)
            }
            note(snapshot.manifest)
            let root = try await reader.root(of: snapshot)
            root.nodes.forEach(note)
            for part in root.parts {
                guard let first = part.first, !seen.contains(first.id) else { continue }
                part.forEach(note)
                for record in try await reader.records(in: part) { record.segments.forEach { note($0.chunk) } }
                try await weigh(&new, into: &share)
            }
            try await weigh(&new, into: &share)
            shares.append(share)
        }
        return shares
    }

    private func weigh(_ new: inout [ChunkID], into share: inout SnapshotShare) async throws {
        share.chunks += new.count
        for page in new.pages(of: 1000) {
            let known = try await context.catalog.chunks(page)
            share.sealedBytes += known.values.reduce(0) { $0 + Int64($1.sealedSize) }
        }
        new = []
    }
}
