import QuloudCore
import QuloudOwner

/// `quloud friends lost`: a holder will not come back, so its copies are replaced without waiting for `[audit] grace`.
package struct DeclareLostRequest: Operation {
    package static let name = "declare-lost"
    package static let fabricNeed = FabricNeed.always

    /// A member's name, a label, or the beginning of a node id.
    package var holder: String

    package init(_ holder: String) { self.holder = holder }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> DeclareLostReport {
        let owner = try node.owner()
        try owner.requireRight()
        // After a recovery, a member that has not answered yet is known by nothing else.
        let awaited = try await owner.context.catalog.awaitedSources()
        let unheard = Set(awaited.filter { $0.kind == .member && $0.isCalled(holder) }.map(\.id))
        let named = unheard.isEmpty ? try await node.holders(called: holder) : unheard
        let gone = named.subtracting(try await owner.lookAround().present)
        guard !gone.isEmpty, !gone.contains(node.node) else {
            throw Failure(
                .usage, "cannot declare \(holder) lost: it is online",
                hint: "run `quloud audit` to check whether it still has your data")
        }
        try await owner.giveUpSources { gone.contains($0.id) }
        let known = try await owner.context.catalog.nodes().map(\.id)
        let copies = try await owner.giveUp(unheard.isEmpty ? gone : gone.intersection(known))
        return DeclareLostReport(name: holder, copies: copies)
    }
}

package struct DeclareLostReport: Codable, Sendable, Equatable {
    package var name: String
    /// Copies that were declared lost.
    package var copies: Int
}
