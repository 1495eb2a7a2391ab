import QuloudCore

/// What another node runs, as it said last.
package struct NodeVersion: Codable, Sendable, Equatable {
    /// The Quloud version. Releases before 0.3.0 report 0.1.0.
    package var version: String
    /// The oldest protocol version that the node supports.
    package var oldestProtocol: Int
    package var newestProtocol: Int
    package var features: [String]
    /// The node has a protocol version in common with this one.
    package var isCompatible: Bool
    /// The node's `[node] region`.
    package var region: String?

    package init(_ profile: NodeProfile) {
        (version, features, isCompatible) = (profile.version, profile.features, profile.worksWith(.own))
        (oldestProtocol, newestProtocol) = (Int(profile.protocols.lowerBound), Int(profile.protocols.upperBound))
        region = profile.region.isEmpty ? nil : profile.region
    }
}
