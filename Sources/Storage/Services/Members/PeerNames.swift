import QuloudCore
import QuloudOwner
import Synchronization

/// The member names that an owner uses in events and errors. The owner is opened before the node's `FriendBook`
/// exists, so `NodeServices` supplies the book later.
final class PeerNames: Sendable {
    private let friends = Mutex<FriendBook?>(nil)

    func use(_ book: FriendBook) { friends.withLock { $0 = book } }

    func name(of node: NodeID) -> String? { friends.withLock { $0 }?.name(of: node) }
}

extension OwnerService {
    /// Returns a function that gives a peer's member name, else its label, else the start of its id.
    func peerNaming() async -> @Sendable (NodeID) -> String {
        let known: [KnownNode] = (try? await context.catalog.nodes()) ?? []
        return { [peerNames] node in
            let label = known.first { $0.id == node }?.label ?? ""
            return peerNames.name(of: node) ?? (label.isEmpty ? "node \(node.short)" : label)
        }
    }

    /// Like `Failure(explaining:)`, with the names of the peers that the error is about.
    func explain(_ error: any Error) -> Failure {
        guard let error = error as? any PeerError else { return Failure(explaining: error) }
        return error.explain { peerNames.name(of: $0) }
    }
}
