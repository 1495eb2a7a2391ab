import QuloudCore
import QuloudOwner
import Synchronization

/// The snapshots whose chunks this process has raised to the redundancy of their sets.
package final class RedundancyWatch: Sendable {
    fileprivate let raised = Mutex<Set<ChunkID>>([])
}

extension OwnerService {
    /// A chunk that several sets share gets the strongest redundancy that any of them wants. The catalog forgets that in
    /// a recovery, and does not know it after a change of the settings.
    func raiseRedundancy() async throws {
        guard context.settings.historyCopies > context.settings.quorum else { return }
        let known = redundancy.raised.withLock { $0 }
        let snapshots = try await context.catalog.allSnapshots().filter { !known.contains($0.manifest.id) }
        guard !snapshots.isEmpty else { return }
        let unlearnt = try await context.catalog.unlearnt()
        let sets = Dictionary(grouping: snapshots.filter { !unlearnt.contains($0.id) }, by: \.notes.set)
        for (_, ofSet) in sets.sorted(by: { $0.key < $1.key }) {
            guard let first = ofSet.first else { continue }
            try await RaiseRedundancy(context.with(settings(of: first))).run(ofSet)
            redundancy.raised.withLock { $0.formUnion(ofSet.map(\.manifest.id)) }
        }
        try await RaiseRedundancy(context).runForHistory()
    }

    /// Chunks that are learnt from manifests get the node's redundancy at first, which status would take for enough.
    func raiseRedundancy(afterLearning snapshots: [Snapshot]) async throws {
        guard !context.settings.readsOnly else { return }
        redundancy.raised.withLock { $0.subtract(snapshots.map(\.manifest.id)) }
        try await raiseRedundancy()
    }

    /// Whether a repair could copy data off this site.
    func needsOffSiteCopies() async throws -> Bool {
        guard !context.settings.site.isEmpty else { return false }
        let holders = HolderStates(try await context.catalog.summary(), in: context)
        guard holders.hasOffSiteHolder, !holders.atThisSite.isEmpty else { return false }
        return try await recoverability().items.contains(where: \.needsOffSiteCopies)
    }
}
