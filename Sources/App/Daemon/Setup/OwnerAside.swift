import Glibc
import QuloudCore
import QuloudFiles
import QuloudSystem

/// The owner that was here before a recovery: its catalog and its key, beside the new ones until the recovery is complete. The mark of the
/// recovery names it, so that whoever comes after an interruption can put it back.
struct OwnerAside: Sendable {
    private let directory: DataDirectory
    /// Of its catalog.
    private let path: String

    /// Named by a moment.
    init(_ directory: DataDirectory, at moment: Timestamp) {
        self.directory = directory
        path = "\(directory.catalog).before-\(moment.milliseconds)"
    }

    /// Of a recovery that was interrupted, if there was an owner before.
    init?(interruptedIn directory: DataDirectory) throws(Errno) {
        let mark = try AtomicFile.read(Array(directory.recoveryMark.utf8), sizeMax: 8192) ?? []
        guard !mark.isEmpty else { return nil }
        self.directory = directory
        path = String(decoding: mark, as: UTF8.self)
    }

    /// For the mark.
    var name: [UInt8] { Array(path.utf8) }
    var catalog: String { path }
    var key: OwnerKeyFile { OwnerKeyFile(path: path + "-owner.key") }

    /// The key goes last, and comes back first: while it is aside, whatever has the old names is of the recovery.
    private var parts: [(here: String, aside: String)] {
        ["-wal", "-shm", ""].map { (directory.catalog + $0, path + $0) } + [(directory.ownerKey, key.path)]
    }

    /// May be repeated.
    func moveAway() throws(Errno) {
        guard access(key.path, F_OK) != 0 else { return }
        for (here, aside) in parts where access(here, F_OK) == 0 { try move(here, to: aside) }
    }

    func putBack() throws(Errno) {
        for (here, aside) in parts.reversed() where access(aside, F_OK) == 0 { try move(aside, to: here) }
    }

    /// The catalog stays, for whoever wants to look at it.
    func complete() throws(Errno) { _ = try AtomicFile.remove(Array(key.path.utf8)) }

    private func move(_ old: String, to new: String) throws(Errno) {
        guard rename(old, new) == 0 else { throw Errno(errno, "move \(old)") }
        try FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY).sync()
    }
}
