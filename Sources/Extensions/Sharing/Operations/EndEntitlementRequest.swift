import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud vault entitle --end`: whoever had the key reads nothing new.
package struct EndEntitlementRequest: Operation {
    package static let name = "end-entitlement"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// The id of the entitlement or its beginning, or the person's name.
    package var person: String
    package init(_ person: String, to vault: String) { (self.vault, self.person) = (vault, person) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let owner = try node.owner()
        let all = try await TrustService(owner).requiredTrust(of: vault).entitlements
        let found = all.filter { $0.name == person || (person.count >= 3 && $0.id.hex.hasPrefix(person.lowercased())) }
        guard let one = found.first, found.count == 1 else {
            throw Failure(
                .notFound, "vault \(vault) has \(found.isEmpty ? "no reader" : "more than one reader") named \(person)",
                hint: "run `quloud vault list` to see the readers and their ids")
        }
        return TrustReport(vault, try await TrustService(owner).end(one.id, to: vault), node)
    }
}
