/// How many of some replicas have passed a proof, and when. A receipt is no proof here.
package struct ProofCount: Sendable, Equatable {
    package private(set) var proved = 0
    /// Never proved, or suspect since.
    package private(set) var unproved = 0
    /// From the oldest to the newest of the replicas' last proofs; nil if none is proved.
    package private(set) var times: ClosedRange<Timestamp>?

    package init() {}

    package mutating func add(_ count: Int, _ state: ReplicaState, provenAt moment: Timestamp) {
        guard state == .valid else { return unproved += count }
        proved += count
        include(moment...moment)
    }

    package mutating func add(_ other: ProofCount) {
        proved += other.proved
        unproved += other.unproved
        if let more = other.times { include(more) }
    }

    private mutating func include(_ more: ClosedRange<Timestamp>) {
        times = times.map { min($0.lowerBound, more.lowerBound)...max($0.upperBound, more.upperBound) } ?? more
    }
}
