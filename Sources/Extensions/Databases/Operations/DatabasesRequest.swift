import QuloudCore
import QuloudServices

/// `quloud database list`: the databases that snapshots have, in order of their paths.
package struct DatabasesRequest: Operation {
    package static let name = "databases"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [DatabaseReport] {
        try await DatabaseService(node.owner()).reports()
    }
}
