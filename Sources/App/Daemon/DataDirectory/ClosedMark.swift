import Glibc
import QuloudCore
import QuloudFiles
import QuloudPresentation
import QuloudSystem

/// A file that tells that a database was closed well. It is taken away before the database is opened, so that after a crash
/// it is missing, and so it is when the disk has no room for it.
struct ClosedMark: Sendable {
    let path: String

    /// Whether a file has changed since the mark was put, as when an older copy has taken its place.
    func predates(_ file: String) -> Bool {
        guard let marked = Self.lastChange(of: path), let changed = Self.lastChange(of: file) else { return false }
        return marked < changed
    }

    /// Unlike the modification time, this cannot be copied from another file.
    private static func lastChange(of path: String) -> (Int, Int)? {
        var status = stat()
        return stat(path, &status) == 0 ? (status.st_ctim.tv_sec, status.st_ctim.tv_nsec) : nil
    }

    /// Removes the mark, durably; false when there was none.
    func take() throws -> Bool {
        do {
            return try AtomicFile.remove(Array(path.utf8))
        } catch {
            throw Failure(
                .failed, "cannot remove \(path): \(error)", hint: "check the disk and the folder's permissions")
        }
    }

    /// Closes a database, and puts the mark when that went well.
    /// - Parameter isWhole: false leaves the mark away, so that the next start checks.
    func closing(isWhole: Bool = true, _ close: () async throws -> Void) async {
        do {
            try await close()
            if isWhole { try AtomicFile.write([], to: Array(path.utf8), permissions: 0o600) }
        } catch {
            // Without the mark the next start checks: that is all that is to be done about it.
        }
    }

    /// Checks a database that was not closed well.
    static func checking(
        _ database: String, _ log: @Sendable (Note) -> Void, _ check: () async throws -> Void
    ) async throws {
        let time = SystemTime()
        let start = time.uptime
        try await check()
        let took = HumanText.duration(time.uptime - start)
        let text = "checked the database in \(took) after an unclean shutdown; no errors found"
        log(Note(.databaseChecked, subject: database, text))
    }
}
