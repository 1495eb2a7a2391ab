import QuloudCore

/// Brings the index of an own store in line with a listing of its packs, which reads none of the known ones.
package struct StoreListing: Sendable {
    private let context: HolderContext

    package init(_ context: HolderContext) { self.context = context }

    /// - Parameter lost: gets the chunks of packs that are gone, before the index forgets them.
    package func compare(trustingTables: Bool, lost: ([ChunkID]) async throws -> Void) async throws -> Adoption {
        try await withoutActuallyEscaping(lost) { lost in
            try await RebuildIndex(context, trustsTables: trustingTables).run(progress: { _, _ in }) { packs in
                for pack in packs {
                    try await context.openPacks.exclusively(pack) { try await forget(pack, lost) }
                }
            }
        }
    }

    /// Those of the chunks that the index has a sound row for.
    package func held(among chunks: [ChunkID]) async throws -> Set<ChunkID> {
        Set(try await context.index.holdings(of: chunks).filter { $0.value.contains(where: \.state.isWhole) }.keys)
    }

    /// Takes the chunks out of the trash, even if their time there is over. Returns those that the store has.
    package func keep(_ chunks: [ChunkID]) async throws -> [ChunkID] {
        let found = try await context.index.holdings(of: chunks).values.joined().filter(\.state.isWhole)
        return try await context.changes.changing(Set(found.map(\.key))) {
            let whole = try await context.current(found).values.filter(\.state.isWhole)
            var trashed = whole.filter { $0.state == .trashed }
            for index in trashed.indices { (trashed[index].state, trashed[index].trashedUntil) = (.stored, nil) }
            if !trashed.isEmpty { try await context.index.commit(trashed) }
            return chunks.filter(Set(whole.map(\.chunk)).contains)
        }
    }

    private func forget(_ pack: PackID, _ lost: ([ChunkID]) async throws -> Void) async throws {
        // A listing may lag behind a write.
        guard try await context.blobs.size(of: pack) == nil else { return }
        let holdings = try await context.index.holdings(in: [pack])
        try await lost(holdings.map(\.chunk))
        try await context.changes.changing(Set(holdings.map(\.key))) {
            try await context.index.remove(context.index.holdings(in: [pack]))
        }
        try await context.index.commit([], [.removed(pack)])
    }
}
