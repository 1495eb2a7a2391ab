import QuloudCore
import QuloudRuntime
import Synchronization

/// The sets whose `after` command is still owed, or has failed. It outlives the process: `after` often restarts a
/// service that `before` stopped.
package final class AfterCommands: Sendable {
    /// By set: what went wrong, or an empty text while the command has not run.
    package typealias State = [String: String]

    private let state: Mutex<State>
    private let file: StateFile<State>?

    /// - Parameters:
    ///   - directory: nil keeps nothing.
    ///   - sets: if the file is damaged, each of them is reported.
    package init(in directory: StateDirectory? = nil, for sets: [BackupSet] = []) {
        file = directory.map { StateFile(json: "after-commands.json", in: $0, remedy: "delete it") }
        var known = State()
        do { known = try file?.read() ?? [:] } catch {
            for set in sets where !set.after.isEmpty { known[set.name] = "may not have run: \(error.message)" }
        }
        state = Mutex(known.filter { name, _ in sets.contains { $0.name == name } })
    }

    subscript(set: String) -> String? { state.withLock { $0[set] } }

    func expect(_ set: String) throws { try update(set, to: "") }

    func finish(_ set: String, problem: String?) throws { try update(set, to: problem) }

    private func update(_ set: String, to value: String?) throws {
        try state.withLock { state in
            state[set] = value
            try file?.write(state.isEmpty ? nil : state)
        }
    }
}

extension CommandReport {
    /// How a command that failed ended, with the last line of its output.
    var ending: String {
        let how = isTimedOut ? "timed out" : status.map { "exited with status \($0)" } ?? "was killed"
        return how + (output.split(separator: "\n").last.map { ": \($0)" } ?? "")
    }
}
