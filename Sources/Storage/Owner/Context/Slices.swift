import QuloudCore
import Synchronization

/// The place of long work among the other work of its node.
package struct Turn: Sendable {
    /// Whether work that has not begun yet waits for this one.
    let isWanted: @Sendable () -> Bool
    /// Lets all waiting work go first.
    package let pass: @Sendable () async throws -> Void

    package init(isWanted: @escaping @Sendable () -> Bool, pass: @escaping @Sendable () async throws -> Void) {
        self.isWanted = isWanted
        self.pass = pass
    }

    /// Of work that nothing waits for.
    package static let unshared = Turn(isWanted: { false }, pass: {})
}

/// Says when long work has to end a slice: soon if new work waits, at once if the node stops, and otherwise at
/// each checkpoint.
final class Slices: Sendable {
    private struct State {
        var beganAt: Duration
        /// The length of the earlier slices since the last checkpoint.
        var worked = Duration.zero
    }

    private let time: any TimeSource
    private let turn: Turn
    private let interval: Duration
    private let isStopping: @Sendable () -> Bool
    private let state: Mutex<State>

    /// Work that is shorter than this is never interrupted.
    private static let shortest: Duration = .seconds(20)

    init(_ context: OwnerContext, turn: Turn, isStopping: @escaping @Sendable () -> Bool = { false }) {
        time = context.time
        self.isStopping = isStopping
        self.turn = turn
        interval = context.settings.checkpointInterval
        state = Mutex(State(beganAt: context.time.uptime))
    }

    var isDue: Bool {
        let state = state.withLock { $0 }
        let age = time.uptime - state.beganAt
        return state.worked + age >= interval || age >= Self.shortest && turn.isWanted() || isStopping()
    }

    /// Ends a slice, and returns whether it ends at a checkpoint.
    @discardableResult
    func end() -> Bool {
        state.withLock { state in
            state.worked += time.uptime - state.beganAt
            guard state.worked >= interval else { return false }
            state.worked = .zero
            return true
        }
    }

    /// Returns when it is the turn of the next slice.
    func beginNext() async throws {
        try await turn.pass()
        state.withLock { $0.beganAt = time.uptime }
    }
}
