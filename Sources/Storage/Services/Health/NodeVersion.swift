import QuloudCore

/// What another node runs, as it said last.
package struct NodeVersion: Codable, Sendable, Equatable {
    /// The releases before 0.3.0 say 0.1.0.
    package var version: String
    /// The versions of the protocol that it speaks.
    package var oldestProtocol: Int
    package var newestProtocol: Int
    package var features: [String]
    /// It shares a protocol version with this node.
    package var isCompatible: Bool
    /// Its `[node] region`.
    package var region: String?

    package init(_ profile: NodeProfile) {
        (version, features, isCompatible) = (profile.version, profile.features, profile.worksWith(.own))
        (oldestProtocol, newestProtocol) = (Int(profile.protocols.lowerBound), Int(profile.protocols.upperBound))
        region = profile.region.isEmpty ? nil : profile.region
    }
}
