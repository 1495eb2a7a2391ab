import QuloudCore

/// The choice between the two kinds of proof, for one audit. Both cover every byte. An aggregate proof costs the owner
/// almost nothing. A per-chunk proof makes it encrypt the source again, but depends on neither the tags nor their keys.
struct ProofRule: Sendable {
    /// Why replicas are challenged.
    enum Purpose: Sendable {
        /// They are due, or part of an audit of everything.
        case routine
        /// They were drawn at random.
        case sample
        /// Their challenge got no response.
        case retry
    }

    /// How many of a holder's new replicas get a per-chunk proof.
    static let newSampleSize = 8

    /// The user asked for per-chunk proofs throughout.
    private let isFromSource: Bool
    /// By holder: the new replicas that this audit has not come to yet.
    private var unseen: [NodeID: Int]
    private var sampled: [NodeID: Int] = [:]

    /// - Parameter newReplicas: by holder, how many replicas have a receipt and no proof yet.
    init(fromSource: Bool, newReplicas: [NodeID: Int] = [:]) {
        isFromSource = fromSource
        unseen = newReplicas
    }

    /// The replicas that get a per-chunk proof if their source is unchanged. All others get an aggregate proof.
    /// - Parameter draw: uniform in `0 ..< 1`. It is called once per chunk, so that holders' samples overlap and one
    ///   encryption serves several of them.
    mutating func perChunk(among replicas: [Replica], for purpose: Purpose, draw: () -> Double) -> Set<ReplicaID> {
        guard purpose == .routine, !isFromSource else { return Set(replicas.map(\.id)) }
        var draws: [ChunkID: Double] = [:]
        var chosen: Set<ReplicaID> = []
        for replica in replicas where replica.state == .unproved {
            let drawn = draws[replica.chunk] ?? draw()
            draws[replica.chunk] = drawn
            if samples(at: replica.node, drawn: drawn) { chosen.insert(replica.id) }
        }
        return chosen
    }

    /// Selection sampling: every new replica has the same chance, although the audit sees only a page at a time.
    private mutating func samples(at node: NodeID, drawn: Double) -> Bool {
        // A running backup adds replicas that were not counted.
        let left = max(unseen[node, default: 0], 1)
        unseen[node] = left - 1
        guard drawn * Double(left) < Double(Self.newSampleSize - sampled[node, default: 0]) else { return false }
        sampled[node, default: 0] += 1
        return true
    }
}
