import QuloudCore
import QuloudOwner

/// The last runs of a set, the oldest first. Snapshots stand in for runs of which there is no record.
package struct BackupRunsRequest: Operation {
    package static let name = "backup-runs"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    package var set: String

    package init(set: String) { self.set = set }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [BackupRun] {
        let owner = try node.owner()
        let set = try owner.sets.named(set)
        let own = try await owner.context.catalog.snapshots().filter(set.owns)
        let recorded = owner.runLog.runs(of: set)
        let known = Set(recorded.compactMap(\.snapshot))
        let others = own.suffix(RunLog.perSetMax).filter { !known.contains($0.id.description) }.map(BackupRun.init)
        return Array((others + recorded).sorted { $0.startedAt < $1.startedAt }.suffix(RunLog.perSetMax))
    }
}
