import QuloudCore
import QuloudOwner
import QuloudServices

extension TrustService {
    /// The entitled people who have obtained a vault's current key, as far as trustees reported it. Uses no network.
    package func keyDisclosures() async throws -> [KeyDisclosure] {
        var disclosures: [KeyDisclosure] = []
        for vault in try await context.catalog.trustedVaults().sorted() {
            guard let state = try await context.catalog.trust(of: vault) else { continue }
            for entitlement in state.entitlements {
                let parts = try await loggedParts(givenFor: entitlement.id, of: state.record)
                if let one = KeyDisclosure(entitlement, of: state.record, parts: parts) { disclosures.append(one) }
            }
        }
        return disclosures
    }

    /// When each trustee first gave its part of the key of `record`, according to the custody log.
    func loggedParts(givenFor id: EntitlementID, of record: TrustRecord) async throws -> [NodeID: Timestamp] {
        let catalog = context.catalog
        let made = try await catalog.trustRecords(of: record.vault).first { $0.record.epoch == record.epoch }?.at
        guard let made else { return [:] }
        var parts: [NodeID: Timestamp] = [:]
        for entry in try await catalog.entries(.keyGiven, about: id.hex) + catalog.proposals(limit: .max).map(\.entry) {
            guard case .keyGiven(id, let node, let moment) = entry.fact, moment >= made else { continue }
            parts[node] = min(parts[node] ?? moment, moment)
        }
        return parts
    }
}
