import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud share end`: nobody is given what was sealed for a share any more.
package struct EndShareRequest: Operation {
    package static let name = "end-share"
    package static let fabricNeed = FabricNeed.always

    /// Its id, or the beginning of it.
    package var share: String

    package init(share: String) { self.share = share }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> EndedShareReport {
        let owner = try node.owner()
        let all = try await owner.context.catalog.shares().map(\.record)
        let matching = all.filter { $0.id.hasPrefix(share.lowercased()) }
        guard let found = matching.first, !share.isEmpty else {
            throw Failure(.notFound, "there is no share \(share)", hint: "run `quloud shares` to list the shares")
        }
        guard matching.count == 1 else {
            throw Failure(
                .notFound, "\(share) matches the ids of \(matching.count) shares", hint: "give more of the id")
        }
        try await ShareService(owner).end(found, observer: OperationEvent.observer(emit))
        return EndedShareReport(id: found.id, isResealed: found.isResealed)
    }
}
