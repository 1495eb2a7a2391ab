import QuloudCore
import QuloudSystem
import Synchronization

/// Whether the owner's node may do anything by itself now. Whatever somebody asks for is done all the same.
package final class Background: Sendable {
    private struct State {
        var pausedUntil: Timestamp?
        /// What the configured command said.
        var isRefused = false
        var askedAt: Duration?
    }

    private let time: any TimeSource
    private let commands: any CommandRunner
    /// Says no by failing; empty for none.
    private let onlyIf: String
    private let state = Mutex(State())

    private static let askEvery: Duration = .seconds(60)

    package init(_ time: any TimeSource, onlyIf: String, commands: any CommandRunner) {
        self.time = time
        self.onlyIf = onlyIf
        self.commands = commands
    }

    package func pause(until end: Timestamp) { state.withLock { $0.pausedUntil = end } }
    package func resume() { state.withLock { $0.pausedUntil = nil } }

    /// Why nothing is done by itself, as last known.
    package var hold: BackgroundHold? {
        state.withLock { state in
            if let end = state.pausedUntil, end > time.now { return BackgroundHold(until: end.milliseconds) }
            return state.isRefused ? BackgroundHold(command: onlyIf) : nil
        }
    }

    /// The same, and asks the command again when its word is old.
    func isHeld() async -> Bool {
        let now = time.uptime
        let mustAsk = state.withLock { state in
            guard !onlyIf.isEmpty, state.askedAt.map({ now - $0 >= Self.askEvery }) ?? true else { return false }
            state.askedAt = now
            return true
        }
        if mustAsk {
            let report = try? await commands.run(onlyIf, variables: [:], timeout: .seconds(30))
            state.withLock { $0.isRefused = report?.hasFailed ?? true }
        }
        return hold != nil
    }
}

package struct BackgroundHold: Codable, Sendable, Equatable {
    /// When the pause set by `quloud pause` ends.
    package var until: Int64?
    /// The `[limits] only_if` command, if it is holding back background work.
    package var command: String?
}
