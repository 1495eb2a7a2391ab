/// How a node did, on one day or on several.
package struct NodeRecord: Sendable, Equatable {
    package var proofs = 0
    /// Copies that were lost by what it said or proved.
    package var failures = 0
    /// Looks around that it answered, and that it let go by while the broker worked.
    package var answered = 0
    package var missed = 0
    /// Challenges that it answered, and the time that all of them took.
    package var challenges = 0
    package var milliseconds: Int64 = 0

    package init() {}

    package static func += (sum: inout NodeRecord, more: NodeRecord) {
        sum.proofs += more.proofs
        sum.failures += more.failures
        sum.answered += more.answered
        sum.missed += more.missed
        sum.challenges += more.challenges
        sum.milliseconds += more.milliseconds
    }
}

/// What an owner remembers of how nodes did, day by day.
package protocol RecordCatalog: Sendable {
    /// Adds to the records of a day, counted since 1970-01-01 UTC. Days that are `RecordRule.days` older are forgotten.
    func note(_ records: [NodeID: NodeRecord], on day: Int) async throws(CatalogError)
    /// Replaces what these nodes said about their versions. The summary shows it for the nodes that it lists.
    func note(_ profiles: [NodeID: NodeProfile]) async throws(CatalogError)
    /// Summed up from that day on.
    func records(since day: Int) async throws(CatalogError) -> [NodeID: NodeRecord]
    /// The same for each day that has some.
    func dailyRecords(since day: Int) async throws(CatalogError) -> [Int: [NodeID: NodeRecord]]
    /// How many of a node's counting replicas were last vouched for or proved after `start`, and not after `end`. Takes longer the more there are.
    func proofs(on node: NodeID, after start: Timestamp, upTo end: Timestamp) async throws(CatalogError) -> Int
}
