import QuloudCore
import QuloudOwner

/// `quloud heal`: new replicas for those that are lost.
package struct HealRequest: Operation {
    package static let name = "heal"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    /// Whatever cannot be healed is missed no more.
    package var acceptsLosses = false

    package init(acceptsLosses: Bool = false) { self.acceptsLosses = acceptsLosses }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> HealReport {
        let owner = try node.owner()
        let (result, took) = try await owner.timed { try await owner.heal(observer: OperationEvent.observer(emit)) }
        if acceptsLosses { try await owner.context.catalog.accept(losses: result.unrecoverable) }
        let paths = try await DamageReport(owner.context).paths(of: Set(result.unrecoverable))
        var report = HealReport(
            chunks: result.chunks, healed: result.healed, replicasPlaced: result.replicasPlaced,
            stillBelow: result.stillBelow, unrecoverable: result.unrecoverable.map(\.description),
            fetchedBytes: result.fetchedBytes, lostPaths: paths, isAccepted: acceptsLosses, moved: result.moved,
            unmoved: result.unmoved,
            seconds: took.inSeconds)
        if report.stillBelow > 0 { report.leftOutHolders = try await owner.leftOutHolders() }
        report.offlineHolders = try await node.names(of: result.offlineHolders.sorted())
        report.unusableHolders = try await node.unusableHolders()
        report.stores = try await owner.storeStatusesAfterWork()
        if report.stores != nil { report.storeCopies = result.storeCopies }
        report.unrestorable = try await owner.recoverability().backups.filter {
            !$0.survivesMachineLoss && $0.storedSpareHolders >= 0 && ($0.stores == nil || $0.spareHolders < 0)
        }.map(\.name)
        return report
    }
}

package struct HealReport: Codable, Sendable, Equatable {
    package var chunks: Int
    package var healed: Int
    package var replicasPlaced: Int
    package var stillBelow: Int
    package var unrecoverable: [String]
    /// Bytes fetched from holders in order to upload them again.
    package var fetchedBytes: Int64 = 0
    /// Files that contain unrecoverable chunks.
    package var lostPaths: [String]
    /// The losses have been accepted with `--accept-losses`, and are no longer reported.
    package var isAccepted: Bool
    /// Copies that were moved off holders that are being drained.
    package var moved = 0
    /// Copies that are still on those holders.
    package var unmoved = 0
    package var seconds: Double
    /// Holders that did not answer. Their copies are replaced once `[audit] grace` is over.
    package var offlineHolders: [String]?
    /// Holders that answer, but whose stores do not work.
    package var unusableHolders: [String]?
    /// Sets, folders and logs that cannot be recovered until those holders are back.
    package var unrestorable: [String]?
    /// The own stores after the repair; nil if there are none.
    package var stores: [StoreStatus]?
    /// Copies that were written to them.
    package var storeCopies: Int?
    /// The holders that were online and could not take all of it; nil if there were none.
    package var leftOutHolders: LeftOutHolders?
}
