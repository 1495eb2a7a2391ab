import Synchronization

/// The files that the last backup of a set could not save, with the reasons.
package struct FailedFilesRequest: Operation {
    package static let name = "failed-files"
    package static let fabricNeed = FabricNeed.never

    package var set: String

    package init(set: String) { self.set = set }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FailedFilesReport {
        let sets = try node.owner().sets
        return sets.failedFiles[try sets.named(set).name] ?? FailedFilesReport()
    }
}
