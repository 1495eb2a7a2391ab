import QuloudCore
import QuloudHolder
import QuloudOwner

/// Finds the copies that an own store has lost or the catalog has overlooked, without reading the store's data.
struct StoreComparison: Sendable {
    private let context: OwnerContext
    private let store: OwnStore
    private let holder: StoreHolder
    private let listing: StoreListing
    private let index: any ChunkIndex
    private let note: @Sendable (Note) -> Void
    /// Chunk numbers that are looked at in one call of the catalog.
    private static let stretch = 1024

    init(_ context: OwnerContext, _ store: OwnStore, _ holder: StoreHolder, note: @escaping @Sendable (Note) -> Void) {
        (self.context, self.store, self.note) = (context, store, note)
        self.holder = holder
        listing = StoreListing(holder.context)
        index = holder.context.index
    }

    /// Compares the index with a listing of the packs. Returns what it could not read, which status shows too.
    @discardableResult
    func run(trustingTables: Bool = false) async throws -> String? {
        var count = 0
        let adoption = try await listing.compare(trustingTables: trustingTables) { chunks in
            let replicas = try await context.catalog.replicas(of: chunks).values.joined()
            count += try await lose(replicas.filter { $0.node == store.id })
        }
        let problem = adoption.unreadableCause.map { "\(Wording.count(adoption.unreadable, "pack")) unreadable: \($0)" }
        try await context.note(about: store.id) { [now = context.time.now] record in
            record.listedAt = now
            if problem != nil, record.failures.of(.listing) == nil {
                record.failures.note(.listing, problem: problem, at: now)
            }
        }
        tell(lost: count)
        return problem
    }

    /// Compares the catalog with the index, if that is new or knows fewer copies.
    func checkCatalog(always: Bool) async throws {
        let summary = try await context.catalog.summary().stores.first { $0.holder.node.id == store.id }
        guard let counted = summary?.holder.replicas.counting else { return }
        let indexed = try await index.usage().chunks
        guard always || indexed < counted else { return }
        var count = 0
        for try await page in context.catalog.replicaPages(on: store.id, of: 1024) {
            let held = try await listing.held(among: page.map(\.chunk))
            count += try await lose(page.filter { !held.contains($0.chunk) })
        }
        tell(lost: count)
    }

    /// Records the copies that the index has and the catalog does not, as after a recovery that overlooked them.
    func findUnlisted() async throws {
        let summary = try await context.catalog.summary()
        let counted = summary.stores.first { $0.holder.node.id == store.id }?.holder.replicas.counting ?? 0
        guard summary.lacking(at: store.id) + summary.chunksUnplaced > 0 else { return }
        guard try await index.usage().chunks > counted else { return }
        var count = 0
        for start in stride(from: 0, through: try await context.catalog.lastChunkNumber(), by: Self.stretch) {
            try Task.checkCancellation()
            let lacking = try await context.catalog.chunks(
                lackingAt: store.id, numbered: start..<start + Self.stretch, withUnplaced: true)
            let unrecorded = try await context.unrecorded(lacking, in: store.id)
            let found = try await listing.keep(unrecorded.map(\.id))
            if !found.isEmpty { try await context.record(found, foundIn: holder.node) }
            count += found.count
        }
        guard count > 0 else { return }
        try await context.note(about: store.id) { $0.outOfReach = 0 }
        let text = "found \(Wording.count(count, "chunk")) that the catalog did not list"
        note(Note(.copiesFound, subject: "store \(store.name)", text))
    }

    /// A store that has lost its head is behind, and so gets it again. Its other small files are mended at once.
    /// - Parameter isThorough: also reads the earlier heads.
    func checkHead(isThorough: Bool = false) async throws {
        guard let given = try await acknowledgedHead() else { return }
        if try await readHead() < given {
            try await context.catalog.noteHead(given, keptBy: [], notBy: [store.id])
        }
        // A store that cannot be written to says so with the next head.
        try? await holder.seal(for: context.keys)
        if isThorough { try await holder.heads.checkAll(context.keys.headKey) }
    }

    /// A spot check: whether the store lacks the head that it acknowledged, or one of a few packs.
    func findsLoss() async throws -> Bool {
        if let given = try await acknowledgedHead(), try await readHead() < given { return true }
        return try await listing.missesSampledPack()
    }

    /// The number of the newest head that can be read now.
    @discardableResult
    func readHead() async throws -> UInt64 {
        let sequence = try await holder.heads.readAgain(context.keys.headKey)
        context.stores.change(store.id) { $0.foundHead = sequence }
        return sequence
    }

    /// Nil if there is none, or the store could not be given it again.
    private func acknowledgedHead() async throws -> UInt64? {
        guard store.role != nil, holder.writeObstacle == nil,
            context.stores[store.id]?.record.owner == context.keys.headKey
        else { return nil }
        return try await context.catalog.acknowledgedHeads()[store.id]
    }

    private func lose(_ replicas: [Replica]) async throws -> Int {
        let changes = replicas.map { ReplicaChange($0, .lose(.admitted, at: context.time.now)) }
        guard !changes.isEmpty else { return 0 }
        // A store that was deleted and started again has had its alarm, and is not failing.
        if context.stores[store.id]?.record.emptiedAt != nil { return try await context.catalog.apply(changes).count }
        return try await context.apply(verdicts: changes).count
    }

    private func tell(lost count: Int) {
        guard count > 0 else { return }
        let isListed = context.stores[store.id]?.record.failures.of(.listing) == nil
        let text = "\(Wording.count(count, "chunk is", "chunks are")) \(isListed ? "missing" : "unreadable or missing")"
        note(Note(.ownStoreFailed, subject: "store \(store.name)", text))
    }
}
