import QuloudCore

/// Gives each attached store the chunks that it lacks, from the unchanged files or from other holders, and then the head.
package struct FillStores: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree
    private let slices: Slices
    private let observer: Observer
    /// Chunk numbers that are looked at in one call of the catalog.
    private static let stretch = 1024

    package init(_ context: OwnerContext, tree: any SourceTree, turn: Turn = .unshared, observer: @escaping Observer) {
        self.context = context.forNewWork()
        self.tree = tree
        self.observer = observer
        slices = Slices(context, turn: turn)
    }

    /// Returns how many copies were written. A store that fails keeps its `writeFailure`, and holds up no other.
    @discardableResult
    package func run() async throws -> Int {
        var written = 0
        // Disks first: they can supply a bucket.
        let stores = context.stores.writable
        for store in stores.filter({ !$0.store.site.isBucket }) + stores.filter(\.store.site.isBucket) {
            do {
                written += try await fill(store)
                context.stores.change(store.id) { $0.writeFailure = nil }
            } catch {
                try Task.checkCancellation()
                guard let failure = StoreWriteFailure(error, at: store.store) else { throw error }
                context.stores.change(store.id) { $0.writeFailure = failure }
                if failure.isFull { try await releaseSpace(at: store) }
            }
        }
        if let head = try await context.catalog.head() { _ = try await HeadKeeper(context).giveToStores(head) }
        return written
    }

    private func fill(_ store: KnownStore) async throws -> Int {
        guard try await context.catalog.summary().lacking(at: store.id) > 0 else {
            if store.record.outOfReach > 0 { try await context.note(about: store.id) { $0.outOfReach = 0 } }
            return 0
        }
        let outOfReach = Latest(0)
        let written = try await placing(at: store) { placer in
            let supply = Supply(context, tree: tree)
            for start in stride(from: 0, through: try await context.catalog.lastChunkNumber(), by: Self.stretch) {
                let missed = try await order(start..<start + Self.stretch, for: store, from: placer, supply)
                outOfReach.update { $0 += missed }
            }
        }
        try await context.note(about: store.id) { $0.outOfReach = outOfReach.value }
        if written > 0 {
            let text = "wrote \(Wording.count(written, "chunk")) that it lacked"
            observer(.note(Note(.ownStoreCaughtUp, subject: "store \(store.store.name)", text)))
        }
        return written
    }

    /// Returns how many of them could not be had.
    private func order(_ numbers: Range<Int>, for store: KnownStore, from placer: Placer, _ supply: Supply) async throws
        -> Int
    {
        var missed: Set<ChunkID> = []
        var hasYielded = true
        // Other work may change the rest of the stretch between two slices.
        while hasYielded {
            hasYielded = false
            for chunk in try await lacking(numbers, at: store) where !missed.contains(chunk.id) {
                try Task.checkCancellation()
                guard let sealed = try await supply.sealed(chunk) else {
                    missed.insert(chunk.id)
                    continue
                }
                try await placer.place(Placer.Order(whole: chunk, sealed, news: nil, copies: 1))
                guard slices.isDue else { continue }
                slices.end()
                _ = try await placer.flush()
                try await slices.beginNext()
                try await placer.resume()
                hasYielded = true
                break
            }
        }
        return missed.count
    }

    /// Without those that the store turns out to have, as after a recovery from elsewhere.
    private func lacking(_ numbers: Range<Int>, at store: KnownStore) async throws -> [CatalogChunk] {
        let chunks = try await context.catalog.chunks(lackingAt: store.id, numbered: numbers, withUnplaced: false)
        guard !chunks.isEmpty else { return [] }
        let unknown = try await context.unrecorded(chunks, in: store.id)
        let found = try await StoreCopies(context).find(unknown.map(\.handle), at: store.id)
        if !found.isEmpty { try await context.catalog.record(found) }
        let held = Set(found.map(\.replica.chunk))
        return chunks.filter { !held.contains($0.id) }
    }

    /// A full store may release pruned chunks once it has a head that does not lead to them.
    private func releaseSpace(at store: KnownStore) async throws {
        guard try await context.catalog.pendingReleases()[store.id] != nil, let head = try await context.catalog.head()
        else { return }
        let history = try await context.catalog.chunks(context.historyChunks().map(\.id)).values.sorted {
            $0.id < $1.id
        }
        do {
            _ = try await store.attached?.usingReserve {
                try await placing(at: store, needsLittle: true) { placer in
                    let supply = Supply(context, tree: tree)
                    for chunk in history {
                        guard let sealed = try await supply.sealed(chunk) else { continue }
                        try await placer.place(Placer.Order(whole: chunk, sealed, news: nil, copies: 1))
                    }
                }
            }
        } catch  where StoreWriteFailure(error, at: store.store) != nil {
            return
        }
        _ = try await HeadKeeper(context).giveToStores(head, full: store.id)
    }

    /// Returns how many copies the store confirmed.
    private func placing(
        at store: KnownStore, needsLittle: Bool = false, _ order: @escaping @Sendable (Placer) async throws -> Void
    ) async throws -> Int {
        guard let holder = store.writable else { return 0 }
        let context = context.uploading(to: store, holder)
        let progress = ProgressMeter(HealProgress(), time: context.time) { [observer] in observer(.heal($0)) }
        let placer = Placer(
            context, mailbox: try await OwnerMailbox.fresh(context), memoryMax: context.settings.memoryMax,
            needsLittle: needsLittle, needsAll: true
        ) { count in
            progress.update { $0.replicasPlaced += count }
        } concluded: { _, _ in
            progress.update { $0.chunks += 1 }
        }
        defer { progress.finish() }
        return try await withThrowingTaskGroup(of: Int.self) { group in
            group.addTask { try await context.releaseLock.uploading(placer.run).replicas }
            group.addTask {
                try await order(placer)
                await placer.close()
                return 0
            }
            return try await group.reduce(0, +)
        }
    }
}

/// Where the bytes for a store come from.
private struct Supply: Sendable {
    private let context: OwnerContext
    private let resealer: SourceResealer
    private let fetcher: ChunkFetcher

    init(_ context: OwnerContext, tree: any SourceTree) {
        self.context = context
        resealer = SourceResealer(context, tree: tree)
        fetcher = ChunkFetcher(context)
    }

    /// Nil if nothing within reach has it.
    func sealed(_ chunk: CatalogChunk) async throws -> [UInt8]? {
        if let remade = try await resealer.sealed(chunk) { return remade }
        let hasSource = context.stores.attached.contains { $0.store.role == nil }
        guard try await context.areWithinReach([chunk]) || hasSource else { return nil }
        do {
            return try await fetcher.sealed(chunk.handle).bytes
        } catch  where error is ChunkUnavailable || error is FabricError {
            try Task.checkCancellation()
            return nil
        }
    }
}
