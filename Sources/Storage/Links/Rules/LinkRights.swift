import QuloudCore

/// What a peer may ask over a link: what the broker's permissions let it ask over the relay.
package enum LinkRights: Sendable, Equatable {
    case member(Set<MemberRole>)
    /// A new machine that the operator let in to recover. Each request still needs the owner's keys.
    case guest

    package func allows(_ kind: QuestionKind) -> Bool {
        switch kind {
        case .presence, .link: false
        case .chain: has(.hold)
        case .retrieve, .prove, .announce, .locate: self == .guest || has(.own) || has(.audit)
        case .head, .keep, .hello: self == .guest || has(.own)
        case .renew, .release, .commit, .witness, .trust, .job, .room, .table, .repair: has(.own)
        }
    }

    package var mayGetChunks: Bool { has(.hold) }

    private func has(_ role: MemberRole) -> Bool {
        if case .member(let roles) = self { roles.contains(role) } else { false }
    }
}
