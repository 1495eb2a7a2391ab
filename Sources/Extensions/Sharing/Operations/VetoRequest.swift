import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud requests veto`: trustees forget that somebody asked.
package struct VetoRequest: Operation {
    package static let name = "veto"
    package static let fabricNeed = FabricNeed.always

    /// The id of the entitlement, or its beginning.
    package var request: String
    package init(_ request: String) { self.request = request }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let owner = try node.owner()
        let found = try await owner.context.catalog.entitlements().filter {
            !request.isEmpty && $0.entitlement.id.hex.hasPrefix(request.lowercased())
        }
        guard let one = found.first, found.count == 1 else {
            throw Failure(
                .notFound,
                found.isEmpty ? "there is no key request \(request)" : "\(request) matches \(found.count) ids",
                hint: "run `quloud requests` to see the pending requests and their ids")
        }
        let (round, given) = try await TrustService(owner).veto(one.entitlement.id, to: one.vault)
        var report = TrustReport(one.vault, round, node)
        report.partsGiven = given.count
        report.disclosure = round.record.flatMap { KeyDisclosure(one.entitlement, of: $0, parts: given) }
        return report
    }
}
