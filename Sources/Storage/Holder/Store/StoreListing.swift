import QuloudCore

/// Brings the index of an own store in line with a listing of its packs, which reads none of the known ones.
package struct StoreListing: Sendable {
    private let context: HolderContext

    package init(_ context: HolderContext) { self.context = context }

    /// - Parameter lost: gets the chunks that are gone, with their pack or with its end, before the index forgets them.
    package func compare(trustingTables: Bool, lost: ([ChunkID]) async throws -> Void) async throws -> Adoption {
        try await withoutActuallyEscaping(lost) { lost in
            try await RebuildIndex(context, trustsTables: trustingTables).run(progress: { _, _ in }) { packs in
                for pack in packs {
                    try await context.openPacks.exclusively(pack) { try await forget(pack, lost) }
                }
            }
        }
    }

    /// Whether a pack is gone among a few that the index counts on. Which ones are tried changes with the time.
    package func missesSampledPack() async throws -> Bool {
        for pack in try await sample() where try await context.blobs.size(of: pack) == nil {
            // It may have been emptied and deleted since.
            if try await context.index.holdings(in: [pack]).contains(where: \.state.isWhole) { return true }
        }
        return false
    }

    /// All packs of a small store, or else two from each sixteenth of the names.
    private func sample() async throws -> [PackID] {
        let first = try await context.index.packs(.after(nil), limit: 33).map(\.pack)
        guard first.count > 32 else { return first }
        let offset = String(String(context.time.now.milliseconds.magnitude, radix: 16).reversed())
        var packs: [PackID] = []
        for part in 0..<16 {
            let start = (String(part, radix: 16) + offset + String(repeating: "0", count: 64)).prefix(64)
            packs += try await context.index.packs(.after(PackID(hex: String(start))), limit: 2).map(\.pack)
        }
        return packs.isEmpty ? first : packs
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
        if let size = try await context.blobs.size(of: pack) { return try await forget(beyond: size, in: pack, lost) }
        let holdings = try await context.index.holdings(in: [pack])
        try await lost(holdings.map(\.chunk))
        try await context.changes.changing(Set(holdings.map(\.key))) {
            try await context.index.remove(context.index.holdings(in: [pack]))
        }
        try await context.index.commit([], [.removed(pack)])
    }

    /// The blobs before the cut stay, since they may be the only replicas. The others become dead space, so that the
    /// pack is deleted or rewritten like any other.
    private func forget(beyond size: Int64, in pack: PackID, _ lost: ([ChunkID]) async throws -> Void) async throws {
        @Sendable func cutOff() async throws -> [Holding] {
            try await context.index.holdings(in: [pack]).filter { $0.place.offset + Int64($0.storedSize) > size }
        }
        let holdings = try await cutOff()
        guard !holdings.isEmpty else { return }
        try await lost(holdings.map(\.chunk))
        try await context.changes.changing(Set(holdings.map(\.key))) { try await context.index.remove(cutOff()) }
    }
}
