import QuloudCore
import Synchronization

/// What owners have said about their versions since this holder started, and which of them it has no space for.
package final class OwnerProfiles: Sendable {
    private let profiles = Mutex<[NodeID: NodeProfile]>([:])
    private let limits = Mutex<[NodeID: SpaceLimit]>([:])
    /// On a broker without logins, node ids cost nothing.
    private static let countMax = 4096

    package func note(_ profile: NodeProfile, of node: NodeID) {
        profiles.withLock { profiles in
            if profiles[node] != nil || profiles.count < Self.countMax { profiles[node] = profile }
        }
    }

    func note(limit: SpaceLimit?, of node: NodeID) {
        limits.withLock { limits in
            if limits[node] != nil || limits.count < Self.countMax { limits[node] = limit }
        }
    }

    /// What kept this owner's chunks out, as of its last announcement or refusal.
    package func limit(of node: NodeID) -> SpaceLimit? { limits.withLock { $0[node] } }

    /// An owner that has said nothing has the base features.
    func member(_ node: NodeID, has feature: Feature) -> Bool { profiles.withLock { $0[node]?.has(feature) ?? false } }

    package func incompatible(with own: NodeProfile) -> [NodeID: NodeProfile] {
        profiles.withLock { $0.filter { !$0.value.worksWith(own) } }
    }
}
