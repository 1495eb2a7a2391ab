import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem

/// Whoever works in a data directory has its lock, and writes its journal.
final class DirectoryHold: Sendable {
    let journal: EventJournal
    let hooks = HookBoard()
    private let file: JournalFile
    private let lock: DirectoryLock

    init(_ directory: DataDirectory) throws {
        lock = try DirectoryLock(Array(directory.path.utf8))
        let file = JournalFile(directory)
        journal = EventJournal(file.read(), now: { SystemTime().now }) { file.append($0) }
        self.file = file
    }

    /// For a node that starts: a command such as `status` has the lock for a moment, and a health check runs it just then.
    static func awaiting(_ directory: DataDirectory) async throws -> DirectoryHold {
        let end = ContinuousClock.now + .seconds(20)
        while true {
            do { return try DirectoryHold(directory) } catch {
                let isLocked = Failure(explaining: error).kind == .locked
                let isServed = RunningNode(socket: directory.controlSocket).isThere
                guard isLocked, !isServed, ContinuousClock.now < end else { throw error }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }

    /// What `logger` tells goes into the journal, too.
    func recording(_ logger: Logger) -> Logger { logger.recording(journal.record) }

    func close() {
        file.flush()
        lock.close()
    }
}
