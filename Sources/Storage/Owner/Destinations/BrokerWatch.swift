import QuloudCore
import Synchronization

/// Whether the broker refuses those who use it, and who is to be told: once when that lasts, once when it is over.
package final class BrokerWatch: Sendable {
    private struct State {
        /// Calls that are being refused now.
        var refused = 0
        var mended = 0
        /// Some call was refused since the broker was away, or did nothing.
        var wasAway = false
        var since: Duration = .zero
        /// What was told of this trouble; `nil` while it is too short to be worth a word.
        var told: Note?
        var listeners: [UInt64: @Sendable (Note) -> Void] = [:]
        var nextID: UInt64 = 0
    }

    /// A trouble that is over sooner concerns nobody.
    private static let worthAWord: Duration = .seconds(1)

    private let state = Mutex(State())

    package init() {}

    /// True while some call is refused.
    package var isInTrouble: Bool { state.withLock { $0.refused > 0 } }

    /// The same, unless the broker is only full, and so still passes chunks on.
    package var isAway: Bool { state.withLock { $0.refused > 0 && $0.wasAway } }

    /// How often the broker has come to work again: what was under way there may be lost.
    package var mended: Int { state.withLock(\.mended) }

    /// What was told of the trouble that lasts, if one does.
    package var problem: String? { state.withLock { $0.told?.text } }

    /// Tells `listener` from now on, at once of a trouble that lasts already.
    /// - Returns: for `stop`.
    package func listen(_ listener: @escaping @Sendable (Note) -> Void) -> UInt64 {
        let (id, told) = state.withLock { state in
            state.nextID += 1
            state.listeners[state.nextID] = listener
            return (state.nextID, state.told)
        }
        if let told { listener(told) }
        return id
    }

    package func stop(_ id: UInt64) { _ = state.withLock { $0.listeners.removeValue(forKey: id) } }

    /// For other waits that those who listen should know of.
    func tell(_ note: Note) { tell { _ in note } }

    /// A call was refused for the first time.
    func begins(at now: Duration) {
        state.withLock { state in
            if state.refused == 0 { state.since = now }
            state.refused += 1
        }
    }

    /// It was refused again.
    func persists(_ error: FabricError, at now: Duration) {
        tell { state in
            if error.kind != .full { state.wasAway = true }
            guard state.told == nil, now - state.since >= Self.worthAWord else { return nil }
            // What could not be sent says nothing to people when nothing can.
            let reason = error.kind == .unreachable ? "" : ": \(error.description)"
            state.told = Note(.brokerStuck, "\(Self.name(error.kind))\(reason); waiting")
            return state.told
        }
    }

    /// A call that was refused is so no more. The first that is mended ends the trouble for all: another that is refused still
    /// begins a new one.
    /// - Parameter isMended: the broker did what it was asked for; else whoever asked gave up.
    func ends(at now: Duration, isMended: Bool) {
        tell { state in
            state.refused -= 1
            if state.refused == 0, state.wasAway {
                state.wasAway = false
                if isMended { state.mended += 1 }
            }
            let (wasTold, since) = (state.told != nil, state.since)
            guard isMended || state.refused == 0 else { return nil }
            (state.told, state.since) = (nil, now)
            guard isMended, wasTold else { return nil }
            return Note(.brokerWorking, "the broker is working again after \((now - since).components.seconds) s")
        }
    }

    private func tell(_ change: (inout State) -> Note?) {
        let (note, listeners) = state.withLock { state in (change(&state), Array(state.listeners.values)) }
        guard let note else { return }
        for listener in listeners { listener(note) }
    }

    private static func name(_ kind: FabricError.Kind) -> String {
        switch kind {
        case .unable: "the broker is not working"
        case .full: "the broker has no space for more chunks"
        default: "the broker is unreachable"
        }
    }
}
