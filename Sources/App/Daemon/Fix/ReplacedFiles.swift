import Glibc
import QuloudCore
import QuloudSystem

/// What a fix has moved out of the way. It deletes nothing, and a step that fails puts everything back.
struct ReplacedFiles {
    private let folderName: String
    private var moves: [(from: String, to: String)] = []

    init(at moment: Timestamp) { folderName = "before-fix-\(moment.milliseconds)" }

    /// The folders that have the old files.
    var folders: [String] { Set(moves.map { Self.parent(of: $0.to) }).sorted() }

    /// Moves those that exist into a new folder in `folder`, so that nothing has to cross a file system.
    mutating func moveAway(_ names: [String], in folder: String) throws(Failure) {
        let present = names.filter { FileAccess.exists("\(folder)/\($0)") }
        guard !present.isEmpty else { return }
        let aside = "\(folder)/\(folderName)"
        try DataDirectory(path: aside).create()
        do throws(Errno) {
            for name in present {
                let move = (from: "\(folder)/\(name)", to: "\(aside)/\(name)")
                guard rename(move.from, move.to) == 0 else { throw Errno(errno, "move \(name)") }
                moves.append(move)
            }
            for path in [aside, folder] { try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY).sync() }
        } catch {
            throw Failure(
                .failed, "cannot move files aside in \(folder): \(error)",
                hint: "check the disk and the folder's permissions")
        }
    }

    /// Runs a step, and takes back its moves if it fails.
    mutating func undoingOnFailure(_ step: (inout ReplacedFiles) async throws -> Void) async throws {
        let earlier = moves.count
        do { try await step(&self) } catch {
            let stuck = putBack(after: earlier)
            guard !stuck.isEmpty else { throw error }
            let failure = Failure(explaining: error)
            let text = "these could not be moved back: \(stuck.joined(separator: ", "))"
            throw Failure(failure.kind, failure.messages + [text], hint: failure.hint)
        }
    }

    private mutating func putBack(after count: Int) -> [String] {
        let undone = moves[count...].reversed()
        moves.removeLast(undone.count)
        let stuck = undone.filter { rename($0.to, $0.from) != 0 }
        // Fails where something is left.
        for move in undone { rmdir(Self.parent(of: move.to)) }
        return stuck.map(\.to)
    }

    private static func parent(of path: String) -> String {
        String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)])
    }
}
