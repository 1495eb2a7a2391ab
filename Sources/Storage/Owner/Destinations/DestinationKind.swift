import QuloudCore

/// The kinds of places that store an owner's chunks, and how each is treated. Work asks the question of its job here,
/// and does not compare kinds.
package enum DestinationKind: String, CaseIterable, Sendable {
    case member, stranger, disk, bucket, remote

    /// A peer is another node. An own store is not: it hears no broadcast, and is never declared lost for its silence.
    package var isPeer: Bool {
        switch self {
        case .member, .stranger: true
        case .disk, .bucket, .remote: false
        }
    }

    /// Whether the user has chosen it. Only then may it witness, vote on the time, carry a label, learn the ids of other
    /// holders, or get more chunks for being fast.
    var isTrusted: Bool {
        switch self {
        case .member, .disk, .bucket, .remote: true
        case .stranger: false
        }
    }

    /// How long a destination may be busy before it is unresponsive.
    package var busyDeadline: Duration {
        switch self {
        case .member, .stranger: .seconds(30)
        case .disk, .bucket, .remote: MediumDeadline.unresponsive
        }
    }

    /// For the first request for a chunk. A bucket repeats by itself what its provider asks to have repeated.
    var firstDownloadTimeout: Duration {
        switch self {
        case .member, .stranger, .disk: DownloadWait.first
        case .bucket, .remote: DownloadWait.budget
        }
    }

    /// For a request after all others have failed. A disk may have to spin up, or read a sector again and again.
    func lastDownloadTimeout(within budget: Duration) -> Duration { isPeer ? budget : busyDeadline }

    /// Whether it is checked for liveness, and a lasting silence loses its replicas. An own store may be away for weeks,
    /// and its listing tells exactly what it has lost.
    var isJudgedBySilence: Bool { isPeer }

    /// It is meant to have every chunk, and whole, so none is surplus there. Peers share the chunks or their pieces.
    var keepsAllChunks: Bool { !isPeer }

    /// Whether other machines can reach it: a delegate, a reader of a share, or a recovery over the network.
    package var isInNetwork: Bool { isPeer }

    /// Its data crosses no line, so no rate limit applies.
    var isOnThisMachine: Bool { self == .disk }

    /// The owner may pay for downloads, and a proof needs one. It is audited only on request or for its sample, and is read and
    /// filled last.
    var isBilled: Bool { self == .bucket || self == .remote }

    /// Whether it can say that it has space again. A bucket or remote shows its cap only by refusing a write.
    var reportsSpace: Bool { self != .bucket && self != .remote }
}

extension OwnStore {
    var kind: DestinationKind {
        switch site.kind {
        case .disk: .disk
        case .bucket: .bucket
        case .remote: .remote
        }
    }
}
