import QuloudCore
import QuloudOwner

extension OwnerService {
    /// Refuses a backup that would bury snapshots under the older files of an earlier restore.
    func requireRestored(_ series: Series) async throws {
        guard let hold = sources.restoreHold.value else { return }
        let unrestored = try hold.unrestored(among: try await context.catalog.snapshots())
        guard let newer = try unrestored.first(where: { $0.series == series }).map(hold.newer) else { return }
        throw Failure(
            .history,
            "\(newer.backup) was not backed up: newer snapshots of it have arrived, and have not been restored",
            hint: "\(newer.advice) and back up again")
    }
}
