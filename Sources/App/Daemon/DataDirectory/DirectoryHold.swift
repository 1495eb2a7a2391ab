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

    /// What `logger` tells goes into the journal, too.
    func recording(_ logger: Logger) -> Logger { logger.recording(journal.record) }

    func close() {
        file.flush()
        lock.close()
    }
}
