import QuloudCore
import QuloudOwner
import QuloudServices

extension TrustService {
    /// Gives the trustees a deed with this job policy.
    /// - Parameter shutsOut: a worker that had the key is no longer in the policy, so the vault gets new keys.
    /// - Returns: nil for a vault without trustees.
    package func setJobPolicy(_ policy: [UInt8], of vault: String, shutsOut: Bool) async throws -> TrustRound? {
        try service.requireRight()
        let fact = CustodyFact.extended(name: ExtensionRecord.jobPolicy + vault, content: policy)
        if shutsOut { try await listenToTrustees(of: vault) }
        let hasTrustees = try await trusts.taking {
            let state = try await context.catalog.trust(of: vault)
            if shutsOut, let state {
                _ = try await shutOut(state, saying: [fact])
            } else {
                try await service.propose([fact])
            }
            return state != nil
        }
        return hasTrustees ? try await tend(vault) : nil
    }

    /// Whether the trustees that have not confirmed the current deed are too few to give the key. Uses no network.
    package func isSettled(_ vault: String) async throws -> Bool {
        guard let state = try await context.catalog.trust(of: vault) else { return true }
        guard let confirmation = trusts.confirmation(of: vault),
            try await confirmation.deed == GiveDeeds(context).hash(of: state)
        else { return false }
        return Set(state.record.trustees).subtracting(confirmation.trustees).count < state.record.needed
    }
}
