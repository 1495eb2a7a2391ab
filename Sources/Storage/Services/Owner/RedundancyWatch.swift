import QuloudCore
import QuloudOwner
import Synchronization

/// The snapshots whose chunks this process has raised to the redundancy of their sets.
package final class RedundancyWatch: Sendable {
    fileprivate let raised = Mutex<Set<ChunkID>>([])
    /// The spare pieces of the node, under "", and of each set.
    private let spare: [String: Int]
    /// The uptime before which the schedule raises nothing.
    fileprivate let notBefore: Duration

    /// After `pieces` has been raised, this is the time to convert old data before it gets more replicas instead.
    private static let conversionGrace = Duration.seconds(3600)

    init(_ settings: OwnerSettings, _ sets: [BackupSet], notBefore: Duration = .zero) {
        var spare = ["": settings.pieces?.spare ?? 0]
        for set in sets { spare[set.name] = set.placing(settings).pieces?.spare ?? 0 }
        self.spare = spare
        self.notBefore = notBefore
    }

    /// For a service with new settings.
    func renewed(for service: OwnerService) -> RedundancyWatch {
        let (settings, sets) = (service.context.settings, service.sets.all)
        let hasMorePieces = RedundancyWatch(settings, sets).spare.contains { name, count in
            count > spare[name] ?? count
        }
        let start = hasMorePieces ? service.context.time.uptime + Self.conversionGrace : notBefore
        return RedundancyWatch(settings, sets, notBefore: start)
    }
}

extension OwnerService {
    /// A chunk that several sets share gets the strongest redundancy that any of them wants. The catalog forgets that in
    /// a recovery, and does not know it after a change of the settings.
    /// - Parameter isRoutine: spares the data that is being converted, or may be about to be.
    func raiseRedundancy(isRoutine: Bool = false) async throws {
        guard context.settings.historyCopies > context.settings.quorum else { return }
        if isRoutine, context.time.uptime < redundancy.notBefore { return }
        let known = redundancy.raised.withLock { $0 }
        let moving = isRoutine ? try await epochsBeingLeft() : []
        let snapshots = try await context.catalog.allSnapshots().filter {
            !known.contains($0.manifest.id) && !moving.contains($0.manifest.epoch)
        }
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

    private func epochsBeingLeft() async throws -> Set<EpochID> {
        let ring = try await context.vaults.all()
        return Set(ring.epochs.filter(\.takesEarlier).flatMap { ring.epochs(of: $0.name).subtracting([$0.id]) })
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
