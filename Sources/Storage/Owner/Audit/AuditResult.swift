import QuloudCore

package struct AuditResult: Sendable, Equatable {
    /// A node that was not heard, or gave no answer to challenges.
    package struct SilentNode: Sendable, Equatable {
        /// Replicas that this audit would have challenged.
        package var replicas = 0
        package var silence = Silence()
        /// Replicas that were given up for its silence in this audit.
        package var givenUp = 0
        /// It is there, but its clock is ahead by so much, or behind: it refuses challenges.
        package var clockLead: Duration?
        /// It is there, and says that its store does not work.
        package var isStoreUnusable = false
    }
    /// Silent nodes' replicas left out.
    package var challenged = 0
    package var valid = 0
    /// By holder: the replicas for which it answered, but nothing could be concluded now.
    package var postponed: [NodeID: Int] = [:]
    package var undecided: Int { postponed.values.reduce(0, +) }
    /// By what their nodes said or proved; see `silent` for those of nodes that say nothing.
    package var lost: [Replica] = []
    package var silent: [NodeID: SilentNode] = [:]
    /// Nodes without a link while the broker was away, with the replicas that this audit would have challenged.
    package var unasked: [NodeID: Int] = [:]
    package var wasBrokerAway = false
    /// Own stores that were open, and let a challenge go by.
    package var unansweredStores: Set<NodeID> = []
    /// Surplus of nodes that had been given up and came back: they may let it go.
    package var released = 0
    /// Reference copies made again from the owner's files.
    package var fromSource = 0
    /// Replicas that were checked by aggregate proof, for which no reference copy is needed.
    package var bySums = 0
    /// Replicas that were checked by per-chunk proof, against a reference copy.
    package var byChunkProof = 0
    /// Bytes that holders read to answer.
    package var provenBytes: Int64 = 0
    /// Replicas lost by their nodes' silence.
    package var givenUp: Int { silent.values.reduce(0) { $0 + $1.givenUp } }
    /// Replicas of nodes that were silent.
    package var unheard: Int { silent.values.reduce(0) { $0 + $1.replicas } }
    /// Replicas of nodes that were not asked.
    package var unchecked: Int { unasked.values.reduce(0, +) }
    /// Replicas that were neither proved nor lost; the first `suspectMax` of them.
    package var suspect: [Replica] = []
    package static let suspectMax = 10_000

    mutating func note(unanswered replica: Replica) {
        silent[replica.node, default: SilentNode()].replicas += 1
        note(suspect: replica)
    }

    mutating func note(suspect replica: Replica) {
        if suspect.count < Self.suspectMax { suspect.append(replica) }
    }
}
