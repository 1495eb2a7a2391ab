import QuloudCore
import Synchronization

/// The holders that were connected when a recovery began, and that it waits for.
final class AwaitedHolders: Sendable {
    private let state: Mutex<(nodes: Set<NodeID>, givenUp: Set<NodeID>)>

    /// For one request. A node that answers nothing but greetings must not stop a recovery for ever.
    static let patience: Duration = .seconds(120)
    static let reconnectTime: Duration = .seconds(15)

    init(_ nodes: Set<NodeID>) { state = Mutex((nodes, [])) }

    var nodes: Set<NodeID> { state.withLock { $0.nodes } }
    var givenUp: Set<NodeID> { state.withLock { $0.givenUp } }

    func giveUp(_ node: NodeID) {
        state.withLock { state in
            state.nodes.remove(node)
            state.givenUp.insert(node)
        }
    }
}

extension OwnerContext {
    func awaiting(_ holders: AwaitedHolders) -> OwnerContext {
        var settings = settings
        settings.awaited = holders
        return with(settings)
    }
}
