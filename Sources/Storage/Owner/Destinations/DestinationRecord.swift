import QuloudCore

/// Everything that a process knows about one destination. Only events change it, apart from its paces.
///
/// Reachability, writability and content are separate, because each has its own cause and its own end: a full disk that
/// is unplugged is away, and a holder that answers again may still be full. `state` names the one that matters most.
package struct DestinationRecord: Sendable, Equatable {
    package internal(set) var kind = DestinationKind.member
    /// nil for an own store that is only read. Peers are `counted`.
    package internal(set) var role: StoreRole? = .counted
    package internal(set) var reachability = DestinationCondition(Reachability.unchecked)
    package internal(set) var writability = DestinationCondition(Writability.writable)
    package internal(set) var content = DestinationCondition(Content.intact)
    package var paces = DestinationPaces()

    /// As a peer announced it last.
    package internal(set) var label = ""
    /// The space that a peer has left for this owner; nil if it did not answer the last request to all, or is leaving.
    package internal(set) var freeBytes: Int64?
    /// The uptime of its last refusal for lack of space.
    var refusedAt: Duration?

    /// The uptime at which it last missed a check in this process; nil once it has passed one.
    package internal(set) var missedAt: Duration?
    /// What a peer said last about its store.
    package internal(set) var reportedStore = StoreState()
    /// It speaks another protocol.
    package internal(set) var isIncompatible = false
    /// The catalog has a silence of it that no answer has ended.
    var hasSavedSilence = false
    /// The uptime of its removal. A receipt that was still on its way must not make it count again.
    var removedAt: Duration?
    /// It was gone right after a challenge, and has not answered one since. A node that dies does that only once.
    package internal(set) var hasVanished = false
    var excusedUntil = Duration.zero
    package internal(set) var wasSwept = false
    package internal(set) var recovery = RecoveryWait.notAwaited

    var busySpell: Spell?
    package internal(set) var downloadWait = DownloadWait()
    var greeting: GreetingRecord?
    /// It was greeted since the history was last compared with it, so it may have started with older data.
    var mayHaveRestarted = false
    /// It has gone back to an earlier state, and the next backup must find out what it has lost.
    var isReverted = false
    /// Routine checks that the catalog does not have yet. Writing each would keep this machine's disk from sleeping.
    package internal(set) var sighting: KnownNode?
    var unsavedReliability: NodeRecord?

    /// A run of failures, by the uptimes of its first and its latest.
    struct Spell: Sendable, Equatable {
        let since: Duration
        var latest: Duration
    }

    struct GreetingRecord: Sendable, Equatable {
        let version: String
        let at: Duration
        /// Greetings in a row that got no answer.
        let misses: Int
    }

    package init() {}

    package var isRemoved: Bool { removedAt != nil }
    /// A peer answers, but its store does not work.
    package var isStoreUnusable: Bool { reportedStore.condition == .unusable }

    package var state: DestinationState {
        if content.value == .emptied { return .emptied }
        if isRemoved || isIncompatible { return .refused }
        switch reachability.value {
        case .refused: return .refused
        case .absent, .ejected: return .away
        case .unresponsive: return .unresponsive
        case .unchecked, .reachable, .opening, .busy: break
        }
        if isStoreUnusable { return reportedStore.fault == .missingFiles ? .emptied : .unresponsive }
        if hasSavedSilence { return .away }
        if reachability.value == .opening || reachability.value == .busy { return .busy }
        if reportedStore.condition == .readOnly { return .readOnly }
        return switch writability.value {
        case .writable: .ready
        case .full: .full
        case .failing, .readOnly: .readOnly
        }
    }

    /// Why it is in its state, and what to do; nil if nothing is known beyond the state.
    package var cause: Failure? { decisive.cause ?? reportedStore.faultText.map { Failure(.failed, $0) } }
    package var since: Timestamp? { decisive.since?.timestamp }

    private var decisive: (cause: Failure?, since: DestinationTime?) {
        switch state {
        case .emptied: (content.cause, content.since)
        case .full, .readOnly: (writability.cause, writability.since)
        case .ready, .busy, .away, .unresponsive, .refused: (reachability.cause, reachability.since)
        }
    }
}

/// How fast a destination has been.
package struct DestinationPaces: Sendable, Equatable {
    package var upload = LinkPace()
    package var download = LinkPace()
    /// How fast it reads for proofs.
    package var proof = LinkPace()

    /// Lower for a destination that would return one more chunk sooner, and equal for those that are about as fast.
    var downloadRank: Int { Int(download.wait(for: Limits.sealedChunkSizeMax) / .milliseconds(500)) }
}
