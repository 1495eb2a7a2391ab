import QuloudCore
import QuloudHolder
import QuloudOwner

/// A full own store frees what it may, and the work that found it full is tried once more. Only what is left after that
/// is an error or a finding. Holders are left alone: their deletion lock and their trash protect against an intruder.
extension OwnerService {
    /// The own stores that are attached, and have refused a write for lack of space.
    var fullStores: [KnownStore] {
        context.stores.writable.filter { $0.status.writability.value == .full }
    }

    /// Must not be called during other work of this service, because freeing space waits for its turn.
    /// - Parameters:
    ///   - isRepeatable: false for work that can only be done once. The space is then freed for the next.
    ///   - appliesPolicies: first forgets what the sets' policies do not keep, which otherwise waits for a backup.
    func makingSpace<Value>(
        for retried: RetriedWork? = nil, isRepeatable: Bool = true, appliesPolicies: Bool = false,
        _ observer: @escaping Observer,
        _ work: () async throws -> Value
    ) async throws -> Value {
        do {
            return try await work()
        } catch  where error is any PeerError || error is FabricError {
            // With several destinations, the error is that of the last one to fail.
            let full = fullStores
            let hasForgotten = appliesPolicies && !full.isEmpty ? try await applyPolicies(observer) : false
            guard try await freeSpace(in: full, for: retried, observer) || hasForgotten, isRepeatable else {
                throw (error as? DestinationsFull)?.updated(in: context) ?? error
            }
            return try await work()
        }
    }

    /// Returns whether any snapshot was forgotten. As after a backup, older snapshots go only if the newest can take
    /// their place. A failure is reported, and does not hide that the store is full.
    private func applyPolicies(_ observer: @escaping Observer) async throws -> Bool {
        var hasForgotten = false
        do {
            for set in sets.all where !set.keep.isEmpty && !sources.isUndecided.value(set.name) {
                guard try await !forgetByRule(of: set, isDry: true, observer: observer).gone.isEmpty else { continue }
                let newest = try await recoverability().backups.filter { $0.kind == .set && $0.name == set.name }
                guard !newest.isEmpty, newest.allSatisfy(\.isProtected) else { continue }
                if try await !forgetByRule(of: set, observer: observer).gone.isEmpty { hasForgotten = true }
            }
        } catch {
            try Task.checkCancellation()
            observer(.note(Note(.ownStoreFailed, "cannot apply the retention policies: \(explain(error).message)")))
        }
        return hasForgotten
    }

    /// After work that went on without a full store: frees space in it, and gives it what it has missed.
    func relieveFullStores(_ observer: @escaping Observer) async throws {
        guard !fullStores.isEmpty else { return }
        let current = try await filledStores()
        var due: [KnownStore] = []
        for store in fullStores where !current.contains(store.id) {
            if try await mayHaveMoreToFree(store) { due.append(store) }
        }
        if try await freeSpace(in: due, observer) { try await fillStores(observer) }
    }

    /// For a prune that the user has asked to make room in this store.
    func giveUpOldSnapshots(in store: KnownStore, _ observer: @escaping Observer) async throws {
        try await freeSpaceOnRequest(in: store, sparesSnapshot: false, observer)
        try await fillStores(observer)
    }

    /// What `giveUpOldSnapshots` would do.
    func forecastRoom(in store: KnownStore, _ observer: @escaping Observer) async throws -> RoomForecast {
        let context = await workContext()
        return try await taking(.pruning, observer) { _ in
            let running = turnstile.subjects(of: .backup)
            let prune = try await history.watching { try await StorePrune(context, running: running, retried: nil) }
            var bytes: Int64 = 0
            var last: PackID?
            while let index = store.holder?.context.index {
                try Task.checkCancellation()
                let packs = try await index.packs(.after(last), limit: 16).map(\.pack)
                guard !packs.isEmpty else { break }
                let page = try await index.holdings(in: packs)
                let needed = try await prune.needed(among: page.map(\.chunk))
                bytes += page.filter { !needed.contains($0.chunk) }.reduce(0) { $0 + Int64($1.storedSize) }
                last = packs.last
            }
            let sparesSnapshot = try await prune.sparesSnapshot(at: store.id)
            return RoomForecast(store: store.store.name, bytes: bytes, deletesLastSnapshot: !sparesSnapshot)
        }
    }

