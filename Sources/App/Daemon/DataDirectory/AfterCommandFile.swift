import FoundationEssentials
import QuloudCore
import QuloudFiles
import QuloudServices

/// `after-commands.json`: the state of `AfterCommands`. The file exists only while a command is owed or has failed.
struct AfterCommandFile: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.path + "/after-commands.json" }

    /// - Parameter sets: if the file is damaged, each of them is reported.
    func open(for sets: [BackupSet]) -> AfterCommands {
        var state: AfterCommands.State
        do {
            let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 16 << 20)
            state = try bytes.map { try JSONDecoder().decode(AfterCommands.State.self, from: Data($0)) } ?? [:]
        } catch {
            state = [:]
            for set in sets where !set.after.isEmpty { state[set.name] = "may not have run: \(path) cannot be read" }
        }
        return AfterCommands(state.filter { name, _ in sets.contains { $0.name == name } }) { try write($0) }
    }

    private func write(_ state: AfterCommands.State) throws {
        do {
            guard !state.isEmpty else { return _ = try AtomicFile.remove(Array(path.utf8)) }
            try AtomicFile.write(Array(try JSONEncoder().encode(state)), to: Array(path.utf8), permissions: 0o600)
        } catch {
            throw Failure(
                .failed, "cannot write \(path): \(error)", hint: "check the disk and the folder's permissions")
        }
    }
}
