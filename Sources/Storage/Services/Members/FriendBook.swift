import QuloudCore
import Synchronization

/// Whom this node knows in its fabric.
package final class FriendBook: Sendable {
    private struct Listeners {
        var lastID: UInt64 = 0
        var all: [UInt64: AsyncStream<Void>.Continuation] = [:]
    }

    private let state = Mutex<Roster?>(nil)
    private let listeners = Mutex(Listeners())

    package init() {}

    package var roster: Roster? { state.withLock { $0 } }

    package func learn(_ roster: Roster) {
        state.withLock { $0 = roster }
        let waiting = listeners.withLock { Array($0.all.values) }
        for listener in waiting { listener.yield() }
    }

    /// Yields after each `learn` from now on. A slow reader gets one element for several.
    package func changes() -> AsyncStream<Void> {
        let (stream, listener) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let id = listeners.withLock { listeners in
            listeners.lastID += 1
            listeners.all[listeners.lastID] = listener
            return listeners.lastID
        }
        listener.onTermination = { [weak self] _ in self?.listeners.withLock { $0.all[id] = nil } }
        return stream
    }

    /// What people call a node; nil for a stranger.
    package func name(of node: NodeID) -> String? { roster?.names[node] }

    /// Who is called so.
    package func node(called name: String) -> NodeID? { roster?.names.first { $0.value == name }?.key }
}
