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
        let result = try await writeHistory(.forget(snapshots), observer: observer)
        logger.tell(
            .snapshotsForgotten, "forgot \(Wording.count(result.0.count, "snapshot"))",
            [.snapshots: .integer(result.0.count)])
        return result
    }

    /// - Parameter dropsUnfinished: also drops what interrupted or failed backups uploaded since the newest snapshot.
    package func prune(
        isDry: Bool, dropsUnfinished: Bool = false, observer: @escaping Observer
    ) async throws -> PruneResult {
        if context.releaseLock.isSuspended.value {
            observer(.note(Note(.workWaits, "waiting for the check of the catalog to finish")))
            try await context.releaseLock.isSuspended.wait { !$0 }
        }
        let (result, took) = try await timed {
            try await taking(.pruning, observer) { _ in
                try await history.watching {
                    try await Prune(context.forNewWork(), running: turnstile.subjects(of: .backup)).run(
                        isDry: isDry, dropsUnfinished: dropsUnfinished)
                }
            }
        }
        if !isDry { tell(result, took) }
        return result
    }

    /// Asks holders to let go of what nobody wants any more.
    package func release(isRoutine: Bool = false) async throws -> Releases {
        let result = try await history.watching { try await ReleaseChunks(context, isRoutine: isRoutine).run() }
        if result.released > 0 {
            logger.tell(
                .copiesReleased,
                "holders released \(Wording.count(result.released, "replica")) that no snapshot needs",
                [.replicas: .integer(result.released)])
        }
        return result
    }
}
