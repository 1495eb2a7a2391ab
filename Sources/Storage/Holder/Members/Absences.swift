import QuloudCore
import Synchronization

/// Owners that asked to be missed when nothing is heard of them for some time.
package final class Absences: Sendable {
    package struct Expected: Sendable, Equatable {
        package var lastHeard: Timestamp
        /// After so long somebody should look.
        package var span: Duration
        package init(lastHeard: Timestamp, span: Duration) { (self.lastHeard, self.span) = (lastHeard, span) }
    }

    private struct State {
        var expected: [NodeID: Expected]
        /// As what was kept last says.
        var kept: [NodeID: Expected]
    }
    private let state: Mutex<State>
    private let keep: @Sendable ([NodeID: Expected]) throws -> Void
    /// A node that has just started has not listened long enough to miss anybody.
    package static let listening: Duration = .seconds(3600)
    private static let spanMax: Duration = .seconds(366 * 86_400)

    /// - Parameter keep: makes what is known durable; not each time that somebody is heard.
    package init(
        _ expected: [NodeID: Expected] = [:], keep: @escaping @Sendable ([NodeID: Expected]) throws -> Void = { _ in }
    ) {
        state = Mutex(State(expected: expected, kept: expected))
        self.keep = keep
    }

    /// - Parameter span: zero for an owner that does not want to be missed; nil for one that did not say.
    package func heard(_ node: NodeID, within span: Duration?, at now: Timestamp) throws {
        try state.withLock { state in
            let span = span ?? state.expected[node]?.span ?? .zero
            state.expected[node] = span > .zero ? Expected(lastHeard: now, span: min(span, Self.spanMax)) : nil
            let (new, old) = (state.expected[node], state.kept[node])
            if let new, let old, new.span == old.span, now.since(old.lastHeard) < Self.listening { return }
            guard new != old else { return }
            try keep(state.expected)
            state.kept = state.expected
        }
    }

    /// - Parameter uptime: for how long this node has listened.
    package func missed(at now: Timestamp, listeningFor uptime: Duration) -> [NodeID: Expected] {
        guard uptime >= Self.listening else { return [:] }
        return state.withLock { $0.expected.filter { now.since($0.value.lastHeard) > $0.value.span } }
    }
}