    /// Returns whether any space was freed. A failure is reported, and does not hide that the store is full.
    func freeSpace(
        in stores: [KnownStore], for retried: RetriedWork? = nil, _ observer: @escaping Observer
    ) async throws -> Bool {
        guard !stores.isEmpty else { return false }
        try await awaitCatalogCheck(observer)
        do {
            return try await deleteUnneeded(in: stores, for: retried, sparesSnapshot: true, observer)
        } catch {
            try Task.checkCancellation()
            let names = stores.map(\.store.name).joined(separator: ", ")
            observer(
                .note(Note(.ownStoreFailed, subject: "store \(names)", "cannot free space: \(explain(error).message)")))
            return false
        }
    }

    /// For a command whose purpose is to free space, and which therefore fails if that does.
    /// - Parameter forgotten: how many snapshots the command has already forgotten.
    func freeSpaceOnRequest(
        in store: KnownStore, sparesSnapshot: Bool, forgotten: Int = 0, _ observer: @escaping Observer
    ) async throws {
        try await awaitCatalogCheck(observer)
        do {
            _ = try await deleteUnneeded(in: [store], for: nil, sparesSnapshot: sparesSnapshot, observer)
        } catch {
            try Task.checkCancellation()
            let name = store.store.name
            let done = forgotten > 0 ? "forgot \(Wording.count(forgotten, "snapshot")), but " : ""
            throw Failure(
                forgotten > 0 ? .partly : .failed,
                "\(done)cannot free space in store \(name): \(explain(error).message)",
                hint: "once that is fixed, `quloud stores room \(Wording.argument(name))` shows what is left to free")
        }
        guard let why = try await store.holder?.context.archivalOfDeadBlobs() else { return }
        throw Failure(
            .partly,
            "some unneeded data stays in store \(store.store.name), in objects that also have needed data: \(why)",
            hint: "remove the lifecycle rule that archives objects; once they can be read, run "
                + "`quloud stores room \(Wording.argument(store.store.name)) unneeded`")
    }

    /// - Parameter sparesSnapshot: leaves a store as it is if it would have no whole snapshot afterwards.
    private func deleteUnneeded(
        in stores: [KnownStore], for retried: RetriedWork?, sparesSnapshot: Bool, _ observer: @escaping Observer
    ) async throws -> Bool {
        let context = await workContext()
        return try await taking(.pruning, observer) { observer in
            let running = turnstile.subjects(of: .backup)
            let prune = try await history.watching { try await StorePrune(context, running: running, retried: retried) }
            var hasFreed = false
            for store in stores {
                let keepsOld = sparesSnapshot ? try await !prune.sparesSnapshot(at: store.id) : false
                try await context.note(keepsOldSnapshots: keepsOld, in: store.id)
                if keepsOld {
                    if try await emptyTrash(of: store) > 0 { hasFreed = true }
                } else if try await freeSpace(in: store, by: prune, context, observer) {
                    hasFreed = true
                }
            }
            return hasFreed
        }
    }

    private func freeSpace(
        in store: KnownStore, by prune: StorePrune, _ context: OwnerContext, _ observer: @escaping Observer
    ) async throws -> Bool {
        let filling = FillStores(context, tree: tree, observer: observer)
        try await prune.dropCopies(at: store.id)
        // A head that leads to nothing deleted is better, so it goes first if it fits. Nothing else is worth giving a
        // store a head before its data.
        let isHeadDue = try await context.catalog.pendingReleases()[store.id] != nil
        if isHeadDue { try await filling.giveHistory(to: store) }
        try await prune.release(at: store.id)
        let freed = try await emptyTrash(of: store)
        if isHeadDue { try await filling.giveHistory(to: store) }
        guard freed > 0 else { return false }
        let text = "deleted \(Wording.bytes(freed)) that no snapshot needs, to make room"
        observer(.note(Note(.copiesReleased, subject: "store \(store.store.name)", text)))
        return true
    }

    /// Returns how many bytes it deleted. If there are any, only the next write can tell whether the store is still full.
    func emptyTrash(of store: KnownStore) async throws -> Int64 {
        guard let holder = store.holder?.context else { return 0 }
        let freed = try await ExpireLeases(holder).emptyTrashNow()
        if freed > 0 { context.destinations.apply(.writeSucceeded, to: store.id) }
        return freed
    }

    /// Finding out what is needed reads every manifest, so a store that is too small must not cause it again and again.
    private func mayHaveMoreToFree(_ store: KnownStore) async throws(CatalogError) -> Bool {
        let pruned = try await context.catalog.pendingReleases()[store.id]?.copies ?? 0
        let attempt = FreeingAttempt(head: try await context.catalog.head()?.sequence, prunedCopies: pruned)
        defer { freeingAttempts.update { $0[store.id] = attempt } }
        return freeingAttempts.value[store.id] != attempt
    }

    struct FreeingAttempt: Sendable, Equatable {
        let head: UInt64?
        let prunedCopies: Int
    }
}
