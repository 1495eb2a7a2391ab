import QuloudCore
import Synchronization

/// Tells an owner's friends from the holders of an open network. Whoever is not known as a friend is a stranger, so a
/// made-up id never passes for a friend.
package final class Strangers: Sendable {
    private struct State {
        var listed: Set<NodeID> = []
        var listedAt: Duration?
        /// They answer in the members' account without being on the roster.
        var neighbours: Set<NodeID> = []
    }

    /// A stranger is called by this and the beginning of its id.
    package static let namePrefix = "stranger-"

    private let state = Mutex(State())
    private let isMember: @Sendable (NodeID) -> Bool
    private let askHost: @Sendable () async throws(FabricError) -> [NodeID]
    private let time: any TimeSource

    /// - Parameter askHost: for the holders that this owner may use.
    package init(
        time: any TimeSource, isMember: @escaping @Sendable (NodeID) -> Bool,
        askHost: @escaping @Sendable () async throws(FabricError) -> [NodeID]
    ) {
        self.time = time
        self.isMember = isMember
        self.askHost = askHost
    }

    package func contains(_ node: NodeID) -> Bool {
        !isMember(node) && !state.withLock { $0.neighbours.contains(node) }
    }

    /// The host has let it in, so its id has cost a proof of work.
    func isListed(_ node: NodeID) -> Bool { contains(node) && state.withLock { $0.listed.contains(node) } }

    func note(neighbour node: NodeID) {
        guard !isMember(node) else { return }
        state.withLock { if $0.neighbours.count < Roster.membersMax { $0.neighbours.insert(node) } }
    }

    /// An earlier list serves while the host does not answer.
    func refresh(ifOlderThan age: Duration) async throws(FabricError) {
        let last = state.withLock { $0.listedAt }
        if let last, time.uptime - last < age { return }
        do {
            let listed = Set(try await askHost())
            state.withLock { $0.listed = listed }
        } catch {
            guard last != nil, error.kind != .denied else { throw error }
        }
        state.withLock { $0.listedAt = time.uptime }
    }
}

extension OwnerContext {
    package func isStranger(_ node: NodeID) -> Bool {
        settings.strangers?.contains(node) == true && stores.isPeer(node) && !(isExporting && mayUpload(to: node))
    }

    /// Whether its announcements and receipts count. A stranger has no label, with which it could pose as a friend.
    func believes(_ node: NodeID, labelled label: String) -> Bool {
        !isStranger(node) || label.isEmpty && settings.strangers?.isListed(node) == true
    }
}
