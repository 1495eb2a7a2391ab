import QuloudCore
import QuloudMembership
import QuloudOwner
import Synchronization

extension OwnerService {
    /// Returns a function that gives a peer's member name, else its label, else the start of its id.
    package func peerNaming() async -> @Sendable (NodeID) -> String {
        let known: [KnownNode] = (try? await context.catalog.nodes()) ?? []
        return { [friends, stores = context.stores, table = context.destinations] node in
            if let store = stores[node] { return store.store.name }
            if table[node].kind == .stranger { return Strangers.namePrefix + node.short }
            let label = known.first { $0.id == node }?.label ?? ""
            return friends.name(of: node) ?? (label.isEmpty ? "node \(node.short)" : label)
        }
    }

    /// Like `Failure(explaining:)`, with the names of the peers that the error is about.
    package func explain(_ error: any Error) -> Failure {
        guard let error = error as? any PeerError else { return Failure(explaining: error) }
        return error.explain { friends.name(of: $0) }
    }
}
