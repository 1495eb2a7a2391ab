import QuloudCore

/// Which requests open a link. A link stays open and takes a thread at both ends, so a request that may go to every
/// member of a large network must not.
enum OpeningRule {
    /// Links that are restored without work asking for them, and that one survey tries.
    static let keptMax = 32

    /// Any daemon may answer the others.
    static func needsHolder(_ kind: QuestionKind) -> Bool { ![.room, .table, .job].contains(kind) }

    static func opensLink(_ kind: QuestionKind, amongPeers peers: Int) -> Bool {
        switch kind {
        case .room, .job, .trust: peers <= keptMax
        case .retrieve, .prove, .renew, .release, .commit, .keep, .witness, .locate, .announce, .head, .presence,
            .hello, .link, .chain, .table, .repair:
            true
        }
    }
}
