import QuloudCore
import QuloudOwner

/// `quloud heal`: new replicas for those that are lost.
package struct HealRequest: Operation {
    package static let name = "heal"
    package static let fabricNeed = FabricNeed.always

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
        report.offlineHolders = try await node.names(of: result.offlineHolders.sorted())
        report.unrestorable = try await owner.recoverability().backups.filter {
            !$0.survivesMachineLoss && $0.storedSpareHolders >= 0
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
    /// That came from holders to be placed again.
    package var fetchedBytes: Int64 = 0
    /// Paths that the unrecoverable chunks belong to.
    package var lostPaths: [String]
    /// The owner knows, and does not want to hear of it again.
    package var isAccepted: Bool
    /// Copies that holders which are leaving were told to let go, and those that they keep yet.
    package var moved = 0
    package var unmoved = 0
    package var seconds: Double
    /// Holders that did not answer. Their copies are replaced once `[audit] grace` is over.
    package var offlineHolders: [String]?
    /// Sets, folders and logs that cannot be recovered until those holders are back.
    package var unrestorable: [String]?
}
