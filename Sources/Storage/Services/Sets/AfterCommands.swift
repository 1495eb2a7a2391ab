import QuloudCore
import QuloudSystem
import Synchronization

/// The sets whose `after` command is still owed, or has failed. It outlives the process: `after` often restarts a
/// service that `before` stopped.
package final class AfterCommands: Sendable {
    /// By set: what went wrong, or an empty text while the command has not run.
    package typealias State = [String: String]

    private let state: Mutex<State>
    private let save: @Sendable (State) throws -> Void

    /// - Parameter save: makes the state durable.
    package init(_ state: State = [:], save: @escaping @Sendable (State) throws -> Void = { _ in }) {
        self.state = Mutex(state)
        self.save = save
    }

    subscript(set: String) -> String? { state.withLock { $0[set] } }

    func expect(_ set: String) throws { try update(set, to: "") }

    func finish(_ set: String, problem: String?) throws { try update(set, to: problem) }

    private func update(_ set: String, to value: String?) throws {
        try state.withLock { state in
            state[set] = value
            try save(state)
        }
    }
}

extension OwnerService {
    /// In a task of its own: it may undo what the command before did, also when the backup is broken off.
    func runAfter(_ set: BackupSet, _ result: String, snapshot: String) async throws -> CommandReport? {
        guard !set.after.isEmpty else { return nil }
        let outcome = await Task {
            try await run(set.after, of: set, ["QULOUD_RESULT": result, "QULOUD_SNAPSHOT": snapshot])
        }.result
        let problem: String? =
            switch outcome {
            case .success(let report): report.hasFailed ? report.ending : nil
            case .failure(let error): "could not be started: \(Failure(explaining: error).message)"
            }
        if let problem {
            logger.tell(
                .commandFailed, "the `after` command of backup set \(set.name) failed",
                [.set: .string(set.name), .error: .string(problem)])
        }
        try sets.afterCommands.finish(set.name, problem: problem)
        return try outcome.get()
    }

    /// Runs the `after` commands that a crash or a power cut prevented.
    func runInterruptedCommands() async {
        for set in sets.all where sets.afterCommands[set.name] == "" {
            // A backup that has begun meanwhile runs the command itself. Failures are recorded by `runAfter`.
            await sets.whileIdle(set) { _ = try? await runAfter(set, "failed", snapshot: "") }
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
