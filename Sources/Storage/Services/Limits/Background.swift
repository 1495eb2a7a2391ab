import QuloudCore
import QuloudRuntime
import Synchronization

/// Whether the node may start work by itself now. What a command asks for is done all the same.
package final class Background: Sendable {
    private struct Condition {
        /// Says no by failing; empty for none.
        var command: String
        var isRefused = false
        var askedAt: Duration?
    }

    /// Milliseconds since 1970.
    private struct Pause: Codable, Sendable {
        let since: Int64
        let until: Int64
    }

    private let time: any TimeSource
    private let commands: any CommandRunner
    private let pausedUntil = Latest<(end: Timestamp, uptime: Duration)?>(nil)
    private let condition: Mutex<Condition>
    private let file: StateFile<Pause>?

    package static let longest: Duration = .seconds(30 * 86_400)
    private static let askEvery: Duration = .seconds(60)

    /// - Parameter state: keeps a pause over a restart.
    package init(
        _ time: any TimeSource, onlyIf: String = "", commands: any CommandRunner, in state: StateDirectory? = nil
    ) {
        self.time = time
        self.commands = commands
        condition = Mutex(Condition(command: onlyIf))
        file = state.map { StateFile(json: "pause.json", in: $0, remedy: "delete it; that ends the pause") }
        guard let saved = file?.readOrDiscard(), saved.since >= 0, saved.until > max(saved.since, time.now.milliseconds)
        else { return }
        // A machine that boots with a clock in the past pauses no longer than was asked for.
        let left = min(saved.until - max(saved.since, time.now.milliseconds), Self.longest.wholeMilliseconds)
        pausedUntil.set((Timestamp(milliseconds: saved.until), time.uptime + .milliseconds(left)))
    }

    /// A clock that is set back meanwhile does not make the pause longer.
    /// - Throws: if the pause, which has begun all the same, would not outlast a restart.
    package func pause(until end: Timestamp) throws(Failure) {
        pausedUntil.set((end, time.uptime + end.since(time.now)))
        try file?.write(Pause(since: time.now.milliseconds, until: end.milliseconds))
    }
    package func resume() throws(Failure) {
        pausedUntil.set(nil)
        try file?.write(nil)
    }

    package func require(_ onlyIf: String) {
        condition.withLock { if $0.command != onlyIf { $0 = Condition(command: onlyIf) } }
    }

    /// Why the node starts nothing, as last known.
    package var hold: BackgroundHold? {
        if let (end, uptime) = pausedUntil.value, end > time.now, uptime > time.uptime {
            let left = time.now.advanced(by: uptime - time.uptime)
            return BackgroundHold(until: (end.since(left) > Limits.clockSkew ? left : end).milliseconds)
        }
        return condition.withLock { $0.isRefused ? BackgroundHold(command: $0.command) : nil }
    }

    /// The same, and runs the command again when its answer is old.
    package func isHeld() async -> Bool {
        let now = time.uptime
        let command: String? = condition.withLock { condition in
            guard !condition.command.isEmpty, condition.askedAt.map({ now - $0 >= Self.askEvery }) ?? true else {
                return nil
            }
            condition.askedAt = now
            return condition.command
        }
        if let command {
            let report = try? await commands.run(command, variables: [:], timeout: .seconds(30))
            condition.withLock { if $0.command == command { $0.isRefused = report?.hasFailed ?? true } }
        }
        return hold != nil
    }

    /// Makes each pause cover the work that runs from the web UI, except restores. Runs until cancelled.
    func extendPauses(to operations: OperationTable) async {
        for await _ in pausedUntil.changes() where hold?.until != nil {
            var paused: [Int] = []
            for operation in operations.all where operation.origin == .page && !operation.isPaused {
                guard operation.name != "restore", (try? await operations.pause(operation.id)) != nil else { continue }
                paused.append(operation.id)
            }
            while hold?.until != nil, (try? await time.sleep(for: .seconds(1))) != nil {}
            for id in paused { _ = try? operations.resume(id) }
        }
    }
}

package struct BackgroundHold: Codable, Sendable, Equatable {
    /// When the pause set by `quloud pause` ends.
    package var until: Int64?
    /// The `[limits] only_if` command, if it is holding back background work.
    package var command: String?
}
