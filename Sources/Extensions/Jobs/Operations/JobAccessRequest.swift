import QuloudCore
import QuloudServices
import QuloudSharing

/// Part of `quloud vault request` and `open`: the vaults that this owner may use for jobs only.
package struct JobAccessRequest: Operation {
    package static let name = "job-access"
    package static let fabricNeed = FabricNeed.always

    /// Empty for any.
    package var vault: String
    package var owner: String?
    /// Starts the delay of the entitlement.
    package var asks: Bool

    package init(_ vault: String, of owner: String?, asks: Bool) {
        (self.vault, self.owner, self.asks) = (vault, owner, asks)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [JobAccessReport] {
        let line = FabricLine(try node.owner().context, as: node.host)
        let search = TermsSearch(line: line, nodes: try await node.possibleTrustees().sorted())
        var found = try await search.look(vault, of: owner).found.filter { one in
            one.terms.deed.entitlements.contains { $0.key == line.card.signingKey && $0.isJobsOnly }
        }
        if asks, !vault.isEmpty, !found.isEmpty { found = [try await search.request(vault, of: owner)] }
        return found.map {
            JobAccessReport(
                vault: $0.terms.trust.vault, owner: $0.terms.trust.owner.name, ownerWords: $0.terms.trust.owner.words,
                obstacle: $0.refusal)
        }
    }
}

package struct JobAccessReport: Codable, Sendable, Equatable {
    package var vault: String
    package var owner: String
    package var ownerWords: [String]
    package var isJobsOnly = true
    /// Why jobs cannot run now; nil if they can.
    package var obstacle: JobError?
}
