import QuloudCore
import QuloudOwner

/// `quloud backup --dry-run`: what a backup would save. Files that it would read come as notes.
package struct EstimateRequest: Operation {
    package static let name = "estimate"
    package static let fabricNeed = FabricNeed.never

    package var backup: BackupRequest

    package init(_ backup: BackupRequest) { self.backup = backup }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> EstimateReport {
        let owner = try node.owner()
        let (task, settings) = try await backup.work(of: owner)
        let result = try await Estimate(
            owner.context.with(settings), tree: task.view(of: owner.tree), observer: OperationEvent.observer(emit)
        ).run(task)
        if let note = owner.context.destinations.table.spaceWarning(adding: result.changedBytes, with: settings) {
            emit(OperationEvent(note))
        }
        return EstimateReport(
            files: result.files, directories: result.directories, bytes: result.bytes,
            changedFiles: result.changedFiles, changedBytes: result.changedBytes,
            idleExcludes: result.idleExcludes.map { RawText(bytes: $0) })
    }
}

package struct EstimateReport: Codable, Sendable, Equatable {
    package var files: Int
    package var directories: Int
    package var bytes: Int64
    /// New and changed files, which the backup would read.
    package var changedFiles: Int
    package var changedBytes: Int64
    /// Exclude patterns that would have no effect.
    package var idleExcludes: [RawText]?
}
