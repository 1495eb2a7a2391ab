import QuloudOwner

extension OwnerStatus {
    /// "No answer" is not "no": what has no known replica counts as lost only after every source has been searched.
    mutating func doubtLosses(unsearched sources: [RecoverySource]) {
        guard !sources.isEmpty, chunksWithoutReplica > 0 else { return }
        unchecked = UncheckedData(chunks: chunksWithoutReplica, places: sources.map(\.name))
        chunksBelowQuorum = max(0, chunksBelowQuorum - chunksWithoutReplica)
        chunksWithoutReplica = 0
        for (index, item) in (recoverability?.items ?? []).enumerated() where item.storedSpareHolders < 0 {
            recoverability?.items[index].isUnchecked = true
            recoverability?.items[index].lostBytes = 0
        }
    }
}
