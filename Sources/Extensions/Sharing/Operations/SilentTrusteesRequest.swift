import QuloudCore
import QuloudMembership
import QuloudServices

/// Part of `quloud requests` and `quloud releases`: the trustees whose reports are missing from those lists.
package struct SilentTrusteesRequest: Operation {
    package static let name = "silent-trustees"
    package static let fabricNeed = FabricNeed.ifIncomplete

    /// Asks all trustees now, instead of reporting on the last round.
    package var asks: Bool

    package init(asks: Bool) { self.asks = asks }

    /// Returns the names or ids of those that did not answer.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [String] {
        let service = try TrustService(node.owner())
        // Without a daemon, this process has no last round.
        if asks || !node.isRunning { try await service.tendTrusts() }
        return service.trusts.silent.sorted().map { node.friends.name(of: $0) ?? $0.description }
    }
}
