import QuloudCore

/// What an owner knows about its destinations: one record for each member, stranger, disk and bucket.
///
/// Events go in, and answers come out: whether a destination may be asked, for how long, and whether its replicas
/// count. The table is pure, so time is passed in. A destination without a record is a member that nobody has asked yet.
///
/// The catalog saves what must outlast the process: how long a peer has been silent, and what it said of its version
/// and its store. `recalling` adds that, and answers about peers' replicas need it.
package struct DestinationTable: Sendable, Equatable {
    package private(set) var records: [NodeID: DestinationRecord] = [:]
    private var roll: Roll?
    private var checkedAt = Duration.zero
    /// How many answers to a broadcast are worth waiting for: as many as the last one got, and one at least.
    package var expectedAnswers: Int?
    /// This node's own holder answers broadcasts too, although it is no destination.
    package var hasOwnHolder = false
    /// The broker has started with this process, so peers may be absent until this uptime because they are reconnecting.
    package var reconnectsUntil = Duration.zero

    package init() {}

    package subscript(node: NodeID) -> DestinationRecord { records[node] ?? DestinationRecord() }

    package func nodes(where matches: (DestinationRecord) -> Bool) -> Set<NodeID> {
        Set(records.compactMap { matches($0.value) ? $0.key : nil })
    }

    /// Peers that have something of this owner's and want it moved away, as of the last liveness check.
    package var leaving: [NodeID: LeaveNotice] { roll?.leaving ?? [:] }

    /// The last liveness check that could ask everybody, unless it ended before that uptime.
    package func lastCheck(since moment: Duration = .zero) -> Roll? { checkedAt >= moment ? roll : nil }

    /// The table with what the catalog has saved about peers.
    package func recalling(_ summary: CatalogSummary) -> DestinationTable {
        var table = self
        for saved in summary.byNode { table.records[saved.node.id, default: DestinationRecord()].recall(saved) }
        return table
    }

    // MARK: Changes

    package mutating func apply(_ event: DestinationEvent, to node: NodeID, at time: DestinationTime) {
        records[node, default: DestinationRecord()].apply(event, at: time)
    }

    package mutating func measure<Value>(_ node: NodeID, _ body: (inout DestinationPaces) -> Value) -> Value {
        body(&records[node, default: DestinationRecord()].paces)
    }

    /// For a store that has left the configuration.
    package mutating func forget(_ node: NodeID) { records[node] = nil }

    /// Nothing is known any more of the space at peers that did not answer a request to all.
    mutating func forgetSpace(besides answering: Set<NodeID>) {
        for node in records.keys where !answering.contains(node) { records[node]?.freeBytes = nil }
    }

    /// A destination that was slow once would never be asked again, and could not show that it is faster by now.
    mutating func forgetIdleDownloadPaces() {
        for (node, record) in records where record.paces.download.underWay == 0 {
            records[node]?.paces.download = LinkPace()
        }
    }

    mutating func note(_ roll: Roll, at now: Duration) { (self.roll, checkedAt) = (roll, now) }

    /// The peers that may have started since the last call.
    mutating func takeRestarted() -> Set<NodeID> {
        let restarted = nodes(where: \.mayHaveRestarted)
        for node in restarted { records[node]?.mayHaveRestarted = false }
        return restarted
    }

    // MARK: What the catalog does not have yet

    mutating func note(sightings: [KnownNode]) {
        for node in sightings { records[node.id, default: DestinationRecord()].sighting = node }
    }

    mutating func note(reliability: [NodeID: NodeRecord]) {
        for (node, new) in reliability {
            var sum = self[node].unsavedReliability ?? NodeRecord()
            sum += new
            records[node, default: DestinationRecord()].unsavedReliability = sum
        }
    }

    mutating func takeUnsaved() -> (sightings: [KnownNode], reliability: [NodeID: NodeRecord]) {
        let sightings = records.values.compactMap(\.sighting).sorted { $0.id < $1.id }
        let reliability = records.compactMapValues(\.unsavedReliability)
        for node in records.keys {
            records[node]?.sighting = nil
            records[node]?.unsavedReliability = nil
        }
        return (sightings, reliability)
    }
}
