import QuloudControl
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Whoever works in a data directory has its lock, and writes its journal.
final class DirectoryHold: Sendable {
    let journal: EventJournal
    let hooks = HookBoard()
    private let file: JournalFile
    private let lock: DirectoryLock

    /// Writes to the journal as well.
    let logger: Logger

    init(_ directory: DataDirectory, logger: Logger) throws {
        lock = try DirectoryLock(Array(directory.path.utf8))
        let file = JournalFile(directory)
        let events = file.read()
        journal = EventJournal(events, now: { SystemTime().now }) { file.append($0) }
        self.file = file
        self.logger = logger.recording(journal.record)
        guard events.isEmpty, file.discardDamage() else { return }
        self.logger.noting(Note(.stateDamaged, subject: "events", "\(directory.events) is damaged; it starts anew"))
    }

    /// For a node that starts: a command such as `status` has the lock for a moment, and a health check runs it just then.
    static func awaiting(_ directory: DataDirectory, logger: Logger) async throws -> DirectoryHold {
        let end = ContinuousClock.now + .seconds(20)
        while true {
            do { return try DirectoryHold(directory, logger: logger) } catch {
                let isLocked = Failure(explaining: error).kind == .locked
                let isServed = directory.daemon.isThere
                guard isLocked, !isServed, ContinuousClock.now < end else { throw error }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }

    func close() {
        file.flush()
        lock.close()
    }
}
