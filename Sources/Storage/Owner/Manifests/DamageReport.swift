import QuloudCore

/// Which files lost chunks belong to.
package struct DamageReport: Sendable {
    private let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// "snapshot: path" for every file with a segment in one of the chunks; at most `limit`.
    package func paths(of chunks: Set<ChunkID>, limit: Int = 1000) async throws -> [String] {
        guard !chunks.isEmpty else { return [] }
        var found: [String] = []
        for snapshot in try await context.catalog.allSnapshots() {
            do {
                try await search(snapshot, for: chunks, limit: limit, into: &found)
            } catch is ChunkUnavailable {
                found.append("\(snapshot.id.short): cannot read the snapshot's file list")
            }
        }
        return Array(found.prefix(limit))
    }

    private func search(
        _ snapshot: Snapshot, for chunks: Set<ChunkID>, limit: Int, into found: inout [String]
    ) async throws {
        var paths: [String] = []
        var current = ""
        try await ManifestReader(context).records(of: snapshot) { records in
            for record in records where paths.count < limit {
                if case .file(let path, _, _, _) = record { current = path.description }
                guard record.segments.contains(where: { chunks.contains($0.chunk.id) }) else { continue }
                let line = "\(snapshot.id.short): \(current)"
                if paths.last != line { paths.append(line) }
            }
        }
        found += paths
    }
}
