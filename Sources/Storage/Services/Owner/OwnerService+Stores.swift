import QuloudCore
import QuloudOwner
import QuloudRuntime

/// What an owner does for its own stores.
extension OwnerService {
    /// Gives the attached stores what they lack, then the head, and then lets them release what was pruned.
    package func catchUpStores(observer: @escaping Observer) async throws {
        guard !context.stores.writable.isEmpty, try await !awaitsSources() else { return }
        try await fillStores(observer)
        try await relieveFullStores(observer)
        if try await hasUnnamedMember() { try await saveSettings() }
    }

    func fillStores(_ observer: @escaping Observer) async throws {
        let context = await workContext()
        let behind = context.stores.ids.subtracting(try await filledStores())
        // Before its turn, so that no other work waits while a hung store does not answer.
        try await history.watching { try await HistoryGuard(context).check() }
        _ = try await takingTurns(.healing, observer) { observer, turn in
            try await history.watching {
                try await FillStores(context, tree: tree, turn: turn, observer: observer).run()
            }
        }
        // It may have lacked only the head, which no upload accounts for.
        context.destinations.apply(.writeSucceeded, to: behind.intersection(try await filledStores()))
        _ = try await history.watching { try await ReleaseChunks(context).run(at: context.stores.ids) }
    }

    /// The stores from which a recovery would find everything.
    func currentStores() async throws -> Set<NodeID> {
        try await hasUnnamedMember() ? [] : filledStores()
    }

    /// The stores that have the newest head, and all data that can be had.
    func filledStores() async throws -> Set<NodeID> {
        guard try await context.catalog.head() != nil else { return context.stores.ids }
        let (summary, withHead) = (try await context.catalog.summary(), try await context.storesWithNewestHead())
        let whole = context.stores.all.filter { summary.lacking(at: $0.id) <= $0.record.outOfReach }
        return withHead.intersection(whole.map(\.id))
    }

    /// The stores in which a newer catalog head was found than the catalog has.
    func storesAhead() async throws -> [KnownStore] {
        // Read before the catalog, which has each head of its own before any store does.
        let stores = context.stores.all.filter { $0.store.role != nil && $0.foundHead > 0 }
        guard !stores.isEmpty else { return [] }
        let known = try await context.catalog.head()?.sequence ?? 0
        return stores.filter { $0.foundHead > known }
    }

    /// Why the catalog is out of date; nil if nothing says so.
    func historyProblem() async throws -> String? {
        // A node that only reads, or is still recovering, fetches newer heads by itself.
        guard let ahead = try await storesAhead().first, !context.settings.readsOnly, try await !awaitsSources() else {
            return history.problem
        }
        guard let known = try await context.catalog.head()?.sequence else {
            return "this machine's catalog is empty, but store \(ahead.store.name) has backups "
                + "(catalog head \(ahead.foundHead))"
        }
        return history.problem ?? HistoryError.behind(known: known, found: ahead.foundHead).failure.message
    }

    /// Lists the packs of a store. Returns what could not be read.
    func list(_ known: KnownStore) async throws -> String? {
        guard let holder = known.holder else { return nil }
        return try await StoreComparison(context, known.store, holder, note: logger.noting).run()
    }

    /// Checks the files that lead to a store's data.
    func checkHead(of known: KnownStore) async throws {
        guard let holder = known.holder else { return }
        let comparison = StoreComparison(context, known.store, holder, note: logger.noting)
        try await comparison.checkHead(isThorough: known.store.site.isDisk)
    }

    /// Stored bytes that could not be restored without this store.
    func bytes(onlyIn store: KnownStore) async throws -> Int64 {
        let all = BitMask(0..<ChunkStretch.length)
        var bytes: Int64 = 0
        for stretch in 0...(try await context.catalog.lastChunkNumber() / ChunkStretch.length) {
            try Task.checkCancellation()
            let layouts = try await context.catalog.layouts(in: stretch, among: all)
            bytes += layouts.filter { $0.key.depends(on: store.id) }.values.reduce(0, +)
        }
        return bytes
    }

    /// Refuses work that can only fail without a disk.
    func requireStore() throws(Failure) {
        guard context.settings.isAlone, context.stores.attached.isEmpty else { return }
        throw Failure(
            .failed, "no store can be read (\(context.stores.all.map(\.absence).joined(separator: "; ")))",
            hint: context.stores.remedy)
    }

    package func requireNetwork(for command: String) throws(Failure) {
        guard context.settings.isAlone else { return }
        throw Failure(
            .usage, "`quloud \(command)` is about replicas on holders, and this node has none",
            hint: "each own store has a complete replica; to add one, run `quloud stores add NAME FOLDER`")
    }

    /// For work that reads the backups. Without the disks, a drill would record a loss, and a reseal would stop halfway.
    package func requireDisks(to purpose: String) async throws {
        try requireStore()
        guard try await !hasUncheckedBackups() else {
            throw Failure(
                .failed, "cannot \(purpose): some data may be on a source that the recovery has not searched yet",
                hint: "`quloud status` names it, and says how to reach it")
        }
        guard try await needsDisk() else { return }
        throw Failure(
            .failed, "cannot \(purpose): some data is only on a disk that is away",
            hint: "plug it in and mount it; `quloud stores` lists the disks")
    }

    /// Whether some of the newest backups can be restored only after a disk has been plugged in.
    func needsDisk() async throws -> Bool {
        guard context.stores.all.contains(where: { $0.attached == nil }) else { return false }
        return try await recoverability().backups.contains { $0.needsDisk == true }
    }

    package func store(named name: String) throws(Failure) -> KnownStore {
        if let found = context.stores.all.first(where: { $0.store.name == name }) { return found }
        throw Failure(.notFound, "there is no store named \(name)", hint: "run `quloud stores` to list the stores")
    }

    /// Nil without stores.
    package func storeStatuses() async throws -> [StoreStatus]? {
        guard !context.stores.isEmpty else { return nil }
        let (summary, current) = (try await context.catalog.summary(), try await currentStores())
        // A disk's open files are noticed only every few seconds, and a backup may write to it at any moment.
        let isBackingUp = board.work.contains { $0.kind == .backup }
        let staleSince = try await staleSince()
        let rehearsals = try await rehearsalRecords()
        let ahead = Set(try await storesAhead().map(\.id))
        let snapshots = try await context.catalog.snapshots()
        let statuses = context.stores.all.map { known in
            var status = StoreStatus(
                known, summary, isCurrent: current.contains(known.id), phrase: context.keys.headKey,
                now: context.time.now)
            if ahead.contains(known.id) { (status.isAhead, status.isCurrent) = (true, false) }
            if snapshots.going(to: known.id).isEmpty { status.hasNoSnapshot = true }
            status.replacedBy = heir(of: known)?.store.name
            let obstacle = obstacle(toReplacing: known)
            (status.replacementProblem, status.replacementHint) = (obstacle?.message, obstacle?.hint)
            status.staleSince = staleSince?.milliseconds
            status.rehearsalFailedAt = rehearsals[known.id.description]?.failure?.at.milliseconds
            if isBackingUp, known.writable != nil { status.mayUnplug = false }
            if rehearsing.target.value?.store?.id == known.id { status.mayUnplug = false }
            return status
        }
        return try await withRecords(statuses)
    }
}
