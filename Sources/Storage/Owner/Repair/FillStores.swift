import QuloudCore

/// Gives each attached store the chunks that it lacks, from the unchanged files or from other holders, and then the head.
package struct FillStores: Sendable {
    let context: OwnerContext
    private let tree: any SourceTree
    private let slices: Slices
    private let observer: Observer
    /// Chunk numbers that are looked at in one call of the catalog.
    private static let stretch = 1024

    package init(_ context: OwnerContext, tree: any SourceTree, turn: Turn = .unshared, observer: @escaping Observer) {
        self.context = context
        self.tree = tree
        self.observer = observer
        slices = Slices(context, turn: turn)
    }

    /// Returns how many copies were written. A store that fails is marked in the table, and holds up no other.
    /// - Parameter retriesFailed: false right after a backup, which would wait again for a store that it has left out.
    @discardableResult
    package func run(retriesFailed: Bool = true) async throws -> Int {
        var written = 0
        // Disks first: they can supply a bucket.
        let stores = context.stores.writable.filter { retriesFailed || $0.status.writability.value != .failing }
        for store in stores.filter({ !$0.store.kind.isBilled }) + stores.filter(\.store.kind.isBilled) {
            do {
                written += try await fill(store)
                if try await !isStillFull(store) { context.destinations.apply(.writeSucceeded, to: store.id) }
            } catch {
                try Task.checkCancellation()
                guard context.noteFailedWrite(error, at: store.store) != nil else { throw error }
            }
        }
        if let head = try await context.catalog.head() { _ = try await HeadKeeper(context).giveToStores(head) }
        return written
    }

    private func fill(_ store: KnownStore) async throws -> Int {
        guard try await context.catalog.summary().lacking(at: store.id) > 0 else {
            if store.record.lacksChunks {
                try await context.note(about: store.id) { ($0.outOfReach, $0.hasDroppedChunks) = (0, false) }
            }
            return 0
        }
        let outOfReach = Latest(0)
        // A backup that ends between two slices fills the store with what it needs itself, and counts for itself.
        let head = try await context.catalog.head()?.sequence
        let wanted = try await wantedChunks(for: store)
        let written = try await upload(to: store) { run, supply in
            for start in stride(from: 0, through: try await context.catalog.lastChunkNumber(), by: Self.stretch) {
                let missed = try await order(start..<start + Self.stretch, wanted, for: store, in: run, supply)
                outOfReach.update { $0 += missed }
            }
        }
        if try await context.catalog.head()?.sequence == head || !store.record.hasDroppedChunks {
            try await context.note(about: store.id) { $0.outOfReach = outOfReach.value }
        }
        if written > 0 {
            let text = "wrote \(Wording.count(written, "chunk")) that it lacked"
            observer(.note(Note(.ownStoreCaughtUp, subject: "store \(store.store.name)", text)))
        }
        return written
    }

    /// Returns how many of them could not be had, or are not wanted.
    private func order(
        _ numbers: Range<Int>, _ wanted: WantedChunks?, for store: KnownStore, in run: UploadRun, _ supply: ChunkSupply
    )
        async throws
        -> Int
    {
        var missed: Set<ChunkID> = []
        var hasYielded = true
        // Other work may change the rest of the stretch between two slices.
        while hasYielded {
            hasYielded = false
            let lacking = try await lacking(numbers, at: store)
            if let wanted {
                let known = try await context.catalog.numbers(of: lacking.filter { $0.purpose == .data }.map(\.id))
                missed.formUnion(known.filter { !wanted.contains($0.value) }.keys)
            }
            let page = lacking.filter { !missed.contains($0.id) }
            await supply.expect(page)
            for chunk in page {
                try Task.checkCancellation()
                guard let sealed = try await supply.forStore(chunk) else {
                    missed.insert(chunk.id)
                    continue
                }
                try await run.upload(chunk.id, stores: Placer.Order(whole: chunk, sealed))
                hasYielded = try await run.yields(by: slices)
                if hasYielded { break }
            }
        }
        return missed.count
    }

    /// Without those that the store turns out to have, as when it finished a pack after a run had left it out.
    private func lacking(_ numbers: Range<Int>, at store: KnownStore) async throws -> [CatalogChunk] {
        let chunks = try await context.catalog.chunks(lackingAt: store.id, numbered: numbers, withUnplaced: false)
        guard !chunks.isEmpty else { return [] }
        let unknown = try await context.unrecorded(chunks, in: store.id)
        let found = try await StoreCopies(context).find(unknown.map(\.handle), at: store.id)
        if !found.isEmpty { try await context.catalog.record(found) }
        let held = Set(found.map(\.replica.chunk))
        return chunks.filter { !held.contains($0.id) }
    }

    /// Returns how many copies the store confirmed.
    func upload(
        to store: KnownStore, for purpose: UploadPurpose = .content,
        _ feed: @escaping @Sendable (UploadRun, ChunkSupply) async throws -> Void
    ) async throws -> Int {
        guard let target = UploadTarget(store, of: context) else { return 0 }
        return try await TransferProgress.showing(
            HealProgress(), context.limits, context.time, to: observer, report: { $1(.heal($0)) }
        ) { progress in
            // Bytes are shown from the first report on, and the first receipt may take minutes.
            progress.update { _ in }
            defer { progress.finish() }
            let run = try await UploadRun(
                context, to: [target], for: purpose, memoryMax: context.settings.memoryMax,
                delaysOthers: UploadTarget.all(of: context).count > 1
            ) { count, _ in
                progress.update { $0.replicasPlaced += count }
            } concluded: { _ in
                progress.update { $0.chunks += 1 }
            }
            _ = try await run.run { try await feed(run, ChunkSupply(context, tree: tree, observer: observer)) }
            return progress.value.replicasPlaced
        }
    }
}
