import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// Work that frees space.
extension OwnerService {
    /// Forgets those of the snapshots that are not pinned by the time the history is written.
    /// - Returns: them, and how many holders keep the head that says so.
    @discardableResult
    package func forget(
        _ snapshots: Set<SnapshotID>, observer: @escaping Observer
    ) async throws -> (forgotten: Set<SnapshotID>, headCopies: Int) {
        let result: (forgotten: Set<SnapshotID>, headCopies: Int)
        do {
            result = try await writeHistory(.forget(snapshots), observer: observer)
        } catch let full as DestinationsFull {
            result = try await forget(snapshots, despite: full, observer)
        }
        logger.tell(
            .snapshotsForgotten, "forgot \(Wording.count(result.0.count, "snapshot"))",
            [.snapshots: .integer(result.0.count)])
        return result
    }

    /// Where not even the shorter list fits, the snapshots leave the catalog first, and the list follows into their space.
    private func forget(
        _ snapshots: Set<SnapshotID>, despite full: DestinationsFull, _ observer: @escaping Observer
    ) async throws -> (forgotten: Set<SnapshotID>, headCopies: Int) {
        guard !fullStores.isEmpty else { throw full }
        let written = try await changingHistory(observer) {
            try await HistoryWriter(context).writeLocally(.forget(snapshots))
        }
        _ = try await freeSpace(in: fullStores, observer)
        let copies = try await HeadKeeper(context).spread(written.head)
        guard !copies.stores.isEmpty else {
            throw Failure(
                .partly,
                "forgot \(Wording.count(written.forgotten.count, "snapshot")) on this machine, but a recovery would "
                    + "not know yet: \(explain(full).message)",
                hint: "the node writes the change as soon as there is space; \(explain(full).hint ?? "")")
        }
        return (written.forgotten, copies.kept.count)
    }

    /// - Parameter dropsUnfinished: also drops what interrupted or failed backups uploaded since the newest snapshot.
    package func prune(
        isDry: Bool, dropsUnfinished: Bool = false, observer: @escaping Observer
    ) async throws -> PruneResult {
        try await awaitCatalogCheck(observer)
        let (result, took) = try await timed {
            try await taking(.pruning, observer) { _ in
                let before = try await context.catalog.summary()
                let result = try await history.watching {
                    try await Prune(context, running: turnstile.subjects(of: .backup)).run(
                        isDry: isDry, dropsUnfinished: dropsUnfinished)
                }
                try await discountChunks(prunedSince: before)
                return result
            }
        }
        guard !isDry else { return result }
        tell(result, took)
        try await relieveFullStores(observer)
        return result
    }

    /// A store that went without chunks that are pruned now could otherwise miss as many new ones, and pass for complete.
    private func discountChunks(prunedSince before: CatalogSummary) async throws {
        let after = try await context.catalog.summary()
        for store in context.stores.all where store.record.outOfReach > 0 {
            let pruned = before.lacking(at: store.id) - after.lacking(at: store.id)
            guard pruned > 0 else { continue }
            try await context.note(about: store.id) { $0.outOfReach = max(0, $0.outOfReach - pruned) }
        }
    }

    /// Nothing is dropped on the word of a catalog that may be damaged.
    func awaitCatalogCheck(_ observer: Observer) async throws {
        guard context.releaseLock.isSuspended.value else { return }
        observer(.note(Note(.workWaits, "waiting for the check of the catalog to finish")))
        try await context.releaseLock.isSuspended.wait { !$0 }
    }

    /// Asks holders to let go of what nobody wants any more.
    package func release(isRoutine: Bool = false) async throws -> Releases {
        let result = try await history.watching { try await ReleaseChunks(context, isRoutine: isRoutine).run() }
        if result.released > 0 {
            for store in fullStores { _ = try await emptyTrash(of: store) }
            logger.tell(
                .copiesReleased,
                "holders released \(Wording.count(result.released, "replica")) that no snapshot needs",
                [.replicas: .integer(result.released)])
        }
        return result
    }
}
