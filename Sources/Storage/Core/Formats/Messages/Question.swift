package struct Question: Sendable {
    package let kind: QuestionKind
    package let request: [UInt8]
    package let returnAddress: ReturnAddress
    /// The member who signed it for this node, or for all; nil when nobody did.
    package let sender: NodeID?
    /// It came over a link on the LAN, where rate limits do not apply.
    package let isLocal: Bool
    package init(
        kind: QuestionKind, request: [UInt8], returnAddress: ReturnAddress, sender: NodeID?, isLocal: Bool = false
    ) {
        self.isLocal = isLocal
        self.sender = sender
        self.kind = kind
        self.request = request
        self.returnAddress = returnAddress
    }
}

/// What can be asked of nodes. The names are those of the protocol.
package enum QuestionKind: String, Sendable, CaseIterable {
    case retrieve, prove, renew, release, commit, keep, witness, trust
    case locate, announce, head
    /// Who serves as a node, asked by whoever is about to.
    case presence
    /// Which version a node runs.
    case hello
    /// Where a node accepts links.
    case link
    /// A chunk, for a holder that has the owner's ticket for it.
    case chain
    /// A step of an attested job, at a trustee or a worker.
    case job
    /// A step in a room, at its host or a tallier.
    case room
    /// A step of a query of an encrypted table, at an evaluator.
    case table
    /// An action under a repair token, at a holder or a delegate.
    case repair

    /// Asked of every node at once.
    package var isBroadcast: Bool {
        switch self {
        case .locate, .announce, .head: true
        case .retrieve, .prove, .renew, .release, .commit, .keep, .witness, .trust, .presence, .hello, .link, .chain,
            .job, .room, .table, .repair:
            false
        }
    }
}

/// Where an answer goes: opaque, made by the fabric, and part of every signed request.
package struct ReturnAddress: Hashable, Sendable {
    package let text: String
    package init(_ text: String) { self.text = text }
}
