import QuloudConfiguration
import QuloudCore
import QuloudMembership
import QuloudSystem

/// What every part of an open node knows.
struct NodeEnvironment: Sendable {
    enum Purpose: Sendable, Equatable {
        /// - Parameter requiresBroker: ends at once if the broker is away, instead of waiting for it.
        case daemon(requiresBroker: Bool)
        /// A command in its own process: the owner role only, with or without the broker.
        case command(needsFabric: Bool)
        /// The same with the broker, on an owner that is not whole yet.
        /// - Parameter isRescue: it links to friends' nodes that the operator named.
        case recovery(isRescue: Bool)
    }

    let purpose: Purpose
    let directory: DataDirectory
    let keys: NodeKeys
    let logger: Logger
    let friends = FriendBook()
    /// What the node runs with.
    let configuration: Latest<Configuration>

    var isDaemon: Bool { if case .daemon = purpose { true } else { false } }
    var isRecovery: Bool { if case .recovery = purpose { true } else { false } }

    /// The node works with its own stores only, and runs neither a broker nor a holder.
    func isSolitary(_ configuration: Configuration) -> Bool {
        configuration.needsNoBroker && !RescuedNode.isHere(configuration, for: purpose)
    }

    /// The same, or it is a broker host that nobody has joined yet.
    /// - Parameter hasMetHolder: for a broker that keeps no list of members, such as one on loopback.
    func isAlone(_ configuration: Configuration, hasMetHolder: Bool) -> Bool {
        guard configuration.fabric.broker == .embedded, !configuration.needsNoBroker else {
            return isSolitary(configuration)
        }
        let isListed = friends.roster?.members.contains { $0.node != keys.id } ?? false
        let hasMembers = configuration.runsSharedBroker ? isListed : hasMetHolder
        return !configuration.stores.isEmpty && !hasMembers && !configuration.strangers.store && !isRecovery
    }

    /// The replication factor, with the members as they are now.
    func replicas(_ configuration: Configuration) -> Int {
        let holders = friends.roster.map { [$0.host] + $0.members.filter { $0.roles.contains(.hold) }.map(\.node) }
        return configuration.replicas(withMembers: Set(holders ?? []).subtracting([keys.id]).count)
    }

    func hasOwner(_ configuration: Configuration) -> Bool {
        configuration.owner.enabled && directory.hasOwner && (isRecovery || !directory.isRecovering)
    }
}
