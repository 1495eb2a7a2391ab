import QuloudCore
import QuloudOwner

extension OwnerService {
    /// Refuses a backup that would bury snapshots under the older files of an earlier restore.
    func requireRestored(_ series: Series) async throws {
        guard let hold = sources.restoreHold.value else { return }
        let unrestored = try hold.unrestored(among: try await context.catalog.snapshots())
        guard let newer = unrestored.first(where: { $0.series == series }).map(NewerSnapshot.init) else { return }
        throw Failure(
            .history,
            "\(newer.backup) was not backed up: newer snapshots of it have arrived, and have not been restored",
            hint: "run `\(newer.restoreCommand)`, which replaces files that differ; "
                + "to keep the files as they are, run `\(newer.acceptCommand)` and back up again")
    }
}
