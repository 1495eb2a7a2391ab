import QuloudCore
import QuloudRuntime

/// A holding that a request has proved a right to.
struct ProvedClaim<Key> {
    let holding: Holding
    let terms: HoldingTerms
    /// The key that the proof fits.
    let key: Key
}

extension HolderContext {
    /// For each chunk of a request the holding whose key the proof fits, if there is one. Fitting proofs use up the
    /// request's nonce.
    /// - Parameter fittingKey: nil unless the proof at this index fits a key of these terms.
    func claims<Key>(
        on chunks: [ChunkID], in request: RequestContext, fittingKey: (_ index: Int, ChunkID, HoldingTerms) -> Key?
    ) async throws -> [ProvedClaim<Key>?] {
        let holdings = try await index.holdings(of: chunks)
        var claims: [ProvedClaim<Key>?] = []
        var budget = ClaimBudget()
        for (position, chunk) in chunks.enumerated() {
            guard let candidates = holdings[chunk], !budget.isSpent else {
                claims.append(nil)
                continue
            }
            var match: ProvedClaim<Key>?
            for holding in candidates where match == nil {
                guard let terms = try? HoldingTerms.open(holding.sealedTerms[...], by: keys, key: holding.key),
                    let key = fittingKey(position, chunk, terms)
                else { continue }
                match = ProvedClaim(holding: holding, terms: terms, key: key)
            }
            claims.append(match)
            budget.note(matched: match != nil)
        }
        let proved: [HoldingKey] = claims.compactMap { $0?.holding.key }
        try router.admit(request, proving: proved)
        return claims
    }
}
