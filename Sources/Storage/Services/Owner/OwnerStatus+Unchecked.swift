import QuloudCore
import QuloudOwner

/// "No answer" is not "no": what a recovery has not found counts as lost only after every source has been searched.
extension OwnerService {
    /// The catalog's counts, and how many of its chunks without a replica are unchecked; nil if none is.
    /// The sources are read first. Read later, they would no longer excuse what a search has found in between.
    func summaryAndUnchecked() async throws -> (summary: CatalogSummary, unchecked: UncheckedData?) {
        let unsearched = try await UnsearchedSources(context)
        let summary = try await context.catalog.summary()
        guard let unsearched else { return (summary, nil) }
        let count = unsearched.excusesAll ? summary.chunksWithoutReplica : try await count(unsearched, in: summary)
        return (summary, count == 0 ? nil : UncheckedData(chunks: count, places: unsearched.sources.map(\.name)))
    }

    /// The chunks without a replica that no unsearched source may have.
    func lostChunkCount() async throws -> Int {
        let (summary, unchecked) = try await summaryAndUnchecked()
        return max(0, summary.chunksWithoutReplica - (unchecked?.chunks ?? 0))
    }

    /// Whether some of the newest backups lack data only because a source was not searched. A drill would call it lost.
    func hasUncheckedBackups() async throws -> Bool {
        guard let unsearched = try await UnsearchedSources(context) else { return false }
        if !unsearched.excusesAll {
            let (summary, unchecked) = try await summaryAndUnchecked()
            guard let unchecked, unchecked.chunks >= summary.chunksWithoutReplica else { return false }
        }
        return try await recoverability().backups.contains { $0.storedSpareHolders < 0 }
    }

    /// Status is asked often, so the chunks are read again only after a loss or a find.
    private func count(_ unsearched: UnsearchedSources, in summary: CatalogSummary) async throws -> Int {
        let lost = summary.stores.reduce(summary.replicas.lost) { $0 + $1.holder.replicas.lost }
        let basis = [summary.chunksWithoutReplica, lost]
        if let known = sources.unchecked.value, known.basis == basis { return known.count }
        let count = try await unsearched.count(in: summary)
        sources.unchecked.set((basis, count))
        return count
    }
}

extension OwnerStatus {
    mutating func doubtLosses(_ doubted: UncheckedData?) {
        guard var doubted, chunksWithoutReplica > 0 else { return }
        doubted.chunks = min(doubted.chunks, chunksWithoutReplica)
        unchecked = doubted
        chunksBelowQuorum = max(0, chunksBelowQuorum - doubted.chunks)
        chunksWithoutReplica -= doubted.chunks
        // Any of the broken backups may be the one with the real loss.
        guard chunksWithoutReplica == 0 else { return }
        for (index, item) in (recoverability?.items ?? []).enumerated() where item.storedSpareHolders < 0 {
            recoverability?.items[index].isUnchecked = true
            recoverability?.items[index].lostBytes = 0
        }
    }
}
