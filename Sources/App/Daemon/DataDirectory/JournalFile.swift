import Dispatch
import FoundationEssentials
import Glibc
import QuloudFiles
import QuloudServices
import QuloudSystem

/// `events`: the node's journal, one JSON object in each line, the oldest first. A node that is killed loses nothing of it; a machine that
/// loses its power may lose the last lines, which nothing depends on.
final class JournalFile: Sendable {
    private let path: String
    /// What is written waits here, and nobody waits for the disk.
    private let queue = DispatchQueue(label: "quloud.journal")
    /// Twice what is kept of an ordinary one; then the file is written anew.
    private static let sizeMax = 4 << 20

    init(_ directory: DataDirectory) { path = directory.events }

    /// The oldest first. Lines that a crash cut off are left out.
    func read() -> [JournalEvent] {
        guard let bytes = try? AtomicFile.read(Array(path.utf8), sizeMax: 4 * Self.sizeMax) else { return [] }
        let decoder = JSONDecoder()
        return bytes.split(separator: UInt8(ascii: "\n")).compactMap {
            try? decoder.decode(JournalEvent.self, from: Data($0))
        }
    }

    /// Call it if no event could be read. Empties a file that has something else in it, and returns whether it had.
    func discardDamage() -> Bool {
        guard (try? AtomicFile.read(Array(path.utf8), sizeMax: 0)) == nil, FileAccess.exists(path) else {
            return false
        }
        shorten()
        return true
    }

    func append(_ event: JournalEvent) {
        queue.async { [self] in
            guard let line = try? Self.line(event),
                let file = try? FileDescriptor.open(
                    Array(path.utf8), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW, mode: 0o600)
            else { return }
            // A line that a crash cut off must not take this one with it.
            let size = withExtendedLifetime(file) {
                let size = lseek(file.number, 0, SEEK_END)
                let bytes = size > 0 ? [UInt8(ascii: "\n")] + line : line
                _ = bytes.withUnsafeBytes { write(file.number, $0.baseAddress, $0.count) }
                return size
            }
            if size > Self.sizeMax { shorten() }
        }
    }

    /// Returns once all is written.
    func flush() { queue.sync {} }

    /// To half of that at most: else it would be written anew for each event.
    private func shorten() {
        var lines = JournalRule.kept(read()).compactMap { try? Self.line($0) }
        var size = lines.reduce(0) { $0 + $1.count + 1 }
        while size > Self.sizeMax / 2, !lines.isEmpty { size -= lines.removeFirst().count + 1 }
        try? AtomicFile.write(
            Array(lines.joined(separator: [UInt8(ascii: "\n")])), to: Array(path.utf8), permissions: 0o600)
    }

    private static func line(_ event: JournalEvent) throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return Array(try encoder.encode(event))
    }
}
