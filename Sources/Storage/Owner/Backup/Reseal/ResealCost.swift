import QuloudCore

/// What re-encrypting a vault's snapshots with the present settings would take. Manifests are left out; they are small.
package struct ResealCost: Sendable, Equatable {
    package var chunks = 0
    /// One copy of each chunk. Holders send what no local file has any more.
    package var bytes: Int64 = 0
    package var uploadBytes: Int64 = 0
    /// At all holders together.
    package var newBytes: Int64 = 0
    package var oldBytes: Int64 = 0
    /// The most that one holder can take, since it gets one copy or piece of each chunk.
    package var shareBytes: Int64 = 0
    /// Some chunk is cut otherwise than the settings want, or an earlier move is unfinished.
    private var hasOtherForm = false
    /// Chunks with more copies than the settings want.
    private var overSupplied = 0
    /// The most holders that one chunk needs.
    package var holders = 0

    package init() {}

    /// Repairs leave a spare copy here and there, which is no reason to upload everything again.
    package var isNeeded: Bool { hasOtherForm || overSupplied > chunks / 10 }

    /// - Parameter settings: how the chunks of a snapshot are to lie, as for `Reseal`.
    package init(of vault: String, in context: OwnerContext, settings: (Snapshot) -> OwnerSettings) async throws {
        let ring = try await context.vaults.all()
        guard let newest = ring.current(vault) else { throw VaultError.unknown(vault) }
        let unlearnt = try await context.catalog.unlearnt().count
        guard unlearnt == 0 else { throw VaultError.unlearnt(unlearnt) }
        // An interrupted move goes on in its epoch.
        let epochs = ring.epochs(of: vault).subtracting(newest.takesEarlier ? [newest.id] : [])
        let groups = try await Self.groups(in: context, settings)
        hasOtherForm = newest.takesEarlier
        var position = 0
        while true {
            try Task.checkCancellation()
            let page = try await context.catalog.chunks(numberedAfter: position, limit: 1000)
            guard let last = page.last else { return }
            position = last.number
            let known = try await context.catalog.chunks(page.map(\.id))
            for entry in page {
                guard let chunk = known[entry.id], epochs.contains(chunk.epoch),
                    let group = groups.first(where: { $0.chunks.contains(entry.number) })
                else { continue }
                if !newest.takesEarlier || chunk.successor == nil { add(chunk, group.settings) }
            }
        }
    }

    /// The chunks that snapshots with equal redundancy need, the safest first. What stays off the members costs
    /// them nothing, and is never cut into pieces.
    private static func groups(
        in context: OwnerContext, _ settings: (Snapshot) -> OwnerSettings
    ) async throws -> [(settings: OwnerSettings, chunks: ChunkSet)] {
        var groups: [(settings: OwnerSettings, chunks: ChunkSet)] = []
        for snapshot in try await context.catalog.allSnapshots().reversed() where snapshot.notes.reach.includesMembers {
            let wanted = settings(snapshot)
            let needed = try await SnapshotChunks(snapshot, in: context).content.known
            let same = groups.firstIndex { $0.settings.pieces == wanted.pieces && $0.settings.copies == wanted.copies }
            if let same { groups[same].chunks.formUnion(needed) } else { groups.append((wanted, needed)) }
        }
        return groups.sorted { $0.settings.spare > $1.settings.spare }
    }

    private mutating func add(_ chunk: CatalogChunk, _ settings: OwnerSettings) {
        let size = Int64(chunk.sealedSize)
        let pieces = chunk.sealedSize >= settings.cutFrom ? settings.pieces : nil
        let places = pieces?.total ?? settings.copies
        let stored = size * Int64(places) / Int64(pieces?.needed ?? 1)
        chunks += 1
        hasOtherForm = hasOtherForm || chunk.pieces != pieces
        if chunk.liveReplicas > places { overSupplied += 1 }
        bytes += size
        uploadBytes += pieces == nil ? size : stored
        newBytes += stored
        shareBytes += (stored + Int64(places) - 1) / Int64(places)
        oldBytes += size * Int64(chunk.liveReplicas) / Int64(chunk.pieces?.needed ?? 1)
        holders = max(holders, places)
    }
}
