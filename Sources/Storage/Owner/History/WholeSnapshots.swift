import QuloudCore

extension OwnerContext {
    /// Whether one of the snapshots could be restored from this store alone. Chunks that are lost everywhere are left out
    /// of account, since no waiting brings them.
    func store(_ store: NodeID, hasWholeOneOf snapshots: [Snapshot]) async throws -> Bool {
        var lacking: [Int] = []
        for start in stride(from: 0, through: try await catalog.lastChunkNumber(), by: 1024) {
            let chunks = try await catalog.chunks(lackingAt: store, numbered: start..<start + 1024, withUnplaced: false)
            lacking += try await catalog.numbers(of: chunks.filter(\.isThere).map(\.id)).values
        }
        guard !lacking.isEmpty else { return !snapshots.isEmpty }
        // Each try reads a manifest. After a backup the newest is whole, and after an absence the oldest.
        for snapshot in Array(snapshots.suffix(1)) + snapshots.dropLast() {
            var needed = WantedChunks(self)
            do { try await needed.add(snapshot) } catch is ChunkUnavailable { continue }
            if !lacking.contains(where: needed.contains) { return true }
        }
        return false
    }

    /// Whether the catalog still has every chunk of a snapshot.
    package func hasAllChunks(of snapshot: Snapshot) async throws -> Bool {
        guard try await !catalog.numbers(of: [snapshot.manifest.id]).isEmpty else { return false }
        var needed = WantedChunks(self)
        do { try await needed.add(snapshot) } catch let error as ChunkUnavailable {
            return try await !catalog.numbers(of: [error.chunk]).isEmpty
        }
        return !needed.hasUnknown
    }
}
