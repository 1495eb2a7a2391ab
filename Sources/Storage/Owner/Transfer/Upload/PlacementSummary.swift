import QuloudCore

package struct PlacementSummary: Sendable, Equatable {
    /// Chunks that got all the replicas they were to get.
    package var complete = 0
    /// Chunks with some, but fewer.
    package var partial = 0
    /// Chunks without any.
    package var failed = 0
    package var replicas = 0
    /// Genuine receipts that do not count: for another owner or another run, or with a lease that is over.
    package var foreignReceipts = 0
    package var endedReceipts = 0
    /// The fewest nodes that any chunk of the run ended up on, as if all were wanted on `OwnerSettings.places`.
    package var fewest: Int?

    /// Why peers got nothing more, in a run that own stores kept going.
    package var peerProblem: String?
    /// Holders that were asked for a chunk that stayed short of replicas, and did not answer.
    package var silent: Set<NodeID> = []

    /// For replicas that were uploaded after the run, which has thus overcome any problem with the peers.
    mutating func raiseFewest(to count: Int) {
        if let fewest, count > fewest { (self.fewest, peerProblem) = (count, nil) }
    }

    /// What came of genuine receipts that did not count, for whoever runs the node.
    var notes: [Note] {
        var notes: [Note] = []
        if foreignReceipts > 0 {
            notes.append(
                Note(
                    .receiptsVoid,
                    "ignored \(Wording.count(foreignReceipts, "receipt")) that holders issued for another owner "
                        + "or another run"
                ))
        }
        if endedReceipts > 0 {
            notes.append(
                Note(
                    .receiptsVoid,
                    "ignored \(Wording.count(endedReceipts, "receipt")) with a lease that has already expired by "
                        + "this machine's clock"
                ))
        }
        return notes
    }
}
