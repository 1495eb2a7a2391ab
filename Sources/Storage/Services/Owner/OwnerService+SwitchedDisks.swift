import QuloudCore
import QuloudOwner

/// A set's `before` command may switch a disk on, or mount it.
extension OwnerService {
    /// For a disk to spin up and be mounted.
    private static let switchingTime: Duration = .seconds(30)

    private func awaitsDisk(_ set: BackupSet) -> Bool {
        context.stores.all.contains { $0.isAway && $0.ejectedAt == nil && set.reach.includes(store: $0.id) }
    }

    /// Opens the stores that the command has brought. It waits for them only if the backup would fail otherwise.
    func lookForDisks(of set: BackupSet) async throws {
        let end = context.time.uptime + Self.switchingTime
        while awaitsDisk(set) {
            await context.stores.lookAgain.value()
            guard context.hasNowhereToStore(set.reach), context.time.uptime < end else { return }
            try await context.time.sleep(for: .seconds(1))
        }
    }

    /// Whether a scheduled backup that has nowhere to go begins all the same. It does so once for each scheduled time,
    /// because the command may as well dump a database or stop a service.
    func mayBringDisk(_ set: BackupSet) -> Bool {
        guard !set.before.isEmpty, awaitsDisk(set), let schedule = set.schedule else { return false }
        let now = context.time.now
        return DueRule(newest: sets.lastFailure(of: set)).next(schedule, now: now) <= now
    }
}
