import QuloudCore
import QuloudOwner

/// The import marks of a set's snapshots. Forgotten ones count, or each migration would bring them back.
package struct ImportMarksRequest: Operation {
    package static let name = "import-marks"
    package static let fabricNeed = FabricNeed.never

    package var set: String

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [String] {
        let owner = try node.owner()
        try owner.requireRight()
        let all = try await owner.context.catalog.snapshots() + owner.context.catalog.forgotten().map(\.snapshot)
        return all.filter { $0.notes.set == set }.compactMap { $0.notes.importMark?.tag }
    }
}
