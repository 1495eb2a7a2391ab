/// How many replicas of each chunk a recovery has found on peers.
package struct ReplicaSpread: Sendable, Equatable {
    /// The number of chunks with each number of replicas.
    private var whole: [Int: Int] = [:]
    private var missingPieces = 0

    mutating func add(replicas: Int) { whole[replicas, default: 0] += 1 }

    mutating func add(pieces found: Int, of total: Int) { missingPieces += max(0, total - found) }

    /// The replicas and pieces that were not found, if every whole chunk had `wanted` replicas.
    package func missing(of wanted: Int) -> Int {
        whole.reduce(missingPieces) { $0 + max(0, wanted - $1.key) * $1.value }
    }
}
