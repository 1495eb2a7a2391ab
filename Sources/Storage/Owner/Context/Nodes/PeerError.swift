import QuloudCore

/// An error about particular peers. The owner knows only their ids and labels, so the caller supplies member names.
package protocol PeerError: ExplainedError {
    /// - Parameter name: what the user calls a member, if anything.
    func explain(naming name: (NodeID) -> String?) -> Failure
}

extension PeerError {
    package var failure: Failure { explain { _ in nil } }

    /// The member name of each peer, or else its label and the start of its id.
    static func names(of labels: [NodeID: String], _ name: (NodeID) -> String?) -> [String] {
        labels.map { node, label in
            name(node) ?? (label.isEmpty ? "node \(node.short)" : "\(label) (node \(node.short))")
        }
    }
}
