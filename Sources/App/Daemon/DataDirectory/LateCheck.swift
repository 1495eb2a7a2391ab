import Glibc
import QuloudCore
import QuloudSQLite

/// The check of a large database after an unclean stop. It can take hours, so the role runs meanwhile.
package final class LateCheck: Sendable {
    private let hasFailed = Latest(false)

    /// Up to this size, a hard disk checks a database in a few seconds.
    static let earlyBytesMax = 4 << 20

    /// False once a check has failed: the next start then deals with the damage before the role runs.
    func postpones(_ database: String) -> Bool {
        var status = stat()
        return !hasFailed.value && stat(database, &status) == 0 && status.st_size > Self.earlyBytesMax
    }

    func run(on database: String, _ log: @Sendable (Note) -> Void) async throws {
        do {
            try await ClosedMark.checking(database, log) { try await IntegrityCheck.run(at: database) }
        } catch let error as DatabaseError {
            hasFailed.set(true)
            throw Failure(.failed, error.description)
        }
    }
}
