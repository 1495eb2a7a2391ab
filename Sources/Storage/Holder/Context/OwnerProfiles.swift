import QuloudCore
import Synchronization

/// What owners have said about their versions since this holder started.
package final class OwnerProfiles: Sendable {
    private let profiles = Mutex<[NodeID: NodeProfile]>([:])
    /// On a broker without logins, node ids cost nothing.
    private static let countMax = 4096

    package func note(_ profile: NodeProfile, of node: NodeID) {
        profiles.withLock { profiles in
            if profiles[node] != nil || profiles.count < Self.countMax { profiles[node] = profile }
        }
    }

    /// An owner that has said nothing has the base features.
    func member(_ node: NodeID, has feature: Feature) -> Bool { profiles.withLock { $0[node]?.has(feature) ?? false } }

    package func incompatible(with own: NodeProfile) -> [NodeID: NodeProfile] {
        profiles.withLock { $0.filter { !$0.value.worksWith(own) } }
    }
}
