import CSQLite
import QuloudSystem
import Synchronization

/// Checks a database that is in use, on a connection of its own, so that no other call waits for it.
package enum IntegrityCheck {
    private final class Stop: Sendable {
        let isWanted = Atomic(false)
    }

    private static let pool = BlockingPool(label: "quloud.integrity", width: 2)

    /// - Throws: `DatabaseError`; `CancellationError`.
    package static func run(at path: String) async throws {
        let stop = Stop()
        do {
            try await withTaskCancellationHandler {
                try await pool.run { try check(path, until: stop) }
            } onCancel: {
                stop.isWanted.store(true, ordering: .relaxed)
            }
        } catch {
            try Task.checkCancellation()
            throw error
        }
    }

    private static func check(_ path: String, until stop: Stop) throws(DatabaseError) {
        let (database, handle) = try Database.plain(path, SQLITE_OPEN_READONLY)
        defer { withExtendedLifetime((database, stop)) {} }
        database.setBusyTimeout(milliseconds: Database.Options().busyTimeoutMilliseconds)
        sqlite3_progress_handler(
            handle, 100,
            { pointer in
                guard let pointer else { return 0 }
                return Unmanaged<Stop>.fromOpaque(pointer).takeUnretainedValue().isWanted.load(ordering: .relaxed)
                    ? 1 : 0
            }, Unmanaged.passUnretained(stop).toOpaque())
        try database.script("PRAGMA cache_size = -\(Database.Options().cacheKibibytes)", operation: "configure")
        try database.checkIntegrity()
    }
}
