import FoundationEssentials
import QuloudFiles
import QuloudServices

/// `failed-files.json`: the state of `FailedFiles`.
struct FailedFilesFile: Sendable {
    private let path: [UInt8]

    init(_ directory: DataDirectory) { path = Array((directory.path + "/failed-files.json").utf8) }

    /// A damaged file loses only the names: each snapshot has the number of its problems.
    func open(for sets: [BackupSet]) -> FailedFiles {
        let bytes = try? AtomicFile.read(path, sizeMax: 64 << 20)
        let state = bytes.flatMap { try? JSONDecoder().decode(FailedFiles.State.self, from: Data($0)) } ?? [:]
        return FailedFiles(state.filter { name, _ in sets.contains { $0.name == name } }) { [path] state in
            guard !state.isEmpty else { return _ = try AtomicFile.remove(path) }
            try AtomicFile.write(Array(try JSONEncoder().encode(state)), to: path, permissions: 0o600)
        }
    }
}
