/// A replica as it is to be recorded, and what is known of its node.
package struct AcceptedReplica: Sendable {
    package var replica: Replica
    package let node: KnownNode
    package init(replica: Replica, node: KnownNode) {
        self.replica = replica
        self.node = node
    }
}

/// Counts of replicas by state.
package struct ReplicaCounts: Sendable, Equatable {
    package var valid = 0
    package var unproved = 0
    package var suspect = 0
    /// Of chunks that are below their quorum: what was replaced is history.
    package var lost = 0
    package init() {}

    /// Those that count as places of their chunks.
    package var counting: Int { valid + unproved + suspect }
}

package struct CatalogSummary: Sendable, Equatable {
    package var snapshots = 0
    package var chunks = 0
    package var sealedBytes: Int64 = 0
    /// Those that lie in pieces.
    package var chunksInPieces = 0
    /// Chunks with fewer counting replicas than their quorum (never placed ones left out).
    package var chunksBelowQuorum = 0
    /// Chunks placed once that have no counting replica left.
    package var chunksWithoutReplica = 0
    /// Chunks on no holder that nobody misses: never placed, or accepted as lost.
    package var chunksUnplaced = 0
    /// Replicas still missing to the quorum of every chunk below it.
    package var pendingReplicas = 0
    /// These two are of peers only.
    package var replicas = ReplicaCounts()
    package var byNode: [NodeSummary] = []
    package var stores: [StoreSummary] = []
    /// The placed chunks that do not go everywhere.
    package var reaches: [Reach: ReachSummary] = [:]
    package init() {}
}

extension CatalogSummary {
    /// How many of the chunks that go to an own store it has no sound copy of.
    package func lacking(at store: NodeID) -> Int {
        let held = stores.first { $0.holder.node.id == store }
        let notMeant = reaches.filter { !$0.key.includes(store: store) }.values
            .reduce(0) { $0 + $1.chunks - $1.soundCopies[store, default: 0] }
        return chunks - chunksUnplaced - notMeant - (held?.wholeChunks ?? 0) + (held?.holder.replicas.suspect ?? 0)
    }
}

/// The placed chunks that have one reach.
package struct ReachSummary: Sendable, Equatable {
    package var chunks: Int
    /// How many of them each own store has, inside the reach or outside. Stores without any are absent.
    package var soundCopies: [NodeID: Int]

    package init(chunks: Int = 0, soundCopies: [NodeID: Int] = [:]) {
        (self.chunks, self.soundCopies) = (chunks, soundCopies)
    }
}

package struct StoreSummary: Sendable, Equatable {
    package let holder: NodeSummary
    package let role: StoreRole
    /// Its counting replicas that are not pieces.
    package let wholeChunks: Int

    package init(_ holder: NodeSummary, role: StoreRole, wholeChunks: Int) {
        self.holder = holder
        self.role = role
        self.wholeChunks = wholeChunks
    }
}

package struct NodeSummary: Sendable, Equatable {
    package let node: KnownNode
    package let replicas: ReplicaCounts
    /// Of its counting replicas, as `oldestProof` is.
    package let sealedBytes: Int64
    package let oldestProof: Timestamp?
    package let silence: Silence
    /// What it last said about its version.
    package let profile: NodeProfile?
    package var isIncompatible: Bool { profile?.worksWith(.own) == false }
    package init(
        node: KnownNode, replicas: ReplicaCounts, sealedBytes: Int64, oldestProof: Timestamp?,
        silence: Silence = Silence(), profile: NodeProfile? = nil
    ) {
        self.profile = profile
        self.node = node
        self.replicas = replicas
        self.sealedBytes = sealedBytes
        self.oldestProof = oldestProof
        self.silence = silence
    }
}

/// For how long a node did not answer, though it was asked and the broker worked.
package struct Silence: Sendable, Equatable {
    /// Time between questions that it let go by.
    package var lasting: Duration
    /// It answered other questions, and let a challenge go by: then only an answer to a challenge ends the silence.
    package var owesProof: Bool
    /// When it was last asked in vain, by the wall clock.
    package var missedAt: Timestamp?
    package init(lasting: Duration = .zero, owesProof: Bool = false, missedAt: Timestamp? = nil) {
        self.lasting = lasting
        self.owesProof = owesProof
        self.missedAt = missedAt
    }
}

/// A question that a node let go by.
package struct MissedAnswer: Sendable, Equatable {
    package let node: NodeID
    /// Since the one before, if it counts.
    package let span: Duration
    /// It was a challenge, and the node answers other questions.
    package let owesProof: Bool
    package init(_ node: NodeID, span: Duration, owesProof: Bool) {
        self.node = node
        self.span = span
        self.owesProof = owesProof
    }
}

