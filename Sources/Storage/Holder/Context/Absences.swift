import QuloudCore
import QuloudRuntime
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
    private let file: StateFile<[NodeID: Expected]>?
    /// A node that has just started has not listened long enough to miss anybody.
    package static let listening: Duration = .seconds(3600)
    private static let spanMax: Duration = .seconds(366 * 86_400)

    /// - Parameter directory: nil keeps nothing. It is not written each time that an owner is heard.
    package init(in directory: StateDirectory? = nil) {
        file = directory?.expectedOwners
        let expected = file?.readOrDiscard() ?? [:]
        state = Mutex(State(expected: expected, kept: expected))
    }

    /// - Parameter span: zero for an owner that does not want to be missed; nil for one that did not say.
    package func heard(_ node: NodeID, within span: Duration?, at now: Timestamp) throws {
        try state.withLock { state in
            let span = span ?? state.expected[node]?.span ?? .zero
            state.expected[node] = span > .zero ? Expected(lastHeard: now, span: min(span, Self.spanMax)) : nil
            let (new, old) = (state.expected[node], state.kept[node])
            if let new, let old, new.span == old.span, old.lastHeard.isWithin(Self.staleness(span), before: now) {
                return
            }
            guard new != old else { return }
            try file?.write(state.expected)
            state.kept = state.expected
        }
    }

    /// How old the file's time may become. After a restart an owner is missed that much early, but the disk sleeps.
    private static func staleness(_ span: Duration) -> Duration { max(listening, min(span / 8, DailyHour.day)) }

    /// - Parameter uptime: for how long this node has listened.
    package func missed(at now: Timestamp, listeningFor uptime: Duration) -> [NodeID: Expected] {
        guard uptime >= Self.listening else { return [:] }
        // Without a usable time, the silence has lasted for as long as this node has listened.
        let known = state.withLock(\.expected).mapValues {
            Expected(lastHeard: $0.lastHeard.ifPast(at: now) ?? now.advanced(by: .zero - uptime), span: $0.span)
        }
        return known.filter { now.since($0.value.lastHeard) > $0.value.span }
    }
}

extension StateDirectory {
    /// Each line has a node id, seconds, and the time in milliseconds at which the owner was last heard.
    fileprivate var expectedOwners: StateFile<[NodeID: Absences.Expected]> {
        StateFile(lines: "expected", in: self, remedy: "an owner that is offline now is not missed until it returns") {
            guard $0.count == 3, let node = NodeID(hex: $0[0]), let seconds = UInt32($0[1]), let heard = Int64($0[2])
            else { return nil }
            return (node, Absences.Expected(lastHeard: Timestamp(milliseconds: heard), span: .seconds(Int64(seconds))))
        } encode: {
            "\($0) \($1.span.components.seconds) \($1.lastHeard.milliseconds)"
        }
    }
}
