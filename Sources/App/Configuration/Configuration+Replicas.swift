import QuloudCore

extension Configuration {
    /// The replication factor that the owner works with. Beside an own store, the default grows with the members up to
    /// its value, so that a first friend does not turn a complete backup into one with too few replicas.
    /// - Parameter members: the other members that store data.
    package func replicas(withMembers members: Int) -> Int {
        let roles = stores.compactMap { $0.ownStore?.role }
        guard owner.quorum == Owner().quorum, members > 0, !roles.isEmpty, !strangers.store, !isStranger else {
            return owner.quorum
        }
        return min(owner.quorum, members + roles.count { $0 == .counted })
    }
}