/// The replica map: which nodes hold which chunk, since when, last proved when.
///
/// The order of chunks is that of their numbers, in which they were uploaded and lie on their holders' disks. A walk goes on
/// after the chunk that its last page ended with, even if that has left the catalog since.
package protocol ReplicaCatalog: Sendable {
    /// Inserts, or makes a new copy of what was known; learns of the nodes, and keeps each chunk's count of live replicas in step.
    /// Replicas of chunks that the catalog does not know are left out, and so are pieces at nodes that count for another piece of the same
    /// chunk: the loss of one node must not be that of two pieces. The same goes for `apply`.
    func record(_ accepted: [AcceptedReplica]) async throws(CatalogError)
    /// Applies what became known to the rows as they are (`ReplicaChange.applied`), one after the other, and keeps the
    /// chunks' counts in step. Returns the rows that changed, as they are now, in the order of the changes; replicas that the
    /// catalog does not know are left out.
    @discardableResult
    func apply(_ changes: [ReplicaChange]) async throws(CatalogError) -> [Replica]
    /// Every replica of each chunk, whatever its state, in order of node. Chunks without any are absent.
    func replicas(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: [Replica]]
    /// Counting replicas on a node whose next audit is due by `moment`, the most overdue first.
    func replicasDue(by moment: Timestamp, on node: NodeID, limit: Int) async throws(CatalogError) -> [Replica]
    /// Counting replicas on a node whose next audit is later than `moment`, the earliest first.
    func replicasDue(after moment: Timestamp, on node: NodeID, limit: Int) async throws(CatalogError) -> [Replica]
    /// When the next audit of a replica on each peer is due; nodes without counting replicas are absent.
    func nextAudits() async throws(CatalogError) -> [NodeID: Timestamp]
    /// Counting replicas in order of chunk number, then node, after the given pair; of one node only, if given.
    func replicas(
        after position: (chunk: ChunkID, node: NodeID)?, on node: NodeID?, limit: Int
    ) async throws(CatalogError) -> [Replica]
    /// Counting replicas drawn at random, by a position in `0 ..< 1` for each; one drawn twice is returned once.
    func replicas(at positions: [Double]) async throws(CatalogError) -> [Replica]
    /// Counting replicas on a node whose lease ends from `start` on and before `end`, the first to end first, after the
    /// given one.
    func replicasExpiring(
        from start: Timestamp, before end: Timestamp, on node: NodeID,
        after position: (end: Timestamp, chunk: ChunkID)?,
        limit: Int
    ) async throws(CatalogError) -> [Replica]
    /// Replicas on a node that were lost by its silence, in order of chunk after the given one.
    func replicasLostBySilence(
        on node: NodeID, after chunk: ChunkID?, limit: Int
    ) async throws(CatalogError) -> [Replica]
    /// The peers, without own stores.
    func nodes() async throws(CatalogError) -> [KnownNode]

    /// Makes a node an own store, or changes its role. Its replicas stay, and no longer expire. A nil role forgets the node,
    /// with its replicas and releases.
    func setRole(_ role: StoreRole?, of store: KnownNode) async throws(CatalogError)

    /// Those of the chunks with these numbers that were placed and go to a store, and of which it has no copy or a suspect
    /// one. No pieces.
    /// - Parameter withUnplaced: also those that were never placed, or whose loss was accepted.
    func chunks(
        lackingAt store: NodeID, numbered numbers: Range<Int>, withUnplaced: Bool
    ) async throws(CatalogError) -> [CatalogChunk]
    /// Inserts, or replaces by id; the time it was last seen never goes back.
    func saw(_ nodes: [KnownNode]) async throws(CatalogError)
    /// The silences of nodes, those that last only.
    func silences() async throws(CatalogError) -> [NodeID: Silence]
    /// Nodes let a question go by: lengthens their silences. Returns what these are now; unknown nodes are left out.
    @discardableResult
    func missed(_ missed: [MissedAnswer], at moment: Timestamp) async throws(CatalogError) -> [NodeID: Silence]
    /// Nodes answered, which ends their silences; those that owe a proof end with the answer to a challenge only.
    func answered(_ nodes: [NodeID], challenge: Bool) async throws(CatalogError)
    /// Gives up replicas of a node if its silence lasts at least as long: at most `limit` counting ones become lost by it.
    /// Returns how many; fewer than `limit` when none is left.
    func giveUp(
        _ node: NodeID, silentFor least: Duration, at moment: Timestamp, limit: Int
    ) async throws(CatalogError) -> Int
    func summary() async throws(CatalogError) -> CatalogSummary
}
