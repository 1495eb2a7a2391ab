import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud shares`: what others may read, the oldest first.
package struct SharesRequest: Operation {
    package static let name = "shares"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [ShareReport] {
        try await node.owner().context.catalog.shares().map { ShareReport($0.record, at: $0.madeAt) }
    }
}
