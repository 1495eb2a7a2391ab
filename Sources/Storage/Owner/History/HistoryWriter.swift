import QuloudCore

/// Writes the history: the list of snapshots as it is after a change, then the head that leads to it. Whatever changes the history comes
/// through here, side by side: who finds that somebody else was faster begins anew with what that one wrote.
package struct HistoryWriter: Sendable {
    package enum Change: Sendable {
        /// A new snapshot gets the next number, and names lead to what it has. Earlier ones get the holds, or lose them.
        /// The partial snapshots that it replaces are forgotten.
        case add(Snapshot, moving: [Pointer] = [], holds: [SnapshotID: Hold?] = [:])
        /// Leaves out snapshots that are pinned by the time it is written.
        case forget(Set<SnapshotID>)
        /// One that was forgotten comes back to its place.
        case bringBack(Snapshot)
        /// Gives a snapshot another manifest, unless it is forgotten meanwhile.
        case reseal(SnapshotID, manifest: ChunkRef)
        /// The same, with fewer entries.
        case rewrite(SnapshotID, manifest: ChunkRef, roots: [TreePath], RemovedEntries)
        /// Edits the notes that snapshots have by the time it is written.
        case annotate(Set<SnapshotID>, @Sendable (inout SnapshotNotes) -> Void)
        /// Only what else is in the list: the key ring.
        case keep
        /// Nothing but the keys that the history is written with: the catalog gets the ring under the new ones.
        case keys
    }

    /// A list that is placed, or on its way, and that no head leads to yet.
    struct Draft: Sendable {
        let change: Change
        let previous: HeadRecord?
        let adding: [Snapshot]
        let forgetting: Set<SnapshotID>
        let content: HeadContent
        let custody: CustodyAddition?
    }

    package struct Written: Sendable {
        package let head: HeadRecord
        /// Snapshots that came into the history, with their numbers.
        package let added: [Snapshot]
        package let forgotten: Set<SnapshotID>
    }

    /// Seals one chunk of the history, and sends it on its way.
    typealias Placing = (ArraySlice<UInt8>) async throws -> ChunkRef

    let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// Changes the history in a run of its own. Nobody has the new head yet.
    /// - Throws: `BackupError.unplaced`, `HistoryError.ended`.
    package func write(_ change: Change) async throws -> Written {
        while true {
            try Task.checkCancellation()
            let run = try await PlacingRun(
                context, vault: context.keys.own, needsLittle: true,
                progress: ProgressMeter(BackupProgress(), time: context.time) { _ in }
            )
            let (draft, _) = try await run.placing { try await self.draft(change, through: run.stage) }
            if let written = try await sign(draft) { return written }
        }
    }

    /// The same for a draft whose list was placed with other chunks.
    func finish(_ draft: Draft) async throws -> Written {
        if let written = try await sign(draft) { return written }
        return try await write(draft.change)
    }

    /// Submits the list as it is after the change.
    func draft(_ change: Change, through stage: SealingStage) async throws -> Draft {
        try await draft(change) {
            try await stage.submit($0, source: [], purpose: .metadata, in: context.keys.own).value().ref
        }
    }

    func draft(_ change: Change, placing place: Placing) async throws -> Draft {
        // Read first: what is written from now on is noticed by it.
        let previous = try await context.catalog.head()
        var snapshots = try await context.catalog.allSnapshots()
        var (adding, forgetting): ([Snapshot], Set<SnapshotID>) = ([], [])
        switch change {
        case .add(let snapshot, _, let holds):
            // Heads are counted, too, so that no number of a forgotten snapshot is given again.
            let last = max(previous?.sequence ?? 0, snapshots.map(\.number).max() ?? 0)
            guard last < .max else { throw HistoryError.ended(at: last) }
            adding = [snapshot.numbered(last + 1)]
            forgetting = Set(snapshots.filter(snapshot.replaces).map(\.id))
            for var earlier in holds.isEmpty ? [] : snapshots {
                guard let hold = holds[earlier.id] else { continue }
                earlier.notes.hold = hold
                adding.append(earlier)
            }
        case .bringBack(let snapshot): adding = [snapshot]
        case .reseal(let id, let manifest): adding = snapshots.filter { $0.id == id }.map { $0.led(by: manifest) }
        case .rewrite(let id, let manifest, let roots, let removed):
            adding = snapshots.filter { $0.id == id }.map { $0.rewritten(as: manifest, roots: roots, without: removed) }
        case .annotate(let ids, let edit):
            adding = snapshots.filter { ids.contains($0.id) }
            for index in adding.indices { edit(&adding[index].notes) }
        case .forget(let ids): forgetting = ids.subtracting(snapshots.filter(\.notes.isPinned).map(\.id))
        case .keep, .keys: break
        }
        let facts = facts(of: change, among: snapshots)
        let custody = try await CustodyWriter(context).draft(facts) { try await place($0[...]) }
        let leaving = forgetting.union(adding.map(\.id))
        snapshots.reserveCapacity(snapshots.count + adding.count)
        snapshots.removeAll { leaving.contains($0.id) }
        snapshots += adding
        let list = SnapshotList(
            snapshots: snapshots, history: try await context.catalog.history(), ring: try await context.vaults.sealed(),
            custody: custody.part)
        var content = try await submit(list, placing: place)
        let files = try await FileKeeper(context).sealedForNextHead()
        if !files.isEmpty { content.files = try await place(files[...]) }
        return Draft(
            change: change, previous: previous, adding: adding, forgetting: forgetting,
            content: content, custody: custody.addition)
    }

    /// What the custody log says of a change.
    private func facts(of change: Change, among snapshots: [Snapshot]) -> [CustodyFact] {
        switch change {
        // A first backup makes thousands, each of which lives for minutes.
        case .add(let snapshot, _, _) where snapshot.notes.isPartial: []
        case .add(let snapshot, let pointers, _):
            [.snapshotMade(SnapshotRecord(snapshot))] + pointers.map { .pointerMoved($0) }
        case .bringBack(let snapshot): [.snapshotReturned(SnapshotRecord(snapshot))]
        case .reseal(let id, let manifest):
            snapshots.filter { $0.id == id && $0.manifest != manifest }.map {
                .snapshotResealed(SnapshotRecord($0.led(by: manifest)))
            }
        case .rewrite(let id, let manifest, let roots, let removed):
            snapshots.filter { $0.id == id }.map {
                .snapshotResealed(SnapshotRecord($0.rewritten(as: manifest, roots: roots, without: removed)))
            }
        case .forget(let ids):
            snapshots.filter { ids.contains($0.id) && !$0.notes.isPinned }.map {
                .snapshotForgotten(SnapshotRecord($0))
            }
        // Notes are no concern of the log.
        case .annotate, .keep: []
        case .keys: [.rootChanged(context.keys.headKey)]
        }
    }

    private func submit(_ list: SnapshotList, placing place: Placing) async throws -> HeadContent {
        let bytes = try context.listEncoder.encode(list)
        var refs: [ChunkRef] = []
        for range in list.chunkRanges(ofSize: bytes.count) {
            refs.append(try await place(bytes[range]))
        }
        guard refs.count > HeadContent.chunksMax else { return HeadContent(list: refs) }
        var index: [ChunkRef] = []
        for page in refs.pages(of: HeadContent.indexRefsMax) {
            index.append(try await place(ChunkRef.encode(page)[...]))
        }
        return HeadContent(list: index, isIndexed: true)
    }

    /// `nil` when somebody else wrote history since the draft was begun.
    func sign(_ draft: Draft) async throws -> Written? {
        try await context.requireAllSources()
        // A new manifest may lead to chunks that a full store has dropped. Its next catch-up counts them again.
        for store in context.stores.all where store.record.hasDroppedChunks && !draft.adding.isEmpty {
            try await context.note(about: store.id) { $0.outOfReach = 0 }
        }
        let head = try HeadKeeper(context).next(after: draft.previous, content: draft.content)
        var ring: [UInt8]?
        if case .keys = draft.change { ring = try await context.vaults.sealed() }
        let isNewest = try await context.catalog.advance(
            to: head, after: draft.previous?.mark, adding: draft.adding, forgetting: draft.forgetting, ring: ring,
            custody: draft.custody, at: context.time.now)
        guard isNewest else { return nil }
        context.recentHeads.note(head)
        return Written(head: head, added: draft.adding, forgotten: draft.forgetting)
    }
}
