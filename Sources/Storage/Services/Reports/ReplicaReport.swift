import QuloudCore
import QuloudOwner

package struct ReplicaReport: Codable, Sendable, Equatable, NamedNode {
    package var chunk: String
    package var node: String
    package var label: String
    /// A description, such as "the holder's proof was wrong".
    package var reason: String
    package var name: String?
}

extension ReplicaReport {
    init(_ finding: Replica, label: String) {
        let reason =
            switch finding.state {
            case .valid: "valid"
            case .unproved: "not verified yet"
            case .suspect(_, let tries): "the holder postponed the proof \(tries == 1 ? "once" : "\(tries) times")"
            case .lost(.admitted, _): "the holder no longer has it"
            case .lost(.damaged, _): "the holder reports that its replica is damaged"
            case .lost(.refuted, _): "the holder's proof was wrong"
            case .lost(.silent, _): "the holder was offline for the whole grace period"
            case .lost(.expired, _): "the lease expired, and the holder no longer has it"
            case .lost(.withheld, _): "the holder postponed the proof for the whole grace period"
            }
        self.init(chunk: finding.chunk.description, node: finding.node.description, label: label, reason: reason)
    }
}
