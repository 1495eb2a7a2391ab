import QuloudCore
import Synchronization

/// Warns once, as soon as a backup has seen more new data than the holders have space for.
final class SpaceForecast: Sendable {
    private let context: OwnerContext
    /// The size of the newest snapshot of each set. Only growth beyond that is certainly new.
    private let storedBytes: Int64
    private let hasWarned = Atomic(false)

    init(_ context: OwnerContext, for task: BackupTask) async throws {
        self.context = context
        // An object shares nothing with earlier snapshots.
        let isObject = !task.checksSource && task.notes.tags.contains(Snapshot.objectTag)
        let backups = isObject ? [] : try await context.catalog.allSnapshots().filter { !$0.isOfObject }
        storedBytes = backups.newestOfEach.reduce(0) { $0 + $1.bytes }
    }

    /// Passes on `progress`, after the warning if it is due.
    func report(_ progress: BackupProgress, to observer: Observer) {
        warn(about: progress, observer)
        observer(.backup(progress))
    }

    /// Progress is reported only now and then, so a backup that fails early may not have been judged yet.
    func warn(about progress: BackupProgress, _ observer: Observer) {
        guard context.settings.reach.includesMembers else { return }
        // Measured against what is left, so what was uploaded already must not count again.
        let holes = progress.holeBytes
        let total = max(progress.countedBytes - max(progress.countedHoleBytes, holes), progress.bytes - holes)
        let ahead = total - max(storedBytes, progress.securedBytes - holes)
        if let note = context.destinations.table.spaceWarning(adding: ahead, with: context.settings),
            !hasWarned.exchange(true, ordering: .relaxed)
        {
            observer(.note(note))
        }
    }
}
