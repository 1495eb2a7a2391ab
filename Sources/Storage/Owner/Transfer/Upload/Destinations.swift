import QuloudCore

/// Hands each chunk of a run to one `Placer` for the peers and one for each own store. The run goes on while any of them does.
final class Destinations: Sendable {
    private struct Destination: Sendable {
        let placer: Placer
        /// Nil for the peers.
        var store: KnownStore?
    }

    private let context: OwnerContext
    private let all: [Destination]
    private let ledger: PlacingLedger
    private let needsLittle: Bool
    /// How many copies of the quorum own stores take.
    private let counted: Int
    private let peerFailure: Latest<(any Error)?>

    /// - Parameter needsLittle: as for `Placer`.
    init(_ context: OwnerContext, memoryMax: Int, needsLittle: Bool, progress: ProgressMeter<BackupProgress>)
        async throws
    {
        let ledger = PlacingLedger { bytes in progress.update { $0.securedBytes += Int64(bytes) } }
        let stores = context.stores.writable
        var all: [Destination] = []
        func add(_ context: OwnerContext, _ store: KnownStore?) async throws {
            let number = all.count
            let counts = store == nil || store?.store.role == .counted
            let placer = Placer(
                context, mailbox: try await OwnerMailbox.fresh(context), memoryMax: memoryMax, needsLittle: needsLittle,
                least: needsLittle ? 1 : context.settings.pieces?.needed ?? 1, needsAll: true
            ) { count in
                if counts { progress.update { $0.replicasConfirmed += count } }
            } concluded: { chunk, isThere in
                ledger.conclude(chunk, at: number, isThere: isThere)
            }
            all.append(Destination(placer: placer, store: store))
        }
        for store in stores {
            if let holder = store.writable { try await add(context.uploading(to: store, holder), store) }
        }
        peerFailure = Latest(nil)
        do {
            if !context.settings.isAlone { try await add(context, nil) }
        } catch let error as FabricError where !stores.isEmpty {
            peerFailure.set(error)
        }
        guard !all.isEmpty else { throw Failure.noStore(context.stores) }
        (self.context, self.all, self.ledger, self.needsLittle) = (context, all, ledger, needsLittle)
        counted = stores.count { $0.store.role == .counted }
    }

    func joins(_ chunk: ChunkID, bytes: Int) -> Bool { ledger.joins(chunk, bytes: bytes) }

    /// Takes a chunk when all destinations have room for it. False if it is being placed already.
    /// - Parameter pieces: what peers get instead of the whole.
    func place(
        _ sealed: [UInt8], as news: PreparedChunk, pieces: (orders: [Placer.Order], missing: MissingPieces)? = nil
    ) async throws -> Bool {
        let chunk = news.chunk
        let fromPeers = chunk.quorum - counted
        let wanted = all.indices.filter { all[$0].store != nil || pieces != nil || fromPeers > 0 }
        let bytes = chunk.purpose == .data ? chunk.plainSize : 0
        guard let open = ledger.begin(chunk.id, bytes: bytes, at: Set(wanted)) else { return false }
        for number in open.sorted() {
            let placer = all[number].placer
            if let pieces, all[number].store == nil {
                // Peers have all pieces already.
                if try await !placer.place(pieces.orders, of: pieces.missing) {
                    ledger.conclude(chunk.id, at: number, isThere: true)
                }
            } else {
                let copies = all[number].store == nil ? fromPeers : 1
                try await placer.place(Placer.Order(whole: chunk, sealed, news: news, copies: copies))
            }
        }
        return true
    }

    /// Returns once every chunk so far is settled, with the number of those that nobody took.
    func flush() async throws -> Int {
        try await forEachPlacer { _ = try await $0.flush() }
        // What a failed placer had is concluded a moment later.
        while !ledger.isEmpty { try await context.time.sleep(for: .milliseconds(20)) }
        return ledger.failed
    }

    func resume() async throws { try await forEachPlacer { try await $0.resume() } }

    func close() async {
        for destination in all { await destination.placer.close() }
    }

    /// Works until closed and done. Throws when the last destination fails. The summary is of the peers, but for `failed`.
    func run() async throws -> PlacementSummary {
        let summaries = try await withThrowingTaskGroup(of: PlacementSummary?.self) { group in
            for number in all.indices { group.addTask { try await self.run(number) } }
            return try await group.reduce(into: [PlacementSummary]()) { if let summary = $1 { $0.append(summary) } }
        }
        var summary = summaries.first ?? PlacementSummary()
        summary.partial += max(0, summary.failed - ledger.failed)
        summary.failed = ledger.failed
        if let error = peerFailure.value { (summary.peerProblem, summary.fewest) = (Self.problem(error), counted) }
        return summary
    }

    /// Returns the peers' summary.
    private func run(_ number: Int) async throws -> PlacementSummary? {
        let (placer, store) = (all[number].placer, all[number].store)
        do {
            guard let store, let holder = store.attached else { return try await placer.run() }
            let summary = needsLittle ? try await holder.usingReserve(placer.run) : try await placer.run()
            if !needsLittle, summary.replicas > 0, summary.failed == 0 {
                context.stores.change(store.id) { $0.writeFailure = nil }
            }
            return nil
        } catch {
            try Task.checkCancellation()
            let failure = store.flatMap { StoreWriteFailure(error, at: $0.store) }
            guard failure != nil || store == nil && Self.problem(error) != nil else { throw error }
            if let store {
                context.stores.change(store.id) { $0.writeFailure = failure }
            } else {
                peerFailure.set(error)
            }
            guard ledger.end(number) < all.count else { throw failure ?? error }
            await placer.drop()
            return nil
        }
    }

    /// A placer that fails here fails in `run` too, which decides what follows.
    private func forEachPlacer(_ body: @escaping @Sendable (Placer) async throws -> Void) async throws {
        if all.count == 1 { return try await body(all[0].placer) }
        _ = try await all.indices.filter { !ledger.hasEnded($0) }.concurrently { [all] number in
            do { try await body(all[number].placer) } catch  where Self.problem(error) != nil {}
        }
    }

    /// Nil for an error that ends the whole run.
    private static func problem(_ error: any Error) -> String? {
        switch error {
        case is NoHolders: "no holder is online to accept data"
        case is TooFewHolders: "too few holders are online for erasure coding"
        case is HoldersFull: "the holders are full"
        case let error as FabricError: error.kind == .unreachable ? "the broker is unreachable" : error.description
        default: nil
        }
    }
}

extension Placer.Order {
    /// For whole copies of a chunk, however it lies otherwise.
    init(whole chunk: CatalogChunk, _ sealed: [UInt8], news: PreparedChunk?, copies: Int) {
        var whole = chunk
        (whole.quorum, whole.pieces) = (copies, nil)
        self.init(sealed: sealed, chunk: whole, news: news, wanted: copies, excluded: [])
    }
}
