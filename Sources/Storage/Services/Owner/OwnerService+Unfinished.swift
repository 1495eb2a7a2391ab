import QuloudCore
import QuloudOwner

extension OwnerService {
    /// Prunes, and also drops what interrupted or failed backups have uploaded since the newest snapshot.
    package func pruneUnfinished(isDry: Bool, observer: @escaping Observer) async throws -> PruneResult {
        let (result, took) = try await timed {
            try await taking(.pruning, observer) { _ in
                try await history.watching {
                    try await Prune(context.forNewWork()).run(isDry: isDry, dropsUnfinished: true)
                }
            }
        }
        if !isDry { tell(result, took) }
        return result
    }
}
