import QuloudCore

/// Prunes one full own store, and leaves the other destinations alone: an unfinished upload may have taken weeks to
/// reach them. The same work is excluded meanwhile as during a `Prune`.
package struct StorePrune: Sendable {
    private let context: OwnerContext
    private let wanted: WantedChunks
    private let lastUnneeded: Int

    /// - Parameters:
    ///   - running: as for `Prune`.
    ///   - retried: work that has just found the store full. It would upload again whatever it loses here.
    /// - Throws: as `Prune.run`.
    package init(_ context: OwnerContext, running: Set<String>, retried: RetriedWork?) async throws {
        try await Prune(context).requireWholeHistory()
        var wanted = WantedChunks(context)
        try await wanted.addHistory()
        for (series, backup) in try await context.observed(UnfinishedBackup.self) where running.contains(series) {
            try await wanted.add(backup, files: context.progressRows(of: series))
        }
        if let retried { try await wanted.add(files: retried.resumedFiles(in: context)) }
        (self.context, self.wanted, lastUnneeded) = (context, wanted, retried?.lastChunkBefore ?? .max)
    }

    /// Whether a recovery from the store alone would still find a whole snapshot, even if nothing more fits afterwards.
    /// Also true if the store loses none, or if the user has forgotten them all: retention never does.
    package func sparesSnapshot(at store: NodeID) async throws -> Bool {
        let present = try await context.catalog.allSnapshots().complete.going(to: store)
        guard !present.isEmpty, try await !context.storesWithNewestHead().contains(store) else { return true }
        guard let heads = try await heads(at: store) else { return false }
        guard let head = heads.first else { return true }
        let listed = try await ChunkFetcher(context).snapshotList(in: head).snapshots.complete.going(to: store)
        let manifests = Set(present.map(\.manifest.id))
        let staying = listed.filter { manifests.contains($0.manifest.id) }
        guard staying.count < listed.count else { return true }
        return try await context.store(store, hasWholeOneOf: staying)
    }

    /// Those of the chunks that a full store keeps in any case.
    package func needed(among chunks: [ChunkID]) async throws(CatalogError) -> Set<ChunkID> {
        Set(try await context.catalog.numbers(of: chunks).filter { wanted.contains($0.value) }.keys)
    }

    /// Has the catalog count the store's unneeded copies among its pending releases.
    package func dropCopies(at store: NodeID) async throws {
        for pages in [context.catalog.settledPages(), context.catalog.unfinishedPages()] {
            for try await page in pages { try await dropContent(unneeded(in: page), at: store) }
        }
        // Old lists alone are not worth giving the store a head before its data.
        if try await context.catalog.pendingReleases()[store] != nil { try await dropMetadata(at: store) }
    }

    /// Sends the store its pending releases, also before it has the newest head: that head may need their space. A
    /// recovery from the store then finds forgotten snapshots incomplete, and the others whole.
    package func release(at store: NodeID) async throws {
        guard try await context.catalog.pendingReleases()[store] != nil, let list = try await list(at: store) else {
            return
        }
        try await context.catalog.hastenReleases(at: store)
        let shortage = ReleaseChunks.Shortage(wanted: wanted, list: list)
        _ = try await ReleaseChunks(context, for: shortage).release(at: store)
    }

    /// The chunks of the snapshot list that the store's own head leads to. Nil as for `heads(at:)`.
    private func list(at store: NodeID) async throws -> Set<ChunkID>? {
        guard let heads = try await heads(at: store) else { return nil }
        guard let head = heads.first else { return [] }
        return Set(try await ChunkFetcher(context).listChunks(in: head).map(\.id))
    }

    /// The store's own head, if it has one. Nil if it does not answer, or its head is under an earlier recovery phrase.
    private func heads(at store: NodeID) async throws -> [HeadContent]? {
        let survey = HeadSurvey(context)
        try await survey.ask([store])
        let owner = context.stores[store]?.record.owner ?? context.keys.headKey
        guard owner == context.keys.headKey, survey.kept[store] != nil else { return nil }
        return try survey.found.prefix(1).map { try context.keys.content(of: $0.record) }
    }

    private func unneeded(in page: [NumberedChunk]) -> [ChunkID] {
        page.filter { $0.number <= lastUnneeded && !wanted.contains($0.number) }.map(\.id)
    }

    /// Manifests take little space, but would keep the packs that they share with content from being deleted. Only those
    /// go that a plain prune would take, and that no other destination has.
    private func dropMetadata(at store: NodeID) async throws {
        guard var kept = try await list(at: store) else { return }
        for backup in try await context.observed(UnfinishedBackup.self).values {
            kept.formUnion(backup.parts.joined().map(\.id))
        }
        for try await page in context.catalog.settledPages() {
            try Task.checkCancellation()
            let candidates = unneeded(in: page).filter { !kept.contains($0) }
            guard !candidates.isEmpty else { continue }
            let chunks = try await context.catalog.chunks(candidates)
            let replicas = try await context.catalog.replicas(of: candidates)
            let onlyHere = candidates.filter {
                chunks[$0]?.purpose == .metadata && replicas[$0]?.map(\.node) == [store]
            }
            try await context.catalog.letGo(onlyHere)
        }
    }

    private func dropContent(_ unneeded: [ChunkID], at store: NodeID) async throws {
        try Task.checkCancellation()
        guard !unneeded.isEmpty else { return }
        let replicas = try await context.catalog.replicas(of: unneeded)
        let chunks = try await context.catalog.chunks(unneeded)
        var (onlyHere, alsoElsewhere) = ([ChunkID](), [ChunkID]())
        for chunk in unneeded.compactMap({ chunks[$0] }) where chunk.purpose == .data {
            let holders = replicas[chunk.id, default: []].filter(\.state.counts).map(\.node)
            guard holders.contains(store) else { continue }
            if holders.count > 1 || chunk.pieces != nil && chunk.spareNow >= 0 {
                alsoElsewhere.append(chunk.id)
            } else {
                onlyHere.append(chunk.id)
            }
        }
        try await context.catalog.letGo(onlyHere)
        guard !alsoElsewhere.isEmpty else { return }
        // The store lacks these from now on, and is not behind for it.
        try await context.note(about: store) { [count = alsoElsewhere.count] record in
            record.outOfReach += count
            record.hasDroppedChunks = true
        }
        try await context.catalog.letGo(alsoElsewhere.map { ReplicaID($0, at: store) })
    }
}

/// Work that is tried again once space has been freed.
package struct RetriedWork: Sendable {
    /// The highest chunk number before it began.
    let lastChunkBefore: Int
    /// For a backup: its series, and whether it is to save a file that still has this stamp.
    var backup: (series: String, saves: @Sendable (SystemPath, FileStamp) async -> Bool)?

    /// To be made before the first attempt.
    package init(in context: OwnerContext) async throws(CatalogError) {
        lastChunkBefore = try await context.catalog.lastChunkNumber()
    }

    /// What earlier attempts have uploaded of the large files that it still has to save.
    fileprivate func resumedFiles(in context: OwnerContext) async throws(CatalogError) -> [String] {
        guard let (series, saves) = backup else { return [] }
        var resumed: [String] = []
        for row in try await context.progressRows(of: series) {
            guard let file = try await context.observed(FileProgress.self, of: row) else { continue }
            if let stamp = file.stamp, await saves(SystemPath().appending(file.path), stamp) { resumed.append(row) }
        }
        return resumed
    }
}
